package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.clients.Client;
import io.ec2cluster.e2e.clients.RunningWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Stacks with {@code Certificates=yes}, and a client that verifies. */
@OnHosts
@Timeout(900)
class StackCertificatesIT {
  private static final String PRIMARY = "primary." + Stack.NAME + "." + Vpc.ZONE;

  @Test
  @TurnOf(Engine.REDIS)
  void redisAndItsSentinelsAreVerified(@TempDir Path folder)
      throws IOException, InterruptedException {
    check(
        Engine.REDIS,
        Map.of("ReplicasExpected", "0", "ClientsReachAgents", "yes"),
        "REDISCLI_AUTH=%s redis-cli --tls --cacert /root/authority.pem -h %s --user app ECHO OK",
        cluster -> writeThroughSentinels(cluster, folder));
  }

  private static void writeThroughSentinels(Cluster cluster, Path folder) {
    Host node = cluster.nodes().get(0);
    Shell.run(
        "printf '%s\\n' \"$1\" >\"$2\"",
        node.run("cat /root/authority.pem"), folder.resolve("authority.pem"));
    cluster.vpc().awaitName(PRIMARY.replace("primary", "node1"));
    for (Client client : Client.sentinel()) {
      ProcessBuilder program =
          client.writer(Client.Mode.RECIPE_WITH_TLS, PRIMARY, 6379, Stack.APPLICATION_PASSWORD);
      try (RunningWriter writer =
          OrdinaryClients.start(cluster.vpc(), program.directory(folder.toFile()))) {
        writer.awaitWriteAfter(Instant.MIN);
      }
    }
  }

  @Test
  @TurnOf(Engine.POSTGRES)
  void postgresAndItsPoolerAreVerified() throws IOException, InterruptedException {
    check(
        Engine.POSTGRES,
        Stack.pooled(Engine.POSTGRES),
        """
        export PGPASSWORD=%s PGHOST=%s PGUSER=app PGSSLMODE=verify-full PGSSLROOTCERT=/root/authority.pem
        psql -p 5432 -c '' && psql -p 6432 -Atc "SELECT 'OK'"
        """,
        cluster -> {});
  }

  private static void check(
      Engine engine, Map<String, String> more, String client, Consumer<Cluster> otherClients)
      throws IOException, InterruptedException {
    Map<String, String> parameters = new HashMap<>(more);
    parameters.putAll(Map.of("Certificates", "yes", "InstanceCount", "1"));
    try (Vpc vpc = new Vpc(engine.id + "-certificates", Duration.ofSeconds(50))) {
      Stack stack = Stack.of(vpc, engine, Program.JAR, parameters);
      Host node = stack.boot(engine.dataFolder).get(0);
      ClassArchive.offer(node);
      node.run("env -u DNS_SPREAD bash /root/user-data");
      assertThat(vpc.lookUp(PRIMARY)).as("the name, once the stack is ready").containsExactly(node);
      ClassArchive.install(node);
      node.write("/root/operator.yaml", stack.output("OperatorConfiguration"));
      node.run(
          "ec2cluster --config /root/operator.yaml certificates authority >/root/authority.pem");
      Runnable verifies =
          () ->
              assertThat(node.run(client.formatted(Stack.APPLICATION_PASSWORD, PRIMARY)))
                  .isEqualTo("OK");
      Await.until(verifies);
      otherClients.accept(new Cluster(vpc, engine, Stack.NAME, List.of(node)));

      String show =
          "openssl s_client -connect %s:%s </dev/null 2>/dev/null | openssl x509 -noout -serial"
              .formatted(PRIMARY, engine == Engine.POSTGRES ? "6432 -starttls postgres" : "6379");
      String before = node.run(show);
      node.run("ec2cluster certificates renew --force");
      Await.until(() -> assertThat(node.run(show)).isNotEqualTo(before));

      node.runAsOperator(
          "aws secretsmanager delete-secret --secret-id ec2cluster/" + Stack.NAME + "/authority");
      Await.until(() -> node.run("ec2cluster backup list"));
      node.reboot();
      Await.until(verifies);
    }
  }
}
