package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.server.ServerProcesses;
import io.ec2cluster.testing.standin.PackagedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What init does with a server that has run without it, as another tool leaves it. */
@Tag("ci")
class RunningServerIT {
  private final TestCluster cluster = new TestCluster();
  private final Node node = cluster.at(11, cluster.ownedFolder("db").resolve("data"), s -> s);

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost, 127.0.0.11", "*"})
  void primaryIsAdoptedAsItRunsAndItsRestartLeftToTheUser(String addresses) throws IOException {
    start("listen_addresses = '" + addresses + "'\nmax_wal_senders = 7\n");
    long process = process();

    Report report = cluster.init(node);

    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
    assertThat(report.notes())
        .anyMatch(note ->
            note.contains("wait for a restart") && note.contains("listen_addresses, max_wal"));
    assertThat(process()).isEqualTo(process);
  }

  @Test
  void primaryThatOtherNodesCannotReachIsNotRestartedEither() throws IOException {
    start("listen_addresses = 'localhost'\n");
    long process = process();

    Report refused = cluster.init(node);

    assertThat(refused.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(refused.message())
        .contains("listen_addresses = 'localhost'", node.address(), "restart it", "run init again");
    assertThat(process()).isEqualTo(process);

    cluster.stop(node, "fast");
    cluster.start(node);
    Report again = cluster.init(node);

    assertDone(again);
  }

  @Test
  void serverThatDoesNotLetUsInRunsOnAndSaysWhatItNeeds() throws IOException, InterruptedException {
    start("listen_addresses = '127.0.0.11'\n", "host all all 127.0.0.0/8 trust\n");
    long process = process();

    Finding found = localAccess();
    Report refused = cluster.init(node);

    assertThat(found.verdict()).isEqualTo(Finding.Verdict.PROBLEM);
    assertThat(found.found()).contains("no pg_hba.conf entry");
    assertThat(refused.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertThat(refused.message())
        .contains("no pg_hba.conf entry", "'local all " + TestCluster.serverUser() + " peer'");
    assertThat(process()).isEqualTo(process);

    cluster.append(node, "pg_hba.conf", "local all all peer\n");
    reload();
    cluster.awaitSql(node, "SELECT 1;", "1");
    Report again = cluster.init(node);

    assertDone(again);
    assertThat(process()).isEqualTo(process);
    assertThat(localAccess().verdict()).isEqualTo(Finding.Verdict.OK);
  }

  @Test
  void replicaKeepsTheNameThatCommitsOnThePrimaryWaitFor() {
    Node primary = cluster.node(11);
    assertDone(cluster.init(primary));
    Node replica = cluster.node(12);
    assertDone(cluster.init(replica));
    // As other tools name a replica.
    cluster.sql(
        replica,
        "ALTER SYSTEM SET primary_conninfo = 'host=127.0.0.11 port=%d user=replicator application_name=node2'"
            .formatted(cluster.port()));
    cluster.sql(replica, "SELECT pg_reload_conf();");
    cluster.sql(primary, "ALTER SYSTEM SET synchronous_standby_names = 'node2';");
    cluster.sql(primary, "SELECT pg_reload_conf();");
    cluster.awaitSql(
        primary, "SELECT application_name, sync_state FROM pg_stat_replication;", "node2|sync");

    Report refused = cluster.init(replica);

    assertThat(refused.outcome()).as(refused.message()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains("as 'node2'", "synchronous.replicas");
    assertThat(cluster.sql(primary, "CREATE TABLE t (); SELECT 'committed';"))
        .isEqualTo("committed");

    cluster.sql(primary, "ALTER SYSTEM SET synchronous_standby_names = 'node2, \"i-12\"';");
    cluster.sql(primary, "SELECT pg_reload_conf();");
    assertDone(cluster.init(replica));
  }

  private static void assertDone(Report report) {
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
  }

  /** Makes a server's data and starts it, by its own programs alone. */
  private void start(String settings) throws IOException {
    start(settings, "local all all trust\nhost all all 127.0.0.0/8 trust\n");
  }

  private void start(String settings, String access) throws IOException {
    String data = node.data().toString();
    List<String> initdb =
        List.of(TestCluster.bin("initdb").toString(), "-D", data, "--no-sync", "--auth=trust");
    assertThat(cluster.program(initdb).succeeded()).isTrue();
    String sockets = "unix_socket_directories = '" + node.data().resolveSibling("") + "'\n";
    cluster.append(node, "postgresql.conf", "port = " + cluster.port() + "\n" + sockets + settings);
    Files.writeString(node.data().resolve("pg_hba.conf"), access);
    cluster.start(node);
  }

  private void reload() {
    cluster.signal(process(), "HUP");
  }

  private long process() {
    return new ServerProcesses(node.data()).postmaster().orElseThrow().pid();
  }

  private Finding localAccess() throws InterruptedException {
    return new PostgresEngine(PackagedServer.machine())
        .inspections(cluster.context(node, new ProcessCommands(System.getenv()))).stream()
            .filter(one -> one.subject().equals("local access"))
            .findFirst()
            .orElseThrow()
            .finding();
  }
}
