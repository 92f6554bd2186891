package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.documents.Document;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.e2e.support.Writers;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Planned work on three nodes with agents, real servers and real PgBouncers. */
@Tag("ci")
@Timeout(900)
class PostgresMaintenanceIT {
  private static final String STARTED = "SELECT pg_postmaster_start_time()";

  private final int agentPort = LoopbackPorts.free();
  private final int poolerPort = LoopbackPorts.free();
  private final PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort));
  private final Node first = nodes.node(11);
  private final Node second = nodes.node(12);
  private final Node third = nodes.node(13);
  private final List<Node> all = List.of(first, second, third);
  private final Map<Node, ToolRun> agents = new LinkedHashMap<>();
  private final List<LoopbackPooler> poolers = new ArrayList<>();

  PostgresMaintenanceIT() throws IOException {
    edit(all, "  settle: 1h", "  settle: 1h\n  replica-ttl: 1s");
    edit(
        all,
        "  settings: {",
        "  password-file: " + secret("password", "of-the-members") + "\n  settings: {");
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (Map.Entry<Node, ToolRun> agent : agents.entrySet()) {
      System.out.println(agent.getKey().id() + ":\n" + Files.readString(agent.getValue().errors()));
    }
    poolers.forEach(LoopbackPooler::close);
    nodes.close();
  }

  private Path secret(String name, String text) throws IOException {
    Path file = Files.writeString(nodes.folder().resolve(name), text + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  private static void edit(List<Node> some, String old, String text) throws IOException {
    for (Node node : some) {
      Path file = node.folder().resolve("config.yaml");
      assertThat(file).content().contains(old);
      Files.writeString(
          file,
          Files.readString(file).replace(old, text.replace("HOME", node.folder().toString())));
    }
  }

  /** The first is on no member, and the second on the third node. The other nodes' do not run. */
  private void usePoolers() throws IOException {
    String both =
        "port: %d, databases: [postgres], drain-timeout: 3s, max-pause: 25s, password-file: %s"
            .formatted(poolerPort, secret("console", "of-the-console"));
    edit(
        all,
        "  settings: {",
        """
          pgbouncer:
            members: {%1$s, include-file: HOME/primary.ini}
            remote:
              {%1$s, host: 127.0.0.1,
               repoint-command: [sh, -c, 'echo "postgres = host=$1 port=$2" >"$0"', %2$s/primary.ini, "{address}", "{port}"]}
          settings: {\
        """
            .formatted(both, nodes.folder()));
    poolers.add(new LoopbackPooler(nodes, nodes.folder(), "127.0.0.1", poolerPort));
    poolers.add(new LoopbackPooler(nodes, third.folder(), third.address(), poolerPort));
  }

  private Path useBackups() throws IOException {
    Path repository = Files.createDirectory(nodes.folder().resolve("backups"));
    Files.setPosixFilePermissions(repository, PosixFilePermissions.fromString("rwxrwxrwx"));
    edit(all, "engine: postgres", "engine: postgres\nbackup: {to: %s}".formatted(repository));
    return repository;
  }

  private void startCluster() throws IOException {
    nodes.init(first).expect(0);
    nodes.initAtOnce(List.of(second, third)).forEach(result -> result.expect(0));
    nodes.sql(first, SqlWriter.PREPARATION);
    all.forEach(node -> agents.put(node, nodes.start(node, "agent")));
    awaitCandidates(first);
    poolers.forEach(pooler -> pooler.awaitServing(first));
  }

  private void awaitCandidates(Node primary) {
    Eventually.holds(
        () ->
            assertThat(
                    catchThrowable(
                        () ->
                            assertThat(talk(primary).metric("ec2cluster_failover_candidates", ""))
                                .isEqualTo(2)))
                .isNull());
  }

  private AgentHttpClient talk(Node node) {
    return new AgentHttpClient(node.address(), agentPort).await("/primary", 200);
  }

  private ToolRun agent(Node node) {
    return Optional.ofNullable(agents.get(node)).orElseThrow();
  }

  private Node primary() {
    return all.stream()
        .filter(node -> nodes.primaryAddress().equals(Optional.of(node.address())))
        .findFirst()
        .orElseThrow();
  }

  private List<String> ask(String sql) {
    return all.stream().map(node -> nodes.sql(node, sql)).toList();
  }

  /** With text as output. Unless it is given metadata, this is a laptop. */
  private ToolResult inText(String... command) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--config",
                first.folder().resolve("config.yaml").toString(),
                "--cluster",
                "maindb"));
    words.addAll(List.of(command));
    try (Tool tool = new Tool(nodes.folder().resolve("laptop"), Map.of())) {
      return tool.start(words).await();
    }
  }

  @Test
  void aRollStopsAtAServerThatDoesNotComeBackAndThenFailsNoTransaction() throws Exception {
    usePoolers();
    startCluster();
    List<Process> loads = List.of(poolers.get(0).load(), poolers.get(1).load());
    List<String> started = ask(STARTED);

    edit(all, "16MB", "24MB");
    edit(List.of(third), "24MB", "24MB, shared_preload_libraries: missing");
    assertThat(nodes.run(first, "restart", "--all").expect(5).text("message"))
        .contains("on i-13", "runs again with its earlier", "\"missing\"");
    assertThat(ask("SHOW shared_buffers")).containsExactly("16MB", "24MB", "16MB");
    assertThat(nodes.sql(first, STARTED)).isEqualTo(started.get(0));
    assertThat(first.data().resolve("ec2cluster.conf")).content().contains("16MB");
    assertThat(inText("status").output())
        .contains(
            "i-11 waits for a restart: shared_buffers",
            "shared_preload_libraries differs in the configurations: one value on i-11, i-12 | another on i-13")
        .doesNotContain("i-12 waits");
    assertThat(nodes.run(second, "status").output())
        .contains("\"notices\"", "i-11 waits for a restart: shared_buffers");

    String restarted = nodes.sql(second, STARTED);
    edit(List.of(third), ", shared_preload_libraries: missing", "");
    inText("restart", "--all").expect(0);
    assertThat(ask("SHOW shared_buffers")).containsOnly("24MB");
    assertThat(nodes.sql(second, STARTED)).as("the second run continues").isEqualTo(restarted);
    assertThat(primary()).isNotEqualTo(first);
    poolers.get(0).assertUnharmed(loads.get(0), primary());
    poolers.get(1).assertUnharmed(loads.get(1), primary());
  }

  @Test
  @Tag("full")
  void aLimitIsLoweredWithThePrimaryInPlaceAndRequestsMoveTheRole() throws Exception {
    usePoolers();
    startCluster();
    Process load = poolers.get(0).load();
    List<String> started = ask(STARTED);
    for (String wrong : List.of("wrok_mem: 9MB", "[")) {
      edit(List.of(third), "16MB", "16MB, " + wrong);
      assertThat(nodes.run(second, "restart", "--all").expect(2).text("message"))
          .contains("on i-13");
      edit(List.of(third), ", " + wrong, "");
    }
    agent(third)
        .awaitOutput(
            "keeps its settings, because the changed ones are wrong: the server would refuse");
    edit(all, "jit:", "work_mem: 9MB, jit:");
    nodes.run(second, "restart", "--all", "--pending").expect(0);
    assertThat(ask("SHOW work_mem")).containsOnly("9MB");
    assertThat(ask(STARTED)).isEqualTo(started);

    edit(all, "16MB", "16MB, max_connections: 50, max_locks_per_transaction: 128");
    nodes.run(second, "restart", "--all", "--dry-run").expect(0);
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(0).steps("done"))
        .containsSubsequence(
            "restart i-13 beforehand", "restart i-11 in place", "restart i-12", "restart i-13");
    assertThat(
            ask(
                "SELECT current_setting('max_connections'), current_setting('max_locks_per_transaction')"))
        .containsOnly("50|128");
    assertThat(nodes.zone()).contains("\"epoch=1\"");

    nodes.run(third, "handover").expect(0);
    assertThat(primary()).isEqualTo(third);
    awaitCandidates(third);
    inText("handover", "--to", "i-99").expect(3);
    assertThat(inText("handover", "--deadline", "5s").expect(2).toString())
        .contains("--deadline: a request to the primary's agent has none");
    inText("handover", "--to", second.id()).expect(0);
    assertThat(primary()).isEqualTo(second);
    inText("failover", "pause", "--for", "1h").expect(0);
    Eventually.holds(() -> nodes.run(second, "failover").expect(10));
    agent(third).process().destroy();
    agent(third).await();
    assertThat(nodes.run(second, "handover", "--to", first.id()).expect(3).text("message"))
        .contains("only it can point that node's pooler");
    poolers.get(0).assertUnharmed(load, second);
  }

  /** The agent would go on with a handover whose command is frozen. */
  private ToolRun handoverInItsOwnProcess() {
    nodes.environment(first, Map.of("EC2CLUSTER_AGENT", "off"));
    return nodes.start(first, "handover");
  }

  @Test
  @Tag("full")
  void noPoolerStaysPausedAndNoPrimaryStopped() throws Exception {
    usePoolers();
    startCluster();
    LoopbackPooler pooler = poolers.get(0);
    Process load = pooler.load();
    Process slow = pooler.begin();
    assertThat(nodes.run(first, "handover").expect(4).text("message")).contains("drain-timeout");
    assertThat(poolers).noneMatch(LoopbackPooler::isPaused);
    slow.getOutputStream().close();
    assertThat(slow.waitFor()).isZero();

    ToolRun interrupted = nodes.start(first, "restart").awaitOutput("stopping with");
    interrupted.process().destroy();
    interrupted.await();
    assertThat(nodes.isPrimary(first)).isTrue();
    assertThat(poolers).noneMatch(LoopbackPooler::isPaused);

    for (String command : List.of("restart", "handover")) {
      List<String> steps = nodes.run(first, command, "--dry-run").expect(0).steps();
      nodes.killed(first, Moment.AFTER, steps.indexOf("stop postgres"), command);
      poolers.forEach(one -> one.awaitServing(first));
      awaitCandidates(first);
    }
    agent(first).awaitOutput("the agent resumes the clients");

    // The command waits for this transaction, and is frozen meanwhile.
    Process busy = pooler.begin();
    ToolRun frozen = handoverInItsOwnProcess();
    Eventually.holds(() -> assertThat(poolers.get(1).isPaused()).isTrue());
    Signals.freeze(frozen.process().toHandle());
    busy.getOutputStream().close();
    poolers.forEach(one -> one.awaitServing(first));
    Signals.send("CONT", frozen.process().toHandle());
    assertThat(frozen.await().exitCode()).isNotZero();
    poolers.forEach(one -> one.awaitServing(first));
    assertThat(busy.waitFor()).isZero();
    pooler.assertUnharmed(load, first);

    awaitCandidates(first);
    List<String> steps = nodes.run(first, "handover", "--dry-run").expect(0).steps();
    nodes.killed(
        first, Moment.AFTER, steps.indexOf("offer the role"), "handover", "--to", second.id());
    poolers.forEach(one -> one.awaitServing(second));
    awaitCandidates(second);
  }

  @Test
  @Tag("full")
  void poolersWaitNeitherForTheOldArchiverNorForThePublication() throws Exception {
    Path hold = nodes.folder().resolve("hold");
    usePoolers();
    edit(
        all,
        "engine: postgres",
        "engine: postgres\nhooks: {before-publish: [sh, -c, 'while [ -e %s ]; do sleep 0.1; done']}"
            .formatted(hold));
    edit(
        all,
        "16MB",
        "16MB, archive_mode: \"on\", archive_command: 'while [ -e %s ]; do sleep 0.1; done'"
            .formatted(hold));
    startCluster();
    assertThat(nodes.run(first, "handover", "--dry-run").expect(0).steps())
        .containsSubsequence(
            "check that the invitation stands", "pause the clients", "stop postgres");
    ProcessHandle old = nodes.server(first.data()).orElseThrow();
    Files.createFile(hold);
    ToolRun handover = nodes.start(first, "handover", "--to", second.id());
    poolers.forEach(pooler -> pooler.awaitServing(second));
    assertThat(primary()).isEqualTo(first);
    assertThat(old.isAlive()).as("the old server waits for its archiver").isTrue();
    Files.delete(hold);
    handover.await().expect(0);
    assertThat(primary()).isEqualTo(second);
  }

  @Test
  @Tag("full")
  void afterAHandoverTheNewPrimaryWakesTheOtherReplica() throws Exception {
    startCluster();
    agent(third).process().destroy();
    agent(third).await();
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpServer standIn = HttpServer.create(new InetSocketAddress(third.address(), agentPort), 0);
    standIn.createContext(
        "/wake",
        exchange -> {
          requests.add(exchange.getRequestURI().toString());
          exchange.close();
        });
    standIn.start();
    try {
      nodes.run(first, "handover", "--to", second.id()).expect(0);

      Eventually.holds(() -> assertThat(requests).contains("/wake/postgres?"));
    } finally {
      standIn.stop(0);
    }
  }

  @Test
  @Tag("full")
  void aSuccessorAsksTheArchiveWhileTheLeaseRunsOut() throws Exception {
    useBackups();
    startCluster();

    nodes.die(first, agent(first));

    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(first));
    assertThat(primary().folder().resolve("data.ec2cluster-pgbackrest/missing-history"))
        .hasContent("00000002.history");
  }

  @Test
  @Tag("full")
  void aCandidateAsksTheArchiveAheadAndTakesNoTimelineThatIsThere() throws Exception {
    Path repository = useBackups();
    startCluster();
    String timeline = "SELECT substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)";

    nodes.run(first, "handover", "--to", second.id()).expect(0);
    assertThat(second.folder().resolve("data.ec2cluster-pgbackrest/missing-history"))
        .hasContent("00000002.history");
    assertThat(nodes.sql(second, timeline)).isEqualTo("00000002");

    awaitCandidates(second);
    agent(third).process().destroy();
    agent(third).await();
    nodes.sql(third, "SELECT pg_promote()");
    Eventually.holds(
        () ->
            assertThat(repository.resolve("archive/maindb"))
                .isDirectoryRecursivelyContaining("glob:**/00000003.history"));
    nodes.kill(third);
    nodes.run(second, "handover", "--to", first.id()).expect(0);

    assertThat(nodes.sql(first, timeline)).isEqualTo("00000004");
    nodes.assertReplicates(first, List.of(second));
  }

  @Test
  @Tag("full")
  void aPrimaryThatDiesWhileItsClientsArePausedIsReplaced() throws Exception {
    usePoolers();
    edit(all, "drain-timeout: 3s", "drain-timeout: 20s");
    startCluster();
    Process slow = poolers.get(0).sleep(30);
    nodes.awaitSql(
        first, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1");

    ToolRun handover = handoverInItsOwnProcess();
    Eventually.holds(() -> assertThat(poolers).allMatch(LoopbackPooler::isPaused));
    Signals.freeze(handover.process().toHandle());
    nodes.die(first, agent(first));
    handover.process().destroyForcibly();

    assertThat(slow.waitFor()).isNotZero();
    Eventually.holds(() -> assertThat(primary()).isNotEqualTo(first));
    poolers.forEach(pooler -> pooler.awaitServing(primary()));
    nodes.assertReplicates(primary(), List.of(primary().equals(second) ? third : second));
  }

  @Test
  @Tag("full")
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
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(0).output())
        .contains(
            "on i-13: postgres.settings.work_mem has no effect", "ALTER SYSTEM RESET work_mem");
    assertThat(ask("SHOW work_mem")).containsExactly("9MB", "9MB", "7MB");

    edit(all, "  users: {gone: {}}\n", "");
    nodes.die(third, agent(third));
    assertThat(nodes.run(second, "restart", "--all", "--pending").expect(0).output())
        .doesNotContain("on i-13: postgres.settings");
    assertThat(nodes.sql(first, "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'gone'"))
        .isEqualTo("f");
  }

  @Test
  @Tag("full")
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
    nodes.run(first, "reload").expect(0);
    assertThat(
            nodes.sql(
                first, "SELECT current_setting('work_mem'), current_setting('shared_buffers')"))
        .isEqualTo("9MB|16MB");
    assertThat(
            inText("--metadata", first.folder().resolve("metadata.json").toString(), "status")
                .output())
        .contains("i-11 waits for a restart: archive_mode, shared_buffers");
    nodes.run(first, "restart", "--pending").expect(0);
    assertThat(nodes.sql(first, "SHOW shared_buffers")).isEqualTo("20MB");
    assertThat(seen).as("the hook has seen the server run").content().contains("ready");
    assertThat(nodes.run(first, "restart", "--pending").expect(0).steps())
        .doesNotContain("stop postgres");
  }

  @Test
  @Tag("full")
  void anOldPrimaryThatDoesNotComeBackGetsItsSettingsBack() throws IOException {
    edit(all, "engine: postgres", "engine: postgres\nsynchronous: {replicas: 2, strict: true}");
    nodes.init(first).expect(0);
    nodes.initAtOnce(List.of(second, third)).forEach(result -> result.expect(0));
    all.forEach(node -> agents.put(node, nodes.start(node, "agent")));
    awaitCandidates(first);
    edit(List.of(first), "16MB", "16MB, shared_preload_libraries: missing");
    assertThat(inText("restart", "--all", "--dry-run").expect(0).toString())
        .contains("commits wait while i-12 restarts");
    nodes.run(second, "restart", "--all", "--pending").expect(5);
    agent(first).awaitOutput("runs again with its earlier shared_preload_libraries");
    nodes.assertReplicates(
        primary(), all.stream().filter(node -> !node.equals(primary())).toList());
  }

  @Test
  @Tag("full")
  void aPrimaryThatDoesNotStartAgainHandsItsRoleOver() throws IOException {
    startCluster();
    nodes.sql(first, "CREATE TABLE written_last AS SELECT 7 AS n");
    nodes.sql(first, "ALTER SYSTEM SET shared_preload_libraries = 'missing'");

    nodes.run(first, "restart").expect(5);

    Eventually.holds(
        () ->
            assertThat(nodes.primaryAddress().orElse(first.address()))
                .isNotEqualTo(first.address()));
    assertThat(nodes.sql(primary(), "UPDATE written_last SET n = n + 1 RETURNING n"))
        .isEqualTo("8");
  }

  /** The blocks of the manual, with this cluster's network and folder. */
  private List<String> recipes() throws IOException {
    String text = Document.read("maintenance.md").text();
    return Pattern.compile("(?s)   ```yaml\n   postgres:\n(.*?)   ```")
        .matcher(text)
        .results()
        .map(
            block ->
                block
                    .group(1)
                    .indent(-3)
                    .replace("10.0.0.0/8", "127.0.0.0/8")
                    .replaceAll("/etc/\\w+", nodes.folder().toString()))
        .toList();
  }

  @Test
  @Tag("full")
  void theRecipesChangeThePasswordAndTurnOnTlsUnderWrites() throws Exception {
    startCluster();
    List<String> recipes = recipes();
    secret("postgres.password2", "a-new-one");
    String certify =
        "openssl req -x509 -newkey rsa:2048 -nodes -days 3 -subj /CN=db -keyout server.key -out server.crt && chown %s server.key";
    assertThat(
            new ProcessBuilder("sh", "-c", certify.formatted(nodes.user()))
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
