package io.ec2cluster.internal.commands.role;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.ClusterSettings.RejoinPolicy;
import io.ec2cluster.internal.os.text.KebabCase;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Option;
import io.ec2cluster.internal.primary.admission.StartChecks;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.ElectionResult;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.election.RoleElection;
import io.ec2cluster.internal.primary.election.RoleVerdict;
import io.ec2cluster.internal.primary.election.Tenure;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.steps.BaseCopyLock;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.store.ClusterChange.Swap;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.ServerCertificate;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The plan of {@code init}. For the primary: claim → prepare → start → verify → publish. For a
 * replica: prepare → start → verify → join the pool. The object keeps the decision of one run
 * between its steps.
 */
final class InitPlan {
  private final OperationContext context;
  private final EngineNode node;
  private final Function<Candidate, RoleElection> elections;
  private final InitOptions options;
  private final Duration deadline;
  private final RoleSteps steps;
  private Candidate candidate;
  private RoleElection election;
  private boolean replacesData;
  private boolean inUse;
  private boolean restores;
  private boolean returns;
  private Age age = Age.CURRENT;
  private Optional<ElectionResult> decision = Optional.empty();

  InitPlan(
      LocalEngine local,
      Candidate candidate,
      Function<Candidate, RoleElection> elections,
      InitOptions options) {
    this.context = local.context();
    this.node = local.node();
    this.candidate = candidate;
    this.elections = elections;
    this.election = elections.apply(candidate);
    this.options = options;
    this.deadline = options.deadline().orElse(context.settings().roleDeadline());
    this.steps =
        new RoleSteps(local, "init", candidate, () -> decision.map(decided -> assignment()));
  }

  /** The plan, based on the present state of the zone. */
  Plan plan() {
    // Refuses a template that the agent could not use.
    var _ = context.memberNames();
    if (context.settings().synchronous().strict() && !node.canSynchronise()) {
      throw new UsageException(
          "synchronous.strict: found true, and this engine confirms writes before a replica has them; expected false. Remove it");
    }
    if (!candidate.data().madeFor().equals(Optional.of(Role.REPLICA))) {
      PrimaryAdmission.require(Cause.INIT, Moment.BEFORE_CLAIM, new AdmissionFacts(context, node));
    }
    RoleView view = election.observe();
    restores = new DataEpoch(context).matters(view.record());
    returns =
        view.record()
            .filter(record -> record.isReturnOf(candidate.self().instanceId()))
            .isPresent();
    if (returns) {
      admitReturn(view);
    }
    RoleVerdict verdict = election.judge(view);
    new EmptyClusterGuard(context, candidate).require(view, verdict);
    if (verdict instanceof RoleVerdict.Refuse refuse) {
      throw new RefusedException(refuse.reason());
    }
    if (view.record().filter(RoleRecord::everPublished).isEmpty()) {
      new SynchronousCommitPolicy(context, node).requireToFound();
      if (view.record().stream().allMatch(record -> record.restoreEpoch() == 0)
          && !(verdict instanceof RoleVerdict.Follow)) {
        node.whyUnsafeToFound().ifPresent(InitPlan::refuseSettings);
      }
    }
    Plan.Builder plan = Plan.builder();
    if (context.settings().certificates().isPresent()) {
      node.maintenance()
          .flatMap(Maintenance::certificate)
          .map(ServerCertificate::provision)
          .ifPresent(plan::step);
    }
    if (verdict instanceof RoleVerdict.Follow follow) {
      decide(new ElectionResult.Lost(follow.primary()));
      planReplica(plan);
    } else {
      plan.choice(
          claim(view, verdict),
          () -> decided().role().label(),
          ImmutableMap.of(
              Role.PRIMARY.label(),
              RoleSteps.branch(primary -> planPrimary(primary, view)),
              Role.REPLICA.label(),
              RoleSteps.branch(this::planReplica)));
    }
    steps.end(plan);
    return plan.build();
  }

  private static void refuseSettings(String why) {
    throw new UsageException(why + ". Nothing was changed");
  }

