package io.ec2cluster.internal.primary.transfer;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.plan.context.RunTrace;
import io.ec2cluster.internal.plan.hook.PhaseHooks;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.election.RoleElection;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.PlannedLossGuard;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The plan of {@code handover} on the primary: invite a candidate → stop the engine cleanly → check
 * that the candidate has all data → offer the role with the final position → wait until the
 * candidate has published, or take the offer back → return as its replica. The object keeps what
 * one run has learned between its steps.
 */
public final class HandoverPlan {
  private static final String TAKEN = "taken-up";
  private static final String BACK = "taken-back";

  private final OperationContext context;
  private final LocalEngine local;
  private final EngineNode node;
  private final Candidate candidate;
  private final RoleTransfer transfer;
  private final HandoverOptions options;
  private final RoleSteps steps;
  private final HandoverRollback wayBack;
  private final Afterwards afterwards;
  private final UnfinishedHandover unfinished;
  private final PoolerPause clients;
  private final PlannedStop stop;
  private final Supplier<PoolMembers> pool;
  private boolean leaves;
  private boolean closed;
  private Optional<RoleView> outcome = Optional.empty();

  /** What happens to the stopped former primary once another node is published. */
  @FunctionalInterface
  public interface Afterwards {
    /**
     * Adds the steps.
     *
     * @param steps the steps that several plans share
     * @param replica supplies this node's assignment as a replica of the new primary, once that is
     *     known
     */
    void add(Plan.Builder plan, RoleSteps steps, Supplier<Assignment> replica);
  }

  public HandoverPlan(
      LocalEngine local,
      Candidate candidate,
      RoleTransfer transfer,
      RoleElection election,
      UnfinishedHandover unfinished,
      HandoverOptions options,
      Afterwards afterwards) {
    this.context = local.context();
    this.local = local;
    this.node = local.node();
    this.candidate = candidate;
    this.transfer = transfer;
    this.options = options;
    this.afterwards = afterwards;
    this.pool = Suppliers.memoize(() -> PoolMembers.read(context, node));
    this.unfinished = unfinished;
    this.steps = new RoleSteps(local, "handover", candidate, this::assigned);
    this.wayBack = new HandoverRollback(local, candidate, election, steps, options.deadline());
    this.clients = new PoolerPause(local);
    this.stop = new PlannedStop(context, node, steps);
  }

  /** The plan of a node that leaves: no pooler can hold it up, and it is not brought back. */
  public Plan planToLeave() {
    leaves = true;
    return plan();
  }

  /** Brings the former primary back as a replica. */
  public static Afterwards follow(OperationContext context, EngineNode node) {
    return (plan, steps, replica) -> {
      plan.steps(steps.demoting(node.demote(replica), replica));
      steps.startReplica(plan, replica, context.settings().roleDeadline());
    };
  }

  /** The plan, based on the present state of the zone and the members. */
  public Plan plan() {
    RoleView view = transfer.observe();
    RoleRecord record = DelegatedHandover.record(context, view);
    Plan.Builder plan = Plan.builder();
    if (isComplete(record)) {
      RunTrace.of(context).markRepetition();
    }
    if (isTakenUpHere(record)) {
      return promotion().plan();
    }
    boolean takesPart =
        isOwn(record) ? addAsOwner(plan, view, record) : addAsFormerOwner(plan, view, record);
    if (!takesPart) {
      return DelegatedHandover.onReplica(
          local, candidate.self().instanceId(), record, options, this::promotion);
    }
    steps.endHandover(plan);
    return plan.build();
  }

  /** Whether the named node is the primary already, and this node's server has its role. */
  private boolean isComplete(RoleRecord record) {
    if (!RolePhase.isPublished(record)
        || options.to().filter(record::isOwnedBy).isEmpty()
        || unfinished.ledTo(record)) {
      return false;
    }
    Probe probe = node.probe();
    return probe.running() == Probe.Running.YES
        && probe.role().equals(Optional.of(isOwn(record) ? Role.PRIMARY : Role.REPLICA));
  }

