package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.hosts.Application.Row;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A cluster from the template is changed under writes, and then loses its primary's instance. In
 * the exhaustive run it loses every instance in turn.
 */
@OnHosts
@Timeout(2400)
class ReplacedInstancesIT {
  private static final String PASSWORD = "of-the-shop";
  private static final String APPLY = "ec2cluster config apply /root/cluster.yaml 2>&1";

  @Test
  void newInstancesHaveWhatWasAppliedSinceTheLaunch() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("replaced-instances")) {
      Stack stack = Stack.of(vpc, Engine.POSTGRES, Program.deb());
      Cluster cluster =
          new Cluster(vpc, Engine.POSTGRES, Stack.NAME, stack.launch(Engine.POSTGRES.dataFolder));
      Host home = vpc.launch("application");
      try (Application application = new Application(cluster, home, Stack.APPLICATION_PASSWORD)) {
        change(cluster, application);
        List<Row> written = application.rows();
        assertThat(configurationSeenFrom(home, stack)).contains("work_mem: 7MB", "pg_trgm");

        for (Host old : Sample.EXHAUSTIVE ? cluster.nodes() : List.of(cluster.primary())) {
          cluster = replace(stack, cluster, old);
          application.awaitWriteTo(cluster.awaitAll());
        }

        for (Host node : cluster.nodes()) {
          assertThat(
                  home.run(
                      """
                      PGPASSWORD=%s psql -XAt -h %s -U shop -c "SELECT current_setting('shared_buffers'),
                        current_setting('work_mem'), similarity('shop', 'shop')"
                      """
                          .formatted(PASSWORD, node.address())))
              .isEqualTo("48MB|7MB|1");
          assertThat(application.missingOn(node, written)).isEmpty();
        }
        assertThat(cluster.primary().run("ec2cluster status")).doesNotContain("differ", "waits");
        application.assertNeverTwoWriters();
      }
    }
  }

  /** As the manual says for a machine outside the cluster. */
  private static String configurationSeenFrom(Host laptop, Stack stack)
      throws InterruptedException {
    laptop.upload(Program.deb(), "/srv/ec2cluster.deb");
    laptop.run("apt-get -qq install /srv/ec2cluster.deb");
    laptop.write("/root/maindb.yaml", stack.output("OperatorConfiguration"));
    return laptop.runAsOperator("cd /root; ec2cluster --config maindb.yaml config get");
  }

  private static void change(Cluster cluster, Application application) {
    Host desk = cluster.nodesBut(cluster.awaitAll()).get(0);
    desk.runAsOperator(
        """
        aws ssm put-parameter --name /ec2cluster/maindb/users/shop --type SecureString --value %s
        ec2cluster config get >/root/cluster.yaml
        sed -i -e 's/shared_buffers: 25%%/shared_buffers: 48MB/' \\
          -e 's|hba: .|&"hostssl shop shop 0.0.0.0/0 scram-sha-256", |' \\
          -e '/^  users:/a\\    shop: {password: "ssm:/ec2cluster/maindb/users/shop"}' \\
          -e 's/databases: {/&shop: {owner: shop, extensions: [pg_trgm]}, /' /root/cluster.yaml
        """
            .formatted(PASSWORD));
    assertThat(desk.runAsOperator(APPLY))
        .contains("every server has to restart for shared_buffers", "version 1 is current");

    application.awaitWriteTo(cluster.awaitAll());
    int failed = application.failuresByName();
    desk.run("sed -i 's/libraries: pg_stat_statements/libraries: missing/' /root/cluster.yaml");
    assertThat(desk.runAsOperator(APPLY + " || echo exit $?"))
        .contains("\"missing\"", "version 1 stays current", "exit 5");
    cluster.awaitAll();

    desk.run(
        "sed -i 's/libraries: missing/libraries: pg_stat_statements, work_mem: 7MB/' /root/cluster.yaml");
    long begun = System.nanoTime();
    String quick = desk.runAsOperator(APPLY);
    System.out.printf(
        "a change without restarts: %s%n%s%n", Duration.ofNanos(System.nanoTime() - begun), quick);
    assertThat(quick).contains("no server has to restart", "version 3 is current");
    application.awaitWriteTo(cluster.primary());
    assertThat(application.failuresByName()).as("writes that have failed").isEqualTo(failed);
  }

  /** As the group does it: the node leaves or a replica takes over, and a new instance follows. */
  private static Cluster replace(Stack stack, Cluster cluster, Host old)
      throws InterruptedException {
    Vpc vpc = cluster.vpc();
    vpc.metadata(old).put("meta-data/autoscaling/target-lifecycle-state", "Terminated");
    Await.until(() -> assertThat(Stack.signals(vpc, old)).contains("maindb-departure CONTINUE"));
    stack.terminate(old);
    List<Host> nodes = new ArrayList<>(cluster.nodesBut(old));
    nodes.addAll(stack.launch(Engine.POSTGRES.dataFolder));
    return new Cluster(vpc, Engine.POSTGRES, Stack.NAME, nodes);
  }
}
