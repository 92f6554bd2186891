package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.PooledNodes.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The built-in pooler on two nodes. The tests share them, and the later ones change their roles.
 */
@Tag("ci")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PoolerIT {
  private static final String APP = "app?user=app";
  private static final String FROM = "&localSocketAddress=";

  private final PooledNodes cluster =
      new PooledNodes(
          "host all +app 127.0.5.7/24 reject",
          "hostssl app +app 127.0.6.0 255.255.255.0 cert",
          "hostssl app +app 127.0.7.0/24 scram-sha-256 clientcert=verify-ca",
          "host all far 127.0.8.0/24 scram-sha-256",
          "host all near,lax 127.0.0.1/32 md5",
          "host all near samenet reject",
          "host all lax samenet scram-sha-256",
          "host all lax,near,guest all trust",
          "hostssl samerole +app all md5",
          "host \"ä b\" +app all scram-sha-256",
          "host all all all reject");
  private final PostgresNodes nodes = cluster.nodes;
  private final Node first = cluster.first;
  private final Node second = cluster.second;

  PoolerIT() throws IOException, InterruptedException {}

  @BeforeAll
  @Timeout(300)
  void start() {
    cluster.start();
    sql("CREATE DATABASE U&\"\\00e4 b\"");
    sql(
        """
        CREATE ROLE guest LOGIN; CREATE ROLE boss LOGIN SUPERUSER %1$s; CREATE ROLE far LOGIN %1$s;
        CREATE ROLE near LOGIN %1$s; CREATE ROLE lax LOGIN %1$s; CREATE ROLE blank LOGIN IN ROLE app;
        CREATE ROLE "a"",b" LOGIN %1$s IN ROLE app; CREATE ROLE app_clone LOGIN %1$s IN ROLE app;
        DO $$ BEGIN EXECUTE format('CREATE ROLE long LOGIN PASSWORD %%L', (SELECT replace(rolpassword, '4096:', '4096:' || repeat('A', 3000))
          FROM pg_authid WHERE rolname = 'app')); EXCEPTION WHEN program_limit_exceeded THEN END $$;
        SET password_encryption = md5; CREATE ROLE old LOGIN %1$s IN ROLE app
        """
            .formatted("PASSWORD '" + PASSWORD + "'"));
    awaitAdmitted("app?user=old", true);
  }

  @AfterAll
  void stop() throws IOException {
    cluster.close();
  }

  /** Each user first gets in where it can, so that the pooler needs no new login to the server. */
  @Order(1)
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          app?user=app,                   127.0.4.1, true
          app?user=app&password=wrong,    127.0.4.1, false
          app?user=app&sslmode=disable,   127.0.4.1, false
          app?user=app,                   127.0.5.1, false
          app?user=app,                   127.0.6.1, false
          app?user=app,                   127.0.7.1, false
          postgres?user=app,              127.0.4.1, false
          pgbouncer?user=app,             127.0.0.1, false
          pgbouncer?user=pgbouncer,       127.0.0.1, false
          pgbouncer?user=replicator,      127.0.0.1, false
          %C3%A4%20b?user=a%22%2Cb,       127.0.4.1, true
          app?user=app_clone,             127.0.4.1, true
          app?user=old,                   127.0.4.1, true
          %C3%A4%20b?user=old,            127.0.4.1, false
          app?user=blank,                 127.0.4.1, false
          app?user=boss,                  127.0.4.1, false
          app?user=guest,                 127.0.4.1, true
          app?user=near,                  127.0.0.1, true
          app?user=near,                  127.0.4.1, false
          app?user=lax,                   127.0.4.1, true
          app?user=lax&password=wrong,    127.0.4.1, false
          """)
  void admitsWhomTheServerAdmits(String login, String address, boolean expected) {
    assertThat(admits(first, nodes.port(), login + FROM + address))
        .as("server")
        .isEqualTo(expected);
    assertThat(admits(second, cluster.port, login + FROM + address))
        .as("pooler")
        .isEqualTo(expected);
  }

  @Order(2)
  @Test
  void theMembersAccountReachesNoDatabase() {
    String login = "postgres?user=replicator&password=" + PooledNodes.MEMBERS_PASSWORD;

    assertThat(admits(first, nodes.port(), login)).isTrue();
    assertThat(admits(second, cluster.port, login)).isFalse();
  }

  /** PgBouncer gives the next client the session that was used last. */
  @Order(2)
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SET search_path = north           | current_setting('search_path') = 'north'
          SET shop.tenant = 'north'         | current_setting('shop.tenant', true) = 'north'
          SET ROLE app                      | current_user = 'app'
          CREATE TEMP TABLE bills ()        | to_regclass('bills') IS NOT NULL
          LISTEN bills                      | EXISTS (SELECT FROM pg_listening_channels())
          SELECT pg_advisory_lock(1)        | EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory')
          PREPARE bills AS SELECT 1         | EXISTS (SELECT FROM pg_prepared_statements WHERE from_sql)
          DECLARE c CURSOR WITH HOLD FOR VALUES (1) | EXISTS (SELECT FROM pg_cursors WHERE is_holdable)
          """)
  void noClientInheritsTheStateOfAnother(String statement, String inherited) throws SQLException {
    try (Connection one = cluster.connect(second, cluster.port, "app?user=app_clone");
        Connection other = cluster.connect(second, cluster.port, "app?user=app_clone");
        Statement change = one.createStatement()) {
      change.execute(statement);

      // The first queries may get another session, while that one is being reset.
      for (int round = 0; round < 20; round++) {
        assertThat(answer(other, "SELECT (%s) IS TRUE".formatted(inherited))).isEqualTo("f");
      }
    }
  }

  @Order(3)
  @Test
  void followsThePrimaryWhenItTakesAccessAway() {
    Map<String, String> changes =
        Map.of(
            "locked", "ALTER ROLE locked NOLOGIN",
            "expired", "ALTER ROLE expired VALID UNTIL 'yesterday'",
            "limited", "ALTER ROLE limited CONNECTION LIMIT 0",
            "ousted", "REVOKE app FROM ousted",
            "barred", "REVOKE CONNECT ON DATABASE app FROM barred",
            "cleared", "ALTER ROLE cleared PASSWORD NULL",
            "dropped", "REVOKE CONNECT ON DATABASE app FROM dropped; DROP ROLE dropped");
    sql("REVOKE CONNECT ON DATABASE app FROM PUBLIC");
    for (String user : changes.keySet()) {
      sql(
          "CREATE ROLE %1$s LOGIN NOINHERIT PASSWORD '%2$s' IN ROLE app; GRANT CONNECT ON DATABASE app TO %1$s"
              .formatted(user, PASSWORD));
    }
    changes.keySet().forEach(user -> awaitAdmitted("app?user=" + user, true));
    nodes.sql(second, "SELECT pg_wal_replay_pause()");

    sql(String.join(";", changes.values()));

    changes.keySet().forEach(this::awaitRejected);
    nodes.sql(second, "SELECT pg_wal_replay_resume()");
    sql("GRANT CONNECT ON DATABASE app TO PUBLIC");
    awaitAdmitted("app?user=barred", true);
  }

  @Order(3)
  @Test
  void newClientsGetTheRolesNewDefaults() {
    awaitAnswer(APP, "SHOW lock_timeout", "0");

    sql("ALTER ROLE app SET lock_timeout = '77s'");

    awaitAnswer(APP, "SHOW lock_timeout", "77s");
  }

  @Order(3)
  @Test
  void aRoleDoesNotGetTheSessionsOfOneThatHadItsName() {
    String create = "CREATE ROLE twice LOGIN PASSWORD '%s' IN ROLE app".formatted(PASSWORD);
    sql(create);
    awaitAnswer("app?user=twice", "SELECT current_user", "twice");

    sql("ALTER ROLE twice RENAME TO once; " + create);

    awaitAnswer("app?user=twice", "SELECT current_user", "twice");
  }

  @Order(3)
  @Test
  void aNewClientPreparesItsStatementAfterTheColumnsHaveChanged() throws SQLException {
    sql("CREATE ROLE migrator LOGIN SUPERUSER PASSWORD '%s' IN ROLE app".formatted(PASSWORD));
    String login = APP + "&preferQueryMode=extended&prepareThreshold=1";
    try (Connection owner = cluster.connect(first, nodes.port(), "app?user=migrator");
        Statement change = owner.createStatement()) {
      change.execute("CREATE TABLE orders (id int); GRANT ALL ON orders TO PUBLIC");
      for (String alteration : List.of("ADD a text", "ADD b text", "ALTER id TYPE bigint")) {
        change.execute("ALTER TABLE orders " + alteration);
        try (Connection client = cluster.connect(second, cluster.port, login);
            PreparedStatement query = client.prepareStatement("SELECT * FROM orders")) {
          // In a transaction the driver cannot hide a failure by trying again.
          client.setAutoCommit(false);
          assertThat(query.execute()).isTrue();
          client.commit();
        }
      }
    }
  }

  @Order(3)
  @Test
  void aPoolGrowsForItsWaitingClientsAndIsReportedWhenItIsStuck()
      throws SQLException, IOException, InterruptedException {
    List<Connection> leaked = new ArrayList<>();
    Process waiting;
    try {
      for (int count = 0; count < 20; count++) {
        Connection client = cluster.connect(second, cluster.port, APP);
        leaked.add(client);
        client.setAutoCommit(false);
        assertThat(serverOf(client)).isEqualTo(first.address());
      }
      waiting = clientOfFullPool();

      Eventually.holds(() ->
          assertThat(nodes.status(first).output())
              .contains("wait at the pooler of i-12", "long transactions hold"));
    } finally {
      for (Connection client : leaked) {
        client.close();
      }
    }
    assertThat(PooledNodes.output(waiting)).contains("processed: 1/1");
  }

  /** After a reload, PgBouncer may open one connection beyond a pool's size for a moment. */
  private Process clientOfFullPool() throws IOException, InterruptedException {
    String spare = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'app' AND state = 'idle'";
    for (int attempt = 1; ; attempt++) {
      Process client = cluster.pgbench(second, cluster.port, "SELECT 1;", "-t1");
      if (attempt == 3 || !client.waitFor(4, TimeUnit.SECONDS)) {
        return client;
      }
      Eventually.holds(() -> assertThat(nodes.sql(first, spare)).isEqualTo("0"));
    }
  }

  @Order(3)
  @Test
  void busyPoolsLeaveRoomOnThePrimary() throws IOException, InterruptedException {
    List<String> users = List.of("busy1", "busy2", "busy3");
    users.forEach(
        user -> sql("CREATE ROLE %s LOGIN PASSWORD '%s' IN ROLE app".formatted(user, PASSWORD)));
    awaitAdmitted("app?user=busy3", true);
    Eventually.holds(() -> assertThat(admits(first, cluster.port, "app?user=busy3")).isTrue());
    List<Process> loads = new ArrayList<>();
    for (Node node : List.of(first, second)) {
      for (String user : users) {
        loads.add(
            cluster.pgbench(
                node, cluster.port, "SELECT pg_sleep(2);", "-c30", "-T200", "-U" + user));
      }
    }

    try {
      Eventually.holds(() ->
          assertThat(nodes.status(first).output())
              .contains("wait at the pooler of i-11", "wait at the pooler of i-12"));
      Eventually.holds(() ->
          assertThat(
                  Integer.parseInt(
                      nodes.sql(
                          first, "SELECT count(*) FROM pg_stat_activity WHERE usename ~ '^busy'")))
              .isBetween(60, 87));
      assertThat(admits(first, nodes.port(), APP)).as("directly").isTrue();
      assertThat(admits(second, cluster.port, APP)).as("another user").isTrue();
    } finally {
      finish(loads);
    }
  }

  @Order(3)
  @Test
  void followsAPrimaryThatHasNoConnectionLeft()
      throws IOException, InterruptedException, SQLException {
    sql("CREATE ROLE fired LOGIN PASSWORD '%s' IN ROLE app".formatted(PASSWORD));
    awaitAdmitted("app?user=fired", true);
    List<Connection> crowd = new ArrayList<>();
    Signals.send("STOP", cluster.agent(second).process().toHandle());
    try {
      sql(
          "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename NOT IN (current_user, 'fired')");
      sql("ALTER ROLE fired NOLOGIN");
      assertThat(nodes.status(first).expect(10).output())
          .contains("the pooler of i-12 has outdated users")
          .doesNotContain("i-11 has outdated");
      assertThatThrownBy(
              () -> {
                while (true) {
                  crowd.add(cluster.connect(first, nodes.port(), "app?user=guest&sslmode=disable"));
                }
              })
          .hasMessageContaining("connection slots");

      Signals.send("CONT", cluster.agent(second).process().toHandle());

      awaitRejected("fired");
    } finally {
      Signals.send("CONT", cluster.agent(second).process().toHandle());
      for (Connection client : crowd) {
        client.close();
      }
    }
  }

  @Order(4)
  @Test
  void aClosedDatabaseTakesNoNewClients() {
    awaitAdmitted("%C3%A4%20b?user=app", true);

    sql("ALTER DATABASE U&\"\\00e4 b\" ALLOW_CONNECTIONS false");

    awaitAdmitted("%C3%A4%20b?user=app&socketTimeout=2", false);
  }

  @Order(5)
  @Test
  void anEditOfTheRulesCountsOnceThePrimaryHasLoadedIt() throws IOException {
    Path hba = first.data().resolve("pg_hba.conf");
    String login = APP + FROM + "127.0.5.9";
    Files.writeString(hba, "host app app 127.0.5.9/32 md5\n" + Files.readString(hba));
    sql("CREATE ROLE later LOGIN PASSWORD '" + PASSWORD + "' IN ROLE app");
    awaitAdmitted("app?user=later", true);
    assertThat(admits(second, cluster.port, login)).isFalse();

    sql("SELECT pg_reload_conf()");

    awaitAdmitted(login, true);
  }

  @Order(6)
  @Test
  void aClientOutlastsANewCertificateAndANewPassword()
      throws IOException, InterruptedException, SQLException {
    try (Connection client = cluster.connect(second, cluster.port, APP)) {
      awaitAdmitted(APP + "&sslmode=verify-ca&sslrootcert=" + cluster.renewCertificate(), true);

      rotate("rotated");
      awaitAdmitted(APP, false);
      // The agent's next round takes this up, so its login with the new password is over by then.
      sql("CREATE ROLE last LOGIN PASSWORD '" + PASSWORD + "' IN ROLE app");
      awaitAdmitted("app?user=last", true);
      sql("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = 'app'");

      assertThat(serverOf(client)).isEqualTo(first.address());
    } finally {
      rotate(PASSWORD);
      cluster.awaitServing(first);
      cluster.awaitServing(second);
    }
  }

  private void rotate(String password) throws IOException {
    cluster.store("app", password);
    sql("ALTER ROLE app PASSWORD '" + password + "'");
  }

  @Order(7)
  @Test
  void outlivesTheAgentWhichStartsItAgainIfItDies() throws SQLException {
    try (Connection client = cluster.connect(second, cluster.port, APP)) {
      cluster.agent(second).process().destroy();
      cluster.agent(second).process().onExit().join();
      assertThat(serverOf(client)).isEqualTo(first.address());
    }

    cluster.pooler(second).orElseThrow().destroyForcibly();

    assertThat(nodes.status(first).expect(10).output())
        .contains(
            "the pooler of i-12 does not run",
            "the pooler of i-11 cannot serve the user 'far'",
            "the poolers refuse the clients");
    cluster.startAgent(second);
    cluster.awaitServing(second);
    nodes.awaitSuccess(first, "status");
  }

  @Order(7)
  @Test
  void isReportedWhenFrozenOrOutOfFilesAndStartsDespiteAStalePidFile()
      throws IOException, InterruptedException, SQLException {
    ProcessHandle pooler = cluster.pooler(second).orElseThrow();
    Path folder = second.folder().resolve("data.pooler");
    List<Connection> crowd = new ArrayList<>();
    Process other =
        new ProcessBuilder("tail", "-f", folder.resolve("pgbouncer.ini").toString()).start();
    try {
      ProcessBuilder limit = new ProcessBuilder("prlimit", "--nofile=100", "--pid=" + pooler.pid());
      if (!nodes.user().equals(System.getProperty("user.name"))) {
        limit.command().addAll(0, List.of("runuser", "-u", nodes.user(), "--"));
      }
      assertThat(limit.start().waitFor()).isZero();
      Eventually.holds(() -> assertThat(admitsAtOnce(55, crowd)).isFalse());
      assertThat(nodes.status(first).expect(10).output())
          .contains("the pooler of i-12 turns new clients away", "open files");

      Signals.send("STOP", pooler);
      assertThat(nodes.status(first).expect(10).output())
          .contains("the pooler of i-12 does not answer", "frozen");

      Files.writeString(folder.resolve("pgbouncer.pid"), String.valueOf(other.pid()));
      pooler.destroyForcibly();
      cluster.awaitServing(second);
      assertThat(other.isAlive()).isTrue();
    } finally {
      pooler.destroyForcibly();
      other.destroyForcibly();
      for (Connection client : crowd) {
        client.close();
      }
    }
  }

  /** Connects clients until there are so many, and then tries another one. */
  private boolean admitsAtOnce(int count, List<Connection> crowd) {
    try {
      while (crowd.size() < count) {
        crowd.add(cluster.connect(second, cluster.port, APP));
      }
      cluster.connect(second, cluster.port, APP).close();
      return true;
    } catch (SQLException refused) {
      assertThat(refused.getMessage()).contains("max_client_conn");
      return false;
    }
  }

  @Order(7)
  @Test
  void anSslmodeThatThePrimaryDoesNotMeetCutsNoClientOff() throws IOException {
    Path file = first.folder().resolve("config.yaml");
    String before = Files.readString(file);
    Files.writeString(
        file,
        before.replace("pooler: true", "pooler: true\n  sslmode: verify-full\n  pooler-size: 21"));
    try {
      Eventually.holds(() ->
          assertThat(first.folder().resolve("data.pooler/pgbouncer.ini"))
              .content()
              .contains("size = 21"));
      Eventually.holds(
          () -> assertThat(first.folder().resolve("data.pooler/unread")).doesNotExist());
      sql("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = 'app'");

      assertThat(admits(first, cluster.port, APP + "&socketTimeout=10")).isTrue();
    } finally {
      Files.writeString(file, before);
    }
    Eventually.holds(() ->
        assertThat(first.folder().resolve("data.pooler/pgbouncer.ini"))
            .content()
            .contains("size = 20"));
    nodes.awaitSuccess(first, "failover");
  }

  @Order(8)
  @Test
  void aLongTransactionCallsAHandoverOffAndOthersGoOn() throws SQLException {
    nodes.awaitSuccess(first, "failover");
    try (Connection client = cluster.connect(second, cluster.port, APP)) {
      client.setAutoCommit(false);
      assertThat(serverOf(client)).isEqualTo(first.address());

      nodes.awaitSql(
          first,
          "SELECT max(now() - xact_start) > '1 s' FROM pg_stat_activity WHERE usename = 'app'",
          "t");

      ToolRun handover = nodes.start(first, "handover");
      try (Connection other = cluster.connect(second, cluster.port, APP + "&socketTimeout=5")) {
        while (handover.process().isAlive()) {
          assertThat(serverOf(other)).as("a client that is not paused").isEqualTo(first.address());
          Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(200));
        }
      }

      assertThat(handover.await().expect(4).output())
          .contains(
              "still has running transactions", "the user 'app' in the database 'app' from 127.0.")
          .containsPattern("open for at least [1-9]\\d")
          .doesNotContain("inet_server_addr");

      assertThat(admits(second, cluster.port, APP)).isTrue();
      client.commit();
    }
  }

  @Order(8)
  @Test
  void noTransactionFailsInHandovers() throws IOException, InterruptedException {
    String write = "BEGIN;\nSELECT txid_current();\nEND;\n";
    List<Process> loads = new ArrayList<>();
    for (Node node : List.of(first, second)) {
      loads.add(cluster.pgbench(node, cluster.port, write, "-c4", "-R40", "-T300"));
      loads.add(cluster.pgbench(node, cluster.port, write, "--connect", "-R5", "-T300"));
    }

    for (Node primary : List.of(first, second)) {
      nodes.run(primary, "handover").expect(0);
      nodes.awaitSuccess(primary, "failover");
    }

    finish(loads);
  }

  /** Ends them, and requires that no transaction has failed. */
  private static void finish(List<Process> loads) throws IOException, InterruptedException {
    for (Process load : loads) {
      if (load.isAlive()) {
        Signals.send("ALRM", load.toHandle());
      }
      assertThat(PooledNodes.output(load)).doesNotContain("processed: 0\n");
    }
  }

  @Order(9)
  @Test
  void aDepartingPrimaryLetsItsClientsFinish() throws SQLException {
    try (Connection client = cluster.connect(first, cluster.port, APP)) {
      ToolRun leave = nodes.start(first, "leave", "--handover", "--deadline", "15s");
      Eventually.holds(() -> assertThat(nodes.primaryAddress()).contains(second.address()));
      client.setAutoCommit(false);
      assertThat(serverOf(client)).isEqualTo(second.address());
      Eventually.holds(
          () -> assertThat(admits(first, cluster.port, APP + "&socketTimeout=2")).isFalse());

      assertThat(leave.process().isAlive()).isTrue();
      client.commit();

      assertThat(leave.await().expect(0).steps("done")).contains("drain the pooler");
    }
    assertThat(nodes.status(second).output()).doesNotContain("the pooler of i-11");
    assertThat(cluster.pooler(first)).isEmpty();
  }

  @Order(10)
  @Test
  void followsATakeoverAndEndsWhenItIsTurnedOff() throws IOException {
    nodes.awaitSuccess(first, "init");
    cluster.awaitServing(first);
    nodes.awaitSuccess(second, "failover");

    nodes.die(second, cluster.agent(second));

    Eventually.holds(() -> assertThat(admits(first, cluster.port, APP)).isTrue());
    ProcessHandle pooler = cluster.pooler(first).orElseThrow();
    Path file = first.folder().resolve("config.yaml");
    Files.writeString(file, Files.readString(file).replace("pooler: true", "pooler: false"));
    Eventually.holds(() -> assertThat(first.folder().resolve("data.pooler")).doesNotExist());
    Eventually.holds(() -> assertThat(pooler.info().command()).isEmpty());
  }

  /**
   * Some versions reconnect at each reload, and the server would then refuse in the pooler's place.
   *
   * <p>An attempt just before the new rules arrive is let in, and waits for a server session that
   * the primary refuses. It must not use up the time of the next attempts.
   */
  private void awaitRejected(String user) {
    String login = "app?socketTimeout=5&user=" + user;
    Eventually.holds(() ->
        assertThatThrownBy(() -> cluster.connect(second, cluster.port, login).close())
            .as(user)
            .hasMessageMatching("FATAL: (login rejected|no authentication method is found)"));
  }

  private void awaitAnswer(String login, String query, String expected) {
    Eventually.holds(() -> {
      try (Connection client = cluster.connect(second, cluster.port, login)) {
        assertThat(answer(client, query)).isEqualTo(expected);
      } catch (SQLException failure) {
        throw new AssertionError(failure);
      }
    });
  }

  private void sql(String statements) {
    nodes.sql(first, statements);
  }

  private void awaitAdmitted(String login, boolean expected) {
    Eventually.holds(
        () -> assertThat(admits(second, cluster.port, login)).as(login).isEqualTo(expected));
  }

  private boolean admits(Node node, int port, String login) {
    try (Connection client = cluster.connect(node, port, login)) {
      return login.startsWith("pgbouncer") || !serverOf(client).isEmpty();
    } catch (SQLException refused) {
      return false;
    }
  }

  private static String serverOf(Connection client) throws SQLException {
    return answer(client, "SELECT inet_server_addr()");
  }

  private static String answer(Connection client, String query) throws SQLException {
    try (Statement statement = client.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getString(1);
    }
  }
}
