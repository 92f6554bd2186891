package io.ec2cluster.internal.os.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.CommandResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ExitTextTest {
  @Test
  void aSilentProgramLeavesNoColon() {
    assertThat(ExitText.of(new CommandResult(3, false, "\n", "", Duration.ZERO), 2))
        .isEqualTo("exited with code 3");
  }

  @Test
  void theSignalThatEndedASlowProgramIsNotShownAsItsExitCode() {
    assertThat(ExitText.of(new CommandResult(143, true, "", "a\nb\nc\n", Duration.ZERO), 2))
        .isEqualTo("did not end in time: b\nc");
  }
}
