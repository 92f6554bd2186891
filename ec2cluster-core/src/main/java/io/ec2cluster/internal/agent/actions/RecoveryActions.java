package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.failover.FailoverLoop;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.commands.role.RecoveryPlans;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.Resignation;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.failover.TakeoverPriority;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.BaseCopyLock;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Brings this node's server back. Any obstacle is noted for {@code status}. For use by one thread.
 */
public final class RecoveryActions {
  private static final String REJOIN = "rejoin";
  private static final String OFFER = "handover";

  /** A candidate that has not taken over by then may have given a waiver, and needs an offer. */
  private static final Duration CANDIDATES_TURN = Duration.ofMinutes(1);

  private final ManagedEngine engine;
  private final Samples samples;
  private final AgentLog log;

  public RecoveryActions(ManagedEngine engine, Samples samples, AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.log = log;
  }

  /** Starts a crashed replica, or a primary that nobody has replaced. */
  Result start(String reason) {
    log.warn(reason);
    RoleRecord record = samples.record().orElseThrow();
    Result result =
        run(
            "start",
            reason,
            record.isOwnedBy(samples.self())
                ? RecoveryPlans.startPrimary(engine.engine(), record)
                : RecoveryPlans.startReplica(engine.engine(), record));
    if (result == Result.DONE) {
      samples.counters().restarts.incrementAndGet();
    }
    return result;
  }

  /** Arms failover again for a primary that does not start: see {@link Resignation}. */
  Result resign(String reason) {
    Optional<NodeLock> free = ActionResults.tryLock(engine);
    if (free.isEmpty()) {
      return Result.POSTPONED;
    }
    NodeLock lock = free.get();
    try (lock) {
      OperationContext context = engine.context();
      RoleView view = samples.readRecord(context);
      TableHeartbeatStore heartbeats = TableHeartbeatStore.of(context);
      Optional<Heartbeat> last = heartbeats.read().filter(any -> heartbeats.holdsRole());
      Optional<Resignation> writes =
          view.record()
              .filter(record -> samples.isPublished(record) && cannotServe(context))
              .flatMap(own ->
                  last.flatMap(heartbeat ->
                      Resignation.of(
                          own,
                          heartbeat,
                          new StoredRoleState(context).epoch(),
                          Nonces.fresh(context.random()))));
      if (writes.isEmpty()) {
        return Result.REFUSED;
      }
      log.warn(reason);
      boolean done =
          ActionResults.rewrite(context, view, OptionalLong.of(writes.get().token()), samples)
              && writes
                  .get()
                  .givenBack()
                  .map(next -> heartbeats.write(last.orElseThrow(), next))
                  .orElse(true);
      return done ? Result.DONE : Result.FAILED;
    }
  }

  /** Without a write lease, the boot guard starts no server whose record has a token. */
  private boolean cannotServe(OperationContext context) {
    return !WriteLeaseFile.of(context).lasts(new BootClock().nanos())
        && engine.node().probe().running() == Probe.Running.NO;
  }

  /**
   * Finishes a planned stop. If a primary does not start again, a replica gets its role: after a
   * stop in order nobody would take over automatically.
   */
  Result bringBack(boolean automatic) {
    Result result =
        ActionResults.logged(
            "planned stop",
            engine.runBecause(
                "a restart or handover was cut off",
                RoleOperations.finishPlannedStop(engine.engine())),
            log);
    if (result == Result.FAILED
        && automatic
        && !samples.failover().state().paused()
        && samples.isPublished()) {
      Report report =
          engine.runBecause(
              "the primary does not start", RecoveryPlans.handOverStopped(engine.engine()));
      log.warn(
          "the primary does not start",
          report.outcome() == Outcome.DONE
              ? report.conclusion().orElse("nothing was handed over")
              : "its handover has ended: " + report.message());
    }
    return result;
  }

