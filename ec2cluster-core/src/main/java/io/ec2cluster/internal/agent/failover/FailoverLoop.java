package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.MachineShutdown;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.PrimaryTerm;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.monitor.ServerSampler;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Request;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.commands.history.HistoryRecorder;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.internal.primary.failover.FailoverContext;
import io.ec2cluster.internal.primary.failover.FailoverNode;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.MachineClock;
import io.ec2cluster.internal.primary.failover.PrimaryState;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.failover.TakeoverCause;
import io.ec2cluster.internal.primary.failover.TakeoverPriority;
import io.ec2cluster.internal.primary.failover.Watchdog;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLease;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.primary.transfer.Promotion;
import io.ec2cluster.internal.store.record.Previous;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * {@code failover: automatic} for one engine. As the primary this node keeps the heartbeat lease
 * and its write lease; as a replica it takes over from a primary whose heartbeat lease is over. One
 * thread calls {@link #round}. It never waits for the server or an action: it leaves {@link
 * #requests} instead.
 */
public final class FailoverLoop {
  private static final String HEARTBEAT = "heartbeat lease";
  private static final String WRITES = "write lease";
  private static final Duration IDLE = Duration.ofSeconds(1);
  private static final Duration AFTER_FAILURE = Duration.ofMillis(50);
  private static final Duration WHILE_COMMITS_WAIT = Duration.ofMillis(500);

  private final ManagedEngine engine;
  private final Samples samples;
  private final ServerSampler sampler;
  private final Duration ttl;
  private final Time time;
  private final AgentLog log;
  private final MachineClock clock;
  private final WriteLeaseFile writeLease;
  private final WriteLease writes;
  private final WatchdogSupervisor guard;
  private final PrimaryFailureDetector primary;
  private final RoleRecordClient record;
  private final TakeoverPromotion promotion;
  private final RecentHeartbeats seen;
  private final PeerAgents others;
  private final SynchronousReplicas awaited;
  private final StuckCommits stuck;
  private final TakeoverRecorder notes;
  private final FailoverNode node;
  private final RecordFeed readings;
  private final StopNote plannedStop;
  private final StateFile takeBack;
  private final PrimaryStateFile saved;

  /** Who is told how a handover to this node proceeds. */
  private volatile Optional<Consumer<Promotion.Event>> handover = Optional.empty();

  /** Whether the heartbeat lease names another node. */
  private volatile boolean hasSuccessor;

  /** Whether the next round is to take up a takeover although the server does not run. */
  private final AtomicBoolean resuming = new AtomicBoolean();

  /** When this node lost the role, by the monotonic clock. */
  private long lost;

  /** The pause before the next round. */
  private Duration next = Duration.ZERO;

  /** Creates the loop without starting anything. */
  public FailoverLoop(
      ManagedEngine engine,
      Samples samples,
      ServerSampler sampler,
      MemberSampler members,
      AgentLog log) {
    this(engine, samples, sampler, members, new BootClock(), log);
  }

  FailoverLoop(
      ManagedEngine engine,
      Samples samples,
      ServerSampler sampler,
      MemberSampler members,
      MachineClock clock,
      AgentLog log) {
    OperationContext context = engine.context();
    new SynchronousCommitPolicy(context, engine.node()).requireToTurnOn();
    this.clock = clock;
    this.engine = engine;
    this.samples = samples;
    this.sampler = sampler;
    this.time = context.time();
    this.lost = time.nanos();
    this.log = log;
    this.ttl = context.settings().failoverAfter();
    this.writeLease = WriteLeaseFile.of(context);
    this.writes = writeLease.open();
    this.guard = new WatchdogSupervisor(engine, writeLease, log);
    this.promotion =
        new TakeoverPromotion(
            engine, this::runPromotion, () -> hasSuccessor, clock, writeLease, log);
    this.seen =
        new RecentHeartbeats(
            TableHeartbeatStore.of(context), samples, time, this::onFailedHeartbeat);
    this.record =
        new RoleRecordClient(
            engine,
            () -> writes.left(clock.nanos()),
            seen::last,
            writeLease::reinstate,
            this::isPredecessor,
            log);
    this.primary =
        new PrimaryFailureDetector(engine, samples, promotion, record::isResumed, ttl, log);
    this.awaited = new SynchronousReplicas(engine, samples, members, promotion, log);
    this.stuck = new StuckCommits(engine, this::lacksTable, log);
    this.notes = new TakeoverRecorder(context);
    this.plannedStop = new StopNote(context);
    this.takeBack = NodeFile.TAKE_BACK.of(context);
    this.others = new PeerAgents(engine, samples, members, promotion, awaited, guard, seen, log);
    this.saved = new PrimaryStateFile(writeLease.stateFile());
    Optional<PrimaryStateFile.Content> inherited =
        writes.lasts(clock.nanos()) ? saved.read() : Optional.empty();
    if (inherited.isPresent()) {
      seen.inherit(inherited.get().nonces());
      others.inherit(inherited.get().members());
    }
    this.node =
        new FailoverNode(
            new FailoverContext(
                samples.self(),
                ttl,
                seen,
                record,
                others,
                primary,
                awaited,
                new WaiverFile(context, log),
                clock,
                time::now,
                () -> Nonces.fresh(context.random())),
            new PrimaryState(writes, inherited.map(PrimaryStateFile.Content::state), this::save));
    this.readings = new RecordFeed(samples, record, node, time);
  }

  private void onFailedHeartbeat() {
    stuck.onFailedHeartbeat();
  }

  /** Whether this node is a primary whose commits wait for replicas, and the table is silent. */
  private boolean lacksTable() {
    return awaited.replicas() > 0 && samples.term().isPresent() && seen.problem().isPresent();
  }

  /** Saves a published primary's state for the next agent. A promotion needs the table anyway. */
  private void save(Optional<PrimaryState.Saved> state) {
    state
        .filter(now -> samples.isPublished(now.record()))
        .map(now -> PrimaryStateFile.Content.of(now, seen.nonces(), others.known()))
        .ifPresentOrElse(saved::write, saved::delete);
  }

  /** The answers to the other agents. */
  public PeerAnswers answers() {
    return new PeerAnswers(engine, samples, seen, node);
  }

  /** Waits until the next round is due or wanted. */
  public void awaitNextRound() throws InterruptedException {
    samples.leaseWanted().await(next);
  }

  /** Runs one round of the failover protocol. */
  public synchronized void round() throws InterruptedException {
    next = AFTER_FAILURE;
    if (hasOffered()) {
      node.onRoleGivenUp();
    }
    node.role().filter(any -> promotion.isPending()).ifPresent(this::dropLostClaim);
    if (node.role().isEmpty()) {
      // Sharing cancels a promotion that has lost the role, so no request may delay it.
      shareState();
      takeOfferBack();
    }
    if (samples.seen().isEmpty() && writes.left(clock.nanos()).isPresent()) {
      // The last agent has left a write lease that is running out. Send no request before the first
      // probe has ended, because a slow one would delay the renewal.
      return;
    }
    boolean resumes = resuming.getAndSet(false);
    if (node.role().isEmpty() && !serverRuns() && !resumes && !standsBy()) {
      // Without a running server a node can neither be the primary nor become it, but may come
      // back.
      Optional<Heartbeat> stored = seen.read();
      stored.ifPresent(readings::checkForNewPrimary);
      stored.ifPresent(node::onEngineDown);
      shareState();
      next = IDLE;
      return;
    }
    if (resumes) {
      node.onPromoted();
    }
    samples.reading().ifPresent(readings::applyReading);
    awaited.checkPromotion();
    awaited.startChange();
    Duration pause = node.round();
    seen.problem()
        .ifPresentOrElse(
            why -> log.warn(HEARTBEAT, "a request to the coordination table has failed: " + why),
            () -> log.clearWarning(HEARTBEAT));
    shareState();
    if (node.role().isEmpty()) {
      seen.last().ifPresent(readings::checkForNewPrimary);
    }
    next = isAwaitingReplicas() ? Comparators.min(pause, WHILE_COMMITS_WAIT) : pause;
  }

  /** Makes one attempt if a handover asks for it. Deleting the request tells it to go on. */
  private void takeOfferBack() {
    if (!takeBack.exists()) {
      return;
    }
    if (takeBack.find().filter(node::takeBack).isPresent()) {
      shareState();
      samples.recordReading(node.role(), time.nanos());
      seen.last().ifPresent(others::inherit);
    }
    takeBack.delete();
  }

  /** Whether commits wait for candidates that are not connected, and are soon to go on alone. */
  private boolean isAwaitingReplicas() {
    return awaited.fallsBack()
        && samples.lastState() == ServerState.PRIMARY
        && samples.term().filter(PrimaryTerm::areCandidatesAbsent).isPresent();
  }

  /** Ends a promotion whose claim was given back by a failed attempt, or taken by another node. */
  private void dropLostClaim(RoleRecord claim) {
    if (samples
        .record()
        .filter(now -> now.epoch() > claim.epoch() && !now.isOwnedBy(samples.self()))
        .isPresent()) {
      promotion.giveUp(claim);
      if (!hasSuccessor) {
        node.onRoleGivenUp();
      }
    }
  }

  /**
   * Whether the server is up, and is not being killed. A primary whose write lease has ended counts
   * as down, whatever the last sample says: taking the role up again would disarm failover for a
   * dead server, and Redis's replicas have more data than its files.
   */
  private boolean serverRuns() {
    ServerState state = samples.lastState();
    return state.isUp()
        && !(state == ServerState.PRIMARY && writeLease.hasEnded(clock.nanos()) && isWatched());
  }

  /**
   * Whether a handover has offered this node's role, which shows in the retired write lease. To go
   * on as the primary, this node needs a new grant.
   */
  private boolean hasOffered() {
    return node.role().isPresent()
        && !promotion.isPending()
        && plannedStop.exists()
        && writeLease.isRetired();
  }

  /** Whether this node has handed over, is still stopped, and could replace its successor. */
  private boolean standsBy() {
    boolean demoted = samples.seen().map(sample -> sample.server().notes().demoted()).orElse(false);
    Optional<Heartbeat> last = seen.last();
    return samples.lastState() == ServerState.STOPPED
        && last.isPresent()
        && last.get().candidates().contains(samples.self())
        && (demoted || plannedStop.exists())
        && isPredecessor(engine.node(), samples.record());
  }

  /**
   * Whether this node's server has not run since it handed over. For an engine without positions
   * this counts only until a successor is published, whose writes could not be compared.
   */
  private boolean isPredecessor(EngineNode server, Optional<RoleRecord> now) {
    Optional<Heartbeat> last = seen.last();
    return last.isPresent()
        && last.get().handedOver().isPresent()
        && server.probe().running() == Probe.Running.NO
        && (TakeoverPriority.isPredecessor(last.get(), server.standing())
            || (now.filter(found -> !RolePhase.isPublished(found)).isPresent()
                && ServerStatus.isStoppedPrimaryWithoutPosition(server)));
  }

  private boolean isWatched() {
    return new Watchdog(writeLease, List.of()).runs();
  }

  /** Tells the other threads where this node stands. */
  private void shareState() {
    boolean led = samples.term().isPresent();
    Optional<RoleRecord> role = node.role();
    long now = time.nanos();
    hasSuccessor = node.candidates().stream().anyMatch(id -> !id.equals(samples.self()));
    if (led && role.isEmpty()) {
      promotion.cancel();
      lost = now;
    }

    Optional<Long> writesUntil = writes.left(clock.nanos()).map(left -> now + left.toNanos());
    samples.recordLease(
        new Samples.LeaseSample(
            new NodeSnapshot.Lease(
                role, node.candidates().size(), seen.last(), seen.changed(), isPaused()),
            writesUntil,
            writesUntil.or(this::heldUntil)),
        now);
    if (role.isEmpty()) {
      checkServerAfterRoleLoss();
    } else if (!led && RolePhase.PROMOTING.matches(role.get())) {
      onTakeover(role.get());
    }
  }

  private boolean isPaused() {
    Optional<Heartbeat> last = seen.last();
    return last.isPresent() && last.get().isPaused(time.now());
  }

  /**
   * Until when health checks may trust a write lease that has no end. This node has to hold the
   * heartbeat lease, which a node that is promoted by hand would take within seconds.
   */
  private Optional<Long> heldUntil() {
    Optional<Heartbeat> last = seen.last();
    boolean withoutTable =
        seen.problem().isPresent() || (last.isEmpty() && node.role().isPresent());
    if (seen.holdsRole() && withoutTable && writes.lasts(clock.nanos())) {
      // Nothing can say otherwise while the table is out of reach, which may be for hours.
      return Optional.of(time.nanos() + ttl.toNanos());
    }
    return writes.lasts(clock.nanos()) && last.isPresent() && last.get().isHeldBy(samples.self())
        ? seen.answered().map(moment -> moment + ttl.toNanos())
        : Optional.empty();
  }

  private void onTakeover(RoleRecord taken) {
    Optional<Heartbeat> grant =
        seen.last().filter(last -> RolePhase.isArmedBy(taken, last.token()));
    grant.ifPresent(others::inherit);
    awaited.onTakeover(
        grant.isPresent()
            && taken
                .previous()
                .filter(old -> grant.get().candidates().equals(Set.of(old.owner().instanceId())))
                .isPresent());
    samples.leaseWanted().raise();
    if (RolePhase.isBeingTaken(taken, samples.self())) {
      return;
    }
    Previous before = taken.previous().orElseThrow();
    // Until a handover is published, the record names the primary that has offered the role.
    String old =
        seen.lastOfAnother()
            .filter(any -> RolePhase.followsOffer(taken))
            .flatMap(last -> last.heartbeat().holder())
            .orElse(before.owner().instanceId());
    samples.counters().takeovers.incrementAndGet();
    String cause =
        seen.lastOfAnother()
            .map(RecentHeartbeats.SeenHeartbeat::heartbeat)
            .flatMap(last -> last.cause().or(() -> last.holder().map(any -> TakeoverCause.SILENT)))
            .map(found -> ", because " + found.description())
            .orElse("");
    log.warn(
        "this node takes over as the primary of %s (epoch %d) from %s%s"
            .formatted(samples.cluster(), taken.epoch(), old, cause));
    notes.recordStart(old, taken, seen.lastOfAnother());
  }

  /**
   * Retires an ended write lease if the server is a replica by now, as after a handover. Otherwise
   * warns that the watchdog kills the server.
   */
  private void checkServerAfterRoleLoss() {
    Optional<ServerState> state =
        samples
            .server()
            .filter(server -> server.begun() - lost > 0)
            .map(NodeSnapshot.Server::state);
    if (state.equals(Optional.of(ServerState.REPLICA))) {
      // While the watchdog runs, this may be a replica whose promotion is still to come.
      if (writeLease.hasEnded(clock.nanos()) && !isWatched()) {
        WriteFence.lift(writeLease, WriteFence.Reason.REPLICA);
      }
      var _ = log.forget(WRITES);
    } else if (state.isPresent() && writeLease.hasEnded(clock.nanos())) {
      log.warn(
          WRITES,
          "has ended, so %s must not accept writes on this node: the watchdog kills the server if it still runs"
              .formatted(engine.id()));
    }
  }

  /** The work that this loop leaves to the actions. Any thread may call this. */
  public Set<Request> requests() {
    Set<Request> requests = EnumSet.noneOf(Request.class);
    if (promotion.isDue()) {
      requests.add(Request.PROMOTION);
    }

    notes.observe(claim -> primary.isPublished(claim) && awaited.doCommitsPass());
    if (notes.isDue()) {
      requests.add(Request.HISTORY);
    }
    return requests;
  }

  /** Has the watchdog kill a server that runs as a primary without a write lease. */
  public void fence() {
    writeLease.revoke();
    var _ = guard.ensureRunning();
  }

  /** Makes one attempt to promote the server. Returns whether nothing is left to do. */
  public boolean promote() {
    return attemptPromotion().isEmpty() || !promotion.isDue();
  }

  private Optional<Report> attemptPromotion() {
    var _ = guard.ensureRunning();
    Optional<Report> report = promotion.attempt();
    report
        .filter(last -> last.outcome() == Outcome.DONE)
        .ifPresentOrElse(done -> onPromotionDone(), samples::wantReading);
    return report;
  }

  /**
   * Takes an offered role as in a takeover, so that failover stays armed, and promotes the server.
   *
   * @param pool as it was read while the old primary still served
   * @param listener is told as soon as the server is writable, and as soon as it is published
   * @return how that has ended; empty if the role cannot be taken in this way
   */
  public Optional<Report> takeOffer(
      RoleView offered, Optional<PoolMembers> pool, Consumer<Promotion.Event> listener) {
    if (seen.problem().isPresent() || !claimOffer(offered, pool)) {
      return Optional.empty();
    }
    handover = Optional.of(listener);
    try {
      Optional<Report> report = attemptPromotion();
      returnRole();
      return report;
    } finally {
      handover = Optional.empty();
    }
  }

  private synchronized boolean claimOffer(RoleView view, Optional<PoolMembers> pool) {
    RoleRecord offered = view.record().orElseThrow();
    if (!RolePhase.isArmed(offered)
        || engine.node().killCommand().isEmpty()
        || writeLease.whyNotWritable().isPresent()
        || !others.comparison().mayTakeOffer(offered, pool)) {
      return false;
    }
    record.assume(view);
    boolean atOnce = node.takeOffer(offered);
    // The old primary's last heartbeat may come between the reading and the write.
    if (!atOnce && !node.takeOffer(offered)) {
      return false;
    }
    shareState();
    Optional<RoleRecord> taken = node.role();
    if (taken.isPresent()) {
      samples.recordReading(taken, time.nanos());
      primary.run(taken.get());
    }
    return taken.isPresent();
  }

  /** Gives the role up if the promotion has failed before it touched the server. */
  private synchronized void returnRole() {
    if (promotion.spareUntouchedServer()) {
      node.onRoleGivenUp();
      shareState();
    }
  }

  private void onPublished(RoleRecord published) {
    primary.onPublished(published);
    samples.wantReading();
    handover.ifPresentOrElse(listener -> listener.accept(Promotion.Event.PUBLISHED), others::wake);
  }

  /** Adds this node's last takeover to the list that {@code failover show} reads. */
  public void recordTakeover() {
    notes.write();
  }

  /** Goes on with a promotion if it began as a takeover, and returns whether it did. */
  public boolean resumes(RoleRecord claimed) {
    boolean takeover = record.isTakeover(claimed);
    resuming.set(takeover);
    return takeover;
  }

  /**
   * Runs the promotion. The first attempt has the claim's nonce, and uses what was read for the
   * claim.
   */
  private Report runPromotion(Optional<String> nonce) {
    Optional<Set<String>> followers =
        awaited.replicas() == 0 || promotion.isAlone()
            ? Optional.empty()
            : Optional.of(
                Sets.difference(others.comparison().candidates(), ImmutableSet.of(samples.self()))
                    .immutableCopy());
    awaited.onPromotion(followers.orElse(Set.of()));
    // With synchronous replicas, the candidates' answers have taken the place of a minimum
    // position.
    Heartbeat last = seen.last().filter(any -> awaited.replicas() == 0).orElseGet(Heartbeat::none);
    Promotion.Proof proof =
        new Promotion.ByHeartbeats(
            last,
            promotion.isRequested(),
            hasSuccessor ? others.comparison().own() : Optional.empty(),
            followers);
    OperationRun run = engine.runs().apply("promote");
    Report report =
        run.change(
            RoleOperations.promotion(
                engine.engine(),
                proof,
                nonce.flatMap(record::written),
                nonce.flatMap(any -> others.comparison().pool()),
                this::onEvent),
            new NoSettings(),
            false);
    if (report.outcome() != Outcome.DONE) {
      // One that succeeds is in the history as the takeover or the handover.
      new HistoryRecorder(engine.module(), run.context())
          .addAction(report, "this node was to become the primary");
    }
    return report;
  }

  private void onEvent(Promotion.Event event, RoleRecord claim) {
    switch (event) {
      case REQUESTING -> beforePromotion();
      case WRITABLE -> onServing();
      case PROMOTED -> onPromoted();
      case PUBLISHED -> onPublished(claim);
    }
  }

  private void beforePromotion() {
    if (!guard.ensureRunning() && !writeLease.isEndless()) {
      throw new RefusedException("no watchdog runs, and another node may take over from this one");
    }
    promotion.request();
  }

  private void onServing() {
    promotion.markServing();
    sampler.sample();
  }

  /** Called when the server has become the primary, and again when that is published. */
  private void onPromoted() {
    awaited.markPromoted();
    notes.recordSuccess();
    sampler.sample();
    samples.wantReading();
  }

  /** Commits may be waiting for the next heartbeat, which lets them go on alone. */
  private void onPromotionDone() {
    awaited.markPromoted();
    awaited.startChange();
    if (awaited.fallsBack()) {
      samples.leaseWanted().raise();
    }
    onPromoted();
  }

  /** Called when the agent exits. The server goes on, unless the machine is being shut down. */
  public void end() {
    awaited.end();
    stuck.end();
    if (samples.term().isPresent() && MachineShutdown.isUnderWay(engine.context())) {
      handOn();
    } else if (needsCandidates()) {
      var _ = promotion.spareUntouchedServer();
    } else if (!node.onAgentExit() && !writeLease.isRetired()) {
      // A node that has just handed over fails too, but it has no role to lose.
      log.warn(
          "the other nodes could not be notified that this agent ends: unless it is "
              + "started again at once, a replica may take over");
    } else if (writeLease.isEndless()) {
      guard.end();
    }
  }

  /** Whether the cluster would be left without a primary if nobody could take over any more. */
  private boolean needsCandidates() {
    boolean unpublished =
        node.role()
            .filter(role -> RolePhase.PROMOTING.matches(role) && !primary.isPublished(role))
            .isPresent();
    return hasSuccessor
        && ((promotion.isPending() && unpublished) || samples.lastState() == ServerState.CRASHED);
  }

  /** Stops the server in order, and lets a candidate take over at once. */
  private void handOn() {
    Set<String> successors = isPaused() ? Set.of() : new TreeSet<>(node.candidates());
    log.warn(
        "the machine is shutting down: the agent stops %s, %s"
            .formatted(
                engine.id(),
                successors.isEmpty()
                    ? "and no replica can take over automatically"
                    : "so that a replica can take over (" + String.join(", ", successors) + ")"));
    CompletableFuture<Boolean> stopped =
        CompletableFuture.supplyAsync(primary::leave, DaemonThreads.executor("leave"));
    try {
      while (!stopped.isDone()) {
        var _ = node.round();
        time.sleep(IDLE);
      }
      if (stopped.join()) {
        node.resign();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
