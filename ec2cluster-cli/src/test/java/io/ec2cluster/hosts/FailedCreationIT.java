package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

/** The creation of a stack fails, leaves its logs, and spoils nothing for the next one. */
@OnHosts
@Timeout(1500)
class FailedCreationIT {
  private static final Engine ENGINE = Engine.POSTGRES;
  private static final String GROUP = " --log-group-name /ec2cluster/maindb";
  private static final String NO_DNS = "echo nameserver 127.0.0.1 >/etc/resolv.conf; ";

  /** moto rolls no stack back. */
  private static final String ROLLING_BACK =
      """
      #!/bin/sh
      [ "$2" = describe-stacks ] || exec /usr/local/bin/aws "$@"
      /usr/local/bin/aws "$@" >/dev/null && echo ROLLBACK_IN_PROGRESS
      """;

  @Test
  void anUnseenZoneFailsItAndItsRollbackEndsByItself() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("failed-creation");
        AutoScalingClient groups = vpc.client(AutoScalingClient.builder())) {
      Host operator = vpc.launch("operator");
      Stack stack = Stack.of(vpc, ENGINE, Program.deb(), Map.of("InstanceCount", "1"));
      Host blind = stack.boot(ENGINE.dataFolder).get(0);

      var _ = blind.attempt(NO_DNS + "DNS_PATIENCE=10 bash /root/user-data");

      assertThat(Stack.signals(vpc, blind))
          .containsExactly("Group FAILURE", "maindb-arrival ABANDON", "maindb-departure CONTINUE");
      assertThat(log(operator, blind, "set-up")).contains("cannot resolve", "is abandoned");
      assertThat(operator.run("aws logs describe-log-groups")).contains("\"retentionInDays\": 30");
      assertNoNames(vpc);

      stack.terminate(blind);
      Host node = stack.boot(ENGINE.dataFolder).get(0);
      node.write("/usr/local/sbin/aws", ROLLING_BACK);
      node.run("chmod 755 /usr/local/sbin/aws; bash /root/user-data");
      assertThat(Stack.signals(vpc, node))
          .containsExactly("Group SUCCESS", "maindb-arrival CONTINUE");
      var _ =
          node.attempt("runuser -u postgres -- psql -c \"ALTER ROLE nobody PASSWORD 'secret'\"");
      node.run(NO_DNS);
      Await.until(() ->
          assertThat(node.attempt("ec2cluster doctor").output()).contains("does not resolve"));

      assertThat(operator.run("aws autoscaling describe-auto-scaling-instances"))
          .contains("\"ProtectedFromScaleIn\": false");
      groups.updateAutoScalingGroup(
          request -> request.autoScalingGroupName(Stack.NAME).minSize(0).desiredCapacity(0));
      vpc.metadata(node).put("meta-data/autoscaling/target-lifecycle-state", "Terminated");
      Await.until(() -> assertThat(Stack.signals(vpc, node)).contains("maindb-departure CONTINUE"));
      node.powerOff();

      assertNoNames(vpc);
      assertThat(log(operator, node, "journal")).contains("ends this instance");
      assertThat(log(operator, node, "server"))
          .contains("ready to accept connections", "ERROR:  role")
          .doesNotContain("secret");
    }
  }

  private static void assertNoNames(Vpc vpc) {
    assertThat(vpc.records()).noneMatch(set -> set.name().text().contains(Stack.NAME));
  }

  private static String log(Host operator, Host node, String stream) {
    return operator.run(
        "aws logs get-log-events --output text --query 'events[].[message]' --log-stream-name %s/%s%s"
            .formatted(node.instanceId(), stream, GROUP));
  }
}
