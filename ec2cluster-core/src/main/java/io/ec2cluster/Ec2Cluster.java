package io.ec2cluster;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.api.Election;
import io.ec2cluster.api.Node;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.doctor.DoctorReport;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.agent.Agent;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.backup.BackedUpConfig;
import io.ec2cluster.internal.cloud.aws.client.AwsLibraries;
import io.ec2cluster.internal.cloud.metadata.MetadataFile;
import io.ec2cluster.internal.commands.backup.BackupOperations;
import io.ec2cluster.internal.commands.config.ConfigOperations;
import io.ec2cluster.internal.commands.config.ConfigQueries;
import io.ec2cluster.internal.commands.history.HistoryQuery;
import io.ec2cluster.internal.commands.history.HistoryRecorder;
import io.ec2cluster.internal.commands.lease.LeaseMovePlan;
import io.ec2cluster.internal.commands.lease.LeaseReclaimPlan;
import io.ec2cluster.internal.commands.role.ForeignServerGuard;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.commands.role.TypedNode;
import io.ec2cluster.internal.commands.stack.StackQueries;
import io.ec2cluster.internal.health.doctor.CoreInspections;
import io.ec2cluster.internal.health.doctor.EngineMethodsInspection;
import io.ec2cluster.internal.health.doctor.FailoverInspections;
import io.ec2cluster.internal.health.doctor.HealthInspection;
import io.ec2cluster.internal.health.doctor.InspectionRunner;
import io.ec2cluster.internal.health.watch.WatchedCluster;
import io.ec2cluster.internal.os.process.InteractiveProcesses;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.os.threads.Caller;
import io.ec2cluster.internal.os.threads.StoppableCall;
import io.ec2cluster.internal.plan.OperationOptions;
import io.ec2cluster.internal.plan.context.BackEnds;
import io.ec2cluster.internal.plan.context.CoordinationOperations;
import io.ec2cluster.internal.plan.context.KeptCloud;
import io.ec2cluster.internal.plan.context.OperationInputs;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.store.SharedBackEnd;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.internal.store.leader.ElectionBuilder;
import io.ec2cluster.internal.store.leader.ElectionParticipant;
import io.ec2cluster.metadata.MetadataSource;
import io.ec2cluster.role.LeaseCheckOptions;
import io.ec2cluster.role.RestoreOptions;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Service;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The entry point of the library: runs the operations of engine modules on this node.
 *
 * <pre>{@code
 * try (Ec2Cluster cluster = Ec2Cluster.builder().configuration(file).build()) {
 *   cluster.node().init().orThrow();
 * }
 * }</pre>
 *
 * <p>Thread-safe; each call is a separate operation. To cancel an operation, interrupt its thread.
 * No method ends the process and there is no static state, so one JVM can hold several clusters.
 */
public final class Ec2Cluster implements AutoCloseable {

  private final EngineCatalog catalog;
  private final ClusterSettings settings;
  private final Map<String, Record> engineSettings;
  private final Map<String, String> environment;
  private final OperationInputs inputs;
  private final SharedBackEnd cloud;
  private final Optional<Configuration> file;

  /** Empty without {@code cluster-config}. */
  private final Optional<SharedConfig> shared;

  private final Supplier<ClusterView> view = Suppliers.memoize(this::newView);

  /** What {@link #close} closes, the last one first. */
  private final Deque<Runnable> opened = new ConcurrentLinkedDeque<>();

  private boolean closed;

  private Ec2Cluster(Builder builder) {
    this.catalog =
        builder.catalog.orElseGet(() -> EngineCatalog.discover(Ec2Cluster.class.getClassLoader()));
    this.environment = builder.environment;
    this.file =
        builder.configuration.or(
            () -> builder.file.map(path -> Configuration.load(Optional.of(path), scope())));
    this.settings =
        builder
            .settings
            .or(() -> file.map(Configuration::cluster))
            .orElseThrow(() ->
                new UsageException(
                    "Ec2Cluster needs settings: give .settings(…) or .configuration(…)"));
    ImmutableMap.Builder<String, Record> sections = ImmutableMap.builder();
    file.ifPresent(read ->
        read.sections()
            .forEach(id -> sections.put(id, read.section(id, catalog.get(id).settings()))));
    this.engineSettings = sections.putAll(builder.engineSettings).buildKeepingLast();
    this.inputs =
        new OperationInputs(
            builder.time, builder.random, builder.commands(), builder.listener, builder.program);
    this.cloud = new SharedBackEnd(() -> builder.cloud.orElseGet(() -> open(builder.metadata)));
    this.shared =
        file.filter(read -> builder.settings.isEmpty() && settings.clusterConfig().isPresent())
            .filter(read -> !builder.engineSettings.containsKey(settings.engine().orElseThrow()))
            .map(this::sharing);
  }

