package io.ec2cluster.internal.commands.stack;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Waits until the unit of a new node shows whether the node works. It reads no configuration,
 * because a wrong one is among the things that it has to judge.
 */
public final class NodeArrival {
  private static final String INIT = "ec2cluster-init.service";

  /** A start that {@code systemctl stop} cuts off also leaves the unit failed. */
  private static final Set<String> STOPPED_BY_HAND = ImmutableSet.of("9", "15", "130", "143");

  /**
   * Debian's empty Postgres cluster has 40 MB. A volume that a person has attached may have more.
   */
  private static final long EMPTY_MEGABYTES = 100;

  /** A search for the primary sits out an outage of AWS for some minutes. */
  private static final Duration QUESTION_TIMEOUT = Duration.ofMinutes(5);

  private static final String STARTING = "start";
  private static final String DEAD = "dead";
  private static final int FAILED = 10;

  private final String unit;
  private final Duration patience;
  private final Commands commands;
  private final Time time;

  /**
   * What a stack's scripts go by.
   *
   * @param state {@code up}; {@code working} if it is too early to tell; {@code waiting} for a
   *     primary; {@code failed}; or {@code empty} if the failed node's volume is also worthless
   * @param exitCode 10 for a failure, and 11 if the cluster has neither a primary nor a backup
   */
  public record Verdict(String state, int exitCode, String reason) {}

  /**
   * Creates it without waiting.
   *
   * @param patience how long one start may take; the verdict comes within three times that
   */
  public NodeArrival(String unit, Duration patience, Commands commands, Time time) {
    this.unit = unit;
    this.patience = patience;
    this.commands = commands;
    this.time = time;
  }

  public Verdict await() throws InterruptedException {
    TimeLimit whole = TimeLimit.of(time, patience.multipliedBy(2), "");
    TimeLimit attempt = TimeLimit.of(time, patience, "");
    String invocation = "";
    Optional<Boolean> lackedPrimary = Optional.empty();
    while (true) {
      String state = state();
      if (state.equals("exited") || state.equals("running")) {
        return new Verdict("up", 0, "is up");
      } else if (state.equals("failed")) {
        return failure("has failed");
      } else if (state.equals(STARTING)) {
        String now = property("InvocationID");
        attempt = now.equals(invocation) ? attempt : TimeLimit.of(time, patience, "");
        invocation = now;
        if (attempt.isOver()) {
          return withoutPrimary(state).orElse(working("is still at work"));
        }
      } else if (lackedPrimary.isEmpty() && whole.waited().compareTo(patience) >= 0) {
        lackedPrimary = Optional.of(withoutPrimary(state).isPresent());
      } else if (whole.isOver()) {
        return afterPatience(state, lackedPrimary.orElse(false));
      }
      time.sleep(Duration.ofSeconds(1));
    }
  }

  private Verdict afterPatience(String state, boolean lackedPrimary) throws InterruptedException {
    Optional<Verdict> waiting = withoutPrimary(state);
    if (waiting.isPresent()) {
      return waiting.get();
    }
    if (state.equals(DEAD)) {
      return working("was stopped by hand");
    }
    return lackedPrimary
        ? working("has only just found a primary")
        : failure("fails again and again");
  }

  /** Another new node would not mend that. One may be restoring, which this one cannot see. */
  private Optional<Verdict> withoutPrimary(String state) throws InterruptedException {
    return findPrimary().flatMap(found -> waiting(state, found));
  }

  /** A standby's copy may take longer than a stack's creation waits. */
  private static Optional<Verdict> waiting(String state, CommandResult found) {
    String lack = "because the cluster " + found.output().strip();
    Verdict forData = new Verdict("waiting", 0, "waits for the data, " + lack);
    return switch (found.exitCode()) {
      case PrimarySearch.ONLY_BACKUP -> Optional.of(forData);
      case PrimarySearch.ONLY_SOURCE ->
          Optional.of(new Verdict("waiting", 0, "still copies the source"))
              .filter(any -> state.equals(STARTING));
      case PrimarySearch.NOTHING ->
          Optional.of(
              state.equals(DEAD)
                  ? forData
                  : new Verdict("waiting", PrimarySearch.NOTHING, "waits, " + lack));
      default -> Optional.empty();
    };
  }

  private static Verdict working(String reason) {
    return new Verdict("working", 0, reason);
  }

  private Verdict failure(String reason) throws InterruptedException {
    boolean empty =
        findPrimary().filter(found -> found.exitCode() == PrimarySearch.ELSEWHERE).isPresent()
            && isVolumeEmpty();
    return empty
        ? new Verdict("empty", FAILED, reason + ", and its volume is empty")
        : new Verdict("failed", FAILED, reason);
  }

  /** In a process of its own, which reads the configuration as it is by now. */
  private Optional<CommandResult> findPrimary() throws InterruptedException {
    return unit.equals(INIT)
        ? Optional.of(run("ec2cluster", "node", "find-primary"))
        : Optional.empty();
  }

  /** du fails because only one of the folders exists, and prints the total all the same. */
  private boolean isVolumeEmpty() throws InterruptedException {
    String sizes = run("du", "-smc", "/var/lib/postgresql", "/var/lib/redis").output();
    String total = Iterables.getLast(sizes.lines().toList(), "");
    Long megabytes = Longs.tryParse(Splitter.on('\t').splitToList(total).get(0));
    return megabytes != null && megabytes < EMPTY_MEGABYTES;
  }

  private String state() throws InterruptedException {
    String state = property("SubState");
    return state.equals("failed") && STOPPED_BY_HAND.contains(property("ExecMainStatus"))
        ? DEAD
        : state;
  }

  private String property(String name) throws InterruptedException {
    return run("systemctl", "show", "--value", "--property", name, "--", unit).output().strip();
  }

  private CommandResult run(String... arguments) throws InterruptedException {
    return commands.run(Command.of(List.of(arguments)).within(QUESTION_TIMEOUT));
  }
}
