package io.ec2cluster.internal.agent.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.agent.overview.RoleHistory.Change;
import io.ec2cluster.internal.store.record.RoleState;
import org.junit.jupiter.api.Test;

class RoleHistoryTest {
  private final RoleHistory history = new RoleHistory();

  @Test
  void everyPublishedPrimaryIsReportedOnceTheLatestFirst() {
    history.read(KnownCluster.record("i-1", 3, RoleState.PUBLISHED));
    history.read(KnownCluster.record("i-1", 3, RoleState.PUBLISHED));
    history.read(KnownCluster.record("i-2", 4, RoleState.CLAIMED));
    history.read(KnownCluster.record("i-2", 4, RoleState.PUBLISHED));
    history.read(KnownCluster.record("i-1", 3, RoleState.PUBLISHED));

    assertThat(history.changes()).extracting(Change::primary).containsExactly("i-2", "i-1");
    assertThat(history.changes().get(0).by()).contains("promote");
  }

  @Test
  void onlyTheLastTenAreKept() {
    for (int epoch = 1; epoch <= 30; epoch++) {
      history.read(KnownCluster.record("i-" + epoch, epoch, RoleState.PUBLISHED));
    }

    assertThat(history.changes()).hasSize(10).first().extracting(Change::primary).isEqualTo("i-30");
  }
}
