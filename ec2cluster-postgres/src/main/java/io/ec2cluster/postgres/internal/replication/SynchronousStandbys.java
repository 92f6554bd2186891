package io.ec2cluster.postgres.internal.replication;

import static io.ec2cluster.internal.os.threads.CleanUp.evenIfInterrupted;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.SettingsFileLock;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The replicas that commits on the running primary wait for, in our settings file. A member's
 * application_name is its instance id. Commits wait for the configured number of replicas, for all
 * if there are fewer, and for nobody if there are none, unless they are strict. The same step
 * writes the {@link SynchronizedStandbySlots}.
 */
public final class SynchronousStandbys {
  public static final String SETTING = "synchronous_standby_names";

  /**
   * Makes commits wait until a replica is listed. With {@code *} any reader of the log could
   * confirm them, such as a logical subscriber (documentation, {@code synchronous_standby_names}).
   */
  public static final String NO_REPLICA_YET = value(Set.of("ec2cluster-no-replica"), 1);

  /** The checkpointer reads changed settings before each of these pauses, and is woken by them. */
  private static final String CHECKPOINTER_RESTS =
      "SELECT 1 FROM pg_stat_activity WHERE wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay');";

  /** Earlier versions do not show the pauses within a checkpoint. */
  private static final int FIRST_WITH_CHECKPOINT_PAUSES = 14;

  private final Server server;
  private final Supplier<Set<String>> instanceIds;
  private final int wanted;
  private final boolean strict;

  /**
   * Makes commits wait for some of these replicas.
   *
   * @param instanceIds the replicas that may be waited for
   */
  public SynchronousStandbys(Server server, Supplier<Set<String>> instanceIds) {
    this.server = server;
    this.instanceIds = instanceIds;
    this.wanted = server.context().settings().synchronousReplicas();
    this.strict = server.context().settings().synchronous().strict();
  }

  public Step step() {
    return Step.named("let commits wait for replicas")
        .description(
            "Let commits wait for "
                + wanted
                + (wanted == 1 ? " replica" : " replicas")
                + " ("
                + SETTING
                + ")")
        .doneIf(() -> isWritten())
        .action(this::write);
  }

  /** The value of the setting. Any of the members may confirm a commit (documentation, 20.6.2). */
  public static String value(Set<String> instanceIds, int wanted) {
    int number = Math.min(wanted, instanceIds.size());
    return number == 0
        ? ""
        : "ANY "
            + number
            + new TreeSet<>(instanceIds)
                .stream()
                    .map(id -> '"' + id.replace("\"", "\"\"") + '"')
                    .collect(Collectors.joining(", ", " (", ")"));
  }

  /** The instance ids in a value that {@link #value} has made. */
  public static Set<String> namedBy(String value) {
    List<String> parts = Splitter.on('"').splitToList(value);
    return IntStream.range(0, parts.size())
        .filter(index -> index % 2 == 1)
        .mapToObj(parts::get)
        .collect(ImmutableSet.toImmutableSet());
  }

  private String valueFor(Set<String> members) {
    return members.isEmpty() && strict ? NO_REPLICA_YET : value(members, wanted);
  }

  /** The value in the running server counts, not only our file. */
  private boolean isWritten() throws InterruptedException {
    Set<String> members = instanceIds.get();
    Map<String, String> written = server.config().ownedValues();
    return settingsFor(members).entrySet().stream()
            .allMatch(one -> written.getOrDefault(one.getKey(), "").equals(one.getValue()))
        && inForce().equals(Optional.of(valueFor(members)));
  }

  /** While strict commits wait for a replica that is gone, so do the readers of slots. */
  private Map<String, String> settingsFor(Set<String> members) {
    return new SynchronizedStandbySlots(server).areKept() && !(members.isEmpty() && strict)
        ? ImmutableMap.of(
            SETTING,
            valueFor(members),
            SynchronizedStandbySlots.SETTING,
            SynchronizedStandbySlots.value(members))
        : Map.of(SETTING, valueFor(members));
  }

