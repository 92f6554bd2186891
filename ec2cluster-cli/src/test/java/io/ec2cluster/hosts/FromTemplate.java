package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.hosts.Application.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three hosts boot from a template's user data, with nothing set that the template does not set. An
 * application on a fourth writes while one primary after the other fails.
 */
@OnHosts
@Timeout(1800)
abstract class FromTemplate {
  /** Rows this old have long reached a replica that is connected. */
  private static final Duration IN_FLIGHT = Duration.ofSeconds(2);

  private static final String AGENT = "systemctl show -P InvocationID ec2cluster-agent.service";

  private final Engine engine;
  private final Path program;

  FromTemplate(Engine engine, Path program) {
    this.engine = engine;
    this.program = program;
  }

  @Test
  void anApplicationKeepsItsDataThroughUpgradesAndThreeFailures(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc(engine.id + "-template")) {
      Stack stack = Stack.of(vpc, engine, program);
      Cluster cluster = new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
      assertThat(vpc.gateway().signals())
          .filteredOn(signal -> signal.containsKey("Status"))
          .extracting(signal -> signal.get("Status"))
          .containsExactly("SUCCESS", "SUCCESS", "SUCCESS");
      Host home = vpc.launch("application");
      String password =
          home.run(
              "aws secretsmanager get-secret-value --query SecretString --output text --secret-id "
                  + stack.output("ApplicationSecret"));
      try (Application application = new Application(cluster, home, password)) {
        checkDefaults(cluster, application, home);
        run(cluster, application, Program.laterDeb(folder));
      }
    }
  }

  private void checkDefaults(Cluster cluster, Application application, Host home) {
    Host node = cluster.primary();
    home.writeSecret("/root/admin.password", Stack.ADMIN_PASSWORD);
    if (engine == Engine.POSTGRES) {
      String ask = engine.request(Application.PASSWORD_FILE, node.address(), "SELECT 1");
      for (String plain :
          List.of(ask, "psql -h %s -U replicator -w postgres".formatted(node.address()))) {
        assertThat(home.attempt("PGSSLMODE=disable " + plain).output())
            .contains("no pg_hba.conf entry");
      }
      String create = engine.request("/root/admin.password", node.address(), "CREATE ROLE reader");
      String asAdmin = create.replace("-U app", "-U admin -d app");
      if (Debian.CHOSEN.postgres >= 16) {
        home.run(asAdmin);
      } else {
        // There, whoever may create roles can give itself a shell on the node.
        assertThat(home.attempt(asAdmin).output()).contains("permission denied to create role");
      }
      assertThat(application.request(node.address(), "SHOW shared_buffers")).isNotEqualTo("128MB");
      assertThat(application.request(node.address(), "SELECT count(*) > 0 FROM pg_stat_statements"))
          .isEqualTo("t");
      application.request(node.address(), "SELECT pg_sleep(1.1) AS slow_query");
      assertThat(node.run("grep -rh slow_query /var/log/postgresql")).contains("duration: ");
    } else {
      String ask = engine.request("/root/admin.password", node.address(), "INFO memory");
      assertThat(home.run(ask.replace("--user app", "--user admin")))
          .containsPattern("maxmemory:[1-9]");
    }
    assertThat(node.run("apt-config dump Unattended-Upgrade::Package-Blacklist"))
        .contains('"' + engine.id + '"');
    node.run("systemctl is-active ec2cluster-disks.timer");
    String report = "systemctl start ec2cluster-disks; cat /run/ec2cluster-disks/metrics";
    Await.until(() -> assertThat(node.run(report)).contains("Writable=1"));
    assertThat(home.run("aws cloudwatch list-metrics --namespace ec2cluster --output text"))
        .contains("DiskUsed", "Writable", "Problems", "AutoScalingGroupName\t" + Stack.NAME);
  }

  private static void run(Cluster cluster, Application application, Path laterDeb) {
    Host first = cluster.awaitFailover();
    application.awaitWriteTo(first);
    Await.each(cluster.nodes(), node -> node.run("apt-get -qq upgrade"));
    application.awaitWriteTo(first);

    assertThat(cluster.awaitFailover()).as("the primary after Java's upgrade").isEqualTo(first);
    long killed = System.nanoTime();
    cluster.killServer(first);
    Host second = cluster.awaitSuccessorOf(first);
    application.awaitWriteTo(second);

    assertThat(cluster.awaitFailover()).isEqualTo(second);
    long cut = System.nanoTime();
    second.cutPower();
    Host third = cluster.awaitSuccessorOf(second);
    application.awaitWriteTo(third);
    second.boot();
    cluster.nodes().forEach(node -> upgrade(node, laterDeb));
    application.awaitWriteTo(third);

    assertThat(cluster.awaitFailover()).as("the primary after the upgrade").isEqualTo(third);
    application.writeBeside(third);
    third.reboot();
    application.awaitWriteTo(cluster.awaitSuccessorOf(third));
    Host last = cluster.awaitAll();

    List<Row> all = application.rows();
    List<Row> lost = application.missingOn(last, all);
    assertThat(lost)
        .as("lost, though not on their way to the replicas when their primary died")
        .allMatch(row -> wasInFlight(row, first, killed) || wasInFlight(row, second, cut));
    for (Host replica : cluster.nodesBut(last)) {
      Await.until(() -> assertThat(application.missingOn(replica, all)).isEqualTo(lost));
    }
    application.assertNeverTwoWriters();
    assertThat(last.run("ec2cluster --output json failover show"))
        .as("the loss in the reboot")
        .containsPattern("\"cause\" : \"shutdown\"[^}]*\"lostCommits\" : 0");
    assertThat(last.run("ec2cluster --output json lease show")).contains("\"epoch\" : 4");
  }

  private static boolean wasInFlight(Row row, Host primary, long death) {
    return row.server().equals(primary.address())
        && Math.abs(row.acknowledgedAt() - death) < IN_FLIGHT.toNanos();
  }

  private static void upgrade(Host node, Path deb) {
    String agent = node.run(AGENT);
    node.upload(deb, "/srv/later.deb");
    node.run("apt-get -qq install /srv/later.deb");
    Await.until(() -> assertThat(node.run(AGENT)).as("the agent").isNotIn(agent, ""));
  }
}
