package io.ec2cluster.internal.primary.failover;

import com.google.common.collect.Sets;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * The part of a node that may not accept writes. It watches the heartbeat lease and takes over when
 * the primary is gone. One round at a time.
 */
final class ReplicaProtocol {
  /** How long a candidate waits for one that has more data. */
  private static final Duration PRECEDENCE = Duration.ofSeconds(3);

  /** How long before a silent primary's heartbeat lease expires a takeover is prepared. */
  private static final Duration PREPARATION = Duration.ofSeconds(3);

  /** The time between rounds while the other candidates are about to stop streaming too. */
  private static final Duration ASK_AGAIN = Duration.ofMillis(200);

  /** The limit of {@link #backOff}. */
  private static final int MAX_WAIT_SECONDS = 10;

  /** After so many failed attempts to resume a promotion, the other candidates get their turn. */
  private static final int RESUMPTIONS = 3;

  private final FailoverContext context;
  private final PrimaryState state;
  private final PrimaryProtocol primary;
  private final Takeover takeover;
  private final LeaseExpiryTimer expiry = new LeaseExpiryTimer();
  private final Deadline started;
  private Deadline promised = Deadline.NONE;
  private Deadline suspended = Deadline.NONE;
  private Deadline lastRead = Deadline.NONE;
  private boolean taking;
  private int failedResumptions;

  /** The heartbeat after which this node has last stopped streaming. */
  private volatile Optional<Heartbeat> streamEnded = Optional.empty();

  /**
   * The heartbeat after which another candidate wants to take over. The next round stops streaming
   * for that takeover, even if this node can no longer read the table.
   */
  private final AtomicReference<Optional<Heartbeat>> wanted =
      new AtomicReference<>(Optional.empty());

  /** The role record that was read ahead of a takeover, once for each overdue heartbeat. */
  private Optional<Prepared> known = Optional.empty();

  private record Prepared(Heartbeat heartbeat, Optional<RoleRecord> record) {}

  /** How many times in a row this node was not the one to take over. */
  private int refused;

  /** Whether the role record may name this node, so that the next round has to read it. */
  private boolean mustReadRecord = true;

  ReplicaProtocol(FailoverContext context, PrimaryState state, PrimaryProtocol primary) {
    this.context = context;
    this.state = state;
    this.primary = primary;
    this.takeover = new Takeover(context, state);
    this.started = Deadline.at(context.clock().nanos());
  }

  /** Called when the role record names this node, or may name it. */
  void onNamedByRecord() {
    mustReadRecord = true;
  }

  /** Keeps this node from taking the role for a while, because its engine has failed. */
  void suspend(Duration length) {
    suspended = Deadline.at(context.clock().nanos()).plus(length);
  }

  /**
   * Runs one round, once a second while this node has no valid write lease. Returns whether it has
   * the role now.
   */
  boolean round() {
    wanted.getAndSet(Optional.empty()).filter(expiry::isLatest).ifPresent(this::endStream);
    // A write lease that runs out leaves no time to find out whether the table answers.
    boolean hurries =
        state.writes().left(context.clock().nanos()).isPresent() && primary.canResume();
    Optional<Heartbeat> heartbeat = hurries ? Optional.empty() : context.heartbeats().read();
    if (hurries || (heartbeat.isEmpty() && primary.canResume())) {
      primary.resume();
      return true;
    }
    return evaluate(heartbeat);
  }

  /** How long to wait until the next round. */
  Duration interval() {
    long now = context.clock().nanos();
    boolean othersFollow =
        streamEnded
            .filter(expiry::isLatest)
            .filter(free -> !expiry.isOver(free, PRECEDENCE, now))
            .isPresent();
    return othersFollow ? ASK_AGAIN : expiry.interval(now);
  }

