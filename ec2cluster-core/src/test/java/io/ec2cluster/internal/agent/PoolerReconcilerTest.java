package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.agent.actions.CurrentNode;
import io.ec2cluster.internal.agent.actions.PoolerReconciler;
import io.ec2cluster.internal.agent.common.AgentLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PoolerReconcilerTest {
  @Test
  void aNoteOfPausedClientsThatCannotBeReadIsNotTakenForNone(@TempDir Path folder)
      throws IOException {
    TwoNodes nodes = new TwoNodes(folder, FailoverPolicy.OFF);
    Path note = nodes.context().stateDirectory().resolve("maindb-i-1.clients-paused");
    Files.createSymbolicLink(note, note.getFileName());
    PoolerReconciler poolers =
        new PoolerReconciler(
            nodes.part(),
            new CurrentNode(nodes.part()),
            nodes.samples(),
            () -> true,
            new AgentLog(new ProgressListener() {}));

    assertThatExceptionOfType(EnvironmentException.class)
        .isThrownBy(poolers::round)
        .withMessageContaining("cannot read " + note);
  }
}
