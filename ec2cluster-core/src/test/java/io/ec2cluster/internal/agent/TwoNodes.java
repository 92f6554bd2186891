package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.config.AgentSettings;
import io.ec2cluster.config.BackupSettings;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.agent.backup.BackupLoop;
import io.ec2cluster.internal.agent.backup.TrialRestoreScheduler;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.common.Worker;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.overview.OverviewPage;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.health.status.ClusterFacts;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.plan.context.OperationInputs;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.store.SharedBackEnd;
import io.ec2cluster.internal.store.ZoneStore;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.standin.SettingsCopies;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Supplier;

/** Nodes i-1 and i-2 with an engine in memory over one zone; i-1 has an agent. */
public final class TwoNodes {
  public final FakeTime time = new FakeTime();
  final FakeHostedZone zone = FakeHostedZone.of("example.com");
  final TinyEngine first = new TinyEngine();
  final TinyEngine second = new TinyEngine();
  final List<String> messages = new ArrayList<>();

  /** Readings of the agent fail. */
  boolean broken;

  Optional<Duration> retention = Optional.empty();

  /** What the agent reads instead of what stands there. */
  Optional<List<RecordSet>> stale = Optional.empty();

  private final Path folder;
  private final FailoverPolicy failover;
  private final ClusterSettings.Dns names;
  private final String listen = "127.0.0.1:" + LoopbackPorts.free();
  private final FakeRecordTable records = new FakeRecordTable();
  private BackupSettings backups = BackupSettings.off();
  private RoleAgent agent;

  /** i-1 is the primary, i-2 its replica. */
  public TwoNodes(Path folder, FailoverPolicy failover) {
    this(folder, failover, Optional.empty());
  }

  TwoNodes(Path folder, FailoverPolicy failover, Optional<String> replicaName) {
    this.names = ClusterSettings.Dns.of("Z1", "primary.example.com", replicaName);
    this.folder = folder;
    this.failover = failover;
    this.agent = new RoleAgent(part(), List.of(), new AgentLog(listener()), () -> {});
    run(1, "init", InitOptions.defaults());
    run(2, "init", InitOptions.defaults());
  }

  /** The agent's process dies, and another one begins. */
  void restartAgent() {
    agent = new RoleAgent(part(), List.of(), new AgentLog(listener()), () -> {});
  }

  /** The schedule of backups for the agent of i-1. */
  public BackupLoop backUpTo(Backups repository) {
    first.backups = Optional.of(repository);
    backups =
        new BackupSettings(
            Optional.of("/backups"),
            Optional.empty(),
            Duration.ofDays(1),
            Duration.ofDays(7),
            Map.of(),
            Map.of(),
            Optional.empty(),
            Optional.of(Duration.ofDays(7)));
    return new BackupLoop(part(), agent.endPoints(), new AgentLog(listener()), time);
  }

  /** Its schedule of trial restores, after {@link #backUpTo}. */
  public TrialRestoreScheduler trials(BackupLoop scheduler) {
    return new TrialRestoreScheduler(
        part(), agent.endPoints(), new AgentLog(listener()), time, scheduler::refresh);
  }

  Samples samples() {
    return agent.endPoints().samples();
  }

  /** The agent of i-1 takes up the primary's role, as its lease loop would. */
  void beginTerm() {
    watchOnce();
    Samples samples = samples();
    samples.recordLease(
        new Samples.LeaseSample(
            new NodeSnapshot.Lease(samples.record(), 1, Optional.empty(), 0, false),
            Optional.empty(),
            Optional.empty()),
        time.nanos());
  }

  /** The answer of a server that has the cluster's data. */
  static Standing standing(Role role, Optional<String> unfit) {
    return new Standing(
        Standing.Answer.YES,
        Optional.of(role),
        Optional.of("data-1"),
        Optional.of(new Position(1, 5, "")),
        Optional.empty(),
        unfit,
        "in memory",
        Optional.empty());
  }

  /** A context of i-1. */
  OperationContext context() {
    return part().context();
  }

  /** What {@code status} prints on i-1. */
  String status() {
    return new ClusterFacts(context(), first).status().answer(time.now()).text();
  }

  /** Calls the agent as a primary does in a handover. */
  Optional<Health> wake(String call) {
    return agent.endPoints().peer().orElseThrow().wake().apply(call);
  }

  /** Makes i-1 the replica of i-2. */
  void swapRoles() {
    promoteSecond();
    run(1, "rejoin", new RejoinOptions(false, false));
  }

  /** Holds the lock of i-1 as a command does. */
  NodeLock lock(String command) {
    return NodeLock.acquire(folder.resolve("state1"), "maindb", "i-1", command, time);
  }

