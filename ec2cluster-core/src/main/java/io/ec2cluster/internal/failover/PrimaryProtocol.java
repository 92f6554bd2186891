package io.ec2cluster.internal.failover;

import io.ec2cluster.internal.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.role.RoleRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The primary's part in failover. It renews the heartbeat lease, and it accepts writes only while
 * no other node can have taken over. For use by one thread, one round at a time.
 */
class PrimaryProtocol {
  private static final CompletableFuture<Boolean> NOT_DONE =
      CompletableFuture.completedFuture(false);

  private final FailoverContext context;
  private final PrimaryState state;
  private final WriteLease writes;
  private final CommitQuorum quorum;

  /** The epoch that {@link #quorum} knows about. */
  private long epoch;

  PrimaryProtocol(FailoverContext context, PrimaryState state) {
    this.context = context;
    this.state = state;
    this.writes = state.writes();
    this.quorum = quorum(context.commits());
  }

  CommitQuorum quorum(SynchronousCommits commits) {
    return new CommitQuorum(commits);
  }

  /** Called when this node has taken over. */
  void onTakeover() {
    epoch = state.record().epoch();
    quorum.inherit(lease());
  }

  /**
   * Runs one round. While the write lease is valid there is one every 2 s, or more often if the
   * heartbeat lease is short.
   *
   * @return false if this node has given up the role, otherwise true
   */
  CompletableFuture<Boolean> round() {
    Optional<TakeoverCause> illness = context.engine().illness();
    if (illness.isPresent() && state.lease().isPresent() && !state.named().isEmpty()) {
      return giveBack(illness.get());
    }
    if (epoch != state.record().epoch()) {
      epoch = state.record().epoch();
      quorum.reset();
    }
    context.engine().run(state.record());
    if (state.isDisarmed()) {
      quorum.adapt(context.peers().fit(), CandidateSet.NOBODY);
    }
    CompletableFuture<Boolean> armed =
        state.lease().isPresent() ? CompletableFuture.completedFuture(true) : arm();
    return armed.thenCompose(done -> done ? lead() : NOT_DONE).thenApply(any -> true);
  }

  private CompletableFuture<Boolean> lead() {
    return beat()
        .thenCompose(
            now ->
                now.isPresent()
                    ? CompletableFuture.completedFuture(now)
                    : askPromises().thenApply(any -> now))
        .thenCompose(now -> mustDisarm(now) ? disarm() : NOT_DONE);
  }

  private boolean mustDisarm(Optional<Heartbeat> now) {
    boolean taken = now.isPresent() && !now.get().isHeldBy(context.self());
    return taken
        || state.isDisarming()
        || writes.isShorterThan(lease().writeLease().dividedBy(2), context.clock().nanos());
  }

  private Heartbeat lease() {
    return state.lease().orElseThrow();
  }