  private SharedConfig sharing(Configuration own) {
    EngineModule engine = catalog.get(settings.engine().orElseThrow());
    if (!SharedConfig.isFor(engine)) {
      throw new UsageException(
          "cluster-config: found it with engine '%s', expected etcd, or an engine with a primary, such as postgres"
              .formatted(settings.engine().orElseThrow()));
    }
    return new SharedConfig(
        own,
        engine,
        OperationRun.contextWithoutEngine(settings, cloud, inputs),
        () -> BackedUpConfig.read(newRun(engine, "view", Optional.empty()).context()));
  }

  private Ec2Cluster(Ec2Cluster original, String engine, Map<String, Record> engineSettings) {
    this.file = original.file;
    this.shared = original.shared.filter(config -> !config.engine().id().equals(engine));
    this.catalog = original.catalog;
    this.settings = original.settings;
    this.engineSettings = engineSettings;
    this.environment = original.environment;
    this.inputs = original.inputs;
    this.cloud = original.cloud;
  }

  private ConfigurationScope scope() {
    ImmutableMap.Builder<String, Class<? extends Record>> types = ImmutableMap.builder();
    catalog.entries().forEach(entry -> types.put(entry.module().id(), entry.module().settings()));
    return ConfigurationScope.of(environment, types.buildOrThrow());
  }

  /** Starts building an {@link Ec2Cluster}. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * All operations of an engine: its own and those that core adds for role engines ({@code init},
   * {@code status}, {@code lease} …) and for engines that use coordination.
   *
   * @throws UsageException if there is no such engine
   */
  public static List<Operation<?>> operations(EngineCatalog catalog, String engine) {
    EngineModule module = catalog.get(engine);
    ImmutableList.Builder<Operation<?>> operations = ImmutableList.builder();
    if (module instanceof RoleEngine role) {
      operations
          .addAll(RoleOperations.of(role))
          .add(LeaseMovePlan.operation(role))
          .add(LeaseReclaimPlan.operation())
          .addAll(BackupOperations.of(role))
          .addAll(StackQueries.of(role));
    }
    if (SharedConfig.isFor(module)) {
      operations.addAll(ConfigOperations.declared(module));
    }
    if (module.coordinates()) {
      operations.addAll(CoordinationOperations.all());
    }
    if (module.operations().stream().noneMatch(own -> own.id().equals(HistoryQuery.OPERATION))) {
      operations.add(HistoryQuery.of(module));
    }
    return operations.addAll(module.operations()).build();
  }

  /**
   * The operations of the configured engine on this machine: that of the setting {@code engine}, or
   * the only one with a primary that has settings.
   *
   * @throws UsageException if there is no such engine
   */
  public Node node() {
    return node(
        engineId()
            .orElseThrow(() ->
                new UsageException(
                    "no engine is chosen: set 'engine', or call node(\"postgres\")")));
  }

  /**
   * The operations of an engine with a primary on this machine.
   *
   * @throws UsageException if there is no such engine
   */
  public Node node(String engine) {
    if (!(catalog.get(engine) instanceof RoleEngine role)) {
      throw new UsageException("engine '" + engine + "' has no primary, and so no such operations");
    }
    return new TypedNode(
        (operation, options, dryRun) ->
            // No command has it: a node's init system stops the server.
            operation.equals("stop")
                ? run(engine, RoleOperations.stop(role), new NoSettings(), dryRun)
                : run(engine, operation, options, dryRun),
        (operation, options) -> ask(engine, operation, options).value(),
        false);
  }

  /** The cluster as any machine sees it. Always the same object, which {@link #close} ends. */
  public ClusterView view() {
    return view.get();
  }

