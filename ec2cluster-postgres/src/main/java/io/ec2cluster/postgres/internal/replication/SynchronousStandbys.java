package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings.Synchronous;
import io.ec2cluster.host.Interruptible;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The replicas that commits on the running primary wait for, in our settings file. A member's
 * application_name is its instance id. Commits wait for the configured number of replicas, for all
 * if there are fewer, and for nobody if there are none, unless they are strict.
 */
public final class SynchronousStandbys {
  public static final String SETTING = "synchronous_standby_names";

  /**
   * Makes commits wait until a replica is listed. With {@code *} any reader of the log could
   * confirm them, such as a logical subscriber (documentation, {@code synchronous_standby_names}).
   */
  public static final String NO_REPLICA_YET = value(Set.of("ec2cluster-no-replica"), 1);

  private final Server server;
  private final Supplier<Set<String>> instanceIds;
  private final int wanted;
  private final boolean strict;

  /**
   * Makes commits wait for some of these replicas.
   *
   * @param instanceIds the replicas that may be waited for
   */
  public SynchronousStandbys(
      Server server, Supplier<Set<String>> instanceIds, Synchronous synchronous) {
    this.server = server;
    this.instanceIds = instanceIds;
    this.wanted = synchronous.replicas();
    this.strict = synchronous.strict();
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
        .check(step -> isWritten() ? Check.State.DONE : Check.State.NEEDED)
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

  private String valueFor(Set<String> members) {
    return members.isEmpty() && strict ? NO_REPLICA_YET : value(members, wanted);
  }

  /** The value in the running server counts, not only our file. */
  private boolean isWritten() throws InterruptedException {
    String wantedNow = valueFor(instanceIds.get());
    return server.config().ownedValues().getOrDefault(SETTING, "").equals(wantedNow)
        && inForce().equals(Optional.of(wantedNow));
  }

  private Optional<String> inForce() throws InterruptedException {
    return server
        .sql()
        .rowIfAnswered("SELECT current_setting('" + SETTING + "'), 1;")
        .map(row -> row.get(0));
  }

  private void write(StepContext step) throws InterruptedException {
    Set<String> members = instanceIds.get();
    String names = valueFor(members);
    server.config().set(SETTING, names, Role.PRIMARY, server.settings().manage());
    if (server.processes().postmaster().isEmpty()) {
      // A promotion goes on after a crash, and starts the server next.
      return;
    }
    server.control().reload();
    try {
      step.await(
          "the server to apply " + SETTING,
          server.settings().connectTimeout(),
          "postgres.connect-timeout",
          () -> Interruptible.ask(this::inForce).equals(Optional.of(names)));
    } catch (DeadlineException overridden) {
      throw new EnvironmentException(
          "the server goes on with "
              + SETTING
              + " = '"
              + inForce().orElse("?")
              + "' instead of '"
              + names
              + "', so that commits do not wait as synchronous.replicas says: SELECT source,"
              + " sourcefile FROM pg_settings WHERE name = '"
              + SETTING
              + "' shows where it is set; remove it there",
          overridden);
    }
    if (members.size() < wanted) {
      step.notDone(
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
}
