package io.ec2cluster.etcd.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.node.RunningRules.Inputs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RunningRulesTest {
  private static final RunningRules RULES = new RunningRules(Duration.ofMinutes(1), 5000);
  private static final GroupMember SELF =
      new GroupMember("i-1", "http://10.0.0.1:2380", "http://10.0.0.1:2379");
  private static final FoundingRecord FORMING = FoundingRecord.first(List.of(SELF), "one");

  /** Members that restart for clients at the same time have no quorum. */
  @Test
  void memberOfAFormedClusterOpensWithoutAQuorum() {
    assertThat(RULES.decide(withoutQuorum(FORMING.formed(), FORMING.cluster(), false)))
        .isEqualTo(new RunningAction.Open());
  }

  @Test
  void nothingIsDoneWithoutAQuorumByWhoIsOpenOrNotFormed() {
    assertThat(RULES.decide(withoutQuorum(FORMING.formed(), FORMING.cluster(), true)))
        .isEqualTo(new RunningAction.Keep());
    assertThat(RULES.decide(withoutQuorum(FORMING, FORMING.cluster(), false)))
        .isEqualTo(new RunningAction.Keep());
  }

  @Test
  void dataOfAnotherClusterIsNeverOpened() {
    assertThat(RULES.decide(withoutQuorum(FORMING.formed(), new EtcdId(0xf0), false)))
        .isInstanceOf(RunningAction.Stop.class);
  }

  @Test
  void silentEtcdIsStoppedOnlyIfItsDataIsOfAnotherCluster() {
    FoundingRecord next = FORMING.next(List.of(SELF), "two");

    assertThat(RULES.decide(silent(next, Optional.of(FORMING.cluster()))))
        .isInstanceOf(RunningAction.Stop.class);
    assertThat(RULES.decide(silent(next, Optional.of(next.cluster()))))
        .isEqualTo(new RunningAction.Keep());
    assertThat(RULES.decide(silent(next, Optional.empty()))).isEqualTo(new RunningAction.Keep());
  }

  private static Inputs silent(FoundingRecord record, Optional<EtcdId> dataCluster) {
    return new Inputs(
        SELF,
        Optional.of(new GroupView(List.of(SELF), 1)),
        Optional.of(record),
        Optional.empty(),
        dataCluster,
        Optional.empty(),
        false,
        Set.of(),
        Duration.ZERO);
  }

  private static Inputs withoutQuorum(FoundingRecord record, EtcdId cluster, boolean open) {
    EtcdId member = new EtcdId(1);
    return new Inputs(
        SELF,
        Optional.of(new GroupView(List.of(SELF), 1)),
        Optional.of(record),
        Optional.of(new EtcdStatus(cluster, member, EtcdId.NONE, false, "3.4.23", 0, 1, 1)),
        Optional.of(cluster),
        Optional.empty(),
        open,
        Set.of(),
        Duration.ZERO);
  }
}
