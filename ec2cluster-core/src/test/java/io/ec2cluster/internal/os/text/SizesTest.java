package io.ec2cluster.internal.os.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.DataSize;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizesTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0 B",
    "1023, 1023 B",
    "1024, 1 KiB",
    "1536, 1.5 KiB",
    "16776704, 15 MiB",
    "2147483647, 1.9 GiB",
    "9223372036854775807, 8388607 TiB"
  })
  void aSizeIsRoundedDownByLessThanATenth(long bytes, String text) {
    assertThat(Sizes.text(bytes)).isEqualTo(text);
    assertThat(new DataSize(bytes).rounded()).isEqualTo(text);
  }
}
