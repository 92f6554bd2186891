package io.ec2cluster.hosts;

import static io.ec2cluster.hosts.Migrations.serverBehind;
import static io.ec2cluster.hosts.Migrations.sql;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.MoreCollectors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A stack goes from Postgres 15 to 17 as the manual says. Its hosts find Debian 12's packages as
 * their distribution's, and Debian 13's in the place of the PostgreSQL project's.
 */
@OnHosts
@Timeout(2400)
class UpgradedStackIT {
  private static final String PAGE = "operate/major-upgrade.md";
  private static final String PGDG = "/usr/share/postgresql-common/pgdg/apt.postgresql.org.sh";
  private static final String VERSION = "SELECT current_setting('server_version_num')::int / 10000";

  private static final String REPOSITORIES =
      """
      mkdir /srv/earlier; tar -xf /srv/earlier.tar -C /srv/earlier; rm /srv/earlier.tar
      echo 'deb [trusted=yes] file:/srv/earlier ./' >>/etc/apt/sources.list
      cd /srv/debs; mv Packages all
      awk -v RS= -v ORS='\\n\\n' '$2 !~ /^postgresql(-17)?$/' all >Packages
      apt-get -qq update
      dpkg-divert --quiet --local --no-rename --add %1$s
      printf '#!/bin/sh\\ncp /srv/debs/all /srv/debs/Packages && apt-get -qq update\\n' | install -D /dev/stdin %1$s
      """
          .formatted(PGDG);

