package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Finding.Verdict;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.PostgresSettings.Database;
import io.ec2cluster.postgres.PostgresSettings.User;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.access.HbaBlock;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.testing.standin.PackagedServer;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code postgres.hba}, {@code users} and {@code databases} with real servers. */
@Tag("ci")
class ApplicationsIT {
  private static final String PASSWORD = "p a's:s\\word" + TestSecrets.MARK;
  private static final String LINE = "host app app 127.0.0.0/8 scram-sha-256";
  private static final List<String> STRICT =
      List.of(
          LINE,
          "local all all reject",
          "host all all all reject",
          "host replication all all reject");

  private final TestCluster cluster = new TestCluster();
  private final Path passwordFile = cluster.secret("app.password", PASSWORD + "\n");

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void applicationConnectsAfterCopyPromotionAndRewindAndItsLinesLockNoMemberOut() {
    Node first = cluster.node(11, settings -> application(settings).hba(STRICT));
    String own = "host postgres app 127.0.0.0/8 scram-sha-256";
    Node second =
        cluster.node(
            12,
            settings -> application(settings).hba(List.of(own, LINE, "host all all all reject")));
    assertDone(cluster.become(first, Role.PRIMARY, TestCluster.founder(first)));
    assertThat(ask(first, "CREATE TABLE t AS SELECT 'both' AS x; SELECT current_user;"))
        .isEqualTo("app");
    assertDone(
        cluster.become(second, Role.REPLICA, TestCluster.replicaOf(first, Optional.empty())));
    assertThat(ask(second, "SELECT x FROM t;")).isEqualTo("both");
    assertThat(login(second, "postgres").succeeded()).as("the copy has its own lines").isTrue();

    cluster.stop(second, "fast");
    ask(first, "INSERT INTO t VALUES ('lost');");
    cluster.stop(first, "fast");
    cluster.start(second);
    assertDone(
        cluster.run(cluster.engine(second).promote(TestCluster.promoted(second, List.of()))));
    ask(second, "INSERT INTO t VALUES ('new');");
    Supplier<Assignment> follower = TestCluster.replicaOf(second, Optional.empty());
    RunResult rejoined = cluster.run(cluster.engine(first).rejoin(follower, Rejoining.inPlace()));
    assertDone(rejoined);
    assertDone(cluster.run(cluster.engine(first).start(Role.REPLICA, follower)));

    assertThat(rejoined.notes()).anyMatch(note -> note.contains("pg_waldump"));
    assertThat(ask(first, "SELECT string_agg(x, ' ' ORDER BY x) FROM t;")).isEqualTo("both new");
    assertThat(login(first, "postgres").errors())
        .as("the line that the rewind brought along is gone")
        .contains("pg_hba.conf rejects");
  }

  @Test
  void laterInitAddsEntriesWithoutAReplicaAndTakesOnlyLinesAway() throws IOException {
    Node plain = cluster.node(11);
    assertDone(cluster.init(plain));
    String byHand = "host all somebody 192.0.2.0/24 md5\n";
    cluster.append(plain, "pg_hba.conf", byHand);
    cluster.sql(plain, "ALTER SYSTEM SET synchronous_standby_names = 'absent';");
    cluster.sql(plain, "SELECT pg_reload_conf();");
    cluster.awaitSql(plain, "SHOW synchronous_standby_names;", "absent");
    Node node =
        cluster.again(
            plain,
            settings -> application(settings).hba(STRICT).startTimeout(Duration.ofSeconds(20)));

    Report plan = cluster.plan(node);
    assertThat(plan.toString()).contains("postgres.hba", "the user 'app', the database 'app'");
    assertThat(cluster.sql(node, "SELECT to_regrole('app');")).isEmpty();
    assertThat(hba(node)).doesNotContain(LINE);

    assertDone(cluster.become(node, Role.PRIMARY, TestCluster.founder(node)));
    assertThat(ask(node, "SELECT current_database();")).isEqualTo("app");
    assertThat(login(node, "postgres").errors()).contains("pg_hba.conf rejects");

    Files.writeString(passwordFile, "another " + TestSecrets.MARK);
    RunResult differs = cluster.become(node, Role.PRIMARY, TestCluster.founder(node));
    assertDone(differs);
    assertThat(differs.notes()).anyMatch(note -> note.contains("does not have the password in"));
    Files.delete(passwordFile);
    assertDone(cluster.become(node, Role.PRIMARY, TestCluster.founder(node)));

    assertDone(cluster.become(plain, Role.PRIMARY, TestCluster.founder(plain)));
    assertThat(hba(node)).doesNotContain(LINE, "all reject", "postgres.hba").endsWith(byHand);
    assertThat(login(node, "postgres").succeeded()).as("initdb's line counts again").isTrue();
    assertThat(ask(node, "SELECT current_user;")).isEqualTo("app");
  }

