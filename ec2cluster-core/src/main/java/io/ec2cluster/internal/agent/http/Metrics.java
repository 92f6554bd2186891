package io.ec2cluster.internal.agent.http;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.internal.agent.actions.TaskScheduler;
import io.ec2cluster.internal.agent.monitor.ClusterMonitor;
import io.ec2cluster.internal.agent.monitor.DiskSampler.Sample;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.os.disk.Volume;
import io.ec2cluster.internal.os.text.KebabCase;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.config.CopyState;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Probe.Running;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Writes one answer of {@code /metrics} from known data. */
final class Metrics {
  private static final String GAUGE = "gauge";
  private static final String COUNTER = "counter";
  private static final double NANOS = 1e9;
  private static final double MILLIS = 1e3;

  private final List<Endpoints.Engine> engines;
  private final List<TaskScheduler.Entry> tasks;
  private final OpenMetrics text;

  /** The text is in OpenMetrics, or else in Prometheus's older plain format. */
  Metrics(List<Endpoints.Engine> engines, List<TaskScheduler.Entry> tasks, boolean plain) {
    this.engines = engines;
    this.tasks = tasks;
    this.text = new OpenMetrics(plain);
  }

  String text() {
    health();
    state();
    record();
    failover();
    configuration();
    backups();
    disks();
    taskFamilies();
    return text.end();
  }

  private void health() {
    Map<Endpoints.Engine, ClusterMonitor.View> views =
        Maps.toMap(engines, engine -> engine.outside().cluster().scrape());
    String name = "ec2cluster_check_failing";
    text.family(name, GAUGE, "Whether a health check of the cluster fails.");
    views.forEach((engine, view) ->
        checks(engine, view)
            .forEach((labels, failing) -> text.sample(name, labels, flag(failing))));
    gauge(
        "ec2cluster_checks_age_seconds",
        "How long ago the health checks were made.",
        engine ->
            Optional.ofNullable(views.get(engine))
                .filter(view -> view.outdated().isPresent())
                .map(view -> seconds(view.age())));
  }

  /**
   * A check is 0 only by a current view. One that has failed stays 1 until a later view has it
   * pass, so that its alarm does not start again.
   */
  private static Map<Map<String, String>, Boolean> checks(
      Endpoints.Engine engine, ClusterMonitor.View view) {
    boolean current = view.current().isPresent();
    Map<Map<String, String>, Boolean> series = new LinkedHashMap<>();
    for (HealthCheck check :
        current ? List.of(HealthCheck.values()) : List.of(HealthCheck.STATE_UNKNOWN)) {
      series.put(checkLabels(engine, check.id(), check.severity()), !current);
    }
    view.outdated().stream()
        .flatMap(seen -> seen.status().report().findings().stream())
        .forEach(one -> series.put(checkLabels(engine, one.check(), one.severity()), true));
    return series;
  }

  private static Map<String, String> checkLabels(
      Endpoints.Engine engine, String check, HealthCheck.Severity severity) {
    return ImmutableMap.<String, String>builder()
        .putAll(labels(engine))
        .put("check", check)
        .put("severity", KebabCase.ofConstant(severity))
        .buildOrThrow();
  }

  private void state() {
    gauge(
        "ec2cluster_engine_up",
        "Whether the engine runs and answers.",
        engine ->
            engine
                .answers()
                .serverStatus()
                .map(status -> flag(status.probe().running() == Running.YES)));
    gauge(
        "ec2cluster_engine_primary",
        "Whether the engine runs as the primary.",
        engine ->
            engine
                .answers()
                .serverStatus()
                .map(serverStatus -> flag(serverStatus.runsAs(Role.PRIMARY))));
    gauge(
        "ec2cluster_engine_replica",
        "Whether the engine runs as a replica.",
        engine -> engine.answers().serverStatus().map(seen -> flag(seen.runsAs(Role.REPLICA))));
    gauge(
        "ec2cluster_serves_writers",
        "Whether /primary answers 200.",
        engine -> Optional.of(flag(engine.answers().primary().yes())));
    gauge(
        "ec2cluster_serves_readers",
        "Whether /replica answers 200.",
        engine -> Optional.of(flag(engine.answers().replica(OptionalLong.empty()).yes())));
    gauge(
        "ec2cluster_replication_lag_bytes",
        "How far the replica is behind its primary, where it is known.",
        engine -> engine.answers().serverStatus().flatMap(Metrics::lag));
    gauge(
        "ec2cluster_engine_look_duration_seconds",
        "How long the last probe of the engine took.",
        engine -> engine.samples().seen().map(seen -> seconds(seen.took())));
  }

