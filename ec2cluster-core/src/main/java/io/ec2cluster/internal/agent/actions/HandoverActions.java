package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.HandoverCalls;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.monitor.ServerSampler;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.failover.AgentClient;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.role.RoleOperations;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.internal.role.transfer.CandidateTask;
import io.ec2cluster.internal.role.transfer.HandoverAgent;
import io.ec2cluster.internal.role.transfer.OfferNotice;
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
  private final Time time;
  private final AgentLog log;
  private Optional<PoolMembers> pool = Optional.empty();
  private long poolRead;

  public HandoverActions(
      ManagedEngine engine,
      Samples samples,
      HandoverCalls calls,
      ServerSampler server,
      Time time,
      AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.calls = calls;
    this.server = server;
    this.time = time;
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
    if (!answer.yes() && isOffered(call.view())) {
      answer = playIfMisinformed(reason, call.view(), published).orElse(answer);
    }
    calls.end(call, answer);
    if (answer.yes() && !isOffered(call.view())) {
      readPool();
    }
    return answer.yes() ? Result.DONE : Result.FAILED;
  }

  /** The offer may differ from what the call has told. */
  private Optional<Health> playIfMisinformed(String reason, RoleView told, Runnable published) {
    try {
      return Optional.of(samples.readRecord(engine.context()))
          .filter(
              view -> view.record().isPresent() && view.record().get().isOfferedTo(samples.self()))
          .filter(view -> !view.stored().equals(told.stored()))
          .map(view -> play(reason, view, time.nanos(), published));
    } catch (EnvironmentException unread) {
      return Optional.empty();
    }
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
                new HandoverAgent(
                    pool.filter(any -> time.nanos() - poolRead < POOL_MAX_AGE.toNanos()),
                    record -> {
                      if (samples.isPublished(record)) {
                        published.run();
                        wakeReplicas();
                      }
                      samples.recordReading(Optional.of(record), time.nanos());
                      server.sample();
                    })));
    if (report.outcome() != Outcome.DONE) {
      log.warn(HANDOVER + ": not done: " + report.message());
      return Health.no("has failed: " + report.message());
    }
    if (!isOffered(view)) {
      return Health.yes(OfferNotice.ACCEPTED);
    }
    log.info(HANDOVER + ": " + report.conclusion().orElse("done"));
    return Health.yes("has done its part");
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
