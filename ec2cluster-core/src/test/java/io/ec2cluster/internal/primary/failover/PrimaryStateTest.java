package io.ec2cluster.internal.primary.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commits change their replicas without a heartbeat only if nobody can take over. */
class PrimaryStateTest {
  private static final RoleRecord WITHOUT_TOKEN = publishedBy("i-1", 1);

  private final PrimaryState state =
      new PrimaryState(new WriteLease(), Optional.empty(), saved -> {});

  @BeforeEach
  void disarm() {
    state.markDisarmed(WITHOUT_TOKEN);
    assertThat(state.isDisarmed()).isTrue();
  }

  @Test
  void failoverIsNotDisarmedWhileTheRecordHasAToken() {
    state.onRecord(WITHOUT_TOKEN.rewritten("late", OptionalLong.of(1)));

    assertThat(state.isDisarmed()).isFalse();
  }

  @Test
  void failoverIsNotDisarmedWhileThisNodeHoldsAGrant() {
    state.onGrant(MadeUpHeartbeats.of("i-1", 0), Set.of());

    assertThat(state.isDisarmed()).isFalse();
  }

  @Test
  void failoverIsNotDisarmedWhileAWriteOfTheRecordIsUnanswered() {
    state.beginDisarming();

    assertThat(state.isDisarmed()).isFalse();
  }
}
