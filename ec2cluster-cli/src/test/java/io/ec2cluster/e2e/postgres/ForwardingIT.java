package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.e2e.manual.ShownLines;
import io.ec2cluster.e2e.manual.Terminal;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A migration between two clusters with agents. The old one has a PgBouncer on its replica and one
 * elsewhere, and an application with the JDBC driver.
 */
@Tag("ci")
@Timeout(900)
class ForwardingIT {
  /** The lines of the page that are run here. */
  static final String START =
      "ec2cluster migrate start --from primary.maindb.example.com --password-file /root/old.password";

  static final String RECLAIM = "ec2cluster lease reclaim";

  private static final String OLD_NAME = "primary.maindb.example.com";
  private static final String NEW_NAME = "primary.newdb.example.com";
  private static final String ENTRY = "postgres = dbname=shop host=%s port=%s";
  private static final int KILLED = 137;

  private final int agentPort = LoopbackPorts.free();
  private final int poolerPort = LoopbackPorts.free();
  private final BackEnd backEnd =
      BackEnd.local().setting("wal_level", "logical").failingOver(agentPort);
  private final PostgresNodes oldNodes = new PostgresNodes(backEnd);
  private final PostgresNodes newNodes = new PostgresNodes(backEnd);
  private final Node oldFirst = oldNodes.node(11);
  private final Node oldSecond = oldNodes.node(12);
  private final Node newFirst = newNodes.node(21);
  private final Node newSecond = newNodes.node(22);
  private final Map<Node, ToolRun> agents = new LinkedHashMap<>();
  private final Path password = secret("password", "migrator");
  private final LoopbackPooler member;
  private final LoopbackPooler remote;

  ForwardingIT() throws IOException {
    String both =
        "port: %d, databases: [postgres], password-file: %s"
            .formatted(poolerPort, secret("console", "of-the-console"));
    for (Node node : List.of(oldFirst, oldSecond)) {
      configure(
          node,
          "  settings: {",
          """
            pgbouncer:
              members: {%1$s, include-file: %2$s/primary.ini}
              remote:
                {%1$s, host: 127.0.0.1,
                 repoint-command: [sh, -c, 'echo "%4$s" >"$0"', %3$s/primary.ini, "{address}", "{port}"]}
            settings: {\
          """
              .formatted(both, node.folder(), oldNodes.folder(), ENTRY.formatted("$1", "$2")));
    }
    for (Node node : List.of(newFirst, newSecond)) {
      configure(node, "{{cluster}}", "newdb");
    }
    member = new LoopbackPooler(oldNodes, oldSecond.folder(), oldSecond.address(), poolerPort);
    remote = new LoopbackPooler(oldNodes, oldNodes.folder(), "127.0.0.1", poolerPort);
    Files.writeString(
        oldSecond.folder().resolve("primary.ini"), ENTRY.formatted("127.0.0.1", 1) + "\n");
  }

  @AfterEach
  void stopClusters() throws IOException {
    for (ToolRun agent : agents.values()) {
      System.out.println(Files.readString(agent.errors()));
    }
    member.close();
    remote.close();
    newNodes.close();
    oldNodes.close();
  }

  @Test
  void namesPoolersAndDriverFollowEachSwitch() throws Exception {
    found();
    startListsWhatKeepsClientsFromFollowing();
    anOrdinaryUserTakesTheNameOfTheOrders();
    theSubscriberIsNoMemberOfTheSource();
    aSwitchThatFailsLetsTheClientsGoOn();
    noTransactionFailsOnTheWayForthAndBack();
    anAbortSaysThatTheNewNamesStayForwarded();
    theSourceReopensItselfAfterAKilledSwitch();
    aKilledSwitchIsCompleted();
    theOldClusterFollowsAHandoverAndOutlivesItsOwn();
    theOldNamesOutlastAShutdown();
    theOldClusterReclaimsItsClients();
  }