  private ClusterView newView() {
    Optional<RoleEngine> installed =
        engineId()
            .filter(engineSettings::containsKey)
            .flatMap(catalog::find)
            .filter(RoleEngine.class::isInstance)
            .map(RoleEngine.class::cast);
    WatchedCluster watched =
        new WatchedCluster(() -> context(installed), engineId(), installed, false);
    opened.add(watched::close);
    return watched;
  }

  /**
   * Describes this process's part in an election among the processes of this cluster.
   *
   * @param name a lower-case DNS label
   */
  public Election.Builder election(String name) {
    return new ElectionBuilder(context(Optional.empty()), name, this::start);
  }

  private void start(ElectionParticipant contender) {
    Runnable end = contender::close;
    synchronized (opened) {
      if (closed) {
        throw new IllegalStateException(
            "this Ec2Cluster is closed: build another for the election");
      }
      opened.add(end);
      contender.runInBackground(() -> opened.remove(end));
    }
  }

  private Optional<String> engineId() {
    List<String> configured =
        engineSettings.keySet().stream()
            .filter(id -> catalog.find(id).orElse(null) instanceof RoleEngine)
            .toList();
    return settings
        .engine()
        .or(() -> configured.size() == 1 ? configured.stream().findAny() : Optional.empty());
  }

  private OperationContext context(Optional<RoleEngine> engine) {
    return engine
        .map(module -> newRun(module, "status", shared.flatMap(SharedConfig::withCopy)).context())
        .orElseGet(() -> OperationRun.contextWithoutEngine(settings, cloud, inputs));
  }

  /**
   * Plans a change and runs it, unless this is a dry run. Failures are reported in the result, not
   * thrown. If the thread is interrupted, its interrupt flag is set again.
   *
   * @param options an instance of the options record that the operation declares
   * @throws UsageException if there is no such engine or change, or the options have another type
   */
  public Report run(String engine, String operation, Record options, boolean dryRun) {
    Operation<?> found = find(engine, operation);
    if (dryRun && found instanceof Service<?> service && service.dryRun().isPresent()) {
      found = service.dryRun().get();
    }
    if (!(found instanceof Change<?> change)) {
      throw notA("change", engine, operation);
    }
    EngineModule module = catalog.get(engine);
    List<String> warnings = new ArrayList<>();
    Optional<Configuration> inForce;
    try {
      inForce =
          !dryRun && shared(module).filter(config -> starts(operation, options, config)).isPresent()
              ? shared.map(config -> config.refresh(warnings::add))
              : inForce(module, operation);
    } catch (Ec2ClusterException unknown) {
      return failed(newRun(module, operation, Optional.empty()), operation, unknown, dryRun);
    }
    warnings.forEach(warning -> inputs.listener().progress(operation, warning));
    try (InteractiveProcesses sessions = new InteractiveProcesses(inputs.commands())) {
      OperationRun run = newRun(module, operation, inForce, keeping(sessions));
      return recorded(run, change(run, change, options, dryRun), options);
    }
  }

  private static Report failed(
      OperationRun run, String operation, Ec2ClusterException failure, boolean dryRun) {
    Change.Planner<NoSettings> none =
        (context, options) -> {
          throw failure;
        };
    return run.change(
        new Change<>(operation, "", NoSettings.class, none).onOtherNodes(),
        new NoSettings(),
        dryRun);
  }

  /**
   * The configuration in force: the file, with the version of the cluster's configuration that this
   * node uses. A machine that has none asks the store. Empty if no file was given.
   *
   * @throws Ec2ClusterException if the store cannot be read, or the two do not fit
   */
  public Optional<Configuration> configuration() {
    return shared.map(config -> inForce(config, SharedConfig.BRIEFLY)).or(() -> file);
  }

  /** The same for a change that the engine does not list, such as one that runs your own code. */
  public <O extends Record> Report run(String engine, Change<O> change, O options, boolean dryRun) {
    EngineModule module = catalog.get(engine);
    OperationRun run = newRun(module, change.id(), inForce(module, change.id()));
    return recorded(run, run.change(change, options, dryRun), options);
  }

