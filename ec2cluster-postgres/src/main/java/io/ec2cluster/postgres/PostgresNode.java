package io.ec2cluster.postgres;

import com.google.common.base.Suppliers;
import io.ec2cluster.RefusedException;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.postgres.internal.access.DeclaredRoles;
import io.ec2cluster.postgres.internal.access.HbaBlock;
import io.ec2cluster.postgres.internal.access.UserPasswords;
import io.ec2cluster.postgres.internal.access.UsersAndDatabases;
import io.ec2cluster.postgres.internal.backup.ArchivedTimelines;
import io.ec2cluster.postgres.internal.connection.ReplicationAuth;
import io.ec2cluster.postgres.internal.data.CopyCheck;
import io.ec2cluster.postgres.internal.data.DebianDefaultCluster;
import io.ec2cluster.postgres.internal.data.Tablespaces;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.health.ClusterChecks;
import io.ec2cluster.postgres.internal.health.LocalChecks;
import io.ec2cluster.postgres.internal.migration.AgentOrders;
import io.ec2cluster.postgres.internal.pooler.BuiltInPooler;
import io.ec2cluster.postgres.internal.pooler.PgBouncer;
import io.ec2cluster.postgres.internal.replication.AsynchronousStandbys;
import io.ec2cluster.postgres.internal.replication.ConnectedReplicas;
import io.ec2cluster.postgres.internal.replication.DamageCheck;
import io.ec2cluster.postgres.internal.replication.DetachReplica;
import io.ec2cluster.postgres.internal.replication.DurabilitySettings;
import io.ec2cluster.postgres.internal.replication.MissingWalCheck;
import io.ec2cluster.postgres.internal.replication.PasswordRotation;
import io.ec2cluster.postgres.internal.replication.ReplicationStatusReader;
import io.ec2cluster.postgres.internal.replication.ServerProbe;
import io.ec2cluster.postgres.internal.replication.SynchronousStandbys;
import io.ec2cluster.postgres.internal.replication.WritablePrimaryCheck;
import io.ec2cluster.postgres.internal.server.ClientCommand;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.FailoverSlots;
import io.ec2cluster.postgres.internal.server.LastWorkingSettings;
import io.ec2cluster.postgres.internal.server.LayoutFinder;
import io.ec2cluster.postgres.internal.server.ReplicaSessions;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerSettingsDryRun;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.server.TlsPolicy;
import io.ec2cluster.postgres.internal.standby.StandbyNode;
import io.ec2cluster.postgres.internal.steps.BootGuardSteps;
import io.ec2cluster.postgres.internal.steps.FollowPrimary;
import io.ec2cluster.postgres.internal.steps.MemberVerification;
import io.ec2cluster.postgres.internal.steps.PrimaryPreparation;
import io.ec2cluster.postgres.internal.steps.Promotion;
import io.ec2cluster.postgres.internal.steps.Rejoin;
import io.ec2cluster.postgres.internal.steps.Reload;
import io.ec2cluster.postgres.internal.steps.ReplicaPreparation;
import io.ec2cluster.postgres.internal.steps.SettingsRollback;
import io.ec2cluster.postgres.internal.steps.SettingsSteps;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.postgres.internal.steps.StartSteps;
import io.ec2cluster.postgres.internal.steps.StopSteps;
import io.ec2cluster.postgres.internal.steps.StopStreaming;
import io.ec2cluster.postgres.internal.steps.VerifySteps;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.ClientSessions;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Forwarding;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.ManagedPooler;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Pooler;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** PostgreSQL on this node. Its layout is found once, when it is first needed. */
final class PostgresNode implements EngineNode, Site {
  private static final Duration DETACH_TIMEOUT = Duration.ofMinutes(1);

  private final PostgresSettings settings;
  private final Supplier<Server> server;
  private final Supplier<ReplicationStatusReader> standings;
  private final Supplier<ServerProbe> probes;
  private final Supplier<StandbyNode> standby;

  /** Whether this operation makes a replica of a node without data. */
  private volatile boolean copies;

  private volatile OptionalLong lostCommits = OptionalLong.empty();

