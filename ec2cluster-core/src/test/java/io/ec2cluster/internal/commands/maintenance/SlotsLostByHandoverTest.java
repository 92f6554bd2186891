package io.ec2cluster.internal.commands.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.testing.FakeOperationContext;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a machine concludes that cannot ask the primary's server. */
class SlotsLostByHandoverTest {
  @Test
  void slotsThatNobodyRulesOutMayExist() {
    SlotsLostByHandover slots = ofEngineWith("slots prune");

    assertThat(slots.mayExist(Optional.empty())).isTrue();
    assertThat(slots.mayExist(report("slots=feed"))).isTrue();
    assertThat(slots.mayExist(report("slots="))).isFalse();
  }

  @Test
  void anEngineWithoutSlotsHasNone() {
    assertThat(ofEngineWith("other").mayExist(Optional.empty())).isFalse();
  }

  private static Optional<MemberFacts> report(String text) {
    return Optional.of(MemberFacts.parse(MemberFacts.parse(text).text()));
  }

  private static SlotsLostByHandover ofEngineWith(String command) {
    Operation<?> operation =
        new Change<>(command, "does nothing", NoSettings.class, (context, none) -> Plan.empty());
    return new SlotsLostByHandover(
        FakeOperationContext.builder().build(),
        new Unreachable("db", "a server", List.of(operation)),
        new Member("i-1", "127.0.0.1", 1));
  }

  private record Unreachable(String id, String summary, List<Operation<?>> operations)
      implements RoleEngine {
    @Override
    public EngineNode node(OperationContext context) {
      throw new EnvironmentException("no server here");
    }
  }
}
