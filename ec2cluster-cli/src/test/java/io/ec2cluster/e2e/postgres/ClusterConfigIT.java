package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ec2cluster.config.SharedKey;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.postgres.PostgresEngine;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cluster's configuration in a folder, on real servers with agents. */
@Tag("ci")
@Timeout(900)
class ClusterConfigIT extends ClusterConfigScenario {
  ClusterConfigIT() throws IOException {}

  @Test
  void aVersionIsTriedBeforeItCountsAndANewNodeHasIt() throws Exception {
    startCluster();
    List<String> started = ask(STARTED);
    String good = SMALL + ", work_mem: 9MB, TimeZone: Asia/Tokyo, shop.api_key: " + SECRET;
    String users = "  users: {shop: {}}\n  databases: {shop: {owner: shop}}";
    assertThat(onLaptop("config", "get").expect(0).output()).isEqualTo(fetched(0));

    assertThat(
            nodes
                .run(second, "config", "apply", file("work_mem: lots"), "--dry-run")
                .expect(2)
                .text("message"))
        .contains("the server would refuse");
    assertThat(store).isEmptyDirectory();

    try (Writers writers = new Writers(nodes, List.of(first))) {
      assertThat(onLaptop("config", "apply", file(good, users)).expect(0).toString())
          .contains(
              "+ postgres.settings.work_mem: 9MB",
              "no server has to restart",
              "version 1 is current on i-11, i-12, i-13")
          .doesNotContain(SECRET);
      assertThat(ask("SELECT current_setting('TimeZone') || current_setting('shop.api_key')"))
          .containsOnly("Asia/Tokyo" + SECRET);
      assertSecretIsPrivate();
      assertThat(ask("SHOW work_mem")).containsOnly("9MB");
      assertThat(ask(STARTED)).isEqualTo(started);
      nodes.awaitSql(third, "SELECT count(*) FROM pg_database WHERE datname = 'shop'", "1");

      String missing = file(SMALL + ", work_mem: 7MB, shared_preload_libraries: missing", users);
      assertThat(onLaptop("config", "apply", missing).expect(5).toString())
          .contains("on i-12", "\"missing\"", "version 1 stays current");
      awaitShown(all, "work_mem", "9MB");
      assertThat(List.of(nodes.sql(first, STARTED), nodes.sql(third, STARTED)))
          .containsExactly(started.get(0), started.get(2));
      assertThat(agent(second).errors())
          .content()
          .containsOnlyOnce("asked to restart the server if a setting needs that");
      writers.finish().assertNothingLost(first);
    }

    assertListedAsTheServerSays();
    Node fourth = node(14);
    nodes.init(fourth).expect(0);
    assertThat(nodes.sql(fourth, "SHOW work_mem")).isEqualTo("9MB");
    startAgent(fourth);
    awaitVersion(all, 1);
    Eventually.holds(() ->
        assertThat(onLaptop("status").expect(0).output())
            .containsPattern("CONFIG +RECORD")
            .containsPattern("i-14 .* in +1 +-")
            .doesNotContain("differs", "waits for a restart"));
  }

  @Test
  void nothingUnknownOrUnfinishedIsTakenForAVersion() throws Exception {
    nodes.init(first).expect(0);
    String good = file(SMALL + ", work_mem: 9MB");
    assertThat(onLaptop("config", "get").expect(3).errors())
        .contains("not reported version 0", "check that it runs on i-11");
    onLaptop("config", "apply", good).expect(3);
    Path comments =
        Files.writeString(nodes.folder().resolve("comments.yaml"), "---\r\n # to do\r\n");
    assertThat(onLaptop("config", "apply", comments.toString()).expect(2).errors())
        .contains("only comments");
    Path partial =
        Files.writeString(
            nodes.folder().resolve("partial.yaml"), "postgres: {settings: {work_mem: 5MB}}");
    assertThat(nodes.run(first, "config", "apply", partial.toString()).expect(2).text("message"))
        .contains("lacks failover, which version 0 has", "write 'failover: off'");
    assertThat(store).isEmptyDirectory();

    ToolRun unfinished = nodes.start(first, "config", "apply", good);
    Eventually.holds(() -> assertThat(store.resolve("current")).exists());
    unfinished.process().destroy();
    unfinished.await().expect(143);
    assertThat(onLaptop("config", "get").expect(0).output()).isEqualTo(fetched(0));

    onLaptop("config", "apply", file(LARGE), "--force").expect(0);
    assertThat(onLaptop("config", "apply", "--version", "1", "--force").expect(2).errors())
        .contains("found 1, whose rollout did not finish");
    onLaptop("config", "apply", "--version", "0", "--force").expect(0);
    assertThat(onLaptop("config", "get").output()).isEqualTo(fetched(3));
  }