  private boolean evaluate(Optional<Heartbeat> heartbeat) {
    long now = context.clock().nanos();
    if (heartbeat.isPresent()) {
      Heartbeat found = heartbeat.get();
      expiry.onHeartbeat(found, now);
      if (isNamed(found) && endsSoon(now) && !isPreparedFor(found)) {
        prepare(found);
        return false;
      }
    }
    boolean over = heartbeat.isPresent() && expiry.isOver(heartbeat.get(), now);
    boolean mayTake = over && isNamed(heartbeat.get()) && isFree(heartbeat.get(), now);
    boolean doubtful = over && isOld(heartbeat.get().ttl(), now);
    if (!(mayTake || mustReadRecord || doubtful) || suspended.isAhead(now)) {
      return false;
    }
    lastRead = Deadline.at(now);
    if (doubtful && !mustReadRecord && isDeferred(heartbeat.get(), now)) {
      return releaseIfAbandoned(heartbeat.get());
    }
    Optional<Heartbeat> free = mayTake ? heartbeat : Optional.empty();
    Optional<RoleRecord> record =
        record(mayTake && !mustReadRecord && isPreparedFor(heartbeat.get()));
    return record.isPresent() && decide(record.get(), heartbeat, free);
  }

  private boolean isDeferred(Heartbeat heartbeat, long now) {
    return heartbeat.deferred().candidates().contains(context.self())
        && !heartbeat.isPaused(context.wall().get())
        && isFree(heartbeat, now);
  }

  /**
   * Gives the heartbeat lease back for a primary that died with deferred candidates. Its write
   * lease has no end, so its silence proves nothing, and the back end is asked. If that primary
   * boots later, it disarms the record before it starts.
   */
  private boolean releaseIfAbandoned(Heartbeat silent) {
    Optional<RoleRecord> record = context.records().read();
    if (record.isEmpty()) {
      return false;
    }
    if (silent.isHeldBy(record.get().owner().instanceId())
        && RolePhase.isArmedBy(record.get(), silent.token())
        && silent.isAbandoned(context.peers().lifeOf(record.get()))) {
      var _ = context.heartbeats().write(silent, silent.abandoned(context.nonces().get()));
      return false;
    }
    return decide(record.get(), Optional.of(silent), Optional.empty());
  }

  private boolean endsSoon(long now) {
    Optional<Duration> left = expiry.left(now);
    return left.isPresent() && left.get().compareTo(PREPARATION) < 0;
  }

  private boolean isPreparedFor(Heartbeat heartbeat) {
    return known.isPresent() && heartbeat.isSameWrite(known.get().heartbeat());
  }

  /**
   * Reads what a takeover needs before the heartbeat lease is over, which saves time then. This
   * also warms up the takeover's code.
   */
  private void prepare(Heartbeat silent) {
    known = Optional.of(new Prepared(silent, Optional.empty()));
    Optional<RoleRecord> record = context.records().read();
    known = Optional.of(new Prepared(silent, record));
    record.ifPresent(found -> context.peers().turn(silent, found));
  }

  /**
   * Reads the role record, or reuses the reading of {@link #prepare}. An outdated reading is safe,
   * because the claim is a conditional write.
   */
  private Optional<RoleRecord> record(boolean prepared) {
    Optional<RoleRecord> read = prepared ? known.flatMap(Prepared::record) : Optional.empty();
    known = Optional.empty();
    return read.or(context.records()::read);
  }

  /**
   * Whether the last read of the role record is older than {@code bound}. While nobody renews the
   * heartbeat lease, the record may name this node although an outdated read did not show it.
   */
  private boolean isOld(Duration bound, long now) {
    return !lastRead.plus(bound).isAhead(now);
  }

  private boolean isOwnPromotion(RoleRecord record) {
    return record.isOwnedBy(context.self()) && RolePhase.PROMOTING.matches(record);
  }

  /**
   * Continues an interrupted takeover. A rival that has taken the heartbeat lease since then goes
   * first. If the rival falls silent too, its candidates are kept only if this node could replace
   * the rival without anyone's agreement: they will take the end of the new grant as proof that
   * nobody writes.
   */
  private boolean resume(RoleRecord claim, Heartbeat heartbeat, boolean mayTake) {
    boolean own =
        heartbeat.isHeldBy(context.self()) || RolePhase.isArmedBy(claim, heartbeat.token());
    if (!own && !expiry.isOver(heartbeat, context.clock().nanos())) {
      return false;
    }
    Heartbeat naming = own || (mayTake && !heartbeat.seconded()) ? heartbeat : Heartbeat.none();
    boolean done = take(() -> takeover.resume(heartbeat, naming, claim));
    // Each new grant restarts the candidates' wait, so repeated failures must leave them time.
    if (!done && ++failedResumptions % RESUMPTIONS == 0) {
      suspend(context.ttl().multipliedBy(2));
    }
    return done;
  }

