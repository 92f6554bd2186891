package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.Outcome;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that a roll runs on the instances. Safe for use by several threads. */
final class RollRemote {
  private static final List<String> HEALTH = List.of("elb", "health");
  private static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(4);

  private final OperationContext context;
  private final String service;
  private final Optional<String> roll;
  private final Map<String, Member> members;
  private final Duration timeout;
  private final Set<String> broken = ConcurrentHashMap.newKeySet();
  private final Set<String> held = ConcurrentHashMap.newKeySet();
  private final Set<String> withoutProbe = ConcurrentHashMap.newKeySet();

  RollRemote(
      OperationContext context,
      String service,
      Optional<String> roll,
      Map<String, Member> members,
      Duration timeout) {
    this.context = context;
    this.service = service;
    this.roll = roll;
    this.members = Map.copyOf(members);
    this.timeout = timeout;
  }

  /**
   * Whether the service failed in the instance's last command. A refusal, a lost connection or a
   * load balancer that does not answer says nothing about a release.
   */
  boolean isBroken(String instance) {
    return broken.contains(instance);
  }

  /** Whether a flag file has kept the instance from being restarted. */
  boolean isHeld(String instance) {
    return held.contains(instance);
  }

  boolean reaches(String instance) {
    return members.containsKey(instance);
  }

  String describeRestart(String instance) {
    return "Run on " + members.get(instance) + ": " + String.join(" ", command("restart"));
  }

  void restart(String instance) throws InterruptedException {
    CommandResult result = change(instance, command("restart"));
    // The exit code is 0 in that case too, and no step has run.
    if (steps(result).filter(List::isEmpty).isPresent()) {
      held.add(instance);
    }
  }

  void rollBack(String instance) throws InterruptedException {
    change(instance, command("rollback"));
  }

  /** Why the instance's health command fails; empty if it passes, or there is none. */
  Optional<String> findFault(String instance) throws InterruptedException {
    if (context.settings(ElbSettings.class).health().isEmpty() || withoutProbe.contains(instance)) {
      return Optional.empty();
    }
    OtherNode node = node(instance);
    CommandResult result = node.run(HEALTH, HEALTH_TIMEOUT);
    if (result.exitCode() == HealthCommand.UNHEALTHY) {
      return Optional.of(result.output().strip());
    }
    if (result.exitCode() == Outcome.BAD_USAGE.exitCode()) {
      withoutProbe.add(instance);
      context
          .progress()
          .note(
              "Warning: only the load balancers watch %s, which has no elb.health"
                  .formatted(instance));
    } else {
      node.require(result, HEALTH);
    }
    return Optional.empty();
  }

  private List<String> command(String name) {
    List<String> command = new ArrayList<>(List.of("elb", name, service));
    roll.ifPresent(id -> command.addAll(List.of("--roll", id)));
    return command;
  }

  private CommandResult change(String instance, List<String> command) throws InterruptedException {
    broken.remove(instance);
    OtherNode node = node(instance);
    CommandResult result =
        node.run(Stream.concat(command.stream(), Stream.of("--output", "json")).toList(), timeout);
    if (serviceFailed(result)) {
      broken.add(instance);
    }
    node.require(result, command);
    return result;
  }

  static boolean serviceFailed(CommandResult result) {
    if (result.exitCode() != Outcome.NOT_REACHED.exitCode()
        && result.exitCode() != Outcome.ENVIRONMENT_FAILED.exitCode()) {
      return false;
    }
    // If the report is cut off, as by SSM, the exit code has to do. Without one, it is not ours.
    return steps(result)
        .map(steps -> steps.stream().anyMatch(RollRemote::isBadVerdict))
        .orElse(!report(result).isEmpty());
  }

  private static boolean isBadVerdict(JsonTree step) {
    return step.text("name").equals(RestartCommand.VERDICT)
        && step.text("outcome").equals("not-done");
  }

  private OtherNode node(String instance) {
    return OtherNode.of(context, Optional.ofNullable(members.get(instance)).orElseThrow());
  }

  /** The steps in the command's report, if it can be read. */
  private static Optional<List<JsonTree>> steps(CommandResult result) {

    try {
      return JsonTree.parseObject(report(result)).find("steps").map(JsonTree::items);
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** The command's report in JSON; empty if none was begun. A login shell may print before it. */
  private static String report(CommandResult result) {
    return result
        .output()
        .lines()
        .dropWhile(line -> !line.equals("{"))
        .collect(Collectors.joining());
  }
}
