package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.ClusterSettings.RejoinPolicy;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.failover.FailoverLoop;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NextAction;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.commands.history.HistoryRecorder;
import io.ec2cluster.internal.commands.role.Demotion;
import io.ec2cluster.internal.commands.role.RecoveryPlans;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.LastReplicas;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.PoolCheckOptions;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Carries out the actions that the rules choose. For use by one thread. */
public final class NodeActions {
  /** A reading that began so recently is as good as one that begins now. */
  private static final Duration FRESH = Duration.ofSeconds(1);

  private final ManagedEngine engine;
  private final Samples samples;
  private final TaskScheduler tasks;
  private final Optional<FailoverLoop> failover;
  private final HandoverAcceptance succession;
  private final WorkRequestWorker work;
  private final RecoveryActions recovery;
  private final AgentLog log;
  private boolean hadReplicas;

  /**
   * Creates the actions of one engine.
   *
   * @param failover empty unless failover is automatic
   */
  public NodeActions(
      ManagedEngine engine,
      Samples samples,
      TaskScheduler tasks,
      Optional<FailoverLoop> failover,
      HandoverAcceptance succession,
      WorkRequestWorker work,
      AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.tasks = tasks;
    this.failover = failover;
    this.succession = succession;
    this.work = work;
    this.recovery = new RecoveryActions(engine, samples, log);
    this.log = log;
  }

  /** Runs an action to its end. */
  public Result run(NextAction decision) {
    String reason = decision.reason();
    OptionalLong epoch = decision.memory().history().epoch();
    return switch (decision.action()) {
      case WAIT, CANCEL, FENCE -> throw new IllegalArgumentException(decision.toString());
      case DEMOTE -> demote(reason, epoch);
      case PROMOTE -> failover.orElseThrow().promote() ? Result.DONE : Result.FAILED;
      case TAKE_OFFER -> succession.run(reason);
      case WITHDRAW -> withdraw();
      case DISARM -> disarm(reason);

      case RESUME -> unlessLocked(() -> recovery.resume(reason, failover.orElseThrow()));
      case REJOIN -> unlessLocked(() -> recovery.rejoin(reason));
      case COPY -> unlessLocked(() -> recovery.copy(reason));
      case OFFER -> unlessLocked(() -> recovery.offer(reason));
      case RESIGN -> recovery.resign(reason);
      case START -> unlessLocked(() -> recovery.start(reason));
      case FOLLOW -> unlessLocked(() -> follow(decision.memory().hasNewPrimary()));
      case FOLLOW_SUCCESSOR -> unlessLocked(this::followSuccessor);
      case REPAIR -> unlessLocked(recovery::repair);
      case BRING_BACK -> unlessLocked(() -> recovery.bringBack(failover.isPresent()));
      case HAND_OVER -> work.carryOut(true);
      case RESTART -> work.carryOut(false);
      case REMEMBER ->
          done(() -> epoch.ifPresent(new StoredRoleState(engine.context())::recordEpoch));
      case FORGET -> done(new StoredRoleState(engine.context())::clearDemotion);
      case RECORD_TAKEOVER -> done(failover.orElseThrow()::recordTakeover);
      case RUN_TASK -> done(this::runTask);
    };
  }

  private static Result done(Runnable action) {
    action.run();
    return Result.DONE;
  }

  /**
   * Runs the task that is due. Without automatic failover the pool check chooses the synchronous
   * replicas, so a fallback to asynchronous commits is reported here.
   */
  private void runTask() {
    tasks.runDue();
    OperationContext context = engine.context();
    EngineNode node = engine.engine().node(context);
    SynchronousCommitPolicy commits = new SynchronousCommitPolicy(context, node);
    if (samples.isPublished() && commits.isKeptByOperations()) {
      boolean before = hadReplicas;
      hadReplicas = !new LastReplicas(context, node.port()).pool().isEmpty();
      if (before && !hadReplicas && commits.fallsBack()) {
        samples.counters().asynchronousFallbacks.incrementAndGet();
        log.warn(
            "the replica pool is empty: commits are confirmed without a replica until one is back");
      }
    }
  }

  /** Postpones an action while a command works on the node, which may leave nothing to do. */
  private Result unlessLocked(Supplier<Result> action) {
    return ActionResults.isUnlocked(engine) ? action.get() : Result.POSTPONED;
  }

