package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.steps.BaseCopyLock;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.PoolDeparture;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.data.CopyCheck;
import io.ec2cluster.postgres.internal.data.DebianDefaultCluster;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.server.NotedPrograms;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.steps.BootGuardSteps;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The plans of a member whose primary has another major version. They need the node's lock. */
final class ReplicaUpgrade {
  private final UpgradingNode node;
  private final OperationContext context;
  private final RoleRecord record;
  private final DataVersions versions;
  private final Server server;
  private final EngineNode engine;

  /** Whether an upgrade, or the return from one, lies between this node and the cluster. */
  private final boolean differs;

  ReplicaUpgrade(UpgradingNode node, RoleRecord record) throws InterruptedException {
    this.node = node;
    this.context = node.context();
    this.record = record;
    this.versions = new DataVersions(record);
    this.server = node.server();
    this.engine = node.engineNode();
    this.differs =
        versions.current().filter(version -> version != server.layout().version()).isPresent()
            || server.data().isUpgrading()
            || hasFormerData();
  }

  /** What the agent does by itself; empty if the version is not what keeps this node out. */
  Optional<Plan> catchUp() throws InterruptedException {
    if (versions.isWayBack(node.self())) {
      return Optional.of(retire());
    }
    if (!RolePhase.isPublished(record) && !isStaged()) {
      return Optional.of(Plan.empty());
    }
    return lacksData() ? Optional.of(follow(Optional.empty(), false)) : Optional.empty();
  }

  private boolean lacksData() {
    return differs || server.data().isEmpty();
  }

  private boolean isStaged() {
    return lacksData() && new Staging(server).isOf(record);
  }

  /** An upgrade that was undone and repeated has made two data of one version. */
  private boolean hasFormerData() throws InterruptedException {
    if (!Files.exists(server.data().path().resolve("global/pg_control"))) {
      return false;
    }
    String own = server.data().control().systemIdentifier();
    return versions.of(own).isPresent() && !record.dataIdentity().orElse(own).equals(own);
  }

  /** Keeps readers from data that no longer changes. */
  Plan retire() {
    if (!differs || !RolePhase.isPublishedBeside(record, node.self())) {
      return Plan.empty();
    }
    Plan.Builder plan = Plan.builder();
    StateFile mark = NodeFile.LEFT_BEHIND.of(context);
    if (!mark.exists()) {
      plan.step(
          Step.named("mark the old data")
              .description("Keep this version from starting at boot")
              .action(step -> mark.write("")));
    }
    if (!server.processes().any()) {
      return plan.build();
    }
    ReaderPool.find(context, engine)
        .ifPresent(pool ->
            plan.step(
                Step.named("leave the replica pool")
                    .description(
                        "Let the primary serve the readers until a replica has the new data")
                    .action(step -> {
                      if (pool.leave(pool.view(), false) == PoolDeparture.Kind.LAST) {
                        pool.passReadersTo(Members.of(record.owner()), pool.view());
                      }
                    })));
    // The agent has tried to follow the new primary, and a slot would keep WAL for this node.
    plan.steps(engine.stop())
        .steps(
            engine.forget(
                node.self(), () -> RoleSteps.following(context.names(), Leader.of(record))));
    new EnginePresence(context, engine).reportAtEndOf(plan);
    return plan.build();
  }

  /** Makes one of the {@link Followers} stream from a primary that is about to be published. */
  Plan join() {
    if (lacksData() && !isStaged()) {
      throw new RefusedException("this replica does not have the new catalogs");
    }
    return Plan.builder()
        .steps(isStaged() ? List.of(installing()) : List.of())
        .step(startingAlone())
        .step(
            Step.named("stream from the primary")
                .action(step -> node.run(new ReplicaStart(node, record).streaming())))
        .build();
  }

  /**
   * Gives this node the cluster's version and data.
   *
   * @param discards whether the data here may be deleted before its replacement is complete
   */
  Plan follow(Optional<Path> binDirectory, boolean discards) throws InterruptedException {
    if (versions.isWayBack(node.self())) {
      throw new RefusedException(
          "this node is the way back, and keeps its data until '"
              + UpgradeOperation.COMMAND
              + " --finish'");
    }
    Plan.Builder plan = Plan.builder();
    if (isStaged()) {
      plan.step(installing());
    } else if (lacksData()) {
      addCopy(plan, binDirectory, discards || record.restoreDiscards());
    }
    if (!RolePhase.isPublished(record)) {
      context.conclude(() ->
          Optional.of(
              "this replica has the cluster's version, and no primary is published. If %s does not come back, run 'ec2cluster promote' here"
                  .formatted(record.owner().instanceId())));
      return plan.step(startingAlone()).build();
    }
    boolean changes = lacksData();
    return plan.step(
            Step.named("start the replica")
                .description("Start and join the replica pool as 'init' does")
                .doneIf(() -> !changes && ServerStatus.runsAsReplica(engine))
                .action(step -> node.init()))
        .step(
            Step.named("tidy up")
                .description("Delete what is left of the former version")
                .action(step -> new Staging(node.server()).clear()))
        .build();
  }

