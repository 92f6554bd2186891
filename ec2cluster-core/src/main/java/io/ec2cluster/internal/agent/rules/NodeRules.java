package io.ec2cluster.internal.agent.rules;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Request;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.store.record.Invitation;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides what the agent does next: the first row of a table that applies, unless its action has to
 * pause after earlier attempts. The same input always gives the same decision.
 */
public final class NodeRules {
  /** The reason for waiting while the server runs and no row applies. */
  public static final String IDLE = "there is nothing to do";

  /**
   * How many readings must show that the role has moved. One reading may be out of date. The
   * demotion itself reads a third time.
   */
  private static final int PROOFS = 2;

  /** A promotion writes the role record first, and a reading this much later shows that. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  /** How long the init system is given to restart a crashed server. */
  private static final Duration RESTART = Duration.ofSeconds(3);

  /** How long {@code init} is given to start the server after a boot. */
  private static final Duration BOOT = Duration.ofSeconds(15);

  /** How much longer than {@code failover-after} a candidate may need to take the role. */
  private static final Duration TAKEOVER = Duration.ofSeconds(5);

  /** A replica reconnects by itself within this time. */
  private static final Duration RECONNECT = Duration.ofSeconds(10);

  /**
   * How long an action may run before it is cancelled as outdated, or a task for more urgent work.
   * This is enough for an action that waits for nothing.
   */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** A promotion without hooks is published within this time. */
  private static final Duration PUBLICATION = Duration.ofSeconds(2);

  /** A promotion that takes longer may be waiting for the pool check of a replica. */
  private static final Duration STUCK = Duration.ofSeconds(30);

  /** After so many attempts with the data that is here, a fresh copy is tried once. */
  private static final int ATTEMPTS = 3;

  /** After so many failed starts of a primary, its replicas get their turn. */
  private static final int STARTS = 2;

  private static final ImmutableList<Rule> TABLE =
      ImmutableList.of(
          new Rule(NodeAction.FENCE, NodeRules::strayPrimary),
          new Rule(NodeAction.DEMOTE, NodeRules::roleHasMoved),
          asked(NodeAction.PROMOTE, Request.PROMOTION, "this node is taking over as the primary"),
          new Rule(NodeAction.TAKE_OFFER, NodeRules::invited),
          new Rule(NodeAction.WITHDRAW, NodeRules::invitationStands),
          new Rule(NodeAction.DISARM, NodeRules::armedByMistake),
          new Rule(NodeAction.RESUME, NodeRules::promotionCutOff),
          asked(NodeAction.BRING_BACK, Request.RETURN, "the server was stopped for planned work"),
          new Rule(NodeAction.COPY, NodeRules::cannotRejoin),
          new Rule(NodeAction.COPY, NodeRules::neverStarts),
          new Rule(NodeAction.REJOIN, NodeRules::replaced),
          new Rule(NodeAction.REJOIN, NodeRules::stranded),
          new Rule(NodeAction.OFFER, NodeRules::mustNotStart),
          new Rule(NodeAction.OFFER, NodeRules::takeoverFailed),
          new Rule(NodeAction.RESIGN, NodeRules::doesNotStart),
          new Rule(NodeAction.WAIT, NodeRules::hasResigned),
          new Rule(NodeAction.START, NodeRules::primaryDown),
          new Rule(NodeAction.START, NodeRules::returnCutOff),
          new Rule(NodeAction.START, NodeRules::replicaCrashed),
          new Rule(NodeAction.FOLLOW, NodeRules::newPrimary),
          new Rule(NodeAction.FOLLOW_SUCCESSOR, NodeRules::successorWaits),
          new Rule(NodeAction.WAIT, NodeRules::offerAhead),
          new Rule(NodeAction.WAIT, NodeRules::takeoverAhead),
          new Rule(NodeAction.WAIT, NodeRules::successorAhead),
          asked(NodeAction.HAND_OVER, Request.HANDOVER, "a handover is requested"),
          asked(NodeAction.RESTART, Request.RESTART, "a restart is requested"),
          new Rule(NodeAction.REMEMBER, NodeRules::epochNotNoted),
          new Rule(NodeAction.FORGET, NodeRules::back),
          new Rule(NodeAction.REPAIR, now -> now.heals() ? cutOff(now) : Optional.empty()),
          new Rule(NodeAction.FOLLOW, NodeRules::cutOff),
          asked(NodeAction.RECORD_TAKEOVER, Request.HISTORY, "the last takeover is not listed yet"),
          asked(NodeAction.RUN_TASK, Request.TASK, "a task is due"));