  private Result demote(String reason, OptionalLong epoch) {
    log.warn(reason);
    Change<NoSettings> demotion = Demotion.of(engine.engine(), epoch);
    // A second primary must not go on for as long as a command works on its node.
    Report report =
        engine.runBecause(
            reason, ActionResults.isUnlocked(engine) ? demotion : demotion.onOtherNodes());
    if (report.outcome() == Outcome.DONE) {
      samples.counters().demotions.incrementAndGet();
      boolean rejoins = engine.context().settings().rejoin() == RejoinPolicy.AUTOMATIC;
      log.info(
          engine.id()
              + " is stopped: "
              + (rejoins
                  ? "the agent brings it back as a replica"
                  : "'ec2cluster rejoin' brings this node back as a replica"));
    }
    return ActionResults.logged("demotion", report, log);
  }

  /** Ends this primary's invitation, unless the command that has written it still runs. */
  private Result withdraw() {
    Optional<NodeLock> free = ActionResults.tryLock(engine);
    if (free.isEmpty()) {
      return Result.POSTPONED;
    }
    NodeLock lock = free.get();
    try (lock) {
      OperationContext context = engine.context();
      RoleView view = samples.readRecord(context);
      if (view.record()
          .filter(samples::isPublished)
          .filter(RolePhase.INVITING::matches)
          .isEmpty()) {
        return Result.DONE;
      }
      log.warn(
          "handover: the command that began it has died, so the agent calls it off, and "
              + "this node stays the primary");
      OptionalLong token = view.record().orElseThrow().token();
      if (!ActionResults.rewrite(context, view, token, samples)) {
        return Result.FAILED;
      }
      new HistoryRecorder(engine.module(), context)
          .addAction("call off handover", "its command has died", "this node stays the primary");
      return Result.DONE;
    }
  }

  /** Writes the record without its token, after which no watchdog is needed. */
  private Result disarm(String reason) {
    OperationContext context = engine.context();
    RoleView view = samples.readRecord(context);
    Optional<RoleRecord> armed =
        view.record().filter(record -> samples.isPublished(record) && RolePhase.isArmed(record));
    if (armed.isEmpty()) {
      return Result.DONE;
    }
    if (!ActionResults.rewrite(context, view, OptionalLong.empty(), samples)) {
      return Result.FAILED;
    }
    WriteFence.lift(WriteLeaseFile.of(context), WriteFence.Reason.DISARMED);
    log.info(reason);
    return Result.DONE;
  }

  /**
   * Makes the replica follow the primary, and runs the pool check, which brings it back into the
   * pool. With a new primary the replica is turned first: the pool check would wait for the silent
   * old primary, and so would the new primary's commits.
   */
  private Result follow(boolean newPrimary) {
    if (!newPrimary) {
      return tasks.runNow(PoolCheckOptions.OPERATION).orElseGet(this::turn);
    }
    Result turned = turn();
    return turned == Result.DONE ? tasks.runNow(PoolCheckOptions.OPERATION).orElse(turned) : turned;
  }

  private Result turn() {
    OptionalLong pid = samples.lastPid();
    return ActionResults.logged(
        "follow", engine.run(RecoveryPlans.follow(engine.engine(), freshRecord(), pid)), log);
  }

  private Optional<RoleRecord> freshRecord() {
    long now = engine.context().time().nanos();
    return samples
        .reading()
        .filter(read -> now - read.begun() < FRESH.toNanos())
        .flatMap(NodeSnapshot.Reading::record);
  }

  private Result followSuccessor() {
    Optional<String> promoted =
        samples
            .record()
            .map(claim -> Members.of(claim.owner()))
            .filter(this::awaitWriters)
            .map(Member::instanceId);
    return ActionResults.logged(
        "follow",
        engine.run(RecoveryPlans.followSuccessor(engine.engine(), freshRecord(), promoted)),
        log);
  }

  private boolean awaitWriters(Member successor) {
    OperationContext context = engine.context();
    AgentClient agent = AgentClient.of(context, engine.id(), successor);
    return Interruptible.ask(
        () -> SuccessorWatch.awaitWriters(context.time(), agent::checkWriters));
  }
}
