package io.ec2cluster.redis;

import com.google.common.base.Suppliers;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.redis.internal.connection.Credentials;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.replication.ConnectedReplicas;
import io.ec2cluster.redis.internal.replication.DataOnDisk;
import io.ec2cluster.redis.internal.replication.EmptyPrimaryGuard;
import io.ec2cluster.redis.internal.replication.RedisChecks;
import io.ec2cluster.redis.internal.replication.ReplicationStatusReader;
import io.ec2cluster.redis.internal.replication.ServerProbe;
import io.ec2cluster.redis.internal.replication.StalePrimaryGuard;
import io.ec2cluster.redis.internal.server.AppendOnlyStart;
import io.ec2cluster.redis.internal.server.ApplicationUsers;
import io.ec2cluster.redis.internal.server.ClientCommand;
import io.ec2cluster.redis.internal.server.ClusterCertificate;
import io.ec2cluster.redis.internal.server.LayoutFinder;
import io.ec2cluster.redis.internal.server.MoveAside;
import io.ec2cluster.redis.internal.server.PasswordRotation;
import io.ec2cluster.redis.internal.server.PersistenceFiles;
import io.ec2cluster.redis.internal.server.ReplicaClients;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.SettingsInUse;
import io.ec2cluster.redis.internal.server.SettingsValidator;
import io.ec2cluster.redis.internal.server.WriteQuorum;
import io.ec2cluster.redis.internal.steps.FollowPrimary;
import io.ec2cluster.redis.internal.steps.KeepData;
import io.ec2cluster.redis.internal.steps.Promotion;
import io.ec2cluster.redis.internal.steps.Rejoin;
import io.ec2cluster.redis.internal.steps.Reload;
import io.ec2cluster.redis.internal.steps.RolePreparation;
import io.ec2cluster.redis.internal.steps.SettingsTrial;
import io.ec2cluster.redis.internal.steps.StartSteps;
import io.ec2cluster.redis.internal.steps.StopSteps;
import io.ec2cluster.redis.internal.steps.VerifySteps;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.ClientSessions;
import io.ec2cluster.spi.EmptyReturn;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Redis on this node. Its layout is found once, when it is first needed. */
final class RedisNode implements EngineNode {
  private final Supplier<Server> server;
  private final Supplier<ServerProbe> probe;
  private volatile OptionalLong lostCommits = OptionalLong.empty();

  RedisNode(OperationContext context, RedisSettings settings, Machine machine) {
    this.server = Suppliers.memoize(() -> server(context, settings, machine));
    this.probe = Suppliers.memoize(() -> new ServerProbe(server.get()));
  }

  /** Makes the server of this node and finds its layout now. */
  static Server server(OperationContext context, RedisSettings settings, Machine machine) {
    return new Server(
        context,
        settings,
        machine,
        new LayoutFinder(
                settings, machine, ClusterCertificate.usesTls(context.settings(), settings))
            .find(),
        Files::isWritable,
        Optional.of(new RedisEngine(machine)));
  }

  @Override
  public int port() {
    return server.get().layout().port();
  }

  @Override
  public NodeData data() {
    server.get().requireUsable();
    return new DataOnDisk(server.get()).probe();
  }

  @Override
  public Probe probe() {
    return probe.get().probe();
  }

  @Override
  public Optional<String> unfitForReaders() {
    return probe.get().whyNotReadable();
  }

  @Override
  public Standing standing() {
    return new ReplicationStatusReader(server.get()).own();
  }

  @Override
  public Standing standingOf(Member member) {
    return new ReplicationStatusReader(server.get()).of(member);
  }

  @Override
  public Optional<ClientSessions> clientSessions() {
    return Optional.of(new ReplicaClients(server));
  }

  @Override
  public boolean asksAtOnce() {
    return true;
  }

  @Override
  public Optional<Set<String>> followersOf(Member primary) {
    return new ConnectedReplicas(server.get()).of(primary);
  }

  @Override
  public List<Follower> followers() {
    return new ConnectedReplicas(server.get()).list();
  }

  @Override
  public Optional<EmptyReturn> emptyReturn(List<Member> others) {
    return Optional.of(new EmptyPrimaryGuard(server.get()).evaluate(others));
  }

  @Override
  public Optional<String> outdatedReturn(List<Member> replicas) {
    return new StalePrimaryGuard(server.get()).findRefusal(replicas);
  }

  @Override
  public Optional<Member> successor(List<Member> replicas) {
    return new StalePrimaryGuard(server.get()).successor(replicas);
  }

  @Override
  public boolean hasRestarted(Member replica) {
    Optional<ServerInfo> info = server.get().reply(replica).answer();
    return info.isPresent() && info.get().hasNeverLinked();
  }