  /**
   * Whether an earlier run died after the role was offered to this node or taken by it. Then only
   * this node's promotion has to be finished.
   */
  private boolean isTakenUpHere(RoleRecord record) {
    String self = candidate.self().instanceId();
    if (!options.to().orElse(self).equals(self)) {
      return false;
    }
    boolean promoting = RolePhase.PROMOTING.matches(record);
    boolean promoted = RolePhase.isPublished(record) && options.to().isPresent();
    return record.isOwnedBy(self) ? promoting || promoted : record.isOfferedTo(self);
  }

  /** Returns whether the owner has a handover to begin or to finish. */
  private boolean addAsOwner(Plan.Builder plan, RoleView view, RoleRecord record) {
    return switch (RolePhase.of(record)) {
      case SERVING, INVITING, OFFERED -> {
        handOver(plan, view, record);
        yield true;
      }
      case RETURNING -> {
        wayBack.addTakeBack(plan);
        yield true;
      }
      case FOUNDING, PROMOTING, RELEASED -> false;
    };
  }

  /** Continues a run that died after its offer was taken. Returns whether there was such a run. */
  private boolean addAsFormerOwner(Plan.Builder plan, RoleView view, RoleRecord record) {
    if (!options.to().map(record::isOwnedBy).orElse(true)) {
      return false;
    }
    if (RolePhase.PROMOTING.matches(record)
        && record
            .previous()
            .orElseThrow()
            .owner()
            .instanceId()
            .equals(candidate.self().instanceId())) {
      plan.steps(node.stop());
      awaitTaken(plan, () -> Members.of(record.owner()), CandidateCall.NONE);
    } else if (isTaken(view) && candidate.data().madeFor().equals(Optional.of(Role.PRIMARY))) {
      recordOutcome(view, record);
      plan.steps(node.stop());
      addRejoin(plan);
    } else if (isTaken(view) && (options.to().isPresent() || unfinished.ledTo(record))) {
      recordOutcome(view, record);
      steps.startReplica(plan, this::replica, context.settings().roleDeadline());
      close(plan);
    } else {
      return false;
    }
    return true;
  }

  private void recordOutcome(RoleView view, RoleRecord record) {
    outcome = Optional.of(view);
    context.reportRole(Role.REPLICA, record.epoch());
  }

  private void handOver(Plan.Builder plan, RoleView view, RoleRecord record) {
    RunTrace.of(context).handsOver(record);
    FinalPosition last = new FinalPosition(node);
    if (RolePhase.isPublished(record)) {
      last.requirePossible();
    }
    HandoverCandidate other = new HandoverCandidate(local, candidate, options, pool);
    Member preferred = other.chosen(record);
    if (RolePhase.isPublished(record)) {
      checkLosses(preferred);
    }
    CandidateCall call = other.call(preferred);
    HandoverCatchUp catchUp = new HandoverCatchUp(node, options.deadline(), !leaves);
    call.addTo(plan, !RolePhase.isPublished(record));
    HandoverInvitation invitation =
        new HandoverInvitation(context, transfer, other, options, preferred, call);
    if (RolePhase.isPublished(record)) {
      other.connecting(preferred).ifPresent(plan::step);
      plan.step(
          catchUp.step(
              "wait until the replicas have caught up",
              () -> other.withSynchronousReplicas(preferred)));
      plan.step(invitation.step(view).withUndo(step -> transfer.disinvite()));
      if (invitation.isOpen()) {
        plan.step(checkingWhoAccepted(invitation, preferred));
      }
    }
    plan.step(wayBack.open());
    if (RolePhase.isPublished(record)) {
      if (node.probe().running() != Probe.Running.NO) {
        plan.steps(node.prepareHandover());
        // The preparation may have taken minutes.
        plan.step(
            catchUp.step(
                "check that the replicas keep up",
                () -> other.withSynchronousReplicas(invitation.chosen())));
        addPreparation(plan, record, invitation);
      }
      plan.steps(RoleSteps.before(node.stopWrites(), this::beginStop));
      // Clients would wait for two checks of the same thing.
      plan.step(last.received(invitation::chosen, call::checksItself));
      plan.step(offer(invitation, last));
    }
    awaitTaken(plan, invitation::chosen, call);
  }

