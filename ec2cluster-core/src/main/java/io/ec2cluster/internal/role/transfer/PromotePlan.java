package io.ec2cluster.internal.role.transfer;

import com.google.common.base.Suppliers;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.dns.Change;
import io.ec2cluster.internal.disk.Disks;
import io.ec2cluster.internal.disk.Inodes;
import io.ec2cluster.internal.failover.WriteLeaseFile;
import io.ec2cluster.internal.role.candidates.FenceStep;
import io.ec2cluster.internal.role.candidates.FormerPrimaryCheck;
import io.ec2cluster.internal.role.candidates.MinimumPosition;
import io.ec2cluster.internal.role.candidates.PromotionCheck;
import io.ec2cluster.internal.role.steps.LocalEngine;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.internal.role.steps.ReaderPool;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.internal.util.Durations;
import io.ec2cluster.role.Candidate;
import io.ec2cluster.role.Leader;
import io.ec2cluster.role.Previous;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.PromotionVerdict;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleChange;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.role.RoleTransfer;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.role.Tenure;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The plan of {@code promote}: prove that the old primary is gone → take the record → check the old
 * primary again → promote the engine → publish the name and leave the pool. The object keeps the
 * tenure of one run between its steps.
 */
public final class PromotePlan {
  private final OperationContext context;
  private final String engine;
  private final EngineNode node;
  private final Candidate candidate;
  private final RoleTransfer transfer;
  private final RoleOffer offer;
  private final RoleSteps steps;
  private final RepointReplicas repointing;
  private final FinalPosition finalPosition;
  private final PromoteOptions options;

  /** What automatic failover has taken; empty for a promotion by hand. */
  private final Optional<TakenRole> taken;

  private Optional<Preconditions> preconditions = Optional.empty();
  private Optional<Tenure> tenure = Optional.empty();
  private boolean promotionBegun;
  private boolean hasEnough;
  private boolean serving;

  /** How far this node's data went when it was chosen. */
  private Optional<Position> compared = Optional.empty();

  /** Present if this node's agent takes an offered role. */
  private Optional<HandoverAgent> agent = Optional.empty();

  /** What this node was already. */
  private Optional<Assignment> before = Optional.empty();

  /** A promotion by hand. */
  public PromotePlan(
      LocalEngine local, Candidate candidate, RoleTransfer transfer, PromoteOptions options) {
    this(local, candidate, transfer, options, Optional.empty());
  }

  private PromotePlan(
      LocalEngine local,
      Candidate candidate,
      RoleTransfer transfer,
      PromoteOptions options,
      Optional<TakenRole> taken) {
    this.context = local.context();
    this.engine = local.id();
    this.node = local.node();
    this.candidate = candidate;
    this.transfer = transfer;
    this.offer =
        new RoleOffer(transfer, candidate.self().instanceId(), NodeCommand.of(context, local.id()));
    this.steps =
        new RoleSteps(
            local, "promote", candidate, () -> tenure.map(held -> assignment()).or(() -> before));
    this.repointing =
        new RepointReplicas(local, Suppliers.memoize(() -> PoolMembers.read(context, node)));
    this.finalPosition = new FinalPosition(node);
    this.options = options;
    this.taken = taken;
  }

  /** The promotion after automatic failover has taken the record for this node. */
  public static Plan afterTakeover(
      LocalEngine local, Candidate candidate, RoleTransfer transfer, TakenRole taken) {
    return new PromotePlan(local, candidate, transfer, PromoteOptions.plain(), Optional.of(taken))
        .plan();
  }

