package io.ec2cluster.internal.primary.steps;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.state.StartPermit;
import io.ec2cluster.internal.os.text.CommandText;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.internal.plan.context.RunTrace;
import io.ec2cluster.internal.plan.hook.HookPhase;
import io.ec2cluster.internal.plan.hook.PhaseHooks;
import io.ec2cluster.internal.plan.schedule.ScheduledJobSteps;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.election.RoleLease;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.election.Tenure;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.TakeoverHistory;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.store.ClusterChange.Swap;
import io.ec2cluster.internal.store.ClusterStore;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.ReplicaPool;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.config.NodeCopy;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Presence;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The steps that several plans of role engines share. */
public final class RoleSteps {
  /** Why a command stops waiting: it holds the node's lock, which the promotion needs. */
  public static final String OFFERED =
      "this node is asked to become the primary: its agent does that, or 'ec2cluster promote'";

  private final OperationContext context;
  private final String engine;
  private final EngineNode node;
  private final Candidate candidate;
  private final EnginePresence presence;
  private final PhaseHooks hooks;
  private final ScheduledJobSteps schedule;
  private final Supplier<Optional<Assignment>> assignment;

  /**
   * Creates the steps of one operation.
   *
   * @param operation the operation's id
   * @param assignment supplies the role for hooks and for the last line, once it is decided
   */
  public RoleSteps(
      LocalEngine local,
      String operation,
      Candidate candidate,
      Supplier<Optional<Assignment>> assignment) {
    this.context = local.context();
    this.engine = local.id();
    this.node = local.node();
    this.candidate = candidate;
    this.presence = new EnginePresence(context, node);
    this.hooks = new PhaseHooks(context, engine, operation, assignment);
    this.schedule = new ScheduledJobSteps(context, engine);
    this.assignment = assignment;
  }

  /** How to reach a leader's engine. */
  public static PrimaryLocation location(Leader leader) {
    return new PrimaryLocation(
        leader.owner().instanceId(),
        leader.owner().address(),
        leader.owner().port(),
        leader.dataIdentity(),
        leader.publishedAt());
  }

  /** The assignment of a replica that follows a primary. */
  public static Assignment following(RoleNames names, Leader leader) {
    return new Assignment(Role.REPLICA, leader.epoch(), false, names, location(leader));
  }

  /** The role lease of the configured cluster. It reads nothing yet. */
  public static RoleLease roleStore(OperationContext context) {
    return roleStore(context, RoleStorage.of(context).store());
  }

  /** The same, whose requests fail after a timeout instead of being repeated. */
  public static RoleLease roleStore(OperationContext context, Duration timeout) {
    return roleStore(context, RoleStorage.of(context).storeAnsweringWithin(timeout));
  }

  /**
   * The role record, if it is known to name a later primary than an assignment does, or to offer
   * the role to this node.
   */
  public static Optional<RoleRecord> recordAfter(OperationContext context, Assignment assignment) {
    String self = context.cloud().metadata().instanceId();
    try {
      return roleStore(context, Duration.ofSeconds(2))
          .view()
          .record()
          .filter(now -> now.epoch() > assignment.epoch() || now.isOfferedTo(self));
    } catch (EnvironmentException unread) {
      return Optional.empty();
    }
  }

  private static RoleLease roleStore(OperationContext context, ClusterStore store) {
    return new RoleLease(
        store, context.names(), context.cloud().liveness(), context.time(), context.random());
  }

  /** Moves the role record to or from this node. */
  public static RoleTransfer transfer(OperationContext context, Candidate candidate) {
    return new RoleTransfer(
        RoleStorage.of(context).store(),
        context.names(),
        candidate,
        context.time(),
        context.random());
  }