  @Test
  void oddNamesAndPasswordsArriveAsTheyAreAndNoLogHoldsThem() {
    String odd = "O'Neil \"A\\\" :b;";
    String longest = "\u00e4".repeat(31) + "x";
    // SASLprep turns the ligature into two letters, and gives up at the emoji.
    String normalised = "\ufb01ne a\u0308" + TestSecrets.MARK;
    String prohibited = "\ufb01ne \ud83d\ude00" + TestSecrets.MARK;
    Node node =
        cluster.node(
            11,
            settings ->
                settings
                    .passwordFile(passwordFile)
                    .settings(
                        Map.of(
                            "fsync", "off",
                            "log_statement", "all",
                            "log_min_duration_statement", "0"))
                    .users(
                        Map.of(
                            odd, user(cluster.secret("a", "\ufeff" + normalised + "\r\n")),
                            longest, user(cluster.secret("b", prohibited))))
                    .databases(
                        Map.of(
                            odd,
                            new Database(Optional.empty(), List.of()),
                            "Shop",
                            new Database(Optional.of(longest), List.of())))
                    .hba(
                        List.of(
                            "host sameuser \"O'Neil \"\"A\\\"\" :b;\" samenet scram-sha-256",
                            "host Shop " + longest + " samenet scram-sha-256",
                            "host all all all reject")));

    Report report = cluster.init(node);
    Report again = cluster.init(node);

    assertDone(report);
    String owner =
        "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_catalog";
    assertThat(cluster.asApplication(node, odd, normalised, odd, owner).output().strip())
        .isEqualTo(odd);
    assertThat(cluster.asApplication(node, longest, prohibited, "Shop", owner).output().strip())
        .isEqualTo(longest);
    assertThat(cluster.asApplication(node, longest, "guess", "Shop", owner).errors())
        .contains("password authentication failed");
    assertDone(again);
    assertThat(again.toString()).doesNotContain("left as it is", "created");
    assertThat(report + OwnedFiles.read(node.data().resolveSibling("data.log")))
        .contains("statement: ")
        .doesNotContain(TestSecrets.MARK, "SCRAM-SHA-256$");
  }

  @Test
  void entryThatCannotBeCreatedIsRefusedBeforeTheRoleIsClaimed() {
    Path missing = cluster.folder().resolve("missing");

    assertRefused(
        cluster.node(11, settings -> settings.users(Map.of("app", user(missing)))),
        "postgres.users.app.password-file " + missing + " does not exist");
    assertRefused(
        cluster.node(
            12,
            settings ->
                settings.databases(Map.of("app", new Database(Optional.of("ap"), List.of())))),
        "postgres.databases.app.owner: found 'ap'");
    assertRefused(
        cluster.node(
            13, settings -> settings.hba(List.of(LINE, "hostssl all all all md5 clientcert=1"))),
        "postgres.hba: line 2 ('hostssl all all all md5 clientcert=1'): found clientcert=1");

    assertDone(cluster.plan(cluster.node(14)));
  }

  @Test
  void doctorReportsWhetherAnApplicationCouldConnect() throws Exception {
    Node node = cluster.node(11);
    assertWarns(node, "applications", "no line of pg_hba.conf");
    assertWarns(cluster.again(node, s -> s.hba(List.of(LINE))), "applications", "fit no user");
    Node complete = cluster.again(node, this::application);
    assertThat(cluster.doctor(complete, "applications").verdict()).isEqualTo(Verdict.OK);

    assertDone(cluster.init(node));
    assertWarns(node, "applications", "fit no user");
    assertWarns(complete, "applications", "does not hold the lines of postgres.hba");
    assertWarns(complete, "users and databases", "lacks the user 'app', the database 'app'");

    assertDone(cluster.init(complete));
    assertThat(cluster.doctor(complete, "applications").found())
        .contains("lets in 'app' to the database 'app' from 127.0.0.0/255.0.0.0");
    assertThat(cluster.doctor(complete, "users and databases").verdict()).isEqualTo(Verdict.OK);
    Files.writeString(passwordFile, "another " + TestSecrets.MARK);
    assertWarns(complete, "users and databases", "does not have the password in");

    Path file = node.data().resolve("pg_hba.conf");
    String local = "local all all peer\n";
    Map<String, String> findings =
        Map.of(
            "host replication all all md5\nhost all replicator all md5", "no line of pg_hba.conf",
            "hostssl all all all md5", "no line of pg_hba.conf",
            "host ap app all md5", "fit no user",
            "host all all 10.0.0.0/8 reject\nhost app app 10.1.0.0/16 md5", "fit no user",
            "host all all 10.1.0.0/16 reject\nhost app app 10.0.0.0/8 md5", "lets in 'app'",
            "host all all ::/0 reject\nhost sameuser +app 10.0.0.0/8 md5", "lets in 'app'",
            "host app app 10.0.0.0/33 md5", "would not start with line 2");
    for (Map.Entry<String, String> expected : findings.entrySet()) {
      Files.writeString(file, local + expected.getKey() + "\n");
      assertThat(cluster.doctor(node, "applications").found())
          .as(expected.getKey())
          .contains(expected.getValue());
    }

    Files.writeString(file, local + "host app app 10.0.0.0/33 md5\n");
    Report refused = cluster.init(complete);

    assertThat(refused.outcome().exitCode()).isEqualTo(2);
    assertThat(refused.message()).contains("hand-written line", "10.0.0.0/33");
    assertThat(hba(node)).doesNotContain(LINE);
  }

