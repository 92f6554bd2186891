package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each refusal of {@code upgrade-major} leaves the role record, the servers and their files as they
 * were. The role record alone pretends an upgrade, so one version of the programs is enough.
 */
@Tag("ci")
class UpgradeRefusalsIT {
  private static final String UPGRADE = "upgrade-major";
  private static final int USAGE = 2;
  private static final int REFUSED = 3;

  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11);
  private final Node replica = cluster.node(12);
  private final OperationContext context =
      cluster.context(primary, new ProcessCommands(System.getenv()));
  private final int version = cluster.server(primary).layout().version();

  @BeforeEach
  void startServers() {
    var _ = cluster.init(primary).orThrow();
    var _ = cluster.init(replica).orThrow();
  }

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void beforeAnUpgrade() throws InterruptedException {
    assertRefused(primary, to(version - 1), USAGE, "expected a later major version");
    assertRefused(primary, to(51), USAGE, "install postgresql-51");
    assertRefused(replica, to(version + 1), REFUSED, "run this on i-11");
    assertRefused(replica, undo(true), REFUSED, "has no way back");

    String own = record().dataIdentity().orElseThrow();
    // As if this data had come from an upgrade.
    pretendUpgrade(Optional.empty());
    changeVersion(
        own,
        new DataVersions(record()).upgraded(version - 1, own, version, Optional.of(replica.id())));
    new DataEpoch(context).write(record().restoreEpoch());
    var _ = cluster.init(primary).orThrow();
    assertRefused(primary, toLater(), REFUSED, "the last upgrade still has its way back");
  }

  @Test
  void theWayBackIsTakenOnlyThereAndOnlyIfTheLossIsAccepted() throws InterruptedException {
    pretendUpgrade(Optional.of(replica.id()));

    assertRefused(replica, undo(false), REFUSED, "add --accept-data-loss");
    assertRefused(primary, undo(true), REFUSED, "the way back is i-12");
    assertRefused(replica, to(version + 1), REFUSED, "this node is the way back");
    assertRefused(replica, finish(), REFUSED, "stays while no primary serves");

    cluster.stop(replica, "fast");
    cluster.program(List.of("rm", "-r", replica.data().toString()));
    RoleRecord before = record();
    assertThat(cluster.run(replica, UPGRADE, undo(true), REFUSED).message())
        .contains("no longer holds the data");
    assertThat(record()).isEqualTo(before);
  }

  @Test
  void withoutAWayBackAReplicaWithTheOldDataIsTheLastResort() throws InterruptedException {
    pretendUpgrade(Optional.empty());
    assertRefused(replica, toLater(), REFUSED, "expected a published primary that answers");
    cluster.stop(primary, "fast");
    PromoteOptions forced =
        new PromoteOptions(Optional.empty(), Optional.empty(), true, true, Optional.empty());

    assertThat(cluster.run(replica, "promote", forced, REFUSED).message())
        .contains("'ec2cluster postgres upgrade-major --undo' on this node");
    RoleRecord before = record();
    assertThat(cluster.run(replica, UPGRADE, undo(false), REFUSED).message())
        .contains("add --accept-data-loss");
    assertThat(record()).isEqualTo(before);

    cluster.run(replica, UPGRADE, undo(true), 0);
    assertThat(cluster.sql(replica, "SELECT pg_is_in_recovery()")).isEqualTo("f");
  }

  private void pretendUpgrade(Optional<String> wayBack) throws InterruptedException {
    changeVersion("1", new DataVersions(record()).upgraded(version, "1", version + 1, wayBack));
  }

  private void changeVersion(String identity, Map<String, String> fields)
      throws InterruptedException {
    RoleView view = RoleSteps.roleStore(context).view();
    var _ =
        RoleSteps.transfer(context, new LocalCandidate(context).of(cluster.engine(primary)))
            .changeVersion(view, identity, fields);
  }

  /** A script pretends the later programs. */
  private UpgradeMajorOptions toLater() {
    Path programs = cluster.folder();
    TestCluster.script(
        programs.resolve("postgres"), "echo 'postgres (PostgreSQL) %d.0'".formatted(version + 1));
    return new UpgradeMajorOptions(
        Optional.of(version + 1), Optional.of(programs), Optional.empty(), false, false, true);
  }

  private void assertRefused(Node node, UpgradeMajorOptions options, int code, String why) {
    List<Object> before = state();

    assertThat(cluster.run(node, UPGRADE, options, code).message()).contains(why);

    assertThat(state()).isEqualTo(before);
  }

  private List<Object> state() {
    return List.of(record(), stateOf(primary), stateOf(replica));
  }

  private String stateOf(Node node) {
    return cluster.sql(node, "SELECT pg_postmaster_start_time(), pg_is_in_recovery()")
        + cluster.program(List.of("ls", node.data().resolveSibling("").toString())).output();
  }

  private RoleRecord record() {
    return RoleSteps.readRecord(context).orElseThrow();
  }

  private static UpgradeMajorOptions to(int version) {
    return new UpgradeMajorOptions(
        Optional.of(version), Optional.empty(), Optional.empty(), false, false, true);
  }

  private static UpgradeMajorOptions undo(boolean acceptsLoss) {
    return new UpgradeMajorOptions(
        Optional.empty(), Optional.empty(), Optional.empty(), false, true, acceptsLoss);
  }

  private static UpgradeMajorOptions finish() {
    return new UpgradeMajorOptions(
        Optional.empty(), Optional.empty(), Optional.empty(), true, false, false);
  }
}
