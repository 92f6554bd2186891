package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.backup.UnarchivedWal;
import io.ec2cluster.postgres.internal.backup.WalReserve;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.data.Rewind;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.replication.DivergenceCheck;
import io.ec2cluster.postgres.internal.replication.PrimaryConnectRetry;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Makes the data of a former primary follow the new one. Data that ends before the new timeline
 * begins is used as it is. Other data is rewound with pg_rewind. If that is impossible and a fresh
 * copy is allowed, the old data makes room for one. Nothing is started here.
 */
public final class Rejoin {
  private final Server server;
  private final Supplier<Assignment> assignment;
  private final Rejoining how;
  private final LongConsumer lost;
  private boolean follows;
  private int timeline;

  /**
   * Creates the steps.
   *
   * @param lost receives how many commits only this data has, if that is found out
   */
  public Rejoin(Server server, Supplier<Assignment> assignment, Rejoining how, LongConsumer lost) {
    this.server = server;
    this.assignment = assignment;
    this.how = how;
    this.lost = lost;
  }

  public List<Step> steps() {
    ReplicaPreparation replica = new ReplicaPreparation(server, assignment, this::needsSlot);
    List<Step> steps = new ArrayList<>();
    steps.add(
        Step.named("compare with the primary")
            .description("Refuse a primary, or data here, that is not of the same cluster")
            .action(this::requireSameCluster));
    steps.addAll(replica.slot());
    steps.add(
        Step.named("make the data follow the primary")
            .description(
                "Leave "
                    + server.data().path()
                    + " as it is if it ends before the primary's timeline begins; else rewind it"
                    + (how.reclone()
                        ? "; where that is not possible, "
                            + (how.discard() ? "delete it" : "move it aside")
                            + " for a fresh copy"
                        : ""))
            .action(this::makeFollow));
    steps.add(replica.copyStep());
    steps.addAll(new SettingsSteps(server, Role.REPLICA, assignment).stepsOfRoleChange());
    return List.copyOf(steps);
  }

  /** Data that was refused or does not exist needs no slot. */
  private boolean needsSlot() {
    return server.data().isRewinding() || (follows && !server.data().isEmpty());
  }

  private void requireSameCluster(StepContext step) throws InterruptedException {
    requireStopped();
    PrimaryLocation primary = assignment.get().primary();
    try (ReplicationConnection connection = new PrimaryConnectRetry(server).open(primary, step)) {
      ReplicationConnection.Identity identity =
          ReplicaPreparation.identify(server, primary, connection);
      timeline = identity.timeline();
      DataDirectory data = server.data();
      if (!data.isEmpty() || data.isRewinding()) {
        DivergenceCheck.requireSame(
            data.path(),
            data.control(data.isRewinding() ? DataDirectory.rewinding(data.path()) : data.path())
                .systemIdentifier(),
            identity.systemIdentifier(),
            primary.address());
      }
    }
  }

  private void requireStopped() {
    List<Long> processes = server.processes().all();
    if (!processes.isEmpty()) {
      throw new EnvironmentException(
          ("processes %s of a server still work in %s, whose data is to be changed: stop it, "
                  + "then run this again")
              .formatted(processes, server.data().path()));
    }
  }

  private void makeFollow(StepContext step) throws InterruptedException {
    requireStopped();
    StagedDataDirectory data = new StagedDataDirectory(server);
    data.removeDiscarded();
    if (server.data().preparedRole() == Role.PRIMARY) {
      new UnarchivedWal(server).save(timeline, how.discard(), step);
      new WalReserve(server).release(step).ifPresent(step::note);
    }
    Optional<String> obstacle = obstacle(step);
    if (obstacle.isPresent()) {
      if (!how.reclone()) {
        throw new RefusedException(
            obstacle.get()
                + ". 'ec2cluster rejoin --reclone' takes a fresh copy of the primary and moves the"
                + " old data aside");
      }
      step.note(obstacle.get());
      data.makeRoom(assignment.get().primary(), how.discard(), step);
    }
    follows = true;
  }

  /** Why the data cannot follow the primary; empty once it can. */
  private Optional<String> obstacle(StepContext step) throws InterruptedException {
    Path data = server.data().path();
    Rewind rewind = new Rewind(server, assignment.get().primary(), lost);
    Optional<String> diverged = Optional.empty();
    if (!rewind.isBegun()) {
      if (server.data().isEmpty()) {
        step.note(data + " is empty: it gets a copy");
        return Optional.empty();
      }
      if (Files.notExists(data.resolve("base"))) {
        return Optional.of("the tables of " + data + " were deleted");
      }
      if (how.reclone() && isReplica()) {
        return Optional.of(data + " is a replica's, and --reclone asks for a fresh copy of it");
      }
      diverged = divergence(step);
      if (diverged.isEmpty()) {
        if (server.data().preparedRole() == Role.PRIMARY) {
          lost.accept(0);
        }
        return missingLog(step);
      }
    }
    String why = data + diverged.map(text -> " " + text).orElse(" was being rewound");
    return rewind
        .run(() -> divergence(step), step)
        .map(text -> why + ", and pg_rewind cannot bring it back: " + text);
  }

  /**
   * A user who asks for a fresh copy of a replica may know that its files are damaged or too old. A
   * copy on which no server has run yet is fresh.
   */
  private boolean isReplica() {
    return server.data().preparedRole() == Role.REPLICA && !server.data().isRestoredBackup();
  }

  /**
   * A former primary continues from its last checkpoint. Where a standby continues is known only
   * from its own log.
   */
  private Optional<String> missingLog(StepContext step) throws InterruptedException {
    ControlFile local = server.data().control();
    try (ReplicationConnection connection =
        new PrimaryConnectRetry(server).open(assignment.get().primary(), step)) {
      if (!local.cleanlyStopped()
          || server.settings().restoreCommand().isPresent()
          || connection.hasLog(local.timeline(), local.checkpoint())) {
        step.note(
            server.data().path()
                + " has nothing that the primary lacks: nothing has to be rewound");
        return Optional.empty();
      }
    }
    return Optional.of(
        "the primary does not have the WAL any more that %s needs, from %s on"
            .formatted(server.data().path(), local.checkpoint()));
  }

  private Optional<String> divergence(StepContext step) throws InterruptedException {
    // Read before the primary is asked. Otherwise the data here could seem to be ahead of it.
    ControlFile local = server.data().control();
    try (ReplicationConnection connection =
        new PrimaryConnectRetry(server).open(assignment.get().primary(), step)) {
      ReplicationConnection.Identity identity = connection.identify();
      return DivergenceCheck.divergence(
          local,
          server.data().preparedRole(),
          server.data().isRestoredBackup(),
          identity,
          connection.history(identity.timeline()));
    }
  }
}