  private Report recorded(OperationRun run, Report report, Record options) {
    new HistoryRecorder(run.engine().orElseThrow(), run.context())
        .addCommand(report, options, environment);
    return report;
  }

  /**
   * An engine's settings in force.
   *
   * @throws UsageException if there is no such engine, or its settings have no defaults
   */
  public <S extends Record> S engineSettings(String engine, Class<S> type) {
    EngineModule module = catalog.get(engine);
    return type.cast(settingsOf(module, inForce(module, "")));
  }

  /** A copy with other settings for an engine. It uses this one's back end, and leaves it open. */
  public Ec2Cluster withEngineSettings(String engine, Record record) {
    return new Ec2Cluster(
        this,
        engine,
        ImmutableMap.<String, Record>builder()
            .putAll(engineSettings)
            .put(engine, record)
            .buildKeepingLast());
  }

  /**
   * Runs a query.
   *
   * @throws Ec2ClusterException if the query fails
   */
  public Query.Answer ask(String engine, String operation, Record options) {
    Operation<?> found = find(engine, operation);
    if (!(found instanceof Query<?> query)) {
      throw notA("query", engine, operation);
    }
    try (InteractiveProcesses sessions = new InteractiveProcesses(inputs.commands())) {
      // A scheduled job may run as a user who has no copy, and must not depend on the store.
      EngineModule module = catalog.get(engine);
      Optional<Configuration> inForce =
          options instanceof LeaseCheckOptions check && !check.start()
              ? shared(module).flatMap(SharedConfig::quickly)
              : inForce(module, operation);
      return ask(newRun(module, operation, inForce, keeping(sessions)), query, options);
    } catch (InterruptedException interrupted) {
      throw interrupted(operation, interrupted);
    }
  }

  /**
   * Runs a service until it ends or the thread is interrupted.
   *
   * @throws Ec2ClusterException if it fails
   */
  public void serve(String engine, String operation, Record options) {
    Operation<?> found = find(engine, operation);
    if (!(found instanceof Service<?> service)) {
      throw notA("service", engine, operation);
    }
    EngineModule module = catalog.get(engine);
    try {
      OperationRun run = newRun(module, operation, inForce(module, operation));
      ScopedValue.where(SharedConfig.OF_SERVICE, shared(module))
          .call(() -> {
            serve(run, service, options);
            return run;
          });
    } catch (InterruptedException interrupted) {
      throw interrupted(operation, interrupted);
    }
  }

  /**
   * Checks everything that the operations of these engines need on this node: configuration,
   * metadata, credentials, zone, clock, programs, ports. It changes nothing, takes a few seconds at
   * most, and returns problems as findings instead of throwing them.
   *
   * @param engines the ids of the engines; core's own needs are always checked
   * @throws UsageException if there is no such engine
   * @throws InterruptedOperationException if the thread was interrupted; its interrupt flag is set
   */
  public DoctorReport doctor(List<String> engines) {
    List<EngineModule> modules = new ArrayList<>();
    modules.add(new CoreInspections(engines.stream().map(catalog::get).toList()));
    engines.forEach(engine -> modules.add(catalog.get(engine)));
    Optional<Configuration> known = shared.flatMap(SharedConfig::quickly);
    try {
      List<DoctorReport.Entry> findings =
          new ArrayList<>(
              new InspectionRunner(InspectionRunner.TIMEOUT)
                  .of(modules.stream().map(module -> inspectionsOf(module, known)).toList())
                  .findings());
      for (EngineModule module : modules) {
        if (module instanceof RoleEngine engine) {
          findings.addAll(HealthInspection.of(newRun(engine, "doctor", known).context(), engine));
        }
      }
      return DoctorReport.of(findings);
    } catch (InterruptedException interrupted) {
      throw interrupted("doctor", interrupted);
    }
  }

  private InspectionRunner.Part inspectionsOf(EngineModule module, Optional<Configuration> known) {
    Record own = module instanceof CoreInspections ? new NoSettings() : settingsOf(module, known);
    ClusterSettings core = known.map(Configuration::cluster).orElse(settings);
    return new InspectionRunner.Part(
        module.id(),
        () -> {
          OperationRun run = new OperationRun(module, "doctor", core, own, cloud, inputs);
          List<Inspection> all = new ArrayList<>(run.inspections());
          if (module instanceof RoleEngine engine) {
            all.addAll(
                new FailoverInspections(run.context(), engine, Machine.current()).inspections());
            all.addAll(EngineMethodsInspection.of(run.context(), engine));
          }
          if (SharedConfig.isFor(module)) {
            all.addAll(configOperations(module).inspections(run.context()));
          }
          return all;
        });
  }

