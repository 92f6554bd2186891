package io.ec2cluster.internal.primary.failover;

import com.google.common.collect.Sets;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.internal.primary.failover.PrimaryState.Electorate;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The primary's part in failover. It renews the heartbeat lease, and it accepts writes only while
 * no other node can have taken over. While the role record is in the zone, failover is not armed,
 * and heartbeats name nobody. For use by one thread, one round at a time.
 */
final class PrimaryProtocol {

  /** For how long an outage is bridged by promises, which keep failover armed. */
  private static final Duration PROMISES = Duration.ofSeconds(30);

  private final FailoverContext context;
  private final PrimaryState state;
  private final WriteLease writes;
  private final CommitQuorum quorum;

  /** The epoch that {@link #quorum} knows about. */
  private long epoch;

  /** When waivers replace promises; not set while the store answers. */
  private Deadline patience = Deadline.NONE;

  /** Whether a waiver was asked for since the last confirmed heartbeat. */
  private boolean waiving;

  PrimaryProtocol(FailoverContext context, PrimaryState state) {
    this.context = context;
    this.state = state;
    this.writes = state.writes();
    this.quorum = new CommitQuorum(context.commits());
  }

  /** Called when this node has taken over. */
  void onTakeover() {
    epoch = state.record().epoch();
    quorum.inherit(heartbeat());
    onConfirmed();
  }

  /**
   * This node's last confirmed heartbeat; empty after waivers, because its candidates may then lack
   * confirmed commits.
   */
  Optional<Heartbeat> lastNaming() {
    return state.heartbeat().filter(any -> !waiving);
  }

  boolean canResume() {
    return context.heartbeats().holdsRole() && state.canResume(context.clock().nanos());
  }

  /** Lets a new agent go on as the primary without the table. */
  void resume() {
    state.resume();
    recall(state.record());
    askWaivers();
  }

  /** Lets a new agent know who has the commits, with the first role record that it has seen. */
  void recall(RoleRecord found) {
    state
        .lastTold(found)
        .ifPresent(told -> {
          epoch = found.epoch();
          quorum.recall(new CandidateSet(told.replicas(), told.quorum()));
        });
  }

  private void onConfirmed() {
    patience = Deadline.NONE;
    waiving = false;
  }

  /**
   * Runs one round. While the write lease is valid there is one every 2 s, or more often if the
   * heartbeat lease is short.
   *
   * @return false if this node has given up the role, otherwise true
   */
  boolean round() {
    Optional<TakeoverCause> illness = context.engine().illness();
    if (illness.isPresent() && state.heartbeat().isPresent() && !state.named().isEmpty()) {
      giveBack(heartbeat(), illness.get());
      return false;
    }
    if (epoch != state.record().epoch()) {
      epoch = state.record().epoch();
      quorum.reset();
    }
    context.engine().run(state.record());
    if (context.heartbeats().holdsRole()) {
      state.dropUnarmedGrant();
    }
    if (state.isDisarmed() && !context.heartbeats().holdsRole()) {
      // With the role in the table, the stored heartbeat may say who has the commits.
      quorum.adapt(context.peers().fit(), CandidateSet.NOBODY);
    }
    if (state.heartbeat().isPresent() || arm()) {
      // Without the table the record is out of reach too, and trying would use up the write lease.
      beatUntilNamed().ifPresentOrElse(this::checkGrant, this::bridgeOutage);
    }
    return true;
  }

  /** Ends a grant that another node has taken, or that no longer fits the record. */
  private void checkGrant(Heartbeat now) {
    boolean over = !now.isHeldBy(context.self()) || state.isDisarming();
    if (RolePhase.PROMOTING.matches(state.record()) && RolePhase.isArmed(state.record())) {
      // The claim keeps its token, so that this node can resume it, or a candidate take it.
      if (over) {
        state.onRoleLost();
      }
      return;
    }
    boolean movedToZone = !context.heartbeats().holdsRole() && RolePhase.isArmed(state.record());
    boolean runsOut =
        writes.isShorterThan(heartbeat().writeLease().dividedBy(2), context.clock().nanos());
    if (over || movedToZone || runsOut) {
      disarm();
    }
  }