  /** The plan, based on the present state of the zone, the members and the back end. */
  public Plan plan() {
    Plan.Builder plan = Plan.builder();
    RoleView view = taken.flatMap(TakenRole::written).orElseGet(transfer::observe);
    Optional<Duration> timeout = offerTimeout(view);
    if (timeout.isPresent()) {
      context.progress().progress(offer.instructions(view, timeout.get()));
      plan.step(awaitOffer(timeout.get()));
      addPromotion(plan);
    } else if (hasRoleToTake(view)) {
      addChecks(plan);
      addPromotion(plan);
    } else {
      // An earlier run may have died before it called the other replicas.
      addFinalSteps(plan);
      RoleRecord own = view.record().orElseThrow();
      PrimaryLocation here = RoleSteps.location(Leader.of(own));
      before = Optional.of(new Assignment(Role.PRIMARY, own.epoch(), false, context.names(), here));
      plan.step(repointing.following(() -> here, Optional::empty));
    }
    steps.end(plan);
    return plan.build();
  }

  /**
   * What a handover expects of this node now, for its agent. Unlike {@link #plan} it waits for
   * nothing, and takes no role that is not offered.
   */
  public Plan partInHandover(RoleView view, HandoverAgent agent) {
    this.agent = Optional.of(agent);
    Plan.Builder plan = Plan.builder();
    CandidateTask part = CandidateTask.of(view.record(), candidate.self().instanceId());
    if (part == CandidateTask.ACCEPT) {
      requireAble(view);
      // Planned only for its refusals, which must come before the primary stops.
      addPromotion(Plan.builder());
      plan.steps(node.preparePromotion());
      plan.step(Step.named("accept the invitation").action(step -> accept(view)));
    } else if (part == CandidateTask.PROMOTE && hasRoleToTake(view)) {
      requireWritten(view);
      addPromotion(plan);
      steps.end(plan);
    }
    return plan.build();
  }

  /** An offer that was only told is not worth waiting for, until a reading confirms it. */
  private void requireWritten(RoleView view) {
    if (compared.isPresent()
        && FinalPosition.isLacking(preconditions().verdict(), compared)
        && !transfer.observe().stored().equals(view.stored())) {
      throw new RefusedException("the role record does not show the offer that was told");
    }
  }

  /** If a write fails, the record shows whether it has arrived or is not wanted any more. */
  private void accept(RoleView view) {
    try {
      transfer.accept(view);
    } catch (EnvironmentException failed) {
      if (offer.isInvited(transfer.observe())) {
        throw failed;
      }
    }
  }

  /**
   * How long to wait for an offer: as long as the option says, or a default time if the running
   * primary has invited a candidate. Empty if there is no need to wait.
   */
  private Optional<Duration> offerTimeout(RoleView view) {
    if (taken.isPresent() || offer.isDecided(view)) {
      return Optional.empty();
    }
    return options.awaitOffer().isEmpty() && isAsked(view)
        ? Optional.of(HandoverCandidate.CALL_TIMEOUT)
        : options.awaitOffer();
  }

  /** Whether a running primary has invited a candidate, which this node may be. */
  private boolean isAsked(RoleView view) {
    return offer.isInvited(view)
        && view.record().isPresent()
        && node.standingOf(PoolMembers.of(view.record().get().owner())).isPrimary();
  }

  /** Refuses if this node could not take the role of a primary that invites it. */
  private void requireAble(RoleView view) {
    PromotionVerdict verdict = transfer.judge(view);
    if (verdict instanceof PromotionVerdict.Refuse refuse) {
      throw new RefusedException(refuse.reason());
    }
    if (verdict instanceof PromotionVerdict.Allowed allowed) {
      requireRunning(allowed);
      requireRoom();
    }
  }

  private void requireRoom() {
    Optional<String> obstacle =
        Disks.of(node, context.stateDirectory(), path -> Inodes.at(path, context.commands()))
            .whyNotPromotable();
    if (obstacle.isPresent()) {
      throw new RefusedException(
          "%s cannot take the role, because %s: make room there, or hand over to another replica"
              .formatted(candidate.self().instanceId(), obstacle.get()));
    }
  }

