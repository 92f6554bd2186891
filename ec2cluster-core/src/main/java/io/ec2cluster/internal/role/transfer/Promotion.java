package io.ec2cluster.internal.role.transfer;

import com.google.common.base.Suppliers;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.internal.failover.WriteLeaseFile;
import io.ec2cluster.internal.role.admission.AdmissionFacts;
import io.ec2cluster.internal.role.admission.PrimaryAdmission;
import io.ec2cluster.internal.role.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.role.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.role.admission.PrimaryAdmission.Option;
import io.ec2cluster.internal.role.admission.PromotionChecks;
import io.ec2cluster.internal.role.admission.TakeoverChecks;
import io.ec2cluster.internal.role.candidates.FenceStep;
import io.ec2cluster.internal.role.candidates.FormerPrimaryCheck;
import io.ec2cluster.internal.role.phase.RolePhase;
import io.ec2cluster.internal.role.steps.LocalCandidate;
import io.ec2cluster.internal.role.steps.LocalEngine;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.internal.role.steps.ReaderPool;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.internal.role.steps.ServerStatus;
import io.ec2cluster.internal.shared.member.Members;
import io.ec2cluster.role.Candidate;
import io.ec2cluster.role.ClusterChange.Swap;
import io.ec2cluster.role.Leader;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.PromotionVerdict;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleChange;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleTransfer;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.role.Tenure;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes this replica the primary, for commands and agent alike. They differ only in the {@link
 * Proof} that the old primary has stopped. {@link RolePhase} explains the terms. An object serves
 * one run.
 *
 * <p>The steps, and what happens if the node or the process dies during or right after each:
 *
 * <ol>
 *   <li><b>Admit:</b> ask {@link PrimaryAdmission}, and wait for an offer's final position. The
 *       record is unchanged, so any other replica may go instead. With heartbeats, the failover
 *       protocol does this step and the next before it calls this class.
 *   <li><b>Claim:</b> write this node into the record, which is then {@link RolePhase#PROMOTING}.
 *       If the claim is armed, another candidate takes over when the heartbeats stop; if this node
 *       is back first, its agent resumes, and the claim stays armed. An unarmed claim waits for
 *       {@code promote}, here or on another replica. An agent finishes an unarmed claim by itself
 *       if the role was offered, or if the server has crashed or is a primary.
 *   <li><b>Promote:</b> ask the admission again, then run the engine's steps. A death has the same
 *       result as in step 2, but the server may be writable by now. Under an armed claim the
 *       watchdog kills the server before a candidate takes over. During these steps the boot guard
 *       judges any restart of the server as a primary's; after them it allows none as a primary.
 *       The agent does not resume if a crash has cost data. Writes that no replica has received are
 *       lost if another node takes over.
 *   <li><b>Publish:</b> one atomic write points the DNS name here, and makes the record {@link
 *       RolePhase#SERVING}. If the record is kept in the coordination table, Route 53 gets a copy
 *       afterwards, from another node's agent if this one dies. If a rival has taken the record,
 *       the server is stopped instead. From now on, a death is that of an ordinary primary.
 *   <li><b>Finish:</b> tag the instance, set its scheduled jobs, and call the replicas. The
 *       replicas' agents follow without that call, and {@code promote} repeats this step. With
 *       automatic failover, the agent's next pool check sets the tag and the jobs too.
 * </ol>
 *
 * <p>If a step fails or is interrupted, the claim is given back as long as the server is certain
 * not to have been promoted. Otherwise the claim stays: a command has to be repeated, and an agent
 * tries again. If the server is still a replica after 10 s, the agent resigns, unless no other
 * candidate is left. A server that may have been asked to promote itself is killed first. For a
 * server that has lost data in a crash, see {@link #checkResumption}.
 */
public final class Promotion {
  /** How this node knows that the old primary accepts no more writes. */
  public sealed interface Proof {}

  /**
   * The record shows an offer or a released role, or the old primary's instance is down, or is
   * stopped by {@code --fence}, or the user vouches by {@code --force}. The claim will be unarmed.
   */
  public record WithoutHeartbeats(PromoteOptions options) implements Proof {}

  /**
   * The old primary's write lease has run out, or has ended with its offer. The failover protocol
   * has already admitted this node, taken the heartbeat lease and written the claim. This node's
   * own write lease is running.
   *
   * @param requested whether an earlier attempt may have asked the server to promote itself
   * @param chosenAt this node's position when it was preferred to other candidates
   * @param synchronous the replicas that commits have to wait for, from the first commit on
   */
  public record ByHeartbeats(
      Heartbeat heartbeat,
      boolean requested,
      Optional<Position> chosenAt,
      Optional<Set<String>> synchronous)
      implements Proof {}

  /** What an agent is told. */
  public enum Event {
    /** A step of the engine follows. The listener throws to forbid it. */
    REQUESTING,
    /** The server is seen to be a primary. */
    WRITABLE,
    /** All steps of the engine are done. */
    PROMOTED,
    PUBLISHED
  }

  /**
   * What the first step has read and decided.
   *
   * @param doubts the former owners that may still accept writes, as far as the record shows
   */
  private record Admitted(
      RoleView view,
      PromotionVerdict.Allowed verdict,
      Cause cause,
      Supplier<PoolMembers> pool,
      List<RoleRecord> doubts) {}

  private final LocalEngine local;
  private final OperationContext context;
  private final EngineNode node;
  private final Candidate candidate;
  private final RoleTransfer transfer;
  private final RoleSteps steps;
  private final Proof proof;
  private final PromoteOptions options;
  private final Optional<BiConsumer<Event, RoleRecord>> agent;

  private Optional<Admitted> admitted = Optional.empty();
  private Optional<Position> chosenAt = Optional.empty();
  private Optional<Tenure> tenure = Optional.empty();
  private Optional<Assignment> assignment = Optional.empty();
  private final Set<Event> reported = EnumSet.noneOf(Event.class);

  /** Whether the server may have been asked to promote itself, which cannot be taken back. */
  private boolean requested;

  public Promotion(
      LocalEngine local,
      Candidate candidate,
      Proof proof,
      Optional<BiConsumer<Event, RoleRecord>> agent) {
    this.local = local;
    this.context = local.context();
    this.node = local.node();
    this.candidate = candidate;
    this.transfer = RoleSteps.transfer(context, candidate);
    this.steps = new RoleSteps(local, "promote", candidate, () -> assignment);
    this.proof = proof;
    this.options =
        proof instanceof WithoutHeartbeats given ? given.options() : PromoteOptions.plain();
    this.agent = agent;
  }

  /**
   * Admits this node now, and returns the other steps.
   *
   * @param pool the replica pool, if it was read a moment ago
   */
  public Plan plan(RoleView view, Optional<PoolMembers> pool) {
    Plan.Builder plan = Plan.builder();
    if (!admit(view, pool)) {
      if (node.probe().running() == Probe.Running.NO) {
        throw new RefusedException(
            "this node is the primary already, but its server does not run: start it with 'ec2cluster init'");
      }
      assignment = Optional.of(PlannedStop.assignment(context, view.record().orElseThrow()));
      context.reportRole(Role.PRIMARY, assignment().epoch());
      return finish(plan);
    }
    FormerPrimaryCheck old = facts().oldPrimaries();
    if (options.fence().isPresent() && !old.open().isEmpty()) {
      plan.step(new FenceStep(context, options.fence().get()).step(old));
    }
    return promote(plan);
  }

  /**
   * Like {@link #plan}, but this node is admitted only at the end of a step that waits for an
   * offer.
   */
  Plan planAfter(Step waiting) {
    Action admitting =
        step -> {
          waiting.action().run(step);
          if (!admit(transfer.observe(), Optional.empty())) {
            throw new RefusedException(
                "this node became the published primary while it waited: run 'ec2cluster status'");
          }
        };
    return promote(Plan.builder().step(waiting.withAction(admitting)));
  }

  /** Refuses if this node could not take the role of the primary that invites it. */
  void requireAble(RoleView view) {
    if (verdict(view).isPresent()) {
      PrimaryAdmission.require(
          Cause.INVITATION,
          Moment.BEFORE_CLAIM,
          new AdmissionFacts(context, node).withOption(Option.FORCE, options.force()));
      // Planning can refuse too, and has to do so before the primary stops.
      Plan unused = promote(Plan.builder());
    }
  }

  /** Returns false if this node is the published primary already. */
  private boolean admit(RoleView view, Optional<PoolMembers> knownPool) {
    Optional<PromotionVerdict.Allowed> found = verdict(view);
    if (found.isEmpty()) {
      return false;
    }
    PromotionVerdict.Allowed verdict = found.get();
    // Not a probe: probing a replica may ask its primary, and a frozen primary answers late.
    Standing own = node.standing();
    boolean promoted =
        verdict.resumed()
            && (own.isPrimary() || candidate.data().madeFor().equals(Optional.of(Role.PRIMARY)));
    Supplier<PoolMembers> pool =
        Suppliers.memoize(() -> knownPool.orElseGet(() -> readMembers(verdict.next())));
    // Once the server is promoted, the old primary's return changes nothing.
    admitted =
        Optional.of(
            new Admitted(
                view,
                verdict,
                cause(view, verdict),
                pool,
                promoted ? List.of() : verdict.doubts()));
    if (proof instanceof ByHeartbeats claimed) {
      chosenAt = claimed.chosenAt();
      requested =
          promoted || (claimed.requested() && !TakeoverChecks.hasRestartedWithLess(facts()));
    } else {
      chosenAt = own.position();
      requested = verdict.resumed();
      requireAdmission(
          facts()
              .withOption(Option.FENCE, options.fence().isPresent())
              .withOption(Option.ACCEPT_DATA_LOSS, options.acceptDataLoss()),
          context.progress());
    }
    // Read now, so that a failure comes before the claim.
    PoolMembers unused = pool.get();
    String reason = proof instanceof ByHeartbeats ? RoleChange.TAKEOVER : RoleChange.PROMOTE;
    verdict
        .next()
        .previous()
        .ifPresent(
            old ->
                steps.setPromotionReason(
                    offeredBy().isPresent() ? RoleChange.HANDOVER : reason,
                    old.owner().instanceId()));
    return true;
  }

  /** A heartbeat or an offer says how much data is enough. Otherwise only the other replicas do. */
  private PoolMembers readMembers(RoleRecord claim) {
    PoolMembers pool = PoolMembers.read(context, node);
    return proof instanceof ByHeartbeats || RolePhase.followsOffer(claim) || options.force()
        ? pool
        : pool.withOutsiders(context, node, claim);
  }

  private Optional<PromotionVerdict.Allowed> verdict(RoleView view) {
    PromotionVerdict verdict = transfer.judge(view);
    if (verdict instanceof PromotionVerdict.Refuse refuse) {
      throw new RefusedException(refuse.reason());
    }
    return verdict instanceof PromotionVerdict.Allowed allowed
        ? Optional.of(allowed)
        : Optional.empty();
  }

  private Cause cause(RoleView view, PromotionVerdict.Allowed verdict) {
    String self = candidate.self().instanceId();
    if (proof instanceof ByHeartbeats claimed) {
      if (!verdict.resumed()) {
        throw new RefusedException(
            "the role record, as just read, does not name this node: the reading may be out of date");
      }
      Cause first = RolePhase.isBeingTaken(verdict.next(), self) ? Cause.HANDOVER : Cause.TAKEOVER;
      return claimed.requested() ? Cause.RESUME : first;
    }
    boolean offered = view.record().filter(record -> record.isOfferedTo(self)).isPresent();
    Cause first = offered ? Cause.UNARMED_HANDOVER : Cause.PROMOTE;
    return verdict.resumed() ? Cause.PROMOTE_AGAIN : first;
  }

  private void requireAdmission(AdmissionFacts facts, StepContext step) {
    PrimaryAdmission.require(admitted().cause(), Moment.BEFORE_CLAIM, facts);
    if (admitted().cause() == Cause.PROMOTE) {
      PromotionChecks.warn(facts, step);
    }
  }

  private AdmissionFacts facts() {
    boolean untouched = !requested && admitted().cause() != Cause.RESUME;
    return new AdmissionFacts(context, node)
        .withRecord(admitted().verdict().next())
        .withPool(admitted().pool())
        .withDoubts(admitted().doubts())
        .withHeartbeat(
            proof instanceof ByHeartbeats claimed ? claimed.heartbeat() : Heartbeat.none())
        .withChosenPosition(untouched ? chosenAt : Optional.empty())
        .withOption(Option.FORCE, options.force());
  }

  private Plan promote(Plan.Builder plan) {
    if (proof instanceof ByHeartbeats claimed) {
      plan.step(claimStep("Go on, because the role record names this node", this::adoptClaim));
      claimed.synchronous().ifPresent(ids -> plan.steps(node.synchronise(() -> ids)));
    } else {
      plan.step(
              FinalPosition.reached(
                  node,
                  () -> admitted.map(Admitted::verdict),
                  () -> chosenAt,
                  reached -> chosenAt = Optional.of(reached),
                  options.force()))
          .step(claimStep(claimDescription(), this::writeClaim))
          .step(
              Step.named("look at the old primary again")
                  .description("Stop the promotion if the old primary has come back")
                  .action(
                      step ->
                          PrimaryAdmission.require(
                              admitted().cause(), Moment.AFTER_CLAIM, facts())));
    }
    plan.steps(steps.promoting(engineSteps().stream().map(this::guarded).toList()));
    return finish(plan.steps(steps.publishing(publication())));
  }

  private Step claimStep(String description, Action claim) {
    return Step.named("take the role").description(description).undo(this::giveBack).action(claim);
  }

  private String claimDescription() {
    String details =
        admitted
            .map(Admitted::verdict)
            .map(
                verdict ->
                    "epoch %s: %s; %s"
                        .formatted(
                            verdict.next().epoch(),
                            verdict.reason(),
                            facts().oldPrimaries().described()))
            .orElse("once it is offered");
    return "Write this node into the role record " + context.names().record() + ", " + details;
  }

  private void writeClaim(StepContext step) throws InterruptedException {
    if (options.fence().isPresent()) {
      // The replicas may have received more until the old primary was stopped.
      requireAdmission(facts(), step);
    }
    steps.announceWork();
    if (options.force()) {
      facts().oldPrimaries().warn(step);
    }
    hold(transfer.take(admitted().view(), admitted().verdict()), step);
  }

  private void adoptClaim(StepContext step) {
    // The command that held the node's lock until now may have retired the write lease.
    WriteLeaseFile.of(context).reinstate();
    hold(transfer.resume(admitted().view()), step);
  }

  private void hold(Tenure taken, StepContext step) {
    RoleRecord claim = taken.record();
    List<Member> members = admitted().pool().get().others();
    tenure = Optional.of(taken);
    assignment =
        Optional.of(
            new Assignment(
                Role.PRIMARY,
                claim.epoch(),
                false,
                context.names(),
                RoleSteps.location(Leader.of(claim)),
                members,
                claim.highestTimeline()));
    context.reportRole(Role.PRIMARY, claim.epoch());
    step.note("primary, epoch " + claim.epoch());
    if (agent.isPresent() && offeredBy().isPresent() && PoolerPause.isConfigured(node)) {
      // The poolers' agents read the record during the promotion, and then wait for its end.
      PoolerPause.wake(
          context, local.id(), Stream.concat(offeredBy().stream(), members.stream()).toList());
    }
  }

  /**
   * The engine's steps of the promotion. A stopped primary of an engine without positions is
   * started instead, because such an engine may only know how to promote a running replica.
   */
  private List<Step> engineSteps() {
    if (proof instanceof ByHeartbeats
        && requested
        && ServerStatus.isStoppedPrimaryWithoutPosition(node)) {
      return Stream.of(
              node.prepare(Role.PRIMARY, this::assignment),
              node.start(Role.PRIMARY, this::assignment),
              node.verify(Role.PRIMARY, this::assignment))
          .flatMap(List::stream)
          .toList();
    }
    return node.promote(this::assignment);
  }

  private Step guarded(Step ofEngine) {
    return ofEngine.withAction(
        step -> {
          if (!reported.contains(Event.REQUESTING)) {
            PrimaryAdmission.require(admitted().cause(), Moment.BEFORE_SERVER, facts());
          }
          report(Event.REQUESTING);
          requested = true;
          ofEngine.action().run(step);
          // Clients need not wait for the engine's remaining steps.
          if (agent.isPresent()
              && !reported.contains(Event.WRITABLE)
              && node.standing().isPrimary()) {
            report(Event.WRITABLE);
          }
        });
  }

  /**
   * The step that publishes this node, and takes it out of the replica pool. An agent leaves the
   * pool in a second write, so that a conflict over the pool does not keep clients waiting.
   */
  private Step publication() {
    Supplier<Optional<ReaderPool>> pool = () -> ReaderPool.find(context, node);
    Supplier<Swap> departure = () -> pool.get().map(ReaderPool::departing).orElse(Swap.NONE);
    Step publish =
        steps.publication(
            this::tenure,
            Tenure::isPublished,
            agent.isPresent() ? () -> Swap.NONE : departure,
            steps::stopEngine);
    return publish.withAction(
        step -> {
          report(Event.PROMOTED);
          publish.action().run(step);
          report(Event.PUBLISHED);
          try {
            Optional<ReaderPool> toLeave = agent.flatMap(any -> pool.get());
            if (toLeave.isPresent()) {
              toLeave.get().leaveAsPrimary();
            }
          } catch (EnvironmentException later) {
            step.note(
                "the pool check takes this node out of the replica pool: " + later.getMessage());
          }
        });
  }

  private Plan finish(Plan.Builder plan) {
    node.prepareHandover().forEach(step -> plan.step(optional(step)));
    steps.become(plan, Role.PRIMARY);
    plan.step(
        new RepointReplicas(local, Suppliers.memoize(() -> PoolMembers.read(context, node)))
            .following(() -> assignment().primary(), () -> offeredBy().map(Member::instanceId)));
    steps.end(plan);
    return plan.build();
  }

  /**
   * Turns a failure into a note, for a step that only helps replicas to follow, such as a
   * checkpoint.
   */
  private static Step optional(Step helpful) {
    return helpful.withAction(
        step -> {
          try {
            helpful.action().run(step);
          } catch (EnvironmentException | DeadlineException failed) {
            step.notDone(helpful.name() + ": " + failed.getMessage());
          }
        });
  }

  private void giveBack(StepContext step) throws InterruptedException {
    if (tenure.isEmpty()) {
      return;
    }
    if (RolePhase.isPublished(tenure().record())) {
      step.notDone("this node is the published primary. Running promote again is safe");
    } else if (requested
        && !(node.probe().running() == Probe.Running.NO && node.isProvenReplica())) {
      step.notDone(
          "the role record still names this node, whose server may be a primary by now: run 'ec2cluster promote' again. To let another node take over, stop the server and run 'ec2cluster promote' there");
    } else if (tenure().release()) {
      step.note("this node has resigned as the primary");
    } else {
      step.notDone("the record keeps naming its owner: see 'ec2cluster lease show'");
    }
  }

  /**
   * Decides whether the agent may resume a takeover or handover; the plan is empty if it may. A
   * node that has lost data gives the claim back if its server was never promoted, or if only the
   * old primary of a handover can go on. Otherwise it refuses. Either way an armed record stays
   * armed, so a candidate can take over.
   */
  public static Plan checkResumption(
      OperationContext context, EngineNode node, RoleRecord claim, Heartbeat last) {
    AdmissionFacts facts =
        new AdmissionFacts(context, node)
            .withRecord(claim)
            .withHeartbeat(RolePhase.isArmed(claim) ? last : Heartbeat.none());
    Optional<String> loss = PrimaryAdmission.judge(Cause.RESUME, Moment.BEFORE_CLAIM, facts);
    if (loss.isEmpty()) {
      return Plan.empty();
    }
    if (!node.isProvenReplica() && !TakeoverChecks.isBehindPredecessor(facts, last)) {
      throw new RefusedException(loss.get());
    }
    RoleTransfer transfer = RoleSteps.transfer(context, new LocalCandidate(context).of(node));
    Action release =
        step -> {
          RoleView view = transfer.observe();
          if (!RoleSteps.shows(view, claim) || !transfer.resume(view).release()) {
            throw new RefusedException(
                "the role record has changed: another node may have taken over");
          }
          step.note(
              "this node began to take over, and may have lost data since. It steps back, so that another candidate or the former primary can go on");
        };
    return Plan.builder().step(Step.named("give the role back").action(release)).build();
  }

  /** The old primary, if it is handing over. It then becomes a replica by itself. */
  private Optional<Member> offeredBy() {
    return admitted
        .map(found -> found.verdict().next())
        .filter(RolePhase::followsOffer)
        .flatMap(RoleRecord::previous)
        .map(old -> Members.of(old.owner()));
  }

  private void report(Event event) {
    agent.ifPresent(listener -> listener.accept(event, tenure().record()));
    reported.add(event);
  }

  private Admitted admitted() {
    return admitted.orElseThrow();
  }

  private Tenure tenure() {
    return tenure.orElseThrow();
  }

  private Assignment assignment() {
    return assignment.orElseThrow();
  }
}
