package io.ec2cluster.postgres.internal.server;

import com.google.common.base.Suppliers;
import io.ec2cluster.Time;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.Weighted;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.host.NodeMemory;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.connection.ReplicationAuth;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.connection.TlsOptions;
import io.ec2cluster.postgres.internal.format.MemorySettings;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.attribute.UserPrincipal;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The server on this node: its layout and the parts that work on it. Each operation makes its own.
 */
public final class Server {
  /** The engine's id. */
  public static final String ENGINE = "postgres";

  /** For a short question to a member. A frozen server accepts the connection and never answers. */
  public static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);

  private final OperationContext context;
  private final PostgresSettings settings;
  private final Machine machine;
  private final Optional<RoleEngine> engine;
  private final PostgresLayout layout;
  private final ServerPrograms programs;
  private final OwnedFiles files;
  private final ServerProcesses processes;
  private final DataDirectory data;
  private final LastWorkingSettings inUse;
  private final Passwords passwords;
  private final MemberLogin login;
  private final boolean foreign;
  private final Supplier<List<String>> otherPoolHosts = Suppliers.memoize(this::findOtherPoolHosts);

  public Server(
      OperationContext context, PostgresSettings settings, Machine machine, PostgresLayout layout) {
    this(context, settings, machine, layout, Optional.empty());
  }

  public Server(
      OperationContext context,
      PostgresSettings settings,
      Machine machine,
      PostgresLayout layout,
      Optional<RoleEngine> engine) {
    this(context, settings, machine, layout, engine, false);
  }

  private Server(
      OperationContext context,
      PostgresSettings settings,
      Machine machine,
      PostgresLayout layout,
      Optional<RoleEngine> engine,
      boolean foreign) {
    this.foreign = foreign;
    this.engine = engine;
    this.context = context;
    this.settings = settings;
    this.machine = machine;
    this.layout = layout;
    this.programs = new ServerPrograms(context.commands(), layout, machine);
    Optional<UserPrincipal> owner =
        machine.privileged() ? machine.findUser(layout.user()) : Optional.empty();
    this.files = new OwnedFiles(owner, context.random());
    this.processes = new ServerProcesses(layout.dataDirectory());
    this.data = new DataDirectory(layout, programs);
    this.inUse = new LastWorkingSettings(this);
    this.passwords = new Passwords(context);
    this.login = new MemberLogin(this);
  }

  /** A server of this node with another layout. */
  public Server with(PostgresLayout other) {
    return new Server(context, settings, machine, other, engine, foreign);
  }

  /** The same server, whose connections lead to another cluster, with another authority. */
  public Server towardsOtherCluster() {
    return new Server(context, settings, machine, layout, engine, true);
  }

  /** How its connections to other servers use TLS. */
  public TlsOptions tls() {
    TlsPolicy policy = new TlsPolicy(this);
    return foreign ? policy.toOtherCluster() : policy.toMembers();
  }

  /** This node's server after a change of its version. */
  public Server foundAnew() {
    return with(
        Interruptible.ask(() ->
            new LayoutFinder(settings, machine, context.commands())
                .find(context.stateDirectory())));
  }

  /** The engine whose boot guard watches this server, if it is known. */
  Optional<RoleEngine> engine() {
    return engine;
  }

  public OperationContext context() {
    return context;
  }

  public PostgresSettings settings() {
    return settings;
  }

  public Machine machine() {
    return machine;
  }

  public PostgresLayout layout() {
    return layout;
  }

  public ServerPrograms programs() {
    return programs;
  }

  public OwnedFiles files() {
    return files;
  }

  public ServerProcesses processes() {
    return processes;
  }

  public DataDirectory data() {
    return data;
  }

  public ConfigFiles config() {
    return new ConfigFiles(layout, files);
  }

  public LocalSql sql() {
    return sql(settings.connectTimeout());
  }

  /** For statements that take longer than an answer. */
  public LocalSql sql(Duration timeout) {
    return new LocalSql(layout, programs, processes, timeout);
  }

  public ServerControl control() {
    return new ServerControl(this);
  }

  public DefaultServerSettings serverSettings() {
    return new DefaultServerSettings(
        settings, layout, machine, context.cloud().metadata().localIpv4());
  }

  public LastWorkingSettings inUse() {
    return inUse;
  }

  public Passwords passwords() {
    return passwords;
  }

  /** The bytes of memory that the server may use. */
  long memory() {
    return new NodeMemory(context, machine, layout.unit()).bytes();
  }

  /** {@code postgres.settings}, with sizes in the place of shares. */
  public Map<String, String> sizedSettings() {
    return MemorySettings.SHARES.resolve(settings.settings(), this::memory);
  }

  public ReplicationAuth auth() {
    return new ReplicationAuth(settings, machine, serverSettings().isLoopback(), passwords);
  }

  public MemberLogin login() {
    return login;
  }

  public String instanceId() {
    return context.cloud().metadata().instanceId();
  }

  /** The hosts of the other members of the replica pool. The zone is asked only once. */
  public List<String> otherPoolHosts() {
    return otherPoolHosts.get();
  }

  private List<String> findOtherPoolHosts() {
    return readPool()
        .filter(set -> !set.key().setIdentifier().equals(instanceId()))
        .flatMap(set -> set.target().stream())
        .sorted()
        .toList();
  }

  /** The instances of the replica pool, read from the zone now. */
  public List<String> poolIds() {
    return readPool().flatMap(set -> set.weighted().stream()).map(Weighted::setIdentifier).toList();
  }

  private Stream<RecordSet> readPool() {
    return context.pool().stream();
  }

  /** A server's address with the credentials of the replication user. */
  public ReplicationConnection.Address address(String host, int port) {
    return address(host, port, login.inUse());
  }

  /** The same with another login; without one, the replication user gives no password. */
  public ReplicationConnection.Address address(String host, int port, Optional<PassFile.Login> as) {
    TlsOptions tls = tls();
    return new ReplicationConnection.Address(
        host,
        port,
        as.map(PassFile.Login::user).orElse(settings.replicationUser()),
        as.map(PassFile.Login::password),
        tls.sslmode(),
        tls.sslrootcert());
  }

  public ReplicationConnection.Address address(Member member) {
    return address(member.host(), member.port());
  }

  /** Where this node reaches its own server over the network. */
  public ReplicationConnection.Address ownAddress() {
    return address(serverSettings().ownHost(), layout.port()).with(new TlsPolicy(this).toItself());
  }

  /** Connects once to the database {@code postgres} of a member, for short questions. */
  public ServerConnection tryProbe(Member member) throws SQLException {
    return ServerConnection.tryOpen(address(member), PROBE_TIMEOUT);
  }

  /** Connects once. */
  public ReplicationConnection tryOpen(ReplicationConnection.Address address) throws SQLException {
    return ReplicationConnection.tryOpen(address, settings.connectTimeout());
  }

  /** Connects once to the database {@code postgres} of a primary. */
  public ServerConnection tryOpen(PrimaryLocation primary) throws SQLException {
    return ServerConnection.tryOpen(
        address(primary.address(), primary.port()), settings.connectTimeout());
  }

  public Duration startTimeout() {
    return settings.startTimeout();
  }

  /** Waits for as long as a start may take. */
  public void awaitStart(StepContext step, String what, Step.Condition condition)
      throws InterruptedException {
    step.await(
        what, startTimeout(), "postgres.start-timeout", () -> Interruptible.ask(condition::holds));
  }

  /** Waits for as long as a connection may take. */
  public void awaitAnswer(StepContext step, String what, Step.Condition condition)
      throws InterruptedException {
    step.await(
        what,
        settings.connectTimeout(),
        "postgres.connect-timeout",
        () -> Interruptible.ask(condition::holds));
  }

  /** Polls the condition, and returns whether it came true in time. */
  public boolean await(BooleanSupplier condition, Duration timeout, Duration interval)
      throws InterruptedException {
    Time time = context.time();
    TimeLimit limit = TimeLimit.of(time, timeout, "");
    while (!condition.getAsBoolean()) {
      if (limit.isOver()) {
        return false;
      }
      time.sleep(interval);
    }
    return true;
  }
}