  private Heartbeat heartbeat() {
    return state.heartbeat().orElseThrow();
  }

  /**
   * Names no candidates any more, because the agent ends while the engine keeps running.
   *
   * @return whether it is certain that nobody can take over
   */
  boolean onAgentExit() {

    if (state.heartbeat().isEmpty() || (state.named().isEmpty() && !defers())) {
      return true;
    }
    // Replicas that commits wait for cannot fall behind while no agent watches them. Others can.
    Optional<Heartbeat> now = beatDeferring();
    return state.named().isEmpty() || (now.isEmpty() ? askWaivers() : disarm());
  }

  /** After waivers, one confirmed heartbeat ends them, and the next names the candidates again. */
  private Optional<Heartbeat> beatUntilNamed() {
    boolean waived = waiving;
    Optional<Heartbeat> now = beat();
    return waived && !waiving ? beat() : now;
  }

  private Optional<Heartbeat> beat() {
    Set<String> fit = context.peers().fit();
    if (quorum.isDormant(fit)) {
      return beatDeferring();
    }
    CandidateSet all = quorum.next(fit);
    CandidateSet named = attending(all);
    Optional<Heartbeat> now =
        mayName()
            ? beat(named, isOnlySelf(all) ? CandidateSet.NOBODY : all.ifSynchronous())
            : beat(CandidateSet.NOBODY, CandidateSet.NOBODY);
    if (now.isPresent() && state.isNamed(now.get())) {
      Heartbeat sent = now.get();
      quorum.adapt(fit, sent.candidates().isEmpty() ? sent.deferred() : CandidateSet.by(sent));
    } else if (waiving && state.named().isEmpty() && !defers()) {
      quorum.adapt(fit, CandidateSet.NOBODY);
    }
    return now;
  }

  /** Sends a heartbeat that lets nobody take over, and still says who has the commits. */
  private Optional<Heartbeat> beatDeferring() {
    return beat(CandidateSet.NOBODY, mayName() ? quorum.known() : CandidateSet.NOBODY);
  }

  private boolean mayName() {
    return !waiving && isArmed();
  }

  private boolean isOnlySelf(CandidateSet set) {
    return set.candidates().equals(Set.of(context.self()));
  }

  private boolean isArmed() {
    return context.heartbeats().holdsRole() && RolePhase.isArmed(state.record());
  }

  private boolean isPaused() {
    return heartbeat().isPaused(context.wall().get());
  }

  /** Whether the store may hold deferred candidates. They are asked for no waiver. */
  private boolean defers() {
    return isPaused() || state.mayDefer() || !heartbeat().deferred().candidates().isEmpty();
  }

  /**
   * Leaves out the nodes without an agent, so that the engine is never stopped for a successor that
   * does not come. While commits wait for replicas either all candidates stay or none, because each
   * may have the last commit. A new primary inherits a set that includes itself, and names nobody
   * if only it is left.
   */
  private CandidateSet attending(CandidateSet fit) {
    if (isOnlySelf(fit)) {
      return CandidateSet.NOBODY;
    }
    Set<String> there = context.peers().attending(fit.candidates());
    return fit.quorum() > 0 && !there.isEmpty() ? fit : new CandidateSet(there, 0);
  }

