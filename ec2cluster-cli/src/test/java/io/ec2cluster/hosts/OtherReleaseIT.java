package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A stack on Debian 12 is updated so that its next instance gets Debian 13. */
@OnHosts
@Timeout(1500)
class OtherReleaseIT {
  private static final String REFUSAL = " has PostgreSQL 15, and this node has 17 ";

  @Test
  void aNodeWithAnotherPostgresNeitherCopiesNorRestoresNorFounds()
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("other-release")) {
      String folder = Engine.POSTGRES.dataFolder;
      Stack stack = Stack.of(vpc, Engine.POSTGRES, Program.deb(), Map.of("InstanceCount", "2"));
      vpc.use(Debian.BOOKWORM);
      List<Host> old = stack.boot(folder);
      Host primary = old.get(0);
      primary.run("bash /root/user-data");
      Await.until(() -> primary.run("ec2cluster backup now"));
      stack.terminate(old.get(1));
      vpc.use(Debian.TRIXIE);
      Host node = stack.boot(folder).get(0);

      Shell.Result setUp = node.attempt("PATIENCE=45 bash /root/user-data");

      assertThat(setUp.output()).contains(primary.instanceId() + REFUSAL, "PostgresVersion to 15");
      assertThat(Stack.signals(vpc, node)).contains("maindb-arrival ABANDON");
      assertThat(setUp.output()).contains("its volume is empty");
      assertThat(primary.run("ls /var/lib/postgresql/15/main/pg_replslot")).isEmpty();

      node.run("systemctl stop ec2cluster-init ec2cluster-agent");
      primary.cutPower();
      stack.terminate(primary);
      Shell.Result restore = node.attempt("ec2cluster restore --to latest");

      assertThat(restore.output()).contains("/maindb" + REFUSAL);
      assertThat(restore.exitCode()).isEqualTo(3);
      assertThat(node.attempt("ec2cluster init").exitCode()).isEqualTo(3);
      assertThat(node.attempt("pg_isready").succeeded()).isFalse();
    }
  }
}
