package io.ec2cluster.hosts;

import static io.ec2cluster.hosts.Migrations.sql;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.hosts.Migrations.Pair;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A move of 2 GB from Postgres 15 to 17: see docs/reference/benchmarks.md. It runs only by its
 * name.
 */
@OnHosts
@Timeout(value = 1, unit = TimeUnit.HOURS)
class MigrationBenchmark {
  private static final int SCALE = Integer.getInteger("ec2cluster.test.scale", 135);

  @Test
  void firstCopyAndSwitches() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("benchmark-migration")) {
      Pair pair = Pair.launch(vpc, 1);
      vpc.delayRoute53(Duration.ofMillis(300));
      Host source = pair.older().primary();
      Host target = pair.newer().primary();
      PooledLoad load = new PooledLoad(pair.older(), vpc.launch("application"), SCALE);
      sql(source, Migrations.HISTORY_KEY);
      settle(source);
      System.out.println("size: " + sql(source, "SELECT pg_size_pretty(pg_database_size('app'))"));

      if (!Boolean.getBoolean("ec2cluster.test.short")) {
        note("the copy by hand", copyByHand(source, target));
        settle(target);
      }
      Duration copy = time(target, pair.start());
      note("migrate start", copy);
      settle(target);

      note(
          "  the longest transaction",
          load.during(() -> {
            Duration comparison = time(target, "ec2cluster migrate compare");
            note("migrate compare", comparison);
            System.out.println(
                "  of the copy's time: " + (double) comparison.toMillis() / copy.toMillis());
          }));

      for (String command : List.of("switch", "switch --back --skip-comparison")) {
        Duration longest =
            load.during(() -> note(command, time(target, "ec2cluster migrate " + command)));
        Instant paused = lastCommand(source, "PAUSE");
        Instant resumed = lastCommand(source, "RESUME");
        System.out.println("  transactions, of which none failed: " + load.confirmed());
        note("  the longest of all", longest);
        note("  PgBouncer's pause", Duration.between(paused, resumed));
        note("  the longest in the pause", load.longestBetween(paused, resumed));
      }
      Migrations.assertBalanced(target);
    }
  }

  /** The schema, a publication and a subscription, until every table follows. Then all goes. */
  private static Duration copyByHand(Host source, Host target) {
    String login =
        "host=%s user=migrator password=%s dbname=app"
            .formatted(source.address(), Migrations.PASSWORD);

    target.write(
        "/srv/by-hand",
        """
        cd /
        createdb hand
        pg_dump --schema-only '%1$s' | psql -Xq -v ON_ERROR_STOP=1 hand
        psql -X '%1$s' -c 'CREATE PUBLICATION hand FOR ALL TABLES'
        psql -X hand -c "CREATE SUBSCRIPTION hand CONNECTION '%1$s' PUBLICATION hand"
        until [ "$(psql -XAt hand -c "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")" = t ]; do sleep 1; done
        """
            .formatted(login));
    Duration length = time(target, "runuser -u postgres -- bash -e /srv/by-hand");
    assertThat(sql(target, "hand", "SELECT max(aid) FROM pgbench_accounts"))
        .isEqualTo(Integer.toString(SCALE * 100_000));
    sql(target, "hand", "DROP SUBSCRIPTION hand");
    sql(target, "DROP DATABASE hand");
    sql(source, "DROP PUBLICATION hand");
    return length;
  }

  /** No measurement pays for the archiving and the checkpoint of the one before it. */
  private static void settle(Host server) {
    String waiting = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name ~ 'ready$'";
    Await.until(Duration.ofMinutes(15), () -> assertThat(sql(server, waiting)).isEqualTo("0"));
    sql(server, "CHECKPOINT");
  }

  /** When a node's PgBouncer has last logged a command of its console. */
  private static Instant lastCommand(Host node, String command) {

    String seconds =
        node.run(
            "journalctl -u ec2cluster-pooler -o short-unix | grep '%s .*command issued' | tail -n 1"
                    .formatted(command)
                + " | cut -d ' ' -f 1");
    return Instant.ofEpochMilli(Math.round(1000 * Double.parseDouble(seconds)));
  }

  /** Shows the output of a script, which may take longer than {@link Host#run} allows. */
  private static Duration time(Host host, String script) {
    long begun = System.nanoTime();
    Process process = host.start(script);
    process.inputReader(UTF_8).lines().forEach(System.out::println);
    assertThat(process.onExit().join().exitValue()).as(script).isZero();
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  private static void note(String what, Duration length) {
    System.out.println(what + ": " + length.toMillis() / 1000.0 + " s");
  }
}