  /** Prepares the engine for a role. */
  public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
    List<Step> steps = node.prepare(role, assignment);
    return hooks.around(
        HookPhase.PREPARE, role == Role.REPLICA ? asReplica(steps, assignment) : steps);
  }

  /** Starts the engine in a role. Each start is announced to the back end first. */
  public List<Step> start(Role role, Supplier<Assignment> assignment) {
    List<Step> start = presence.announced(node.start(role, assignment));
    Runnable admit = role == Role.REPLICA ? this::admitReplica : this::admitPrimary;
    return hooks.around(HookPhase.START, before(start, admit));
  }

  private void admitReplica() {
    // The watchdog of automatic failover would kill a replica too.
    WriteFence.lift(WriteLeaseFile.of(context), WriteFence.Reason.REPLICA);
    new LastReplicas(context, node.port()).forget();
  }

  private void admitPrimary() {
    new WriteFence(context).liftForPrimary(() -> readRecord(context));
  }

  /**
   * Notes that the primary accepts writes again, unless its commits may still be waiting.
   *
   * @param following how many replicas are known to follow it
   */
  public static void resumeWrites(OperationContext context, EngineNode node, int following) {
    if (new SynchronousCommitPolicy(context, node).replicas() == following) {
      RunTrace.of(context).resumeWrites();
    }
  }

  /** The same steps, each of which does something else first whenever it acts. */
  public static List<Step> before(List<Step> steps, Runnable first) {
    return steps.stream()
        .map(step ->
            step.withAction(running -> {
              first.run();
              step.action().run(running);
            }))
        .toList();
  }

  /** Notifies the hooks of a promotion why it happens, and who was the primary. */
  public void setPromotionReason(String reason, String formerPrimary) {
    hooks.setPromotionReason(reason, formerPrimary);
  }

  /** Adds hooks and announcements to the steps that promote a replica. */
  public List<Step> promoting(List<Step> promotion) {
    List<Step> permitted = promotion.stream().map(this::permitted).toList();
    return hooks.around(
        HookPhase.PROMOTE, before(presence.announced(permitted), this::admitPrimary));
  }

  private Step permitted(Step ofPromotion) {
    return ofPromotion.withAction(step -> {
      StartPermit.Given permit = StartPermit.PROMOTION.give(context);
      try (permit) {
        ofPromotion.action().run(step);
      }
    });
  }

  /** Adds hooks to the steps that turn a former primary into a replica. */
  public List<Step> demoting(List<Step> demotion, Supplier<Assignment> assignment) {
    List<Step> steps =
        new ArrayList<>(before(asReplica(demotion, assignment), this::admitDemotion));
    if (context.settings().failover() == FailoverPolicy.AUTOMATIC) {
      steps.add(
          Step.named("report what was lost")
              .description("Add what only this node had to the list of takeovers")
              .check(step -> node.lostCommits().isPresent() ? Check.State.NEEDED : Check.State.DONE)
              .action(this::reportLoss));
    }
    return hooks.around(HookPhase.DEMOTE, steps);
  }

  private void admitDemotion() {
    new WriteFence(context).liftForRepair();
    StrandedClients.find(context, node).ifPresent(StrandedClients::expect);
  }

  private void reportLoss(StepContext step) {
    step.note(
        "commits that only this node had, as the former primary: "
            + node.lostCommits().orElseThrow());
    try {
      TakeoverHistory.of(context)
          .addLoss(
              candidate.self().instanceId(),
              new StoredRoleState(context).epoch().orElse(Long.MAX_VALUE),
              node.lostCommits().orElseThrow(),
              Nonces.fresh(context.random()));
    } catch (EnvironmentException unwritten) {
      step.skipped("'ec2cluster failover' does not show the loss: " + unwritten.getMessage());
    }
  }

  /**
   * The step that publishes this node as the primary.
   *
   * @param beside what happens to the pool in the same write
   * @param ifLost runs if another node has taken the role
   */
  public Step publication(
      Supplier<Tenure> tenure, Predicate<Tenure> isDone, Supplier<Swap> beside, Action ifLost) {
    return Step.named("publish the primary name")
        .description("Let " + context.names().primary() + " point at " + candidate.target())
        .check(step -> isDone.test(tenure.get()) ? Check.State.DONE : Check.State.DECIDED_BY_ACT)
        .action(step -> {
          new PublicationNote(context, engine).write(step);
          try {
            tenure.get().publish(node.probe().dataIdentity(), beside);
          } catch (RefusedException lost) {
            ifLost.run(step);
            throw lost;
          }
        });
  }

  /** Adds hooks to the step that publishes the primary name. */
  public List<Step> publishing(Step publish) {
    Step withNames =
        publish.withAction(step -> {
          publish.action().run(step);
          if (context.settings().hooks().afterPublish().isPresent()
              && !RoleStorage.of(context).tryMirror()) {
            step.note("the hook after-publish runs although the DNS names are still behind");
          }
        });
    return hooks.around(HookPhase.PUBLISH, List.of(withNames));
  }

  /** Joins the replica pool, if there is one, once the replica is fit for readers. */
  public void joinPool(Plan.Builder plan, Supplier<Assignment> assignment, Duration deadline) {
    context
        .names()
        .replica()
        .map(name -> asReplica(List.of(joining(name, deadline)), assignment))
        .ifPresent(joining -> plan.steps(hooks.around(HookPhase.JOIN_POOL, joining)));
  }

  /** Makes a running replica follow a primary. */
  public static List<Step> follow(
      OperationContext context, EngineNode node, Supplier<Assignment> assignment) {
    return ReplicaStepContext.around(node.follow(assignment), context, assignment);
  }

  private List<Step> asReplica(List<Step> steps, Supplier<Assignment> assignment) {
    return ReplicaStepContext.around(steps, context, assignment);
  }

  private Step joining(DnsName name, Duration deadline) {
    return Step.named("join the replica pool")
        .description("Add " + candidate.target() + " to " + name)
        .action(step -> join(deadline, step));
  }

  private void join(Duration deadline, StepContext step) throws InterruptedException {
    if (new ManualPoolExclusion(context).isByHand()) {
      step.note(ManualPoolExclusion.staysOutOf(context.names().replica().orElseThrow()));
      return;
    }
    step.await(
        "this replica to be ready for readers", deadline, "role-deadline", this::isReadyForReaders);
    Optional<String> behind =
        NodeCopy.whyBehind(context)
            .or(() -> ServerStatus.hold(node).flatMap(any -> node.unfitForReaders()));
    if (behind.isPresent()) {
      step.skipped("the agent adds this node to the replica pool later, because " + behind.get());
    } else {
      step.progress(PoolEntry.join(context, node, candidate.target()));
    }
  }

  /** Waiting for a crashed server would hold the node's lock, which the agent needs to start it. */
  private boolean isReadyForReaders() {
    boolean ready = ServerStatus.unfitUnlessHeld(node).isEmpty();
    if (!ready && ServerStatus.hasCrashed(node)) {
      throw new EnvironmentException(
          "the server has crashed: see its log, and run 'ec2cluster init'");
    }
    return ready;
  }

  /** The replica pool. The cluster must have a replica name. */
  public static ReplicaPool pool(OperationContext context) {
    return new ReplicaPool(
        RoleStorage.of(context).store(),
        context.names().replica().orElseThrow(),
        context.names().replicaTtl(),
        context.settings().dns().weight(),
        context.time(),
        context.random());
  }

  /**
   * Adds the steps that follow a change of role: the instance tag, synchronous replicas and the
   * primary's scheduled jobs. Refuses now if the jobs could not be set then.
   */
  public void become(Plan.Builder plan, Role role) {
    Interruptible.ask(() -> {
      schedule.require(role);
      return role;
    });
    plan.steps(tagging(context, role));
    if (role == Role.PRIMARY) {
      plan.steps(synchronising(context, node));
    }
    plan.steps(schedule.steps(role));
  }

  /** The step that tags the instance with its role, if that is configured. */
  public static List<Step> tagging(OperationContext context, Role role) {
    return context.settings().aws().tagRole()
        ? List.of(
            Step.named("tag the instance")
                .description("Tag the instance with ec2cluster:role=" + role.label())
                .action(step -> context.cloud().tagRole(context.cluster(), role)))
        : List.of();
  }

  /**
   * Commits wait only for members of the pool, because these are known to be fit and can be found
   * by a node that is being promoted.
   */
  public static List<Step> synchronising(OperationContext context, EngineNode node) {
    return synchronising(
        context,
        node,
        () ->
            PoolMembers.read(context, node).others().stream()
                .map(Member::instanceId)
                .collect(ImmutableSet.toImmutableSet()));
  }

  /** The same with the ids of the pool's other members. */
  public static List<Step> synchronising(
      OperationContext context, EngineNode node, Supplier<Set<String>> pool) {
    SynchronousCommitPolicy commits = new SynchronousCommitPolicy(context, node);
    if (context.names().replica().isEmpty()) {
      return List.of();
    }
    if (commits.replicas() == 0) {
      return node.replicateAsynchronously(pool);
    }
    return commits.isKeptByOperations() ? node.synchronise(pool) : List.of();
  }

  /** Starts and verifies a replica, and adds it to the pool. */
  public void startReplica(Plan.Builder plan, Supplier<Assignment> assignment, Duration deadline) {
    plan.steps(asReplica(start(Role.REPLICA, assignment), assignment))
        .steps(asReplica(node.verify(Role.REPLICA, assignment), assignment));
    joinPool(plan, assignment, deadline);
    become(plan, Role.REPLICA);
  }

  /** Stops the engine at once and makes sure that it has stopped. */
  public void stopEngine(StepContext step) throws InterruptedException {
    NestedStepContext.run(node.stop(), step);
    presence().engineStopped();
  }

  /**
   * Announces to the back end that this process works for the node. Call it before claiming the
   * role.
   */
  public void announceWork() {
    if (presence().equals(Presence.none())) {
      return;
    }
    Probe probe = node.probe();
    switch (probe.running()) {
      case NO -> presence().working();
      case YES -> presence().engineRuns(probe.pid());
      case UNKNOWN -> presence().startingEngine();
    }
  }

  /**
   * Makes a plan report to the back end at its end, however it ends, whether the engine is running,
   * and tell the user the node's role.
   */
  public void end(Plan.Builder plan) {
    end(plan, this::summary);
  }

  private void end(Plan.Builder plan, Function<Assignment, String> conclusion) {
    presence.reportAtEndOf(plan);
    if (context.settings().failover() == FailoverPolicy.AUTOMATIC) {
      // Each write of the role record disarms failover, until the agent has noticed it.
      plan.finalizer("wake the agent", step -> AgentClient.own(context, engine).wake());
    }
    context.conclude(() -> assignment.get().map(conclusion));
  }

  /** The same for a handover, after which people look for the new primary. */
  public void endHandover(Plan.Builder plan) {
    end(plan, given -> given.role() == Role.PRIMARY ? summary(given) : succession(given));
  }

  private String succession(Assignment given) {
    return "%s is the primary now, and %s is its replica"
        .formatted(Members.of(given.primary()), context.cloud().metadata().instanceId());
  }

  /** The last line of a command that gave this node a role: who is what now, and how to connect. */
  private String summary(Assignment given) {
    String self = context.cloud().metadata().instanceId();
    String role =
        given.role() == Role.PRIMARY
            ? "the %s of %s (%s)"
                .formatted(
                    Site.isStandby(node) ? "read-only standby" : "primary",
                    context.cluster(),
                    context.names().primary())
            : "a replica of " + Members.of(given.primary());
    List<String> client = node.client();
    return self + " is " + role + (client.isEmpty() ? "" : "; connect: " + CommandText.of(client));
  }

  private Presence presence() {
    return context.cloud().presence(context.cluster());
  }

  /** The role record as it is stored now. */
  public static Optional<RoleRecord> readRecord(OperationContext context) {
    return roleStore(context).view().record();
  }

  /** One branch of a choice. */
  public static Plan branch(Consumer<Plan.Builder> steps) {
    Plan.Builder branch = Plan.builder();
    steps.accept(branch);
    return branch.build();
  }

  /** Refuses if there is no record; {@code consequence} ends that message. */
  public static RoleRecord required(OperationContext context, RoleView view, String consequence) {
    String missing = "there is no role record at " + context.names().record() + consequence;
    return view.record().orElseThrow(() -> new RefusedException(missing));
  }
}
