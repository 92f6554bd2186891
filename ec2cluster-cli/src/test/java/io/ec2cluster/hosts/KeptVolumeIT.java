package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A template's group loses all its instances. The new ones found no cluster, and the manual brings
 * the data back. An archive in S3 stands for the volume that is kept.
 */
@OnHosts
@Timeout(900)
class KeptVolumeIT {
  private static final String PASSWORD = "<(echo " + Stack.APPLICATION_PASSWORD + ")";
  private static final String VOLUME = "s3://programs/volume.tar";

  @ParameterizedTest
  @MethodSource("io.ec2cluster.hosts.Engine#sample")
  void newNodesWaitUntilTheDataIsBack(Engine engine) throws IOException, InterruptedException {
    String write =
        engine == Engine.POSTGRES ? "CREATE TABLE written AS SELECT 7 AS number" : "SADD written 7";
    try (Vpc vpc = new Vpc(engine.id + "-kept-volume")) {
      Map<String, String> two =
          engine == Engine.REDIS
              ? Map.of("InstanceCount", "2", "ReplicasExpected", "1")
              : Map.of("InstanceCount", "2");
      Stack stack = Stack.of(vpc, engine, Program.JAR, two);
      Cluster old = new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
      Host primary = old.primary();
      Host replica = old.nodesBut(primary).get(0);
      vpc.awaitName(old.primaryName());
      replica.run(engine.request(PASSWORD, old.primaryName(), write));
      primary.run("ec2cluster backup now");
      assertHeld(vpc, replica);
      stack.terminate(replica);
      primary.runAsOperator(
          "systemctl stop ec2cluster-agent %s; tar -cC %s . | aws s3 cp - %s"
              .formatted(engine.unit, engine.dataFolder, VOLUME));
      stack.terminate(primary);

      List<Host> nodes = stack.boot(engine.dataFolder);
      Await.each(nodes, node -> node.run("PATIENCE=10 bash /root/user-data"));

      assertThat(old.primary()).as("where the name leads").isEqualTo(primary);
      for (Host node : nodes) {
        assertThat(Stack.signals(vpc, node)).containsExactly("maindb-arrival CONTINUE");
      }

      restore(engine, nodes);

      Await.until(() ->
          assertThat(
                  nodes
                      .get(0)
                      .run(engine.request(PASSWORD, nodes.get(1).address(), engine.reading)))
              .isEqualTo("7"));
      assertThat(old.primary()).isEqualTo(nodes.get(0));
    }
  }

  private static void assertHeld(Vpc vpc, Host node) {
    vpc.metadata(node).put("meta-data/autoscaling/target-lifecycle-state", "Terminated");
    Await.until(() -> assertThat(node.log()).contains("is held: 1 of the nodes that stay"));
  }

  private static void restore(Engine engine, List<Host> nodes) throws IOException {
    List<Manual.Block> blocks = Manual.section("on-call/troubleshooting.md", "Get the data back");
    Host first = nodes.get(0);
    Await.each(nodes, node -> node.run(blocks.get(0).text()));
    first.runAsOperator("aws s3 cp %s - | tar -xC /mnt".formatted(VOLUME));
    first.run(blocks.get(engine == Engine.POSTGRES ? 1 : 2).text());
    first.run(blocks.get(3).text());
    Await.each(nodes, node -> node.run(blocks.get(4).text()));
  }
}
