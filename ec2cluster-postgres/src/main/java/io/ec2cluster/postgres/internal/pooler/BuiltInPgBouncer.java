package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Splitter;
import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.ErrorText;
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
        () ->
            server
                .login()
                .inUse()
                .map(member -> new Console(host, member.user(), Optional.of(member.password())))
                .orElseGet(() -> new Console(host, server.login().user(), Optional.empty())));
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
  boolean write(Path file, Member primary) {
    return files.pointAt(primary);
  }

  @Override
  public void pause() throws InterruptedException {
    awaitLogins();
    drain("PAUSE;\n", "", "");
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
    return "SET %s = %s;\n".formatted(PoolerConfig.POOL_SIZE, size);
  }

  /**
   * Sets the label, and its size unless a pause has begun. Returns whether the pools have shrunk.
   */
  boolean relabel(PoolerLabel label) throws InterruptedException {
    Map<String, String> now = shownSettings();
    Optional<PoolerLabel> before = PoolerLabel.find(now);
    int size = Integer.parseInt(now.getOrDefault(PoolerConfig.POOL_SIZE, "0"));
    boolean paused = size == WHILE_PAUSED && before.filter(old -> old.size() == size).isEmpty();
    String resize = paused || size == label.size() ? "" : poolSize(label.size());
    if (!resize.isEmpty() || !before.equals(Optional.of(label))) {
      require(
          inSession(resize + "SET %s = '%s';\n".formatted(PoolerLabel.SETTING, label.text())),
          "SET");
    }
    return label.size() < size;
  }

  Optional<PoolerLabel> findLabel() throws InterruptedException {
    return PoolerLabel.find(shownSettings());
  }

  private Map<String, String> shownSettings() throws InterruptedException {
    CommandResult result = inSession("SHOW CONFIG;\n");
    require(result, "SHOW CONFIG");
    return result
        .output()
        .lines()
        .map(Splitter.on('|')::splitToList)
        .filter(row -> row.size() > 1)
        .collect(Collectors.toMap(row -> row.get(0), row -> row.get(1), (first, second) -> first));
  }

  List<Pool> pools() throws InterruptedException {
    CommandResult result = inSession("\\t off\nSHOW POOLS;\n\\t on\n");
    require(result, "SHOW POOLS");
    return Pool.inUse(result.output());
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

  /** What is wrong with it, as the end of a sentence. */
  Optional<String> fault(Optional<Member> primary) throws InterruptedException {
    CommandResult result = inSession(SHOW);
    if (!result.succeeded()) {
      return Optional.of(
          isDown(result)
              ? "does not run"
              : "does not answer at port %s (%s)"
                  .formatted(settings.port(), ErrorText.inOneLine(reason(result))));
    }
    return primary
        .filter(member -> !hasAllAt(entries(result), member))
        .map(member -> "does not lead to the primary " + member.instanceId());
  }
}
