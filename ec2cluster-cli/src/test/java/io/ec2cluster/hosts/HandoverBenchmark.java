package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/**
 * A handover's break with lag, with much data, and beside Patroni: see
 * docs/reference/benchmarks.md. It runs only by its name.
 */
@OnHosts
@Timeout(value = 1, unit = TimeUnit.HOURS)
class HandoverBenchmark {
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 5);
  private static final long LAG = 150_000_000;

  /** Lets a replica replay for a hundredth of the time, until the file is deleted. */
  private static final String SLOW_REPLAY =
      """
      touch /run/slow; pid=$(pgrep -f '^postgres: .*startup')
      while [ -e /run/slow ]; do kill -STOP $pid; sleep 0.5; kill -CONT $pid; sleep 0.002; done
      """;

  /** 20,000 values of 100 kB, which do not compress. */
  private static final String FILL =
      """
      python3 - <<'END'
      import os, redis
      server = redis.Redis("%s", username="app", password="%s")
      value = os.urandom(100_000)
      for batch in range(200):
          writes = server.pipeline(False)
          for key in range(100):
              writes.set(f"large-{batch}-{key}", value)
          writes.execute()
          server.wait(1, 5000)
      END
      """;

  private final Figures figures = new Figures();
  private final Random random = new Random(1);
  private Vpc vpc;

  @BeforeEach
  void begin(TestInfo test) {
    vpc =
        new Vpc(
            "benchmark-" + test.getTestMethod().orElseThrow().getName(), Duration.ofSeconds(45));
  }

  @AfterEach
  void end() throws IOException {
    figures.print();
    vpc.close();
  }

  @Test
  void postgres() throws IOException, InterruptedException {
    Contender patroni = Contender.patroni(vpc, "synchronous_mode: true");
    patroni.client().run("systemctl stop haproxy");
    Cluster cluster = launch(Engine.POSTGRES, Stack.of(vpc, Engine.POSTGRES, Program.deb()));
    Application ours = write(cluster);
    Application theirs = patroni.writeDirectly();

    for (int round = 0; round < ROUNDS; round++) {
      Host leader = patroni.whole().get();
      Await.until(() -> leader.run(patroni.status() + " | grep 'Sync Standby'"));
      time("Patroni", theirs, leader, patroni.handover());
      time("idle", ours, cluster.awaitAll(), "ec2cluster handover");
    }
    theirs.close();
    for (int round = 0; round < ROUNDS; round++) {
      handOverToLaggingReplica(cluster, ours);
    }
    List.of(ours, theirs).forEach(Application::assertNeverTwoWriters);
  }

  /** The replica goes on crawling for at least the first 5 s of the command. */
  private void handOverToLaggingReplica(Cluster cluster, Application application)
      throws InterruptedException {
    Host primary = cluster.awaitAll();
    Host slow = cluster.nodesBut(primary).get(0);
    Process brake = slow.start(SLOW_REPLAY);
    Migrations.sql(primary, "DROP TABLE IF EXISTS loaded; CREATE TABLE loaded (filler text)");
    while (backlog(slow) < LAG) {
      Migrations.sql(
          primary, "INSERT INTO loaded SELECT repeat('x', 99) FROM generate_series(1, 200000)");
    }
    Process release = slow.start("sleep 8; rm /run/slow");

    time("150 MB behind", application, primary, "ec2cluster handover --to " + slow.instanceId());

    assertThat(List.of(release.waitFor(), brake.waitFor())).containsOnly(0);
  }

  private static long backlog(Host replica) {
    return Long.parseLong(
        Migrations.sql(replica, "SELECT pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn()"));
  }

  /**
   * Two nodes, because the hosts' disks are in memory too. They take no backups, because the
   * stand-in for S3 cannot hold a snapshot of this size.
   */
  @Test
  void redis() throws IOException, InterruptedException {
    Map<String, String> pair = Map.of("InstanceCount", "2", "ReplicasExpected", "1");
    Stack stack = Stack.of(vpc, Engine.REDIS, Program.deb(), pair);
    stack.editSetUp("^backup:.*", "");
    stack.editSetUp("^  verify-every:.*", "");
    Cluster cluster = launch(Engine.REDIS, stack);
    Application application = write(cluster);

    handOvers("empty", cluster, application);
    application.home().run(FILL.formatted(cluster.primary().address(), Stack.APPLICATION_PASSWORD));
    handOvers("2 GB", cluster, application);
    cluster
        .awaitAll()
        .runAsOperator(
            """
            ec2cluster config get | sed '1d; s/settings: {/&appendonly: "no", /' >/root/next
            ec2cluster config apply /root/next
            """);
    handOvers("2 GB with snapshots", cluster, application);

    application.assertNeverTwoWriters();
  }

  private void handOvers(String figure, Cluster cluster, Application application)
      throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      // Does not wait for the 95 s in which the successor is still closed to clients.
      time(figure, application, cluster.awaitFailover(), "ec2cluster handover");
    }
  }

  private Cluster launch(Engine engine, Stack stack) throws InterruptedException {
    return new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
  }

  private Application write(Cluster cluster) {
    return Application.direct(
        cluster, vpc.launch("application"), Stack.APPLICATION_PASSWORD, cluster.awaitAll());
  }

  private void time(String figure, Application application, Host primary, String handover)
      throws InterruptedException {
    // Everybody's heartbeats are somewhere in their interval.
    TimeUnit.MILLISECONDS.sleep(1000 + random.nextInt(2000));
    long begun = System.nanoTime();
    primary.run(handover);
    figures.put(figure + ", s without writes", application.longestBreakSince(begun));
  }
}
