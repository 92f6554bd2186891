package io.ec2cluster.internal.agent.actions;

import com.google.common.base.Suppliers;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.commands.backup.RequestedBackup;
import io.ec2cluster.internal.commands.maintenance.MajorVersions;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The agent's end of requests. One thread calls {@link #round}, which reads the record, renews a
 * request while it is carried out, and keeps this member's facts up to date. Another runs actions.
 */
public final class WorkRequestWorker {
  /** The polling interval, for commands that cannot reach the agent's port to wake it. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(20);

  /** The polling interval while a request is recent, because the next one may follow. */
  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(2);

  /** Anybody may wake the agent, so the readings are limited. */
  private static final Duration MIN_INTERVAL = Duration.ofMillis(250);

  /** The time limit for the table. Other actions wait while a request is taken or answered. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RENEW_INTERVAL = Duration.ofSeconds(10);
  private static final Duration FACTS_INTERVAL = Duration.ofMinutes(5);
  private static final String SUBJECT = "request";

  private final ManagedEngine engine;
  private final Samples samples;
  private final AgentLog log;
  private final Time time;
  private final StopNote stopped;
  private final Optional<ConfigCatchUp> config;
  private final Supplier<WorkRequests> requests;

  private volatile Optional<WorkRequest> open = Optional.empty();
  private volatile Optional<WorkRequest> running = Optional.empty();
  private volatile boolean busy;

  /** An answer that is not known to be stored. */
  private Optional<WorkRequest> unsent = Optional.empty();

  private OptionalLong reportedPid = OptionalLong.empty();
  private Deadline nextReport = Deadline.NONE;

  public WorkRequestWorker(
      ManagedEngine engine, Samples samples, Optional<ConfigCatchUp> config, AgentLog log) {
    OperationContext context = engine.context();
    this.engine = engine;
    this.samples = samples;
    this.config = config;
    this.log = log;
    this.time = context.time();
    this.stopped = new StopNote(context);
    this.requests =
        Suppliers.memoize(
            () -> new WorkRequests(context, context.cloud().records().answeringWithin(TIMEOUT)));
  }

  /** Whether every request that was taken is known to be answered. */
  public synchronized boolean isIdle() {
    return running.isEmpty() && unsent.isEmpty();
  }

  /** Waits until the next round is due. */
  public void awaitNextRound() throws InterruptedException {
    time.sleep(MIN_INTERVAL);
    samples.requestWanted().await(busy || !nextReport.set() ? BUSY_INTERVAL : IDLE_INTERVAL);
  }

  public void round() throws InterruptedException {
    poll();
    if (open.filter(this::skipsRules).isPresent()) {
      DaemonThreads.start(SUBJECT, () -> carryOut(this::skipsRules));
    }
    if (samples.takeFactsWanted()) {
      nextReport = Deadline.NONE;
    }
    OptionalLong pid = samples.lastPid();
    boolean due = !pid.equals(reportedPid) || !nextReport.isAhead(time.nanos());
    if (due && samples.isMemberUp() && running.isEmpty()) {
      reportedPid = pid;
      // If the report fails, the next try comes this soon.
      nextReport = Deadline.at(time.nanos()).plus(IDLE_INTERVAL);
      var _ = MemberFacts.publish(engine.context(), engine.node());
      nextReport = Deadline.at(time.nanos()).plus(FACTS_INTERVAL);
    }
  }

  private synchronized void poll() throws InterruptedException {
    send();
    Optional<WorkRequest> last = requests.get().read();
    Instant now = time.now();
    busy = last.isPresent() && now.isBefore(last.get().expires());
    if (busy && last.filter(this::isWithoutPrimary).isPresent() && samples.isPublished()) {
      // An upgrade has just started this primary, and wakes the agent until failover is armed.
      samples.leaseWanted().raise();
    }
    Optional<WorkRequest> own =
        last.filter(request -> request.member().equals(samples.self()) && request.isLive(now));
    // An agent that is about to start again leaves a request to its successor.
    open =
        own.filter(request ->
            !request.taken() && config.stream().noneMatch(ConfigCatchUp::isAgentOutdated));
    if (own.filter(request -> !request.taken()).isPresent()) {
      samples.changed().raise();
    } else if (own.isPresent() && running.isEmpty()) {
      unsent =
          own.map(lost ->
              lost.answered(
                  Outcome.ENVIRONMENT_FAILED, "its agent was restarted meanwhile: run this again"));
      send();
    } else if (own.isPresent()) {
      WorkRequest renewed = own.get().renewed(true, now);
      if (renewed.expires().isAfter(own.get().expires().plus(RENEW_INTERVAL))) {
        boolean _ = requests.get().replace(WorkRequest::taken, renewed);
      }
    }
  }

  private void send() throws InterruptedException {
    if (unsent.isPresent()) {
      boolean _ = requests.get().replace(WorkRequest::taken, unsent.get());
      unsent = Optional.empty();
    }
  }