  private final RuleSettings policy;

  /**
   * A rule.
   *
   * @param reason empty if it does not apply
   */
  private record Rule(NodeAction action, Function<RuleContext, Optional<String>> reason) {}

  public NodeRules(RuleSettings policy) {
    this.policy = policy;
  }

  /** The next action. Tell the memory when it has ended: {@link RuleState#after}. */
  public NextAction decide(NodeSnapshot snapshot, RuleState before) {
    RuleState memory = before.seeing(new RuleContext(policy, snapshot, before));
    RuleContext now = new RuleContext(policy, snapshot, memory);
    Optional<String> postponed = Optional.empty();
    for (Rule row : TABLE) {
      Optional<String> reason = row.reason().apply(now);
      if (reason.isPresent() && memory.mayTry(row.action(), snapshot.now())) {
        return choose(row.action(), reason.get(), now);
      }
      postponed = postponed.or(() -> reason.map(why -> why + "; the next attempt follows"));
    }
    return choose(NodeAction.WAIT, postponed.orElseGet(() -> idle(now)), now);
  }

  private static NextAction choose(NodeAction action, String reason, RuleContext now) {
    RuleState memory = now.memory();
    if (memory.running().isPresent() && action != NodeAction.FENCE) {
      RuleState.Running running = memory.running().get();
      if (displaces(action, running, now)) {
        return new NextAction(NodeAction.CANCEL, reason, memory);
      }
      return isOutdated(running, now)
          ? new NextAction(NodeAction.CANCEL, "there is a new primary", memory)
          : new NextAction(NodeAction.WAIT, running.reason(), memory);
    }
    return new NextAction(
        action,
        reason,
        action == NodeAction.WAIT
            ? memory
            : memory.beginning(action, reason, now.snapshot().now()));
  }

  /** Whether an action cannot wait for the one that runs. */
  private static boolean displaces(NodeAction action, RuleState.Running running, RuleContext now) {
    return switch (action) {
      // A handover has stopped the server before the role moves, whatever the last sample says.
      case DEMOTE ->
          running.action() != NodeAction.DEMOTE && running.action() != NodeAction.HAND_OVER;
      case PROMOTE -> running.action().isMaintenance() || running.action() == NodeAction.HAND_OVER;
      case TAKE_OFFER -> running.action().isMaintenance();
      case WITHDRAW, DISARM, RESUME, REJOIN, COPY, OFFER, START ->
          running.action() == NodeAction.RUN_TASK && now.hasPassed(GRACE, running.begun());
      default -> false;
    };
  }

  /** Whether the running action began under a replaced primary, which it may be waiting for. */
  private static boolean isOutdated(RuleState.Running running, RuleContext now) {
    return running.action().isMaintenance()
        && running.isBefore(now.history().published())
        && now.hasPassed(GRACE, running.begun());
  }

  private static Rule asked(NodeAction action, Request request, String reason) {
    return new Rule(action, now -> when(now.isAskedFor(request), reason));
  }

  private static Optional<String> when(boolean condition, String reason) {
    return condition ? Optional.of(reason) : Optional.empty();
  }

  /**
   * Kills a second primary: a replica that was promoted, or a former primary that was started,
   * without ec2cluster. A server that never was a member, such as the one that a package has
   * started, is left to {@code init}.
   */
  private static Optional<String> strayPrimary(RuleContext now) {
    if (now.state() != ServerState.PRIMARY || now.failover().leads()) {
      return Optional.empty();
    }
    long since = later(now.server().since(), now.history().ledAt());
    return now.snapshot()
        .reading()
        .filter(read -> read.begun() - since > SETTLING.toNanos())
        .filter(read -> now.server().begun() - read.begun() >= 0)
        .flatMap(NodeSnapshot.Reading::record)
        .filter(record -> isArmedByAnother(record, now))
        .filter(record ->
            now.history().roles().contains(ServerState.REPLICA) || record.isFormer(now.self()))
        .map(record ->
            "the server here runs as a primary, although %s is the primary: the watchdog kills this server"
                .formatted(record.owner().instanceId()));
  }

