package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.documents.Document;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.Writers;
import io.ec2cluster.internal.os.text.JsonTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes of the settings that running servers take, or refuse. */
@Tag("ci")
@Timeout(900)
class PostgresReloadIT extends MaintenanceScenario {
  PostgresReloadIT() throws IOException {}

  @Test
  void whatTheAgentOrTheServerDoesNotTakeIsReported() throws Exception {
    startCluster();
    List<Node> one = List.of(third);

    edit(all, "jit:", "work_mem: 9MB, jit:");
    edit(one, "agent: {", "agent: {tasks: {pol check: 1m}, ");
    assertThat(nodes.run(third, "reload").expect(2).toString()).contains("no task 'pol check'");
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(2).text("message"))
        .contains("on i-13", "no task 'pol check'");
    assertThat(ask("SHOW work_mem")).containsOnly("4MB");
    edit(one, "tasks: {pol check: 1m}, ", "");

    edit(one, "primary-name: \"primary.", "primary-name: \"primray.");
    agent(third).awaitOutput("are wrong: the cluster has no published primary");
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(5).text("message"))
        .contains("on i-13", "'ec2cluster reload --dry-run' exited with", "no published primary");
    awaitCandidates(first);
    edit(one, "primray.", "primary.");

    edit(all, "  settings:", "  users: {gone: {}}\n  settings:");
    nodes.sql(third, "ALTER SYSTEM SET work_mem = '7MB'");
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(10).output())
        .contains(
            "on i-13: postgres.settings.work_mem has no effect", "ALTER SYSTEM RESET work_mem");
    assertThat(ask("SHOW work_mem")).containsExactly("9MB", "9MB", "7MB");

    edit(all, "  users: {gone: {}}\n", "");
    nodes.die(third, agent(third));
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(10).output())
        .doesNotContain("on i-13: postgres.settings");
    assertThat(nodes.sql(first, "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'gone'"))
        .isEqualTo("f");
  }

  @Test
  void reloadAppliesWhatItCanAndNothingOfAWrongFile() throws IOException {
    Path seen = nodes.folder().resolve("seen");
    edit(
        all,
        "engine: postgres",
        "engine: postgres\nhooks: {before-stop: [cp, HOME/data/postmaster.pid, %s]}"
            .formatted(seen));
    nodes.init(first).expect(0);
    List<Node> one = List.of(first);
    String written = Files.readString(first.data().resolve("ec2cluster.conf"));
    Files.writeString(first.data().resolve("no.crt"), "no certificate");
    for (String wrong :
        List.of(
            "work_mem: much",
            "wrok_mem: 8MB",
            "ssl: \"on\"",
            "ssl: \"on\", ssl_cert_file: no.crt, ssl_key_file: no.crt",
            "[")) {
      edit(one, "16MB}", "16MB, temp_buffers: 9MB, " + wrong + "}");
      nodes.run(first, "reload").expect(2);
      assertThat(first.data().resolve("ec2cluster.conf")).hasContent(written);
      nodes.awaitSql(first, "SHOW temp_buffers", "8MB");
      edit(one, ", temp_buffers: 9MB, " + wrong + "}", "}");
    }
    edit(one, "16MB", "20MB, work_mem: 9MB");
    edit(one, "engine: postgres", "engine: postgres\nbackup: {to: HOME/data.socket/backups}");
    // That folder is missing, which each command says.
    assertThat(nodes.run(first, "reload").expect(10).output()).contains("nothing is archived");
    assertThat(
            nodes.sql(
                first, "SELECT current_setting('work_mem'), current_setting('shared_buffers')"))
        .isEqualTo("9MB|16MB");
    assertThat(
            inText("--metadata", first.folder().resolve("metadata.json").toString(), "status")
                .output())
        .contains("i-11 waits for a restart: archive_mode, shared_buffers");
    nodes.run(first, "restart", "--pending").expect(10);
    assertThat(nodes.sql(first, "SHOW shared_buffers")).isEqualTo("20MB");
    assertThat(seen).as("the hook has seen the server run").content().contains("ready");
    assertThat(nodes.run(first, "restart", "--pending").expect(10).steps())
        .doesNotContain("stop postgres");
  }

  @Test
  void theRecipesChangeThePasswordAndTurnOnTlsUnderWrites() throws Exception {
    startCluster();
    List<String> recipes = recipes();
    secret("postgres.password2", "a-new-one");

    assertThat(
            new ProcessBuilder(
                    "sh",
                    "-c",
                    "openssl req -x509 -newkey rsa:2048 -nodes -days 3 -subj /CN=db -keyout server.key -out server.crt && chown %s server.key"
                        .formatted(nodes.user()))
                .directory(nodes.folder().toFile())
                .start()
                .waitFor())
        .isZero();
    List<String> started = ask(STARTED);
    Writers writers = new Writers(nodes, all);
    try (writers) {
      follow("  settings: {", recipes.get(0) + "  settings: {");
      follow("  password-file: " + nodes.folder().resolve("password") + "\n", recipes.get(1));
      nodes.sql(first, "ALTER ROLE replicator NOLOGIN PASSWORD NULL");
      follow("  settings: {", recipes.get(2).replace("}\n", ", "));
      follow("  settings: {", recipes.get(3) + "  settings: {");
      writers.finish();
    }
    writers.assertOnePrimary().assertNothingLost(first);
    assertThat(ask(STARTED)).isEqualTo(started);
    nodes.awaitSql(
        first,
        "SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl AND usename = 'replicator2' AND state = 'streaming'",
        "2");
    assertThat(nodes.run(second, "doctor").output()).contains("server.crt expires on");
    Path key = nodes.folder().resolve("server.key");
    String fitting = Files.readString(key);
    Files.writeString(key, "renewed, but cut short");
    assertThat(nodes.run(first, "restart").expect(2).toString()).contains("its own key");
    Files.writeString(key, fitting);
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(nodes.run(first, "restart").expect(2).toString()).contains("expected 600");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    for (String wrong :
        List.of("ssl_crl_file: missing", "ssl_ciphers: none", "ssl_ca_file: PG_VERSION")) {
      edit(List.of(first), "16MB", "16MB, " + wrong);
      assertThat(nodes.run(first, "restart").expect(2).toString())
          .contains("would not start: could not");
      edit(List.of(first), ", " + wrong, "");
    }
    nodes.die(first, agent(first));
    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(first));
    nodes.assertReplicates(primary(), List.of(primary().equals(second) ? third : second));
  }

  /** The blocks of the manual, with this cluster's network and folder. */
  private List<String> recipes() throws IOException {
    String text = Document.read("operate/security.md").text();
    return Pattern.compile("(?s)   ```yaml\n   postgres:\n(.*?)   ```")
        .matcher(text)
        .results()
        .map(block ->
            block
                .group(1)
                .indent(-3)
                .replace("10.0.0.0/8", "127.0.0.0/8")
                .replaceAll("/etc/\\w+", nodes.folder().toString()))
        .toList();
  }

  /** After each node, all reach each other and both replicas could take over. */
  private void follow(String old, String text) throws IOException {
    for (Node node : all) {
      edit(List.of(node), old, text);
      nodes.run(node, "reload").expect(0);
      if (text.contains("hba:") && !node.equals(third)) {
        Eventually.holds(
            () -> assertThat(problems(second)).allMatch(line -> line.startsWith("hba differs")));
      } else {
        nodes.awaitSuccess(second, "status");
      }
      awaitCandidates(first);
    }
  }

  private List<String> problems(Node node) {
    JsonTree answer =
        JsonTree.parse(nodes.run(node, "status").output()).find("answer").orElseThrow();
    return Stream.of("problems", "contradictions")
        .flatMap(key -> answer.find(key).filter(JsonTree::isArray).orElseThrow().items().stream())
        .map(line -> line.scalar().orElseThrow())
        .toList();
  }
}
