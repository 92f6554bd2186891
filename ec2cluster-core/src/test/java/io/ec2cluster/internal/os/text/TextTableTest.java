package io.ec2cluster.internal.os.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TextTableTest {
  @Test
  void columnsStandBelowEachOther() {
    assertThat(TextTable.of(List.of(List.of("a", "b"), List.of("long", "c"), List.of("", ""))))
        .isEqualTo("a     b\nlong  c\n\n");
    assertThat(TextTable.of(List.of())).isEmpty();
  }

  @Test
  void eachCellIsReadAFewTimesHoweverManyThereAre() {
    AtomicLong probes = new AtomicLong();
    List<String> row =
        new AbstractList<>() {
          @Override
          public String get(int column) {
            probes.incrementAndGet();
            return "cell";
          }

          @Override
          public int size() {
            return 2;
          }
        };

    TextTable.of(Collections.nCopies(1000, row));

    assertThat(probes).hasValueLessThanOrEqualTo(3L * 2 * 1000);
  }
}
