package io.ec2cluster.postgres.internal.pooler;

import io.ec2cluster.config.Secret;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.ErrorText;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A member's built-in PgBouncer. All of its databases are ours, and are paused as one. */
final class BuiltInPgBouncer extends PgBouncer {
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LOGINS = Duration.ofSeconds(2);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
  private static final int WHILE_PAUSED = 1;

  private final PoolerFiles files;

  private BuiltInPgBouncer(Server server, PoolerFiles files, String host, Supplier<Console> login) {
    super(
        server,
        "postgres.pooler",
        new PostgresSettings.PgBouncer(
            Optional.empty(),
            server.settings().poolerPort(),
            server.settings().replicationUser(),
            Optional.empty(),
            List.of(ServerConnection.DATABASE),
            Optional.of(files.path(PoolerFiles.DATABASES)),
            List.of(),
            DRAIN_TIMEOUT,
            MAX_PAUSE),
        host,
        new ResumeNote(server.context(), "pooler-" + host),
        login);
    this.files = files;
  }

  static BuiltInPgBouncer at(Server server, String host) {
    return host.equals(ownAddress(server)) ? own(server) : ofMember(server, host);
  }

  /** This node's built-in one, whose own user needs no password at its socket. */
  static BuiltInPgBouncer own(Server server) {
    PoolerFiles files = new PoolerFiles(server);
    String folder = files.folder().toString();
    return new BuiltInPgBouncer(
        server,
        files,
        ownAddress(server),
        () -> new Console(folder, AccessRule.CONSOLE, Optional.empty()));
  }

  /** A member's built-in one, asked with the members' login. */
  static BuiltInPgBouncer ofMember(Server server, String host) {
    return new BuiltInPgBouncer(
        server,
        new PoolerFiles(server),
        host,
        () -> {
          Optional<PassFile.Login> member = server.login().inUse();
          return new Console(
              host,
              member.map(PassFile.Login::user).orElseGet(server.login()::user),
              member.map(PassFile.Login::password),
              server.tls());
        });
  }

  private static String ownAddress(Server server) {
    return server.context().cloud().metadata().address().orElse("localhost");
  }

  @Override
  public boolean isManaged() {
    return true;
  }

  @Override
  boolean isOurs(String database) {
    return true;
  }

  @Override
  boolean write(Path file, Member primary, boolean foreign) {
    return files.pointAt(primary, foreign ? new PoolerConfig(server).foreignTls() : "");
  }

  @Override
  public void pause() throws InterruptedException {
    awaitLogins();
    drain("PAUSE;\n");
  }

  /** KILL pauses a single database, whose row then ends with 1 for paused and 0 for disabled. */
  @Override
  public void resume() throws InterruptedException {
    int size = findLabel().map(PoolerLabel::size).orElse(server.settings().poolerSize());
    CommandResult result = inSession(poolSize(size) + mayFail("RESUME;\n") + SHOW);
    require(result, "RESUME");
    List<String> killed =
        result
            .output()
            .lines()
            .filter(row -> row.endsWith("|1|0"))
            .map(row -> row.substring(0, row.indexOf('|')))
            .toList();
    if (!killed.isEmpty()) {
      require(inSession(mayFail(forEach("RESUME", killed))), "RESUME");
    }
    toResume.delete();
  }

  /**
   * PAUSE counts a login to the server that it interrupts as failed. After RESUME, clients would
   * then be turned away until one has worked (PgBouncer's objects.c, check_fast_fail). So the pools
   * stop growing first.
   */
  private void awaitLogins() throws InterruptedException {
    TimeLimit limit = TimeLimit.of(server.context().time(), LOGINS, "");
    CommandResult servers;
    do {
      servers = inSession(poolSize(WHILE_PAUSED) + SERVERS);
      require(servers, "SET");
    } while (servers.output().contains("|new|") && !limit.isOver());
  }

  private static String poolSize(int size) {
    return set(PoolerConfig.POOL_SIZE, size);
  }

  private static String set(String name, Object value) {
    return "SET %s = '%s';\n".formatted(name, value);
  }

  /** Whether these settings have the size with which a pause begins. */
  static boolean isPausing(ConsoleTables.Row settings) {
    return settings.number(PoolerConfig.POOL_SIZE) == WHILE_PAUSED
        && PoolerLabel.find(settings).filter(label -> label.size() == WHILE_PAUSED).isEmpty();
  }

  /** Sets those of the settings that differ from the present ones. */
  void change(ConsoleTables.Row now, Map<String, String> next) throws InterruptedException {
    String changes =
        next.entrySet().stream()
            .filter(one -> !now.text(one.getKey()).equals(one.getValue()))
            .map(one -> set(one.getKey(), one.getValue()))
            .collect(Collectors.joining());
    if (!changes.isEmpty()) {
      require(inSession(changes), "SET");
    }
  }

  Optional<PoolerLabel> findLabel() throws InterruptedException {
    return PoolerLabel.find(shownSettings());
  }

  ConsoleTables.Row shownSettings() throws InterruptedException {
    return show(ConsoleTables.question("CONFIG")).pairs(0, "key", "value");
  }

  List<Pool> pools() throws InterruptedException {
    return Pool.inUse(show(ConsoleTables.question("POOLS")).rows(0));
  }

  PoolerLoad load() throws InterruptedException {
    return PoolerLoad.of(show(PoolerLoad.QUESTION));
  }

  private ConsoleTables show(String question) throws InterruptedException {
    CommandResult result = inSession(question);
    require(result, "SHOW");
    return new ConsoleTables(result.output());
  }

  /** Makes it read its files, and returns whether it runs. */
  boolean readFiles() throws InterruptedException {
    CommandResult result = console("RELOAD;\n", TIMEOUT);
    require(result, "RELOAD");
    return result.succeeded();
  }

  /** Closes the connections to these databases as soon as they are released. */
  void reconnect(Collection<String> databases) throws InterruptedException {
    require(console(mayFail(forEach("RECONNECT", databases)), TIMEOUT), "RECONNECT");
  }

  /** Logs in as a client, and returns whether that has worked. */
  boolean logIn(String database, String user, Secret password) throws InterruptedException {
    Console client = new Console(login.get().host(), user, Optional.of(password));
    return server.programs().run(psql(client, database).withInput("").within(TIMEOUT)).succeeded();
  }

  /** A pool stays once a client has used it. The console has one too. */
  boolean hasHadClients() throws InterruptedException {
    return console("SHOW POOLS;\n", TIMEOUT).output().lines().count() > 1;
  }

  /** What keeps all clients of the pooler with this name from the primary. */
  Optional<Finding> fault(String pooler, Optional<Member> primary) throws InterruptedException {
    CommandResult result = inSession(SHOW);
    if (result.succeeded()) {
      return primary
          .filter(member -> !hasAllAt(entries(result), member))
          .map(member -> pooler + " does not lead to the primary " + member.instanceId())
          .map(fact -> Finding.problem(fact, PoolerCheck.SEE_AGENT));
    }
    if (isDown(result)) {
      return Optional.of(Finding.problem(pooler + " does not run", PoolerCheck.SEE_AGENT));
    }
    return Optional.of(
        Finding.problem(
            "%s does not answer at port %s (%s)"
                .formatted(pooler, settings.port(), ErrorText.inOneLine(reason(result))),
            result.timedOut() || result.errors().contains("timeout expired")
                ? "see that the members reach that port. If so, it is frozen or out of files: read its log and kill its process, which is then started again"
                : PoolerCheck.SEE_AGENT));
  }
}
