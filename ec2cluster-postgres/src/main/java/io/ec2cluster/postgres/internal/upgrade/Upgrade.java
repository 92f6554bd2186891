package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.context.RunTrace;
import io.ec2cluster.internal.plan.hook.PhaseHooks;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.primary.transfer.PlannedStop;
import io.ec2cluster.internal.primary.transfer.PoolerPause;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.postgres.UpgradeMajorOptions;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.replication.FirstStart;
import io.ec2cluster.postgres.internal.server.NotedPrograms;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The plan on the primary: check → stop → release the role → {@code pg_upgrade} → send the catalogs
 * to the {@link Followers} → record the new data → {@code init}, with the {@link FirstStart} →
 * {@link Aftermath}. A released role is not armed, so nobody takes over. Until the record names the
 * new data, a failure brings the old back, and no replica's data is touched. From then on no node
 * with the old data gets the role, except by the {@link WayBack}.
 */
final class Upgrade {
  /** From this version on pg_upgrade keeps logical slots and the state of subscriptions. */
  private static final int KEEPS_LOGICAL = 17;

  private static final String LOGICAL_SLOTS =
      "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical';";

  private final UpgradingNode node;
  private final OperationContext context;
  private final RoleRecord record;
  private final UpgradeMajorOptions options;
  private final Server old;
  private final int to;
  private final LocalEngine local;
  private final Workspace work;
  private String identity = "";

  /**
   * That of the stop. The servers that pg_upgrade starts write later ones, which no replica gets.
   */
  private Lsn lastCheckpoint = new Lsn(0);

  /** Whether the write of the new data into the record has been sent, and its answer is missing. */
  private boolean inDoubt;

  private boolean started;

  Upgrade(UpgradingNode node, RoleRecord record, UpgradeMajorOptions options) {
    this.node = node;
    this.context = node.context();
    this.record = record;
    this.options = options;
    this.old = node.server();
    this.to = options.to().orElseThrow();
    this.local = LocalEngine.of(context, node.engine());
    this.work = new Workspace(old);
  }

  /** Makes all checks now, so that a dry run makes them too. */
  Plan plan() throws InterruptedException {
    int from = old.layout().version();
    if (to == from) {
      context.conclude(() -> Optional.of("the cluster has PostgreSQL " + to + " already"));
      return Plan.empty();
    }
    if (to < from) {
      throw new UsageException(
          "--to: found %d, expected a later major version than the cluster's %d"
              .formatted(to, from));
    }
    Server next = new OtherVersion(old).find(to, options.binDirectory());
    List<Member> replicas = node.others();
    requireCluster(replicas);
    MisreadIndexes indexes = new MisreadIndexes(old, to);
    indexes.require();
    ReplicaChoice choice = choose(replicas);
    requireNoLoss();
    LockTable locks = LockTable.of(old);
    locks.requireRoomForDump();
    new Preconditions(old, next).require(context.progress());
    for (Member replica : replicas) {
      context.progress().progress("checking " + replica.instanceId());
      node.ask(
          replica, new Order(Order.Task.CHECK, to, options.binDirectory()), context.progress());
    }
    context.progress().note(choice.description());
    indexes.warning().ifPresent(context.progress()::note);
    if (context.backups().isPresent()) {
      context.progress().note(standbyWarning(to));
    }
    Optional<Followers> followers =
        choice.followers().isEmpty()
            ? Optional.empty()
            : Optional.of(new Followers(node, work, choice.followers()));
    Plan.Builder plan = Plan.builder();
    prepare(plan, next, replicas);
    followers.map(Followers::catchingUp).ifPresent(plan::step);
    plan.step(
            Step.named("check the indexes")
                .description("Look again for an index that the new version would misread")
                .action(step -> indexes.require()))
        .step(node.locking());
    addBreak(plan, next, choice, followers, locks.jobs(Runtime.getRuntime().availableProcessors()));
    return plan.add(new Aftermath(node).plan()).build();
  }

  private void requireCluster(List<Member> replicas) throws InterruptedException {
    if (!RolePhase.SERVING.matches(record)
        || !ServerStatus.at(context, local.node()).runsAs(Role.PRIMARY)) {
      throw new RefusedException(
          "expected a published primary that runs here: see 'ec2cluster status', or run 'ec2cluster init'");
    }
    requireNotReplaced();
    if (new DataVersions(record).wayBack().isPresent()) {
      throw new RefusedException(
          "the last upgrade still has its way back: end it with '"
              + UpgradeOperation.COMMAND
              + " --finish'");
    }
    if (!replicas.isEmpty() && !WorkRequests.areTaken(context.settings())) {
      throw new UsageException(
          "the replicas need agents that take requests: set 'failover: automatic' or 'cluster-config'");
    }
    Optional<String> archive =
        context.backups().flatMap(backups -> Interruptible.ask(backups::archiveProblem));
    if (archive.isPresent()) {
      throw new RefusedException(archive.get());
    }
  }

