package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lets a replica leave its primary, and makes the primary forget it. */
public final class DetachReplica {
  private static final Pattern LIST =
      Pattern.compile("(?:(?:ANY|FIRST) )?\\s*(\\d+)\\s*\\((.*)\\)", Pattern.CASE_INSENSITIVE);
  private static final Duration SLOT_TIMEOUT = Duration.ofSeconds(30);

  private final Server server;
  private final Supplier<Assignment> assignment;

  public DetachReplica(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  /**
   * Waits until no commit on the primary needs this replica. Where commits wait for replicas, one
   * that simply stops would block every writer. The primary takes the replica off its list with its
   * next {@code pool check}.
   */
  public Step release(Duration timeout) {
    return Step.named("let no commit wait for this replica")
        .description(
            "Wait until the primary's " + SynchronousStandbys.SETTING + " can do without it")
        .action(step -> await(timeout, step));
  }

  private void await(Duration timeout, StepContext step) throws InterruptedException {
    PrimaryLocation primary = assignment.get().primary();
    try (ReplicationConnection connection = new PrimaryConnectRetry(server).open(primary, step)) {
      try {
        step.await(
            "commits on " + primary.instanceId() + " to do without this replica",
            timeout,
            () -> isDispensable(list(connection), server.instanceId()));
      } catch (DeadlineException late) {
        throw new DeadlineException(
            ("commits on the primary %s wait for this replica, without which they would hang "
                    + "(%s = '%s'): see that its agent runs, or run 'ec2cluster pool check' there; then run this again")
                .formatted(primary.instanceId(), SynchronousStandbys.SETTING, list(connection)),
            late);
      }
    }
  }

  /**
   * Drops the slot of a member that has left, so that the primary can remove the log that the slot
   * kept.
   */
  public Step dropSlot(String instanceId) {
    return Step.named("drop the replication slot of " + instanceId)
        .description(
            "Drop the slot "
                + SlotName.of(instanceId)
                + " on the primary, if it is there, once nobody is connected to it")
        .action(step -> drop(instanceId, step));
  }

  private void drop(String instanceId, StepContext step) throws InterruptedException {
    try (ReplicationConnection connection =
        new PrimaryConnectRetry(server).open(assignment.get().primary(), step)) {
      step.await(
          "the replication slot of " + instanceId + " to be unused",
          SLOT_TIMEOUT,
          () -> connection.dropUnusedSlot(SlotName.of(instanceId)));
    }
  }

  private static String list(ReplicationConnection connection) {
    return connection.setting(SynchronousStandbys.SETTING).orElse("");
  }

  /**
   * Whether enough replicas remain without this one (documentation, 20.6.2, describes the forms of
   * the list).
   */
  static boolean isDispensable(String list, String instanceId) {
    String text = list.strip();
    if (text.isEmpty()) {
      return true;
    }
    Matcher counted = LIST.matcher(text);
    boolean isCounted = counted.matches();
    int wanted = isCounted ? Integer.parseInt(counted.group(1)) : 1;
    List<String> names =
        Splitter.on(',')
            .trimResults(CharMatcher.whitespace().or(CharMatcher.is('"')))
            .splitToList(isCounted ? counted.group(2) : text);
    boolean waitsForAnybody = names.contains("*");
    return waitsForAnybody
        || !names.contains(instanceId)
        || names.stream().filter(name -> !name.equals(instanceId)).count() >= wanted;
  }
}
