package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Completes a change of primary: makes the remaining replicas follow the new one, and tells the
 * user who follows it and how to connect. Failures here are reported but undo nothing.
 */
final class RepointReplicas {
  private static final Duration REPOINT_TIMEOUT = Duration.ofMinutes(1);

  private final OperationContext context;
  private final NodeCommand command;
  private final EngineNode node;
  private final Supplier<PoolMembers> pool;

  RepointReplicas(LocalEngine local, Supplier<PoolMembers> pool) {
    this.context = local.context();
    this.command = NodeCommand.of(context, local.id());
    this.node = local.node();
    this.pool = pool;
  }

  /**
   * On the new primary: calls the replicas that do not follow it yet, if 'remote' is set.
   *
   * @param returning the old primary, if it becomes a replica by itself
   */
  Step following(Supplier<PrimaryLocation> primary, Supplier<Optional<String>> returning) {
    return Step.named("let the other replicas follow")
        .description("Run 'pool check' on those who do not follow yet, where 'remote' is set")
        .check(step -> {
          if (!behind(primary.get(), returning.get()).equals(Optional.of(List.of()))) {
            return Check.State.NEEDED;
          }
          report(primary.get(), returning.get(), step, step::note);
          return Check.State.DONE;
        })
        .action(step -> {
          if (OtherNode.isReachable(context.settings())) {
            call(behind(primary.get(), returning.get()).orElse(List.of()), step);
          }
          report(primary.get(), returning.get(), step, step::skipped);
        });
  }

  /** On another node: only reports the result. */
  Step reportStep(Supplier<PrimaryLocation> primary) {
    return Step.named("say who follows the primary")
        .check(step -> {
          report(primary.get(), Optional.empty(), step, step::note);
          return Check.State.DONE;
        })
        .action(step -> {});
  }

  private void call(List<Member> replicas, StepContext step) throws InterruptedException {
    try {
      List<RemoteCall> calls =
          replicas.stream()
              .map(member ->
                  new RemoteCall(
                      OtherNode.of(context, member),
                      command,
                      List.of("pool", "check"),
                      REPOINT_TIMEOUT))
              .toList();
      calls.forEach(RemoteCall::begin);
      for (RemoteCall call : calls) {
        call.end(step);
      }
    } catch (Ec2ClusterException failed) {
      step.note("the other replicas were not called: " + failed.getMessage());
    }
  }

  /**
   * Notes who follows.
   *
   * @param missing receives a line about each replica that does not, or may not
   */
  private void report(
      PrimaryLocation primary,
      Optional<String> returning,
      StepContext step,
      Consumer<String> missing) {
    step.note(
        "%s (%s) is the primary now: connect to %s, port %d"
            .formatted(
                primary.instanceId(),
                primary.address(),
                context.names().primary(),
                primary.port()));
    try {
      List<Member> others = others(primary, returning);
      Optional<Set<String>> connected = connected(primary);
      for (Member member : others) {
        if (connected.isPresent() && connected.get().contains(member.instanceId())) {
          step.note(member.instanceId() + " follows " + primary.instanceId());
        } else {
          missing.accept(
              "%s %s: its agent sees to that; without an agent, run %s there"
                  .formatted(
                      member.instanceId(),
                      connected.isPresent()
                          ? "does not follow " + primary.instanceId() + " yet"
                          : "has to follow " + primary.instanceId(),
                      command.shown("pool", "check")));
        }
      }
    } catch (Ec2ClusterException unknown) {
      missing.accept("who follows is not known: " + unknown.getMessage());
    }
  }

  /**
   * The replicas that do not follow the primary; empty if that cannot be found out. If the engine
   * does not report its followers, this is all replicas, because a check does nothing on those that
   * already follow.
   */
  private Optional<List<Member>> behind(PrimaryLocation primary, Optional<String> returning) {
    try {
      Set<String> connected = connected(primary).orElse(Set.of());
      return Optional.of(
          others(primary, returning).stream()
              .filter(member -> !connected.contains(member.instanceId()))
              .toList());
    } catch (Ec2ClusterException unknown) {
      return Optional.empty();
    }
  }

  private List<Member> others(PrimaryLocation primary, Optional<String> returning) {
    return pool.get().others().stream()
        .filter(member -> !member.instanceId().equals(primary.instanceId()))
        .filter(member -> !returning.equals(Optional.of(member.instanceId())))
        .toList();
  }

  private Optional<Set<String>> connected(PrimaryLocation primary) {
    return node.followersOf(Members.of(primary));
  }
}
