package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedSet;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.Secret;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.PasswordFile;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.ErrorText;
import io.ec2cluster.postgres.internal.format.SessionOptions;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Pooler;
import io.ec2cluster.spi.TimeLimit;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One PgBouncer, asked at its console by psql. The console cannot change a database's host, only
 * read the files again (PgBouncer's documentation, "Usage", "Process controlling commands").
 */
public final class PgBouncer implements Pooler {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  /** For a routine look at a primary that may be dead, while its successor needs this thread. */
  private static final Duration ROUTINE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LOGINS = Duration.ofSeconds(2);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
  private static final int WHILE_PAUSED = 1;
  private static final String SHOW = "SHOW DATABASES;\n";
  private static final String SERVERS = "SHOW SERVERS;\n";
  private static final String NO_ADMIN = "admin access needed";
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_:][A-Za-z0-9_.:-]*");

  private final Server server;
  private final String key;
  private final PostgresSettings.PgBouncer settings;
  private final String host;
  private final ResumeNote toResume;

  private final Supplier<Console> login;

  /** Present for the built-in one. All of its databases are ours, and are paused as one. */
  private final Optional<PoolerFiles> builtIn;

  private PgBouncer(Server server, String name, PostgresSettings.PgBouncer settings, String host) {
    this.server = server;
    this.key = "postgres.pgbouncer." + name;
    this.settings = settings;
    this.host = host;
    this.toResume = new ResumeNote(server.context(), "pgbouncer-" + name + "-" + host);
    this.login =
        () ->
            new Console(
                host,
                settings.user(),
                settings
                    .passwordFile()
                    .map(file -> PasswordFile.read(key + ".password-file", file)));
    this.builtIn = Optional.empty();
  }

  private PgBouncer(Server server, String host, Supplier<Console> login) {
    PoolerFiles files = new PoolerFiles(server);
    this.server = server;
    this.key = "postgres.pooler";
    this.settings =
        new PostgresSettings.PgBouncer(
            Optional.empty(),
            server.settings().poolerPort(),
            server.settings().replicationUser(),
            Optional.empty(),
            List.of(ServerConnection.DATABASE),
            Optional.of(files.path(PoolerFiles.DATABASES)),
            List.of(),
            DRAIN_TIMEOUT,
            MAX_PAUSE);
    this.host = host;
    this.toResume = new ResumeNote(server.context(), "pooler-" + host);
    this.login = login;
    this.builtIn = Optional.of(files);
  }

  /** This node's built-in one, whose own user needs no password at its socket. */
  static PgBouncer own(Server server) {
    String folder = new PoolerFiles(server).folder().toString();
    return new PgBouncer(
        server,
        ownAddress(server),
        () -> new Console(folder, AccessRule.CONSOLE, Optional.empty()));
  }

  /** A member's built-in one, asked with the members' login. */
  static PgBouncer ofMember(Server server, String host) {
    return new PgBouncer(
        server,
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

  /** The configured ones; of an entry without a host, one for each of these members. */
  public static List<Pooler> all(Server server, Set<String> members) {
    List<Pooler> all = new ArrayList<>();
    if (server.settings().pooler()) {
      members.forEach(
          host -> all.add(host.equals(ownAddress(server)) ? own(server) : ofMember(server, host)));
    }
    server
        .settings()
        .pgbouncer()
        .forEach(
            (name, settings) ->
                settings
                    .host()
                    .map(Set::of)
                    .orElse(members)
                    .forEach(host -> all.add(new PgBouncer(server, name, settings, host))));
    return List.copyOf(all);
  }

  /** For {@code doctor}: whether the consoles let this node in, and know the databases. */
  public static Finding finding(Server server) throws InterruptedException {
    if (server.settings().pgbouncer().isEmpty()) {
      return Finding.ok("none is configured");
    }
    if (server.context().settings().failover() != FailoverPolicy.AUTOMATIC) {
      return Finding.problem("postgres.pgbouncer needs agents", "set failover: automatic");
    }
    for (Pooler pooler : all(server, Set.of(server.serverSettings().ownHost()))) {
      if (pooler.isManaged()) {
        continue;
      }
      PgBouncer bouncer = (PgBouncer) pooler;
      List<List<String>> entries = bouncer.entries();
      if (entries.isEmpty()) {
        return Finding.warning(
            pooler.name() + " does not run, or has none of its databases",
            "start it, or correct the settings");
      }
      List<String> elsewhere = bouncer.outsideIncludeFile(entries);
      if (!elsewhere.isEmpty()) {
        return Finding.warning(
            "%s has %s outside of its include-file, so the agent will add entries without their options"
                .formatted(pooler.name(), elsewhere),
            "move these entries into the include-file");
      }
    }
    return Finding.ok("each console lets this node in");
  }

  private List<String> outsideIncludeFile(List<List<String>> entries) {
    if (settings.includeFile().isEmpty() || !isOnThisNode()) {
      return List.of();
    }
    IncludeFile file = new IncludeFile(OwnedFiles.readVerbatim(settings.includeFile().get()));
    return entries.stream().map(entry -> entry.get(0)).filter(name -> !file.serves(name)).toList();
  }

  @Override
  public String name() {
    return "%s at %s:%s".formatted(key, host, settings.port());
  }

  @Override
  public boolean isManaged() {
    return builtIn.isPresent();
  }

  @Override
  public Duration maxPause() {
    return settings.maxPause();
  }

  /** PAUSE answers when the database has no server connection left. It stays if we give up. */
  @Override
  public void pause() throws InterruptedException {
    if (isManaged()) {
      awaitLogins();
    }
    CommandResult result =
        console(
            isManaged() ? "PAUSE;\n" : forEach("PAUSE", settings.databases()),
            settings.drainTimeout());
    if (result.timedOut() && isManaged()) {
      throw new DeadlineException(
          "%s still has running transactions after %s, or does not answer: run this again when they have ended"
              .formatted(name(), TimeLimit.rounded(DRAIN_TIMEOUT)));
    }
    if (result.timedOut()) {
      throw new DeadlineException(
          "%s still has running transactions after %s (%s.drain-timeout), or does not answer: run this again when they have ended. It needs pool_mode = transaction"
              .formatted(name(), TimeLimit.rounded(settings.drainTimeout()), key));
    }
    require(result, "PAUSE");
  }

  /** RESUME fails for a database that is not paused, or not known: it then has nothing to do. */
  @Override
  public void resume() throws InterruptedException {
    if (isManaged()) {
      resumeAll();
      return;
    }
    CommandResult result =
        inSession(mayFail(forEach("RESUME", settings.databases())) + "\\echo :LAST_ERROR_MESSAGE");
    require(result, "RESUME");
    if (result.output().contains(NO_ADMIN)) {
      throw failure(NO_ADMIN, "RESUME");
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

  /** KILL pauses a single database, whose row then ends with 1 for paused and 0 for disabled. */
  private void resumeAll() throws InterruptedException {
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

  private static String mayFail(String commands) {
    return "\\set ON_ERROR_STOP 0\n" + commands + "\\set ON_ERROR_STOP 1\n";
  }

  private static String forEach(String command, Collection<String> databases) {
    return databases.stream()
        .map(database -> command + " " + SqlQuoting.identifier(database) + ";\n")
        .collect(Collectors.joining());
  }

  @Override
  public boolean leadsTo(Member primary) throws InterruptedException {
    return shown(inSession(SHOW)).stream().allMatch(entry -> leadsTo(entry, primary));
  }

  private static boolean leadsTo(List<String> entry, Member primary) {
    return entry.subList(1, 3).equals(List.of(primary.host(), String.valueOf(primary.port())));
  }

  /** Our rows of SHOW DATABASES, which begin with name, host and port; none if it does not run. */
  private List<List<String>> entries() throws InterruptedException {
    return shown(console(SHOW, TIMEOUT));
  }

  private List<List<String>> shown(CommandResult result) {
    require(result, "SHOW DATABASES");
    return entries(result);
  }

  private List<List<String>> entries(CommandResult result) {
    return result
        .output()
        .lines()
        .map(line -> Splitter.on('|').splitToList(line))
        .filter(row -> settings.databases().contains(row.get(0)))
        .toList();
  }

  @Override
  public boolean repoint(Member primary) throws InterruptedException {
    return pointAt(primary, primary.instanceId().equals(server.instanceId()), this::backends);
  }

  /** This cluster has no login to the other one, so only the addresses can tell. */
  @Override
  public boolean forward(Member primary, boolean onOwnPrimary) throws InterruptedException {
    return pointAt(primary, onOwnPrimary, (to, timeout) -> connection -> !connection.goesTo(to));
  }

  /** Tells the connections to a former primary from those to the present one. */
  private interface StaleTest {
    Predicate<PooledConnection> against(Member primary, Duration timeout);
  }

  private boolean pointAt(Member primary, boolean onPrimary, StaleTest test)
      throws InterruptedException {
    if (!HOST.matcher(primary.host()).matches()) {
      throw new RefusedException(
          "found '%s' as the primary's address, expected a host name or an address: see who writes the role record"
              .formatted(primary.host()));
    }
    boolean here = settings.includeFile().isPresent();
    if (here ? !isOnThisNode() : !onPrimary) {
      return false;
    }
    // First, because one that does not run reads the file when it starts.
    boolean changed = here && write(settings.includeFile().get(), primary);
    if (!changed && hasAllAt(entries(), primary)) {
      return toResume.exists() || killStale(primary, test);
    }
    if (!here) {
      server.programs().require(command(primary), key + ".repoint-command");
    }
    return reload(primary, test);
  }

  /**
   * KILL closes all connections of a database, and pauses it (PgBouncer's documentation, "Usage").
   * It comes before RELOAD, while no client can be working with the new primary yet.
   *
   * @return whether it runs
   */
  private boolean reload(Member primary, StaleTest test) throws InterruptedException {
    Set<String> stale = Set.of();
    try {
      stale = withStaleConnections(primary, inUse(), TIMEOUT, test);
    } catch (EnvironmentException later) {
      // New transactions come first. The next call tries again, and reports it.
    }
    toResume.create();
    CommandResult reloaded =
        inSession(
            mayFail(forEach("KILL", stale))
                + "RELOAD;\n"
                + mayFail(forEach("RESUME", stale))
                + SHOW);
    require(reloaded, "RELOAD");
    if (!reloaded.succeeded()) {
      toResume.delete();
    }
    if (reloaded.succeeded() && !hasAllAt(entries(reloaded), primary)) {
      throw new EnvironmentException(
          "%s does not lead %s to %s after RELOAD: expected that its [databases] %s"
              .formatted(
                  name(),
                  settings.databases(),
                  primary,
                  settings
                      .includeFile()
                      .map(file -> "has the line '%include " + file + "'")
                      .orElse("is changed by repoint-command")));
    }
    return reloaded.succeeded();
  }

  /**
   * For connections that have outlasted a RELOAD, ours or anybody's, or a reboot of the primary.
   * Returns whether any had.
   */
  private boolean killStale(Member primary, StaleTest test) throws InterruptedException {
    List<PooledConnection> connections =
        inUse().stream().filter(one -> one.outdated() || one.goesTo(primary)).toList();
    boolean routine = connections.stream().allMatch(one -> one.goesTo(primary));
    Set<String> stale;
    try {
      stale = withStaleConnections(primary, connections, routine ? ROUTINE_TIMEOUT : TIMEOUT, test);
    } catch (EnvironmentException unknown) {
      if (routine) {
        return false;
      }
      throw unknown;
    }
    if (stale.isEmpty()) {
      return false;
    }
    toResume.create();
    require(console(forEach("KILL", stale), TIMEOUT), "KILL");
    return true;
  }

  /**
   * The databases of those connections that are stale. PgBouncer is asked again after the primary,
   * because a connection may have ended in between.
   */
  private Set<String> withStaleConnections(
      Member primary, List<PooledConnection> connections, Duration timeout, StaleTest test)
      throws InterruptedException {
    if (connections.isEmpty()) {
      return Set.of();
    }
    List<PooledConnection> stale =
        connections.stream().filter(test.against(primary, timeout)).toList();
    if (stale.isEmpty()) {
      return Set.of();
    }
    return inUse().stream()
        .filter(stale::contains)
        .map(PooledConnection::database)
        .collect(ImmutableSortedSet.toImmutableSortedSet(String::compareTo));
  }

  private List<PooledConnection> inUse() throws InterruptedException {
    CommandResult result = inSession(SERVERS);
    require(result, "SHOW SERVERS");
    return PooledConnection.inUse(result.output()).stream()
        .filter(connection -> isManaged() || settings.databases().contains(connection.database()))
        .toList();
  }

  private Predicate<PooledConnection> backends(Member primary, Duration timeout) {
    try (ServerConnection connection =
        ServerConnection.tryOpenEvenIfFull(
            server.address(primary.host(), primary.port()), timeout)) {
      return Backends.read(primary, connection)::isStale;
    } catch (SQLException failure) {
      throw new EnvironmentException(
          "%s may still have connections to a former primary, and %s cannot tell: %s"
              .formatted(name(), primary, failure.getMessage()),
          failure);
    }
  }

  private boolean hasAllAt(List<List<String>> entries, Member primary) {
    return entries.stream().filter(entry -> leadsTo(entry, primary)).count()
        == Set.copyOf(settings.databases()).size();
  }

  private boolean isOnThisNode() {
    InstanceMetadata own = server.context().cloud().metadata();
    return settings.host().isEmpty()
        || Stream.of(own.localIpv4(), own.localHostname(), own.publicIpv4(), own.publicHostname())
            .anyMatch(settings.host()::equals);
  }

  /** Returns whether the file has changed. */
  private boolean write(Path file, Member primary) {
    if (builtIn.isPresent()) {
      return builtIn.get().pointAt(primary);
    }
    byte[] before = OwnedFiles.readBytes(file);
    byte[] after =
        IncludeFile.pointedAt(before, settings.databases(), primary.host(), primary.port());
    if (Arrays.equals(after, before)) {
      return false;
    }
    server.files().rewrite(file, after);
    return true;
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

  private Command command(Member primary) {
    return Command.of(
            settings.repointCommand().stream()
                .map(word -> word.replace("{address}", primary.host()))
                .map(word -> word.replace("{port}", String.valueOf(primary.port())))
                .toList())
        .within(COMMAND_TIMEOUT);
  }

  private CommandResult console(String input, Duration timeout) throws InterruptedException {
    return server.programs().run(psql(input, timeout));
  }

  /** The agent keeps the session for a moment, because clients wait for its next command too. */
  private CommandResult inSession(String input) throws InterruptedException {
    return server.programs().ask(psql(input, TIMEOUT), "\\echo");
  }

  private Command psql(String input, Duration timeout) {
    return psql(login.get(), AccessRule.CONSOLE).withInput(input).within(timeout);
  }

  private Command psql(Console console, String database) {
    Map<String, String> environment = new HashMap<>(SessionOptions.noEnvironment());
    environment.put("PGCONNECT_TIMEOUT", "3");
    environment.put("PGDATABASE", database);
    console.password().ifPresent(password -> environment.put("PGPASSWORD", password.reveal()));
    List<String> arguments =
        List.of(
            "-XqAtw",
            "--set=ON_ERROR_STOP=1",
            "--host=" + console.host(),
            "--port=" + settings.port(),
            "--username=" + console.user());
    return server.programs().command("psql", arguments).withEnvironment(environment);
  }

  private void require(CommandResult result, String command) {
    if (!result.succeeded() && !isDown(result)) {
      throw failure(reason(result), command);
    }
  }

  /** Only a refused connection or a missing socket proves that it does not run. */
  private static boolean isDown(CommandResult failed) {
    String said = failed.errors();
    return said.contains("Connection refused")
        || (said.contains(".s.PGSQL.") && said.contains("No such file or directory"));
  }

  private static String reason(CommandResult failed) {
    return failed.timedOut() ? "no answer" : failed.lastWords(2);
  }

  private EnvironmentException failure(String why, String command) {
    return new EnvironmentException(
        "%s did not carry out %s: %s. Expected a console that this node reaches, and '%s' among its admin_users"
            .formatted(name(), command, why, settings.user()));
  }
}