  private static boolean isArmedByAnother(RoleRecord record, RuleContext now) {
    Optional<Heartbeat> heartbeat = now.failover().heartbeat();
    return !record.isOwnedBy(now.self())
        && heartbeat.isPresent()
        && heartbeat.get().isHeldBy(record.owner().instanceId())
        && RolePhase.isArmedBy(record, heartbeat.get().token());
  }

  private static Optional<String> roleHasMoved(RuleContext now) {
    if (now.state() != ServerState.PRIMARY || now.history().proofs() < PROOFS) {
      return Optional.empty();
    }
    return now.record()
        .map(record ->
            "%s has replaced this node as the primary (%s, epoch %d), but the server here still runs as one: the agent stops it"
                .formatted(record.owner(), record.state().label(), record.epoch()));
  }

  private static Optional<String> invited(RuleContext now) {
    return now.handover()
        .map(record ->
            record.invitation().isPresent()
                ? "handover: this node is asked to become the primary"
                : "handover: this node becomes the primary");
  }

  /** Withdraws an invitation whose command is gone: failover cannot be armed while one stands. */
  private static Optional<String> invitationStands(RuleContext now) {
    return when(
        now.policy().automatic() && now.ownRecord().filter(RolePhase.INVITING::matches).isPresent(),
        "a handover has invited a replica");
  }

  private static Optional<String> armedByMistake(RuleContext now) {
    Optional<RoleRecord> own = now.publishedHere();
    return when(
        !now.policy().automatic() && own.isPresent() && RolePhase.isArmed(own.get()),
        "failover is no longer automatic, so nobody may take over from this node");
  }

  /**
   * Resumes an interrupted promotion, once the other candidates have had time to take over. They go
   * first, because they have lost nothing.
   */
  private static Optional<String> promotionCutOff(RuleContext now) {
    // A primary that has handed over takes its successor's place while it is still stopped.
    boolean predecessor =
        now.state() == ServerState.STOPPED
            && (now.isAskedFor(Request.RETURN) || now.server().notes().demoted());
    // After an orderly reboot, the boot guard and init both leave the server stopped.
    boolean booted = now.state() == ServerState.STOPPED && now.history().roles().isEmpty();
    boolean restarted =
        (now.state() == ServerState.REPLICA || booted) && now.isPredecessorStopped();
    boolean left = now.state() == ServerState.PRIMARY || isKilled(now) || predecessor || restarted;
    return when(
        now.isBeingPromoted()
            && now.heals()
            && left
            && !now.failover().leads()
            && isTakeoverOverdue(now),
        "the promotion of this node was interrupted: the agent continues it");
  }

  private static Optional<String> cannotRejoin(RuleContext now) {
    RuleState.Attempts rejoins = now.memory().attemptsOf(NodeAction.REJOIN);
    return when(
        replaced(now).isPresent()
            && now.policy().automatic()
            && (now.wasRefused(NodeAction.REJOIN) || rejoins.count() == ATTEMPTS),
        "this node could not rejoin with its own data: the agent tries again, if need be "
            + "with a fresh copy of the primary, and keeps the old data aside");
  }

  /**
   * Copies the primary again after three failed starts of a crashed replica. Only once: the copy
   * sets the demoted flag, which disables this rule until the server is healthy.
   */
  private static Optional<String> neverStarts(RuleContext now) {
    RuleState.Attempts starts = now.memory().attemptsOf(NodeAction.START);
    return when(
        now.publishedElsewhere().isPresent()
            && hasCrashedAs(Role.REPLICA, now)
            && !now.server().notes().demoted()
            && starts.last() == Result.FAILED
            && starts.count() >= ATTEMPTS,
        "the replica does not start: its data is kept aside for a fresh copy");
  }

