package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.steps.BaseCopyLock;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.PoolDeparture;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.data.DebianDefaultCluster;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.steps.BootGuardSteps;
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
    return differs || server.data().isEmpty()
        ? Optional.of(follow(Optional.empty()))
        : Optional.empty();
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

  /** Gives this node the cluster's version and data. */
  Plan follow(Optional<Path> binDirectory) throws InterruptedException {
    if (versions.isWayBack(node.self())) {
      throw new RefusedException(
          "this node is the way back, and keeps its data until '"
              + UpgradeOperation.COMMAND
              + " --finish'");
    }
    Plan.Builder plan = Plan.builder();
    if (differs || server.data().isEmpty()) {
      Server next = new OtherVersion(server).find(versions.current().orElseThrow(), binDirectory);
      requireReplaceable();
      plan.add(retire());
      new BaseCopyLock(context).addTo(plan);
      plan.step(
          Step.named("change the version")
              .description("Delete the data here, and use " + next.layout().binDirectory())
              .action(step -> replace(next, step)));
    }
    return plan.step(
            Step.named("start the replica")
                .description("Copy the primary's data, and start as 'init' does")
                .doneIf(() -> !differs && ServerStatus.runsAsReplica(engine))
                .action(step -> node.init()))
        .build();
  }

  /** Only this cluster's data is deleted, and only while a primary serves what replaces it. */
  private void requireReplaceable() throws InterruptedException {
    Standing primary = engine.standingOf(Members.of(record.owner()));
    if (!RolePhase.isPublishedBeside(record, node.self()) || !primary.isPrimary()) {
      throw new RefusedException(
          "expected a published primary that answers, found: "
              + primary.description()
              + ". See 'ec2cluster status'");
    }
    if (server.data().isEmpty() || server.data().isUpgrading()) {
      return;
    }
    ControlFile control = server.data().control();
    if (versions.of(control.systemIdentifier()).isEmpty()
        && !new DebianDefaultCluster(server).isUntouched(control)) {
      throw new RefusedException(
          server.data().path()
              + " holds data that this cluster never had: move it away, then run this again");
    }
  }

  private void replace(Server next, StepContext step) throws InterruptedException {
    // The way back may have been taken while this node waited for its turn.
    if (node.record().epoch() != record.epoch()) {
      throw new RefusedException("the primary has changed meanwhile: run this again");
    }
    NestedStepContext.run(engine.stop(), step);
    Workspace work = new Workspace(server);
    if (server.data().isUpgrading()) {
      work.putBack();
    }
    work.deleteOld();
    OwnedFiles.deleteTree(work.folder());
    StagedDataDirectory data = new StagedDataDirectory(server);
    if (!server.data().isEmpty()) {
      data.makeRoom(RoleSteps.location(Leader.of(record)), true, step);
    }
    data.removeDiscarded();
    NodeFile.LEFT_BEHIND.of(context).delete();
    new OtherVersion(server).switchTo(next);
    NestedStepContext.run(List.of(new BootGuardSteps(node.server()).step()), step);
    // With this note the agent goes on if the copy is cut off.
    new StoredRoleState(context).recordDemotion("the cluster has another version");
  }
}