  /** Offers the role to a replica that has all that the last heartbeat, or an offer, demands. */
  public Result offer(String reason) {
    log.info(OFFER, reason);
    RoleRecord record = samples.record().orElseThrow();
    StoredRoleState memory = new StoredRoleState(engine.context());
    Optional<Heartbeat> last =
        samples
            .failover()
            .state()
            .heartbeat()
            .filter(old -> !memory.hasStartedFromSnapshot(record.epoch(), old.token()));
    // A successor that has given the role back leaves this node's position in its own heartbeat.
    // Without any, a snapshot's position serves: no writes beyond the best replica's are left.
    Optional<Position> minimumPosition =
        Stream.concat(
                last.flatMap(Heartbeat::minimumPosition).stream(),
                TakeoverPriority.finalPosition(record).stream())
            .max(Comparator.naturalOrder())
            .or(() -> engine.node().savedPosition());

    if (minimumPosition.isEmpty()) {
      log.warn(
          "the cluster has no primary",
          "the agent cannot tell which replica has all writes, because no heartbeat "
              + "records this server's position: see 'ec2cluster status', and run 'ec2cluster "
              + "promote' on the most advanced replica");
      return Result.DONE;
    }
    long silent = engine.context().time().nanos() - samples.failover().state().changed();
    Set<String> candidates =
        last.filter(any -> RolePhase.isArmed(record) && RolePhase.PROMOTING.matches(record))
            .filter(heartbeat -> isOwn(heartbeat) && silent < CANDIDATES_TURN.toNanos())
            .map(Heartbeat::candidates)
            .orElse(Set.of());
    return run(
        OFFER,
        reason,
        RecoveryPlans.offer(engine.engine(), record, minimumPosition.get(), candidates));
  }

  /**
   * Whether the heartbeat lease is this node's, or was given back by this node. That happens when
   * its server crashes, even if no candidate can take over.
   */
  private boolean isOwn(Heartbeat last) {
    return last.isHeldBy(samples.self())
        || (last.holder().isEmpty()
            && samples
                .record()
                .filter(record -> RolePhase.isArmedBy(record, last.token()))
                .isPresent());
  }

  /**
   * Finishes a promotion. After a takeover the failover loop does that, because it needs no further
   * proof that the old primary is gone.
   */
  Result resume(String reason, FailoverLoop failover) {
    RoleRecord claim = samples.record().orElseThrow();
    if (RolePhase.isArmed(claim) || RolePhase.followsOffer(claim)) {
      Heartbeat last = samples.failover().state().heartbeat().orElseGet(Heartbeat::none);
      Report report = engine.run(RecoveryPlans.checkTakeover(engine.engine(), claim, last));
      Result checked = noted("interrupted promotion", report);
      if (checked != Result.DONE || !report.steps().isEmpty()) {
        return checked;
      }
    }
    log.warn(reason);
    return failover.resumes(claim)
        ? Result.DONE
        : run("promote", reason, RecoveryPlans.finishPromotion(engine.engine()));
  }

  Result rejoin(String reason) {
    log.info(reason);
    return rejoinBy(RecoveryPlans.rejoin(engine.engine(), false), reason);
  }

  Result copy(String reason) {
    log.warn(reason);
    return inTurn(() -> rejoinBy(RecoveryPlans.rejoin(engine.engine(), true), reason));
  }

  /** Gives a running replica a fresh copy, if its engine proves that nothing else helps. */
  Result repair() {
    Member primary = Members.of(samples.record().orElseThrow().owner());
    Optional<String> proof = engine.node().needsCopy(primary);
    if (proof.isEmpty()) {
      return Result.DONE;
    }
    log.warn(proof.get() + ": its data is kept aside for a fresh copy");
    return inTurn(() -> rejoinBy(RecoveryPlans.repair(engine.engine(), primary), proof.get()));
  }

  private Result rejoinBy(Change<NoSettings> change, String why) {
    // A rejoin retires the write lease before it starts the server, and may fail after that.
    StoredRoleState memory = new StoredRoleState(engine.context());
    if (!memory.isDemoted()) {
      memory.recordDemotion(why);
    }
    Result result = run(REJOIN, why, change);
    if (result == Result.DONE) {
      memory.clearDemotion();
      log.info(engine.id() + " is a replica again");
    }
    return result;
  }

  private Result inTurn(Supplier<Result> copy) {
    try (BaseCopyLock turn = new BaseCopyLock(engine.context())) {
      if (Interruptible.ask(turn::tryTake)) {
        return copy.get();
      }
    }
    log.info(REJOIN, "waiting until another node has finished copying the primary");
    return Result.POSTPONED;
  }

  private Result run(String subject, String cause, Change<NoSettings> change) {
    return noted(subject, engine.runBecause(cause, change));
  }

  private Result noted(String subject, Report report) {
    report.notes().forEach(note -> log.info(subject + ": " + note));
    Result result = ActionResults.logged(subject, report, log);
    if (result == Result.REFUSED || result == Result.FAILED) {
      engine.noteObstacle(report, log);
    }
    return result;
  }
}