  /**
   * Takes up this node's own role, or takes over.
   *
   * @param heartbeat empty if the store has not answered
   * @param named the same heartbeat lease, if this node may take it as a candidate
   */
  private boolean decide(
      RoleRecord record, Optional<Heartbeat> heartbeat, Optional<Heartbeat> named) {
    Optional<Heartbeat> free = named.or(() -> heartbeat.filter(own -> mayRetry(own, record)));
    mustReadRecord = isPrimaryBy(record);
    if (isOwnPromotion(record)) {
      return heartbeat.isPresent() && resume(record, heartbeat.get(), free.isPresent());
    }
    if (mustReadRecord) {
      if (!state.hasRecord()) {
        primary.recall(record);
      }
      state.onRecord(record);
      return begin();
    }
    if (free.isEmpty() || !RolePhase.isArmed(record) || !context.heartbeats().holdsRole()) {
      return false;
    }
    endStream(free.get());
    return isDue(context.peers().turn(free.get(), record), free.get())
        && takeOver(free.get(), record);
  }

  /**
   * Whether this node has given a takeover back as the only candidate, whose heartbeats name
   * nobody. The token shows that the old primary has not started since.
   */
  private boolean mayRetry(Heartbeat own, RoleRecord record) {
    return own.isHeldBy(context.self())
        && own.candidates().isEmpty()
        && !own.isPaused(context.wall().get())
        && RolePhase.isArmedBy(record, own.token())
        && RolePhase.isPublished(record)
        && !record.isOwnedBy(context.self())
        && expiry.isOver(own, context.clock().nanos());
  }

  private void endStream(Heartbeat free) {
    if (mayStillConfirm(free) && context.peers().stopStreaming(free)) {
      streamEnded = Optional.of(free);
    }
  }

  private boolean mayStillConfirm(Heartbeat heartbeat) {
    return heartbeat.needsEndedStreams() && !heartbeat.isStoredAs(streamEnded);
  }

  /** Waits longer after each refusal, because each attempt also reads the role record. */
  private void backOff() {
    refused = Math.min(refused + 1, MAX_WAIT_SECONDS);
    suspend(Duration.ofSeconds(refused - 1L));
  }

  private boolean isDue(TakeoverPriority turn, Heartbeat free) {
    if (turn == TakeoverPriority.NEVER) {
      backOff();
      return false;
    }
    refused = 0;
    return turn == TakeoverPriority.FIRST
        || expiry.isOver(free, PRECEDENCE, context.clock().nanos());
  }

  private boolean takeOver(Heartbeat free, RoleRecord record) {
    Deadline before = promised();
    return isFree(free, context.clock().nanos())
        && isSeconded(free, record)
        && beginsToTake(free, before)
        && take(() -> takeover.run(free, record));
  }

  /**
   * Gets another candidate's agreement, if the heartbeat demands one. The primary's write lease is
   * certain to be over once two candidates are free of promises at the same time.
   */
  private boolean isSeconded(Heartbeat free, RoleRecord record) {
    if (!free.seconded()) {
      return true;
    }
    Set<String> self = Set.of(context.self());
    Set<String> agreed = context.peers().approving(Sets.difference(free.candidates(), self), free);
    if (agreed.isEmpty() || !free.needsEndedStreams()) {
      return !agreed.isEmpty();
    }
    // Compare again: positions are final only now that streaming has stopped.
    return context.peers().turn(free.among(Sets.union(agreed, self)), record)
        != TakeoverPriority.NEVER;
  }

