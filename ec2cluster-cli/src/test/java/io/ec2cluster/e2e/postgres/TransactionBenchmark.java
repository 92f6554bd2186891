package io.ec2cluster.e2e.postgres;

import com.google.common.math.Quantiles;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the pooler adds to a transaction: see docs/benchmarks.md. It runs only by its name. */
class PoolerBenchmark {
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 5);
  private static final Pattern LATENCY = Pattern.compile("latency average = ([0-9.]+) ms");
  private static final String READ = "SELECT balance FROM account WHERE id = :client_id;\n";
  private static final String WRITE =
      "BEGIN;\nUPDATE account SET balance = balance + 1 WHERE id = :client_id;\n" + READ + "END;\n";

  @Test
  void transactionsBesideADirectConnection()
      throws IOException, InterruptedException, SQLException {
    try (PooledNodes cluster = new PooledNodes("hostssl app app 127.0.0.0/8 scram-sha-256")) {
      cluster.start();
      try (Connection owner = cluster.connect(cluster.first, cluster.port, "app?user=app");
          Statement statement = owner.createStatement()) {
        statement.execute(
            "CREATE TABLE account (id int PRIMARY KEY, balance int); INSERT INTO account SELECT generate_series(0, 7), 0");
      }
      cluster.nodes.awaitSuccess(cluster.first, "failover");
      compare(cluster, "one SELECT", READ, "--client=1");
      compare(cluster, "a write of four statements", WRITE, "--client=1");
      compare(cluster, "the same with 8 clients", WRITE, "--client=8");
      compare(cluster, "one SELECT in a new connection", READ, "--connect");
    }
  }

  /** The two ways take turns. */
  private static void compare(PooledNodes cluster, String what, String script, String option)
      throws IOException, InterruptedException {
    List<Double> direct = new ArrayList<>();
    List<Double> pooled = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      direct.add(
          millis(cluster.pgbench(cluster.first, cluster.nodes.port(), script, option, "--time=1")));
      pooled.add(millis(cluster.pgbench(cluster.first, cluster.port, script, option, "--time=1")));
    }
    double without = Quantiles.median().compute(direct);
    double with = Quantiles.median().compute(pooled);
    System.out.printf(
        Locale.ROOT,
        "%s, median ms: direct %.3f, pooler %.3f, cost %+.3f; rounds %s and %s%n",
        what,
        without,
        with,
        with - without,
        direct,
        pooled);
  }

  private static double millis(Process pgbench) throws IOException, InterruptedException {
    return Double.parseDouble(
        LATENCY.matcher(PooledNodes.output(pgbench)).results().findFirst().orElseThrow().group(1));
  }
}
