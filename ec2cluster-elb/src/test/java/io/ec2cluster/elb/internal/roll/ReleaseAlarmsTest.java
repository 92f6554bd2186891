package io.ec2cluster.elb.internal.roll;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.elb.internal.roll.ReleaseAlarms.Alarm;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleaseAlarmsTest {
  private static final List<Alarm> ALL =
      List.of(
          metric("quick", 1),
          metric("slow", 15),
          composite("outer", "quick", "inner"),
          composite("inner", "slow", "outer"),
          composite("untold"),
          composite("with untold", "quick", "untold"),
          composite("with missing", "quick", "missing"));

  private static Alarm metric(String name, int minutes) {
    return new Alarm(name, Optional.empty(), Optional.of(Duration.ofMinutes(minutes)), List.of());
  }

  private static Alarm composite(String name, String... parts) {
    return new Alarm(name, Optional.empty(), Optional.empty(), List.of(parts));
  }

  private static ReleaseAlarms named(String name) {
    return new ReleaseAlarms(
        List.of(name), names -> ALL.stream().filter(one -> names.contains(one.name())).toList());
  }

  @Test
  void compositeAlarmNeedsAsLongAsItsSlowestPart() {
    named("outer").requireUsable(Duration.ofMinutes(16));

    assertThatThrownBy(() -> named("outer").requireUsable(Duration.ofMinutes(15)))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("elb.watch");
  }

  @ParameterizedTest
  @ValueSource(strings = {"untold", "with untold", "with missing"})
  void unknownDelayIsNotTakenForNone(String name) {
    assertThatThrownBy(() -> named(name).requireUsable(Duration.ofDays(1)))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("does not tell how long");
  }
}