  private Optional<String> inForce() throws InterruptedException {
    return server
        .sql()
        .probe("SELECT current_setting('" + SETTING + "'), 1;")
        .answer()
        .map(rows -> rows.getFirst().getFirst());
  }

  private void write(StepContext step) throws InterruptedException {
    Set<String> members = instanceIds.get();
    String names = valueFor(members);
    boolean begins = !names.isEmpty() && isKeptByAgent() && inForce().equals(Optional.of(""));
    set(settingsFor(members));
    if (server.processes().postmaster().isEmpty()) {
      // A promotion goes on after a crash, and starts the server next.
      return;
    }
    apply(names, step);
    if (server.data().preparedRole() == Role.PRIMARY) {
      if (begins) {
        requireWaiting(step);
      }
      releaseCommits(names, step);
    }
    if (members.size() < wanted) {
      step.skipped(
          "synchronous.replicas is "
              + wanted
              + (members.isEmpty()
                  ? ", and no replica is available: "
                      + (strict
                          ? "commits block until one is back (synchronous.strict)"
                          : "commits wait for nobody")
                  : ", and commits wait only for the " + members.size() + " available"));
    }
  }

  private boolean isKeptByAgent() {
    return server.context().settings().failover() == FailoverPolicy.AUTOMATIC;
  }

  /**
   * No commit waits until the checkpointer has read the list, so no heartbeat may say so before.
   * The list is emptied after a failure, which makes the next attempt check again.
   */
  private void requireWaiting(StepContext step) throws InterruptedException {
    if (server.layout().version() < FIRST_WITH_CHECKPOINT_PAUSES) {
      return;
    }
    boolean read = false;
    try {
      server.awaitAnswer(
          step,
          "the checkpointer to read " + SETTING,
          () -> !server.sql().probeOrFail(CHECKPOINTER_RESTS).isEmpty());
      read = true;
    } finally {
      if (!read) {
        evenIfInterrupted(() -> {
          set(settingsFor(Set.of()));
          apply("", step);
        });
      }
    }
  }

  private void releaseCommits(String names, StepContext step) throws InterruptedException {
    if (!names.isEmpty()) {
      // Commits that wait already are judged by the new list only when a replica reports again,
      // which without new WAL takes 10 s (source, SyncRepReleaseWaiters).
      server.sql().rowIfAnswered("SELECT txid_current() WHERE NOT pg_is_in_recovery();");
    } else if (isKeptByAgent()) {
      StandInReplica standIn = new StandInReplica(server);
      while (standIn.isNeeded()) {
        standInOnce(standIn, step);
      }
    }
  }

  /** The file has the empty list again at once, so that no restart finds the stand-in's name. */
  private void standInOnce(StandInReplica standIn, StepContext step) throws InterruptedException {
    try {
      set(Map.of(SETTING, StandInReplica.LISTED));
      try {
        apply(StandInReplica.LISTED, step);
      } finally {
        evenIfInterrupted(() -> set(Map.of(SETTING, "")));
      }
      standIn.confirmCommits();
    } finally {
      if (server.processes().postmaster().isPresent()) {
        // Commits would go on waiting for a stand-in that has ended with its agent.
        evenIfInterrupted(() -> apply("", step));
      }
    }
  }

  private void set(Map<String, String> values) throws InterruptedException {
    SettingsFileLock.during(
        server, () -> server.config().set(values, Role.PRIMARY, server.settings().manage()));
  }

  private void apply(String names, StepContext step) throws InterruptedException {
    server.control().reloadInSession();
    try {
      server.awaitAnswer(
          step, "the server to apply " + SETTING, () -> inForce().equals(Optional.of(names)));
    } catch (DeadlineException overridden) {
      throw new EnvironmentException(
          "the server goes on with %1$s = '%2$s' instead of '%3$s', so that commits do not wait as synchronous.replicas says: SELECT source, sourcefile FROM pg_settings WHERE name = '%1$s' shows where it is set; remove it there"
              .formatted(SETTING, inForce().orElse("?"), names),
          overridden);
    }
  }
}
