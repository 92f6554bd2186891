package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.hosts.Application.Row;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The template's backups in S3 bring back a dropped table, and then a cluster that is gone. */
@OnHosts
@Timeout(1500)
@TurnOf(Engine.POSTGRES)
class PostgresBackupsIT {
  private static final Engine ENGINE = Engine.POSTGRES;
  private static final String PASSWORD = "<(echo " + Stack.APPLICATION_PASSWORD + ")";
  private static final String ALL = "SELECT number FROM written ORDER BY 1";

  @Test
  void aDroppedTableAndALostClusterComeBack() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("postgres-backups")) {
      Stack stack = Stack.of(vpc, ENGINE, Program.deb(), Map.of("InstanceCount", "2"));
      Cluster cluster = new Cluster(vpc, ENGINE, Stack.NAME, stack.launch(ENGINE.dataFolder));
      Host first = cluster.awaitAll();
      Host second;
      List<String> answer;
      try (Application application =
          new Application(cluster, vpc.launch("application"), Stack.APPLICATION_PASSWORD)) {
        application.awaitWriteTo(first);
        first.run("ec2cluster backup now");
        application.awaitWriteTo(first);
        first.cutPower();
        second = cluster.awaitSuccessorOf(first);
        application.awaitWriteTo(second);
        List<Row> sinceTakeover =
            application.rows().stream()
                .filter(row -> row.server().equals(second.address()))
                .toList();

        // The lock ends the application's writes, so the rows before the drop are known exactly.
        answer =
            sql(
                    second,
                    "BEGIN; LOCK written; "
                        + ALL
                        + "; SELECT clock_timestamp(); DROP TABLE written; COMMIT")
                .lines()
                .toList();
        assertThat(answer)
            .containsAll(sinceTakeover.stream().map(row -> Long.toString(row.number())).toList());
      }
      String before = String.join("\n", answer.subList(0, answer.size() - 1));

      second.run(
          "ec2cluster restore --accept-data-loss --to '%s'".formatted(Iterables.getLast(answer)));

      // The first primary returns with data from before the restore.
      first.boot();
      assertThat(cluster.awaitAll()).isEqualTo(second);
      assertHave(cluster, before);
      assertThat(second.run("curl -sS http://127.0.0.1:8008/metrics"))
          .containsPattern("ec2cluster_backup_last_timestamp_seconds\\S+ \\d+")
          .containsPattern("ec2cluster_archive_failing\\S+ 0");
      Await.until(() ->
          assertThat(second.run("curl -sS http://127.0.0.1:8008/overview"))
              .containsPattern("The last backup ended \\d+ \\w+ ago, at "));
      first.run(
          "sed -i 's/verify-every: 7d/verify-every: 30s/' /etc/ec2cluster/initial.yaml && systemctl restart ec2cluster-agent");
      Await.until(() ->
          assertThat(first.run("curl -sS http://127.0.0.1:8008/metrics"))
              .containsPattern("ec2cluster_backup_verified_timestamp_seconds\\S+ \\d+"));
      assertThat(first.log()).contains("every table was read");
      first.run("ec2cluster restore --to latest --into /var/tmp/before");
      assertThat(
              first.run(
                  "runuser -u postgres -- psql -XAt -h /var/tmp/before app -c '%s'".formatted(ALL)))
          .isEqualTo(before);

      assertHave(replaceAll(vpc, stack, cluster), before);
    }
  }

  private static Cluster replaceAll(Vpc vpc, Stack stack, Cluster old) throws InterruptedException {
    old.nodes().forEach(Host::cutPower);
    old.nodes().forEach(stack::terminate);
    Cluster cluster = new Cluster(vpc, ENGINE, Stack.NAME, stack.boot(ENGINE.dataFolder));
    Await.each(cluster.nodes(), node -> node.run("PATIENCE=10 bash /root/user-data"));
    for (Host node : cluster.nodes()) {
      Await.until(() -> assertThat(node.log()).contains("run 'ec2cluster restore --to latest'"));
    }

    // The agent does this every minute, while the package's empty cluster runs.
    Await.until(() -> cluster.nodes().get(0).run("ec2cluster postgres passwords refresh"));
    assertThat(cluster.nodes().get(0).log()).doesNotContain("agent - rejoin");

    cluster.nodes().get(0).run("ec2cluster restore --to latest");

    assertThat(cluster.awaitAll()).isEqualTo(cluster.nodes().get(0));
    return cluster;
  }

  private static void assertHave(Cluster cluster, String rows) {
    cluster.nodes().forEach(node -> assertThat(sql(node, ALL)).as("on %s", node).isEqualTo(rows));
  }

  private static String sql(Host server, String sql) {
    return server.run(ENGINE.request(PASSWORD, server.address(), sql));
  }
}
