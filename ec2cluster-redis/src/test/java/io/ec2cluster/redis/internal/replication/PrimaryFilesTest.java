package io.ec2cluster.redis.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.format.ShutdownRecord;
import io.ec2cluster.spi.Member;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PrimaryFilesTest {
  private static final Instant CRASH = Instant.parse("2026-03-02T03:00:00Z");
  private static final Instant NOW = CRASH.plusSeconds(20);
  private static final int NO_POSITION = 1;
  private static final PrimaryFiles LOG = new PrimaryFiles(Optional.empty(), true, true, CRASH);
  private static final PrimaryFiles SNAPSHOT =
      new PrimaryFiles(Optional.of(new ShutdownRecord("a", 500)), true, false, CRASH);

  private enum Verdict {
    STARTS,
    YIELDS,
    WAITS
  }

  @Test
  void appendOnlyFilesStartOnceARestartedReplicaHasKeptItsData() {
    ReplicaData replica = restarted("x", NO_POSITION);

    assertThat(verdict(LOG, replica)).isEqualTo(Verdict.WAITS);
    assertThat(verdict(LOG, kept(replica, 1))).isEqualTo(Verdict.STARTS);
    assertThat(verdict(LOG, kept(restarted("a", 900), -60))).isEqualTo(Verdict.STARTS);
  }

  @Test
  void aReplicaThatRanToTheEndGoesBeforeAppendOnlyFiles() {
    assertThat(verdict(LOG, running(21))).isEqualTo(Verdict.YIELDS);
    assertThat(verdict(LOG, kept(running(21), -1))).isEqualTo(Verdict.YIELDS);
  }

  @Test
  void aReplicaThatWasCutOffEarlierNeverDoes() {
    assertThat(verdict(LOG, running(80))).isEqualTo(Verdict.WAITS);
    assertThat(verdict(LOG, kept(running(80), -60))).isEqualTo(Verdict.STARTS);
  }

  @Test
  void norDoesOneWhoseFullCopyWasCutOff() {
    assertThat(verdict(LOG, kept(replica("a", NO_POSITION, 40), 0))).isEqualTo(Verdict.STARTS);
  }

  @Test
  void positionsInOneHistoryDecideWhateverTheTimesSay() {
    assertThat(verdict(SNAPSHOT, kept(restarted("a", 501), -60))).isEqualTo(Verdict.YIELDS);
    assertThat(verdict(SNAPSHOT, kept(restarted("a", 500), 60))).isEqualTo(Verdict.STARTS);
  }

  @Test
  void otherwiseASnapshotYieldsToNewerFiles() {
    ReplicaData replica = restarted("x", NO_POSITION);

    assertThat(verdict(SNAPSHOT, replica)).isEqualTo(Verdict.WAITS);
    assertThat(verdict(SNAPSHOT, kept(replica, 1))).isEqualTo(Verdict.YIELDS);
    assertThat(verdict(SNAPSHOT, kept(replica, -1))).isEqualTo(Verdict.STARTS);
  }

  @Test
  void aReplicaIsPassedOverOnlyByProofOrOnceItHasKeptItsData() {
    ReplicaData older = restarted("x", NO_POSITION);
    ReplicaData newer = kept(restarted("y", NO_POSITION), 1);

    assertThat(newer.supersedes(older)).isFalse();
    assertThat(newer.supersedes(kept(older, 0))).isTrue();
    assertThat(kept(older, 0).supersedes(newer)).isFalse();
    assertThat(running(21).supersedes(newer)).isTrue();
    assertThat(newer.supersedes(kept(running(21), -1))).isFalse();
    assertThat(kept(restarted("a", 500), 9).supersedes(kept(restarted("a", 501), 0))).isFalse();
  }

  private static Verdict verdict(PrimaryFiles files, ReplicaData replica) {
    if (files.yieldsTo(replica, NOW)) {
      return Verdict.YIELDS;
    }
    return files.mayReplace(replica) ? Verdict.STARTS : Verdict.WAITS;
  }

  private static ReplicaData restarted(String history, long offset) {
    return replica(history, offset, -1);
  }

  private static ReplicaData running(long secondsAlone) {
    return replica("a", 900, secondsAlone);
  }

  private static ReplicaData kept(ReplicaData replica, long secondsAfterCrash) {
    return new ReplicaData(
        replica.member(), replica.info(), Optional.of(CRASH.plusSeconds(secondsAfterCrash)));
  }

  private static ReplicaData replica(String history, long offset, long secondsAlone) {
    String info =
        """
        role:slave
        uptime_in_seconds:1000
        master_link_status:down
        db0:keys=5
        master_replid:%s
        slave_repl_offset:%d
        master_link_down_since_seconds:%d
        """
            .formatted(history, offset, secondsAlone);
    return new ReplicaData(
        new Member("i-2", "10.0.0.2", 6379), ServerInfo.parse(info), Optional.empty());
  }
}
