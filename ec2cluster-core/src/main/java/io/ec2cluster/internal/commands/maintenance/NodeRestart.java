package io.ec2cluster.internal.commands.maintenance;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.plan.context.RunTrace;
import io.ec2cluster.internal.plan.hook.HookPhase;
import io.ec2cluster.internal.plan.hook.PhaseHooks;
import io.ec2cluster.internal.plan.schedule.ScheduledJobSteps;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.pool.ReplicaDnsDrain;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.ManualPoolExclusion;
import io.ec2cluster.internal.primary.steps.PlannedLossGuard;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.primary.transfer.PlannedStop;
import io.ec2cluster.internal.primary.transfer.PoolerPause;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.PoolDeparture;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The plans of {@code reload} and {@code restart} on this node. The object serves one run. */
public final class NodeRestart {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private final OperationContext context;
  private final LocalEngine local;
  private final EngineNode node;
  private final Candidate self;
  private final Assignment assignment;
  private final RoleSteps steps;
  private final PhaseHooks hooks;
  private final PlannedStop stop;
  private boolean stopping;

  /** Reads the role record, and refuses unless the server runs in the role that this gives it. */
  public NodeRestart(OperationContext context, RoleEngine engine) {
    this.context = context;
    this.local = LocalEngine.of(context, engine);
    this.node = local.node();
    this.self = new LocalCandidate(context).of(node);
    this.assignment = PlannedStop.assignment(context, published(context));
    Optional<Assignment> known = Optional.of(assignment);
    this.steps = new RoleSteps(local, "restart", self, () -> known);
    this.hooks = new PhaseHooks(context, engine.id(), "restart", () -> known);
    this.stop = new PlannedStop(context, node, steps);
    ServerStatus status = ServerStatus.at(context, node);
    if (!status.runsAs(assignment.role())) {
      throw new RefusedException(
          "expected a running %s here, found: %s. 'ec2cluster init' applies the configuration and starts it"
              .formatted(assignment.role().label(), status.probe().description()));
    }
    context.reportRole(assignment.role(), assignment.epoch());
  }

  /** The role record, which has to name a published primary. */
  public static RoleRecord published(OperationContext context) {
    return published(RoleSteps.roleStore(context).view());
  }

  static RoleRecord published(RoleView view) {
    return view.record()
        .filter(RolePhase::isPublished)
        .orElseThrow(() ->
            new RefusedException("the cluster has no published primary: see 'ec2cluster status'"));
  }

  /** Tries the configuration, and changes nothing. */
  void check() throws InterruptedException {
    new SynchronousCommitPolicy(context, node).requireToTurnOn();
    if (node.maintenance().isPresent()) {
      node.maintenance().get().check(assignment);
    }
  }

  /** The plan of {@code reload}. */
  public Plan reload() throws InterruptedException {
    if (node.maintenance().isEmpty()) {
      throw new RefusedException(
          "the engine '" + local.id() + "' cannot reload: 'ec2cluster restart' restarts it");
    }
    check();
    context.conclude(() -> {
      List<String> pending = MemberFacts.ask(context, node).pending();
      return Optional.of(
          pending.isEmpty()
              ? "the server runs with the configuration"
              : "'ec2cluster restart --all --pending' applies the rest: "
                  + String.join(", ", pending));
    });
    return reloading().build();
  }

  /** The steps of a reload; none if the engine has none. */
  Plan.Builder reloading() {
    Plan.Builder plan = Plan.builder();
    Optional<Maintenance> maintenance = node.maintenance();
    if (maintenance.isPresent()) {
      plan.step(
          Step.named("reload the settings")
              .description(
                  "Write the server's settings, and let it take those that need no restart")
              .action(step -> maintenance.get().reload(assignment, step)));
      plan.steps(synchronising())
          .steps(new ScheduledJobSteps(context, local.id()).steps(assignment.role()));
    }
    return plan.finalizer("report what waits for a restart", this::publish);
  }

  /** With automatic failover the agent does this, as soon as it has read the configuration. */
  private List<Step> synchronising() {
    return assignment.role() == Role.PRIMARY ? RoleSteps.synchronising(context, node) : List.of();
  }

  private void publish(StepContext step) throws InterruptedException {
    try {
      var _ = MemberFacts.publish(context, node);
    } catch (EnvironmentException failed) {
      step.skipped("'ec2cluster status' on other nodes may be out of date: " + failed.getMessage());
    }
  }

  /**
   * The plan of {@code restart}; with {@code pending} only a reload, unless something needs more.
   */
  public Plan restart(boolean pending, boolean acceptsLoss) throws InterruptedException {
    check();
    PlannedLossGuard losses = new PlannedLossGuard(context, acceptsLoss);
    Plan.Builder restart = Plan.builder();
    if (pending) {
      restart.step(
          Step.named("check what a restart loses").action(step -> losses.checkRestart(node)));
    } else {
      losses.checkRestart(node);
    }
    if (assignment.role() == Role.PRIMARY) {
      addPrimaryRestart(restart);
    } else {
      addReplicaRestart(restart);
    }
    Plan.Builder plan = reloading();
    steps.end(plan);
    if (!pending) {
      return plan.add(restart.build()).build();
    }
    return plan.choice(
            Step.named("check what waits for a restart").action(step -> {}),
            () -> MemberFacts.ask(context, node).pending().isEmpty() ? "nothing" : "pending",
            ImmutableMap.of("pending", restart.build(), "nothing", Plan.empty()))
        .build();
  }

