package io.ec2cluster.internal.agent;

import com.google.common.io.Closer;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.agent.actions.TaskScheduler;
import io.ec2cluster.internal.agent.backup.BackupLoop;
import io.ec2cluster.internal.agent.backup.ConfigBackupLoop;
import io.ec2cluster.internal.agent.backup.TrialRestoreScheduler;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.common.WakeUpSignal;
import io.ec2cluster.internal.agent.common.Worker;
import io.ec2cluster.internal.agent.http.Endpoints;
import io.ec2cluster.internal.agent.http.HttpListener;
import io.ec2cluster.internal.agent.monitor.SampleMaxAges;
import io.ec2cluster.internal.agent.overview.OverviewPage;
import io.ec2cluster.internal.commands.role.ForeignServerGuard;
import io.ec2cluster.internal.health.watch.WatchedCluster;
import io.ec2cluster.internal.os.host.ServiceNotice;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.plan.context.OperationInputs;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs {@code ec2cluster agent} until it is interrupted: it manages this node's engines, runs their
 * tasks and answers load balancers. Not thread-safe.
 */
public final class Agent {
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration OUTDATED_INTERVAL = Duration.ofSeconds(1);
  private static final Duration IDLE = Duration.ofMinutes(1);
  private static final Duration BACKUP_TICK = Duration.ofSeconds(2);

  /**
   * How long systemd should wait for the agent to stop. A change that needs longer to undo its
   * steps extends this itself.
   */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

  private final ClusterSettings settings;
  private final List<ManagedEngine> parts;
  private final Time time;
  private final AgentLog log;
  private final ServiceNotice notice;
  private final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
  private final WakeUpSignal attention = new WakeUpSignal();
  private final List<RoleAgent> roles = new ArrayList<>();
  private final List<TaskScheduler> schedules = new ArrayList<>();
  private final List<Worker.Loop> loops = new ArrayList<>();

  /**
   * Creates an agent without starting anything.
   *
   * @param parts the engines
   * @param environment the environment variables, which show whether systemd wants to be notified
   */
  public Agent(
      ClusterSettings settings,
      List<ManagedEngine> parts,
      OperationInputs inputs,
      Map<String, String> environment) {
    this.settings = settings;
    this.parts = List.copyOf(parts);
    this.time = inputs.time();
    this.log = new AgentLog(inputs.listener());
    this.notice = new ServiceNotice(environment, inputs.commands(), log::warn);
  }

  /** The inputs for the changes of the agent's engines, whose steps go to the agent's log. */
  public static OperationInputs logging(OperationInputs inputs, Commands commands) {
    return new OperationInputs(
        inputs.time(),
        inputs.random(),
        commands,
        new AgentLog(inputs.listener()).steps(),
        inputs.program());
  }

  /**
   * Runs one agent after the other, as the cluster's configuration changes the agent's own
   * settings. If one does not start with them, the one before goes on.
   */
  public static void runFollowing(
      ClusterSettings own, Optional<SharedConfig> shared, Function<ClusterSettings, Agent> agents)
      throws InterruptedException {
    if (shared.isEmpty()) {
      agents.apply(own).run();
      return;
    }
    SharedConfig config = shared.get();
    ClusterSettings working = config.withCopy().orElseGet(() -> config.refresh(_ -> {})).cluster();
    agents.apply(working).run();
    while (true) {
      ClusterSettings next = config.latest().cluster();
      try {
        agents.apply(next).run();
        working = next;
      } catch (UsageException wrong) {
        config.reject(next, "the agent does not start with it: " + wrong.getMessage());
        agents.apply(working).run();
      }
    }
  }

