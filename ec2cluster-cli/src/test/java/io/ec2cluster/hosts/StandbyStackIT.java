package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A stack follows another by its parameters alone, and replaces it after a loss of power. */
@OnHosts
@Timeout(1500)
class StandbyStackIT {
  private static final Engine ENGINE = Engine.POSTGRES;
  private static final String STANDBY = "drdb";
  private static final String SOURCE_PASSWORD = Stack.APPLICATION_PASSWORD;
  private static final String OWN_PASSWORD = SOURCE_PASSWORD + "-" + STANDBY;

  @Test
  void aStandbyFollowsAndReplacesItsSource() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("standby")) {
      Stack east = Stack.of(vpc, ENGINE, Program.deb(), Map.of("InstanceCount", "1"));
      Host source = east.launch(ENGINE.dataFolder).getFirst();
      sql(source, SOURCE_PASSWORD, "CREATE TABLE written AS SELECT 1 AS number");
      source.run("ec2cluster backup now");
      Stack west =
          Stack.of(
              vpc,
              ENGINE,
              Program.deb(),
              Map.of(
                  "ClusterName", STANDBY,
                  "InstanceCount", "1",
                  "PasswordParameter", "/ec2cluster/%s/password".formatted(Stack.NAME),
                  "StandbyOf", "s3://%s/%s".formatted(east.output("BackupBucket"), Stack.NAME),
                  "StandbyStream", east.output("PrimaryName")));

      Host standby = west.launch(ENGINE.dataFolder).getFirst();
      assertThat(Stack.signals(vpc, standby))
          .containsExactly("Group SUCCESS", STANDBY + "-arrival CONTINUE");

      standby.reboot();
      sql(source, SOURCE_PASSWORD, "INSERT INTO written VALUES (2)");
      awaitRows(standby, SOURCE_PASSWORD, "1", "2");
      Await.until(() ->
          assertThat(standby.run("ec2cluster status"))
              .contains("read-only standby of", "lag ", "streams from primary."));
      assertNoAlarm(standby);
      assertThat(standby.attempt("ec2cluster node may-leave --capacity 1").exitCode())
          .as("a termination is not held")
          .isEqualTo(11);

      source.run(
          "runuser -u postgres -- psql -X -h /run/postgresql -p 5432 -c 'ALTER SYSTEM SET max_connections = 333' && ec2cluster restart");
      sql(source, SOURCE_PASSWORD, "INSERT INTO written VALUES (3)");
      awaitRows(standby, SOURCE_PASSWORD, "1", "2", "3");

      source.cutPower();
      // It is refused until the stream has timed out.
      Await.until(() -> standby.run("ec2cluster standby promote --accept-data-loss"));
      sql(standby, OWN_PASSWORD, "INSERT INTO written VALUES (4)");
      standby.run(
          "PGPASSWORD=%s-%s psql -X -h %s -p 5432 -U admin app -c CHECKPOINT"
              .formatted(Stack.ADMIN_PASSWORD, STANDBY, standby.address()));

      source.boot();
      Await.until(() -> assertThat(source.log()).contains("was replaced by its standby"));
      west.resize(2);
      Host second = west.launch(ENGINE.dataFolder).getFirst();
      assertThat(new Cluster(vpc, ENGINE, STANDBY, List.of(standby, second)).awaitAll())
          .isEqualTo(standby);
      awaitRows(second, OWN_PASSWORD, "1", "2", "3", "4");
      assertThat(source.attempt("pg_isready -h 127.0.0.1 -p 5432").output())
          .as("the old site")
          .contains("no response");
    }
  }

  /** A check raises an alarm only at its second failure, so {@code status} has to pass too. */
  private static void assertNoAlarm(Host node) {
    Await.until(() ->
        assertThat(node.run("systemctl start ec2cluster-disks; cat /run/ec2cluster-disks/metrics"))
            .contains("Writable=1", "Problems=0"));
    node.run("ec2cluster status");
  }

  private static void awaitRows(Host node, String password, String... rows) {
    Await.until(() ->
        assertThat(sql(node, password, ENGINE.reading).lines()).containsExactlyInAnyOrder(rows));
  }

  private static String sql(Host node, String password, String text) {
    return node.run(ENGINE.request("<(echo " + password + ")", node.address(), text));
  }
}