  PostgresNode(OperationContext context, PostgresSettings settings, Machine machine) {
    this.settings = settings;
    this.server = Suppliers.memoize(() -> server(context, settings, machine));
    this.standings = Suppliers.memoize(() -> new ReplicationStatusReader(server.get()));
    this.probes = Suppliers.memoize(() -> new ServerProbe(server.get()));
    this.standby = Suppliers.memoize(() -> new StandbyNode(server.get()));
  }

  /** Makes the server of this node and finds its layout now. */
  static Server server(OperationContext context, PostgresSettings settings, Machine machine) {
    return Interruptible.ask(() ->
        new Server(
            context,
            settings,
            machine,
            new LayoutFinder(settings, machine, context.commands()).find(context.stateDirectory()),
            Optional.of(new PostgresEngine(machine))));
  }

  @Override
  public int port() {
    return server.get().layout().port();
  }

  @Override
  public NodeData data() {
    return Interruptible.ask(this::probeData);
  }

  private NodeData probeData() throws InterruptedException {
    DataDirectory data = server.get().data();
    if (data.isRewinding()) {
      return rewinding(data);
    }
    if (data.isEmpty()) {
      server.get().auth().require();
      return NodeData.empty("no data in " + data.path());
    }
    data.requireUsable();
    ControlFile control = data.control();
    if (new DebianDefaultCluster(server.get()).isUntouched(control)) {
      return defaultCluster(data);
    }
    boolean follows = isStandby();
    Role madeFor = follows ? Role.PRIMARY : data.preparedRole();
    return new NodeData(
        NodeData.Kind.PRESENT,
        Optional.of(control.systemIdentifier()),
        Optional.of(madeFor),
        data.path()
            + ", system identifier "
            + control.systemIdentifier()
            + ", last checkpoint on timeline "
            + control.timeline()
            + ", prepared for a "
            + (follows ? "standby cluster" : madeFor.label()),
        OptionalLong.of(follows ? control.knownTimeline() : primaryTimeline(madeFor, control)));
  }

  /** The control file lags behind the histories, and imported data may lack those. */
  private int primaryTimeline(Role madeFor, ControlFile control) {
    return madeFor == Role.REPLICA || control.inRecovery()
        ? Math.max(control.knownTimeline() + 1, new ArchivedTimelines(server.get()).firstUnused())
        : Math.max(control.knownTimeline(), server.get().data().newestHistory());
  }

  /** Counts as a former primary's data until the rewind is complete. */
  private static NodeData rewinding(DataDirectory data) throws InterruptedException {
    Path place = DataDirectory.rewinding(data.path());
    return new NodeData(
        NodeData.Kind.PRESENT,
        Optional.of(data.control(place).systemIdentifier()),
        Optional.of(Role.PRIMARY),
        place
            + ", a former primary's data whose rewind is not complete: 'ec2cluster rejoin' continues it");
  }

  private NodeData defaultCluster(DataDirectory data) {
    if (!settings.adoptPackageCluster()) {
      throw new RefusedException(
          data.path()
              + " is the untouched cluster that Debian's package made on this machine, with a"
              + " system identifier of its own: no member of the cluster can be made from it. Set"
              + " postgres.adopt-package-cluster: true to have it moved aside, or"
              + " postgres.data-directory to another directory");
    }
    server.get().auth().require();
    return NodeData.empty(
        "only the untouched cluster of Debian's package in "
            + data.path()
            + ", which is to be moved aside");
  }

  @Override
  public Probe probe() {
    return standby.get().probe(Interruptible.ask(() -> probes.get().probe()));
  }

  @Override
  public Optional<String> unfitForReaders() {
    return Interruptible.ask(() -> probes.get().whyNotReadable());
  }

  @Override
  public Standing standing() {
    return Interruptible.ask(() -> standby.get().standing(standings.get()));
  }

  @Override
  public Standing standingOf(Member member) {
    return isStandby() && member.instanceId().equals(server.get().instanceId())
        ? standing()
        : standings.get().of(member);
  }

  @Override
  public boolean asksAtOnce() {
    return true;
  }

