package io.ec2cluster.internal.primary.transfer;

import com.google.common.base.Suppliers;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.admission.TakeoverChecks;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.election.PromotionVerdict;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.election.Tenure;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.store.ClusterChange.Swap;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.Role;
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
 * Proof} that the old primary has stopped, and each kind of proof has a subclass that supplies the
 * first two steps. {@link RolePhase} explains the terms. An object serves one run.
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
public abstract sealed class Promotion permits PromotionByHeartbeats, PromotionWithoutHeartbeats {
  /** How this node knows that the old primary accepts no more writes. */
  public sealed interface Proof {
    /** The promotion that rests on this proof, which tells an agent about its progress. */
    Promotion promotion(
        LocalEngine local, Candidate candidate, BiConsumer<Event, RoleRecord> agent);
  }

  /**
   * The record shows an offer or a released role, or the old primary's instance is down, or is
   * stopped by {@code --fence}, or the user vouches by {@code --force}. The claim will be unarmed.
   */
  public record WithoutHeartbeats(PromoteOptions options) implements Proof {
    @Override
    public Promotion promotion(
        LocalEngine local, Candidate candidate, BiConsumer<Event, RoleRecord> agent) {
      return new PromotionWithoutHeartbeats(local, candidate, options, Optional.of(agent));
    }
  }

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
      implements Proof {
    @Override
    public Promotion promotion(
        LocalEngine local, Candidate candidate, BiConsumer<Event, RoleRecord> agent) {
      return new PromotionByHeartbeats(local, candidate, this, agent);
    }
  }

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
  record Admitted(
      RoleView view,
      PromotionVerdict.Allowed verdict,
      Cause cause,
      Supplier<PoolMembers> pool,
      List<RoleRecord> doubts) {}

  final OperationContext context;
  final EngineNode node;
  final Candidate candidate;
  final RoleTransfer transfer;
  final RoleSteps steps;
  private final LocalEngine local;
  private final Optional<BiConsumer<Event, RoleRecord>> agent;

  Optional<Admitted> admitted = Optional.empty();
  Optional<Position> chosenAt = Optional.empty();
  private Optional<Tenure> tenure = Optional.empty();
  private Optional<Assignment> assignment = Optional.empty();
  private final Set<Event> reported = EnumSet.noneOf(Event.class);

  /** Whether the server may have been asked to promote itself, which cannot be taken back. */
  boolean requested;

  Promotion(LocalEngine local, Candidate candidate, Optional<BiConsumer<Event, RoleRecord>> agent) {
    this.local = local;
    this.context = local.context();
    this.node = local.node();
    this.candidate = candidate;
    this.transfer = RoleSteps.transfer(context, candidate);
    this.steps = new RoleSteps(local, "promote", candidate, () -> assignment);
    this.agent = agent;
  }

  /** Which checks of the admission apply. */
  abstract Cause cause(RoleView view, PromotionVerdict.Allowed verdict);

  /** The members that the admission and the engine have to know. */
  abstract PoolMembers readMembers(RoleRecord claim);

  /**
   * Completes the first step, and sets {@link #chosenAt} and {@link #requested}.
   *
   * @param promoted whether an earlier attempt has made the server a primary
   */
  abstract void begin(Standing own, boolean promoted);

  /** The {@link RoleChange} that hooks are told, unless the role was offered. */
  abstract String reason();

  /** Adds the steps after which this node holds the claim. */
  abstract void claim(Plan.Builder plan);

