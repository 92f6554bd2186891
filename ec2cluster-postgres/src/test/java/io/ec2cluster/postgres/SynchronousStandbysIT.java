package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.config.ClusterSettings.Synchronous;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.replication.SynchronousStandbys;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whom the commits of a real server wait for. */
@Tag("ci")
class SynchronousStandbysIT {
  private static final String NAMES = "ANY 1 (\"i-12\")";

  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11);

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void effectiveServerSettingCountsAndCannotBeOverridden() {
    cluster.configure(Synchronous.of(1, false));
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    synchronise();
    assertThat(shown()).isEqualTo(NAMES);

    cluster.sql(primary, "ALTER SYSTEM SET synchronous_standby_names = '';");
    reloaded("");
    synchronise();
    assertThat(shown()).isEqualTo(NAMES);

    cluster.append(primary, "postgresql.conf", "synchronous_standby_names = ''\n");
    reloaded("");
    synchronise();
    assertThat(shown()).isEqualTo(NAMES);
    assertThat(synchronise().message()).contains("already so");
  }

  /** Without new WAL no replica reports, and waiting commits are not judged by the new list. */
  @Test
  void aNewListIsFollowedByACommit() {
    cluster.configure(Synchronous.of(1, false));
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    String next = "SELECT txid_snapshot_xmax(txid_current_snapshot())";
    String before = cluster.sql(primary, next + ";");

    synchronise();

    assertThat(cluster.sql(primary, next + " > " + before + ";")).isEqualTo("t");
  }

  private void reloaded(String expected) {
    cluster.sql(primary, "SELECT pg_reload_conf();");
    cluster.awaitSql(primary, "SHOW synchronous_standby_names;", expected);
  }

  private String shown() {
    return cluster.sql(primary, "SHOW synchronous_standby_names;");
  }

  private RunResult synchronise() {
    Server server =
        PostgresNode.server(
            cluster.context(primary, new ProcessCommands(System.getenv())),
            primary.settings(),
            Machine.current());
    RunResult result =
        cluster.run(List.of(new SynchronousStandbys(server, () -> Set.of("i-12")).step()));
    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
    return result;
  }
}
