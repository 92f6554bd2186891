package io.ec2cluster.internal.agent;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.AgentSettings;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.host.ServiceNotice;
import io.ec2cluster.internal.agent.HealthAnswers.Health;
import io.ec2cluster.internal.agent.overview.ClusterWatch;
import io.ec2cluster.internal.agent.overview.Overview;
import io.ec2cluster.internal.failover.BootClock;
import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.internal.failover.WriteLeaseFile;
import io.ec2cluster.internal.node.OperationInputs;
import io.ec2cluster.internal.role.RoleOperations;
import io.ec2cluster.internal.write.Durations;
import io.ec2cluster.role.PoolCheckOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs {@code ec2cluster agent} until it is interrupted: it probes this node's engines, reads their
 * role records, runs their tasks and answers load balancers. Not thread-safe.
 */
public final class Agent {
  private static final Duration POOL_CHECK = Duration.ofSeconds(30);
  private static final Duration TICK = Duration.ofMillis(500);

  /** For rounds that pause themselves, or have nothing to do most of the time. */
  private static final Duration AT_ONCE = Duration.ofMillis(50);

  /**
   * The shortest pause between readings while record and engine disagree. It is not shorter because
   * all nodes share the request limit of Route 53.
   */
  private static final Duration SOONEST_READING = Duration.ofSeconds(5);

  /**
   * How long systemd should wait for the agent to stop. A change that needs longer to undo its
   * steps extends this itself.
   */
  private static final Duration LONGEST_END = Duration.ofMinutes(2);

  private final ClusterSettings settings;
  private final List<AgentPart> parts;
  private final OperationInputs surroundings;
  private final Time time;
  private final News news;
  private final ServiceNotice notice;
  private final BlockingQueue<Throwable> faults = new LinkedBlockingQueue<>();
  private final List<Worker> workers = new ArrayList<>();
  private final List<Worker> heartbeats = new ArrayList<>();
  private final List<Worker> firsts = new ArrayList<>();
  private final List<EngineWatch> watches = new ArrayList<>();
  private final List<EndPoints.Engine> engines = new ArrayList<>();
  private final List<ScheduledTask> tasks = new ArrayList<>();
  private final List<ClusterWatch> clusters = new ArrayList<>();

  /** By engine, who answers the other nodes. */
  private final Map<String, EndPoints.Peer> peers = new HashMap<>();

  /** What is left to do when the agent ends. */
  private final List<Runnable> ends = new ArrayList<>();

  /**
   * Creates an agent without starting anything.
   *
   * @param parts the engines
   * @param environment the environment variables, which show whether systemd wants to be notified
   */
  public Agent(
      ClusterSettings settings,
      List<AgentPart> parts,
      OperationInputs surroundings,
      Map<String, String> environment) {
    this.settings = settings;
    this.parts = List.copyOf(parts);
    this.surroundings = surroundings;
    this.time = surroundings.time();
    ProgressListener listener = surroundings.listener();
    this.news = new News(listener);
    this.notice = new ServiceNotice(environment, surroundings.commands(), news::say);
  }

  /**
   * The inputs for the changes of the agent's engines. Their listener passes on only steps that did
   * something.
   */
  public static OperationInputs quiet(OperationInputs surroundings) {
    return new OperationInputs(
        surroundings.time(),
        surroundings.random(),
        surroundings.commands(),
        new QuietListener(surroundings.listener()),
        surroundings.program());
  }

  /**
   * Runs until the thread is interrupted.
   *
   * @throws UsageException if there is nothing to do, a configured task does not exist, or the port
   *     is taken
   */
  public void run() throws InterruptedException {
    Set<String> known = new TreeSet<>();
    parts.forEach(part -> prepare(part, known));
    requireTasks(known);
    if (engines.isEmpty() && tasks.isEmpty()) {
      throw new UsageException(
          "the agent has nothing to do for "
              + (parts.isEmpty() ? "no engine" : parts.stream().map(AgentPart::id).toList())
              + ": expected an engine with a primary, or one with tasks; set 'engine', or name one:"
              + " 'ec2cluster agent ENGINE'");
    }
    Overview overview = new Overview(clusters, time);
    workers.add(worker("overview", TICK, overview::round));
    EndPoints endPoints =
        new EndPoints(
            engines, this::liveness, new Metrics(engines, tasks)::text, overview::page, peers);
    HttpListener listener = HttpListener.open(settings.agent().address(), endPoints);
    try (overview;
        listener) {
      news.say(
          "listening at %s; engines: %s"
              .formatted(
                  settings.agent().listen(),
                  String.join(", ", parts.stream().map(AgentPart::id).toList())));
      serve();
    }
  }

