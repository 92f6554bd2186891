package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.RoleLease;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.store.ZoneStore;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaseCheckOptions;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.role.StatusOptions;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.Fencing;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.StepContext;
import io.ec2cluster.testing.FakeHostedZone;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Nodes i-1, i-2, … with engines in memory, over one zone; every operation through the facade. */
final class MemoryCluster {
  static final DnsName PRIMARY = DnsName.of("primary.maindb.example.com");
  static final DnsName REPLICA = DnsName.of("replica.maindb.example.com");

  final FakeHostedZone zone = FakeHostedZone.of("example.com");
  Consumer<ChangeBatch> beforeBatch = batch -> {};
  final FakeTime time = new FakeTime();
  final Map<String, OwnerLife> lives = new HashMap<>();
  final Set<String> marked = new TreeSet<>();

  private final Map<String, String> known = new HashMap<>();

  /** The members that the back end knows. */
  Supplier<Map<String, String>> members = () -> known;

  boolean fences;
  CloudKind kind = CloudKind.LOCAL;

  /** The cluster that the next commands name. */
  String named = "maindb";

  Optional<String> replicaName = Optional.of("replica.{{cluster}}.example.com");

  /** Further lines of a configuration file. Without any, the nodes get their settings in code. */
  String configured = "";

  ProgressListener listener = ProgressListener.none();
  private final Map<String, MemoryEngine> engines = new HashMap<>();
  private final Path state;

  MemoryCluster(Path state, int nodes) {
    this.state = state;
    for (int node = 1; node <= nodes; node++) {
      engines.put(id(node), new MemoryEngine());
    }
    engines.values().forEach(engine -> engine.others = engines);
  }

  /** All nodes have run init: the first is the primary, the others its replicas. */
  static MemoryCluster running(Path state, int nodes) {
    MemoryCluster cluster = new MemoryCluster(state, nodes);
    for (int node = 1; node <= nodes; node++) {
      Report report = cluster.run(node, "init", InitOptions.defaults());
      assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
      cluster.known.put(id(node), "10.0.0." + node);
      cluster.engine(node).acts.clear();
    }
    return cluster;
  }

  static String id(int node) {
    return "i-" + node;
  }

  MemoryEngine engine(int node) {
    return engine(id(node));
  }

  private MemoryEngine engine(String id) {
    return Optional.ofNullable(engines.get(id)).orElseThrow();
  }

  /** The node's instance is gone, and the back end says so. */
  void terminate(int node) {
    engine(node).running = Optional.empty();
    lives.put(id(node), OwnerLife.DEAD);
  }

  /** A primary has stopped in order and offers its role, without anybody who waits for it. */
  void offer(int node, String to, String position) {
    engine(node).running = Optional.empty();
    RoleTransfer transfer = transfer(node);
    Handover offer = new Handover(position, to, time.now().plusSeconds(60));
    write(() -> transfer.offer(transfer.observe(), offer));
  }

  /** A primary that runs asks who is there to take its role. */
  void invite(int node, Optional<String> to) {
    RoleTransfer transfer = transfer(node);
    write(() -> transfer.invite(transfer.observe(), to));
  }

  /** A replica is there to take the role, and may be gone a moment later. */
  void accept(int node) {
    RoleTransfer transfer = transfer(node);
    transfer.accept(transfer.observe());
  }

  /** The role record and the primary name. */
  RoleView view() {
    return transfer(1).observe();
  }

  /** Does what the primary's agent would do to the role record. */
  void arm() {
    RoleNames names =
        new RoleNames(
            PRIMARY, Optional.of(REPLICA), Duration.ofSeconds(60), Duration.ofSeconds(60));
    RoleRecord armed = view().record().orElseThrow().rewritten("armed", OptionalLong.of(1));
    assertThat(
            new RoleLease(
                    new ZoneStore(zone, names),
                    names,
                    any -> OwnerLife.NOT_PROVEN,
                    time,
                    new Random(1))
                .swap(view(), armed)
                .record())
        .contains(armed);
  }

  @FunctionalInterface
  private interface Write {
    void now() throws InterruptedException;
  }

  private static void write(Write write) {
    try {
      write.now();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException("nobody interrupts", interrupted);
    }
  }

  private RoleTransfer transfer(int node) {
    Owner self = new Owner(id(node), "10.0.0." + node, 5432);
    RoleNames names =
        new RoleNames(
            PRIMARY, Optional.of(REPLICA), Duration.ofSeconds(60), Duration.ofSeconds(60));
    return new RoleTransfer(
        new ZoneStore(zone, names),
        names,
        new Candidate(
            "maindb",
            Optional.empty(),
            Optional.empty(),
            self,
            self.address(),
            Set.of(),
            engine(node).data,
            0),
        time,
        new Random(node));
  }

  Report run(int node, String operation, Record options) {
    return run(node, operation, options, false);
  }

