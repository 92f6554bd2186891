package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Debian's unit of Postgres, with our drop-in. */
@OnHosts
@Timeout(900)
class PostgresUnitIT {
  /** Without the drop-in's signal, only some of these stops hang. */
  private static final int ROUNDS = 40;

  /** As in a reboot right after a handover. */
  @Test
  void aReplicaWithClientsStopsWhileItsUnitStillStarts() throws IOException, InterruptedException {
    Engine engine = Engine.POSTGRES;
    try (Vpc vpc = new Vpc("postgres-unit")) {
      Stack stack = Stack.of(vpc, engine, Program.deb(), Map.of("InstanceCount", "2"));
      Cluster cluster = new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
      Host replica = cluster.nodesBut(cluster.awaitAll()).get(0);
      replica.run("systemctl stop ec2cluster-agent; systemctl stop " + engine.unit);

      for (int round = 0; round < ROUNDS; round++) {
        replica.run(
            """
            cd /; systemctl reset-failed; systemctl --no-block start %1$s
            until pg_isready -q; do sleep 0.05; done
            echo 'SELECT 1' | runuser -u postgres -- pgbench -nf - -c 4 -R 100 -T 20 &
            sleep 0.3; timeout 30 systemctl stop %1$s
            """
                .formatted(engine.unit));
      }

      assertThat(replica.run("grep -rh 'shut *down' /var/log/postgresql"))
          .contains("received smart shutdown request")
          .doesNotContain("abnormal");
      replica.run("systemctl start %s ec2cluster-agent".formatted(engine.unit));
      cluster.awaitAll();
    }
  }
}