  /**
   * Runs the agent for these engines on this node. It blocks until the thread is interrupted, or
   * returns after {@link #close}. The agent probes the engines, reads their role records, demotes a
   * primary that has lost its role record, runs periodic tasks and answers the health checks of
   * load balancers over HTTP, as {@link ClusterSettings#agent} configures. It reports to the
   * listener and to the SLF4J logger {@code io.ec2cluster.agent}.
   *
   * @param engines the ids of the engines
   * @throws UsageException if there is no such engine, the agent has nothing to do for them, or the
   *     port is taken
   * @throws InterruptedOperationException if the thread was interrupted; its interrupt flag is set
   */
  public void agent(List<String> engines) {
    StoppableCall call = new StoppableCall();
    Runnable end = call::stop;
    synchronized (opened) {
      if (closed) {
        return;
      }
      opened.add(end);
    }
    try {
      call.run(() -> runAgent(engines));
    } finally {
      opened.remove(end);
    }
  }

  private void runAgent(List<String> engines) {
    try (InteractiveProcesses commands = new InteractiveProcesses(inputs.commands())) {
      OperationInputs logging = Agent.logging(inputs, commands);
      List<EngineModule> modules = engines.stream().map(catalog::get).toList();
      Optional<SharedConfig> config =
          modules.stream().flatMap(one -> shared(one).stream()).findAny();
      Agent.runFollowing(
          settings,
          config,
          core ->
              new Agent(
                  core,
                  modules.stream().map(module -> managed(module, core, logging)).toList(),
                  inputs,
                  environment));
    } catch (InterruptedException interrupted) {
      throw interrupted("agent", interrupted);
    }
  }

  /** With {@code cluster-config} each operation has the engine's settings of the moment. */
  private ManagedEngine managed(
      EngineModule module, ClusterSettings core, OperationInputs logging) {
    List<Operation<?>> operations = operations(catalog, module.id());
    Optional<SharedConfig> config = shared(module);
    Record fixed = settingsOf(module, config.map(SharedConfig::latest));
    Supplier<Record> own =
        () -> config.isPresent() ? settingsOf(module, config.map(SharedConfig::latest)) : fixed;
    BiFunction<ClusterSettings, Record, ManagedEngine> trying =
        (tried, record) ->
            new ManagedEngine(
                module,
                operations,
                id -> new OperationRun(module, id, tried, record, cloud, logging));
    return new ManagedEngine(
        module,
        operations,
        id -> new OperationRun(module, id, core, own.get(), cloud, logging),
        config.map(found -> new ManagedEngine.Shared(found, trying)));
  }

  /**
   * Ends agents, listeners and elections, and closes the back end unless the application supplied
   * it. An engine's server goes on serving its clients, unless {@code node().stop()} has stopped
   * it.
   */
  @Override
  public void close() {
    synchronized (opened) {
      closed = true;
    }
    for (Runnable end = opened.pollLast(); end != null; end = opened.pollLast()) {
      end.run();
    }
  }

  private static <O extends Record> Report change(
      OperationRun run, Change<O> change, Record options, boolean dryRun) {
    if (!(run.engine().orElseThrow() instanceof RoleEngine engine)) {
      return run.change(change, OperationOptions.cast(change, options), dryRun);
    }
    ForeignServerGuard guard = new ForeignServerGuard(run.context(), engine);
    Report report =
        run.change(guard.around(change), OperationOptions.cast(change, options), dryRun);
    guard.conclude(report);
    return report;
  }

  private static <O extends Record> Query.Answer ask(
      OperationRun run, Query<O> query, Record options) throws InterruptedException {
    return run.ask(query, OperationOptions.cast(query, options));
  }

  private static <O extends Record> void serve(OperationRun run, Service<O> service, Record options)
      throws InterruptedException {
    run.serve(service, OperationOptions.cast(service, options));
  }

