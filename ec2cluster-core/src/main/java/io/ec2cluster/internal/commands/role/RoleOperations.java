package io.ec2cluster.internal.commands.role;

import static io.ec2cluster.internal.primary.steps.RoleSteps.transfer;

import com.google.common.base.Suppliers;
import io.ec2cluster.RefusedException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.commands.lease.LeaseQueries;
import io.ec2cluster.internal.commands.lease.LeaseReleaseAndRefound;
import io.ec2cluster.internal.commands.maintenance.NodeRestart;
import io.ec2cluster.internal.commands.maintenance.RequestedWork;
import io.ec2cluster.internal.commands.maintenance.RollingRestart;
import io.ec2cluster.internal.commands.volumes.VolumePrunePlan;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.health.status.FailoverPause;
import io.ec2cluster.internal.health.status.RemoteStatusQueries;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.DelegatingPlanner;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.RoleElection;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.transfer.DelegatedHandover;
import io.ec2cluster.internal.primary.transfer.HandoverPlan;
import io.ec2cluster.internal.primary.transfer.PlannedStop;
import io.ec2cluster.internal.primary.transfer.PromotePlan;
import io.ec2cluster.internal.primary.transfer.Promotion;
import io.ec2cluster.internal.primary.transfer.RemotePromotePlan;
import io.ec2cluster.internal.primary.transfer.UnfinishedHandover;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.FailoverPauseOptions;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaseCheckOptions;
import io.ec2cluster.role.LeaseRefoundOptions;
import io.ec2cluster.role.LeaseReleaseOptions;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.PoolCheckOptions;
import io.ec2cluster.role.PoolLeaveOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.role.RestartOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.StatusOptions;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The operations that every role engine has. */
public final class RoleOperations {
  /** The operation that applies {@code agent.retention}. */
  public static final String PRUNE = "data prune";

  /** Long enough for a timer's {@code pool check}, which takes a second or two. */
  private static final Duration SHORTLY = Duration.ofSeconds(10);

  private RoleOperations() {}

