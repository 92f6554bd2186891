package io.ec2cluster.postgres;

import static io.ec2cluster.testing.standin.AgentStandIns.primary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.jr.ob.JSON;
import io.ec2cluster.AgentView;
import io.ec2cluster.Outcome;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.spi.Member;
import io.ec2cluster.testing.standin.AgentStandIns;
import io.ec2cluster.testing.standin.SilentRelay;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLSession;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLException;
import org.slf4j.Logger;

/**
 * The JDBC driver with real servers and TLS. The first primary is a relay to the same server as its
 * successor, so that it can fall silent in each test.
 */
@Tag("ci")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DriverIT {
  private static final String ADDRESS = "SELECT host(inet_server_addr())";

  private final TestCluster cluster = new TestCluster();
  private final Node server = cluster.node(11);
  private final Member successor = member(server);
  private final List<Member> replicas = new ArrayList<>();
  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private AgentStandIns agents;
  private SilentRelay relay;
  private Member first;

  @BeforeAll
  void startServers() {
    assertThat(cluster.init(server).outcome()).isEqualTo(Outcome.DONE);
    String certificate =
        "cd \"$0\" && openssl req -x509 -nodes -subj /CN=db -addext subjectAltName=DNS:localhost,IP:127.0.0.12 -newkey rsa:2048 -keyout server.key -out server.crt";
    assertThat(
            cluster.program(List.of("sh", "-c", certificate, server.data().toString())).succeeded())
        .isTrue();
    cluster.sql(server, "ALTER SYSTEM SET ssl = on");
    cluster.sql(
        server,
        "CREATE ROLE shop LOGIN SUPERUSER PASSWORD 'shop'; CREATE TABLE notes (note text); SELECT pg_reload_conf()");
    for (Node replica : List.of(cluster.node(12), cluster.node(13))) {
      assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
      replicas.add(member(replica));
    }
  }

  @BeforeEach
  void startAgents() throws IOException {
    agents = new AgentStandIns();
    relay = new SilentRelay(server.address(), cluster.port());
    first = new Member("i-1", "127.0.0.1", relay.port());
    agents.agree(primary(first, 1), first, successor);
  }

  @AfterEach
  void stopAgents() throws IOException, SQLException {
    relay.close();
    agents.close();
    for (Connection connection : connections) {
      connection.close();
    }
  }

  @AfterAll
  void stopServers() {
    cluster.close();
  }

  @Test
  void aNewPrimaryEndsAllWaitsForTheOldOneAndNothingIsRepeated() throws Exception {
    Connection idle = connect("");
    Connection automatic = connect("");
    Connection committing = inTransaction("committing");
    Connection bySql = inTransaction("by SQL");
    Connection working = inTransaction("working");
    Connection pausing = inTransaction("pausing");
    Connection finished = inTransaction("finished");
    finished.commit();
    relay.silence();
    Future<?> insert =
        blocked(
            "processResults",
            () -> ask(automatic, "INSERT INTO notes VALUES ('automatic') RETURNING 1"));
    Future<?> commit =
        blocked(
            "processResults",
            () -> {
              committing.commit();
              return "";
            });
    Future<?> sqlCommit = blocked("processResults", () -> ask(bySql, "SELECT 1; commit"));
    Future<?> query = blocked("processResults", () -> ask(working, "SELECT 1"));
    Future<Connection> login = blocked("logIn", () -> connect(""));
    cluster.awaitSql(server, "SELECT count(*) FROM notes", "4");

    agents.agree(primary(successor, 2), successor);

    for (Future<?> unknown : List.of(insert, commit, sqlCommit)) {
      assertFails(unknown, "08007", "the primary is now i-11", "is unknown");
    }
    assertFails(query, "08003", "committed nothing");
    assertThat(ask(login.get(), "SELECT string_agg(note, ', ' ORDER BY note) FROM notes"))
        .isEqualTo("automatic, by SQL, committing, finished");
    while (!idle.isClosed() || !pausing.isClosed() || !finished.isClosed()) {
      Thread.sleep(10);
    }
    assertThatThrownBy(() -> finished.setAutoCommit(true))
        .hasFieldOrPropertyWithValue("SQLState", "08006")
        .hasMessageContaining("do not repeat");
    assertThatThrownBy(() -> idle.setAutoCommit(false))
        .hasFieldOrPropertyWithValue("SQLState", "08003");
    assertThatThrownBy(pausing::clearWarnings).hasFieldOrPropertyWithValue("SQLState", "08003");
    assertThatThrownBy(pausing::commit).hasFieldOrPropertyWithValue("SQLState", "08003");
    assertThatThrownBy(committing::rollback).hasFieldOrPropertyWithValue("SQLState", "08007");
  }

  @Test
  void aWriteThatADeadMachineBlocksIsEndedToo() throws Exception {
    Connection connection = connect("");
    relay.deafen();
    Future<?> write =
        blocked("implWrite", () -> ask(connection, "SELECT '" + "x".repeat(30_000_000) + "'"));

    agents.agree(primary(successor, 2), successor);

    assertFails(write, "08007", "the primary is now i-11");
  }

  @Test
  void aServerThatHasRebootedLosesItsConnectionsWithoutANewPrimary() throws Exception {
    Connection connection = inTransaction("rebooted");
    relay.silence();
    Future<?> query = blocked("processResults", () -> ask(connection, "SELECT 1"));

    relay.refuse();
    agents.stop(first);

    assertFails(query, "08003", "neither that server nor its agent answers");
  }

  @Test
  void aFrozenServerLosesItsConnectionsAndAMerelyUnhealthyOneDoesNot() throws Exception {
    try (SilentRelay toReplica = new SilentRelay(replicas.get(0).host(), cluster.port())) {
      Member frozen = new Member("i-1", "127.0.0.1", toReplica.port());
      agents.agree(primary(successor, 2), frozen, successor);
      Connection reader = connect("&targetServerType=secondary");
      Connection writer = connect("");
      toReplica.silence();
      Future<?> read = blocked("processResults", () -> ask(reader, "SELECT 1"));

      agents.agree(Optional.empty(), frozen, successor);

      assertThat(ask(writer, "SELECT 1, pg_sleep(35)")).isEqualTo("1");
      assertFails(read, "08007", "has answered no login");
    }
  }

  @Test
  void queriesAndLoginsGoOnWhileAllAgentsAreDown() throws SQLException {
    Connection connection = connect("");

    agents.close();

    assertThat(ask(connection, "SELECT 1, pg_sleep(3)")).isEqualTo("1");
    assertThat(connection.getNetworkTimeout()).isZero();
    assertThat(ask(connect(""), "SELECT 2")).isEqualTo("2");
  }

  @Test
  void aLoginWaitsForAPrimaryAndTakesNoReplicaForOne() throws Exception {
    agents.agree(Optional.empty(), first, successor);
    Future<Connection> login = blocked("sleep", () -> connect(""));
    assertThatThrownBy(() -> connect("&loginTimeout=0.2"))
        .hasMessageContaining("the agents name none");

    agents.agree(primary(replicas.get(0), 2), first, successor);
    while (!catchThrowable(() -> connect("&loginTimeout=1"))
        .toString()
        .contains("runs as a replica")) {
      assertThat(login).isNotDone();
    }
    agents.agree(primary(successor, 3), successor);

    assertThat(ask(login.get(), ADDRESS)).isEqualTo(server.address());
  }

  @Test
  void readersAreSpreadKeptAndFallBackToThePrimary() throws Exception {
    agents.stop(successor);
    agents.agree(primary(first, 1), first, replicas.get(0), replicas.get(1));
    String reader = "&targetServerType=preferSecondary";
    Connection writer = connect("");
    for (Member replica : replicas) {
      awaitReadersAt(replica);
    }
    List<Connection> readers =
        List.of(connect(reader), connect(reader), connect(reader), connect(reader));

    agents.agree(primary(successor, 2), successor, replicas.get(0), replicas.get(1));
    while (!writer.isClosed()) {
      Thread.sleep(10);
    }

    assertThat(readers)
        .extracting(one -> ask(one, ADDRESS))
        .containsExactlyInAnyOrder("127.0.0.12", "127.0.0.12", "127.0.0.13", "127.0.0.13");
    replicas.forEach(agents::stop);
    awaitReadersAt(successor);
    assertThatThrownBy(() -> connect("&targetServerType=secondary&loginTimeout=0.2"))
        .hasMessageContaining("a healthy replica");
  }

  @Test
  void aSilentReplicaWhoseAgentAnswersDoesNotKeepReadersFromTheOthers() throws Exception {
    agents.agree(primary(successor, 2), successor, first);
    relay.silence();
    String patient = "&sslResponseTimeout=100000&connectTimeout=100";
    String reader = patient + "&targetServerType=preferSecondary";

    assertThat(ask(connect(reader + "&loginTimeout=6"), ADDRESS)).isEqualTo(server.address());
    assertThat(ask(connect(reader + "&loginTimeout=2"), ADDRESS))
        .as("a timeout too short to share is not spent on it")
        .isEqualTo(server.address());
    assertThatThrownBy(() -> connect(patient + "&targetServerType=secondary&loginTimeout=0.3"))
        .hasMessageContainingAll("i-1 (", "may reach that port");
  }

  private void awaitReadersAt(Member member) throws SQLException {
    String address;
    do {
      try (Connection reader = connect("&targetServerType=preferSecondary")) {
        address = ask(reader, ADDRESS);
      }
    } while (!address.equals(member.host()));
  }

  @Test
  void allElseIsAsWithPgjdbc() throws SQLException, IOException {
    assertThatThrownBy(() -> connect("&user=nobody"))
        .hasFieldOrPropertyWithValue("SQLState", "28P01");
    assertThat(
            ask(
                connect("&options=-c%20default_transaction_read_only=on"),
                "SHOW transaction_read_only"))
        .isEqualTo("on");
    Connection connection = inTransaction("copied");

    assertThat(
            connection
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("COPY notes FROM STDIN", new StringReader("a\nb\n")))
        .isEqualTo(2);
    try (Statement statement = connection.createStatement()) {
      assertThat(statement.getConnection()).isSameAs(connection);
      assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
      assertThatThrownBy(() -> statement.execute("DO 'BEGIN RAISE connection_failure; END'"))
          .isInstanceOf(PSQLException.class);
    }
  }

  @Test
  void aCommitWhoseWaitForAReplicaIsCancelledHasAnUnknownOutcome() throws Exception {
    cluster.sql(server, "CREATE TABLE cancelled (n int)");
    String insert = "INSERT INTO cancelled VALUES (1)";
    Connection connection = connect("");
    Statement statement = connection.createStatement();
    PreparedStatement batch = connection.prepareStatement(insert);
    letCommitsWaitFor("nobody");
    try {
      assertCancelled(() -> statement.execute(insert));
      assertCancelled(() -> statement.execute("BEGIN; " + insert + "; COMMIT; SELECT 1 / 0"));
      batch.addBatch();
      batch.addBatch();
      assertCancelled(batch::executeBatch);
      connection.setAutoCommit(false);
      statement.execute(insert);
      assertCancelled(() -> {
        connection.commit();
        return "";
      });
      statement.execute(insert);
      assertCancelled(() -> {
        connection.setAutoCommit(true);
        return "";
      });
    } finally {
      letCommitsWaitFor("");
    }

    connection.setAutoCommit(false);
    statement.execute(
        insert + "; DO 'BEGIN RAISE WARNING ''canceling wait for synchronous replication''; END'");
    connection.commit();
    assertThat(ask(connection, "SELECT count(*) FROM cancelled")).isEqualTo("7");
  }

  @Test
  void aCancelledCommitOfACopyHasAnUnknownOutcome() throws Exception {
    cluster.sql(server, "CREATE TABLE copied (n int)");
    String copy = "COPY copied FROM STDIN";
    Connection connection = connect("");
    CopyManager given = connection.unwrap(PGConnection.class).getCopyAPI();
    CopyManager made = new CopyManager(connection.unwrap(BaseConnection.class));
    letCommitsWaitFor("nobody");
    try {
      assertCancelled(() -> given.copyIn(copy, new StringReader("1")));
      assertCancelled(() -> made.copyIn(copy, new StringReader("2")));
      assertCancelled(() ->
          given.copyOut(
              "COPY (INSERT INTO copied VALUES (3) RETURNING n) TO STDOUT", new StringWriter()));
    } finally {
      letCommitsWaitFor("");
    }

    assertThat(given.copyIn(copy, new StringReader("4"))).isOne();
    StringWriter rows = new StringWriter();
    assertThat(given.copyOut("COPY copied TO STDOUT", rows)).isEqualTo(4);
    assertThat(rows).hasToString("1\n2\n3\n4\n");
  }

  @Test
  void aCancelledCommitIsSeenInASessionThatAsksOnlyForErrors() throws Exception {
    cluster.sql(server, "CREATE TABLE quiet (n int)");
    String insert = "INSERT INTO quiet VALUES (1)";
    Connection connection = connect("&options=-c%20client_min_messages%3Derror");
    Statement statement = connection.createStatement();
    letCommitsWaitFor("nobody");
    try {
      assertCancelled(() -> statement.execute(insert));
      for (String hiding :
          List.of("SET client_min_messages TO ERROR", "RESET ALL", "DISCARD ALL")) {
        statement.execute(hiding);
        assertCancelled(() -> statement.execute(insert));
      }
      connection.setAutoCommit(false);
      statement.execute("SET LOCAL client_min_messages = error");
      statement.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; " + insert);
      assertCancelled(() -> {
        connection.commit();
        return "";
      });
    } finally {
      letCommitsWaitFor("");
    }

    assertThat(ask(connect(""), "SHOW client_min_messages")).isEqualTo("notice");
    connect("&replication=true&assumeMinServerVersion=11").close();
  }

  /** The checkpointer puts the list in force. */
  private void letCommitsWaitFor(String names) {
    cluster.sql(server, "ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
    cluster.sql(server, "SELECT pg_reload_conf()");
    cluster.awaitSql(
        server, "SELECT current_setting('synchronous_standby_names') = '" + names + "'", "t");
    cluster.sql(server, "CHECKPOINT");
  }

  private void assertCancelled(Callable<Object> commit) throws Exception {
    Future<?> waiting = DaemonThreads.submit("commit", commit);
    cluster.awaitSql(
        server,
        "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'",
        "1");
    assertFails(waiting, "08007", "wait for a replica has ended early");
  }

  @Test
  void aSettingThatPgjdbcRefusesGivesItsOwnError() throws SQLException {
    for (String setting : List.of("client_encoding = LATIN1", "DateStyle = German")) {
      Connection connection = connect("");

      assertThatThrownBy(() -> ask(connection, "SET " + setting))
          .isInstanceOf(PSQLException.class)
          .hasMessageContaining("parameter was changed");
    }
  }

  @Test
  void verifyFullTakesAHostOfTheUrlOrTheNodesAddressAndNoOtherName() throws Exception {
    agents.agree(primary(successor, 2), successor, replicas.get(0));
    agents.answer(first, "primary.example.com", primary(successor, 2), List.of(successor));
    String verified = "&sslmode=verify-full&sslrootcert=" + server.data().resolve("server.crt");

    DriverManager.getConnection(urlByName(verified)).close();
    assertThat(ask(connect(verified + "&targetServerType=secondary"), ADDRESS))
        .isEqualTo("127.0.0.12");
    assertThatThrownBy(() -> connect(verified)).hasMessageContaining("could not be verified");
    assertThatThrownBy(() ->
            DriverManager.getConnection(
                urlByName(verified + "&sslhostnameverifier=" + Distrust.class.getName())))
        .hasMessageContaining("could not be verified");
  }

  /** An application's own verifier. */
  public static final class Distrust implements HostnameVerifier {
    @Override
    public boolean verify(String host, SSLSession session) {
      return false;
    }
  }

  @Test
  void thePasswordFileMayNameAHostOfTheUrl(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(folder.resolve("pgpass"), "localhost:" + relay.port() + ":*:shop:shop");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    System.setProperty("org.postgresql.pgpassfile", file.toString());

    try (Connection connection =
        DriverManager.getConnection(urlByName("").replace("&password=shop", ""))) {
      assertThat(ask(connection, "SELECT user")).isEqualTo("shop");
    } finally {
      System.clearProperty("org.postgresql.pgpassfile");
    }
  }

  @Test
  void theApplicationsExecutorRunsALoginAndOneThatIsGivenUpIsCancelled() throws Exception {
    String executor = "&connectExecutor=" + Queueing.class.getName();
    Future<Connection> login = blocked("logIn", () -> connect(executor));

    Queueing.TASKS.take().run();

    assertThat(ask(login.get(), "SELECT 1")).isEqualTo("1");
    assertThatThrownBy(() -> connect(executor + "&loginTimeout=1"))
        .hasFieldOrPropertyWithValue("SQLState", "08001");
    assertThat((Future<?>) Queueing.TASKS.remove()).isCancelled();
  }

  /** An application's own executor. */
  public static final class Queueing implements Executor {
    static final BlockingQueue<Runnable> TASKS = new LinkedBlockingQueue<>();

    @Override
    public void execute(Runnable task) {
      TASKS.add(task);
    }
  }

  @Test
  void flywayTakesTheUrl(@TempDir Path folder) throws Exception {
    agents.agree(primary(successor, 2), first, successor);
    Files.writeString(
        folder.resolve("V1__first.sql"), "CREATE TABLE one AS SELECT $$a;b$$ AS text");

    Flyway.configure()
        .dataSource(url(""), "shop", "shop")
        .schemas("flown")
        .locations("filesystem:" + folder)
        .load()
        .migrate();

    assertThat(ask(connect(""), "TABLE flown.one")).isEqualTo("a;b");
  }

  @Test
  void aDataSourceFollowsThePrimary() throws Exception {
    ClusterDataSource source = new ClusterDataSource();
    source.setUrl(url(""));
    source.setApplicationName("a&b");
    Connection old = source.getConnection();
    relay.silence();
    Future<?> query = blocked("processResults", () -> ask(old, "SELECT 1"));

    agents.agree(primary(successor, 2), successor);

    assertFails(query, "08007", "the primary is now i-11");
    try (Connection fresh = source.getConnection()) {
      assertThat(ask(fresh, "SHOW application_name")).isEqualTo("a&b");
    }
  }

  @Test
  void theClientJarNeedsOnlyFourSmallLibraries() throws Exception {
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> built = Files.list(Path.of("target"))) {
      jars.add(
          built
              .filter(file -> file.toString().endsWith("-client.jar"))
              .findAny()
              .orElseThrow()
              .toUri()
              .toURL());
    }
    Stream.of(PGConnection.class, JsonFactory.class, JSON.class, Logger.class)
        .forEach(type -> jars.add(type.getProtectionDomain().getCodeSource().getLocation()));
    long size = 0;
    for (URL jar : jars) {
      size += Files.size(Path.of(jar.toURI()));
    }
    assertThat(size).isLessThan(3_000_000);

    // Stays open, like the driver's threads.
    ClassLoader alone =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    java.sql.Driver driver =
        ServiceLoader.load(java.sql.Driver.class, alone).findFirst().orElseThrow();
    assertThat(alone.loadClass(ClusterDataSource.class.getName()).getConstructor().newInstance())
        .isNotNull();
    assertThat(alone.getResource("META-INF/services/org.flywaydb.core.extensibility.Plugin"))
        .isNotNull();
    Class<?> type = alone.loadClass(AgentView.class.getName());
    try (Connection connection = driver.connect(url(""), new Properties());
        AutoCloseable view =
            (AutoCloseable) type.getMethod("of", String.class).invoke(null, agents.at(first))) {
      assertThat(type.getMethod("health").invoke(view)).asString().contains("HEALTHY", "i-1");
      assertThatThrownBy(
              () -> driver.connect("jdbc:ec2cluster:postgresql://a:b/", new Properties()))
          .isInstanceOf(SQLException.class);
      relay.silence();
      Future<?> query = blocked("processResults", () -> ask(connection, "SELECT 1"));
      agents.agree(primary(successor, 2), successor);
      assertFails(query, "08007", "the primary is now i-11");
    }
  }

  private Member member(Node node) {
    return new Member(node.id(), node.address(), cluster.port());
  }

  private String url(String more) {
    return "jdbc:ec2cluster:postgresql://%s/postgres?user=shop&password=shop&sslmode=require&loginTimeout=0%s"
        .formatted(agents.at(first), more);
  }

  private String urlByName(String more) {
    return url(more).replace("//127.0.0.1:", "//localhost:");
  }

  private Connection connect(String more) throws SQLException {
    Connection connection = DriverManager.getConnection(url(more));
    connections.add(connection);
    return connection;
  }

  private Connection inTransaction(String note) throws SQLException {
    Connection connection = connect("");
    connection.setAutoCommit(false);
    ask(connection, "INSERT INTO notes VALUES ('" + note + "') RETURNING 1");
    return connection;
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet row = statement.executeQuery()) {
      assertThat(row.next()).isTrue();
      return row.getString(1);
    }
  }

  /** Starts a call, and waits until it has come to a method of this name. */
  private static <T> Future<T> blocked(String method, Callable<T> call)
      throws InterruptedException {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = new Thread(task);
    thread.start();
    while (Stream.of(thread.getStackTrace()).noneMatch(at -> at.getMethodName().equals(method))) {
      assertThat(task).isNotDone();
      Thread.sleep(10);
    }
    return task;
  }

  private static void assertFails(Future<?> call, String state, String... words) {
    assertThatThrownBy(call::get)
        .cause()
        .hasMessageContainingAll(words)
        .hasFieldOrPropertyWithValue("SQLState", state);
  }
}
