package io.ec2cluster.etcd.internal.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EarlyCompactionTest {
  private final EarlyCompaction early = new EarlyCompaction();

  @Test
  void historyStaysWhileThereIsRoom() {
    assertThat(early.next(69, 100, 900)).isEmpty();
  }

  @Test
  void theOlderHalfGoesFirstAndAllOnlyCloseToTheQuota() {
    assertThat(early.next(70, -1, 900)).hasValue(450);
    assertThat(early.next(84, 100, 900)).hasValue(500);
    assertThat(early.next(85, 100, 900)).hasValue(900);
    assertThat(early.next(85, 900, 900)).isEmpty();
  }

  @Test
  void keysThatFillTheQuotaThemselvesKeepTheirHistoryUntilTheDataGrows() {
    early.done(75);

    assertThat(early.next(76, 500, 900)).isEmpty();
    assertThat(early.next(77, 500, 900)).hasValue(700);
  }

  @Test
  void aCompactionThatHasMadeRoomIsRepeatedAtTheSameMark() {
    early.done(71);
    assertThat(early.next(36, 500, 900)).isEmpty();

    assertThat(early.next(71, 500, 1300)).hasValue(900);
  }
}