  @Override
  public Optional<Set<String>> followersOf(Member primary) {
    return isStandby()
        ? Optional.of(Set.of())
        : Interruptible.ask(() -> new ConnectedReplicas(server.get()).of(primary));
  }

  @Override
  public Set<String> absentFollowersOf(Member primary) {
    return isStandby()
        ? Set.of()
        : Interruptible.ask(() -> new ConnectedReplicas(server.get()).absentFrom(primary));
  }

  @Override
  public List<Follower> followers() {
    return Interruptible.ask(() -> new ConnectedReplicas(server.get()).list());
  }

  @Override
  public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
    LastWorkingSettings inUse = server.get().inUse();
    inUse.use(
        Interruptible.ask(inUse::isEmergency)
            ? LastWorkingSettings.Source.WORKING
            : LastWorkingSettings.Source.TRIAL);
    if (!inUse.keepsWorking()) {
      new HbaBlock(server.get()).require();
      BuiltInPooler.require(server.get());
      FailoverSlots.require(server.get());
      new DeclaredRoles(server.get()).require();
    }
    if (inUse.isFirstTrial()) {
      ServerSettingsDryRun.requireOfNewNode(server.get());
    }
    copies = role == Role.REPLICA && data().kind() == NodeData.Kind.EMPTY;
    return concat(
        new MemberVerification(server.get()).ofNewNode(assignment),
        role == Role.PRIMARY
            ? Interruptible.ask(() -> preparePrimary(assignment))
            : joining(new ReplicaPreparation(server.get(), assignment).steps()));
  }

  @Override
  public Optional<String> whyUnsafeToFound() {
    return new TlsPolicy(server.get())
        .whyPlainText()
        .filter(any -> data().kind() == NodeData.Kind.EMPTY);
  }

  private List<Step> joining(List<Step> steps) {
    return concat(Interruptible.ask(standby.get()::beforeJoining), steps);
  }

  private static List<Step> concat(List<Step> first, List<Step> then) {
    return Stream.concat(first.stream(), then.stream()).toList();
  }

  private List<Step> preparePrimary(Supplier<Assignment> assignment) throws InterruptedException {
    Optional<StandbySignal> signal = StandbySignal.find(server.get());
    if (signal.isPresent()) {
      var _ = StandbySource.of(server.get(), signal.get());
      return concat(
          new SettingsSteps(server.get(), Role.REPLICA, assignment).steps(),
          List.of(new BootGuardSteps(server.get()).step()));
    }
    if (createsUsers()) {
      new UsersAndDatabases(server.get()).require(() -> data().kind() == NodeData.Kind.EMPTY);
    }
    return new PrimaryPreparation(server.get(), assignment).steps();
  }

  private boolean createsUsers() {
    return !server.get().inUse().keepsWorking() || !server.get().inUse().hasUntriedUsers();
  }

  @Override
  public List<Step> start(Role role, Supplier<Assignment> assignment) {
    Role runs = StandbySignal.serverRole(server.get(), role);
    return concat(
        runs == Role.PRIMARY ? standby.get().beforeWrites() : List.of(),
        new StartSteps(server.get(), runs).steps());
  }

  @Override
  public List<Step> verify(Role role, Supplier<Assignment> assignment) {
    if (role == Role.PRIMARY && isStandby()) {
      return new SettingsRollback(server.get(), Role.REPLICA)
          .deciding(List.of(standby.get().proof()));
    }
    List<Step> proof = new VerifySteps(server.get(), assignment).steps(role);
    List<Step> steps = new ArrayList<>(new SettingsRollback(server.get(), role).deciding(proof));
    if (copies) {
      steps.add(0, CopyCheck.ofCollations(server.get(), assignment));
    }
    if (role == Role.PRIMARY && createsUsers()) {
      // Not part of a promotion: clients wait for that, and a new database can take a checkpoint.
      steps.addAll(new UsersAndDatabases(server.get()).steps());
    }
    if (role == Role.PRIMARY && !server.get().inUse().keepsWorking()) {
      steps.addAll(PasswordRotations.asFarAsPossible(new PasswordRotation(server.get()).steps()));
    }
    return List.copyOf(steps);
  }

  @Override
  public List<Step> promote(Supplier<Assignment> assignment) {
    return concat(standby.get().beforeWrites(), new Promotion(server.get(), assignment).steps());
  }

  @Override
  public List<Step> preparePromotion() {
    return concat(Promotion.preparation(server.get()), standby.get().preparePromotion());
  }

  @Override
  public List<Step> demote(Supplier<Assignment> assignment) {
    // A handover is the primary's planned restart.
    server.get().inUse().use(LastWorkingSettings.Source.TRIAL);
    return rejoining(assignment, Rejoining.inPlace());
  }

  @Override
  public List<Step> rejoin(Supplier<Assignment> assignment, Rejoining how) {
    // init also plans this for branches that it may not take, and those must decide nothing.
    LastWorkingSettings inUse = server.get().inUse();
    LastWorkingSettings.Source ofOtherBranches = inUse.source();
    inUse.use(LastWorkingSettings.Source.WORKING);
    List<Step> steps = new ArrayList<>(rejoining(assignment, how));
    inUse.use(ofOtherBranches);
    Step first = steps.get(0);
    steps.set(
        0,
        first.withAction(step -> {
          inUse.use(LastWorkingSettings.Source.WORKING);
          first.action().run(step);
        }));
    return joining(steps);
  }

  private List<Step> rejoining(Supplier<Assignment> assignment, Rejoining how) {
    return new Rejoin(server.get(), assignment, how, count -> lostCommits = OptionalLong.of(count))
        .steps();
  }

  @Override
  public OptionalLong lostCommits() {
    return lostCommits;
  }

  @Override
  public boolean awaitsDisk() {
    return Interruptible.ask(() -> probes.get().awaitsDisk());
  }

  @Override
  public Optional<String> damage() {
    return Interruptible.ask(() -> new DamageCheck(server.get()).find());
  }

  @Override
  public Optional<String> needsCopy(Member primary) {
    return Interruptible.ask(() -> new MissingWalCheck(server.get()).proof(primary));
  }

  @Override
  public List<Path> keptAside() {
    return Stream.of(DataDirectory.OLD, DataDirectory.LOST)
        .flatMap(mark -> server.get().data().leftovers(mark).stream())
        .toList();
  }

  @Override
  public List<Path> dataDirectories() {
    Path data = server.get().data().path();
    return Stream.concat(
            Stream.of(data, data.resolve("pg_wal")), new Tablespaces(server.get()).local().stream())
        .toList();
  }

  @Override
  public List<Path> promotionDirectories() {
    Path data = server.get().data().path();
    return List.of(data, data.resolve("pg_wal"), server.get().layout().configDirectory());
  }

  @Override
  public List<Finding> writeFindings(Member primary) {
    return Interruptible.ask(() -> new WritablePrimaryCheck(server.get()).of(primary));
  }

  @Override
  public List<HealthFinding> clusterFindings(Member primary, List<Member> replicas) {
    return Interruptible.ask(() -> new ClusterChecks(server.get()).of(primary, replicas));
  }

  @Override
  public List<HealthFinding> nodeFindings() {
    return Stream.concat(
            new LocalChecks(server.get()).findings().stream(), standby.get().findings().stream())
        .toList();
  }

  @Override
  public Map<String, PasswordReference> passwordReferences() {
    Map<String, PasswordReference> all = new TreeMap<>(new UserPasswords(server.get()).bySetting());
    settings.password().ifPresent(members -> all.put(ReplicationAuth.REFERENCE, members));
    return all;
  }

  @Override
  public List<Step> follow(Supplier<Assignment> assignment) {
    return new FollowPrimary(server.get(), assignment).steps();
  }

  @Override
  public List<Step> forget(String instanceId, Supplier<Assignment> assignment) {
    return List.of(new DetachReplica(server.get(), assignment).dropSlot(instanceId));
  }

  @Override
  public List<Step> detach(Supplier<Assignment> assignment) {
    return server.get().context().settings().synchronousReplicas() == 0
        ? List.of()
        : List.of(new DetachReplica(server.get(), assignment).release(DETACH_TIMEOUT));
  }

  @Override
  public List<Step> synchronise(Supplier<Set<String>> instanceIds) {
    return isStandby()
        ? List.of()
        : List.of(new SynchronousStandbys(server.get(), instanceIds).step());
  }

  @Override
  public List<Step> replicateAsynchronously(Supplier<Set<String>> instanceIds) {
    return isStandby() ? List.of() : new AsynchronousStandbys(server.get(), instanceIds).steps();
  }

  @Override
  public Map<String, Long> unconfirmedFollowers() {
    return Interruptible.ask(() -> new ConnectedReplicas(server.get()).unconfirmed());
  }

  @Override
  public Optional<String> whyTakeoverLosesCommits() {
    return DurabilitySettings.gapOf(server.get().layout().version());
  }

  @Override
  public boolean canSynchronise() {
    return true;
  }

  @Override
  public List<Step> stopStreaming() {
    return List.of(new StopStreaming(server.get()).step());
  }

  @Override
  public List<Step> prepareHandover() {
    List<Step> steps = new ArrayList<>(new StopSteps(server.get()).beforeHandover());
    // These steps also follow each promotion, once it is published.
    steps.addAll(new ArchivedTimelines(server.get()).fillingGaps());
    return List.copyOf(steps);
  }

  @Override
  public boolean isProvenReplica() {
    return server.get().processes().all().isEmpty()
        && Interruptible.ask(() -> server.get().data().isProvenReplica());
  }

  @Override
  public List<String> client() {
    return new ClientCommand(server.get()).arguments();
  }

  @Override
  public List<String> killCommand() {
    return server.get().processes().killCommand();
  }

  @Override
  public boolean hasCrashed() {
    return server.get().processes().all().isEmpty()
        && !server.get().data().isUpgrading()
        && Interruptible.ask(() -> !server.get().data().control().stoppedInOrder());
  }

  @Override
  public Optional<ClientSessions> clientSessions() {
    return Optional.of(new ReplicaSessions(server));
  }

  @Override
  public List<Step> stop() {
    return new StopSteps(server.get()).steps();
  }

  @Override
  public List<Step> stopWrites() {
    return List.of(new StopSteps(server.get()).untilShutDown());
  }

  @Override
  public List<Step> finishStop() {
    return List.of(new StopSteps(server.get()).afterShutDown());
  }

  @Override
  public Optional<Maintenance> maintenance() {
    return Optional.of(new Reload(server.get()));
  }

  @Override
  public List<Pooler> poolers(Set<String> members) {
    return settings.pgbouncer().isEmpty() && !settings.pooler()
        ? List.of()
        : PgBouncer.all(server.get(), members);
  }

  @Override
  public Optional<ManagedPooler> managedPooler() {
    return Optional.of(new BuiltInPooler(settings, server));
  }

  @Override
  public Optional<Forwarding> forwarding() {
    return Optional.of(new AgentOrders(server));
  }

  @Override
  public boolean isStandby() {
    return standby.get().follows();
  }

  @Override
  public Optional<String> whyReplaced(boolean clientsWait) {
    return Interruptible.ask(() -> standby.get().whyReplaced(clientsWait));
  }

  @Override
  public Optional<String> whyMustStop() {
    return Interruptible.ask(standby.get()::whyMustStop);
  }

  @Override
  public List<Step> announceTimeline() {
    return Interruptible.ask(standby.get()::announceTimeline);
  }

  @Override
  public Optional<Plan> rewindStandby() {
    return Interruptible.ask(
        () -> standby.get().rewind(new PostgresEngine(server.get().machine())));
  }

  @Override
  public Optional<Plan> foundStandby() {
    return Interruptible.ask(() -> standby.get().found(new PostgresEngine(server.get().machine())));
  }

  @Override
  public List<Step> announceShutdown() {
    return standby.get().announceShutdown();
  }

  @Override
  public Probe withLag(Probe probe) {
    return standby.get().withLag(probe);
  }
}
