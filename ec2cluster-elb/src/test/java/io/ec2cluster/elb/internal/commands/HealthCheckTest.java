package io.ec2cluster.elb.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.testing.FakeOperationContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthCheckTest {
  @Test
  void saysWhyItWaitsHowLongAndWhatShortensTheWait() {
    List<String> messages = new ArrayList<>();
    FakeOperationContext context =
        FakeOperationContext.builder()
            .time(new FakeTime())
            .realCommands()
            .listener(
                new ProgressListener() {
                  @Override
                  public void progress(String step, String message) {
                    messages.add(message);
                  }
                })
            .build();
    HealthCheck health =
        new HealthCheck(
            List.of("sh", "-c", "echo starting; exit 7"),
            Duration.ofSeconds(1),
            context.commands());

    assertThatThrownBy(() -> health.await(context.progress()))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("not healthy 1 s after its restart (elb: register-timeout)");
    assertThat(messages)
        .startsWith(
            "the service is not healthy yet: starting (0 of 1 s; limit: elb.register-timeout)");
  }

  @Test
  void aCheckThatHangsHasNoExitCode() throws InterruptedException {
    HealthCheck health =
        new HealthCheck(List.of("probe"), Duration.ofSeconds(1), command -> FakeCommands.overdue());

    assertThat(health.findFault(new FakeTime())).contains("'probe' did not end in time");
  }
}