  /** Whether there is a role to take. Refuses if this node must not take it. */
  private boolean hasRoleToTake(RoleView view) {
    PromotionVerdict verdict = transfer.judge(view);
    if (verdict instanceof PromotionVerdict.Refuse refuse) {
      throw new RefusedException(refuse.reason());
    }
    if (verdict instanceof PromotionVerdict.AlreadyPrimary already) {
      context.reportRole(Role.PRIMARY, already.record().epoch());
      return false;
    }
    PromotionVerdict.Allowed allowed = (PromotionVerdict.Allowed) verdict;
    if (taken.isPresent() && !allowed.resumed()) {
      throw new RefusedException(
          "the role record, as just read, does not name this node: the reading may be out of date");
    }
    if (taken.isEmpty()) {
      requireRunning(allowed);
    }
    promotionBegun = taken.map(role -> role.requested() || isPromoted()).orElse(allowed.resumed());
    compared = taken.isPresent() ? taken.get().compared() : node.standing().position();
    // If the engine was already promoted, the old primary was proven gone before that. Its return
    // changes nothing about it.
    boolean settled = taken.isPresent() || (allowed.resumed() && isPromoted());
    FormerPrimaryCheck doubts =
        new FormerPrimaryCheck(
            context, node, settled ? List.of() : allowed.doubts(), options.force());
    doubts.requireNoPrimary();
    preconditions = Optional.of(new Preconditions(view, allowed, doubts, members()));
    allowed
        .next()
        .previous()
        .ifPresent(old -> steps.setPromotionReason(reason(old), old.owner().instanceId()));
    return true;
  }

  private String reason(Previous old) {
    if (old.state() == RoleState.HANDOVER) {
      return RoleChange.HANDOVER;
    }
    return taken.isPresent() ? RoleChange.TAKEOVER : RoleChange.PROMOTE;
  }

  private PoolMembers members() {
    return taken
        .flatMap(TakenRole::members)
        .or(() -> agent.flatMap(HandoverAgent::pool))
        .orElseGet(() -> PoolMembers.read(context, node));
  }

  /** What this run has read and judged. */
  private record Preconditions(
      RoleView view,
      PromotionVerdict.Allowed verdict,
      FormerPrimaryCheck doubts,
      PoolMembers roster) {}

  private Preconditions preconditions() {
    return preconditions.orElseThrow(() -> new IllegalStateException("nothing is decided yet"));
  }

  private Step awaitOffer(Duration timeout) {
    return Step.named("wait for the offer")
        .description(
            "Wait until the primary hands its role over to this node, at most "
                + Durations.round(timeout))
        .action(
            step -> {
              offer.await(step, timeout, this::requireAble);
              if (!hasRoleToTake(transfer.observe())) {
                throw new RefusedException(
                    "this node became the published primary while it waited: run 'ec2cluster"
                        + " status'");
              }
            });
  }

  /** Checks made before the plan is complete, so that a refusal changes nothing. */
  private void addChecks(Plan.Builder plan) {
    FormerPrimaryCheck doubts = preconditions().doubts();
    if (!doubts.open().isEmpty() && options.fence().isPresent()) {
      plan.step(new FenceStep(context, options.fence().get()).step(doubts));
    } else {
      doubts.requireProof();
    }
    compare(context.progress());
  }

  private void addPromotion(Plan.Builder plan) {
    plan.step(
            finalPosition.reached(
                () -> preconditions.map(Preconditions::verdict), () -> compared, options.force()))
        .step(take())
        .step(recheckStep())
        .steps(
            taken
                .flatMap(TakenRole::awaited)
                .map(ids -> node.synchronise(() -> ids))
                .orElse(List.of()))
        .steps(steps.promoting(begun(reported(node.promote(this::assignment)))))
        .steps(steps.publishing(publish()));
    addFinalSteps(plan);
    plan.step(repointing.following(() -> assignment().primary(), this::handingOver));
  }

  /** The old primary, if it hands its role over. It becomes a replica by itself. */
  private Optional<String> handingOver() {
    return preconditions()
        .verdict()
        .atLeast()
        .flatMap(position -> preconditions().view().record())
        .map(record -> record.previous().map(Previous::owner).orElse(record.owner()).instanceId());
  }

  /** Whether an earlier run has already promoted the engine. */
  private boolean isPromoted() {
    // A probe of a replica may ask its primary how far that is, and a frozen one answers late.
    return node.standing().isPrimary()
        || candidate.data().madeFor().equals(Optional.of(Role.PRIMARY));
  }