  /**
   * Rejoins a silent server after a change of the primary. A copy, or rewound data, needs more log
   * before its server answers, and waits for ever if its primary has died. A long recovery looks
   * the same, so this is tried once for each primary.
   */
  private static Optional<String> stranded(RuleContext now) {
    boolean tried = now.memory().attemptsOf(NodeAction.REJOIN).count() > 0;
    if (tried || !now.heals() || !now.state().isSilent() || !now.hasLasted(RECONNECT)) {
      return Optional.empty();
    }
    return now.publishedElsewhere()
        .filter(record -> record.epoch() > now.history().epoch().orElse(record.epoch()))
        .map(record ->
            "the server here has not answered since %s became the primary: the agent makes it a replica of that node"
                .formatted(record.owner()));
  }

  /**
   * Rejoins a replaced primary, but only if ec2cluster has stopped its server or it has crashed.
   */
  private static Optional<String> replaced(RuleContext now) {
    boolean stoppedByUs = now.server().notes().demoted() || now.server().fenced();
    boolean crashed = hasCrashedAs(Role.PRIMARY, now);
    if (!now.policy().rejoins() || !now.state().isDown() || !(stoppedByUs || crashed)) {
      return Optional.empty();
    }
    return now.publishedElsewhere()
        .map(record -> record.owner() + " is the primary: this node rejoins as its replica");
  }

  private static Optional<String> mustNotStart(RuleContext now) {
    return when(
        primaryDown(now).isPresent() && now.wasRefused(NodeAction.START),
        "the server must not start as the primary from its own files: the agent looks for"
            + " a replica with newer data");
  }

  private static Optional<String> doesNotStart(RuleContext now) {
    RuleState.Attempts starts = now.memory().attemptsOf(NodeAction.START);
    return when(
        primaryDown(now).isPresent()
            && !now.failover().leads()
            && !now.isArmed()
            && starts.last() == Result.FAILED
            && starts.count() >= STARTS,
        "the server does not start: the agent lets a replica take over if one has every commit");
  }

  /** The next attempt to start would drop the token again, before a replica has seen it. */
  private static Optional<String> hasResigned(RuleContext now) {
    return when(
        primaryDown(now).isPresent()
            && now.isArmed()
            && !now.memory().mayTry(NodeAction.RESIGN, now.snapshot().now()),
        "the server does not start: a takeover goes first");
  }

  /**
   * Offers the role to a replica after this server has crashed during a takeover or handover. A
   * promotion by hand is left alone, because its former primary may still run; it has no write
   * lease or token.
   */
  private static Optional<String> takeoverFailed(RuleContext now) {
    boolean tried =
        now.failover().leads()
            ? now.memory().attemptsOf(NodeAction.PROMOTE).count() > 0
            : now.isPredecessorStopped() && now.wasRefused(NodeAction.RESUME);
    return when(
        tried && now.isBeingPromoted() && hasCrashedAs(Role.PRIMARY, now),
        "the server has crashed during its promotion: the agent looks for a replica with newer data");
  }

  private static Optional<String> primaryDown(RuleContext now) {
    boolean due =
        now.failover().leads()
            ? now.failover().candidates() == 0 && now.hasLasted(RESTART)
            : isTakeoverOverdue(now);
    return now.ownRecord()
        .filter(record -> now.heals() && record.isReturnOf(now.self()))
        .flatMap(record ->
            switch (RolePhase.of(record)) {
              case RELEASED ->
                  when(
                      isGivenBack(record, now) && isOfferOverdue(now),
                      "the replica has given the handover up: this node becomes the "
                          + "primary again");
              case OFFERED ->
                  when(
                      isOfferOverdue(now),
                      "no replica has completed the handover: this node becomes the "
                          + "primary again");
              case FOUNDING, PROMOTING -> Optional.empty();
              case RETURNING, SERVING, INVITING ->
                  when(
                      (isKilled(now) && due) || isRollbackCutOff(record, now),
                      "the server is down, and the role record still names this node: "
                          + "the agent tries to start it");
            });
  }

  /**
   * Whether a successor has released the role, and not a person. Only a successor leaves a token.
   * Without one the epoch tells, which both its claim and its release have raised.
   */
  private static boolean isGivenBack(RoleRecord record, RuleContext now) {
    long served = now.server().notes().epoch().orElse(record.epoch());
    boolean offered = now.isAskedFor(Request.RETURN) || isKilled(now);
    return RolePhase.isArmed(record)
        || (offered
            && record.epoch() >= served + 2
            && record.restoreEpoch() <= served
            && !record.forced());
  }

