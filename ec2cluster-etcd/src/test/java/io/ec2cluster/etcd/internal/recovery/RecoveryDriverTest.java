package io.ec2cluster.etcd.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.BackendFoundingStore;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.FoundingStore;
import io.ec2cluster.etcd.internal.cluster.GroupStamp;
import io.ec2cluster.etcd.internal.cluster.Recovery;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.storage.LogPosition;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The command's decisions in a cluster of a, b and c, whose answers the test gives. */
class RecoveryDriverTest {
  private static final EtcdId LOST = new EtcdId(1);
  private static final NodeReport EMPTY = NodeReport.of(NodeReport.State.EMPTY, "");

  private final FakeTime time = new FakeTime();
  private final RecordStore table = new RecordStore(new FakeRecordTable(), time, new Random(1));
  private final FoundingStore store =
      new BackendFoundingStore(table, RecordKey.of("founding"), GroupStamp.NONE);
  private final NodeReports reports = new NodeReports(table, "main");
  private final Map<String, NodeReport> answers = new HashMap<>();
  private int tokens;

  RecoveryDriverTest() throws InterruptedException {
    store.create(FoundingRecord.adopted(LOST));
  }

  private void has(String node, long term, long index) {
    answers.put(
        node,
        new NodeReport(
            NodeReport.State.SURVIVOR,
            new LogPosition(term, index),
            node,
            3,
            Map.of("a", "a", "b", "b", "c", "c"),
            ""));
  }

  private RecoveryDriver driver(boolean acceptDataLoss, String... poweredOff) {
    return new RecoveryDriver(
        store,
        reports,
        LOST,
        () -> "t" + ++tokens,
        new RecoverCommand.Options(acceptDataLoss, List.of(poweredOff), Duration.ofHours(1)),
        time);
  }

  private Optional<Recovery> recovery() throws InterruptedException {
    return store.read().orElseThrow().recovery();
  }

  /** The group lists only the nodes that answer. Returns the source after these seconds. */
  private String run(int seconds, RecoveryDriver... drivers) throws InterruptedException {
    GroupView group =
        new GroupView(
            answers.keySet().stream().map(name -> new GroupMember(name, "", "")).toList(), 3);
    for (int i = 0; i < seconds; i++) {
      if (recovery().isPresent()) {
        for (Map.Entry<String, NodeReport> answer : answers.entrySet()) {
          reports.write(answer.getKey(), recovery().orElseThrow(), answer.getValue());
        }
      }
      for (RecoveryDriver driver : drivers) {
        driver.round(group);
      }
      time.sleep(Duration.ofSeconds(1));
    }
    return recovery().orElseThrow().source();
  }

  @Test
  void twoCommandsShareOneRecoveryFromTheLatestTerm() throws InterruptedException {
    has("a", 2, 90);
    has("b", 3, 50);
    has("c", 3, 49);

    assertThat(run(3, driver(false), driver(false))).isEqualTo("b");
    assertThat(tokens).isOne();
  }

  @Test
  void theLogsCountAsTheyAreOnceEtcdIsStopped() throws InterruptedException {
    has("a", 2, 9);
    has("b", 2, 8);
    has("c", 2, 8);
    assertThat(run(2, driver(false))).isEmpty();

    has("c", 2, 10);

    assertThat(run(1, driver(false))).isEqualTo("c");
  }

  @Test
  void aSilentMemberOutsideTheGroupIsNotDead() throws InterruptedException {
    has("a", 2, 9);
    answers.put("b", EMPTY);

    assertThatThrownBy(() -> run(50, driver(false)))
        .hasMessageContainingAll("[c] did not answer", "--accept-data-loss");
    assertThat(recovery()).isEmpty();
    assertThat(run(50, driver(true))).isEqualTo("a");
  }

  @Test
  void aSilentMajorityMustBeNamed() throws InterruptedException {
    has("a", 2, 9);

    assertThatThrownBy(() -> run(50, driver(true, "typo")))
        .hasMessageContaining("--powered-off b --powered-off c");
    assertThat(run(15, driver(false, "b", "c"))).isEqualTo("a");
  }

  @Test
  void theSilentMayHaveRemovedThoseThatAreGone() {
    answers.put(
        "a",
        new NodeReport(
            NodeReport.State.SURVIVOR,
            new LogPosition(2, 9),
            "a",
            5,
            Map.of("a", "a", "b", "b", "c", "c"),
            ""));

    assertThatThrownBy(() -> run(50, driver(true))).hasMessageContaining("may be a quorum");
  }

  @Test
  void dataFromBeforeTheLastRecoveryIsTheLastResort() throws InterruptedException {
    has("a", 7, 900);
    answers.computeIfPresent("a", (node, report) -> report.former(Path.of("aside")));
    answers.put("b", EMPTY);
    assertThatThrownBy(() -> run(50, driver(true))).hasMessageContaining("--powered-off c");
    assertThatThrownBy(() -> run(50, driver(false, "c")))
        .hasMessageContaining("since the last recovery");

    has("c", 2, 5);

    assertThat(run(3, driver(true))).isEqualTo("c");
  }

  @Test
  void noOptionOverridesAQuorumThatOneNodeSees() {
    has("a", 2, 9);
    answers.put("b", NodeReport.of(NodeReport.State.QUORUM, "a quorum"));

    assertThatThrownBy(() -> run(2, driver(true, "b", "c"))).hasMessageContaining("b: a quorum");
  }

  @Test
  void aFailedSourceIsReplacedOnlyByOneThatIsAsNew() throws InterruptedException {
    has("a", 2, 9);
    has("b", 2, 9);
    has("c", 2, 8);
    RecoveryDriver driver = driver(false);

    answers.computeIfPresent(run(3, driver), (node, report) -> report.failed("disk full"));
    assertThat(run(1, driver)).isEqualTo("b");

    answers.computeIfPresent("b", (node, report) -> report.failed("disk full"));
    assertThatThrownBy(() -> run(1, driver)).hasMessageContaining("b: disk full");
  }

  @Test
  void aSourceThatFallsSilentCannotNameItsClusterLater() throws InterruptedException {
    has("a", 2, 9);
    has("b", 2, 8);
    answers.put("c", EMPTY);
    RecoveryDriver driver = driver(true);
    answers.remove(run(3, driver));
    FoundingRecord seen = driver.record();

    assertThat(run(110, driver)).isEqualTo("b");
    assertThat(store.replace(seen, FoundingRecord.adopted(new EtcdId(2)))).isFalse();

    driver.callOff();
    assertThat(recovery()).isEmpty();
  }
}
