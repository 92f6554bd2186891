package io.ec2cluster.e2e.postgres;

import com.google.common.base.Stopwatch;
import com.google.common.math.Quantiles;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What the pooler and a synchronous replica add to a transaction: see docs/reference/benchmarks.md.
 * It runs only by its name.
 */
class TransactionBenchmark {
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 5);
  private static final Pattern LATENCY = Pattern.compile("latency average = ([0-9.]+) ms");
  private static final String READ = "SELECT balance FROM account WHERE id = :client_id;\n";
  private static final String WRITE =
      "BEGIN;\nUPDATE account SET balance = balance + 1 WHERE id = :client_id;\n" + READ + "END;\n";
  private static final String INSERT = "INSERT INTO entry VALUES (:client_id);\n";

  private final PooledNodes cluster = new PooledNodes("hostssl app app 127.0.0.0/8 scram-sha-256");

  /** One of two ways to run a script, which returns the milliseconds of a transaction. */
  private interface Way {
    double run() throws IOException, InterruptedException;
  }

  TransactionBenchmark() throws IOException, InterruptedException {}

  @BeforeEach
  void start() throws SQLException {
    cluster.start();
    try (Connection owner = cluster.connect(cluster.first, cluster.port, "app?user=app");
        Statement statement = owner.createStatement()) {
      statement.execute(
          "CREATE TABLE entry (id int); CREATE TABLE account (id int PRIMARY KEY, balance int); INSERT INTO account SELECT generate_series(0, 7), 0");
    }
    cluster.nodes.awaitSuccess(cluster.first, "failover");
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void poolerBesideADirectConnection() throws IOException, InterruptedException {
    comparePooler("one SELECT", READ, "--client=1");
    comparePooler("a write of four statements", WRITE, "--client=1");
    comparePooler("the same with 8 clients", WRITE, "--client=8");
    comparePooler("one SELECT in a new connection", READ, "--connect");
  }

  @Test
  void synchronousBesideLocalCommits() throws IOException, InterruptedException {
    for (Node node : List.of(cluster.first, cluster.second)) {
      cluster.nodes.sql(node, "ALTER SYSTEM SET fsync = on");
      cluster.nodes.sql(node, "SELECT pg_reload_conf()");
    }
    compareCommits("one INSERT", INSERT, "--client=1");
    compareCommits("a write of four statements", WRITE, "--client=1");
    compareCommits("the same with 8 clients", WRITE, "--client=8");
  }

  @Test
  void commitWhenTheOnlyReplicaFallsSilent() throws SQLException {
    List<Double> seconds = new ArrayList<>();
    try (Connection client = cluster.connect(cluster.first, cluster.nodes.port(), "app?user=app");
        Statement statement = client.createStatement()) {
      for (int round = 0; round < ROUNDS; round++) {
        cluster.nodes.awaitSql(
            cluster.first,
            "SELECT sync_state FROM pg_stat_replication WHERE state <> 'startup'",
            "quorum");
        cluster.nodes.awaitSuccess(cluster.first, "failover");
        cluster.nodes.freeze(cluster.second);
        Stopwatch watch = Stopwatch.createStarted();
        statement.execute("INSERT INTO entry VALUES (0)");
        seconds.add(watch.elapsed().toMillis() / 1e3);
        cluster.nodes.thaw(cluster.second);
      }
    }
    System.out.println("a commit without its replica, s: " + seconds);
  }

  private void comparePooler(String what, String script, String option)
      throws IOException, InterruptedException {
    compare(
        what + ", direct and pooled",
        () -> run(cluster.nodes.port(), script, option),
        () -> run(cluster.port, script, option));
  }

  private void compareCommits(String what, String script, String option)
      throws IOException, InterruptedException {
    compare(
        what + ", local and synchronous",
        () -> runWithCommits("local", script, option),
        () -> runWithCommits("on", script, option));
  }

  private double runWithCommits(String level, String script, String option)
      throws IOException, InterruptedException {
    cluster.nodes.sql(cluster.first, "ALTER ROLE app SET synchronous_commit = '" + level + "'");
    return run(cluster.nodes.port(), script, option);
  }

  private double run(int port, String script, String option)
      throws IOException, InterruptedException {
    return millis(cluster.pgbench(cluster.first, port, script, option, "--time=1"));
  }

  /** The two ways take turns. */
  private static void compare(String what, Way first, Way second)
      throws IOException, InterruptedException {
    List<Double> ofFirst = new ArrayList<>();
    List<Double> ofSecond = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ofFirst.add(first.run());
      ofSecond.add(second.run());
    }
    System.out.printf(
        Locale.ROOT,
        "%s, median ms: %.3f and %.3f; rounds %s and %s%n",
        what,
        Quantiles.median().compute(ofFirst),
        Quantiles.median().compute(ofSecond),
        ofFirst,
        ofSecond);
  }

  private static double millis(Process pgbench) throws IOException, InterruptedException {
    return Double.parseDouble(
        LATENCY.matcher(PooledNodes.output(pgbench)).results().findFirst().orElseThrow().group(1));
  }
}