  private void beginStop() {
    RunTrace.of(context).stopWrites();
    wayBack.setStopping(true);
  }

  private void checkLosses(Member successor) {
    new PlannedLossGuard(context, leaves || options.acceptDataLoss())
        .checkHandover(node, successor);
  }

  /** Any replica may accept an invitation that calls none. */
  private Step checkingWhoAccepted(HandoverInvitation invitation, Member preferred) {
    return Step.named("check the candidate")
        .description("Refuse if the replica that has accepted lacks something")
        .check(
            step -> invitation.chosen().equals(preferred) ? Check.State.DONE : Check.State.NEEDED)
        .action(step -> checkLosses(invitation.chosen()));
  }

  private void addPreparation(Plan.Builder plan, RoleRecord record, HandoverInvitation invitation) {
    boolean automatic = context.settings().failover() == FailoverPolicy.AUTOMATIC;
    if (automatic) {
      plan.step(leaves ? stop.notingDeparture() : stop.noting());
    }
    Optional<Assignment> own = Optional.of(PlannedStop.assignment(context, record));
    plan.steps(new PhaseHooks(context, local.id(), "handover", () -> own).beforeStop());
    if (automatic) {
      plan.step(invitation.confirming());
    }
    clients.addTo(plan, candidate, pool, !leaves);
  }

  private void awaitTaken(Plan.Builder plan, Supplier<Member> chosen, CandidateCall call) {
    plan.choice(
        awaitingTaken(chosen, call),
        () -> isTaken(outcome.orElseThrow()) ? TAKEN : BACK,
        ImmutableMap.of(
            TAKEN,
            RoleSteps.branch(this::addRejoin),
            BACK,
            RoleSteps.branch(back -> wayBack.addTakeBack(back.steps(node.finishStop())))));
  }

  private Step offer(HandoverInvitation invitation, FinalPosition last) {
    return Step.named("offer the role")
        .description(
            "Write into the role record that %s may take over within %s"
                .formatted(invitation.chosen().instanceId(), Durations.round(options.deadline())))
        .action(step -> {
          wayBack.setStopping(false);
          String chosen = invitation.chosen().instanceId();
          Handover handover =
              new Handover(
                  last.recorded(),
                  chosen,
                  context.time().now().plus(options.deadline()).truncatedTo(ChronoUnit.SECONDS));
          RoleView view = invitation.accepted();
          unfinished.begin(view.record().orElseThrow());
          write(view, handover);
          step.note(
              chosen
                  + " may take over"
                  + last.shown().map(at -> "; this primary stopped at " + at).orElse(""));
        });
  }