  public static List<Operation<?>> of(RoleEngine engine) {
    return List.of(
        byHand(
            "init",
            "Start this node as primary or replica, and publish it in DNS",
            InitOptions.class,
            (context, options) -> init(engine, context, options)),
        new Query<>(
            "status",
            "Show every member, the role record and the DNS names, and what does not match",
            StatusOptions.class,
            (context, options) -> RemoteStatusQueries.status(context, engine, options.again())),
        new Change<>(
            "promote",
            "Make this replica the primary, once the old one is proven to be gone or hands over",
            PromoteOptions.class,
            new DelegatingPlanner<PromoteOptions>() {
              @Override
              public Optional<Plan> elsewhere(OperationContext context, PromoteOptions options) {
                return promoteByAgent(engine, context, options);
              }

              @Override
              public Plan here(OperationContext context, PromoteOptions options) {
                return promote(engine, context, options);
              }
            },
            // If a handover died, its candidate may still be waiting for the offer. The next
            // promotion waits for it to end.
            options -> options.awaitOffer().orElse(SHORTLY)),
        byHand(
            "handover",
            "Switch over to a replica without losing data, and become its replica",
            HandoverOptions.class,
            new DelegatingPlanner<>() {
              @Override
              public Optional<Plan> elsewhere(OperationContext context, HandoverOptions options) {
                return RequestedWork.handover(context, engine, options);
              }

              @Override
              public Plan here(OperationContext context, HandoverOptions options) {
                Supplier<RoleView> view =
                    Suppliers.memoize(() -> RoleSteps.roleStore(context).view());
                return Membership.self(context, engine, view).isPresent()
                    ? handover(engine, context, options)
                    : DelegatedHandover.fromOutside(context, engine.id(), view.get(), options);
              }
            }),
        byHand(
            "reload",
            "Apply the configuration to this node's running server, as far as that needs no restart",
            NoSettings.class,
            (context, options) -> new NodeRestart(context, engine).reload()),
        byHand(
            "restart",
            "Restart this node's server with the configuration; with --all every member in turn",
            RestartOptions.class,
            new DelegatingPlanner<>() {
              @Override
              public Optional<Plan> elsewhere(OperationContext context, RestartOptions options) {
                return options.all()
                    ? Optional.of(RollingRestart.ofAll(context, engine, options).plan())
                    : Optional.empty();
              }

              @Override
              public Plan here(OperationContext context, RestartOptions options) {
                return Interruptible.ask(() ->
                    new NodeRestart(context, engine)
                        .restart(options.pending(), options.acceptDataLoss()));
              }
            }),
        byHand(
            "rejoin",
            "Bring a former primary back as a replica",
            RejoinOptions.class,
            (context, options) -> rejoin(engine, context, options)),
        new Query<>(
            "lease show",
            "Show the role record",
            NoSettings.class,
            (context, options) -> LeaseQueries.show(context)),
        new Query<>(
            "lease check",
            "Exit 0 if this node is the primary, 10 if not; with --start: if its server may be"
                + " started",
            LeaseCheckOptions.class,
            (context, options) -> leaseCheck(engine, context, options)),
        byHand(
            "lease release",
            "Resign as the primary after the server has stopped; with --force, for another node",
            LeaseReleaseOptions.class,
            (context, options) ->
                new LeaseReleaseAndRefound(context, engine.node(context)).release(options.force())),
        byHand(
            "lease refound",
            "Let a cluster whose data is lost start from scratch",
            LeaseRefoundOptions.class,
            (context, options) ->
                new LeaseReleaseAndRefound(context, engine.node(context))
                    .refound(options.acceptDataLoss())),
        failover(engine, "failover"),
        failover(engine, "failover show"),
        byHand(
                "failover pause",
                "Let no replica take over automatically, for some time or until 'failover resume'",
                FailoverPauseOptions.class,
                (context, options) -> new FailoverPause(context).pause(options.for_()))
            .onOtherNodes(),
        byHand(
                "failover resume",
                "End a pause of automatic failover",
                NoSettings.class,
                (context, options) -> new FailoverPause(context).resume())
            .onOtherNodes(),
        byHand(
            "pool join",
            "Put this replica into the replica pool",
            NoSettings.class,
            (context, options) -> new PoolOperations(context, engine.node(context)).join()),
        byHand(
            "pool leave",
            "Take this node out of the replica pool until it joins again",
            PoolLeaveOptions.class,
            (context, options) ->
                new PoolOperations(context, engine.node(context)).leave(options.allowEmpty())),
        new Change<>(
            PoolCheckOptions.OPERATION,
            "Keep this node in the replica pool while it is healthy, and terminated members out; for a"
                + " timer",
            PoolCheckOptions.class,
            (context, options) ->
                new PoolCheckPlan(context, engine.node(context))
                    .plan(engine.id(), options.allowEmpty())),
        byHand(
            PRUNE,
            "Delete data that was kept aside for longer than agent.retention, but never the newest",
            NoSettings.class,
            (context, options) -> KeptAsideDataPruning.of(context, engine.node(context))),
        byHand(
                "volumes prune",
                "Delete the detached EBS volumes of former nodes that hold only a copy of the data",
                NoSettings.class,
                (context, options) -> VolumePrunePlan.of(context, engine))
            .onOtherNodes(),
        byHand(
            "leave",
            "Take this node out of the cluster; with --last shut the cluster down",
            LeaveOptions.class,
            (context, options) -> leave(engine, context, options)));
  }