  /**
   * A standby cluster only reads the repository, so its source does not know whether it has one.
   */
  static String standbyWarning(int version) {
    return "a standby cluster of this one cannot follow a change of the major version: it gets no commit from then on. Once this cluster has a backup of PostgreSQL %d, create a new standby with that version"
        .formatted(version);
  }

  private ReplicaChoice choose(List<Member> replicas) {
    Map<String, MemberFacts> facts = MemberFacts.read(context, ReplicaChoice.ids(replicas));
    return ReplicaChoice.of(
        replicas,
        Maps.filterValues(facts, one -> one.hold().isPresent()).keySet(),
        new SynchronousCommitPolicy(context, local.node()).replicas(),
        context.settings().synchronous().strict(),
        options);
  }

  private void requireNoLoss() throws InterruptedException {
    Set<String> logical =
        old.sql().rows(LOGICAL_SLOTS).stream().map(List::getFirst).collect(Collectors.toSet());
    Set<String> slots = new TreeSet<>(logical);
    local.node().maintenance().orElseThrow().slots().forEach(slot -> slots.add(slot.name()));
    List<String> lost = new ArrayList<>();
    if (old.layout().version() >= KEEPS_LOGICAL) {
      slots.removeAll(logical);
      if (!logical.isEmpty()) {
        context
            .progress()
            .note(
                "the logical slots %s are kept if their readers have everything when the primary stops; otherwise the old version starts again"
                    .formatted(new TreeSet<>(logical)));
      }
    } else {
      old.sql()
          .rows("SELECT subname FROM pg_subscription;")
          .forEach(row -> lost.add("the position of the subscription " + row.getFirst()));
    }
    slots.forEach(name -> lost.add("the slot " + name));
    if (!lost.isEmpty() && !options.acceptDataLoss()) {
      throw new RefusedException(
          "pg_upgrade does not keep %s. Drop what is not needed, or add --accept-data-loss and set the rest up anew"
              .formatted(String.join(", ", lost)));
    }
  }

  private void prepare(Plan.Builder plan, Server next, List<Member> replicas) {
    plan.step(
            Step.named("note the programs")
                .description("Let every node remember where it has both versions")
                .action(step -> {
                  NotedPrograms.of(old).write(old.layout(), next.layout());
                  for (Member replica : replicas) {
                    node.ask(
                        replica, new Order(Order.Task.PREPARE, to, options.binDirectory()), step);
                  }
                }))
        .step(
            Step.named("make the new catalogs")
                .description("Run initdb of PostgreSQL " + to + " in " + work.folder())
                .undo(step -> {
                  if (!started && !old.data().isUpgrading() && work.isUncommitted(record)) {
                    work.putBack();
                  }
                })
                .action(step -> {
                  new Staging(old).clear();
                  new PgUpgrade(old, next, work.folder()).initdb();
                }));
  }

  private void addBreak(
      Plan.Builder plan,
      Server next,
      ReplicaChoice choice,
      Optional<Followers> followers,
      int jobs) {
    Optional<Member> kept = choice.wayBack();
    EngineNode engine = local.node();
    Candidate self = new LocalCandidate(context).of(engine);
    Assignment assignment = PlannedStop.assignment(context, record);
    PlannedStop stop =
        new PlannedStop(
            context, engine, new RoleSteps(local, UpgradeOperation.ID, self, Optional::empty));
    PoolerPause clients = new PoolerPause(local);
    Settling settling = new Settling(node);
    plan.steps(engine.prepareHandover())
        .steps(
            new PhaseHooks(context, local.id(), UpgradeOperation.ID, () -> Optional.of(assignment))
                .beforeStop());
    clients.addTo(plan, self, () -> PoolMembers.read(context, engine), true);
    plan.step(stop.noting().withUndo(step -> settle(settling, step)))
        .steps(RoleSteps.before(engine.stop(), RunTrace.of(context)::stopWrites))
        .step(
            Step.named("secure the last commits")
                .description("Check that the replicas and the backups have the whole log")
                .action(step -> secure(choice, step)))
        .step(
            Step.named("release the role")
                .description("Disarm failover, so that no replica takes over")
                .action(step -> {
                  var _ = RoleSteps.roleStore(context).release(ownView(), node.self(), false);
                  stop.end();
                  AgentClient.own(context, local.id()).wake();
                }))
        .step(
            Step.named("run pg_upgrade")
                .description("Rewrite the catalogs, and link the tables' files")
                .action(step -> identity = work.upgrade(next, jobs, followers.isPresent(), step)))
        .steps(followers.map(this::sending).stream().toList())
        .step(
            Step.named("record the new version")
                .description(
                    "Let "
                        + context.names().record()
                        + " name the new data"
                        + kept.map(one -> ", and " + one.instanceId() + " as the way back")
                            .orElse(""))
                .action(step -> commit(kept)))
        .step(
            settling
                .forward()
                .withAction(step -> {
                  settling.forward().action().run(step);
                  started = true;
                }))
        .steps(clients.ending(assignment::primary));
  }

