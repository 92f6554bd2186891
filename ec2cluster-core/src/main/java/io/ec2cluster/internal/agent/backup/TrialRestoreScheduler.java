package io.ec2cluster.internal.agent.backup;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.http.Endpoints;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.TrialRestore;
import io.ec2cluster.internal.commands.backup.BackupOperations;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Makes trial restores when they are due: on a replica, or on a primary that has none. One that is
 * under way is ended as soon as the role begins to move.
 */
public final class TrialRestoreScheduler {
  private static final String SUBJECT = "backup verify";
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 200;

  private final ManagedEngine engine;
  private final Endpoints.Engine node;
  private final AgentLog log;
  private final Time time;
  private final Runnable ended;
  private long next;
  private boolean cleanedUp;

  public TrialRestoreScheduler(
      ManagedEngine engine, Endpoints.Engine node, AgentLog log, Time time, Runnable ended) {
    this.engine = engine;
    this.node = node;
    this.log = log;
    this.time = time;
    this.ended = ended;
    this.next = time.nanos();
  }

  public void act() throws InterruptedException {
    BackupHealth health = node.samples().backups();
    if (!cleanedUp && health.found().isPresent()) {
      cleanedUp = true;
      cleanUp();
    }
    Optional<Long> epoch = publishedEpoch();
    Optional<Instant> due = health.found().flatMap(BackupHealth.Findings::trialDue);
    boolean isDue = due.isPresent() && time.now().isAfter(due.get());
    if (time.nanos() - next < 0 || epoch.isEmpty() || !isDue) {
      return;
    }
    Duration interval = health.settings().verifyEvery().orElse(LONGEST_PAUSE);
    next = time.nanos() + Comparators.min(LONGEST_PAUSE, interval).toNanos();
    if (node.answers().runsAs(Role.REPLICA) || (node.answers().runsAs(Role.PRIMARY) && isAlone())) {
      runWhile(epoch);
      ended.run();
    }
  }

  /** Removes what an earlier trial has left, because its server outlives a killed agent. */
  private void cleanUp() throws InterruptedException {
    try {
      new TrialRestore(BackupRepository.of(engine.engine(), engine.context())).cleanUp();
    } catch (RefusedException | EnvironmentException later) {
      log.info(
          SUBJECT
              + ": the files of an earlier trial restore stay until the next one: "
              + later.getMessage());
    }
  }

  private Optional<Long> publishedEpoch() {
    return node.answers().record().filter(RolePhase::isPublished).map(RoleRecord::epoch);
  }

  private boolean isAlone() {
    return PoolMembers.read(engine.context(), engine.node()).others().isEmpty();
  }

  private void runWhile(Optional<Long> epoch) {
    Thread trial = new Thread(this::run, engine.id() + " trial restore");
    trial.start();
    try {
      while (trial.isAlive() && publishedEpoch().equals(epoch)) {
        trial.join(POLL_MILLIS);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } finally {
      trial.interrupt();
      Uninterruptibles.joinUninterruptibly(trial);
    }
  }

  private void run() {
    Report report = engine.run(BackupOperations.scheduledTrial(engine.engine()));
    report.notes().forEach(note -> log.info(SUBJECT + ": " + note));
    if (report.outcome() == Outcome.DONE) {
      log.clearWarning(SUBJECT);
    } else if (report.outcome() == Outcome.INTERRUPTED) {
      log.info(SUBJECT + ": the trial restore was interrupted, and will be repeated later");
    } else {
      log.warn(SUBJECT, report.message());
    }
  }
}