  private Operation<?> find(String engine, String operation) {
    List<Operation<?>> all = operations(catalog, engine);
    Stream<Operation<?>> ofConfiguration =
        SharedConfig.isFor(catalog.get(engine))
            ? configOperations(catalog.get(engine)).all().stream()
            : Stream.empty();
    return Stream.concat(ofConfiguration, all.stream())
        .filter(candidate -> candidate.id().equals(operation))
        .findFirst()
        .orElseThrow(() ->
            new UsageException(
                "engine '"
                    + engine
                    + "' has no operation '"
                    + operation
                    + "': there are "
                    + String.join(", ", all.stream().map(Operation::id).toList())));
  }

  private OperationRun newRun(EngineModule module, String operation, Optional<Configuration> with) {
    return newRun(module, operation, with, inputs);
  }

  private OperationRun newRun(
      EngineModule module, String operation, Optional<Configuration> with, OperationInputs given) {
    ClusterSettings core = with.map(Configuration::cluster).orElse(settings);
    return new OperationRun(module, operation, core, settingsOf(module, with), cloud, given);
  }

  /** A command that the agent runs keeps its sessions open, as the agent's own plans do. */
  private OperationInputs keeping(InteractiveProcesses sessions) {
    return Caller.find().isEmpty()
        ? inputs
        : new OperationInputs(
            inputs.time(), inputs.random(), sessions, inputs.listener(), inputs.program());
  }

  private ConfigOperations configOperations(EngineModule engine) {
    return new ConfigOperations(
        engine,
        shared.filter(config -> config.engine().id().equals(engine.id())),
        file.flatMap(Configuration::file),
        scope(),
        with -> newRun(engine, "config apply", Optional.of(with)).context());
  }

  /** The cluster's configuration, if it is this engine's. */
  private Optional<SharedConfig> shared(EngineModule module) {
    if (settings.clusterConfig().isEmpty() || !settings.engine().equals(Optional.of(module.id()))) {
      return Optional.empty();
    }
    if (shared.isEmpty()) {
      throw new UsageException(
          "cluster-config: found it with settings that were given in code, expected .configuration(…) alone: the stored keys are merged with those of a file");
    }
    return shared;
  }

  /** Whether the operation starts this node, which takes its copy of the configuration first. */
  private static boolean starts(String operation, Record options, SharedConfig config) {
    return operation.equals("init")
        || (options instanceof RestoreOptions restore
            && restore.into().isEmpty()
            && config.copy().find().isEmpty());
  }

  /** The file with the cluster's configuration; empty where the settings as given are in force. */
  private Optional<Configuration> inForce(EngineModule module, String operation) {
    if (operation.startsWith(ConfigOperations.PREFIX)) {
      return Optional.empty();
    }
    return shared(module).map(config -> inForce(config, settings.aws().retryDeadline()));
  }

  private Configuration inForce(SharedConfig config, Duration limit) {
    return config
        .withCopy()
        .orElseGet(() ->
            config.withCurrent(
                limit, () -> ConfigQueries.initial(context(Optional.empty()), config)));
  }

  private Record settingsOf(EngineModule module, Optional<Configuration> with) {
    if (with.isPresent() && settings.engine().equals(Optional.of(module.id()))) {
      return with.get().section(module.id(), module.settings());
    }
    Record given = engineSettings.get(module.id());
    if (given == null) {
      return defaults(module);
    }
    if (!module.settings().isInstance(given)) {
      throw new UsageException(
          "the settings of engine '%s' are %s, not %s"
              .formatted(module.id(), module.settings().getName(), given.getClass().getName()));
    }
    return given;
  }

  private Record defaults(EngineModule module) {
    ConfigurationScope scope =
        ConfigurationScope.of(environment, ImmutableMap.of(module.id(), module.settings()));
    return Configuration.parse("(no configuration)", "", scope)
        .section(module.id(), module.settings());
  }

  private Cloud open(Optional<MetadataSource> metadata) {
    Optional<Cloud> kept = KeptCloud.find(settings, metadata, environment, inputs);
    if (kept.isPresent()) {
      return kept.get();
    }
    Cloud own = BackEnds.open(settings, metadata, environment, inputs);
    opened.addFirst(own::close);
    return own;
  }

