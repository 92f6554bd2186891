package io.ec2cluster.internal.os.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
  @ParameterizedTest
  @CsvSource({
    "PT0.114S, PT24H, 0 s of 24 h",
    "PT65S, PT24H, 65 s of 24 h",
    "PT3H10M, PT24H, 3 of 24 h",
    "PT2M59S, PT5M, 2 of 5 min",
    "PT5S, PT59.9S, 5 s of 1 min",
    "PT5S, PT90S, 5 of 90 s"
  })
  void progressIsInRoundFigures(Duration waited, Duration most, String text) {
    assertThat(Durations.progress(waited, most)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "PT0.25S, 250ms",
    "PT5S, 5s",
    "PT2M30S, 2m30s",
    "PT1H, 1h",
    "PT24H, 24h",
    "PT90M, 90m"
  })
  void textIsAsInAConfiguration(Duration duration, String text) {
    assertThat(Durations.text(duration)).isEqualTo(text);
  }
}