  /**
   * Refuses if the engine is not running as a replica. An interrupted promotion is exempt, because
   * its engine can be in any state, which its own steps handle.
   */
  private void requireRunning(PromotionVerdict.Allowed verdict) {
    Probe probe = node.probe();
    if (probe.running() == Probe.Running.NO && !verdict.resumed()) {
      throw new RefusedException(
          "the engine does not run here ("
              + probe.description()
              + "): start it as a replica first, then promote it");
    }
    if (probe.role().equals(Optional.of(Role.PRIMARY)) && !verdict.resumed()) {
      throw new RefusedException(
          "the engine runs here as a primary ("
              + probe.description()
              + ") though the role is another's: stop it, and run 'ec2cluster rejoin'");
    }
  }

  /** Refuses if another node that answers has more data than this one. */
  private void compare(StepContext step) {
    if (!preconditions().verdict().resumed()) {
      new PromotionCheck(context, node, options.force())
          .require(preconditions().roster(), preconditions().verdict().next().dataIdentity(), step);
    }
  }

  private Step take() {
    return Step.named("take the role")
        .description(
            "Write this node into the role record "
                + context.names().record()
                + preconditions
                    .map(
                        seen ->
                            ", epoch "
                                + seen.verdict().next().epoch()
                                + ": "
                                + seen.verdict().reason()
                                + "; "
                                + seen.doubts().described())
                    .orElse(", once it is offered"))
        .undo(this::giveBack)
        .action(
            step -> {
              Preconditions seen = preconditions();
              seen.doubts().requireProof();
              if (options.fence().isPresent()) {
                compare(step);
              }
              if (taken.isEmpty()) {
                steps.announceWork();
              } else {
                // The command that had the node's lock until now may have retired it.
                WriteLeaseFile.of(context).reinstate();
              }
              if (options.force()) {
                seen.doubts().warn(step);
              }
              tenure =
                  Optional.of(
                      taken.isPresent()
                          ? transfer.resume(seen.view())
                          : transfer.take(seen.view(), seen.verdict()));
              context.reportRole(Role.PRIMARY, seen.verdict().next().epoch());
              step.note("primary, epoch " + seen.verdict().next().epoch());
              if (agent.isPresent() && PoolerPause.isConfigured(node)) {
                // Their agents read the record during the promotion, and then wait for its end.
                PoolerPause.wake(context, engine, others());
              }
            });
  }

  private Step recheckStep() {
    return Step.named("look at the old primary again")
        .description("Give the role back if the old primary came back meanwhile")
        .action(step -> preconditions().doubts().requireStillGone());
  }

  /**
   * Wraps the steps of the promotion to remember that it has begun, because from the first one on
   * the engine may be a primary.
   */
  private List<Step> begun(List<Step> promotion) {
    return RoleSteps.before(
        promotion,
        () -> {
          Optional<Position> had = finalPosition.found().or(() -> compared);
          if (had.isPresent() && !promotionBegun) {
            requireData(had.get());
          } else if (!hasEnough) {
            taken
                .flatMap(TakenRole::floor)
                .ifPresent(floor -> new MinimumPosition(node, floor).require(this::others));
          }
          hasEnough = true;
          taken.ifPresent(role -> role.promoting().run());
          promotionBegun = true;
        });
  }

  /** Clients need not wait for the steps that follow the one which makes the engine a primary. */
  private List<Step> reported(List<Step> promotion) {
    return promotion.stream()
        .map(
            part ->
                part.withAction(
                    step -> {
                      part.action().run(step);
                      reportIfServing();
                    }))
        .toList();
  }

  private void reportIfServing() {
    if (!serving && (agent.isPresent() || taken.isPresent()) && node.standing().isPrimary()) {
      serving = true;
      report();
      taken.ifPresent(role -> role.serving().run());
    }
  }

  private void report() {
    agent.ifPresent(own -> own.onProgress().accept(held().record()));
  }