  private static UsageException notA(String kind, String engine, String operation) {
    return new UsageException("'" + operation + "' of engine '" + engine + "' is not a " + kind);
  }

  private static InterruptedOperationException interrupted(
      String operation, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new InterruptedOperationException("'" + operation + "' was interrupted", cause);
  }

  /** Builds an {@link Ec2Cluster}. Not thread-safe. */
  public static final class Builder {
    private final Map<String, Record> engineSettings = new LinkedHashMap<>();
    private Optional<EngineCatalog> catalog = Optional.empty();
    private Optional<ClusterSettings> settings = Optional.empty();
    private Optional<Path> file = Optional.empty();
    private Optional<Configuration> configuration = Optional.empty();
    private Optional<MetadataSource> metadata = Optional.empty();
    private Optional<Cloud> cloud = Optional.empty();
    private Optional<Commands> commands = Optional.empty();
    private ProgressListener listener = ProgressListener.none();
    private Map<String, String> environment = System.getenv();
    private List<String> program = List.of();
    private Time time = Time.system();
    private RandomGenerator random = new SecureRandom();

    private Builder() {}

    /** The engine modules; by default those that {@link java.util.ServiceLoader} finds. */
    public Builder catalog(EngineCatalog newCatalog) {
      catalog = Optional.of(newCatalog);
      return this;
    }

    /**
     * The configuration file, as the command line reads it. {@link #settings} and {@link
     * #engineSettings} replace their parts of it.
     */
    public Builder configuration(Path newFile) {
      file = Optional.of(newFile);
      configuration = Optional.empty();
      return this;
    }

    /** The same with a file that has been read already. */
    public Builder configuration(Configuration read) {
      configuration = Optional.of(read);
      return this;
    }

    /** Core's settings; required without a {@link #configuration}. */
    public Builder settings(ClusterSettings newSettings) {
      settings = Optional.of(newSettings);
      return this;
    }

    /**
     * An engine's settings, as the record type that its module declares; by default the engine's
     * defaults.
     */
    public Builder engineSettings(String engine, Record record) {
      engineSettings.put(engine, record);
      return this;
    }

    /**
     * The source of the instance metadata; by default the file that {@code EC2CLUSTER_METADATA}
     * names, else the back end's own source.
     */
    public Builder metadata(MetadataSource source) {
      metadata = Optional.of(source);
      return this;
    }

    /**
     * A back end made by the application, used instead of the one that the settings name. {@link
     * Ec2Cluster#close} does not close it.
     */
    public Builder cloud(Cloud newCloud) {
      cloud = Optional.of(newCloud);
      return this;
    }

    /** Runs external programs; by default as processes on this machine. */
    public Builder commands(Commands newCommands) {
      commands = Optional.of(newCommands);
      return this;
    }

    /** Receives progress events; by default they are discarded. */
    public Builder listener(ProgressListener newListener) {
      listener = newListener;
      return this;
    }

    /** The environment variables; by default those of this process. */
    public Builder environment(Map<String, String> variables) {
      environment = ImmutableMap.copyOf(variables);
      return this;
    }

    /** The command and arguments that start the ec2cluster command line; empty by default. */
    public Builder program(List<String> vector) {
      program = List.copyOf(vector);
      return this;
    }

    /** The clock; by default the machine's. */
    public Builder time(Time clock) {
      time = clock;
      return this;
    }

    /**
     * The source of randomness for nonces and jitter; by default a {@link SecureRandom}. Must be
     * thread-safe.
     */
    public Builder random(RandomGenerator generator) {
      random = generator;
      return this;
    }

    /**
     * Builds the instance. It sends no request and opens no back end yet.
     *
     * @throws UsageException if no settings were given, or the configuration file is wrong
     */
    public Ec2Cluster build() {
      if (metadata.isEmpty()) {
        metadata =
            MetadataFile.chosen(Optional.empty(), environment).map(file -> (MetadataSource) file);
      }
      AwsLibraries.warnOfMisfit();
      return new Ec2Cluster(this);
    }

    private Commands commands() {
      return commands.orElseGet(() -> new ProcessCommands(environment));
    }
  }
}