  /**
   * Names no candidates any more, because the agent ends while the engine keeps running.
   *
   * @return whether it is certain that nobody can take over
   */
  CompletableFuture<Boolean> pause() {
    if (state.lease().isEmpty() || state.named().isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    return beat(CandidateSet.NOBODY)
        .thenCompose(
            now -> state.named().isEmpty() ? CompletableFuture.completedFuture(true) : disarm());
  }

  private CompletableFuture<Optional<Heartbeat>> beat() {
    Set<String> fit = context.peers().fit();
    CandidateSet next = attending(quorum.next(fit));
    return beat(lease().isPaused(context.wall().get()) ? CandidateSet.NOBODY : next)
        .thenApply(
            now -> {
              if (now.isPresent() && state.isNamed(now.get())) {
                quorum.adapt(fit, CandidateSet.by(now.get()));
              }
              return now;
            });
  }

  /**
   * Leaves out the nodes without an agent, so that the engine is never stopped for a successor that
   * does not come. While commits wait for replicas it is all or none: each may have the last one. A
   * successor inherits the candidates, itself among them, and is no successor of its own.
   */
  private CandidateSet attending(CandidateSet fit) {
    if (fit.candidates().equals(Set.of(context.self()))) {
      return CandidateSet.NOBODY;
    }
    Set<String> there = context.peers().attending(fit.candidates());
    return fit.answers() > 0 && !there.isEmpty() ? fit : new CandidateSet(there, 0);
  }

  /** Sends one heartbeat. The candidates that it names may take over even if no answer arrives. */
  private CompletableFuture<Optional<Heartbeat>> beat(CandidateSet named) {
    long sent = context.clock().nanos();
    if (!named.candidates().isEmpty()) {
      writes.limit(sent, lease().writeLease());
    }
    state.addCandidates(named.candidates());
    Heartbeat next =
        context
            .peers()
            .floor()
            .map(lease()::withFloor)
            .orElseGet(this::lease)
            .renewed(
                named.candidates(),
                named.answers(),
                context.peers().places(),
                context.nonces().get());
    return context.heartbeats().replace(lease(), next).thenCompose(now -> beaten(now, next, sent));
  }

  private CompletableFuture<Optional<Heartbeat>> beaten(
      Optional<Heartbeat> now, Heartbeat next, long sent) {
    if (next.isStoredAs(now)) {
      state.beat(next);
      if (next.candidates().isEmpty()) {
        writes.makeEndless();
      } else {
        writes.extend(sent, next.writeLease());
      }
    } else if (now.isPresent() && next.isSameGrant(now.get())) {
      state.adoptEarlierHeartbeat(now.get());
      return writes.lasts(context.clock().nanos())
          ? beat(
              now.get().isPaused(context.wall().get())
                  ? CandidateSet.NOBODY
                  : CandidateSet.by(next))
          : CompletableFuture.completedFuture(Optional.empty());
    }
    return CompletableFuture.completedFuture(now);
  }

  /** Asks the candidates to promise not to take over, because the lease's store does not answer. */
  private CompletableFuture<Boolean> askPromises() {
    long sent = context.clock().nanos();
    Set<String> asked = asked(state);
    boolean caughtUp = context.peers().areCaughtUp(asked);
    List<CompletableFuture<Boolean>> answers =
        asked.stream().map(id -> context.peers().promise(id, lease())).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(
            all -> {
              boolean agreed =
                  caughtUp && agree(answers.stream().map(CompletableFuture::join).toList());
              if (agreed) {
                writes.extend(sent, lease().writeLease());
              }
              return agreed;
            });
  }

  /** Every node that may take over, including those named only by a heartbeat without an answer. */
  Set<String> asked(PrimaryState current) {
    return current.named();
  }

  /**
   * Whether all candidates have promised. A single one that has not may take over while the others
   * wait.
   */
  boolean agree(List<Boolean> promises) {
    return promises.stream().allMatch(promise -> promise);
  }

  /**
   * Writes the record without a token and with this node as the owner. Automatic failover cannot
   * take over such a record. A node does this when it becomes the primary, and when it cannot keep
   * the heartbeat lease.
   */
  CompletableFuture<Boolean> disarm() {
    state.beginDisarming();
    RoleRecord seen = state.record();
    RoleRecord next = seen.rewritten(context.nonces().get(), OptionalLong.empty());
    return context
        .records()
        .replace(seen, next)
        .thenApply(
            now -> {
              if (now.isPresent() && isSameWrite(now.get(), next)) {
                state.markDisarmed(next);
                return true;
              }
              // An earlier write of this node may have arrived late. The next round tries again.
              now.ifPresent(this::onRecord);
              return false;
            });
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
   * even from another holder, and then writes the lease's token into the record. It names no
   * candidates before that.
   */
  private CompletableFuture<Boolean> arm() {
    return new HeartbeatLease(
            context.heartbeats(), context.self(), context.after(), context.wall(), context.nonces())
        .take()
        .thenCompose(mine -> mine.isPresent() ? writeToken(mine.get()) : NOT_DONE);
  }

  private CompletableFuture<Boolean> writeToken(Heartbeat mine) {
    RoleRecord next =
        state.record().rewritten(context.nonces().get(), OptionalLong.of(mine.token()));
    return context
        .records()
        .replace(state.record(), next)
        .thenApply(
            now -> {
              now.ifPresent(this::onRecord);
              boolean armed = now.isPresent() && isSameWrite(now.get(), next);
              if (armed) {
                state.markArmed(mine, Set.of());
              }
              return armed;
            });
  }

  /** Gives the lease back, if there is a candidate that could take it. */
  CompletableFuture<Boolean> resign() {
    return state.lease().isPresent() && !state.named().isEmpty()
        ? giveBack(TakeoverCause.SHUTDOWN)
        : NOT_DONE;
  }

  /**
   * Gives the lease back, because the engine has failed while the agent still works. The candidates
   * then need not wait.
   */
  private CompletableFuture<Boolean> giveBack(TakeoverCause cause) {
    Heartbeat held = lease();
    return stopEngine(cause)
        .thenCompose(
            stopped ->
                stopped
                    ? context
                        .heartbeats()
                        .replace(held, held.givenBack(cause, context.nonces().get()))
                    : CompletableFuture.completedFuture(Optional.<Heartbeat>empty()))
        .thenApply(
            any -> {
              writes.end();
              return false;
            });
  }

  /**
   * Ends the write lease, which makes the engine stop, and waits until it has stopped. This must
   * happen before the heartbeat lease is given back.
   */
  CompletableFuture<Boolean> stopEngine(TakeoverCause cause) {
    writes.end();
    return context.engine().stopped(cause);
  }

  static boolean isSameWrite(RoleRecord one, RoleRecord other) {
    return one.nonce().equals(other.nonce());
  }
}
