package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.hosts.Application.Row;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A machine loses power during its promotion, and boots with the shipped units. */
@OnHosts
@Timeout(1500)
class InterruptedPromotionIT {
  /** That means starting a primary through the unit with the boot guard. */
  @ParameterizedTest
  @MethodSource("io.ec2cluster.hosts.Engine#sample")
  void theAgentOrTheCommandFinishesIt(Engine engine) throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("interrupted-promotion-" + engine.id)) {
      Cluster cluster = launch(vpc, engine);
      Host first = cluster.awaitAll();
      Host second = cluster.nodesBut(first).get(0);
      try (Application application =
          new Application(cluster, vpc.launch("application"), Stack.APPLICATION_PASSWORD)) {
        application.awaitWriteTo(first);
        List<Row> written = application.rows();
        Await.until(() -> assertThat(application.missingOn(second, written)).isEmpty());

        second.run("touch /run/hold");
        first.cutPower();
        crashBeforePublishing(second);
        first.boot();
        assertThat(cluster.awaitSuccessorOf(first)).isEqualTo(second);
        cluster.awaitAll();

        first.run("systemctl disable --now ec2cluster-agent; touch /run/hold");
        second.cutPower();
        first.run("systemd-run ec2cluster promote --force");
        crashBeforePublishing(first);
        assertThat(first.attempt("ec2cluster lease check --start").exitCode()).isEqualTo(10);
        Await.until(() -> first.run("ec2cluster promote"));

        assertThat(cluster.primary()).isEqualTo(first);
        assertThat(application.missingOn(first, written)).isEmpty();
      }
    }
  }

  /** Two nodes, whose hook hangs while there is a /run/hold. A boot empties /run. */
  private static Cluster launch(Vpc vpc, Engine engine) throws IOException, InterruptedException {
    Stack stack = Stack.of(vpc, engine, Program.deb(), Map.of("InstanceCount", "2"));
    Cluster cluster = new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
    cluster.configure(
        "hooks: {before-publish: [sh, -c, '[ ! -e /run/hold ] || exec tail -f /dev/null']}\n");
    Await.each(cluster.nodes(), node -> node.run("systemctl restart ec2cluster-agent"));
    return cluster;
  }

  private static void crashBeforePublishing(Host node) {
    Await.until(() -> node.run("grep -qsx tail /proc/[0-9]*/comm"));
    node.cutPower();
    node.boot();
  }
}
