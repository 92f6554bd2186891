package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A new stack starts from the backups of another, by its parameters alone. */
@OnHosts
@Timeout(1200)
class StackFromBackupsIT {
  @Test
  @TurnOf(Engine.POSTGRES)
  void postgresOfAnotherNameHasTheDataOfThatTime() throws IOException, InterruptedException {
    String write = "CREATE TABLE written AS SELECT 7 AS number";
    check(Engine.POSTGRES, "copy", write, "DROP TABLE written");
  }

  @Test
  @TurnOf(Engine.REDIS)
  void redisOfTheSameNameHasTheDataOfThatTime() throws IOException, InterruptedException {
    check(Engine.REDIS, Stack.NAME, "SADD written 7", "DEL written");
  }

  private static void check(Engine engine, String cluster, String write, String mistake)
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc(engine.id + "-from-backups")) {
      Stack old =
          Stack.of(
              vpc, engine, Program.deb(), Map.of("InstanceCount", "1", "ReplicasExpected", "0"));
      Host lost = old.launch(engine.dataFolder).get(0);
      request(engine, lost, Stack.APPLICATION_PASSWORD, write);
      String time =
          lost.run("ec2cluster backup now >/dev/null 2>&1; sleep 2; date -u +%FT%TZ; sleep 1");
      request(engine, lost, Stack.APPLICATION_PASSWORD, mistake);
      lost.run("ec2cluster backup now");
      old.terminate(lost);
      String bucket = old.output("BackupBucket");
      if (cluster.equals(Stack.NAME)) {
        // The zone still names the old table.
        vpc.iam().expectRefusal("dynamodb:GetItem");
      }

      Map<String, String> parameters =
          Map.of(
              Stack.OWN_NAME,
              "second",
              "ClusterName",
              cluster,
              "InstanceCount",
              "2",
              "ReplicasExpected",
              "1",
              "BackupBucket",
              cluster.equals(Stack.NAME) ? bucket : "",
              "RestoreFrom",
              "s3://" + bucket + "/" + Stack.NAME,
              "RestoreTo",
              time);
      List<Host> nodes = Stack.of(vpc, engine, Program.deb(), parameters).launch(engine.dataFolder);

      Host primary = new Cluster(vpc, engine, cluster, nodes).awaitAll();
      String password = Stack.APPLICATION_PASSWORD + "-second";
      for (Host node : nodes) {
        assertThat(Stack.signals(vpc, node))
            .containsExactly("Group SUCCESS", "second-arrival CONTINUE");
        Await.until(
            () -> assertThat(request(engine, node, password, engine.reading)).isEqualTo("7"));
      }
      Await.until(
          () -> assertThat(primary.run("ec2cluster status")).doesNotContain("role-in-zone"));
    }
  }

  private static String request(Engine engine, Host node, String password, String text) {
    return node.run(engine.request("<(echo " + password + ")", node.address(), text));
  }
}
