package io.ec2cluster.internal.primary;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.Invitation;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.Previous;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The phase for every combination of the fields that have a say in it. */
class RolePhaseTest {
  private static final Owner OWNER = new Owner("i-1", "10.0.0.1", 5432);

  /** An empty column stands for both values. */
  @ParameterizedTest
  @CsvSource({
    "FREE, , , , RELEASED",
    "HANDOVER, true, , , OFFERED",
    "PUBLISHED, true, , false, SERVING",
    "PUBLISHED, true, , true, INVITING",
    "CLAIMED, , true, , PROMOTING",
    "CLAIMED, true, false, , RETURNING",
    "CLAIMED, false, false, , FOUNDING"
  })
  void fieldsGiveOnePhase(
      RoleState state,
      @Nullable Boolean everPublished,
      @Nullable Boolean previous,
      @Nullable Boolean invites,
      RolePhase phase) {
    for (List<Boolean> flags :
        Lists.cartesianProduct(
            List.of(values(everPublished), values(previous), values(invites), values(null)))) {
      RoleRecord record =
          new RoleRecord(
              "maindb",
              Optional.empty(),
              Optional.empty(),
              OWNER,
              2,
              "nonce",
              state,
              flags.get(0),
              Optional.empty(),
              Instant.EPOCH,
              Optional.empty(),
              Optional.of(new Handover("1:1", "i-2", Instant.EPOCH))
                  .filter(any -> state == RoleState.HANDOVER),
              Optional.of(new Previous(OWNER, 1, RoleState.PUBLISHED)).filter(any -> flags.get(1)),
              false,
              Optional.empty(),
              Optional.of(new Invitation(Optional.empty(), Optional.empty()))
                  .filter(any -> flags.get(2)),
              Map.of(),
              flags.get(3) ? OptionalLong.of(7) : OptionalLong.empty());

      assertThat(RolePhase.of(record)).as("%s", record).isEqualTo(phase);
      assertThat(RolePhase.isArmed(record)).isEqualTo(flags.get(3));
      assertThat(RolePhase.isClaimed(record) || RolePhase.isPublished(record))
          .isEqualTo(record.entitles("i-1"));
    }
  }

  private static List<Boolean> values(@Nullable Boolean fixed) {
    return fixed == null ? List.of(false, true) : List.of(fixed);
  }
}
