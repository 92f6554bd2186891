package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;

/** The replica that keeps the data from before an upgrade: {@code --undo} and {@code --finish}. */
record WayBack(UpgradingNode node, RoleRecord record) {
  /** The plan of {@code --finish}, on any member. */
  Plan finish() {
    Optional<DataVersions.WayBack> kept = new DataVersions(record).wayBack();
    if (kept.isEmpty()) {
      node.context().conclude(() -> Optional.of("there is no way back to end"));
      return Plan.empty();
    }
    if (!RolePhase.SERVING.matches(record)) {
      throw new RefusedException(
          "the way back stays while no primary serves: see 'ec2cluster status'");
    }
    String id = kept.get().instanceId();
    return Plan.builder()
        .step(
            Step.named("end the way back")
                .description(
                    "Give up the data of version %d on %s".formatted(kept.get().version(), id))
                .action(step -> RoleSteps.roleStore(node.context()).endWayBack(unchanged())))
        .step(
            Step.named("copy to the replica")
                .description("Give " + id + " a fresh copy, and then delete its old data")
                .action(step -> follow(id, step)))
        .build();
  }

  private void follow(String id, StepContext step) throws InterruptedException {
    if (id.equals(node.self())) {
      node.locking().action().run(step);
      node.run(new ReplicaUpgrade(node, node.record()).follow(Optional.empty(), false), step);
      return;
    }
    Optional<Member> member =
        node.others().stream().filter(one -> one.instanceId().equals(id)).findFirst();
    if (member.isPresent()) {
      node.ask(member.get(), new Order(Order.Task.FOLLOW), step);
    } else {
      step.notDone(
          "%s was not found. If it returns, run '%s --to %d' there"
              .formatted(
                  id, UpgradeOperation.COMMAND, new DataVersions(record).current().orElseThrow()));
    }
  }

  private RoleView unchanged() {
    RoleView view = node.view();
    if (!view.record().map(RoleRecord::epoch).equals(Optional.of(record.epoch()))) {
      throw new RefusedException(
          "the primary has changed meanwhile: see 'ec2cluster status', and run this again");
    }
    return view;
  }

  /** The plan of {@code --undo} once the record has named the new data. */
  Plan take(boolean acceptsLoss) throws InterruptedException {
    // The record is about to forget the primary.
    var _ = node.others();
    Plan.Builder plan = Plan.builder();
    if (isBeingTaken()) {
      plan.step(node.locking());
    } else {
      DataDirectory data = node.server().data();
      Optional<String> own =
          data.isEmpty() || data.isUpgrading()
              ? Optional.empty()
              : Optional.of(data.control().systemIdentifier());
      leaveNewVersion(
          plan,
          new UndoRules(record, node.self(), own).allow(() -> isStopped(record), acceptsLoss));
    }
    return plan.step(
            Step.named("promote the old version")
                .description("Start this replica, and make it the primary as 'promote' does")
                .action(step -> promote()))
        .add(new Aftermath(node).plan())
        .build();
  }

  /** Only the way back has a change of version in its name before it has been a primary. */
  private boolean isBeingTaken() {
    return record.isOwnedBy(node.self())
        && !RolePhase.isPublished(record)
        && new DataVersions(record).current().isPresent()
        && !new Workspace(node.server()).exists()
        && (node.server().data().preparedRole() == Role.REPLICA
            || RolePhase.PROMOTING.matches(record));
  }

  private void leaveNewVersion(Plan.Builder plan, DataVersions.WayBack kept) {
    plan.step(node.locking())
        .step(
            Step.named("stop the new version")
                .description("Have " + record.owner() + " stop its server and release the role")
                .doneIf(() -> isStopped(record))
                .action(step ->
                    node.ask(Members.of(record.owner()), new Order(Order.Task.RESIGN), step)))
        .step(
            Step.named("record the old version")
                .description(
                    "Let "
                        + node.context().names().record()
                        + " name the data of version "
                        + kept.version())
                .action(step -> {
                  RoleView view = unchanged();
                  RoleRecord now = view.record().orElseThrow();
                  if (!isStopped(now)
                      || !new DataVersions(now).wayBack().equals(new DataVersions(record).wayBack())
                      || !node.server()
                          .data()
                          .control()
                          .systemIdentifier()
                          .equals(kept.identity())) {
                    throw new RefusedException(
                        "the role record has changed meanwhile: run this again");
                  }
                  new Staging(node.server()).clear();
                  var _ =
                      node.changeVersion(
                          view, kept.identity(), new DataVersions(now).withoutWayBack());
                }));
  }

  private boolean isStopped(RoleRecord now) {
    return RolePhase.RELEASED.matches(now)
        || (now.previous().isEmpty()
            && node.context().cloud().liveness().lifeOf(now) == OwnerLife.DEAD);
  }

  private void promote() throws InterruptedException {
    OperationContext context = node.context();
    RoleRecord now = node.record();
    new DataEpoch(context).write(now.restoreEpoch());
    NodeFile.LEFT_BEHIND.of(context).delete();
    LocalEngine local = LocalEngine.of(context, node.engine());
    if (node.server().data().preparedRole() == Role.REPLICA) {
      node.run(
          Plan.builder()
              .steps(
                  new RoleSteps(
                          local,
                          UpgradeOperation.ID,
                          new LocalCandidate(context).of(local.node()),
                          Optional::empty)
                      .start(
                          Role.REPLICA, () -> RoleSteps.following(context.names(), Leader.of(now))))
              .build());
    }
    // The other members have later data, which is what is given up.
    PromoteOptions forced =
        new PromoteOptions(Optional.empty(), Optional.empty(), true, true, Optional.empty());
    node.run(RoleOperations.promote(node.engine(), context, forced));
  }

  /** The primary's part of {@code --undo}. */
  Plan resign() {
    if (!record.isOwnedBy(node.self()) || new DataVersions(record).wayBack().isEmpty()) {
      throw new RefusedException("the role record has changed meanwhile: run this again");
    }
    EngineNode engine = node.engineNode();
    Plan.Builder plan = Plan.builder().steps(engine.stop());
    new EnginePresence(node.context(), engine).reportAtEndOf(plan);
    return plan.step(
            Step.named("release the role")
                .action(step -> {
                  var _ =
                      RoleSteps.roleStore(node.context()).release(unchanged(), node.self(), false);
                }))
        .build();
  }
}