  private void prepare(AgentPart part, Set<String> known) {
    OperationContext context = part.run("agent").context();
    List<Task> all = new ArrayList<>();
    part.role()
        .ifPresent(
            engine -> {
              watch(part, engine, context);
              if (context.names().replica().isPresent()) {
                all.add(
                    Task.of(RoleOperations.POOL_CHECK, new PoolCheckOptions(false), POOL_CHECK));
              }
            });
    all.addAll(part.module().tasks(context));
    List<ScheduledTask> wanted = new ArrayList<>();
    for (Task task : all) {
      known.add(task.operation());
      Changes.get(part.operations(), task.operation());
      Duration every = settings.agent().tasks().getOrDefault(task.operation(), task.every());
      if (!every.isZero()) {
        wanted.add(scheduled(part, new Task(task.operation(), task.options(), every, task.role())));
      }
    }
    if (!wanted.isEmpty()) {
      tasks.addAll(wanted);
      List<ScheduledTask> own = ImmutableList.copyOf(wanted);
      workers.add(worker(part.id() + " tasks", TICK, () -> own.forEach(ScheduledTask::round)));
      workers.add(
          worker(
              part.id() + " outdated tasks", TICK, () -> own.forEach(ScheduledTask::endOutdated)));
    }
  }

  private void watch(AgentPart part, RoleEngine engine, OperationContext context) {
    AgentSettings agent = settings.agent();
    EngineState state =
        new EngineState(part.id(), context.cluster(), context.cloud().metadata().instanceId());
    Bounds bounds = Bounds.of(agent);
    HealthAnswers answers = new HealthAnswers(state, bounds, time);
    engines.add(new EndPoints.Engine(state, answers));
    EngineWatch watch = new EngineWatch(part, engine, state, time, news);
    watches.add(watch);
    Duration calm = agent.recordEvery(settings.cloud());
    boolean local = settings.cloud() == ClusterSettings.CloudKind.LOCAL;
    BooleanSupplier fenced =
        settings.failover() == FailoverPolicy.AUTOMATIC
            ? () -> WriteLeaseFile.of(context).hasEnded(new BootClock().nanos())
            : () -> false;
    RoleWatch role =
        new RoleWatch(
            part,
            engine,
            state,
            bounds,
            new RecordPace(calm, local ? agent.every() : SOONEST_READING),
            time,
            news,
            () -> checkPool(part),
            fenced);
    Worker looks = worker(part.id() + " look", agent.every(), watch::look);
    Worker reads =
        worker(
            part.id() + " role",
            agent.every().compareTo(TICK) < 0 ? agent.every() : TICK,
            role::round);
    clusters.add(
        new ClusterWatch(
            new ClusterWatch.Node(state.cluster(), state.self(), answers::look, answers::record),
            engine,
            () -> part.run("agent").context(),
            calm,
            time));
    switch (settings.failover()) {
      case OFF -> endFailover(part, engine, state);
      case OBSERVE -> {
        endFailover(part, engine, state);
        observe(part, engine, state, bounds);
      }
      case AUTOMATIC -> failOver(part, engine, state, bounds, role::soon, watch::look);
    }
    firsts.add(looks);
    firsts.add(reads);
    workers.add(looks);
    workers.add(reads);
  }

  private void observe(AgentPart part, RoleEngine engine, EngineState state, Bounds bounds) {
    CandidateWatch members = members(part, engine, state, bounds, Set::of);
    FailoverWatch failover =
        new FailoverWatch(part, engine, state, bounds, members, time, surroundings.random(), news);
    ends.add(failover::end);
    workers.add(
        worker(
            part.id() + " failover", Heartbeat.pause(settings.failoverAfter()), failover::round));
  }