  /** If the engine never starts without data, the rules of the role record refuse that later. */
  private void admitReturn(RoleView view) {
    AdmissionFacts facts =
        new AdmissionFacts(context, node)
            .withRecord(view.record().orElseThrow())
            .withData(candidate.data())
            .withOption(Option.ACCEPT_EMPTY, options.acceptEmpty())
            // Without data there are no files that could be outdated.
            .withOption(
                Option.ACCEPT_DATA_LOSS,
                options.acceptDataLoss() || candidate.data().kind() == NodeData.Kind.EMPTY);
    PrimaryAdmission.require(Cause.RETURN, Moment.BEFORE_CLAIM, facts);
    if (facts.emptyReturn().isPresent()) {
      startEmpty(view);
    } else {
      replacesData = options.acceptDataLoss() && StartChecks.outdatedFiles(facts).isPresent();
    }
  }

  private void startEmpty(RoleView view) {
    // Before its publication this may be the start of an empty snapshot that was just restored.
    if (!options.acceptEmpty() && RolePhase.isPublished(view.record().orElseThrow())) {
      new EmptyClusterGuard(context, candidate).require(view, election.judge(view));
    }
    NodeData empty = candidate.data();
    replacesData = true;
    candidate =
        candidate.withData(
            new NodeData(
                NodeData.Kind.UNKNOWN, empty.identity(), empty.madeFor(), empty.description()));
    election = elections.apply(candidate);
  }

  private Step claim(RoleView view, RoleVerdict verdict) {
    return Step.named("claim the role")
        .description(
            "Decide which node is the primary %s, by the role record %s: %s"
                .formatted(context.names().primary(), context.names().record(), verdict.reason()))
        .undo(this::giveBack)
        .action(step -> {
          inUse = adopts(view) && servesAlready();
          steps.announceWork();
          decide(election.decide(Optional.of(view), deadline, why -> keepWaiting(why, step)));
          step.note(explained(decided()));
          if (returns && ServerStatus.hasCrashed(node) && node.savedPosition().isPresent()) {
            new StoredRoleState(context).noteSnapshotStart(view.record().orElseThrow(), step);
          }
        });
  }

  /**
   * A waiting {@code init} holds the node's lock, which the agent needs to take an offered role.
   */
  private void keepWaiting(String why, StepContext step) {
    step.progress(why);
    String self = candidate.self().instanceId();
    if (context.settings().failover() == FailoverPolicy.AUTOMATIC
        && candidate.data().madeFor().equals(Optional.of(Role.REPLICA))
        && election.observe().record().filter(record -> record.isOfferedTo(self)).isPresent()) {
      throw new RefusedException(RoleSteps.OFFERED);
    }
  }

  /**
   * Whether the cluster is founded with data that was here before. An earlier run may have claimed
   * the role for it already.
   */
  private boolean adopts(RoleView view) {
    return view.record()
        .map(record ->
            record.isOwnedBy(candidate.self().instanceId())
                && !record.everPublished()
                && record.dataIdentity().isPresent())
        .orElse(true);
  }

  /**
   * Whether an engine with data runs here before the claim, as where another tool has managed it
   * until now. Its clients must not lose it if this run fails.
   */
  private boolean servesAlready() {
    return candidate.data().kind() != NodeData.Kind.EMPTY
        && node.probe().running() == Probe.Running.YES;
  }

  private void planPrimary(Plan.Builder plan, RoleView view) {
    Supplier<Assignment> assignment = this::assignment;
    plan.steps(steps.prepare(Role.PRIMARY, assignment))
        .steps(noteEpoch())
        .steps(returns ? LostWritesWarning.steps(context, node) : List.of())
        .steps(steps.start(Role.PRIMARY, assignment))
        .steps(node.verify(Role.PRIMARY, assignment))
        .steps(new InitialMoveToTable(context).steps(view, () -> tenure().record()))
        .steps(steps.publishing(publish()));
    steps.become(plan, Role.PRIMARY);
  }

  private List<Step> noteEpoch() {
    return restores ? List.of(new DataEpoch(context).step(this::assignment)) : List.of();
  }

  private void planReplica(Plan.Builder plan) {
    if (!restores || candidate.data().kind() == NodeData.Kind.EMPTY) {
      planReplica(plan, Age.CURRENT);
      return;
    }
    // Decided late, because a restore may end while this node waits for a primary.
    plan.choice(
        Step.named("check for a restore")
            .description("Find out whether the data here is from before a restore")
            .action(step ->
                age =
                    election
                        .observe()
                        .record()
                        .filter(new DataEpoch(context)::isOutdatedBy)
                        .map(record -> record.restoreDiscards() ? Age.DISCARDED : Age.OLDER)
                        .orElse(Age.CURRENT)),
        () -> age.label(),
        Stream.of(Age.values())
            .collect(
                ImmutableMap.toImmutableMap(
                    Age::label, one -> RoleSteps.branch(replica -> planReplica(replica, one)))));
  }