  /**
   * Runs until the thread is interrupted. Returns if the cluster's configuration has other settings
   * for the agent itself.
   *
   * @throws UsageException if there is nothing to do, a configured task does not exist, or the port
   *     is taken
   */
  private void run() throws InterruptedException {
    Set<String> known = new TreeSet<>();
    parts.forEach(engine -> prepare(engine, known));
    requireTasks(known);
    List<TaskScheduler.Entry> tasks =
        schedules.stream().flatMap(schedule -> schedule.entries().stream()).toList();
    if (roles.isEmpty() && tasks.isEmpty()) {
      throw new UsageException(
          "the agent has nothing to do for "
              + (parts.isEmpty() ? "no engine" : parts.stream().map(ManagedEngine::id).toList())
              + ": expected an engine with a primary, or one with tasks; set 'engine', or name one:"
              + " 'ec2cluster agent ENGINE'");
    }
    OverviewPage overview = new OverviewPage(roles.stream().map(RoleAgent::cluster).toList(), time);
    loops.add(new Worker.Loop("overview", overview::round, overview::awaitNextRound));
    Endpoints endPoints =
        new Endpoints(
            roles.stream().map(RoleAgent::endPoints).toList(),
            tasks,
            this::liveness,
            overview::page);
    HttpListener listener = HttpListener.open(settings.agent().address(), endPoints);
    Closer services = Closer.create();
    try (listener;
        services) {
      parts.forEach(managed -> serveClients(managed, services));
      parts.forEach(managed -> mirror(managed, services));
      log.started(
          "listening at %s; engines: %s"
              .formatted(
                  settings.agent().listen(),
                  String.join(", ", parts.stream().map(ManagedEngine::id).toList())));
      serve();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private void mirror(ManagedEngine engine, Closer services) {
    if (engine.module() instanceof RoleEngine) {
      DnsMirrorLoop mirror = new DnsMirrorLoop(engine.context(), log);
      services.register(mirror::end);
      loops.add(new Worker.Loop(engine.id() + " mirror", mirror::round, mirror::awaitNextRound));
    }
  }

  private void serveClients(ManagedEngine engine, Closer services) {
    OperationContext context = engine.context();
    WatchedCluster view =
        new WatchedCluster(
            engine::context,
            Optional.of(engine.id()),
            Optional.of(engine.module())
                .filter(RoleEngine.class::isInstance)
                .map(any -> engine.engine()),
            true);
    services.register(view::close);
    engine
        .module()
        .serveClients(context, view)
        .ifPresent(service -> services.register(() -> close(engine, service)));
  }

  private void close(ManagedEngine engine, AutoCloseable service) {
    try {
      service.close();
    } catch (Exception failed) {
      log.warn(engine.id() + ": its service for clients did not end in order: " + failed);
    }
  }

  private void prepare(ManagedEngine engine, Set<String> known) {
    OperationContext context = engine.context();
    List<Task> wanted = new ArrayList<>();
    for (Task task : TaskScheduler.defaults(engine, context)) {
      known.add(engine.change(task.operation()).id());
      Duration every = settings.agent().tasks().getOrDefault(task.operation(), task.every());
      if (!every.isZero()) {
        wanted.add(new Task(task.operation(), task.options(), every, task.role()));
      }
    }
    if (engine.module() instanceof RoleEngine) {
      new ForeignServerGuard(context, engine.engine()).admitAgent();
      RoleAgent role = new RoleAgent(engine, wanted, log, attention::raise);
      roles.add(role);
      schedules.add(role.tasks());
      loops.addAll(role.actors());
      StrandedClientsLoop clients = new StrandedClientsLoop(engine, role.samples(), log, time);
      loops.add(new Worker.Loop(engine.id() + " clients", clients::round, clients::awaitNextRound));
      if (settings.failover() == ClusterSettings.FailoverPolicy.AUTOMATIC) {
        role.endPoints().outside().topology().reportTable(RoleStorage.of(context).use());
      }
      if (settings.backup().to().isPresent()) {
        BackupLoop backups = new BackupLoop(engine, role.endPoints(), log, time);
        loops.add(
            new Worker.Loop(engine.id() + " backups", backups::act, () -> time.sleep(BACKUP_TICK)));
        loops.add(
            new Worker.Loop(
                engine.id() + " repository", backups::check, () -> time.sleep(BACKUP_TICK)));
        if (settings.clusterConfig().isPresent()) {
          ConfigBackupLoop config = new ConfigBackupLoop(engine, role.endPoints(), log, time);
          loops.add(
              new Worker.Loop(
                  engine.id() + " config backup", config::act, () -> time.sleep(BACKUP_TICK)));
        }
        if (settings.backup().verifyEvery().isPresent()) {
          TrialRestoreScheduler trials =
              new TrialRestoreScheduler(engine, role.endPoints(), log, time, backups::refresh);
          loops.add(
              new Worker.Loop(engine.id() + " trials", trials::act, () -> time.sleep(BACKUP_TICK)));
        }
      }
    } else if (!wanted.isEmpty()) {
      TaskScheduler schedule =
          new TaskScheduler(engine, wanted, any -> false, time, context.random(), log);
      schedules.add(schedule);
      loops.add(new Worker.Loop(engine.id() + " tasks", schedule::runDue, () -> time.sleep(TICK)));
    }
  }

  private void requireTasks(Set<String> known) {
    for (String named : settings.agent().tasks().keySet()) {
      if (!known.contains(named)) {
        throw new UsageException(
            "agent.tasks: there is no task '"
                + named
                + "'; there "
                + (known.isEmpty() ? "is none" : "are: " + String.join(", ", known)));
      }
    }
  }

  private void serve() throws InterruptedException {
    List<Worker> heartbeats = start(roles.stream().flatMap(role -> role.heartbeats().stream()));
    List<Worker> samplers = start(roles.stream().flatMap(role -> role.samplers().stream()));
    List<Worker> workers =
        Stream.concat(samplers.stream(), start(loops.stream()).stream()).toList();
    try {
      for (Worker sampler : samplers) {
        sampler.awaitFirst();
      }
      notice.ready();
      notice.status("listening at " + settings.agent().listen());
      while (roles.stream().noneMatch(RoleAgent::isOutdated)) {
        var _ =
            attention.await(
                roles.stream().anyMatch(RoleAgent::hasNewSettings) ? OUTDATED_INTERVAL : IDLE);
        Throwable fault = faults.poll();
        if (fault != null) {
          throw new IllegalStateException("the agent cannot go on", fault);
        }
      }
      log.info("the cluster's configuration has changed: the agent starts again with it");
    } finally {
      end(workers, heartbeats);
    }
  }

  private void fail(Throwable fault) {
    faults.add(fault);
    attention.raise();
  }

  private List<Worker> start(Stream<Worker.Loop> all) {
    List<Worker> workers = all.map(loop -> new Worker(loop, log, this::fail)).toList();
    workers.forEach(Worker::start);
    return workers;
  }

  /**
   * Stops the workers and waits while running changes finish cleanly. Changes limit that time
   * themselves.
   */
  private void end(List<Worker> workers, List<Worker> heartbeats) {
    boolean interrupted = Thread.interrupted();
    // Another agent may follow in this process.
    notice.extendTimeout(STOP_TIMEOUT);
    workers.forEach(Worker::end);
    workers.forEach(Worker::join);
    // Heartbeats end last, or the write lease would run out while a change is taken back.
    heartbeats.forEach(Worker::end);
    heartbeats.forEach(Worker::join);
    roles.forEach(RoleAgent::end);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private Health liveness() {
    Duration bound = SampleMaxAges.of(settings.agent()).alive();
    return roles.stream().anyMatch(role -> time.nanos() - role.lastProbe() > bound.toNanos())
        ? Health.no(
            "a probe of an engine began more than "
                + Durations.text(bound)
                + " ago and has not ended")
        : Health.yes("the agent works");
  }
}