  /**
   * Sends one heartbeat. The candidates that it names may take over even if no answer arrives.
   *
   * @param synchronous the replicas that commits wait for, which are deferred if nobody is named
   */
  private Optional<Heartbeat> beat(CandidateSet named, CandidateSet synchronous) {
    long sent = context.clock().nanos();
    boolean paused = isPaused();
    if (!paused && !named.candidates().isEmpty()) {
      writes.limit(sent, heartbeat().writeLease());
    }

    Heartbeat last =
        context
            .peers()
            .minimumPosition()
            .map(heartbeat()::withMinimumPosition)
            .orElseGet(this::heartbeat);
    Map<String, String> addresses = context.peers().addresses();
    CandidateSet deferred = named.candidates().isEmpty() ? synchronous : named;
    String nonce = context.nonces().get();
    Heartbeat next =
        paused || named.candidates().isEmpty()
            ? last.deferring(deferred, addresses, nonce)
            : last.renewed(named.candidates(), named.quorum(), addresses, nonce)
                .seconded(needsSecond(named));
    state.onSending(next);
    return beaten(
        context.heartbeats().replace(heartbeat(), next),
        next,
        () -> beat(named, synchronous),
        sent);
  }

  /**
   * Whether a takeover is to need a second candidate's agreement. The primary then survives losing
   * the store and one candidate together, but a lone candidate cannot take over. So agreement is
   * demanded only if each node has its own Availability Zone, or if a takeover needs several
   * answers anyway.
   */
  private boolean needsSecond(CandidateSet named) {
    return named.candidates().size() > 1
        && !named.candidates().contains(context.self())
        && (named.quorum() > 1 || context.peers().areInOwnZones(named.candidates()));
  }

  private Optional<Heartbeat> beaten(
      Optional<Heartbeat> now, Heartbeat next, Supplier<Optional<Heartbeat>> again, long sent) {
    if (next.isStoredAs(now)) {
      state.beat(next);
      onConfirmed();
      if (next.candidates().isEmpty()) {
        writes.makeEndless();
      } else {
        writes.extend(sent, next.writeLease());
      }
    } else if (now.isPresent() && next.isSameGrant(now.get())) {
      state.adoptEarlierHeartbeat(now.get());
      return writes.lasts(context.clock().nanos()) ? again.get() : Optional.empty();
    }
    return now;
  }

  /** Keeps the write lease by promises or waivers while the heartbeats' store does not answer. */
  private void bridgeOutage() {
    long now = context.clock().nanos();
    patience = patience.set() ? patience : Deadline.at(now).plus(PROMISES);
    boolean caughtUp = context.peers().areCaughtUp(state.named());
    boolean early = caughtUp && !waiving && patience.isAhead(now);
    // A candidate whose disk is full cannot waive, but can still promise.
    if (early || isUnpublished() || !askWaivers()) {
      askPromises(caughtUp);
    }
  }

  /** A promotion may yet fail, and the candidates then have to be free to go on. */
  private boolean isUnpublished() {
    return RolePhase.PROMOTING.matches(state.record())
        && !context.engine().isPublished(state.record());
  }

  /**
   * Extends the write lease if enough candidates promise to wait. Promises do not count while a
   * candidate falls behind, because that candidate could take over afterwards.
   */
  private void askPromises(boolean caughtUp) {
    long sent = context.clock().nanos();
    if (agree(context.peers()::promising) && caughtUp) {
      writes.extend(sent, heartbeat().writeLease());
    }
  }

  private boolean askWaivers() {
    waiving = true;
    Waiver waiver = Waiver.after(heartbeat());
    boolean agreed = agree(ids -> context.peers().waiving(ids, waiver));
    if (agreed) {
      state.markWaived();
    }
    return agreed;
  }

  /** Whether enough candidates say yes, whichever heartbeat the store holds. */
  private boolean agree(UnaryOperator<Set<String>> question) {
    // A successor is among its own candidates until its first heartbeat after the promotion.
    Set<String> self = Set.of(context.self());
    Set<String> agreed = Sets.union(self, question.apply(Sets.difference(state.named(), self)));
    return isInTime() && state.electorates().stream().allMatch(one -> areEnough(agreed, one));
  }