  /**
   * Takes a role that is offered to this node, which must have reached the final position. Nothing
   * is waited for: the token of the offer shows that the holder of that grant has stopped, and it
   * needs a new grant to go on.
   */
  boolean takeOffer(RoleRecord offered) {
    Optional<Heartbeat> heartbeat = context.heartbeats().read();
    return heartbeat.isPresent()
        && offered.isOfferedTo(context.self())
        && context.heartbeats().holdsRole()
        && isEndedBy(heartbeat.get(), offered)
        && !heartbeat.get().isPaused(context.wall().get())
        && take(() -> takeover.takeOffer(heartbeat.get(), offered));
  }

  /**
   * Takes back this node's offer, unless a candidate has begun to take it.
   *
   * @param nonce of the role record that the command has judged
   */
  boolean takeBack(String nonce) {
    Optional<Heartbeat> naming = primary.lastNaming();
    Optional<RoleRecord> offer =
        naming
            .flatMap(any -> context.records().read())
            .filter(now -> now.nonce().equals(nonce) && RolePhase.isOpenOffer(now, context.self()));
    Optional<Heartbeat> stored = offer.flatMap(any -> context.heartbeats().read());
    return stored.isPresent()
        && context.heartbeats().holdsRole()
        && isEndedBy(stored.get(), offer.get())
        && take(() -> takeover.takeBack(stored.get(), naming.get(), offer.get()));
  }

  private static boolean isEndedBy(Heartbeat heartbeat, RoleRecord offered) {
    return RolePhase.isArmedBy(offered, heartbeat.token());
  }

  private boolean take(BooleanSupplier attempt) {
    // After a crash or a lost answer, only the record shows who has the role.
    mustReadRecord = true;
    boolean done = attempt.getAsBoolean();
    endTakeover();
    if (done) {
      primary.onTakeover();
    }
    return done;
  }

  private synchronized Deadline promised() {
    return promised;
  }

  private synchronized boolean beginsToTake(Heartbeat free, Deadline before) {
    taking = promised.equals(before) && isFree(free, context.clock().nanos());
    return taking;
  }

  private synchronized void endTakeover() {
    taking = false;
  }

  /** Whether the record allows this node to be the primary. */
  private boolean isPrimaryBy(RoleRecord record) {
    return record.entitles(context.self());
  }

  /**
   * Starts as the primary by writing the record. Reading it is not enough, because the answer may
   * be out of date.
   */
  private boolean begin() {
    return primary.disarm();
  }

  /** Whether the heartbeat lease names this node as a candidate. */
  private boolean isNamed(Heartbeat heartbeat) {
    return heartbeat.candidates().contains(context.self());
  }

  private boolean isFree(Heartbeat heartbeat, long now) {
    return isFreeOfPromises(now) && !context.waivers().cover(heartbeat);
  }

  /** Whether no promise keeps this node from taking over. */
  private synchronized boolean isFreeOfPromises(long now) {
    return !promised.isAhead(now);
  }

  /**
   * Answers a primary that cannot reach the heartbeat lease's store and asks for more time. Any
   * thread may call this.
   *
   * @return whether this node promises not to take over for {@code failover-after}
   */
  synchronized boolean promise(Duration ttl) {
    long now = context.clock().nanos();
    if (taking || state.writes().lasts(now)) {
      return false;
    }
    promised = Deadline.at(now).plus(ttl);
    return true;
  }

  /** Gives a {@link Waiver}, unless this node is taking over or may accept writes. */
  synchronized boolean waive(Waiver waiver) {
    return !taking
        && !state.writes().lasts(context.clock().nanos())
        && context.waivers().add(waiver);
  }

  /**
   * Whether another candidate may take this heartbeat lease. A new agent refuses for one {@code
   * ttl}, because the agent before it may just have given a promise.
   */
  synchronized boolean approvesTakeover(Heartbeat heartbeat) {
    long now = context.clock().nanos();
    if (started.plus(heartbeat.ttl()).isAhead(now) || !isFree(heartbeat, now)) {
      return false;
    }
    wanted.set(Optional.of(heartbeat));
    return !mayStillConfirm(heartbeat);
  }
}