  /** A handover has taken its offer back, and has died before it could start the server. */
  private static boolean isRollbackCutOff(RoleRecord record, RuleContext now) {
    return RolePhase.RETURNING.matches(record)
        && now.isAskedFor(Request.RETURN)
        && isOfferOverdue(now);
  }

  /** Whoever started the server has died before the publication. A restore is left to its user. */
  private static Optional<String> returnCutOff(RuleContext now) {
    return now.ownRecord()
        .filter(RolePhase.RETURNING::matches)
        .filter(record -> record.restoreEpoch() <= now.server().notes().epoch().orElse(0))
        .filter(any -> now.heals() && now.state() == ServerState.PRIMARY && now.hasLasted(BOOT))
        .map(any -> "the server is the primary again, and not published: the agent does that");
  }

  private static Optional<String> replicaCrashed(RuleContext now) {
    return when(
        now.record().isPresent()
            && now.ownRecord().isEmpty()
            && !now.failover().leads()
            && hasCrashedAs(Role.REPLICA, now),
        "the replica has crashed: it is started again");
  }

  /** Whether the server has crashed or was fenced, and still has its data. */
  private static boolean isKilled(RuleContext now) {
    return now.state() == ServerState.CRASHED
        || (now.state() == ServerState.STOPPED && now.server().fenced());
  }

  private static boolean hasCrashedAs(Role role, RuleContext now) {
    return now.heals()
        && now.state() == ServerState.CRASHED
        && now.server().crashedAs().equals(Optional.of(role))
        && now.hasLasted(now.history().roles().isEmpty() ? BOOT : RESTART);
  }

  /**
   * Whether the replicas have had enough time to take this primary's offer. This node still has its
   * write lease if it has made the offer after a crash, or the command was killed right after it.
   */
  private static boolean isOfferOverdue(RuleContext now) {
    return (now.state() == ServerState.STOPPED || isKilled(now))
        && (now.failover().leads() ? now.hasLasted(takeoverTime(now)) : isTakeoverOverdue(now));
  }

  private static Duration takeoverTime(RuleContext now) {
    return Comparators.max(BOOT, now.policy().failoverAfter().plus(TAKEOVER));
  }

  private static boolean isTakeoverOverdue(RuleContext now) {
    return now.hasPassed(takeoverTime(now), later(now.server().since(), now.history().ledAt()));
  }

  private static Optional<String> newPrimary(RuleContext now) {
    if (now.state() != ServerState.REPLICA) {
      return Optional.empty();
    }
    return now.publishedElsewhere()
        .filter(record -> record.epoch() > now.memory().followed().orElse(record.epoch()))
        .map(record -> "the replica turns to " + record.owner() + ", epoch " + record.epoch());
  }

  /**
   * Follows a successor that is not published yet, if its commits wait for replicas. A hook that
   * writes before the publication would otherwise wait for ever. In a handover the successor calls
   * when it has claimed the role, and its clients wait already.
   */
  private static Optional<String> successorWaits(RuleContext now) {
    boolean synchronous =
        now.failover().heartbeat().filter(heartbeat -> heartbeat.quorum() > 0).isPresent();
    return now.record()
        .filter(record -> synchronous && now.state() == ServerState.REPLICA)
        .filter(record -> isArmedHandoverToAnother(record, now) || isSlowTakeover(record, now))
        .map(record -> "the commits of " + record.owner() + " wait for this replica");
  }

  private static boolean isArmedHandoverToAnother(RoleRecord record, RuleContext now) {
    return !record.isOwnedBy(now.self())
        && RolePhase.isArmed(record)
        && RolePhase.isBeingTaken(record, record.owner().instanceId());
  }

  private static boolean isSlowTakeover(RoleRecord record, RuleContext now) {
    return RolePhase.isClaimed(record)
        && isArmedByAnother(record, now)
        && now.hasPassed(PUBLICATION, now.history().unclaimedAt());
  }

