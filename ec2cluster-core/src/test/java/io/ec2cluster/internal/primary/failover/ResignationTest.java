package io.ec2cluster.internal.primary.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ResignationTest {
  private static final RoleRecord OWN = publishedBy("i-1", 3);
  private static final Heartbeat NAMING = MadeUpHeartbeats.of("i-1", 2, "i-2", "i-3");

  @Test
  void aHeartbeatThatNamesCandidatesStaysSoThatTheirWaiversStillCount() {
    assertThat(of(OWN, NAMING, 3)).contains(new Resignation(NAMING.token(), Optional.empty()));
  }

  @Test
  void deferredReplicasBecomeCandidates() {
    Heartbeat deferring = NAMING.deferring(CandidateSet.by(NAMING), Map.of(), "deferring");

    Heartbeat free = of(OWN, deferring, 3).flatMap(Resignation::givenBack).orElseThrow();

    assertThat(free.holder()).isEmpty();
    assertThat(CandidateSet.by(free)).isEqualTo(CandidateSet.by(NAMING));
  }

  @Test
  void nothingIsWrittenUnlessTheHeartbeatSaysWhoHasThisPrimarysCommits() {
    assertThat(of(OWN, MadeUpHeartbeats.of("i-1", 0), 3)).as("commits went on alone").isEmpty();
    assertThat(of(OWN, MadeUpHeartbeats.of("i-1", 0, "i-2"), 3)).as("asynchronous").isEmpty();
    assertThat(of(OWN, NAMING, 2)).as("no agent ran in this epoch").isEmpty();
    assertThat(of(claimedBy("i-1", 3), NAMING, 3)).as("not published").isEmpty();
  }

  private static Optional<Resignation> of(RoleRecord record, Heartbeat last, long served) {
    return Resignation.of(record, last, OptionalLong.of(served), "next");
  }
}
