package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A host from {@code deploy/user-data} and the jar. The test does the little that cloud-init does.
 */
@OnHosts
@Timeout(600)
class CloudConfigIT {
  private static final String AGENT = "ec2cluster-agent.service";

  /** Of what jar and package both install, but the jar itself. */
  private static final String SUMS =
      "md5sum /etc/ec2cluster/* /usr/bin/ec2cluster /usr/lib/ec2cluster/*"
          + " /usr/lib/systemd/system/ec2cluster-*";

  @ParameterizedTest
  @MethodSource("io.ec2cluster.hosts.Engine#sample")
  void nodeLetsTheApplicationInAndIsTheSameAsOneFromThePackage(Engine engine) throws IOException {
    try (Vpc vpc = new Vpc(engine.id + "-cloud-config")) {
      Host node = vpc.launch("node");
      setUp(node, engine);
      node.writeSecret("/root/password", "of-the-application");
      node.run("ec2cluster certificates authority >" + Application.AUTHORITY);
      String name = "primary.maindb." + Vpc.ZONE;
      vpc.awaitName(name);
      node.run(engine.request("/root/password", name, request(engine)));
      node.run("runuser -u %s -- test -w %s".formatted(engine.id, engine.dataFolder));

      String fromTheJar = node.run(SUMS);
      // As earlier templates left it.
      node.write("/etc/systemd/system/" + AGENT, Shell.resource("copied-agent.service"));
      node.run("systemctl reenable " + AGENT);
      node.upload(Program.deb(), "/srv/ec2cluster.deb");
      node.run("apt-get -qq install /srv/ec2cluster.deb");

      assertThat(node.run(SUMS)).isEqualTo(fromTheJar);
      assertThat(node.run("systemctl show -P FragmentPath " + AGENT))
          .endsWith("/lib/systemd/system/" + AGENT);
      node.run("test -e /etc/systemd/system/multi-user.target.wants/" + AGENT);
    }
  }

  /** Redis accepts no writes before it has a replica. */
  private static String request(Engine engine) {
    return engine == Engine.REDIS ? engine.reading : engine.preparation;
  }

  private static void setUp(Host node, Engine engine) throws IOException {
    String text =
        Files.readString(Path.of("deploy", "user-data", engine.id + ".yaml"))
            .replace("example.org", Vpc.ZONE)
            .replace("ZONE", Vpc.ZONE_ID)
            .replace("REGION", Vpc.REGION)
            .replace("URL", "file:///srv/ec2cluster.jar")
            .replace("SUM", Shell.run("sha256sum \"$1\" | cut -c -64", Program.JAR));
    JsonNode config = new YAMLMapper().readTree(text);
    node.upload(Program.JAR, "/srv/ec2cluster.jar");
    for (JsonNode file : config.path("write_files")) {
      node.write(file.path("path").asText(), file.path("content").asText());
    }
    node.write("/root/runcmd", config.path("runcmd").path(0).asText());
    node.run(
        """
        aws ssm put-parameter --type SecureString --name PARAMETER --value of-members
        aws ssm put-parameter --type SecureString --name APPLICATION --value of-the-application
        java -jar /srv/ec2cluster.jar coordination create
        mkdir -p %1$s; mount -t tmpfs -o mode=755 volume %1$s
        apt-get -qq update
        sh /root/runcmd
        """
            .formatted(engine.dataFolder));
  }
}
