package io.ec2cluster.etcd.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.AbandonmentNote;
import io.ec2cluster.etcd.internal.cluster.BackendFoundingStore;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.cluster.FoundedIds;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.FoundingRecordJson;
import io.ec2cluster.etcd.internal.cluster.FoundingStore;
import io.ec2cluster.etcd.internal.cluster.GroupStamp;
import io.ec2cluster.etcd.internal.cluster.ProbeResults;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.node.StartAction;
import io.ec2cluster.etcd.internal.node.StartRules;
import io.ec2cluster.etcd.internal.node.StartRules.Situation;
import io.ec2cluster.etcd.internal.server.DataDirectory;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** When a cluster may be given up, and what becomes of its nodes. */
class AbandonRulesTest {
  private static final Instant NOW = Instant.parse("2026-11-22T04:05:06Z");
  private static final GroupMember A = node("i-1", "10.0.0.1");
  private static final GroupMember B = node("i-2", "10.0.0.2");
  private static final GroupMember C = node("i-3", "10.0.0.3");
  private static final FoundingRecord FORMED =
      FoundingRecord.first(List.of(A, B, C), "one").withStarted("i-1").formed();
  private static final AbandonmentNote NOTE =
      new AbandonmentNote(AbandonmentNote.Kind.RESTORED, "i-1", NOW, "all disks lost");
  private static final FoundingRecord RESTORED =
      FoundingRecord.restored(Optional.of(FORMED), A, "two", NOTE);
  private static final StartRules START =
      new StartRules(Duration.ofMinutes(1), Duration.ofMinutes(1));

  private static GroupMember node(String name, String host) {
    return new GroupMember(name, "http://" + host + ":2380", "http://" + host + ":2379");
  }

  private static ProbeResults quorum(EtcdId cluster, GroupMember node) {
    ClusterMember member =
        new ClusterMember(
            new EtcdId(7), node.name(), List.of(node.peerUrl()), List.of(node.clientUrl()), false);
    return new ProbeResults(
        List.of(
            new ClusterView(
                cluster, List.of(member), member.id(), 10, Set.of(member.id()), node.clientUrl())),
        new TreeSet<>());
  }

  private static Optional<String> againstRestore(
      FoundingRecord record, ProbeResults sighting, String self, Duration later) {
    return AbandonRules.againstRestore(Optional.of(record), sighting, self, NOW.plus(later));
  }

  @Test
  void clusterWithAQuorumIsNotAbandoned() {
    ProbeResults quorum = quorum(FORMED.cluster(), B);

    assertThat(againstRestore(FORMED, quorum, "i-1", Duration.ZERO)).isPresent();
    assertThat(AbandonRules.againstRefound(Optional.of(FORMED), quorum, "i-1", NOW)).isPresent();
    assertThat(AbandonRules.againstRestore(Optional.empty(), quorum, "i-1", NOW)).isPresent();
    assertThat(againstRestore(FORMED, quorum(new EtcdId(5), B), "i-1", Duration.ZERO)).isPresent();
  }

  @Test
  void aFormedClusterOfWhichNobodyOrNoQuorumAnswersMayBeGivenUp() {
    ProbeResults some = new ProbeResults(List.of(), new TreeSet<>(Set.of(B.clientUrl())));

    assertThat(againstRestore(FORMED, ProbeResults.none(), "i-1", Duration.ZERO)).isEmpty();
    assertThat(againstRestore(FORMED, some, "i-1", Duration.ZERO)).isEmpty();
    assertThat(AbandonRules.againstRefound(Optional.of(FORMED), some, "i-1", NOW)).isEmpty();
  }

  @Test
  void aClusterIsNeitherGivenUpNorFoundedBesideWhoRefusesToAnswer() {
    ProbeResults refused =
        new ProbeResults(
            List.of(),
            new TreeSet<>(),
            new TreeMap<>(Map.of(B.clientUrl(), "authentication failed")));

    assertThat(againstRestore(FORMED, refused, "i-1", Duration.ZERO))
        .hasValueSatisfying(message -> assertThat(message).contains("authentication failed"));
    assertThat(AbandonRules.againstRefound(Optional.of(FORMED), refused, "i-1", NOW)).isPresent();
    for (Optional<FoundingRecord> record :
        List.of(Optional.<FoundingRecord>empty(), Optional.of(RESTORED))) {
      assertThat(start(B, record, Optional.empty(), refused)).isInstanceOf(StartAction.Wait.class);
    }
  }

  @Test
  void aFoundingInProgressIsLeftAlone() {
    FoundingRecord forming = FoundingRecord.first(List.of(A, B, C), "one");

    assertThat(againstRestore(forming, ProbeResults.none(), "i-1", Duration.ZERO))
        .hasValueSatisfying(message -> assertThat(message).contains("is being created by"));
    assertThat(AbandonRules.againstRefound(Optional.of(forming), ProbeResults.none(), "i-1", NOW))
        .isPresent();
  }

