package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.MadeUpHeartbeats;
import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.internal.primary.failover.Waiver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When {@code promote} can rule out that the old primary has confirmed commits alone. */
class PromoteWithoutLossTest {
  private final NodeInMemory node;

  PromoteWithoutLossTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsReplica();
    node.replicas = 1;
    node.server.others.put("i-3", Standings.replicaAt(100));
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void aReplicaNeedsToHaveAsMuchAsThoseThatCommitsWaitedFor() {
    node.write(MadeUpHeartbeats.of("i-2", 1, "i-3"));
    assertThat(objection()).isEmpty();

    node.write(MadeUpHeartbeats.of("i-2", 2, "i-3", "i-4"));
    assertThat(objection()).get().asString().contains("does not name i-1", "--accept-data-loss");
  }

  @Test
  void aHeartbeatProvesNothingAfterAWaiver() {
    Heartbeat last = MadeUpHeartbeats.of("i-2", 1, "i-1");
    node.write(last);
    assertThat(objection()).isEmpty();

    assertThat(
            new WaiverFile(node.engine.context(), node.log)
                .add(new Waiver(last.token(), last.since().getEpochSecond(), last.version())))
        .isTrue();

    assertThat(objection()).get().asString().contains("without the DynamoDB table");
  }

  @Test
  void neitherDoesTheHeartbeatOfAnEarlierPrimary() {
    node.write(MadeUpHeartbeats.of("i-4", 1, "i-1"));
    node.write(node.record().rewritten("by-hand", OptionalLong.empty()));

    assertThat(objection()).get().asString().contains("its agent has written none");
  }

  private Optional<String> objection() {
    return PrimaryAdmission.judge(
        Cause.PROMOTE,
        Moment.BEFORE_CLAIM,
        new AdmissionFacts(node.engine.context(), node.engine.node()));
  }
}
