package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the installation of a package does to a running agent. */
@OnHosts
@Timeout(900)
class PackageUpgradeIT {
  private static final String INSTALL = "/var/lib/dpkg/info/ec2cluster.postinst configure 2>&1";
  private static final String AGENT = "systemctl show --property=MainPID ec2cluster-agent";

  @Test
  void theAgentIsRestartedOnlyWithTheRoleInTheTable() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("package-upgrade")) {
      Stack stack = Stack.of(vpc, Engine.REDIS, Program.deb(), Map.of("InstanceCount", "2"));
      Cluster cluster =
          new Cluster(vpc, Engine.REDIS, Stack.NAME, stack.launch(Engine.REDIS.dataFolder));
      Host primary = cluster.awaitAll();
      String agent = primary.run(AGENT);

      primary.run("ec2cluster lease move --to zone");
      assertThat(primary.run(INSTALL)).contains("the old agent goes on", "lease move --to table");
      assertThat(primary.run(AGENT)).isEqualTo(agent);

      primary.run("ec2cluster lease move --to table");
      assertThat(primary.run(INSTALL)).doesNotContain("the old agent goes on");
      assertThat(primary.run(AGENT)).isNotEqualTo(agent);
      assertThat(cluster.awaitAll()).isEqualTo(primary);
    }
  }
}