  /** Writes the role record as {@code handover} on a node does. */
  RoleTransfer transfer(int node) {
    OperationContext context =
        FakeOperationContext.builder()
            .settings(settings(node))
            .cloud(cloud(node, zone))
            .stateDirectory(folder.resolve("state" + node))
            .build();
    return new RoleTransfer(
        new ZoneStore(zone, context().names()),
        context().names(),
        new LocalCandidate(context).of(engine(node)),
        time,
        new Random(10 + node));
  }

  /** The page of i-1's agent. */
  OverviewPage overview() {
    return new OverviewPage(List.of(agent.cluster()), time);
  }

  /** Half a minute: probes and readings. */
  public void watchFor30Seconds() {
    for (int i = 0; i < 60; i++) {
      watchOnce();
      time.advance(Duration.ofMillis(500));
    }
  }

  /** One round of each of the agent's threads but the lease loop, on this thread. */
  public void watchOnce() {
    List<Worker.Loop> deciding = agent.actors().subList(0, 2);
    for (List<Worker.Loop> loops : List.of(agent.samplers(), deciding, deciding.subList(0, 1))) {
      for (Worker.Loop loop : loops) {
        Interruptible.ask(() -> {
          loop.round().run();
          return loop;
        });
      }
    }
  }

  /** Stores a request, and lets the agent read it and act. Returns what is stored then. */
  String request(String text) throws InterruptedException {
    RecordStore store = new RecordStore(records, time, new Random(3));
    RecordKey key = TableHeartbeatStore.key(context(), "request");
    assertThat(store.create(key, text)).isPresent();
    watchOnce();
    roundOfRequests();
    watchFor30Seconds();
    return store.read(key).orElseThrow().value();
  }

  /** One round of the thread that reads requests and stores the member's facts. */
  void roundOfRequests() throws InterruptedException {
    for (Worker.Loop loop : agent.actors()) {
      if (loop.name().endsWith(" requests")) {
        loop.round().run();
      }
    }
  }

  /** The other node takes the role though this one still runs. */
  public void promoteSecond() {
    run(
        2,
        "promote",
        new PromoteOptions(Optional.empty(), Optional.empty(), true, false, Optional.empty()));
  }

  /** The other node claims the role, and dies before it promotes its engine. */
  void claimBySecond() {
    second.promotes = false;
    promoteInVain(2);
  }

  /** A promotion by force that fails after it has claimed the role. */
  void promoteInVain(int node) {
    Report report =
        report(
            node,
            "promote",
            new PromoteOptions(Optional.empty(), Optional.empty(), true, false, Optional.empty()));
    assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
  }

  Report run(int node, String operation, Record options) {
    Report report = report(node, operation, options);
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
    return report;
  }

  Report report(int node, String operation, Record options) {
    try (Ec2Cluster cluster =
        Ec2Cluster.builder()
            .catalog(EngineCatalog.of(engine(node)))
            .settings(settings(node))
            .cloud(cloud(node, zone))
            .environment(Map.of())
            .time(time)
            .random(new Random(node))
            .build()) {
      return cluster.run("tiny", operation, options, false);
    }
  }

  private TinyEngine engine(int node) {
    return node == 1 ? first : second;
  }

  ManagedEngine part() {
    OperationInputs inputs =
        new OperationInputs(
            time, new Random(7), FakeCommands.none(), new AgentLog(listener()).steps(), List.of());
    FakeCloud cloud = cloud(1, new UnreliableZone());
    SharedBackEnd backEnd = new SharedBackEnd(() -> cloud);
    return new ManagedEngine(
        first,
        Ec2Cluster.operations(EngineCatalog.of(first), "tiny"),
        operation ->
            new OperationRun(
                first,
                operation,
                SettingsCopies.with(settings(1), "failover", failover),
                new NoSettings(),
                backEnd,
                inputs));
  }

  private ProgressListener listener() {
    return new ProgressListener() {
      @Override
      public void progress(String step, String message) {
        messages.add(message);
      }
    };
  }

  private ClusterSettings settings(int node) {
    return SettingsCopies.with(
        SettingsCopies.with(
            ClusterSettings.of("maindb", CloudKind.LOCAL, Optional.of(folder), names)
                .withStateDir(folder.resolve("state" + node)),
            "backup",
            backups),
        "agent",
        new AgentSettings(
            listen,
            false,
            Duration.ofSeconds(5),
            Optional.of(Duration.ofSeconds(30)),
            Duration.ofMinutes(5),
            Map.of(),
            retention));
  }