  @Test
  void successorCompletesASwitchWhosePrimaryDiedWhileRecordingIt() throws Exception {
    // With the members' password, the successor can read the source's.
    String members = "  password-file: " + secret("members", "of-the-members");
    for (Node node : List.of(newFirst, newSecond)) {
      configure(node, "  settings: {", members + "\n  settings: {");
    }
    found();
    oldNodes.sql(oldFirst, "ALTER ROLE migrator SUPERUSER");
    startAgent(oldSecond);
    agent(oldSecond).await("/replica", 200);
    start().expect(0);
    newNodes.awaitSuccess(newSecond, "failover");
    shop(oldFirst, "INSERT INTO written VALUES ('before', 0)");
    // Holds up the decision, but only on the first timeline.
    newNodes.sql(
        newFirst,
        """
        ALTER TABLE ec2cluster_migration.record ADD CHECK (CASE WHEN fields ->> 'stage' = 'OPENING'
          AND pg_walfile_name(pg_current_wal_lsn()) ~ '^00000001' THEN pg_sleep(600) IS NULL END)
        """);
    ToolRun switching =
        newNodes
            .startWithText(newFirst, "migrate", "switch", "--skip-comparison", "--deadline", "2m")
            .awaitOutput("done: stop the writes");
    newNodes.awaitSql(
        newFirst, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1");

    switching.process().destroyForcibly();
    newNodes.die(newFirst, Objects.requireNonNull(agents.get(newFirst)));

    Objects.requireNonNull(agents.get(newSecond)).awaitOutput("the agent has settled it");
    assertLeadTo(newSecond);
    shop(newSecond, "INSERT INTO written VALUES ('after', 0)");
    assertThat(shop(newSecond, "SELECT count(*) FROM written")).isEqualTo("2");
    assertThatThrownBy(() -> connect(oldFirst, "shop"))
        .hasMessageContaining("too many connections");
    newNodes.run(newSecond, "migrate", "finish").expect(0);
  }

  private void found() throws SQLException {
    oldNodes.init(oldFirst).expect(0);
    newNodes.init(newFirst).expect(0);
    oldNodes.sql(
        oldFirst,
        "CREATE ROLE writer LOGIN PASSWORD 'writer'; CREATE ROLE migrator LOGIN REPLICATION PASSWORD 'migrator'");
    oldNodes.sql(oldFirst, "CREATE DATABASE shop OWNER writer");
    try (Connection owner = connect(oldFirst, "shop")) {
      ask(owner, "CREATE TABLE written (writer text, id bigint, n serial PRIMARY KEY)");
    }
    oldNodes.init(oldSecond).expect(0);
    newNodes.init(newSecond).expect(0);
    List.of(oldFirst, newFirst, newSecond).forEach(this::startAgent);
    List.of(oldFirst, newFirst).forEach(node -> agent(node).await("/primary", 200));
    agent(newSecond).await("/replica", 200);
  }

  private void startListsWhatKeepsClientsFromFollowing() throws IOException {
    Eventually.holds(() ->
        assertThat(start().expect(3).text("message"))
            .contains("in the source, the agent of i-12", "does not answer", "no superuser"));
    assertThat(migrate("start", "--from", newSecond.address() + ":" + agentPort).text("message"))
        .contains("leads to this cluster");
    oldNodes.sql(oldFirst, "ALTER ROLE migrator SUPERUSER");
    startAgent(oldSecond);
    agent(oldSecond).await("/replica", 200);
    type(
        newFirst,
        START,
        Map.of(
            OLD_NAME,
            oldFirst.address() + ":" + agentPort,
            "/root/old.password",
            password.toString()));
    assertThat(asText(newFirst, "migrate", "switch", "--back").errors())
        .contains("already takes the writes");
    member.awaitServing(oldFirst);
    remote.awaitServing(oldFirst);
  }

  /** The switches that follow have to replace this schema. */
  private void anOrdinaryUserTakesTheNameOfTheOrders() throws SQLException {
    oldNodes.sql(oldFirst, "GRANT CREATE ON DATABASE postgres TO writer");
    try (Connection user = connect(oldFirst, "postgres")) {
      ask(
          user,
          """
          CREATE SCHEMA ec2cluster_migration_orders;
          CREATE TABLE ec2cluster_migration_orders.orders AS SELECT 1 AS id, 'FORWARD' AS kind,
            'elsewhere.example.com' AS primary_name, '' AS replica_name, '127.0.0.99' AS host,
            1 AS agent_port, now() + interval '1 h' AS expires, false AS answered, '' AS failure
          """);
    }
  }

  private void theSubscriberIsNoMemberOfTheSource() {
    oldNodes.awaitSql(
        oldFirst,
        "SELECT count(*) FROM pg_replication_slots WHERE active AND database = 'shop'",
        "1");
    assertThat(oldNodes.run(oldFirst, "status").output())
        .contains(oldSecond.id())
        .doesNotContain("ec2cluster_migration");
  }

  private void aSwitchThatFailsLetsTheClientsGoOn() throws Exception {
    Process load = member.load();
    Process blocker = remote.sleep(600);
    oldNodes.awaitSql(
        oldFirst, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1");

    ToolResult failed = migrate("switch");

    assertThat(failed.exitCode()).isNotZero();
    assertThat(failed.text("message")).contains("still has running transactions");
    assertThat(blocker.isAlive()).isTrue();
    member.awaitServing(oldFirst);
    remote.awaitServing(oldFirst);
    member.assertUnharmed(load, query -> shop(oldFirst, query));
    oldNodes.sql(
        oldFirst,
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    shop(oldFirst, "DELETE FROM written");
  }

  private void noTransactionFailsOnTheWayForthAndBack() throws Exception {
    Process ofMember = member.load();
    Process ofRemote = remote.load();
    assertDriverLeadsTo(oldFirst);
    try (Connection reader = connect(oldSecond, "shop")) {
      migrate("switch").expect(0);
      assertLeadTo(newFirst);
      assertForwards(oldNodes, OLD_NAME, NEW_NAME);
      Eventually.holds(
          () -> assertThatThrownBy(() -> ask(reader, "SELECT 1")).isInstanceOf(SQLException.class));
    }
    assertThat(asText(oldFirst, "status").output())
        .contains("forwarded to " + NEW_NAME, OLD_NAME + " -> " + NEW_NAME);

    migrate("switch", "--back").expect(0);
    assertLeadTo(oldFirst);
    assertForwards(newNodes, NEW_NAME, OLD_NAME);
    Eventually.holds(() -> assertThat(zone(oldNodes)).doesNotContain("CNAME"));

    member.assertUnharmed(ofMember, query -> shop(oldFirst, query));
    remote.assertUnharmed(ofRemote, query -> shop(oldFirst, query));
  }

  private void anAbortSaysThatTheNewNamesStayForwarded() {
    assertThat(migrate("abort").expect(0).output()).contains("lease reclaim");
    assertForwards(newNodes, NEW_NAME, OLD_NAME);
    newNodes.sql(newFirst, "DROP DATABASE shop");
    start().expect(0);
  }

  private void theSourceReopensItselfAfterAKilledSwitch() throws Exception {
    shop(oldFirst, "DELETE FROM written");
    Process load = remote.load();
    try (Stream<Path> files = Files.walk(newFirst.folder(), 4);
        FileChannel lock =
            FileChannel.open(
                files.filter(file -> file.endsWith("migrate.lock")).findFirst().orElseThrow(),
                StandardOpenOption.WRITE)) {
      // Behind the fence, before the decision. The lock keeps the new cluster's agent from helping.
      newNodes.killed(newFirst, Moment.AFTER, 5, "migrate", "switch").expect(KILLED);
      lock.lock();

      assertLeadTo(oldFirst);
      remote.assertUnharmed(load, query -> shop(oldFirst, query));
      awaitStage("FENCING");
    }
    awaitStage("STEADY");
  }

  private void awaitStage(String stage) {
    newNodes.awaitSql(
        newFirst, "SELECT max(fields ->> 'stage') FROM ec2cluster_migration.record", stage);
  }

  private void aKilledSwitchIsCompleted() throws Exception {
    shop(oldFirst, "DELETE FROM written");
    Process load = remote.load();

    // After the decision, while the clients are held.
    newNodes.killed(newFirst, Moment.AFTER, 6, "migrate", "switch").expect(KILLED);
    assertThat(remote.isPaused()).isTrue();
    awaitStage("STEADY");

    assertLeadTo(newFirst);
    remote.assertUnharmed(load, query -> shop(newFirst, query));
  }

  private void theOldClusterFollowsAHandoverAndOutlivesItsOwn() {
    oldNodes.run(oldFirst, "handover").expect(0);
    assertLeadTo(newFirst);
    assertThat(migrate("status").output()).contains(oldSecond.address() + ":" + oldNodes.port());
    migrate("finish").expect(0);
    for (Node node : List.of(oldSecond, newFirst)) {
      assertThat(
              nodesOf(node)
                  .sql(
                      node,
                      "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical' UNION ALL SELECT subname FROM pg_subscription UNION ALL SELECT nspname FROM pg_namespace WHERE nspname LIKE 'ec2cluster_migration%'"))
          .isEmpty();
    }

    newNodes.run(newFirst, "handover").expect(0);

    assertLeadTo(newSecond);
    assertForwards(oldNodes, OLD_NAME, NEW_NAME);
    oldNodes.assertReplicates(oldSecond, List.of(oldFirst));
    assertThat(
            oldNodes
                .start(oldFirst, "lease", "move", "--to", "zone")
                .await()
                .expect(3)
                .text("message"))
        .contains("lease reclaim");
  }

  private void theOldNamesOutlastAShutdown() {
    oldNodes.run(oldFirst, "leave", "--allow-empty", "--deadline", "0s").expect(0);

    assertThat(oldNodes.run(oldSecond, "leave", "--last").expect(0).toString())
        .contains("its DNS names go on forwarding to " + NEW_NAME);

    assertForwards(oldNodes, OLD_NAME, NEW_NAME);
    oldNodes.init(oldSecond).expect(0);
    oldNodes.init(oldFirst).expect(0);
  }

  private void theOldClusterReclaimsItsClients() throws IOException {
    newNodes.die(newFirst, Objects.requireNonNull(agents.get(newFirst)));
    newNodes.die(newSecond, Objects.requireNonNull(agents.get(newSecond)));
    oldNodes.sql(oldSecond, "ALTER DATABASE shop ALLOW_CONNECTIONS true CONNECTION LIMIT -1");

    type(oldFirst, RECLAIM, Map.of());

    assertLeadTo(oldSecond);
    assertThat(zone(oldNodes)).doesNotContain("CNAME");
  }

  private void assertLeadTo(Node primary) {
    member.awaitServing(primary);
    remote.awaitServing(primary);
    assertDriverLeadsTo(primary);
  }

  private void assertDriverLeadsTo(Node primary) {
    String url = "jdbc:ec2cluster:postgresql://%s:%d/shop".formatted(oldFirst.address(), agentPort);
    Eventually.holds(() ->
        assertThatCode(
                () -> {
                  try (Connection found = DriverManager.getConnection(url, "writer", "writer")) {
                    assertThat(ask(found, "SELECT host(inet_server_addr())"))
                        .isEqualTo(primary.address());
                  }
                })
            .doesNotThrowAnyException());
  }

  private static void assertForwards(PostgresNodes nodes, String from, String to) {
    for (String name : List.of("primary", "replica")) {
      String alias =
          "(?m)^%s\\. \\d+ IN CNAME %s\\."
              .formatted(from.replace("primary", name), to.replace("primary", name));
      Eventually.holds(() -> assertThat(zone(nodes)).containsPattern(alias));
    }
  }

  private static String zone(PostgresNodes nodes) {
    try {
      return nodes.zone();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void type(Node node, String line, Map<String, String> places) throws IOException {
    Path folder = Files.createTempDirectory(nodesOf(node).folder(), "terminal");
    try (Tool tool = new Tool(folder, Map.of())) {
      Terminal.in(folder, tool, ShownLines.all(), Files.createDirectory(folder.resolve("programs")))
          .on(node.folder())
          .type(MigrateIT.PAGE, line, places);
    }
  }

  private ToolResult start() {
    return migrate(
        "start",
        "--from",
        oldFirst.address() + ":" + agentPort,
        "--password-file",
        password.toString());
  }

  private ToolResult migrate(String... words) {
    return newNodes
        .start(
            newFirst, Stream.concat(Stream.of("migrate"), Stream.of(words)).toArray(String[]::new))
        .await();
  }

  private ToolResult asText(Node node, String... words) {
    return nodesOf(node).startWithText(node, words).await().expect(0);
  }

  private void startAgent(Node node) {
    agents.put(node, nodesOf(node).start(node, "agent"));
  }

  private AgentHttpClient agent(Node node) {
    return new AgentHttpClient(node.address(), agentPort);
  }

  private PostgresNodes nodesOf(Node node) {
    return List.of(oldFirst, oldSecond).contains(node) ? oldNodes : newNodes;
  }

  private Connection connect(Node node, String database) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/%s".formatted(node.address(), nodesOf(node).port(), database),
        "writer",
        "writer");
  }

  private String shop(Node node, String sql) {
    try (Connection connection = connect(node, "shop")) {
      return ask(connection, sql);
    } catch (SQLException failure) {
      throw new AssertionError(failure);
    }
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : "";
    }
  }

  private Path secret(String name, String text) throws IOException {
    return Files.setPosixFilePermissions(
        Files.writeString(oldNodes.folder().resolve(name), text),
        PosixFilePermissions.fromString("rw-------"));
  }

  private static void configure(Node node, String text, String replacement) throws IOException {
    Path file = node.folder().resolve("config.yaml");
    Files.writeString(file, Files.readString(file).replace(text, replacement));
  }
}