  @Test
  void aCommandWaitsForTheFirstReportOfAnAgentThatIsStarting() {
    nodes.init(first).expect(0);
    ToolRun get = begin("config", "get").awaitOutput("waiting for a report from i-11");

    startAgent(first);

    assertThat(get.await().expect(0).output()).isEqualTo(fetched(0));
  }

  @Test
  void whatWasSetByHandIsNeitherOpenedNorHidden() throws Exception {
    startCluster();
    nodes.sql(
        first,
        "CREATE ROLE dba LOGIN SUPERUSER; CREATE ROLE heir LOGIN IN ROLE dba; CREATE ROLE plain LOGIN");
    nodes.sql(third, "ALTER SYSTEM SET work_mem = '3MB'");
    Path ssm = Files.createDirectories(nodes.folder().resolve("cloud/ssm"));
    Files.writeString(ssm.resolve("known"), TestSecrets.MARK);
    String users =
        "  users: {dba: {P, replication: true}, heir: {P}, plain: {P, replication: true}}"
            .replace("P", "password: 'ssm:/known'");
    nodes.sql(first, "SET password_encryption = md5; ALTER ROLE dba PASSWORD 'reusable'");
    assertThat(onLaptop("config", "apply", file(SMALL, users)).toString())
        .contains("could read the MD5 passwords of dba");
    nodes.sql(first, "ALTER ROLE dba PASSWORD NULL");
    nodes.assertReplicates(first, List.of(second, third));

    assertThat(
            onLaptop("config", "apply", file(SMALL + ", work_mem: 9MB", users))
                .expect(10)
                .toString())
        .contains("'dba' keeps its password", "'heir' keeps its password");

    assertThat(
            nodes.sql(
                first,
                "SELECT rolname FROM pg_authid WHERE rolname IN ('dba', 'heir', 'plain') AND rolpassword > ''"))
        .isEqualTo("plain");
    assertThat(nodes.run(first, "status").toString()).contains("'dba' keeps its password");
    assertThat(onLaptop("status").toString())
        .containsOnlyOnce("does not use the configured")
        .contains("i-13 does not use the configured work_mem");
  }

  @Test
  void restartsComeInTheRightOrderAndAnEarlierVersionComesBack() throws Exception {
    startCluster();
    String larger = file(LARGE + ", max_connections: 120");
    assertThat(onLaptop("config", "apply", larger, "--dry-run").expect(0).toString())
        .contains("every server has to restart for shared_buffers, max_connections")
        .doesNotContain("already so");
    assertThat(store).isEmptyDirectory();
    assertThat(onLaptop("config", "apply", file("shared_buffers: lots")).expect(2).toString())
        .contains("on i-12", "the server would refuse");

    try (Writers writers = new Writers(nodes, all)) {
      ToolRun slow = begin("config", "apply", larger).awaitOutput("try it on i-12");
      assertThat(onLaptop("config", "apply", file(LARGE)).expect(3).toString())
          .contains("is applying version 2");
      slow.await().expect(0);
      assertThat(ask("SHOW max_connections")).containsOnly("120");
      assertThat(ask("SHOW shared_buffers")).containsOnly("24MB");
      assertThat(primary()).isNotEqualTo(first);
      writers.finish().assertOnePrimary().assertNothingLost(primary());
    }
    assertThat(onLaptop("config", "apply", larger).expect(0).toString())
        .contains("has this content");

    Node primary = primary();
    assertThat(nodes.run(third, "config", "apply", "--version", "0").expect(0).steps("done"))
        .contains("restart " + primary.id() + " in place");
    assertThat(ask("SHOW max_connections")).containsOnly("100");
    assertThat(ask("SHOW shared_buffers")).containsOnly("16MB");
    assertThat(onLaptop("config", "history").expect(0).output())
        .containsSubsequence(
            "version 3 (current)",
            "- postgres.settings.max_connections: 120",
            "version 2,",
            "+ postgres.settings.max_connections: 120")
        .doesNotContain("version 1");

    String waits = "SELECT count(*) > 0 FROM pg_stat_replication WHERE sync_state <> 'async'";
    nodes.awaitSql(primary, waits, "t");
    onLaptop("config", "apply", file(SMALL, "synchronous: {replicas: 0}")).expect(0);
    nodes.awaitSql(primary, waits, "f");
    assertThat(primary()).isEqualTo(primary);
  }