  /**
   * Begins no routine work while an offer is expected. Such work would wait for the stopping
   * primary, while clients wait for this node.
   */
  private static Optional<String> offerAhead(RuleContext now) {
    Optional<Invitation> invitation = now.publishedElsewhere().flatMap(RoleRecord::invitation);
    return when(
        invitation
                .flatMap(open -> open.acceptedBy().or(open::candidate))
                .equals(Optional.of(now.self()))
            && now.failover().heartbeat().isPresent()
            && !now.hasPassed(now.policy().failoverAfter(), now.failover().changed()),
        "handover: this node waits until the primary has stopped");
  }

  /**
   * Begins no routine work while a heartbeat is overdue. Such work would hold the node's lock,
   * which a promotion needs.
   */
  private static Optional<String> takeoverAhead(RuleContext now) {
    if (now.failover().leads() || now.failover().heartbeat().isEmpty()) {
      return Optional.empty();
    }
    Heartbeat heartbeat = now.failover().heartbeat().get();
    long changed = now.failover().changed();
    boolean late = now.hasPassed(Heartbeat.interval(heartbeat.ttl()).multipliedBy(2), changed);
    return when(
        heartbeat.candidates().contains(now.self())
            && (heartbeat.holder().isEmpty() || late)
            && !now.hasPassed(heartbeat.ttl().multipliedBy(2), changed),
        "the primary's heartbeat is missing: this node may have to take over");
  }

  /**
   * Begins no routine work while another node takes over. Such work would wait for the silent old
   * primary, while the new primary's commits may wait for this replica.
   */
  private static Optional<String> successorAhead(RuleContext now) {
    if (now.failover().leads() || now.failover().heartbeat().isEmpty()) {
      return Optional.empty();
    }
    Heartbeat heartbeat = now.failover().heartbeat().get();
    Optional<String> published =
        now.publishedElsewhere().map(record -> record.owner().instanceId());
    return when(
        now.state() == ServerState.REPLICA
            && !now.hasPassed(heartbeat.ttl(), now.failover().changed())
            && heartbeat.holder().isPresent()
            && !heartbeat.holder().equals(published)
            && !isPromotionStuck(now, heartbeat),
        "another node becomes the primary: this one follows it next");
  }

  /**
   * Whether another node's promotion takes too long to wait for. A successor that names this node
   * as a candidate never counts as stuck, because it resigns if its server crashes.
   */
  private static boolean isPromotionStuck(RuleContext now, Heartbeat heartbeat) {
    return !heartbeat.candidates().contains(now.self())
        && now.hasPassed(STUCK, now.history().unclaimedAt());
  }

  private static Optional<String> epochNotNoted(RuleContext now) {
    return when(
        now.state().isUp()
            && now.history().epoch().orElse(0) > now.server().notes().epoch().orElse(0),
        "the server follows a new epoch");
  }

  /**
   * Deletes the notes once the server is healthy. Running is not enough: an unfit replica may be
   * about to be stopped, because it cannot follow.
   */
  private static Optional<String> back(RuleContext now) {
    NodeSnapshot.Notes notes = now.server().notes();
    return when(
        now.isHealthy() && now.epochOfServer().isPresent() && (notes.demoted() || notes.stuck()),
        "the server is back");
  }

  private static Optional<String> cutOff(RuleContext now) {
    long since = later(now.history().healthyAt(), now.server().since());
    if (now.state() != ServerState.REPLICA || now.isHealthy() || !now.hasPassed(RECONNECT, since)) {
      return Optional.empty();
    }
    return now.publishedElsewhere()
        .map(record -> "the replica does not keep up with " + record.owner());
  }

  private static String idle(RuleContext now) {
    return switch (now.state()) {
      case PRIMARY, REPLICA -> IDLE;
      case STARTING -> "the server starts or stops";
      case UNRESPONSIVE -> "the server does not answer";
      case UNKNOWN -> "the state of the server is not known";
      case UNREADABLE -> "the server does not run, and its data is missing or cannot be read";
      case STOPPED, CRASHED -> down(now);
    };
  }

  private static String down(RuleContext now) {
    if (!isKilled(now)) {
      return "the server was stopped, and stays so until 'ec2cluster init'";
    }
    if (now.failover().paused()) {
      return "the server is down, and failover is paused";
    }
    return now.heals()
        ? "the server is down: the init system or a takeover goes first"
        : "the server is down: 'ec2cluster init' starts it";
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }
}