  /**
   * Writes the offer. Automatic failover stays armed, unless this node leaves and would be its
   * successor's only candidate.
   */
  private void write(RoleView view, Handover offer) throws InterruptedException {
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC
        || (leaves && !hasOtherCandidate(offer.candidate()))) {
      transfer.offer(view, offer);
      return;
    }
    transfer.offerArmed(view, offer);
    // This ends the heartbeats, and spares a server that is still archiving its log.
    WriteFence.lift(WriteLeaseFile.of(context), WriteFence.Reason.HANDED_OVER);
  }

  private boolean hasOtherCandidate(String chosen) {
    return TableHeartbeatStore.of(context).read().stream()
        .flatMap(heartbeat -> heartbeat.candidates().stream())
        .anyMatch(id -> !id.equals(chosen));
  }

  private Step awaitingTaken(Supplier<Member> chosen, CandidateCall call) {
    return Step.named("wait for the candidate")
        .description(
            "Wait until %s has published itself; after %s call the handover off"
                .formatted(chosen.get().instanceId(), Durations.round(options.deadline())))
        .action(step -> {
          awaitDecision(chosen.get(), call, step);
          if (outcome.isEmpty() || !isTaken(outcome.get())) {
            outcome = Optional.of(transfer.observe());
          }
          if (isTaken(outcome.get())) {
            context.reportRole(Role.REPLICA, outcome.get().record().orElseThrow().epoch());
            RoleSteps.resumeWrites(context, node, 0);
          }
        });
  }

  private void awaitDecision(Member chosen, CandidateCall call, StepContext step)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), options.deadline(), "--deadline");
    call.onOffered(step);
    while (!isDecided(call)) {
      if (limit.isOver()) {
        step.note(
            "%s did not take over within %s"
                .formatted(chosen.instanceId(), TimeLimit.rounded(options.deadline())));
        return;
      }
      step.progress(limit.words("waiting for " + chosen.instanceId() + " to take over"));
      call.pause(step);
    }
  }

  private boolean isDecided(CandidateCall call) {
    // Asked first: a call that has ended has written all it ever will.
    boolean failed = call.hasFailed();
    outcome = Optional.of(transfer.observe());
    Optional<RoleRecord> now = outcome.flatMap(RoleView::record);
    if (now.isPresent() && isOwn(now.get()) && RolePhase.OFFERED.matches(now.get())) {
      return failed;
    }
    if (now.isPresent() && isOwn(now.get()) && RolePhase.PROMOTING.matches(now.get())) {
      // Exit, because the agent needs this node's lock to promote the server.
      throw new DeadlineException(
          "the candidate has not finished its promotion, so this node's agent makes it the primary again: see 'ec2cluster status'");
    }
    return now.isEmpty() || !RolePhase.isClaimed(now.get());
  }

  private boolean isTaken(RoleView view) {
    Optional<RoleRecord> now = view.record();
    return now.isPresent() && !isOwn(now.get()) && RolePhase.isPublished(now.get());
  }

  private void addRejoin(Plan.Builder plan) {
    plan.steps(clients.ending(() -> replica().primary()));
    if (context.settings().failover() == FailoverPolicy.AUTOMATIC) {
      plan.step(
          Step.named("retire the write lease")
              .description("Notify this node's agent and watchdog that it is no longer the primary")
              .action(step -> {
                WriteFence.lift(WriteLeaseFile.of(context), WriteFence.Reason.HANDED_OVER);
                AgentClient.own(context, local.id()).wake();
              }));
    }
    afterwards.add(plan.steps(node.finishStop()), steps, this::replica);
    if (!leaves) {
      plan.step(new RepointReplicas(local, pool).reportStep(() -> replica().primary()));
    }
    close(plan);
  }

  private void close(Plan.Builder plan) {
    plan.step(
        Step.named("close the handover")
            .description("Forget that this node has a handover to finish")
            .action(step -> {
              stop.end();
              unfinished.end();
              closed = true;
              if (!leaves) {
                RoleSteps.resumeWrites(context, node, 1);
              }
            }));
    // A finalizer and not a step, because its failure must undo nothing.
    if (!leaves) {
      plan.finalizer("check who has the role", step -> requireSuccessor());
    }
  }

  private void requireSuccessor() {
    if (!closed) {
      return;
    }
    String intended = options.to().orElse(replica().primary().instanceId());
    if (!intended.equals(replica().primary().instanceId())) {
      throw new DeadlineException(
          "%s has not become the primary in time, and %s has taken over: this node is its replica. See 'ec2cluster status'"
              .formatted(intended, replica().primary().instanceId()));
    }
    Optional<RoleRecord> later =
        RoleSteps.recordAfter(context, replica()).filter(now -> !now.isOwnedBy(intended));
    if (later.isPresent()) {
      throw new DeadlineException(
          "%s became the primary, but %s has replaced it since. See 'ec2cluster status'"
              .formatted(intended, later.get().owner().instanceId()));
    }
  }

  private Assignment replica() {
    return RoleSteps.following(
        context.names(), Leader.of(outcome.flatMap(RoleView::record).orElseThrow()));
  }

  /**
   * The assignment of a primary that took its role back, or of a replica of the node that took the
   * role; empty until that is decided.
   */
  private Optional<Assignment> assigned() {
    return wayBack.assignment().or(() -> outcome.filter(this::isTaken).map(taken -> replica()));
  }

  private PromotePlan promotion() {
    return new PromotePlan(
        local, candidate, transfer, PromoteOptions.awaiting(HandoverCandidate.CALL_TIMEOUT));
  }

  private boolean isOwn(RoleRecord record) {
    return record.isOwnedBy(candidate.self().instanceId());
  }
}