  /** The same for a command. The agent may have done the work by the time that the lock is free. */
  Plan followByHand(Optional<Path> binDirectory, boolean discards) throws InterruptedException {
    String steps =
        follow(binDirectory, discards).items().stream()
            .map(item -> item.step().name())
            .collect(Collectors.joining(", "));
    return Plan.builder()
        .step(node.locking())
        .step(
            Step.named("follow the cluster's version")
                .description("Do what is still needed of: " + steps)
                .action(step ->
                    node.run(
                        new ReplicaUpgrade(node, node.record()).follow(binDirectory, discards),
                        step)))
        .build();
  }

  private void addCopy(Plan.Builder plan, Optional<Path> binDirectory, boolean discards)
      throws InterruptedException {
    Server next = new OtherVersion(server).find(versions.current().orElseThrow(), binDirectory);
    boolean worthless = requireReplaceable();
    plan.add(retire());
    new BaseCopyLock(context).addTo(plan);
    if (worthless || discards) {
      plan.step(
          Step.named("change the version")
              .description("Delete any data here, and use " + next.layout().binDirectory())
              .action(step -> discard(next, step)));
    } else {
      plan.step(
              Step.named("copy the primary")
                  .description("Make a copy beside the data here, which stays as it is")
                  .action(step -> copy(next, step)))
          .step(installing());
    }
  }

  private Step installing() {
    return Step.named("change the version")
        .description("Put the data of the cluster's version in place, and start the server")
        .action(step -> {
          requireSameData();
          Staging staging = new Staging(node.server());
          boolean copied = staging.isCopy();
          NestedStepContext.run(node.engineNode().stop(), step);
          staging.install(step);
          new DataEpoch(context).write(record.restoreEpoch());
          noteChange(step);
          startingAlone().action().run(step);
          if (copied) {
            NestedStepContext.run(
                List.of(CopyCheck.ofCollations(node.server(), this::assignment)), step);
          }
        });
  }

  private Step startingAlone() {
    return Step.named("start the server")
        .description("Start it as a replica, whether or not a primary answers")
        .neededIf(() -> node.server().processes().postmaster().isEmpty())
        .action(step -> node.run(new ReplicaStart(node, record).alone()));
  }

  private Assignment assignment() {
    return ReplicaStart.assignment(context, record);
  }

  /**
   * Only this cluster's data is replaced, and only while a primary serves what replaces it.
   *
   * @return whether there is no data here, or only the empty data of Debian's package
   */
  private boolean requireReplaceable() throws InterruptedException {
    Standing primary = engine.standingOf(Members.of(record.owner()));
    if (!RolePhase.isPublishedBeside(record, node.self()) || !primary.isPrimary()) {
      throw new RefusedException(
          "expected a published primary that answers, found: "
              + primary.description()
              + ". See 'ec2cluster status'");
    }
    if (server.data().isEmpty() || server.data().isUpgrading()) {
      return server.data().isEmpty();
    }
    ControlFile control = server.data().control();
    boolean ours = versions.of(control.systemIdentifier()).isPresent();
    if (!ours && !new DebianDefaultCluster(server).isUntouched(control)) {
      throw new RefusedException(
          server.data().path()
              + " holds data that this cluster never had: move it away, then run this again");
    }
    return !ours;
  }

  /** The way back may have been taken while this node waited for its turn, or copied. */
  private void requireSameData() {
    if (node.record().restoreEpoch() != record.restoreEpoch()) {
      throw new RefusedException("the cluster's data has changed meanwhile: run this again");
    }
  }

  private void copy(Server next, StepContext step) throws InterruptedException {
    requireSameData();
    NestedStepContext.run(engine.stop(), step);
    new Staging(server).clear();
    Server old = node.server();
    NotedPrograms.of(old).write(old.layout(), next.layout());
    Server copying = new OtherVersion(old).find(next.layout().version());
    new FreshCopy(old, copying, assignment()).make(step);
  }

  /** Leaves the copy to {@code init}. */
  private void discard(Server next, StepContext step) throws InterruptedException {
    requireSameData();
    NestedStepContext.run(engine.stop(), step);
    if (!server.data().isEmpty()) {
      new Staging(server).clear();
      new StagedDataDirectory(node.server()).makeRoom(assignment().primary(), true, step);
    }
    new StagedDataDirectory(server).removeDiscarded();
    new OtherVersion(node.server()).switchTo(next);
    noteChange(step);
  }

  private void noteChange(StepContext step) throws InterruptedException {
    NodeFile.LEFT_BEHIND.of(context).delete();
    NestedStepContext.run(List.of(new BootGuardSteps(node.server()).step()), step);
    // With this note the agent goes on if the start is cut off.
    new StoredRoleState(context).recordDemotion("the cluster has another version");
  }
}
