package io.ec2cluster.e2e.operations;

import static io.ec2cluster.e2e.postgres.PostgresNodes.signal;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The one fault of a run.
 *
 * @param step how many steps of the operation pass before it; it follows an operation with fewer
 * @param delay how long that step has been running by then
 * @param lasting how long a machine or the bucket stays away
 */
record Fault(Kind kind, int step, Duration delay, Duration lasting) {
  /** What fails. A fault of a replica strikes the primary of a site that has no replica. */
  enum Kind {
    COMMAND_KILLED,
    COMMAND_INTERRUPTED,
    AGENT_KILLED,
    PRIMARY_OFF,
    PRIMARY_FROZEN,
    /** For good, with its disk. */
    PRIMARY_LOST,
    REPLICA_OFF,
    REPLICA_LOST,
    BUCKET_DOWN,
    /** Somebody promotes a replica with Postgres's own function. */
    STRAY_PROMOTION
  }

  /** What ends a fault. */
  interface End {
    void run() throws IOException;
  }

  /**
   * Strikes the site of a machine on which the operator works.
   *
   * @param command the operator's, if one runs
   */
  End strike(Machine place, Optional<Process> command, Clients clients)
      throws IOException, InterruptedException {
    Site site = place.site;
    Machine primary = site.primary();
    Machine replica =
        site.replicas().contains(place) || site.replicas().isEmpty()
            ? place
            : site.replicas().get(step % site.replicas().size());
    Journal.note("FAULT %s in %s, whose primary is %s; replica %s", kind, site, primary, replica);
    End none = () -> {};
    return switch (kind) {
      case COMMAND_KILLED -> {
        command.ifPresent(Process::destroyForcibly);
        yield none;
      }
      case COMMAND_INTERRUPTED -> {
        command.ifPresent(Process::destroy);
        yield none;
      }
      case AGENT_KILLED -> {
        (step % 2 == 0 ? primary : replica).agent().ifPresent(Process::destroyForcibly);
        yield none;
      }
      case PRIMARY_OFF -> {
        cutReplicasOff(primary);
        primary.powerOff();
        yield primary::boot;
      }
      case PRIMARY_FROZEN -> {
        primary.freeze();
        yield primary::thaw;
      }
      case PRIMARY_LOST -> {
        cutReplicasOff(primary);
        site.terminate(primary);
        yield none;
      }
      case REPLICA_OFF -> {
        replica.powerOff();
        yield replica::boot;
      }
      case REPLICA_LOST -> {
        site.terminate(replica);
        yield none;
      }
      case BUCKET_DOWN -> {
        site.reachBucket(false);
        yield () -> site.reachBucket(true);
      }
      case STRAY_PROMOTION -> {
        replica.sql("SELECT pg_promote()");
        // No guarantee covers a server that somebody else has promoted.
        Clients.Writer stray =
            new Clients.Writer(replica, replica.sql("SELECT " + Clients.HISTORY));
        clients.ignore(commit -> commit.writer().equals(stray));
        yield none;
      }
    };
  }

  /**
   * The links to the replicas fail half a second before the machine. So a commit that does not wait
   * for them is lost, and a standby cluster gets WAL that no replica has.
   */
  private static void cutReplicasOff(Machine primary) throws InterruptedException {
    String names =
        primary.site.replicas().stream().map(replica -> replica + ",").collect(joining());
    String query =
        "SELECT pid FROM pg_stat_replication WHERE application_name = ANY (string_to_array('%s', ','))";
    List<ProcessHandle> senders =
        primary
            .findRows(query.formatted(names))
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
            .toList();
    if (!senders.isEmpty()) {
      signal("STOP", senders);
      Thread.sleep(500);
    }
  }
}