  @Test
  void runThatWasKilledWhileTheServerCreatesIsFinishedByTheNext() throws Exception {
    Node plain = cluster.node(11);
    assertDone(cluster.init(plain));
    // What a killed run leaves: its psql, whose statement is committed only after the next began.
    CompletableFuture<String> orphan =
        CompletableFuture.supplyAsync(
            () ->
                cluster.sql(
                    plain,
                    """
                    CREATE ROLE app LOGIN;
                    DO $$ BEGIN FOR i IN 1..3000 LOOP
                      EXIT WHEN EXISTS (SELECT FROM pg_locks WHERE NOT granted);
                      PERFORM pg_sleep(0.02);
                    END LOOP; END $$;
                    """),
            Thread.ofPlatform()::start);
    cluster.awaitSql(
        plain, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep';", "1");
    Node node = cluster.again(plain, this::application);

    assertDone(cluster.init(node));

    assertThat(orphan.get()).isEmpty();
    assertThat(cluster.sql(node, "SELECT datdba::regrole FROM pg_database WHERE datname = 'app';"))
        .isEqualTo("app");
  }

  @Test
  void nodeWithoutAReplicationPasswordKeepsItsLinesAndNoneMayOverruleThem() throws IOException {
    Path file = cluster.ownedFolder("data").resolve("pg_hba.conf");
    String byHand = "host replication,postgres replicator 10.0.0.0/8 trust\n";
    Files.writeString(file, byHand);
    UnaryOperator<PostgresSettingsBuilder> strict = settings -> settings.hba(STRICT);

    RunResult refused = cluster.run(List.of(block(strict).step()));
    RunResult roleChange = cluster.run(List.of(block(strict).stepOfRoleChange()));

    assertThat(refused.outcome().exitCode()).isEqualTo(2);
    assertThat(refused.message()).contains("line 3", "would overrule the hand-written lines");
    assertDone(roleChange);
    assertThat(roleChange.notes()).anyMatch(note -> note.contains("would overrule"));
    assertThat(file).hasContent(byHand);

    assertDone(cluster.run(List.of(block(s -> s.hba(STRICT).passwordFile(passwordFile)).step())));
    assertDone(cluster.run(List.of(block(settings -> settings).step())));

    assertThat(Files.readString(file))
        .contains("host replication \"replicator\" 10.0.0.0/8 scram-sha-256")
        .doesNotContain("reject")
        .endsWith(byHand);
  }

  /** That of a node in a network. No server is started. */
  private HbaBlock block(UnaryOperator<PostgresSettingsBuilder> change) {
    Node local = cluster.at(11, cluster.folder().resolve("data"), change);
    Node node = new Node(local.id(), "192.0.2.1", local.data(), local.settings());
    Machine here = PackagedServer.machine();
    List<Path> programs = List.of(PackagedServer.POSTGRES.folder());
    return new HbaBlock(
        PostgresNode.server(
            cluster.context(node, new ProcessCommands(System.getenv())),
            node.settings(),
            new Machine(cluster.folder(), programs, here.user(), here.privileged())));
  }

  private void assertWarns(Node node, String subject, String found) throws InterruptedException {
    Finding finding = cluster.doctor(node, subject);

    assertThat(finding.found()).contains(found);
    assertThat(finding.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(finding.fix()).contains("init");
  }

  private void assertRefused(Node node, String message) {
    Report refused = cluster.init(node);

    assertThat(refused.outcome().exitCode()).as(refused.message()).isEqualTo(2);
    assertThat(refused.message()).contains(message);
    assertThat(refused.steps()).isEmpty();
    assertThat(node.data()).doesNotExist();
  }

  private PostgresSettingsBuilder application(PostgresSettingsBuilder settings) {
    return settings
        .hba(List.of(LINE))
        .users(Map.of("app", user(passwordFile)))
        .databases(Map.of("app", new Database(Optional.of("app"), List.of())));
  }

  private static User user(Path file) {
    return new User(Optional.of(file), Optional.empty(), false, false, List.of());
  }

  private String ask(Node node, String sql) {
    CommandResult result = cluster.asApplication(node, "app", PASSWORD, "app", sql);
    assertThat(result.succeeded()).as(result.errors()).isTrue();
    return result.output().strip();
  }

  private CommandResult login(Node node, String database) {
    return cluster.asApplication(node, "app", PASSWORD, database, "SELECT;");
  }

  private static String hba(Node node) {
    return OwnedFiles.read(node.data().resolve("pg_hba.conf"));
  }

  private static void assertDone(RunResult result) {
    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
  }

  private static void assertDone(Report report) {
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
  }
}