  private void endFailover(AgentPart part, RoleEngine engine, EngineState state) {
    WriteLeaseFile lease = WriteLeaseFile.of(part.run("agent").context());
    EndedFailover ended =
        new EndedFailover(
            state,
            new QuickRoleRecord(part, engine, state, () -> {}, time, news),
            lease,
            surroundings.random());
    workers.add(worker(part.id() + " ended failover", TICK, ended::round));
  }

  private void failOver(
      AgentPart part,
      RoleEngine engine,
      EngineState state,
      Bounds bounds,
      Runnable unread,
      Runnable look) {
    Runnable changed =
        () -> {
          look.run();
          unread.run();
        };
    AutomaticFailover failover =
        new AutomaticFailover(
            part,
            engine,
            state,
            connected -> members(part, engine, state, bounds, connected),
            time,
            surroundings.random(),
            news,
            unread,
            () -> makeRoom(part),
            changed);
    HandoverWatch handovers =
        new HandoverWatch(part, engine, state, time, news, () -> makeRoom(part), look);
    peers.put(
        part.id(), new EndPoints.Peer(failover::attendance, failover::promise, handovers::wake));
    workers.add(worker(part.id() + " handover", Duration.ZERO, handovers::round));
    ends.add(failover::end);
    heartbeats.add(worker(part.id() + " failover", AT_ONCE, failover::round));
    workers.add(worker(part.id() + " primary", Duration.ofSeconds(1), failover::look));
    workers.add(worker(part.id() + " takeover", AT_ONCE, failover::promote));
  }

  private CandidateWatch members(
      AgentPart part,
      RoleEngine engine,
      EngineState state,
      Bounds bounds,
      Supplier<Set<String>> connected) {
    CandidateWatch members =
        new CandidateWatch(
            part,
            engine,
            state,
            bounds,
            settings.agent().recordEvery(settings.cloud()),
            connected,
            time);
    workers.add(worker(part.id() + " candidates", TICK, members::look));
    return members;
  }

  private void checkPool(AgentPart part) {
    tasks.stream()
        .filter(task -> task.engine().equals(part.id()))
        .filter(task -> task.id().equals(RoleOperations.POOL_CHECK))
        .forEach(ScheduledTask::soon);
  }

  private void makeRoom(AgentPart part) {
    tasks.stream().filter(task -> task.engine().equals(part.id())).forEach(ScheduledTask::makeRoom);
  }

  private ScheduledTask scheduled(AgentPart part, Task task) {
    return new ScheduledTask(
        part,
        task,
        () -> task.role().map(role -> runsAs(part, role)).orElse(true),
        time,
        surroundings.random(),
        news);
  }

  private boolean runsAs(AgentPart part, Role role) {
    return engines.stream()
        .filter(engine -> engine.state().engine().equals(part.id()))
        .anyMatch(engine -> engine.answers().look().filter(look -> look.runsAs(role)).isPresent());
  }

  private Worker worker(String name, Duration pause, Worker.Round round) {
    return new Worker(name, pause, round, time, news, faults);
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
    try {
      heartbeats.forEach(Worker::start);
      workers.forEach(Worker::start);
      for (Worker first : firsts) {
        first.awaitFirst();
      }
      notice.ready();
      notice.status("listening at " + settings.agent().listen());
      throw new IllegalStateException("the agent cannot go on", faults.take());
    } finally {
      end();
    }
  }

  /**
   * Stops the workers and waits while running changes finish cleanly. Changes limit that time
   * themselves.
   */
  private void end() {
    boolean interrupted = Thread.interrupted();
    // Another agent may follow in this process.
    notice.extendTimeout(LONGEST_END);
    workers.forEach(Worker::end);
    workers.forEach(Worker::join);
    // Last, or the write lease would run out while a change is taken back.
    heartbeats.forEach(Worker::end);
    heartbeats.forEach(Worker::join);
    ends.forEach(Runnable::run);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private Health liveness() {
    Bounds bounds = Bounds.of(settings.agent());
    return watches.stream()
        .filter(watch -> time.nanos() - watch.lastBegun() > bounds.alive().toNanos())
        .findFirst()
        .map(
            late ->
                Health.no(
                    "a look at an engine began more than "
                        + Durations.text(bounds.alive())
                        + " ago and has not ended"))
        .orElseGet(() -> Health.yes("the agent works"));
  }
}
