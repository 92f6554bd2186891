package io.ec2cluster.internal.primary.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.ZoneStore;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleRecordText;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.testing.FakeHostedZone;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimelineReservationTest {
  private final RoleRecord founded = Fixture.record(RoleState.PUBLISHED, true);

  @Test
  void candidatesWithTheSameDataGetDifferentTimelines() {
    RoleRecord second = take(founded, 2, 2);

    assertThat(second.highestTimeline()).hasValue(2);
    assertThat(take(second, 3, 2).highestTimeline()).hasValue(3);
    assertThat(take(published(second), 3, 2).highestTimeline()).hasValue(3);
    assertThat(take(second.givenBack("back"), 3, 2).highestTimeline()).hasValue(3);
  }

  @Test
  void dataThatIsFurtherThanTheRecordDecides() {
    assertThat(take(take(founded, 2, 2), 3, 40).highestTimeline()).hasValue(40);
  }

  @Test
  void aResumedPromotionKeepsItsTimelineUnlessTheDataIsPastIt() {
    RoleRecord third = take(take(founded, 2, 2), 3, 2);

    assertThat(take(third, 3, 2).highestTimeline()).hasValue(3);
    assertThat(take(third, 3, 4).highestTimeline()).hasValue(4);
  }

  @Test
  void anAgentReservesAgainAfterACrashInsideThePromotion() {
    RoleRecord claim = take(founded, 2, 2).rewritten("taken", OptionalLong.of(5));
    FakeHostedZone zone = FakeHostedZone.of("example.com");
    zone.apply(ChangeBatch.commented("claim").create(Fixture.stored(claim)).build());
    RoleTransfer transfer =
        new RoleTransfer(
            new ZoneStore(zone, Fixture.NAMES),
            Fixture.NAMES,
            Fixture.candidate(2, data(3)),
            new FakeTime(),
            new Random(1));

    RoleRecord held = transfer.resume(transfer.observe()).record();

    assertThat(transfer.observe().record()).contains(held);
    assertThat(held).usingRecursiveComparison().ignoringFields("others").isEqualTo(claim);
    assertThat(take(held, 3, 2).highestTimeline()).hasValue(4);
  }

  @Test
  void aPublishedOwnerWithAReplicasDataGetsANewTimeline() {
    assertThat(take(published(take(founded, 2, 2)), 2, 2).highestTimeline()).hasValue(3);
  }

  @Test
  void aRestoreAndEachEpochOfAnEarlierReleaseCountAsATimeline() {
    RoleRecord second = published(take(founded, 2, 2));

    assertThat(second.change().nextEpoch().restored(false).build().highestTimeline()).hasValue(3);
    assertThat(take(second.change().epoch(second.epoch() + 2).build(), 3, 2).highestTimeline())
        .hasValue(5);
  }

  @Test
  void theFirstReservationSkipsAPromotionThatMayBeUnseen() {
    RoleRecord unreserved = take(founded, 2, Fixture.REPLICA_DATA);
    RoleRecord offered =
        published(unreserved).offering(new Handover("2:1", "i-3", Fixture.NOW), "offer");

    assertThat(unreserved.highestTimeline()).isEmpty();
    assertThat(take(unreserved, 3, 2).highestTimeline()).hasValue(3);
    assertThat(take(published(unreserved), 3, 2).highestTimeline()).hasValue(3);
    assertThat(take(offered, 3, 3).highestTimeline()).hasValue(3);
  }

  private static RoleRecord published(RoleRecord record) {
    return record.change().published(Fixture.NOW).build();
  }

  private static RoleRecord take(RoleRecord record, int node, long lowest) {
    return take(record, node, data(lowest));
  }

  private static NodeData data(long lowest) {
    return new NodeData(
        NodeData.Kind.PRESENT,
        Optional.of("sys-1"),
        Optional.of(Role.REPLICA),
        "/data",
        OptionalLong.of(lowest));
  }

  private static RoleRecord take(RoleRecord record, int node, NodeData data) {
    PromotionVerdict verdict =
        new PromotionRules(Fixture.candidate(node, data), new Random(1))
            .evaluate(Fixture.view(record), Fixture.NOW);
    return RoleRecordText.read(Fixture.stored(((PromotionVerdict.Allowed) verdict).next()));
  }
}