  private void record() {
    gauge(
        "ec2cluster_role_record_owned",
        "Whether the role record names this node as the published primary.",
        engine ->
            engine.answers().record().map(record -> flag(engine.samples().isPublished(record))));
    gauge(
        "ec2cluster_role_record_epoch",
        "The epoch of the role record.",
        engine -> engine.answers().record().map(RoleRecord::epoch).map(String::valueOf));
    gauge(
        "ec2cluster_role_record_age_seconds",
        "How long ago the role record was read.",
        engine -> engine.answers().recordAge().map(Metrics::seconds));
    outcomes(
        "ec2cluster_role_record_readings",
        "Readings of the role record, by how they ended.",
        counters -> counters.readings,
        counters -> counters.failedReadings);
    counter(
        "ec2cluster_demotions",
        "How often a primary was stopped because its role moved on.",
        counters -> counters.demotions);
  }

  private void failover() {
    gauge(
        "ec2cluster_failover_candidates",
        "How many nodes may take over automatically from this primary.",
        engine ->
            Optional.of(engine.samples().failover().state())
                .filter(NodeSnapshot.Lease::leads)
                .map(failover -> Integer.toString(failover.confirmedCandidates())));
    gauge(
        "ec2cluster_write_lease_seconds",
        "How long this primary may accept writes without another heartbeat.",
        engine -> engine.answers().writeLease().map(Metrics::seconds));
    outcomes(
        "ec2cluster_heartbeats",
        "Writes of the heartbeat lease, by how they ended.",
        counters -> counters.heartbeats,
        counters -> counters.failedHeartbeats);
    counter(
        "ec2cluster_takeovers",
        "How often this node has taken over from a dead primary.",
        counters -> counters.takeovers);
    counter(
        "ec2cluster_restarts",
        "How often the agent has started a server that had crashed or was fenced.",
        counters -> counters.restarts);
    counter(
        "ec2cluster_asynchronous_fallbacks",
        "How often this primary began to confirm commits without a replica.",
        counters -> counters.asynchronousFallbacks);
  }

  private void configuration() {
    gauge(
        "ec2cluster_config_version",
        "The version of the cluster's configuration that the server was given last.",
        engine -> engine.samples().config().flatMap(CopyState::running).map(String::valueOf));
    gauge(
        "ec2cluster_config_outdated",
        "Whether the node has missed the current version, or cannot take it.",
        engine ->
            engine
                .samples()
                .config()
                .map(state -> flag(state.behind() || state.failure().isPresent())));
  }

  private void backups() {
    gauge(
        "ec2cluster_backup_last_timestamp_seconds",
        "When the newest backup ended.",
        engine ->
            engine.samples().backups().last().map(last -> Long.toString(last.getEpochSecond())));
    gauge(
        "ec2cluster_backup_interval_seconds",
        "How often a backup is due, where backups are on.",
        engine -> engine.samples().backups().interval().map(Metrics::seconds));
    gauge(
        "ec2cluster_backup_verified_timestamp_seconds",
        "When a trial restore last worked.",
        engine ->
            engine
                .samples()
                .backups()
                .verified()
                .map(last -> Long.toString(last.getEpochSecond())));
    gauge(
        "ec2cluster_backup_unsound",
        "Whether the backups are damaged, end in a gap, have another writer, or are overdue for a trial restore.",
        engine -> engine.samples().backups().found().map(found -> flag(!found.faults().isEmpty())));
    gauge(
        "ec2cluster_archive_failing",
        "Whether this primary's log does not reach the backups.",
        engine -> Optional.of(flag(engine.samples().backups().archiveFails())));
  }