  /**
   * A promotion by this node's agent.
   *
   * @param view the role record, if it was read or written a moment ago
   * @param pool likewise the replica pool
   */
  public static Change<NoSettings> promotion(
      RoleEngine engine,
      Promotion.Proof proof,
      Optional<RoleView> view,
      Optional<PoolMembers> pool,
      BiConsumer<Promotion.Event, RoleRecord> listener) {
    return byHand(
        "promote",
        "Make this replica the primary",
        NoSettings.class,
        (context, options) -> {
          LocalEngine local = LocalEngine.of(context, engine);
          Candidate candidate = new LocalCandidate(context).of(local.node());
          return proof
              .promotion(local, candidate, listener)
              .plan(view.orElseGet(() -> RoleSteps.roleStore(context).view()), pool);
        });
  }

  /** The agent's answer to the primary that invites this replica. */
  public static Change<NoSettings> acceptInvitation(RoleEngine engine, RoleView view) {
    return byHand(
        "promote",
        "Get ready to take over from the primary",
        NoSettings.class,
        (context, options) ->
            promotePlan(engine, context, PromoteOptions.plain()).acceptInvitation(view));
  }

  /** What a request asks of this node's agent. */
  public static Change<NoSettings> requested(RoleEngine engine, WorkRequest request) {
    return byHand(
        request.kind() == WorkRequest.Kind.HANDOVER ? "handover" : "restart",
        "Carry out a request",
        NoSettings.class,
        (context, options) ->
            RequestedWork.of(
                context, engine, request, wanted -> handover(engine, context, wanted)));
  }

  /** Brings back a server whose restart or handover was cut off. */
  public static Change<NoSettings> finishPlannedStop(RoleEngine engine) {
    return new Change<>(
        "restart",
        "Bring back a server whose restart or handover was cut off",
        NoSettings.class,
        (context, options) -> {
          LocalEngine local = LocalEngine.of(context, engine);
          RoleSteps steps =
              new RoleSteps(
                  local, "restart", new LocalCandidate(context).of(local.node()), Optional::empty);
          Plan.Builder plan = Plan.builder();
          plan.step(
              Step.named("check that the server is back")
                  .action(new PlannedStop(context, local.node(), steps)::finish));
          steps.end(plan);
          return plan.build();
        });
  }

  /**
   * Lets the commits of this primary wait for some of these replicas. It takes no lock, so it
   * leaves a server alone that does not run as the primary: a command may be replacing its files.
   */
  public static Change<NoSettings> synchronise(RoleEngine engine, Set<String> instanceIds) {
    return new Change<>(
            "synchronise",
            "Let commits wait for the replicas that could take over",
            NoSettings.class,
            (context, options) -> {
              EngineNode node = engine.node(context);
              Probe probe = node.probe();
              if (probe.running() != Probe.Running.YES
                  || probe.role().equals(Optional.of(Role.REPLICA))) {
                throw new RefusedException(
                    "the server does not run as the primary: " + probe.description());
              }
              return Plan.builder().steps(node.synchronise(() -> instanceIds)).build();
            })
        .onOtherNodes();
  }

  /** Stops the engine in order, because the machine is shut down. */
  public static Change<NoSettings> stop(RoleEngine engine) {
    return byHand(
        "stop",
        "Stop the engine, because the machine is shut down",
        NoSettings.class,
        (context, options) -> {
          EngineNode node = engine.node(context);
          Plan.Builder plan = Plan.builder().steps(node.stop());
          new EnginePresence(context, node).reportAtEndOf(plan);
          return plan.build();
        });
  }

  private static Query.Answer leaseCheck(
      RoleEngine engine, OperationContext context, LeaseCheckOptions options) {
    return LeaseQueries.check(context, engine, options.start());
  }

  private static Query<NoSettings> failover(RoleEngine engine, String id) {
    return new Query<>(
        id,
        "Show who would take over if the primary died now; exit 10 if nobody would",
        NoSettings.class,
        (context, options) -> RemoteStatusQueries.failover(context, engine));
  }

