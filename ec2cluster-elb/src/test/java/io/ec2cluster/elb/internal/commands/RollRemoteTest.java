package io.ec2cluster.elb.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.internal.os.fake.FakeCommands;
import org.junit.jupiter.api.Test;

class RollRemoteTest {
  @Test
  void reportThatIsCutOffCountsAsAFailedService() {
    assertThat(failed("welcome\n{\n  \"steps\": [\n")).isTrue();
  }

  @Test
  void braceInALoginMessageSaysNothingAboutTheService() {
    assertThat(failed("profile: ${HOME} is not mounted\n")).isFalse();
  }

  private static boolean failed(String output) {
    return RollRemote.serviceFailed(
        FakeCommands.ended(Outcome.ENVIRONMENT_FAILED.exitCode(), output, ""));
  }
}