  @Test
  void thePoolerIsTurnedOnAndOff() throws IOException {
    all.remove(third);
    int port = LoopbackPorts.free();
    for (Node node : all) {
      edit(node, "\npostgres:", "\npostgres:\n  pooler-port: " + port);
    }
    startCluster();
    nodes.sql(first, "CREATE ROLE guest LOGIN PASSWORD 'guest'");
    String hba = "  hba: [host postgres guest 127.0.0.0/8 scram-sha-256]";
    try {
      nodes.run(second, "config", "apply", file(SMALL, hba, "  pooler: true")).expect(0);

      for (Node node : all) {
        String url = "jdbc:postgresql://%s:%d/postgres".formatted(node.address(), port);
        Eventually.holds(() ->
            assertThatCode(() -> DriverManager.getConnection(url, "guest", "guest").close())
                .doesNotThrowAnyException());
      }
      nodes.awaitSuccess(second, "status");
    } finally {
      nodes.run(second, "config", "apply", file(SMALL, hba, "  pooler: false")).expect(0);
      Eventually.holds(() ->
          assertThat(all).noneMatch(node -> Files.exists(node.folder().resolve("data.pooler"))));
    }
  }

  private void assertSecretIsPrivate() throws IOException {
    assertThat(onLaptop("config", "history", "--output", "json").expect(0).output())
        .contains("shop.api_key")
        .doesNotContain(SECRET);
    assertThat(agent(first).errors()).content().doesNotContain(SECRET);
    ToolResult modes =
        laptop
            .startShell(
                nodes.folder(),
                "grep -rlIZ --exclude='cluster*.yaml' --exclude-dir=base %s . | xargs -0 stat -c '%%A %%n'"
                    .formatted(SECRET),
                Map.of())
            .await();
    assertThat(modes.output())
        .contains("store/current", ".cluster-config")
        .doesNotContainPattern("(?m)^.{7}r");
  }

  /** No listed setting is described as a file or a command, and each restart is announced. */
  private void assertListedAsTheServerSays() {
    List<SharedKey> keys =
        new PostgresEngine()
            .sharedKeys().stream()
                .filter(key -> key.path().size() == 2 && !key.path().get(1).contains("."))
                .toList();
    String listed =
        "SELECT lower(name) FROM pg_settings WHERE lower(name) ~ '^(%s)$' AND %s ORDER BY 1";
    Function<Boolean, String> names =
        restart ->
            keys.stream()
                .filter(key -> key.needsRestart() == restart)
                .map(key -> key.path().get(1).replace("*", ".*"))
                .collect(Collectors.joining("|"));
    String any = names.apply(true) + "|" + names.apply(false);
    assertThat(nodes.sql(first, listed.formatted(any, "context = 'postmaster'")))
        .contains("shared_buffers")
        .isEqualTo(nodes.sql(first, listed.formatted(names.apply(true), "true")));
    assertThat(
            nodes.sql(
                first,
                listed.formatted(
                    any, "vartype = 'string' AND short_desc ~* 'file|command|path|directory'")))
        .isEmpty();
  }
}