  /** A change that waits for a task of the agent, or for a short command, to end. */
  private static <O extends Record> Change<O> byHand(
      String id, String summary, Class<O> options, Change.Planner<O> planner) {
    return new Change<>(id, summary, options, planner, given -> SHORTLY);
  }

  public static Plan init(RoleEngine engine, OperationContext context, InitOptions options) {
    LocalEngine local = LocalEngine.of(context, engine);
    Optional<Plan> standby = Site.of(local.node()).flatMap(Site::foundStandby);
    if (standby.isPresent()) {
      return standby.get();
    }
    Candidate candidate = new LocalCandidate(context).of(local.node());
    return new InitPlan(local, candidate, self -> election(context, self), options).plan();
  }

  private static Optional<Plan> promoteByAgent(
      RoleEngine engine, OperationContext context, PromoteOptions options) {
    if (options.force()
        || options.candidate().isPresent()
        || !AgentClient.watches(context, engine.id())) {
      return Optional.empty();
    }
    return promotePlan(engine, context, options).byAgent(AgentClient.own(context, engine.id()));
  }

  private static PromotePlan promotePlan(
      RoleEngine engine, OperationContext context, PromoteOptions options) {
    LocalEngine local = LocalEngine.of(context, engine);
    Candidate candidate = new LocalCandidate(context).of(local.node());
    return new PromotePlan(local, candidate, transfer(context, candidate), options);
  }

  public static Plan promote(RoleEngine engine, OperationContext context, PromoteOptions options) {
    LocalEngine local = LocalEngine.of(context, engine);
    if (Site.isStandby(local.node())) {
      throw new RefusedException(Site.NOT_PROMOTED);
    }
    Candidate candidate = new LocalCandidate(context).of(local.node());
    Optional<String> other =
        options.candidate().filter(id -> !id.equals(candidate.self().instanceId()));
    return other.isPresent()
        ? new RemotePromotePlan(local, transfer(context, candidate)).plan(other.get(), options)
        : new PromotePlan(local, candidate, transfer(context, candidate), options).plan();
  }

  static Plan handover(RoleEngine engine, OperationContext context, HandoverOptions options) {
    LocalEngine local = LocalEngine.of(context, engine);
    return handover(local, options, HandoverPlan.follow(context, local.node())).plan();
  }

  private static Plan leave(RoleEngine engine, OperationContext context, LeaveOptions options) {
    LocalEngine local = LocalEngine.of(context, engine);
    return new LeavePlan(
            context,
            local.node(),
            Machine.current(),
            options,
            afterwards ->
                handover(
                        local,
                        HandoverOptions.plain(),
                        (plan, steps, replica) ->
                            afterwards.add(
                                plan.steps(
                                    engine.restartsInHandover() ? List.of() : local.node().stop()),
                                steps,
                                replica))
                    .planToLeave())
        .plan(view -> Membership.self(context, engine, () -> view).isPresent());
  }

  private static HandoverPlan handover(
      LocalEngine local, HandoverOptions options, HandoverPlan.Afterwards afterwards) {
    OperationContext context = local.context();
    Candidate candidate = new LocalCandidate(context).of(local.node());
    return new HandoverPlan(
        local,
        candidate,
        transfer(context, candidate),
        election(context, candidate),
        UnfinishedHandover.of(context),
        options,
        afterwards);
  }

  public static Plan rejoin(RoleEngine engine, OperationContext context, RejoinOptions options) {
    LocalEngine local = LocalEngine.of(context, engine);
    Candidate candidate = new LocalCandidate(context).of(local.node());
    return new RejoinPlan(local, candidate, transfer(context, candidate))
        .plan(new Rejoining(options.reclone(), options.discard()));
  }

  private static RoleElection election(OperationContext context, Candidate candidate) {
    return new RoleElection(
        RoleStorage.of(context).store(),
        context.names(),
        candidate,
        context.cloud().liveness(),
        context.time(),
        context.random());
  }
}
