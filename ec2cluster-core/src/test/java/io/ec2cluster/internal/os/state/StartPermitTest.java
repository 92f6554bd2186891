package io.ec2cluster.internal.os.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class StartPermitTest {
  private final OperationContext context;
  private final Duration now = Duration.ofNanos(new BootClock().nanos());

  StartPermitTest(@TempDir Path folder) {
    context =
        FakeOperationContext.builder()
            .metadata(Map.of("instance-id", "i-1"))
            .stateDirectory(folder.resolve("a $b"))
            .build();
  }

  @Test
  void permitServesOneStart() throws Exception {
    assertThat(isRedeemed()).isFalse();

    for (int start = 0; start < 2; start++) {
      StartPermit.Given permit =
          StartPermit.CHECKED.giveUntil(context, "redis", now.plusMinutes(5));
      try (permit) {
        assertThat(isRedeemed()).isTrue();
        assertThat(isRedeemed()).isFalse();
      }
    }
  }

  @Test
  void lateStartIsCheckedAgain() throws Exception {
    StartPermit.Given permit = StartPermit.CHECKED.giveUntil(context, "redis", now);
    try (permit) {
      assertThat(isRedeemed()).isFalse();
    }
  }

  @Test
  void permitServesNoOtherGuard() throws Exception {
    StartPermit.Given permit =
        StartPermit.CHECKED.giveUntil(context, "postgres", now.plusMinutes(5));
    try (permit) {
      assertThat(isRedeemed()).isFalse();
    }
  }

  @Test
  void permitEndsWithItsOperation() throws Exception {
    StartPermit.CHECKED.giveUntil(context, "redis", now.plusMinutes(5)).close();

    assertThat(isRedeemed()).isFalse();
  }

  /** After a kill or a boot the text is still there, and its process id may be in use again. */
  @Test
  void leftoverFileIsNoPermit() throws Exception {
    Path file = StartPermit.CHECKED.file(context);
    StartPermit.Given permit = StartPermit.CHECKED.giveUntil(context, "redis", now.plusMinutes(5));
    String text = Files.readString(file);
    permit.close();
    Files.writeString(file, text);

    assertThat(isRedeemed()).isFalse();
    assertThat(StartPermit.CHECKED.isGiven(context)).isFalse();
  }

  @Test
  void promotionVouchesForNothingElse() throws Exception {
    StartPermit.Given permit = StartPermit.PROMOTION.give(context);
    try (permit) {
      assertThat(StartPermit.PROMOTION.isGiven(context)).isTrue();
      assertThat(StartPermit.JUDGED_DATA.isGiven(context)).isFalse();
      assertThat(isRedeemed()).isFalse();
    }
    assertThat(StartPermit.PROMOTION.isGiven(context)).isFalse();
  }

  private boolean isRedeemed() throws IOException, InterruptedException {
    String file = StartPermit.CHECKED.file(context).toString();
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", "-c", StartPermit.REDEEM + "; exit 10", file));
    command.addAll(StartPermit.check(context, "redis"));
    Process guard = new ProcessBuilder(command).start();
    assertThat(guard.getErrorStream()).isEmpty();
    assertThat(guard.waitFor()).isIn(0, 10);
    return guard.exitValue() == 0;
  }
}
