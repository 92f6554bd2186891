package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class KilledHandoverTest {
  private final NodeInMemory node;

  KilledHandoverTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void thePrimaryStartsOnlyOnceALateOfferCannotArrive() throws InterruptedException {
    node.initAsPrimary();
    OperationContext context = node.engine.context();
    RoleTransfer transfer =
        new RoleTransfer(
            RoleStorage.of(context).store(),
            context.names(),
            new LocalCandidate(context).of(node.engine.node()),
            node.time,
            context.random());
    transfer.invite(transfer.observe(), Optional.of("i-2"));
    RoleView invited = transfer.observe();
    NodeFile.PLANNED_STOP.of(context).write("at=" + node.time.now().getEpochSecond());
    node.engine.run(RoleOperations.stop(node.server));

    Report report = node.engine.run(RoleOperations.finishPlannedStop(node.server));

    assertThat(node.engine.node().probe().running())
        .as(report.message())
        .isEqualTo(Probe.Running.YES);
    assertThatThrownBy(
            () -> transfer.offerArmed(invited, new Handover("1:100", "i-2", Instant.EPOCH)))
        .isInstanceOf(RefusedException.class);
  }
}
