package io.ec2cluster.internal.primary.candidates;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CandidateTableTest {
  @Test
  void onlyADistanceInBytesIsShownAsOne() {
    CandidateTable bytes = table(new Position(0, 900, ""), new Position(0, 1000, ""));
    CandidateTable counted = table(Position.counted(0, 900, ""), Position.counted(0, 1000, ""));

    assertThat(bytes.row("i-2").lagBytes()).contains(100L);
    assertThat(counted.row("i-2").lagBytes()).isEmpty();
    assertThat(counted.row("i-3").lagBytes()).contains(0L);
    assertThat(counted.mostAdvanced()).contains("i-3");
  }

  private static CandidateTable table(Position second, Position third) {
    return new CandidateTable(
        Map.of("i-2", replica(second), "i-3", replica(third)), Map.of(), Optional.empty());
  }

  private static Standing replica(Position position) {
    return new Standing(
        Standing.Answer.YES,
        Optional.of(Role.REPLICA),
        Optional.empty(),
        Optional.of(position),
        Optional.empty(),
        Optional.empty(),
        "");
  }
}
