package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.failover.FailoverLoop;
import io.ec2cluster.internal.agent.monitor.HandoverCalls;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.monitor.ServerSampler;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.failover.AgentClient;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.role.RoleOperations;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.internal.role.transfer.CandidateTask;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The agent's part in handovers. On the candidate it accepts the invitation and takes the offered
 * role. On either node it finishes what a killed process left. For use by one thread.
 */
public final class HandoverActions {
  private static final String HANDOVER = "handover";

  /**
   * How long the reading of an invitation serves. After a wait for the node's lock it is repeated.
   * That of an offer is not: a later answer may be an older one, and the claim is conditional.
   */
  private static final Duration FRESH = Duration.ofMillis(500);

  private static final Duration POOL_MAX_AGE = Duration.ofSeconds(30);

  private final ManagedEngine engine;
  private final Samples samples;
  private final HandoverCalls calls;
  private final ServerSampler server;
  private final Optional<FailoverLoop> lease;
  private final Time time;
  private final AgentLog log;
  private Optional<PoolMembers> pool = Optional.empty();
  private long poolRead;

  public HandoverActions(
      ManagedEngine engine,
      Samples samples,
      HandoverCalls calls,
      ServerSampler server,
      Optional<FailoverLoop> lease,
      AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.calls = calls;
    this.server = server;
    this.lease = lease;
    this.time = engine.context().time();
    this.log = log;
  }

  /** Does what the primary has called for. It hears of a promotion as soon as that is published. */
  Result answer(String reason) {
    Optional<HandoverCalls.Call> open = calls.open();
    if (open.isEmpty()) {
      return Result.DONE;
    }
    HandoverCalls.Call call = open.get();
    Runnable published = () -> calls.end(call, Health.yes("is the primary"));
    Health answer = play(reason, call.view(), call.read(), published);
    calls.end(call, answer);
    if (answer.yes() && !isOffered(call.view())) {
      readPool();
    }
    return answer.yes() ? Result.DONE : Result.FAILED;
  }

  /** Now, because clients wait for whatever the promotion has to read. */
  private void readPool() {
    try {
      OperationContext context = engine.context();
      poolRead = time.nanos();
      pool = Optional.of(PoolMembers.read(context, engine.node()));
    } catch (EnvironmentException later) {
      pool = Optional.empty();
    }
  }

  /** Takes an offer whose primary has not called, or finishes taking it. */
  Result takeOffer(String reason) {
    RoleView view = samples.readRecord(engine.context());
    return !isOffered(view) || play(reason, view, time.nanos(), () -> {}).yes()
        ? Result.DONE
        : Result.FAILED;
  }

  private Health play(String reason, RoleView view, long read, Runnable published) {
    log.info(reason);
    Runnable tell =
        () -> {
          published.run();
          wakeReplicas();
        };
    Health result = succeed(view, tell).orElseGet(() -> playByPlan(view, read, tell));
    return result.yes() ? result : Health.no("has failed: " + result.reason());
  }

  /** A command that works on this node may be taking the role itself. */
  private Optional<Health> succeed(RoleView view, Runnable published) {
    return view.record()
        .filter(record -> record.isOfferedTo(samples.self()))
        .filter(any -> ActionResults.isUnlocked(engine))
        .flatMap(any -> lease)
        .flatMap(loop -> loop.succeed(view, recentPool(), published));
  }

  /** Accepts an invitation, or takes an offer while failover is paused or not armed. */
  private Health playByPlan(RoleView view, long read, Runnable published) {
    Supplier<RoleView> fresh =
        () ->
            isOffered(view) || time.nanos() - read < FRESH.toNanos()
                ? view
                : samples.readRecord(engine.context());
    Report report =
        engine.run(
            RoleOperations.partInHandover(
                engine.engine(),
                fresh,
                recentPool(),
                record -> {
                  if (samples.isPublished(record)) {
                    published.run();
                  }
                  samples.recordReading(Optional.of(record), time.nanos());
                  server.sample();
                }));
    if (report.outcome() != Outcome.DONE) {
      log.warn(HANDOVER + ": not done: " + report.message());
      return Health.no(report.message());
    }
    if (!isOffered(view)) {
      return Health.yes(CandidateTask.ACCEPTED);
    }
    log.info(HANDOVER + ": " + report.conclusion().orElse("done"));
    return Health.yes("has done its part");
  }

  private Optional<PoolMembers> recentPool() {
    return pool.filter(any -> time.nanos() - poolRead < POOL_MAX_AGE.toNanos());
  }

  /** Commits may wait for them to follow, and the heartbeat lease would tell them seconds later. */
  private void wakeReplicas() {
    for (Member replica : pool.map(PoolMembers::others).orElse(List.of())) {
      AgentClient agent = AgentClient.of(engine.context(), engine.id(), replica);
      Thread call = new Thread(agent::wake, "wake " + replica.instanceId());
      call.setDaemon(true);
      call.start();
    }
  }

  private boolean isOffered(RoleView view) {
    return CandidateTask.of(view.record(), samples.self()) == CandidateTask.PROMOTE;
  }

  /** Ends this primary's invitation, unless the command that has written it still runs. */
  Result withdraw() {
    Optional<NodeLock> free = ActionResults.tryLock(engine);
    if (free.isEmpty()) {
      return Result.POSTPONED;
    }
    NodeLock lock = free.get();
    try (lock) {
      OperationContext context = engine.context();
      RoleView view = samples.readRecord(context);
      if (view.record().filter(samples::isPublished).flatMap(RoleRecord::invitation).isEmpty()) {
        return Result.DONE;
      }
      log.warn(HANDOVER + ": its command is gone, so the invitation is withdrawn");
      return ActionResults.rewrite(context, view, samples) ? Result.DONE : Result.FAILED;
    }
  }
}
