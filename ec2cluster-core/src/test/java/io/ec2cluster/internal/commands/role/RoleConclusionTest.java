package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.PoolLeaveOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the last line of a command says: a primary {@code i-1} and two replicas. */
class RoleConclusionTest {
  private static final LeaveOptions LEAVE = new LeaveOptions(false, false, false, Optional.empty());

  private final ClusterNode first;
  private final ClusterNode second;
  private final ClusterNode third;
  private Report founded;
  private Report followed;

  RoleConclusionTest(@TempDir Path state) {
    FakeHostedZone zone = FakeHostedZone.of("example.com");
    FakeTime time = new FakeTime();
    first = new ClusterNode(1, zone, time, state.resolve("1"));
    second = new ClusterNode(2, zone, time, state.resolve("2"));
    third = new ClusterNode(3, zone, time, state.resolve("3"));
  }

  @BeforeEach
  void begin() throws InterruptedException {
    first.engine.client = List.of("sql", "-h", "/run/my sql");
    founded = first.init();
    followed = second.init();
    third.init();
  }

  @Test
  void initPrintsTheRolesAndHowToConnect() throws InterruptedException {
    assertThat(founded.conclusion())
        .contains(
            "i-1 is the primary of maindb (primary.maindb.example.com); connect: sql -h '/run/my sql'");
    assertThat(followed.conclusion()).contains("i-2 is a replica of i-1 (10.0.0.1:5432)");
    assertThat(founded.message()).startsWith("done: ").endsWith("already so");
  }

  @Test
  void promoteAndRejoinPrintTheRolesEvenIfNothingChanged() throws InterruptedException {
    first.engine.running = Optional.empty();
    second.cloud.life("i-1", OwnerLife.DEAD);

    String promoted = "i-2 is the primary of maindb (primary.maindb.example.com)";
    assertThat(done(second, "promote", PromoteOptions.plain())).isEqualTo(promoted);
    assertThat(done(second, "promote", PromoteOptions.plain())).isEqualTo(promoted);
    assertThat(done(third, "rejoin", new RejoinOptions(false, false)))
        .isEqualTo("i-3 is a replica of i-2 (10.0.0.2:5432)");
  }

  @Test
  void thePoolsCommandsSayWhetherTheNodeServesReaders() throws InterruptedException {
    assertThat(done(second, "pool leave", new PoolLeaveOptions(false)))
        .contains("i-2 no longer serves readers of replica.maindb.example.com")
        .contains("'ec2cluster pool join' brings it back");
    assertThat(done(second, "pool join", new NoSettings()))
        .isEqualTo(
            "i-2, a replica of i-1 (10.0.0.1:5432), serves readers of replica.maindb.example.com");
  }

  @Test
  void leaveSaysWhoIsLeftAndHowToComeBack() throws InterruptedException {
    assertThat(done(second, "leave", LEAVE))
        .isEqualTo(
            "i-2 has left maindb, whose primary is i-1 (10.0.0.1:5432); its data is kept: 'ec2cluster init' brings it back");
  }

  @Test
  void aDryRunAndAFailureConcludeNothing() throws InterruptedException {
    FakeOperationContext context = second.context();
    assertThat(context.dryRun(second.plan(context, "leave", LEAVE)).conclusion()).isEmpty();

    second.engine.failingAct = Optional.of("stop");
    assertThat(second.run("leave", LEAVE).conclusion()).isEmpty();
  }

  private static String done(ClusterNode node, String operation, Record options)
      throws InterruptedException {
    Report report = node.run(operation, options);
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
    return report.conclusion().orElseThrow();
  }
}
