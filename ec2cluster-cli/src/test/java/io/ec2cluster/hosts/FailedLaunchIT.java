package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node of a template whose set-up fails tells its stack and its group. */
@OnHosts
@Timeout(300)
class FailedLaunchIT {
  @Test
  void jarWithoutUnitsIsNamed(@TempDir Path folder) throws IOException, InterruptedException {
    Path jar = folder.resolve("ec2cluster.jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new ZipEntry("META-INF/MANIFEST.MF"));
    }
    try (Vpc vpc = new Vpc("jar-without-units")) {
      Map<String, String> one =
          Map.of("InstanceCount", "1", "Certificates", "no", "EtcdChecksum", "0".repeat(64));
      Host node = new Stack(vpc, "etcd", jar, one).boot("/var/lib/etcd").get(0);

      assertAbandoned(vpc, node, "ec2cluster.jar is older than this user data");
    }
  }

  @Test
  void zoneThatDoesNotExistFailsTheLaunch() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("wrong-zone")) {
      Map<String, String> wrong = Map.of("InstanceCount", "1", "HostedZoneId", "ZWRONG");
      Stack stack = Stack.of(vpc, Engine.REDIS, Program.JAR, wrong);
      Host node = stack.boot(Engine.REDIS.dataFolder).get(0);

      assertAbandoned(vpc, node, "ZWRONG");

      // Once init has run, it could hold data.
      node.run("systemctl start --no-block ec2cluster-init.service");
      Await.until(() -> node.run("test -e /var/lib/ec2cluster"));
      List<String> before = Stack.signals(vpc, node);
      assertThat(
              node.attempt("sed 's/^install_program .*/false/' /root/user-data | bash").exitCode())
          .isOne();
      assertThat(Stack.signals(vpc, node)).as("after a second run by hand").isEqualTo(before);
    }
  }

  private static void assertAbandoned(Vpc vpc, Host node, String why) {
    Shell.Result setUp = node.attempt("bash /root/user-data");

    assertThat(setUp.output()).contains(why, "the launch is abandoned");
    assertThat(setUp.succeeded()).isFalse();
    assertThat(Stack.signals(vpc, node))
        .containsExactly("Group FAILURE", "maindb-arrival ABANDON", "maindb-departure CONTINUE");
  }
}
