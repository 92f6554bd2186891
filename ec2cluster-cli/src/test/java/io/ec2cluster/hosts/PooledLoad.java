package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.hosts.Shell.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;

/** pgbench with 8 clients on a host of its own, through one of the PgBouncers on the members. */
final class PooledLoad {
  private final Host client;
  private final String pgbench;

  /** Installs Debian's PgBouncer on each member, and names it in the configuration. */
  PooledLoad(Cluster cluster, Host client) {
    this(cluster, client, 4);
  }

  /** The same with a scale of pgbench, each of which is 15 MB. */
  PooledLoad(Cluster cluster, Host client, int scale) {
    this.client = client;
    this.pgbench =
        "PGDATABASE=app PGPASSWORD=%s pgbench -h %s -p 6432 -U app "
            .formatted(Stack.APPLICATION_PASSWORD, cluster.nodes().get(0).address());
    Await.each(cluster.nodes(), PooledLoad::install);
    client.run("apt-get -qq update; apt-get -qq install postgresql");
    Await.until(() -> client.run(pgbench + "--initialize --scale=" + scale));
  }

  /** Gives a member its PgBouncer. */
  static void install(Host node) {
    node.run("apt-get -qq update; apt-get -qq install pgbouncer");
    node.writeSecret("/etc/ec2cluster/pgbouncer.password", "of-the-console\n");
    node.run(
        """
        printf '"pgbouncer" "of-the-console"\\n"app" "%s"\\n' >/etc/pgbouncer/userlist.txt
        touch /etc/pgbouncer/primary.ini
        cat >/etc/pgbouncer/pgbouncer.ini <<END
        [databases]
        %%include /etc/pgbouncer/primary.ini
        [pgbouncer]
        listen_addr = *
        auth_type = scram-sha-256
        auth_file = /etc/pgbouncer/userlist.txt
        admin_users = pgbouncer
        pool_mode = transaction
        server_tls_sslmode = require
        END
        systemctl restart pgbouncer
        sed -i '/^postgres:/a\\  pgbouncer: {members: {databases: [app], password-file: /etc/ec2cluster/pgbouncer.password, include-file: /etc/pgbouncer/primary.ini}}' %s
        """
            .formatted(Stack.APPLICATION_PASSWORD, Manual.CONFIGURATION));
  }

  /**
   * Does something while pgbench runs, which has to exit with code 0. Returns its longest
   * transaction.
   */
  Duration during(Runnable work) throws IOException, InterruptedException {
    client.run("rm -f /root/pgbench_log.*");
    Process load =
        client.start(
            "cd /root; echo $$ >pid; exec env "
                + pgbench
                + "--no-vacuum --client=8 --rate=100 --time=7200 --log 2>&1");
    try {
      Await.until(() -> client.run("test -s /root/pgbench_log.*"));
      work.run();
    } finally {
      Result unused = client.attempt("kill -ALRM $(cat /root/pid)");
    }
    String output = new String(load.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(load.waitFor()).as(output).isZero();
    return longestBetween(Instant.EPOCH, Instant.now());
  }

  /** How many transactions of the last run were confirmed. */
  String confirmed() {
    return client.run("cat /root/pgbench_log.* | wc -l");
  }

  /** The longest of the last run's transactions that were under way between two moments. */
  Duration longestBetween(Instant first, Instant last) {
    // With --rate the third field includes the seventh, how late the transaction began. The fifth
    // and sixth are its end (pgbench(1)).
    String micros =
        client.run(
            """
            awk '{ took = $3 - $7; end = $5 * 1000 + $6 / 1000 }
              end >= %d && end - took / 1000 <= %d && took > most { most = took }
              END { print most }' /root/pgbench_log.*
            """
                .formatted(first.toEpochMilli(), last.toEpochMilli()));
    return Duration.ofNanos(1000 * Long.parseLong(micros));
  }
}