  Report run(int node, String operation, Record options, boolean dryRun) {
    try (Ec2Cluster cluster = facade(node)) {
      return cluster.run("memory", operation, options, dryRun);
    }
  }

  /** Asks a question with the context that an operation on a node has. */
  <T> T ask(int node, Function<OperationContext, T> question) {
    List<T> answer = new ArrayList<>();
    Change<NoSettings> asking =
        new Change<>(
            "ask",
            "Ask a test's question",
            NoSettings.class,
            (context, _) -> {
              answer.add(question.apply(context));
              return Plan.empty();
            });
    try (Ec2Cluster cluster = facade(node)) {
      var _ = cluster.run("memory", asking, new NoSettings(), true).orThrow();
    }
    return answer.getFirst();
  }

  /** Runs the agent, until the thread is interrupted. */
  void agent(int node) {
    try (Ec2Cluster cluster = facade(node)) {
      cluster.agent(List.of("memory"));
    }
  }

  String lease() {
    try (Ec2Cluster cluster = facade(1)) {
      return cluster.ask("memory", "lease show", new NoSettings()).text();
    }
  }

  /** What {@code status} says on a node. */
  Query.Answer status(int node) {
    return status(node, StatusOptions.once());
  }

  Query.Answer status(int node, StatusOptions options) {
    try (Ec2Cluster cluster = facade(node)) {
      return cluster.ask("memory", "status", options);
    }
  }

  /** What an init system is told that asks whether the engine may start. */
  Query.Answer mayStart(int node) {
    try (Ec2Cluster cluster = facade(node)) {
      return cluster.ask("memory", "lease check", new LeaseCheckOptions(true));
    }
  }

  List<String> targets(DnsName name) {
    return zone.contents().stream()
        .filter(set -> set.name().equals(name))
        .map(RecordSet::target)
        .flatMap(Optional::stream)
        .sorted()
        .toList();
  }

  /** What a refused command leaves as it was: the zone, and each node's server and data. */
  List<Object> snapshot() {
    List<Object> all = new ArrayList<>(zone.contents());
    new TreeMap<>(engines).values().forEach(one -> all.addAll(List.of(one.running, one.data)));
    return all;
  }

  /** Another operation works on a node, until it is closed. */
  NodeLock busy(int node, String operation) {
    return NodeLock.acquire(state.resolve("state"), "maindb", id(node), operation, time);
  }

  private Ec2Cluster facade(int node) {
    Ec2Cluster.Builder builder = Ec2Cluster.builder();
    return (configured.isEmpty() ? builder.settings(settings()) : builder.configuration(file()))
        .listener(listener)
        .catalog(EngineCatalog.of(engine(node)))
        .cloud(cloud(node))
        .environment(Map.of())
        .time(time)
        .random(new Random(node))
        .build();
  }

  private FakeCloud cloud(int node) {
    FakeCloud cloud =
        new FakeCloud(
            InstanceMetadata.of(Map.of("instance-id", id(node), "local-ipv4", "10.0.0." + node)),
            new WatchedZone());
    lives.forEach(cloud::life);
    cloud.members(members);
    marked.forEach(
        id -> cloud.instance(id, new InstanceState("running", OwnerLife.NOT_PROVEN, true)));
    return fences ? cloud.fencing(new Killing(cloud)) : cloud;
  }

  private Configuration file() {
    return Configuration.parse(
        "config.yaml",
        """
        engine: memory
        cluster: %s
        cloud: local
        local-dir: %s
        state-dir: %2$s/state
        dns: {zone: example.com, primary-name: %s, replica-name: %s}
        %s
        """
            .formatted(named, state, PRIMARY.text(), REPLICA.text(), configured),
        ConfigurationScope.of(Map.of(), Map.of("memory", NoSettings.class)));
  }

  private ClusterSettings settings() {
    return ClusterSettings.of(
            named,
            kind,
            Optional.of(state),
            ClusterSettings.Dns.of("Z1", "primary.{{cluster}}.example.com", replicaName))
        .withStateDir(state.resolve("state"));
  }

  /** Stops an instance: its engine ends, and the back end says so. */
  private final class Killing implements Fencing {
    private final FakeCloud cloud;

    Killing(FakeCloud cloud) {
      this.cloud = cloud;
    }

    @Override
    public String id() {
      return "test";
    }

    @Override
    public void stop(String instanceId, StepContext step) {
      engine(instanceId).running = Optional.empty();
      lives.put(instanceId, OwnerLife.STOPPED);
      cloud.life(instanceId, OwnerLife.STOPPED);
    }
  }

  /** The zone, with what a test wants to happen before a write. */
  private final class WatchedZone implements HostedZone {
    @Override
    public String id() {
      return zone.id();
    }

    @Override
    public Optional<DnsName> name() {
      return zone.name();
    }

    @Override
    public List<RecordSet> list(DnsName top) {
      return zone.list(top);
    }

    @Override
    public void apply(ChangeBatch batch) {
      beforeBatch.accept(batch);
      zone.apply(batch);
    }
  }
}
