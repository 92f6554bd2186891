package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedSet;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.SessionOptions;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Pooler;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
public abstract sealed class PgBouncer implements Pooler
    permits BuiltInPgBouncer, ConfiguredPgBouncer {
  static final Duration TIMEOUT = Duration.ofSeconds(4);

  /** For a routine look at a primary that may be dead, while its successor needs this thread. */
  private static final Duration ROUTINE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration WHILE_CLIENTS_WAIT = Duration.ofSeconds(2);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration LONG_TRANSACTION = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  static final String SHOW = "SHOW DATABASES;\n";
  static final String SERVERS = "SHOW SERVERS;\n";
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_:][A-Za-z0-9_.:-]*");

  final Server server;
  final String key;
  final PostgresSettings.PgBouncer settings;
  private final String host;
  final ResumeNote toResume;

  final Supplier<Console> login;

  PgBouncer(
      Server server,
      String key,
      PostgresSettings.PgBouncer settings,
      String host,
      ResumeNote toResume,
      Supplier<Console> login) {
    this.server = server;
    this.key = key;
    this.settings = settings;
    this.host = host;
    this.toResume = toResume;
    this.login = login;
  }

  /**
   * The built-in and the configured ones; of an entry without a host, one for each of these
   * members.
   */
  public static List<Pooler> all(Server server, Set<String> members) {
    List<Pooler> all = new ArrayList<>();
    if (server.settings().pooler()) {
      members.forEach(host -> all.add(BuiltInPgBouncer.at(server, host)));
    }
    all.addAll(ConfiguredPgBouncer.of(server, members));
    return List.copyOf(all);
  }

  @Override
  public String name() {
    return "%s at %s:%s".formatted(key, host, settings.port());
  }

  @Override
  public Duration maxPause() {
    return settings.maxPause();
  }

  /** Whether the connections to this database are those of the cluster's clients. */
  abstract boolean isOurs(String database);

  /**
   * Leads the entries of the file to the primary, and returns whether it has changed.
   *
   * @param foreign whether that is the primary of another cluster
   */
  abstract boolean write(Path file, Member primary, boolean foreign);

  @Override
  public void awaitLongTransactions(StepContext step) throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), settings.drainTimeout(), "");
    List<OpenTransaction> left = longTransactions();
    if (!left.isEmpty()) {
      step.progress("first waits for a long transaction, " + left.get(0).text());
    }
    while (!left.isEmpty()) {
      if (limit.isOver()) {
        throw stillRunning(left);
      }
      step.time().sleep(POLL_INTERVAL);
      // Not for later ones: a busy application may always have one.
      List<Integer> backends = left.stream().map(OpenTransaction::pid).toList();
      left = longTransactions().stream().filter(one -> backends.contains(one.pid())).toList();
    }
  }

  private List<OpenTransaction> longTransactions() throws InterruptedException {
    return transactions(WHILE_CLIENTS_WAIT).stream()
        .filter(one -> one.age().compareTo(LONG_TRANSACTION) >= 0)
        .toList();
  }

  /** PAUSE answers when the database has no server connection left. It stays if we give up. */
  final void drain(String commands) throws InterruptedException {
    CommandResult result = console(commands, settings.drainTimeout());
    if (result.timedOut()) {
      throw stillRunning(transactions(WHILE_CLIENTS_WAIT));
    }
    require(result, "PAUSE");
  }

  private DeadlineException stillRunning(List<OpenTransaction> open) {
    return new DeadlineException(
        "%s still has running transactions after %s%s%s: run this again when they have ended%s"
            .formatted(
                name(),
                TimeLimit.rounded(settings.drainTimeout()),
                isManaged() ? "" : " (" + key + ".drain-timeout)",
                open.isEmpty() ? ", or does not answer" : ", above all " + open.get(0).text(),
                isManaged() ? "" : ". It needs pool_mode = transaction"));
  }

  /** To explain a wait: the oldest first, and none if it does not answer. */
  List<OpenTransaction> transactions(Duration timeout) throws InterruptedException {
    ConsoleTables shown = new ConsoleTables(console(OpenTransaction.QUESTION, timeout).output());
    return OpenTransaction.of(shown, server).stream()
        .filter(one -> isOurs(one.database()))
        .toList();
  }

  static String mayFail(String commands) {
    return "\\set ON_ERROR_STOP 0\n" + commands + "\\set ON_ERROR_STOP 1\n";
  }

  static String forEach(String command, Collection<String> databases) {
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
  List<List<String>> entries() throws InterruptedException {
    return shown(console(SHOW, TIMEOUT));
  }

  private List<List<String>> shown(CommandResult result) {
    require(result, "SHOW DATABASES");
    return entries(result);
  }

  List<List<String>> entries(CommandResult result) {
    return result
        .output()
        .lines()
        .map(line -> Splitter.on('|').splitToList(line))
        .filter(row -> settings.databases().contains(row.get(0)))
        .toList();
  }

  @Override
  public boolean repoint(Member primary) throws InterruptedException {
    return pointAt(
        primary, false, primary.instanceId().equals(server.instanceId()), this::backends);
  }

  /** This cluster has no login to the other one, so only the addresses can tell. */
  @Override
  public boolean forward(Member primary, boolean onOwnPrimary) throws InterruptedException {
    return pointAt(
        primary, true, onOwnPrimary, (to, timeout) -> connection -> !connection.goesTo(to));
  }

  /** Tells the connections to a former primary from those to the present one. */
  private interface StaleTest {
    Predicate<PooledConnection> against(Member primary, Duration timeout);
  }

  private boolean pointAt(Member primary, boolean foreign, boolean onPrimary, StaleTest test)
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
    boolean changed = here && write(settings.includeFile().get(), primary, foreign);
    if (!changed && hasAllAt(shown(inSession(SHOW)), primary)) {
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
        .filter(connection -> isOurs(connection.database()))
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

  boolean hasAllAt(List<List<String>> entries, Member primary) {
    return entries.stream().filter(entry -> leadsTo(entry, primary)).count()
        == Set.copyOf(settings.databases()).size();
  }

  boolean isOnThisNode() {
    InstanceMetadata own = server.context().cloud().metadata();
    return settings.host().isEmpty()
        || Stream.of(own.localIpv4(), own.localHostname(), own.publicIpv4(), own.publicHostname())
            .anyMatch(settings.host()::equals);
  }

  private Command command(Member primary) {
    return Command.of(
            settings.repointCommand().stream()
                .map(word -> word.replace("{address}", primary.host()))
                .map(word -> word.replace("{port}", String.valueOf(primary.port())))
                .toList())
        .within(COMMAND_TIMEOUT);
  }

  CommandResult console(String input, Duration timeout) throws InterruptedException {
    return server.programs().run(psql(input, timeout));
  }

  /** The agent keeps the session for a moment, because clients wait for its next command too. */
  CommandResult inSession(String input) throws InterruptedException {
    return server.programs().ask(psql(input, TIMEOUT), "\\echo");
  }

  private Command psql(String input, Duration timeout) {
    return psql(login.get(), AccessRule.CONSOLE).withInput(input).within(timeout);
  }

  Command psql(Console console, String database) {
    Map<String, String> environment = new HashMap<>(SessionOptions.noEnvironment());
    environment.put("PGCONNECT_TIMEOUT", "3");
    environment.put("PGDATABASE", database);
    console.password().ifPresent(password -> environment.put("PGPASSWORD", password.reveal()));
    console.tls().sslmode().ifPresent(mode -> environment.put("PGSSLMODE", mode));
    console
        .tls()
        .sslrootcert()
        .ifPresent(file -> environment.put("PGSSLROOTCERT", file.toString()));
    List<String> arguments =
        List.of(
            "-XqAtw",
            "--set=ON_ERROR_STOP=1",
            "--host=" + console.host(),
            "--port=" + settings.port(),
            "--username=" + console.user());
    return server.programs().command("psql", arguments).withEnvironment(environment);
  }

  void require(CommandResult result, String command) {
    if (!result.succeeded() && !isDown(result)) {
      throw failure(reason(result), command);
    }
  }

  /** Only a refused connection or a missing socket proves that it does not run. */
  static boolean isDown(CommandResult failed) {
    String said = failed.errors();
    return said.contains("Connection refused")
        || (said.contains(".s.PGSQL.") && said.contains("No such file or directory"));
  }

  static String reason(CommandResult failed) {
    return failed.timedOut() ? "no answer" : failed.lastWords(2);
  }

  EnvironmentException failure(String why, String command) {
    return new EnvironmentException(
        "%s did not carry out %s: %s. Expected a console that this node reaches, and '%s' among its admin_users"
            .formatted(name(), command, why, settings.user()));
  }
}