  /** The agent's heartbeats go on meanwhile, so a replica takes over only if the machine dies. */
  private void addPrimaryRestart(Plan.Builder plan) {
    PoolerPause clients = new PoolerPause(local);
    plan.steps(node.prepareHandover()).steps(hooks.beforeStop());
    clients.addTo(plan, self, () -> PoolMembers.read(context, node), true);
    stopAndStart(plan);
    plan.steps(clients.ending(assignment::primary))
        .steps(node.verify(Role.PRIMARY, () -> assignment))
        .step(closing());
  }

  private void addReplicaRestart(Plan.Builder plan) {
    warning(
            context,
            new SynchronousCommitPolicy(context, node).replicas() > 0,
            PoolMembers.read(context, node).others().size(),
            self.self().instanceId())
        .ifPresent(context.progress()::note);
    Optional<ReaderPool> configured = ReaderPool.find(context, node);
    Optional<ReaderPool> pool =
        configured.isEmpty() || new ManualPoolExclusion(context).isByHand()
            ? Optional.empty()
            : configured;
    pool.ifPresent(
        members -> plan.steps(hooks.around(HookPhase.LEAVE_POOL, List.of(leaving(members)))));
    stopAndStart(plan);
    plan.step(
        Step.named("catch up")
            .description("Wait until the replica follows its primary and is ready for readers")
            .action(this::catchUp));
    plan.step(closing());
    pool.ifPresent(
        any -> steps.joinPool(plan, () -> assignment, context.settings().roleDeadline()));
  }

  /**
   * What the restart of a replica costs where commits wait for replicas, given how many others
   * there are.
   */
  static Optional<String> warning(
      OperationContext context, boolean commitsWait, int others, String replica) {
    if (!commitsWait || others >= context.settings().synchronousReplicas()) {
      return Optional.empty();
    }
    if (context.settings().synchronous().strict()) {
      return Optional.of("with synchronous.strict, commits wait while " + replica + " restarts");
    }
    return others == 0 && context.settings().failover() == FailoverPolicy.AUTOMATIC
        ? Optional.of(
            "while "
                + replica
                + " restarts, the primary confirms commits alone, and nobody can take over from it")
        : Optional.empty();
  }

  private Step leaving(ReaderPool pool) {
    return Step.named("leave the replica pool")
        .description(
            "Leave "
                + pool.name()
                + " unless this is its last member, and wait until readers have noticed")
        .undo(step -> {
          if (pool.unfit().isEmpty()) {
            pool.rejoin();
          } else {
            step.notDone("the pool check brings this node back once it is healthy");
          }
        })
        .action(step -> {
          if (pool.leave(pool.view(), false) == PoolDeparture.Kind.LAST) {
            step.skipped(
                "it stays in the replica pool, because no other healthy replica would be left");
            return;
          }
          Duration cached = new ReplicaDnsDrain(context).cached(context.names().replicaTtl());
          boolean _ =
              await(
                  "readers to forget this node, whose DNS record they may have cached",
                  TimeLimit.of(step.time(), cached, "dns.replica-ttl"),
                  () -> false,
                  step);
        });
  }

  private void stopAndStart(Plan.Builder plan) {
    plan.step(
            stop.noting()
                .withUndo(step -> {
                  if (stopping) {
                    stop.bringBack(assignment, step);
                  }
                  stop.end();
                }))
        .steps(
            RoleSteps.before(
                node.stop(),
                () -> {
                  if (assignment.role() == Role.PRIMARY) {
                    RunTrace.of(context).stopWrites();
                  }
                  stopping = true;
                  steps.announceWork();
                }))
        .step(
            Step.named("start the server")
                .description(
                    "Start it as a "
                        + assignment.role().label()
                        + "; if that fails, with the settings that it had")
                .action(step -> {
                  stop.start(assignment, step);
                  stopping = false;
                }));
  }

  private Step closing() {
    return Step.named("close the restart")
        .description("Forget the note of the stop")
        .action(step -> {
          stop.end();
          RoleSteps.resumeWrites(context, node, 0);
        });
  }

  private void catchUp(StepContext step) throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), context.settings().roleDeadline(), "role-deadline");
    if (!await(
        "the replica to catch up",
        limit,
        () -> ServerStatus.unfitUnlessHeld(node).isEmpty(),
        step)) {
      stopping = true;
      Ec2ClusterException failure =
          stop.rollBack(
              assignment,
              new DeadlineException(
                  "the replica did not catch up: " + node.unfitForReaders().orElse("")),
              step);
      stopping = false;
      throw failure;
    }
  }

  /** Fails when the primary is gone, because a takeover needs this node's lock. */
  private boolean await(String what, TimeLimit limit, BooleanSupplier condition, StepContext step)
      throws InterruptedException {
    Member primary = Members.of(assignment.primary());
    long heard = step.time().nanos();
    while (!condition.getAsBoolean()) {
      if (limit.isOver()) {
        return false;
      }
      if (node.standingOf(primary).answer() != Standing.Answer.NO) {
        heard = step.time().nanos();
      } else if (step.time().nanos() - heard > SILENCE.toNanos()) {
        throw new EnvironmentException(
            "the primary "
                + primary
                + " does not answer: see 'ec2cluster status', then run this again");
      }
      step.progress(limit.words("waiting for " + what));
      step.time().sleep(PAUSE.multipliedBy(limit.waited().toSeconds() < 2 ? 1 : 4));
    }
    return true;
  }
}