  @Test
  void itSurvivesRebootsAndATakeoverAndALaterNodeGetsTheNewVersion()
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("upgraded-stack")) {
      vpc.use(Debian.TRIXIE);
      Stack stack =
          Stack.of(
              vpc,
              Engine.POSTGRES,
              Program.deb(),
              Map.of("PostgresVersion", "15", "Pooler", "yes"));
      Cluster cluster = new Cluster(vpc, Engine.POSTGRES, Stack.NAME, launch(stack));
      // The new data begins at the first timeline again, and the archive has a second one.
      Host founder = cluster.awaitAll();
      founder.run("ec2cluster handover");
      cluster.awaitSuccessorOf(founder);
      Host primary = cluster.awaitAll();
      sql(primary, "CREATE TABLE kept AS SELECT 7 AS number");
      Await.until(() -> primary.run("ec2cluster backup now"));
      String before = sql(primary, "SELECT clock_timestamp() FROM pg_sleep(1)");
      sql(primary, "DELETE FROM kept");

      try (Application application =
          new Application(cluster, vpc.launch("application"), Stack.APPLICATION_PASSWORD)) {
        upgrade(cluster, primary, application);
        Host successor = rebootAndTakeOver(cluster, primary, application);
        successor.run(commands("Upgrade Postgres to a new major version").getLast());
        Await.each(cluster.nodes(), node -> node.run("apt-get -qq purge postgresql-15"));
        assertThat(cluster.awaitAll()).isEqualTo(successor);
        cluster.nodes().forEach(node -> assertHasAll(node, application));
        application.assertNeverTwoWriters();
      }

      addNode(stack, cluster, before);
    }
  }

  private static List<Host> launch(Stack stack) throws InterruptedException {
    String recipe = Shell.resource("earlier-postgres.sh");
    Path earlier = Shell.cached("earlier-postgres", recipe);
    Shell.run(recipe, earlier);
    List<Host> nodes = stack.boot(Engine.POSTGRES.dataFolder);
    Await.each(
        nodes,
        node -> {
          node.upload(earlier, "/srv/earlier.tar");
          node.run(REPOSITORIES);
          ClassArchive.offer(node);
          node.run("bash /root/user-data");
        });
    nodes.forEach(ClassArchive::install);
    return nodes;
  }

  private static List<String> commands(String heading) throws IOException {
    return Manual.section(PAGE, heading).getFirst().text().replace("18", "17").lines().toList();
  }

  private static void upgrade(Cluster cluster, Host primary, Application application)
      throws IOException {
    String install = String.join("\n", commands("Install the new version"));
    Await.each(
        cluster.nodes(),
        node -> {
          node.write(
              "/etc/systemd/system/postgresql@15-main.service.d/own.conf",
              "[Service]\nLimitNOFILE=12345\n");
          node.run(install);
        });
    application.awaitWriteTo(primary);
    long begun = System.nanoTime();

    for (String command : commands("Upgrade Postgres to a new major version").subList(0, 2)) {
      System.out.println(primary.run(command));
    }

    System.out.println("without writes: " + application.longestBreakSince(begun));
    assertHasAll(primary, application);
    assertThat(primary.run("systemctl show -P LimitNOFILE postgresql@17-main")).isEqualTo("12345");
    assertThat(serverBehind(application.home(), primary.address(), 6432))
        .isEqualTo(primary.address());
    assertThat(sql(primary, "SELECT rolcreaterole FROM pg_roles WHERE rolname = 'admin'"))
        .as("what a cluster gets that begins with this version")
        .isEqualTo("t");
  }

  /** Returns the new primary. */
  private static Host rebootAndTakeOver(Cluster cluster, Host primary, Application application) {
    Host wayBack =
        cluster.nodes().stream()
            .filter(node -> node.attempt("test -d /etc/postgresql/15/main").succeeded())
            .collect(MoreCollectors.onlyElement());
    Host replica =
        cluster.nodesBut(primary).stream()
            .filter(node -> !node.equals(wayBack))
            .findFirst()
            .orElseThrow();

    Await.each(List.of(wayBack, replica), Host::reboot);

    Await.until(() -> replica.run("systemctl is-active ec2cluster-init postgresql@17-main"));
    assertHasAll(replica, application);
    assertThat(replica.run("journalctl -qb -u postgresql@15-main")).isEmpty();
    awaitGuard(wayBack, 15);
    assertThat(wayBack.attempt("pgrep -x postgres").output()).isEmpty();

    assertThat(cluster.awaitFailover()).isEqualTo(primary);
    primary.cutPower();
    assertThat(cluster.awaitSuccessorOf(primary)).isEqualTo(replica);
    application.awaitWriteTo(replica);
    primary.boot();

    awaitGuard(primary, 17);
    assertHasAll(primary, application);
    assertThat(primary.run("journalctl -qb -u postgresql@15-main")).isEmpty();
    return replica;
  }

  private static void awaitGuard(Host node, int version) {
    String journal = "journalctl -qb -u postgresql@%d-main".formatted(version);
    Await.until(() -> assertThat(node.run(journal)).contains("Skipped due to 'exec-condition'"));
  }

  private static void assertHasAll(Host node, Application application) {
    List<Application.Row> written = application.rows();
    Await.until(() -> assertThat(application.missingOn(node, written)).isEmpty());
    assertThat(sql(node, VERSION)).isEqualTo("17");
  }

  /** Its data has another path than that of the others, and it lacks the old programs. */
  private static void addNode(Stack stack, Cluster three, String before)
      throws InterruptedException {
    stack.resize(4);
    Host later = launch(stack).getFirst();

    assertThat(later.run("ls /etc/postgresql")).isEqualTo("17");
    List<Host> nodes = ImmutableList.<Host>builder().addAll(three.nodes()).add(later).build();
    Host primary = new Cluster(three.vpc(), three.engine(), three.name(), nodes).awaitAll();
    primary.run("ec2cluster handover --to " + later.instanceId());
    Await.until(() -> later.run("ec2cluster backup now"));
    String restore = "ec2cluster restore --to '%s' --table kept --merge".formatted(before);
    assertThat(later.attempt(restore).output()).contains("apt-get install postgresql-15");
    later.run("apt-get -qq install postgresql-15; " + restore);
    assertThat(sql(later, "SELECT number FROM kept")).isEqualTo("7");
  }
}