  /** Adds what has to stop the old primary of a node that is admitted already. */
  void fence(Plan.Builder plan) {}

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
    fence(plan);
    return promote(plan);
  }

  /** Returns false if this node is the published primary already. */
  final boolean admit(RoleView view, Optional<PoolMembers> knownPool) {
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
    begin(own, promoted);
    // Read now, so that a failure comes before the claim.
    var _ = pool.get();
    verdict
        .next()
        .previous()
        .ifPresent(old ->
            steps.setPromotionReason(
                offeredBy().isPresent() ? RoleChange.HANDOVER : reason(),
                old.owner().instanceId()));
    return true;
  }

  final Optional<PromotionVerdict.Allowed> verdict(RoleView view) {
    PromotionVerdict verdict = transfer.judge(view);
    if (verdict instanceof PromotionVerdict.Refuse refuse) {
      throw new RefusedException(refuse.reason());
    }
    return verdict instanceof PromotionVerdict.Allowed allowed
        ? Optional.of(allowed)
        : Optional.empty();
  }

  AdmissionFacts facts() {
    boolean untouched = !requested && admitted().cause() != Cause.RESUME;
    return new AdmissionFacts(context, node)
        .withRecord(admitted().verdict().next())
        .withPool(admitted().pool())
        .withDoubts(admitted().doubts())
        .withChosenPosition(untouched ? chosenAt : Optional.empty());
  }

  final Plan promote(Plan.Builder plan) {
    claim(plan);
    plan.steps(steps.promoting(engineSteps().stream().map(this::guarded).toList()));
    return finish(plan.steps(steps.publishing(publication())));
  }

  final Step claimStep(String description, Action claim) {
    return Step.named("take the role").description(description).undo(this::giveBack).action(claim);
  }

  final void hold(Tenure taken, StepContext step) {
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
    if (agent.isPresent() && offeredBy().isPresent()) {
      // They read the record during the promotion, and then wait for its end.
      PoolerPause.wake(context, local.id(), awaitedByClients(members));
    }
  }

  /** The members whose poolers or replicas have to turn to this node before clients can write. */
  private List<Member> awaitedByClients(List<Member> members) {
    if (PoolerPause.isConfigured(node)) {
      return Stream.concat(offeredBy().stream(), members.stream()).toList();
    }
    return new SynchronousCommitPolicy(context, node).replicas() > 0 ? members : List.of();
  }

  /** The engine's steps of the promotion. */
  List<Step> engineSteps() {
    return node.promote(this::assignment);
  }

  private Step guarded(Step ofEngine) {
    return ofEngine.withAction(step -> {
      if (!reported.contains(Event.REQUESTING)) {
        PrimaryAdmission.require(admitted().cause(), Moment.BEFORE_SERVER, facts());
      }
      report(Event.REQUESTING);
      requested = true;
      ofEngine.action().run(step);
      // Clients need not wait for the engine's remaining steps.
      if (agent.isPresent() && !reported.contains(Event.WRITABLE) && node.standing().isPrimary()) {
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
    return publish.withAction(step -> {
      report(Event.PROMOTED);
      publish.action().run(step);
      report(Event.PUBLISHED);
      try {
        Optional<ReaderPool> toLeave = agent.flatMap(any -> pool.get());
        if (toLeave.isPresent()) {
          toLeave.get().leaveAsPrimary();
        }
      } catch (EnvironmentException later) {
        step.note("the pool check takes this node out of the replica pool: " + later.getMessage());
      }
    });
  }

  private Plan finish(Plan.Builder plan) {
    node.prepareHandover().forEach(step -> plan.step(optional(step)));
    steps.become(plan, Role.PRIMARY);
    plan.step(
        new RepointReplicas(local, Suppliers.memoize(() -> PoolMembers.read(context, node)))
            .following(() -> assignment().primary(), () -> offeredBy().map(Member::instanceId)));
    node.finishPromotion().forEach(step -> plan.step(optional(step)));
    steps.end(plan);
    return plan.build();
  }

  /**
   * Turns a failure into a note, for a step that only helps replicas to follow, such as a
   * checkpoint.
   */
  private static Step optional(Step helpful) {
    return helpful.withAction(step -> {
      try {
        helpful.action().run(step);
      } catch (EnvironmentException | DeadlineException failed) {
        step.skipped(helpful.name() + ": " + failed.getMessage());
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
          if (!view.shows(claim) || !transfer.resume(view).release()) {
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

  final Admitted admitted() {
    return admitted.orElseThrow();
  }

  private Tenure tenure() {
    return tenure.orElseThrow();
  }

  final Assignment assignment() {
    return assignment.orElseThrow();
  }
}