  @Override
  public Optional<Position> savedPosition() {
    return new ReplicationStatusReader(server.get()).saved();
  }

  @Override
  public List<Step> prepareForReturn() {
    return List.of(new KeepData(server.get()).step());
  }

  @Override
  public Optional<String> startsByInitAlone() {
    if (server.get().demotion().isWritten()) {
      return Optional.of("a handover has demoted the server");
    }
    PersistenceFiles persistence = server.get().persistence();
    return server
        .get()
        .unreadData()
        .or(() ->
            persistence.needsFirstAppendOnlyFile()
                ? Optional.of(
                    "with 'appendonly yes' the server would not load " + persistence.rdbFile())
                : Optional.empty());
  }

  @Override
  public Optional<String> whyUnsafeToFound() {
    return server
        .get()
        .serverSettings()
        .whyPlainText()
        .filter(any -> !new DataOnDisk(server.get()).holdsKeys());
  }

  @Override
  public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
    new SettingsTrial(server.get()).beginUnlessEmergency();
    if (server.get().inUse().isFirstTrial()) {
      SettingsValidator.requireOfNewNode(server.get());
    }
    return new RolePreparation(server.get(), assignment).steps(role);
  }

  @Override
  public List<Step> start(Role role, Supplier<Assignment> assignment) {
    return new SettingsTrial(server.get())
        .starting(new StartSteps(server.get(), role, assignment).steps());
  }

  @Override
  public List<Step> verify(Role role, Supplier<Assignment> assignment) {
    List<Step> steps =
        new ArrayList<>(
            new SettingsTrial(server.get())
                .deciding(new VerifySteps(server.get(), assignment).steps(role)));
    if (role == Role.PRIMARY && server.get().inUse().isChanging()) {
      steps.addAll(PasswordRotations.asFarAsPossible(new PasswordRotation(server.get()).steps()));
    }
    steps.add(new AppendOnlyStart(server.get()).step());
    return List.copyOf(steps);
  }

  @Override
  public List<Step> promote(Supplier<Assignment> assignment) {
    return new Promotion(server.get(), assignment).steps();
  }

  @Override
  public List<Step> finishPromotion() {
    return List.of(new WriteQuorum(server.get()).restoring());
  }

  @Override
  public List<Step> replicateAsynchronously(Supplier<Set<String>> instanceIds) {
    WriteQuorum quorum = new WriteQuorum(server.get());
    return quorum.isSuspended() ? List.of(quorum.catchingUp()) : List.of();
  }

  @Override
  public List<Step> demote(Supplier<Assignment> assignment) {
    // A handover is planned work, so it tries the configuration.
    server.get().inUse().use(SettingsInUse.Source.TRIAL);
    return rejoin(assignment, Rejoining.inPlace());
  }

  @Override
  public List<Step> rejoin(Supplier<Assignment> assignment, Rejoining how) {
    return new Rejoin(server.get(), assignment, how, () -> lostCommits = OptionalLong.of(0))
        .steps();
  }

  @Override
  public List<Path> keptAside() {
    return MoveAside.all(server.get().persistence().directory());
  }

  @Override
  public List<Step> follow(Supplier<Assignment> assignment) {
    return new FollowPrimary(server.get(), assignment).steps();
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
    return server.get().lastRun().hasCrashed();
  }

  @Override
  public boolean hasDiskError() {
    return probe.get().hasDiskError();
  }

  @Override
  public List<HealthFinding> clusterFindings(Member primary, List<Member> replicas) {
    return new RedisChecks(server.get()).of(primary);
  }

  @Override
  public List<HealthFinding> nodeFindings() {
    return new RedisChecks(server.get()).ofThisNode();
  }

  @Override
  public Map<String, PasswordReference> passwordReferences() {
    Map<String, PasswordReference> all =
        new TreeMap<>(new ApplicationUsers(server.get()).references());
    server
        .get()
        .settings()
        .password()
        .ifPresent(members -> all.put(Credentials.REFERENCE, members));
    return all;
  }

  @Override
  public List<Path> dataDirectories() {
    return List.of(server.get().layout().directory());
  }

  @Override
  public List<Path> promotionDirectories() {
    return List.of(
        server.get().layout().directory(), server.get().layout().includeFile().resolveSibling(""));
  }

  @Override
  public OptionalLong lostCommits() {
    return lostCommits;
  }

  @Override
  public List<Step> stop() {
    return new StopSteps(server.get()).steps();
  }

  @Override
  public List<Step> stopWrites() {
    return List.of(server.get().demotion().step());
  }

  @Override
  public Optional<Maintenance> maintenance() {
    return Optional.of(new Reload(server.get()));
  }
}
