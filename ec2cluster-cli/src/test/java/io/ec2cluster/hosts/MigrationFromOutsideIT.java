package io.ec2cluster.hosts;

import static io.ec2cluster.hosts.Migrations.sql;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A plain Postgres 15, whose user has the rights of an RDS master user, moves into a stack. */
@OnHosts
@Tag("full")
@Timeout(1800)
class MigrationFromOutsideIT {
  private static final Engine ENGINE = Engine.POSTGRES;
  private static final String HISTORY = "SELECT count(*) FROM pgbench_history";

  @Test
  void noRowIsLostAndTheNewClusterStillFailsOver() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("migration-from-outside")) {
      vpc.use(Debian.BOOKWORM);
      Host source = launchSource(vpc);
      Cluster plain = new Cluster(vpc, ENGINE, "plain", List.of(source));
      vpc.use(Debian.TRIXIE);
      Stack stack = Stack.of(vpc, ENGINE, Program.deb(), Map.of("InstanceCount", "2"));
      Cluster cluster = new Cluster(vpc, ENGINE, Stack.NAME, stack.launch(ENGINE.dataFolder));
      Host home = vpc.launch("application");
      home.run("apt-get -qq update; apt-get -qq install postgresql");
      changeZone(home, alias("CREATE", plain.primaryName(), source.hostname()));
      vpc.awaitName(plain.primaryName());
      String pgbench =
          "PGDATABASE=app PGPASSWORD=%s pgbench -h %s -U app "
              .formatted(Stack.APPLICATION_PASSWORD, plain.primaryName());
      home.run(pgbench + "--initialize --scale=4");
      Host primary = cluster.awaitAll();

      try (Application application = new Application(plain, home, Stack.APPLICATION_PASSWORD)) {
        sql(source, Migrations.HISTORY_KEY + ";" + Migrations.WRITTEN_KEY);
        Process load = home.start(pgbench + "--no-vacuum --client=4 --rate=100 --time=1800");
        primary.writeSecret(Migrations.PASSWORD_FILE, Migrations.PASSWORD);
        primary.run(
            "ec2cluster migrate start --from postgresql://master@%s --password-file %s"
                .formatted(source.hostname(), Migrations.PASSWORD_FILE));
        assertThat(Migrations.traces(source)).isNotEmpty();
        assertThat(load.isAlive()).as("pgbench runs").isTrue();

        primary.run("ec2cluster migrate switch");
        changeZone(
            home,
            alias("DELETE", plain.primaryName(), source.hostname()),
            alias("CREATE", plain.primaryName(), cluster.primaryName()));

        application.awaitWriteTo(primary);
        assertHasConfirmed(primary, load);
        home.run(pgbench + "--no-vacuum --transactions=100");
        primary.run("ec2cluster migrate finish");
        Migrations.awaitRows(primary, application);
        Migrations.assertBalanced(primary);
        sql(source, "postgres", "ALTER DATABASE app ALLOW_CONNECTIONS true");
        assertThat(Migrations.traces(source)).isEmpty();
        assertThat(Migrations.traces(primary)).isEmpty();
        assertThat(Migrations.timeline(source)).isEqualTo(2);
        source.powerOff();

        failOverToANewReplica(stack, cluster, application);
      }
    }
  }

  /** It has been promoted once, so it is on a later timeline than the new cluster. */
  private static Host launchSource(Vpc vpc) {
    Host source = vpc.launch("source");
    source.run(
        """
        apt-get -qq update; apt-get -qq install postgresql
        pg_conftool set listen_addresses '*'
        pg_conftool set wal_level logical
        echo 'host all all all scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf
        runuser -u postgres -- touch /var/lib/postgresql/15/main/standby.signal
        systemctl restart postgresql@15-main
        """);
    sql(
        source,
        "postgres",
        """
        SELECT pg_promote();
        CREATE ROLE app LOGIN PASSWORD '%s';
        CREATE ROLE master LOGIN CREATEROLE CREATEDB REPLICATION PASSWORD '%s' IN ROLE app, pg_signal_backend;
        CREATE DATABASE app OWNER app;
        """
            .formatted(Stack.APPLICATION_PASSWORD, Migrations.PASSWORD));
    return source;
  }

  /** The application's own name for its database. */
  private static String alias(String action, String name, String target) {
    return "{Action=%s,ResourceRecordSet={Name=%s,Type=CNAME,TTL=5,ResourceRecords=[{Value=%s}]}}"
        .formatted(action, name, target);
  }

  /** In one batch, or the resolver could remember that the name is missing. */
  private static void changeZone(Host desk, String... changes) {
    desk.run(
        "aws route53 change-resource-record-sets --hosted-zone-id %s --change-batch 'Changes=[%s]'"
            .formatted(Vpc.ZONE_ID, String.join(",", changes)));
  }

  /** The switch has ended pgbench's sessions, and so pgbench. */
  private static void assertHasConfirmed(Host primary, Process load) throws IOException {
    String output = new String(load.getInputStream().readAllBytes(), UTF_8);
    long confirmed = Long.parseLong(output.replaceFirst("(?s).*processed: (\\d+).*", "$1"));
    assertThat(confirmed).as(output).isBetween(1L, Long.parseLong(sql(primary, HISTORY)));
  }

  private static void failOverToANewReplica(Stack stack, Cluster before, Application application)
      throws InterruptedException {
    Host primary = before.awaitAll();
    primary.run("ec2cluster backup now");
    stack.terminate(before.nodesBut(primary).get(0));
    Host fresh = stack.launch(ENGINE.dataFolder).get(0);
    Cluster cluster = new Cluster(before.vpc(), ENGINE, before.name(), List.of(primary, fresh));
    assertThat(cluster.awaitAll()).isEqualTo(primary);
    Migrations.awaitRows(fresh, application);
    String history = sql(primary, HISTORY);

    primary.cutPower();

    application.awaitWriteTo(fresh);
    assertThat(sql(fresh, HISTORY)).isEqualTo(history);
    assertThat(Migrations.timeline(fresh)).as("unaffected by the source's").isEqualTo(2);
    fresh.run("ec2cluster backup now");
  }
}