  private void disks() {
    gauge(
        "ec2cluster_writes_failing",
        "Whether this primary cannot write, although it runs.",
        engine -> engine.answers().disks().map(sample -> flag(sample.refusesWrites())));
    volumes(
        "ec2cluster_disk_free_bytes",
        "The room that is left on a disk, without what is reserved for root.",
        volume -> Optional.of(Long.toString(volume.freeBytes())));
    volumes(
        "ec2cluster_disk_size_bytes",
        "What is used and what is left of a disk.",
        volume -> Optional.of(Long.toString(volume.sizeBytes())));
    volumes(
        "ec2cluster_disk_free_inodes",
        "How many more files a disk can hold.",
        volume -> volume.inodes().map(inodes -> Long.toString(inodes.free())));
    volumes(
        "ec2cluster_disk_low",
        "Whether a disk is nearly full.",
        volume -> Optional.of(flag(volume.isLow())));
    volumes(
        "ec2cluster_disk_unwritable",
        "Whether a disk is full or read-only.",
        volume -> Optional.of(flag(volume.isUnwritable())));
  }

  private void volumes(String name, String help, Function<Volume, Optional<String>> value) {
    text.family(name, GAUGE, help);
    for (Endpoints.Engine engine : engines) {
      for (Volume volume : engine.answers().disks().map(Sample::volumes).orElse(List.of())) {
        value
            .apply(volume)
            .ifPresent(known -> text.sample(name, with(engine, "path", volume.path()), known));
      }
    }
  }

  private void counter(String name, String help, Function<Samples.Counters, AtomicLong> count) {
    text.family(name, COUNTER, help);
    for (Endpoints.Engine engine : engines) {
      text.sample(name + "_total", labels(engine), "" + count.apply(engine.samples().counters()));
    }
  }

  private void taskFamilies() {
    String runs = "ec2cluster_task_runs";
    text.family(runs, COUNTER, "Runs of tasks, by how they ended.");
    for (TaskScheduler.Entry task : tasks) {
      text.sample(runs + "_total", of(task, "done"), "" + task.done());
      text.sample(runs + "_total", of(task, "failed"), "" + task.failed());
    }
    String last = "ec2cluster_task_last_done_timestamp_seconds";
    text.family(last, GAUGE, "When a task was done last.");
    for (TaskScheduler.Entry task : tasks) {
      task.lastDone()
          .ifPresent(moment ->
              text.sample(
                  last,
                  ImmutableMap.of("engine", task.engine(), "task", task.id()),
                  number(moment.toEpochMilli() / MILLIS)));
    }
  }

  private void outcomes(
      String name,
      String help,
      Function<Samples.Counters, AtomicLong> done,
      Function<Samples.Counters, AtomicLong> failed) {
    text.family(name, COUNTER, help);
    for (Endpoints.Engine engine : engines) {
      Samples.Counters counters = engine.samples().counters();
      text.sample(name + "_total", with(engine, "outcome", "done"), "" + done.apply(counters));
      text.sample(name + "_total", with(engine, "outcome", "failed"), "" + failed.apply(counters));
    }
  }

  private void gauge(String name, String help, Function<Endpoints.Engine, Optional<String>> value) {
    text.family(name, GAUGE, help);
    for (Endpoints.Engine engine : engines) {
      value.apply(engine).ifPresent(known -> text.sample(name, labels(engine), known));
    }
  }

  private static Map<String, String> labels(Endpoints.Engine engine) {
    return ImmutableMap.of(
        "engine", engine.samples().engine(), "cluster", engine.samples().cluster());
  }

  private static Map<String, String> with(Endpoints.Engine engine, String label, String value) {
    return ImmutableMap.<String, String>builder()
        .putAll(labels(engine))
        .put(label, value)
        .buildOrThrow();
  }

  private static Map<String, String> of(TaskScheduler.Entry task, String outcome) {
    return ImmutableMap.of("engine", task.engine(), "task", task.id(), "outcome", outcome);
  }

  private static Optional<String> lag(ServerStatus status) {
    OptionalLong lag = status.probe().lagBytes();
    return lag.isPresent() ? Optional.of(Long.toString(lag.getAsLong())) : Optional.empty();
  }

  private static String seconds(Duration duration) {
    return number(duration.toNanos() / NANOS);
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.3f", value);
  }

  private static String flag(boolean yes) {
    return yes ? "1" : "0";
  }
}