  /**
   * Whether the answers still count. Once the write lease is over, a candidate may have agreed to a
   * takeover before it answered.
   */
  private boolean isInTime() {
    return writes.lasts(context.clock().nanos());
  }

  /** Whether the candidates that have not agreed are too few to take over. */
  private boolean areEnough(Set<String> agreed, Electorate electorate) {
    return Sets.difference(electorate.candidates(), agreed).size()
        <= (electorate.seconded() ? 1 : 0);
  }

  /**
   * Writes the record without a token and with this node as the owner. Automatic failover cannot
   * take over such a record. A node does this when it becomes the primary, and when it cannot keep
   * the heartbeat lease.
   */
  boolean disarm() {
    state.beginDisarming();
    RoleRecord seen = state.record();
    RoleRecord next = seen.rewritten(context.nonces().get(), OptionalLong.empty());
    Optional<RoleRecord> now = context.records().replace(seen, next);
    if (next.isStoredAs(now)) {
      state.markDisarmed(next);
      return true;
    }
    // An earlier write of this node may have arrived late. The next round tries again.
    now.ifPresent(this::onRecord);
    return false;
  }

  private void onRecord(RoleRecord now) {
    if (now.entitles(context.self())) {
      state.onRecord(now);
    } else {
      state.onRoleLost();
    }
  }

  /**
   * Arms failover for the owner of a record without a token. The node takes the heartbeat lease,
   * even from another holder, and then writes the new token into the record. It names no candidates
   * before that. A record in the zone gets no token.
   */
  private boolean arm() {
    return new HeartbeatLease(
            context.heartbeats(), context.self(), context.ttl(), context.wall(), context.nonces())
        .take(
            context.heartbeats().holdsRole() ? quorum.known() : CandidateSet.NOBODY,
            context.peers().addresses())
        .filter(this::writeToken)
        .isPresent();
  }

  private boolean writeToken(Heartbeat mine) {
    if (!context.heartbeats().holdsRole()) {
      state.onGrant(mine, Set.of());
      return true;
    }
    RoleRecord next =
        state.record().rewritten(context.nonces().get(), OptionalLong.of(mine.token()));
    Optional<RoleRecord> now = context.records().replace(state.record(), next);
    now.ifPresent(this::onRecord);
    if (next.isStoredAs(now)) {
      state.onGrant(mine, Set.of());
    }
    return next.isStoredAs(now);
  }

  /** Gives the heartbeat lease back, if there is a candidate that could take it. */
  void resign() {
    if (waiving && state.heartbeat().isPresent()) {
      var _ = beatUntilNamed();
    }
    if (state.heartbeat().isPresent() && !state.named().isEmpty()) {
      giveBack(heartbeat(), TakeoverCause.SHUTDOWN);
    }
  }

  /**
   * Gives the heartbeat lease back if the write lease has run out because too few candidates have
   * waived. Those that did could otherwise never take over.
   *
   * @param stored the heartbeat lease, read while this node's engine is down
   */
  void releaseWaivers(Heartbeat stored) {
    if (waiving
        && !state.named().isEmpty()
        && !stored.candidates().isEmpty()
        && state.heartbeat().filter(stored::isSameGrant).isPresent()
        && !writes.lasts(context.clock().nanos())) {
      giveBack(stored, TakeoverCause.SILENT);
    }
  }

  /**
   * Gives the heartbeat lease back, because the engine has failed while the agent still works. The
   * candidates then need not wait.
   */
  private void giveBack(Heartbeat held, TakeoverCause cause) {
    if (stopEngine(cause)) {
      var _ = context.heartbeats().write(held, held.givenBack(cause, context.nonces().get()));
    }
    writes.end();
  }

  /**
   * Ends the write lease, which makes the engine stop, and waits until it has stopped. This must
   * happen before the heartbeat lease is given back.
   */
  private boolean stopEngine(TakeoverCause cause) {
    writes.end();
    return context.engine().stopped(cause);
  }
}
