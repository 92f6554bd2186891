package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.internal.authority.RoleStorage;
import io.ec2cluster.internal.role.RoleOperations;
import io.ec2cluster.internal.role.steps.LocalCandidate;
import io.ec2cluster.internal.shared.state.NodeFile;
import io.ec2cluster.role.Handover;
import io.ec2cluster.role.RoleTransfer;
import io.ec2cluster.role.RoleView;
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