  private FakeCloud cloud(int node, HostedZone zone) {
    return new FakeCloud(
            InstanceMetadata.of(Map.of("instance-id", "i-" + node, "local-ipv4", "10.0.0." + node)),
            zone)
        .records(records);
  }

  private final class UnreliableZone implements HostedZone {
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
      if (broken) {
        throw new EnvironmentException("the zone is out of reach");
      }
      return stale.orElseGet(() -> zone.list(top));
    }

    @Override
    public void apply(ChangeBatch batch) {
      zone.apply(batch);
    }
  }

  /** An engine in memory. */
  static final class TinyEngine implements RoleEngine, EngineNode {
    Optional<Role> running = Optional.empty();
    boolean stops = true;
    boolean promotes = true;
    boolean crashed;
    boolean showsSettings = true;
    boolean rejoinsInPlace = true;
    Optional<String> removedLog = Optional.empty();
    Standing standing = Standing.untold("it has no positions");
    Standing ofOthers = Standing.untold("it cannot ask");
    int questionsToOthers;
    Runnable afterListing = () -> {};
    final List<Path> keptAside = new ArrayList<>();

    /** The names of the steps that have acted. */
    final List<String> steps = new ArrayList<>();

    final List<Follower> followers = new ArrayList<>();
    private NodeData data = NodeData.empty("nothing");
    private Optional<Backups> backups = Optional.empty();

    @Override
    public Optional<Backups> backups(OperationContext context) {
      return backups;
    }

    @Override
    public Optional<Maintenance> maintenance() {
      if (!showsSettings) {
        throw new EnvironmentException("too many connections");
      }
      return Optional.empty();
    }

    @Override
    public String id() {
      return "tiny";
    }

    @Override
    public String summary() {
      return "an engine in memory";
    }

    @Override
    public EngineNode node(OperationContext context) {
      return this;
    }

    @Override
    public int port() {
      return 5432;
    }

    @Override
    public NodeData data() {
      return data;
    }

    @Override
    public Probe probe() {
      return new Probe(
          running.isPresent() ? Running.YES : Running.NO,
          running,
          data.identity(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          "in memory");
    }

    @Override
    public Standing standing() {
      return standing;
    }

    @Override
    public Standing standingOf(Member member) {
      questionsToOthers++;
      return ofOthers;
    }

    @Override
    public List<Follower> followers() {
      afterListing.run();
      return followers;
    }

    @Override
    public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
      return List.of(step("prepare", () -> holds(role)));
    }

    @Override
    public List<Step> start(Role role, Supplier<Assignment> assignment) {
      return List.of(
          step(
              "start",
              () -> {
                running = Optional.of(role);
                crashed = false;
              }));
    }

    void crash() {
      running = Optional.empty();
      crashed = true;
    }

    @Override
    public boolean hasCrashed() {
      return crashed;
    }

    @Override
    public Optional<String> unfitForReaders() {
      return removedLog;
    }

    @Override
    public Optional<String> needsCopy(Member primary) {
      return removedLog;
    }

    @Override
    public List<Path> keptAside() {
      return keptAside;
    }

    @Override
    public List<Step> follow(Supplier<Assignment> assignment) {
      return List.of(step("follow", () -> {}));
    }

    @Override
    public List<Step> rejoin(Supplier<Assignment> assignment, Rejoining how) {
      if (!how.reclone() && !rejoinsInPlace) {
        throw new RefusedException("its data does not fit");
      }
      return how.reclone()
          ? List.of(
              step(
                  "copy",
                  () -> {
                    removedLog = Optional.empty();
                    holds(Role.REPLICA);
                  }))
          : demote(assignment);
    }

    @Override
    public List<Step> verify(Role role, Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> promote(Supplier<Assignment> assignment) {
      return List.of(
          step(
              "promote",
              () -> {
                if (!promotes) {
                  throw new EnvironmentException("it is not promoted");
                }
                running = Optional.of(Role.PRIMARY);
                holds(Role.PRIMARY);
              }));
    }

    @Override
    public List<Step> demote(Supplier<Assignment> assignment) {
      return List.of(step("demote", () -> holds(Role.REPLICA)));
    }

    @Override
    public List<Step> stop() {
      return List.of(
          step(
              "stop",
              () -> {
                if (!stops) {
                  throw new EnvironmentException("it does not stop");
                }
                running = Optional.empty();
              }));
    }

    void holds(Role role) {
      data =
          new NodeData(
              NodeData.Kind.PRESENT, Optional.of("data-1"), Optional.of(role), "data in memory");
    }

    private Step step(String name, Runnable act) {
      return Step.named(name)
          .action(context -> {
            act.run();
            steps.add(name);
          });
    }
  }
}
