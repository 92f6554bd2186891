package io.ec2cluster.internal.agent.backup;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.http.Endpoints;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.BackupSchedule;
import io.ec2cluster.internal.commands.backup.BackupOperations;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Takes the primary's backups when they are due, and brings a replica back after a restore. It has
 * a thread of its own, and a backup does not hold the node's lock.
 */
public final class BackupLoop {
  private static final Duration PRIMARY_CHECK_INTERVAL = Duration.ofMinutes(2);
  private static final Duration REPLICA_CHECK_INTERVAL = Duration.ofMinutes(5);

  /**
   * The delay after a change of role. A backup or a check takes processor time that reconnecting
   * clients and replicas need.
   */
  private static final Duration AFTER_ROLE_CHANGE = Duration.ofSeconds(5);

  private static final String FLUSH = "archive";

  private static final Duration FIRST_RETRY = Duration.ofSeconds(5);
  private static final Duration LAST_RETRY = Duration.ofMinutes(5);

  private final ManagedEngine engine;
  private final Endpoints.Engine node;
  private final AgentLog log;
  private final Time time;
  private volatile boolean outdated = true;
  private long due;
  private boolean wasPrimary;
  private long next;
  private long epoch;

  /** Whether the last run has left nothing to do. */
  private boolean settled;

  private int failures;

  public BackupLoop(ManagedEngine engine, Endpoints.Engine node, AgentLog log, Time time) {
    this.engine = engine;
    this.node = node;
    this.log = log;
    this.time = time;
    this.next = time.nanos();
  }

  /**
   * Finds out what {@code /metrics} shows, on another thread than {@link #act}, which takes long.
   */
  public void check() {
    Optional<RoleRecord> record = node.answers().record();
    boolean primary = node.answers().runsAs(Role.PRIMARY);
    if (primary != wasPrimary) {
      wasPrimary = primary;
      due = time.nanos() + AFTER_ROLE_CHANGE.toNanos();
    }
    if (!outdated && time.nanos() - due < 0) {
      return;
    }
    // The primary lists the repository only after each run of its schedule.
    Optional<BackupHealth.Findings> known =
        primary && !outdated ? node.samples().backups().found() : Optional.empty();
    outdated = false;
    due = time.nanos() + (primary ? PRIMARY_CHECK_INTERVAL : REPLICA_CHECK_INTERVAL).toNanos();
    BackupRepository.find(engine.context())
        .ifPresent(repository -> {
          node.samples().backups(BackupHealth.of(repository, record, primary, known));
          if (node.answers().runsAs(Role.REPLICA)) {
            flush(repository);
          }
        });
  }

  /** Archives the log that a former primary may still hold. */
  private void flush(BackupRepository repository) {
    try {
      Interruptible.ask(() -> {
        repository.backups().flush(repository.context().progress());
        return true;
      });
      log.clearWarning(FLUSH);
    } catch (EnvironmentException failed) {
      log.warn(FLUSH, String.valueOf(failed.getMessage()));
    }
  }

  /** Has the next {@link #check} look at the repository. */
  public void refresh() {
    outdated = true;
  }

  public void act() {
    // A replica completes a major upgrade also if the primary has died before its publication.
    Optional<RoleRecord> known =
        node.answers()
            .record()
            .filter(
                now -> RolePhase.isPublished(now) || new DataVersions(now).current().isPresent());
    if (known.isEmpty() || (known.get().epoch() == epoch && time.nanos() - next < 0)) {
      return;
    }
    RoleRecord record = known.get();
    OperationContext context = engine.context();
    if (node.samples().isPublished(record) && node.answers().runsAs(Role.PRIMARY)) {
      BackupRepository.find(context).ifPresent(repository -> backUp(record, repository));
    } else if (!record.isOwnedBy(node.samples().self())
        && BackupOperations.hasOutdatedData(context, record)) {
      run(BackupOperations.catchUp(engine.engine(), record), record, FIRST_RETRY);
    }
  }

  private void backUp(RoleRecord record, BackupRepository repository) {
    Duration every = repository.context().settings().backup().every();
    if (record.epoch() != epoch) {
      epoch = record.epoch();
      settled = false;
      failures = 0;
      next = time.nanos() + AFTER_ROLE_CHANGE.toNanos();
      return;
    }
    Duration pause = Comparators.min(LAST_RETRY, every.dividedBy(10));
    Instant wanted =
        Comparators.max(
            new BackupSchedule(repository.context()).scheduled(),
            time.now().minus(every.dividedBy(2)));
    BackupHealth health = node.samples().backups();
    if (settled
        && health.found().isPresent()
        && health.found().get().restorable()
        && health.last().filter(wanted::isBefore).isPresent()) {
      // The next check lists the repository anyway.
      next = time.nanos() + pause.toNanos();
    } else {
      run(BackupOperations.scheduled(engine.engine(), record), record, pause);
    }
    outdated = true;
  }

  private void run(Change<NoSettings> change, RoleRecord record, Duration pause) {
    Report report = engine.runBecause("it was due", change);
    report.notes().forEach(note -> log.info(change.id() + ": " + note));
    boolean done = report.outcome() == Outcome.DONE;
    if (done) {
      log.clearWarning(change.id());
    } else if (report.outcome() != Outcome.INTERRUPTED) {
      log.warn(change.id(), "not done, will be retried: " + report.message());
    }
    int earlier = record.epoch() == epoch ? failures : 0;
    failures = report.outcome() == Outcome.ENVIRONMENT_FAILED ? earlier + 1 : 0;
    Duration wait = Backoff.delay(FIRST_RETRY, LAST_RETRY, failures);
    epoch = record.epoch();
    settled = done;
    next = time.nanos() + (done ? pause : wait).toNanos();
  }
}
