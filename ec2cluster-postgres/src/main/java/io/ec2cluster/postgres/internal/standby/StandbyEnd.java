package io.ec2cluster.postgres.internal.standby;

import com.google.common.primitives.Ints;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.commands.backup.BackupOperations;
import io.ec2cluster.internal.commands.backup.RoleReset;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.steps.RoleRecords;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.backup.ArchivedTimelines;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.postgres.internal.steps.Promotion;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The steps that {@code standby promote} and {@code standby detach} share. */
final class StandbyEnd {
  private final RoleEngine engine;
  private final Server server;
  private final OperationContext context;
  private final RoleRecord record;
  private final Promotion promotion;
  private int timeline;

  StandbyEnd(RoleEngine engine, Server server) {
    this.engine = engine;
    this.server = server;
    this.context = server.context();
    this.record =
        RoleRecords.find(context)
            .filter(found -> found.isOwnedBy(server.instanceId()))
            .orElseThrow(() ->
                new RefusedException(
                    "the role record does not name this node: run this on the standby's node, or 'ec2cluster init' first"));
    this.promotion = new Promotion(server, this::assignment);
  }

  /** Chooses a timeline that neither cluster has used, at least so many above all known ones. */
  int chooseTimeline(int ofSource, int distance) throws InterruptedException {
    int own =
        SourceRepository.Past.find(server).map(SourceRepository.Past::highestTimeline).orElse(1);
    timeline =
        Ints.max(
                own,
                ofSource,
                server.data().newestHistory(),
                Math.toIntExact(record.highestTimeline().orElse(0)))
            + distance;
    return timeline;
  }

  private Assignment assignment() {
    return new Assignment(
        Role.PRIMARY,
        record.epoch(),
        false,
        context.names(),
        RoleSteps.location(Leader.of(record)),
        List.of(),
        OptionalLong.of(timeline));
  }

  /** Starts the server if need be, and applies the settings that the {@link Departure} asks for. */
  void init() throws InterruptedException {
    RoleReset.init(engine, context);
  }

  void stop(StepContext step) throws InterruptedException {
    NestedStepContext.run(engine.node(context).stop(), step);
  }

  /** Stops the server, and lets it forget the timelines of the source that it cannot follow. */
  void cutOff(StepContext step) throws InterruptedException {
    stop(step);
    for (Optional<Path> history = StandbySource.forkedHistory(server);
        history.isPresent();
        history = StandbySource.forkedHistory(server)) {
      OwnedFiles.deleteTree(history.get());
    }
  }

  /** After the first of these steps there is no way back. */
  List<Step> promoting() throws InterruptedException {
    List<Step> steps = new ArrayList<>();
    if (isPromotedAndDown()) {
      // After a reboot, only init gets a write lease.
      steps.add(Step.named("start the promoted server").action(step -> init()));
    }
    steps.add(new PostgresBackups(() -> server).preparation());
    steps.addAll(promotion.steps());
    steps.add(
        Step.named("remove this cluster's own mark")
            .description("Let this cluster start as a primary again, if it was replaced before")
            .action(step -> new MarkWatch(server).remove()));
    return steps;
  }

  private boolean isPromotedAndDown() throws InterruptedException {
    return server.processes().postmaster().isEmpty()
        && server.data().preparedRole() == Role.PRIMARY
        && !server.data().control().inRecovery();
  }

  /** Makes it an ordinary cluster, with its own users' passwords and a backup. */
  List<Step> finishing(Runnable end, String conclusion) {
    List<Step> steps = new ArrayList<>(new ArchivedTimelines(server).fillingGaps());
    steps.add(
        Step.named("start the primary")
            .description("Apply the configuration as 'init' does")
            .action(step -> init()));
    steps.add(
        Step.named("take a backup")
            .description("Back the new primary up to " + new PgBackRest(server).to())
            .action(step -> {
              // pgBackRest refuses a control file that still has the source's timeline.
              server.sql(server.startTimeout()).execute("CHECKPOINT;");
              BackupOperations.takeFirst(
                  BackupRepository.of(engine, context), Optional.empty(), step);
              end.run();
              context.conclude(() ->
                  Optional.of(
                      context.names().primary()
                          + " takes writes; users with a password reference have this cluster's secrets now. "
                          + conclusion));
            }));
    return steps;
  }
}
