package io.ec2cluster.internal.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.role.candidates.MinimumPosition;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A successor that has crashed since it was chosen at position 100. */
class DataFloorTest {
  private Optional<String> outdated = Optional.empty();

  private final MemoryEngine engine =
      new MemoryEngine() {
        @Override
        public boolean hasCrashed() {
          return crashed;
        }

        @Override
        public Optional<String> outdatedReturn(List<Member> replicas) {
          return outdated;
        }
      };

  DataFloorTest() {
    engine.holds("data-1", Role.REPLICA);
  }

  @Test
  void aReplicaThatWasStartedAgainHasToShowThatMuch() {
    engine.running = Optional.of(Role.REPLICA);
    engine.offset = 99;
    assertThat(refusal()).contains("may have lost data", "lease release", "promote --force");

    engine.running = Optional.empty();
    assertThat(refusal()).as("also after a person has stopped it").isNotEmpty();

    engine.offset = 100;
    assertThat(refusal()).isEmpty();
  }

  @Test
  void afterACrashTheEngineJudgesItsFiles() {
    engine.crashed = true;
    assertThat(refusal()).isEmpty();

    outdated = Optional.of("i-1 has not said what it has");
    assertThat(refusal()).contains("i-1 has not said what it has");
  }

  @Test
  void aNodeWithoutDataIsNotAdvisedToForceItsPromotion() {
    assertThat(MinimumPosition.refusal(new MemoryEngine(), "no file"))
        .hasMessageContaining("lease release --force")
        .hasMessageNotContaining("promote --force");
  }

  private String refusal() {
    try {
      new MinimumPosition(engine, new Position(1, 100, "100")).require(List::of);
      return "";
    } catch (RefusedException refused) {
      return String.valueOf(refused.getMessage());
    }
  }
}