  /** What the last restore means for the data here. */
  private enum Age {
    CURRENT,
    OLDER,
    DISCARDED;

    String label() {
      return KebabCase.ofConstant(this) + " data";
    }
  }

  private void planReplica(Plan.Builder plan, Age data) {
    boolean restored = data != Age.CURRENT;
    Supplier<Assignment> assignment = this::assignment;
    if (restored || rejoins()) {
      // Automatic failover needs this node again. What only it has is kept aside.
      boolean automatic = context.settings().failover() == FailoverPolicy.AUTOMATIC;
      Rejoining how = new Rejoining(restored || automatic, data == Age.DISCARDED);
      plan.steps(node.stop());
      if (automatic) {
        new BaseCopyLock(context).addTo(plan);
      }
      plan.steps(steps.demoting(node.rejoin(assignment, how), assignment));
    } else {
      plan.steps(steps.prepare(Role.REPLICA, assignment));
    }
    if (restored || candidate.data().kind() == NodeData.Kind.EMPTY) {
      plan.steps(noteEpoch());
    }
    steps.startReplica(plan, assignment, deadline);
  }

  /**
   * Whether this is a former primary that should rejoin automatically, as the configuration can
   * demand.
   */
  private boolean rejoins() {
    return context.settings().rejoin() == RejoinPolicy.AUTOMATIC
        && candidate.data().madeFor().equals(Optional.of(Role.PRIMARY));
  }

  private Step publish() {
    return steps.publication(
        this::tenure,
        Tenure::isPublished,
        this::departing,
        step -> {
          if (!inUse) {
            steps.stopEngine(step);
          }
        });
  }

  /**
   * A former replica that founds or restores the cluster is still in the pool. The very first
   * founding skips this to save a request.
   */
  private Swap departing() {
    return tenure().record().epoch() > 1
            && (assignment().founding() || tenure().record().restoreEpoch() > 0)
        ? ReaderPool.find(context, node).map(ReaderPool::departing).orElse(Swap.NONE)
        : Swap.NONE;
  }

  /**
   * Undoes the claim. The engine is stopped first. A published record is kept, and so is the claim
   * for an engine that was in use before.
   */
  private void giveBack(StepContext step) throws InterruptedException {
    if (decision.isEmpty() || !(decision.get() instanceof ElectionResult.Won won)) {
      return;
    }
    if (RolePhase.isPublished(won.tenure().record())) {
      step.notDone(
          "the role record keeps naming this node: it is the published primary. Running init again is safe");
      return;
    }
    if (inUse) {
      throw new RefusedException(
          "the engine ran before and was left running, and this node keeps the claim: run init"
              + " again");
    }
    steps.stopEngine(step);
    if (won.tenure().release()) {
      step.note("the claim was given back");
    } else {
      step.notDone("the record keeps naming its owner: see 'ec2cluster lease show'");
    }
  }

  private void decide(ElectionResult made) {
    decision = Optional.of(made);
    context.reportRole(made.role(), assignment().epoch());
  }

  private ElectionResult decided() {
    return decision.orElseThrow(() -> new IllegalStateException("the role is not decided yet"));
  }

  private Tenure tenure() {
    if (decided() instanceof ElectionResult.Won won) {
      return won.tenure();
    }
    throw new IllegalStateException("this node has not won the role");
  }

  private Assignment assignment() {
    if (decided() instanceof ElectionResult.Won won) {
      RoleRecord record = won.tenure().record();
      return new Assignment(
          Role.PRIMARY,
          record.epoch(),
          replacesData || won.grounds().founds(record),
          context.names(),
          RoleSteps.location(Leader.of(record)));
    }
    return RoleSteps.following(context.names(), ((ElectionResult.Lost) decided()).leader());
  }

  private static String explained(ElectionResult decision) {
    if (decision instanceof ElectionResult.Won won) {
      return "primary, epoch " + won.tenure().record().epoch();
    }
    Leader leader = ((ElectionResult.Lost) decision).leader();
    return "replica of " + leader.owner() + ", epoch " + leader.epoch();
  }
}
