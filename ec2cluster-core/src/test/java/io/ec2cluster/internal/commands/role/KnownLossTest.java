package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.primary.candidates.TakeoverEligibility;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.RestartOptions;
import io.ec2cluster.spi.Maintenance.Loss;
import io.ec2cluster.spi.Maintenance.Slot;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only the primary has is not given up by planned work, nor a failover slot by a takeover. */
class KnownLossTest {
  private static final RestartOptions RESTART = new RestartOptions(false, false, false);

  private final MemoryCluster nodes;
  private final MemoryMaintenance primary = new MemoryMaintenance();

  KnownLossTest(@TempDir Path state) {
    nodes = MemoryCluster.running(state, 3);
    nodes.engine(1).upkeep = Optional.of(primary);
  }

  @Test
  void aHandoverIsRefusedWhileAnotherProgramsSlotWouldStayBehind() {
    primary.slots.add(new Slot("feed", "the slot feed stays behind"));

    assertRefused("handover", HandoverOptions.plain(), "the slot feed stays behind");
  }

  @Test
  void whatOutlastsARestartOnlyRefusesAHandover() {
    primary.losses.add(new Loss("unlogged rows are lost", true));

    assertRefused("handover", HandoverOptions.plain(), "unlogged rows are lost");
    assertRestarts(RESTART);
  }

  @Test
  void aRestartLosesWhatNoFileHasOnlyIfThatIsAccepted() {
    primary.losses.add(new Loss("a CONFIG SET is lost", false));

    assertRefused("restart", RESTART, "a CONFIG SET is lost");
    assertRestarts(new RestartOptions(false, false, true));
  }

  @Test
  void onlyAReplicaWithEveryFailoverSlotMayTakeOver() {
    assertThat(successor()).contains("i-2");

    primary.failoverSlots = Set.of("feed", "audit");
    primary.copies.put("i-2", Set.of("feed"));
    assertThat(successor()).isEmpty();

    primary.copies.put("i-3", primary.failoverSlots);
    assertThat(successor()).contains("i-3");
  }

  private Optional<String> successor() {
    return nodes.ask(
        1,
        context ->
            TakeoverEligibility.of(context, nodes.engine(1), nodes.view().record().orElseThrow())
                .first());
  }

  private void assertRestarts(RestartOptions options) {
    Report report = nodes.run(1, "restart", options);

    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
    assertThat(nodes.engine(1).acts).containsSubsequence("stop", "start primary");
  }

  private void assertRefused(String command, Record options, String loss) {
    List<Object> before = nodes.snapshot();

    Report report = nodes.run(1, command, options);

    assertThat(nodes.engine(1).acts).isEmpty();
    assertThat(nodes.snapshot()).isEqualTo(before);
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.REFUSED);
    assertThat(report.message()).contains(loss, "--accept-data-loss");
  }
}