  /** What the rules have to know. Any thread may call this. */
  public Set<NodeSnapshot.Request> requests() {
    Set<NodeSnapshot.Request> found = EnumSet.noneOf(NodeSnapshot.Request.class);
    open.filter(request -> !skipsRules(request))
        .ifPresent(request ->
            found.add(
                isHandover(request)
                    ? NodeSnapshot.Request.HANDOVER
                    : NodeSnapshot.Request.RESTART));
    if (isStopNoted()) {
      found.add(NodeSnapshot.Request.RETURN);
    }
    return found;
  }

  private static boolean isHandover(WorkRequest request) {
    return request.kind() == WorkRequest.Kind.HANDOVER;
  }

  /**
   * Whether the request gets a thread of its own. A backup takes too long for the rules' thread.
   * The rules also begin no work while heartbeats are missing, as they are while an upgrade has
   * stopped the primary. The node's lock still applies to an upgrade.
   */
  private boolean skipsRules(WorkRequest request) {
    return request.kind() == WorkRequest.Kind.BACKUP || isWithoutPrimary(request);
  }

  private boolean isWithoutPrimary(WorkRequest request) {
    return request.kind() == WorkRequest.Kind.UPGRADE
        && MajorVersions.of(engine.engine())
            .filter(versions -> versions.isWithoutPrimary(request.argument().orElse("")))
            .isPresent();
  }

  private boolean isStopNoted() {
    try {
      return stopped.exists() && stopped.isPresent();
    } catch (EnvironmentException unreadable) {
      // The server's sampler reports the state directory, and the rules have to go on.
      return false;
    }
  }

  /** Carries the open request out, and answers it. */
  Result carryOut(boolean handover) {
    carryOut(request -> isHandover(request) == handover && !skipsRules(request));
    return Result.DONE;
  }

  private void carryOut(Predicate<WorkRequest> wanted) {
    Optional<WorkRequest> taken = Interruptible.ask(() -> take(wanted));
    if (taken.isEmpty()) {
      return;
    }
    WorkRequest request = taken.get();
    WorkRequest answer = request.answered(Outcome.INTERNAL_ERROR, "see the log of its agent");
    try {
      Report report;
      boolean locked = false;
      if (request.kind() == WorkRequest.Kind.CONFIGURE) {
        report = config.orElseThrow(WorkRequestWorker::withoutStore).tryCandidate(request);
      } else {
        OperationRun.TaskResult ran =
            engine.attemptBecause(
                "a command has asked to " + task(request.kind()),
                request.kind() == WorkRequest.Kind.BACKUP
                    ? RequestedBackup.onPrimary(engine.engine(), request)
                    : RoleOperations.requested(engine.engine(), request));
        report = ran.report();
        locked = ran.lockHolder().isPresent();
      }
      report.notes().forEach(note -> log.info(SUBJECT + ": " + note));
      answer = locked ? request.answeredAsBusy(report.message()) : request.answeredBy(report);
      if (report.outcome() == Outcome.INTERRUPTED && request.isQuestion()) {
        answer = request.renewed(false, time.now());
      } else if (report.outcome() != Outcome.DONE) {
        log.warn(SUBJECT + ": failed: " + report.message());
      }
    } catch (Ec2ClusterException refused) {
      answer = request.answered(refused.outcome(), String.valueOf(refused.getMessage()));
      log.warn(SUBJECT + ": failed: " + refused.getMessage());
    } finally {
      end(answer);
    }
  }

  private static String task(WorkRequest.Kind kind) {
    return switch (kind) {
      case CHECK -> "check the configuration";
      case REPORT -> "report the server's state";
      case RELOAD -> "reload the server's settings";
      case RESTART -> "restart the server";
      case RESTART_PENDING -> "restart the server if a setting needs that";
      case HANDOVER -> "hand over to a replica";
      case BACKUP -> "take a backup";
      case UPGRADE -> "do its part of a major upgrade";
      case CONFIGURE -> "apply a new version of the cluster's configuration";
    };
  }

  private static UsageException withoutStore() {
    return new UsageException(
        "its file has no 'cluster-config': run 'ec2cluster config move' there, then this again");
  }

  private synchronized Optional<WorkRequest> take(Predicate<WorkRequest> wanted)
      throws InterruptedException {
    if (running.isPresent()) {
      return Optional.empty();
    }
    Optional<WorkRequest> request = open.filter(wanted);
    open = Optional.empty();
    if (request.isPresent()
        && requests
            .get()
            .replace(
                stored -> !stored.taken() && stored.isLive(time.now()),
                request.get().renewed(true, time.now()))) {
      log.info(SUBJECT + ": the agent is asked to " + task(request.get().kind()));
      running = request;
    }
    return running;
  }

  /**
   * Stores the answer, even if the action was cancelled. If the write fails, the next round repeats
   * it.
   */
  private synchronized void end(WorkRequest answer) {
    running = Optional.empty();
    unsent = Optional.of(answer);
    boolean interrupted = Thread.interrupted();
    try {
      send();
    } catch (InterruptedException again) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
