package io.ec2cluster.postgres.internal.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ErrorTextTest {
  @Test
  void anErrorWithAHintIsOneLineOfTheLog() {
    assertThat(ErrorText.inOneLine("failed: Connection refused\n\tIs the server running?\n"))
        .isEqualTo("failed: Connection refused Is the server running?");
  }
}
