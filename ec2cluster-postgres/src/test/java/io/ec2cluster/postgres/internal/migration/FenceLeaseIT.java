package io.ec2cluster.postgres.internal.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.ProgressListener;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.plan.RunContext;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.spi.Forwarding;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Either the source's agent lifts a fence or the switch is decided, never both. */
@Tag("ci")
class FenceLeaseIT {
  private static final Migration FENCING =
      Migration.begin("0", Migration.Method.OFFLINE, "")
          .withSourceCluster(new SourceDiscovery.Source("old", ""))
          .withCopyOf("template1")
          .withAccess(new Migration.Copy(1, "template1"), new Fence.Access(40, Optional.empty()));

  @Test
  void agentLiftsOnlyAnUndecidedFenceWhoseCommandIsLateOrGone() throws InterruptedException {
    try (TestCluster cluster = new TestCluster()) {
      TestCluster.Node node =
          cluster.node(
              11, settings -> settings.hba(List.of("host all migrator 127.0.0.0/8 trust")));
      cluster.init(node).orThrow();
      cluster.sql(node, "CREATE ROLE migrator SUPERUSER LOGIN");
      Forwarding agent = cluster.engine(node).forwarding().orElseThrow();
      OperationContext context = cluster.server(node).context();
      StepContext step =
          new RunContext(
              "test", context.time(), context.random(), ProgressListener.none(), note -> {});
      TimeLimit limit = TimeLimit.of(context.time(), Site.SHORT, "");
      RemoteSite source =
          new RemoteSite(
              new Endpoint(node.address(), cluster.port(), "migrator", Optional.empty(), Map.of()),
              Optional.empty(),
              Site.APPLICATION);
      Fence fence = new Fence(source, "template1");
      FenceLease lease = new FenceLease(source, FENCING);
      FenceLease drained = new FenceLease(source, lease.drained().orElseThrow());

      for (String fate : List.of("late", "killed", "killed after deciding")) {
        new OrderTable(source, context).ensureCreated();
        lease.acquire(Duration.ofHours(1));
        fence.close();
        assertThat(agent.pending()).isEmpty();
        boolean decided = fate.endsWith("deciding");
        if (decided) {
          lease.makePermanent(limit, step);
        }

        if (fate.equals("late")) {
          cluster.sql(node, "UPDATE ec2cluster_migration_orders.fence SET expires = now()");
        } else {
          source.close();
          cluster.awaitSql(
              node, "SELECT count(*) FROM pg_stat_activity WHERE usename = 'migrator'", "0");
        }

        assertThat(agent.pending().map(Forwarding.Order::kind))
            .as(fate)
            .isEqualTo(decided ? Optional.empty() : Optional.of(Forwarding.Kind.RESUME));
        assertThat(fence.isClosed()).as(fate).isEqualTo(decided);
        if (!decided) {
          assertThat(fence.access()).isEqualTo(new Fence.Access(40, Optional.empty()));
          assertThatThrownBy(() -> lease.makePermanent(limit, step))
              .hasMessageContaining("has reopened it");
        }
        assertThat(
                new FenceLease(source, FENCING.with(FenceLease.DRAINED, "another"))
                    .inherit(limit, step))
            .isFalse();
        assertThat(drained.inherit(limit, step)).as(fate).isEqualTo(decided);
        assertThat(drained.callOff()).as(fate).isEqualTo(!decided);
      }

      new OrderTable(source, context).ensureCreated();
      lease.acquire(Duration.ofHours(1));
      assertThat(drained.callOff()).isTrue();
      assertThat(drained.inherit(limit, step)).isFalse();
      source.close();
    }
  }
}
