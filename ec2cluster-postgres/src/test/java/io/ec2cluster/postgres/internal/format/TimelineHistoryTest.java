package io.ec2cluster.postgres.internal.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimelineHistoryTest {
  private final TimelineHistory primary = TimelineHistory.parse(4, "1 0/10 x\n2 0/20 x");

  @Test
  void anAncestorDivergesWhereItWasLeft() {
    assertThat(TimelineHistory.parse(2, "1 0/10 x").notIn(primary))
        .containsExactly(last(2, "0/20"));
  }

  @Test
  void aSiblingDivergesAtTheEarlierOfTheTwoForks() {
    assertThat(TimelineHistory.parse(3, "1 0/10 x\n2 0/18 x").notIn(primary))
        .containsExactly(last(3, "0/18"));
    assertThat(TimelineHistory.parse(3, "1 0/10 x\n2 0/30 x").notIn(primary))
        .containsExactly(
            new TimelineHistory.Stretch(2, Lsn.parse("0/20"), Optional.of(Lsn.parse("0/30"))),
            last(3, "0/30"));
  }

  private static TimelineHistory.Stretch last(int timeline, String start) {
    return new TimelineHistory.Stretch(timeline, Lsn.parse(start), Optional.empty());
  }
}