  @Test
  void withoutARecordASnapshotMayFoundTheClusterAndThereIsNothingToFoundAnew() {
    assertThat(AbandonRules.againstRestore(Optional.empty(), ProbeResults.none(), "i-1", NOW))
        .isEmpty();
    assertThat(AbandonRules.againstRefound(Optional.empty(), ProbeResults.none(), "i-1", NOW))
        .isPresent();
  }

  @Test
  void anotherNodesRestoreHasTenMinutesToStartAndOnesOwnIsDoneAgain() {
    Duration minutes = Duration.ofMinutes(9);

    assertThat(againstRestore(RESTORED, ProbeResults.none(), "i-2", minutes)).isPresent();
    assertThat(againstRestore(RESTORED, ProbeResults.none(), "i-1", minutes)).isEmpty();
    assertThat(againstRestore(RESTORED, ProbeResults.none(), "i-2", Duration.ofMinutes(10)))
        .isEmpty();
  }

  @Test
  void ofTwoRestoresAtOnceOneWins() throws InterruptedException {
    FakeRecordTable table = new FakeRecordTable();
    RecordKey key = RecordKey.of("etcd", "maindb", "founding");
    FoundingStore one = new BackendFoundingStore(store(table, 1), key, GroupStamp.NONE);
    FoundingStore other = new BackendFoundingStore(store(table, 2), key, GroupStamp.NONE);
    assertThat(one.create(FORMED)).isTrue();
    FoundingRecord byB = FoundingRecord.restored(Optional.of(FORMED), B, "three", NOTE);

    assertThat(one.replace(FORMED, RESTORED)).isTrue();
    assertThat(other.replace(FORMED, byB)).isFalse();

    assertThat(other.read()).contains(RESTORED);
  }

  private static RecordStore store(FakeRecordTable table, long seed) {
    return new RecordStore(table, new FakeTime(), new Random(seed));
  }

  @Test
  void oldDataIsMovedAsideEtcdWithItIsStoppedAndTheRestoredNodeStarts() {
    DataDirectory.Identity old = new DataDirectory.Identity(new EtcdId(9), FORMED.cluster());
    DataDirectory.Identity restored =
        new DataDirectory.Identity(FoundedIds.member(A.peerUrl(), "two"), RESTORED.cluster());

    assertThat(start(B, Optional.of(old), ProbeResults.none()))
        .isInstanceOf(StartAction.MoveDataAside.class);
    assertThat(start(A, Optional.of(old), ProbeResults.none()))
        .isInstanceOf(StartAction.MoveDataAside.class);
    assertThat(start(A, Optional.of(restored), ProbeResults.none()))
        .isEqualTo(new StartAction.StartWithData(true));
    assertThat(start(B, Optional.empty(), ProbeResults.none()))
        .isInstanceOf(StartAction.Wait.class);
    assertThat(start(B, Optional.empty(), quorum(RESTORED.cluster(), A)))
        .isInstanceOf(StartAction.Join.class);
  }

  @Test
  void aRestoredNodeThatLosesItsDataNeverComesBackAsItself() {
    assertThat(start(A, Optional.empty(), ProbeResults.none()))
        .isInstanceOf(StartAction.Wait.class);
    assertThat(RESTORED.founderToStart(A)).isEmpty();
    assertThat(RESTORED.isFormed()).isTrue();
  }

  private static StartAction start(
      GroupMember self, Optional<DataDirectory.Identity> data, ProbeResults sighting) {
    return start(self, Optional.of(RESTORED), data, sighting);
  }

  private static StartAction start(
      GroupMember self,
      Optional<FoundingRecord> record,
      Optional<DataDirectory.Identity> data,
      ProbeResults sighting) {
    return START.decide(
        new Situation(
            self,
            Optional.of(new GroupView(List.of(A, B, C), 3)),
            record,
            data,
            sighting,
            Duration.ofDays(1)));
  }

  @Test
  void theRecordKeepsWhoWhenAndWhy() {
    FoundingRecord refounded =
        FORMED.refounded(
            List.of(A, B),
            "three",
            new AbandonmentNote(
                AbandonmentNote.Kind.REFOUNDED, "i-2", NOW, "x\u00e9\n" + "y".repeat(200)));

    FoundingRecord read =
        FoundingRecordJson.parse(
                "etcd/maindb/founding", FoundingRecordJson.of(refounded, GroupStamp.NONE))
            .record();

    assertThat(read).isEqualTo(refounded);
    assertThat(read.generation()).isEqualTo(2);
    assertThat(read.isFormed()).isFalse();
    assertThat(read.earlier()).containsExactly(FORMED.cluster());
    assertThat(read.note().orElseThrow().why()).hasSize(80).startsWith("xy");
    assertThat(read.formed().note()).isEqualTo(refounded.note());
  }
}