  /** The old primary and the members of the pool. */
  private List<Member> others() {
    return Stream.concat(
            preconditions()
                .verdict()
                .next()
                .previous()
                .map(old -> PoolMembers.of(old.owner()))
                .stream(),
            preconditions().roster().others().stream())
        .toList();
  }

  /** The init system may have started a crashed engine again since, from older files. */
  private void requireData(Position had) {
    Standing now = node.standing();
    if (now.position().isEmpty() || !now.position().get().reaches(had)) {
      throw new RefusedException(
          "this node was chosen at %s, and no longer shows that it has that much: %s"
              .formatted(had.text(), now.description()));
    }
  }

  private Step publish() {
    return Step.named("publish the primary name")
        .description(
            "Let %s point at %s, and take it out of the replica pool"
                .formatted(context.names().primary(), candidate.target()))
        .check(step -> held().isPublished() ? Check.State.DONE : Check.State.DECIDED_BY_ACT)
        .action(
            step -> {
              taken.ifPresent(role -> role.promoted().run());
              report();
              // Under agents clients wait for the name, and the other replicas change the pool.
              boolean nameFirst = taken.isPresent() || agent.isPresent();
              try {
                held().publish(node.probe().dataIdentity(), nameFirst ? List::of : this::departing);
              } catch (RefusedException lost) {
                steps.stopEngine(step);
                throw lost;
              }
              taken.ifPresent(role -> role.published().run());
              report();
              if (nameFirst) {
                leavePool(step);
              }
            });
  }

  /**
   * Turns a failure of the step into a note. Such steps only help replicas to follow the new
   * primary, for example with a checkpoint on its timeline for a former primary that is rewound.
   * Their failure must not make the promotion fail.
   */
  private static Step optional(Step settling) {
    return settling.withAction(
        step -> {
          try {
            settling.action().run(step);
          } catch (EnvironmentException | DeadlineException failed) {
            step.notDone(settling.name() + ": " + failed.getMessage());
          }
        });
  }

  private void leavePool(StepContext step) throws InterruptedException {
    try {
      Optional<ReaderPool> pool = ReaderPool.find(context, node);
      if (pool.isPresent()) {
        pool.get().leaveAsPrimary();
      }
    } catch (EnvironmentException later) {
      step.note("the pool check takes this node out of the replica pool: " + later.getMessage());
    }
  }

  private List<Change> departing() {
    return ReaderPool.find(context, node).map(ReaderPool::departing).orElse(List.of());
  }

  private void addFinalSteps(Plan.Builder plan) {
    node.prepareHandover().forEach(step -> plan.step(optional(step)));
    steps.become(plan, Role.PRIMARY);
  }

  /**
   * Undoes the take-over. If the promotion was never begun, the role is given back at once. If the
   * engine may have been promoted, this node keeps the role, unless its data proves that it was
   * not.
   */
  private void giveBack(StepContext step) throws InterruptedException {
    if (tenure.isEmpty()) {
      return;
    }
    if (held().record().state() == RoleState.PUBLISHED) {
      step.notDone("this node is the published primary. Running promote again is safe");
      return;
    }
    boolean untouched =
        !promotionBegun || (node.probe().running() == Probe.Running.NO && node.isProvenReplica());
    if (!untouched) {
      step.notDone(
          "the role stays this node's, whose engine may be a primary by now: run 'ec2cluster"
              + " promote' again. To give it back, stop the engine and run 'ec2cluster lease"
              + " release'");
      return;
    }
    if (held().release()) {
      step.note("the role was given back");
    } else {
      step.notDone("the record keeps naming its owner: see 'ec2cluster lease show'");
    }
  }

  private Tenure held() {
    return tenure.orElseThrow(() -> new IllegalStateException("the role is not taken yet"));
  }

  private Assignment assignment() {
    RoleRecord record = held().record();
    return new Assignment(
        Role.PRIMARY,
        record.epoch(),
        false,
        context.names(),
        RoleSteps.location(Leader.of(record)),
        preconditions().roster().others());
  }
}
