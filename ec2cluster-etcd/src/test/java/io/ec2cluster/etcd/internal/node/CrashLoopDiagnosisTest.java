package io.ec2cluster.etcd.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.ProbeResults;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.node.StartRules.Situation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What etcd's last output means for its data. */
class CrashLoopDiagnosisTest {
  private static final String BEFORE = "2026-12-20 02:05:00.6 I | wal: nothing of note\n";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-12-20 02:05:00.689607 C | etcdmain: walpb: crc mismatch",
        "2026-12-20 02:05:00.9 C | mvcc/backend: cannot open database at d/member/snap/db (invalid"
            + " database)\n"
            + "panic: cannot",
        "2026-12-20 02:05:01.4 C | etcdserver: recovering backend from snapshot error: failed to"
            + " find database snapshot file (snap: snapshot file doesn't exist)",
        "fatal error: fault\n[signal SIGBUS]\ngo.etcd.io/bbolt.(*Cursor).search(0xc0)",
        "panic: freepages: failed to get all reachable pages\n\tgo.etcd.io/bbolt/db.go:1054 +0x1ea",
        "{\"level\":\"fatal\",\"msg\":\"failed to open WAL\",\"error\":\"wal: file not found\"}",
        "{\"level\":\"panic\",\"msg\":\"tocommit(9) is out of range [lastIndex(8)]. Was the raft"
            + " log corrupted, truncated, or lost?\"}"
      })
  void dataThatEtcdCannotReadIsDamaged(String end) {
    assertThat(CrashLoopDiagnosis.isDamage(BEFORE + end)).isTrue();
    assertThat(CrashLoopDiagnosis.reason(BEFORE + end))
        .isEqualTo(end.lines().findFirst().orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-12-20 02:05:00.6 C | etcdmain: listen tcp 10.0.0.1:2380: bind: address already in"
            + " use",
        "2026-12-20 02:05:00.6 C | wal: write d/member/wal/0.tmp: no space left on device",
        "{\"level\":\"fatal\",\"msg\":\"discovery failed\",\"error\":\"open node.pem: permission"
            + " denied\"}",
        "fatal error: runtime: out of memory\ngo.etcd.io/bbolt.(*DB).mmap",
        "flag provided but not defined: -heartbeat",
        ""
      })
  void failureThatNewDataWouldNotFixIsNotDamage(String end) {
    assertThat(CrashLoopDiagnosis.isDamage(BEFORE + end)).isFalse();
    assertThat(CrashLoopDiagnosis.reason(end)).isNotBlank();
  }

  private static boolean isSpared(int voters, int alive) {
    List<GroupMember> nodes = new ArrayList<>();
    List<ClusterMember> members = new ArrayList<>();
    Set<EtcdId> live = new TreeSet<>();
    for (int i = 0; i < voters; i++) {
      GroupMember node =
          new GroupMember("i-" + i, "http://10.0.0." + i + ":2380", "http://10.0.0." + i + ":2379");
      nodes.add(node);
      members.add(
          new ClusterMember(
              new EtcdId(i + 1), node.name(), List.of(node.peerUrl()), List.of(), false));
      if (i >= voters - alive) {
        live.add(new EtcdId(i + 1));
      }
    }
    FoundingRecord record = FoundingRecord.first(nodes, "one").formed();
    ClusterView view =
        new ClusterView(
            record.cluster(), members, new EtcdId(voters), 9, live, nodes.get(0).clientUrl());
    return CrashLoopDiagnosis.mayRejoinEmpty(
        new Situation(
            nodes.get(0),
            Optional.empty(),
            Optional.of(record),
            Optional.empty(),
            new ProbeResults(List.of(view), new TreeSet<>()),
            Duration.ZERO));
  }

  @Test
  void onlyAMemberThatTheOthersCanSpareIsReplaced() {
    assertThat(isSpared(3, 2)).isTrue();
    assertThat(isSpared(5, 3)).isTrue();
    assertThat(isSpared(5, 2)).isFalse();
    assertThat(isSpared(1, 0)).isFalse();
    assertThat(isSpared(3, 3)).as("it answers elsewhere").isFalse();
  }
}