  private Step sending(Followers followers) {
    return Step.named("send the new catalogs")
        .description("Let " + followers.names() + " fetch all but the tables' files, over TLS")
        .action(step -> followers.send(to, lastCheckpoint, step));
  }

  private void secure(ReplicaChoice choice, StepContext step) throws InterruptedException {
    ControlFile control = old.data().control();
    if (!control.cleanlyStopped()) {
      throw new EnvironmentException(
          "the primary did not stop cleanly, its state is '%s': see its log, then run this again"
              .formatted(control.state()));
    }
    lastCheckpoint = control.checkpoint();
    Position end = lastCheckpoint.next().on(control.timeline());
    for (Member replica :
        Iterables.concat(choice.followers(), choice.wayBack().stream().toList())) {
      step.await(
          replica.instanceId() + " to have the whole log",
          old.settings().connectTimeout(),
          () ->
              local
                  .node()
                  .standingOf(replica)
                  .position()
                  .filter(at -> at.reaches(end))
                  .isPresent());
    }
    if (context.backups().isPresent()) {
      context.backups().get().flush(step);
    }
  }

  private void requireNotReplaced() {
    Optional<String> replaced = Site.whyReplaced(local.node());
    if (replaced.isPresent()) {
      throw new RefusedException(replaced.get());
    }
  }

  private RoleView ownView() {
    RoleView view = node.view();
    if (view.record()
        .filter(now -> now.isOwnedBy(node.self()) && now.epoch() == record.epoch())
        .isEmpty()) {
      throw new RefusedException(
          "the primary has changed meanwhile: see 'ec2cluster status', and run this there");
    }
    return view;
  }

  private void commit(Optional<Member> kept) throws InterruptedException {
    // Only with its old version could a replaced site follow its standby.
    requireNotReplaced();
    RoleView view = ownView();
    Map<String, String> fields =
        new DataVersions(view.record().orElseThrow())
            .upgraded(old.layout().version(), identity, to, kept.map(Member::instanceId));
    inDoubt = true;
    var _ = node.changeVersion(view, identity, fields);
    inDoubt = false;
  }

  /** After a failure or Ctrl-C, brings up the version that the record names. */
  private void settle(Settling settling, StepContext step) throws InterruptedException {
    if (started) {
      step.notDone("PostgreSQL " + to + " serves: run the same command again to do the rest");
    } else if (!new Workspace(node.server()).isUncommitted(node.record())) {
      settling.forward().action().run(step);
      step.notDone("PostgreSQL " + to + " serves: run the same command again to do the rest");
    } else if (inDoubt) {
      step.notDone(
          "the role record may still get the new version, so no server runs: run the same command again, or with --undo");
    } else {
      settling.back().action().run(step);
    }
  }

  /** The two ways out of the break. Each needs the node's lock, and is safe to repeat. */
  record Settling(UpgradingNode node) {
    Step forward() {
      return Step.named("start the new version")
          .description("Put the new data in place, and start and publish it as 'init' does")
          .action(step -> {
            Workspace work = new Workspace(node.server());
            if (work.server().data().isUpgrading()) {
              new DataEpoch(node.context()).write(node.record().restoreEpoch());
              work.install();
            }
            start();
          });
    }

    Step back() {
      return Step.named("start the old version")
          .description("Put the old data back, and start it as 'init' does")
          .action(step -> {
            new Workspace(node.server()).putBack();
            start();
            step.note(
                "this node runs PostgreSQL " + node.server().layout().version() + " as before");
          });
    }

    private void start() throws InterruptedException {
      new StopNote(node.context()).delete();
      node.init();
      RunTrace.of(node.context()).resumeWrites();
    }
  }
}
