package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateZoneTest {
  private static final String NAME = "db.example.com";
  private static final List<RecordSet> OLD = pointingTo("10.0.0.1");
  private static final List<RecordSet> NEW = pointingTo("10.0.0.2");

  private final FakeTime time = new FakeTime();
  private final LateZone zone = new LateZone(time, Duration.ofSeconds(20));

  @Test
  void changeShowsAfterTheDelayAndTheTtl() throws InterruptedException {
    assertThat(answerAfter(20, OLD)).isEqualTo(OLD);

    assertThat(answerAfter(19, NEW)).isEqualTo(OLD);
    assertThat(answerAfter(4, NEW)).isEqualTo(OLD);
    assertThat(answerAfter(1, NEW)).isEqualTo(NEW);
  }

  @Test
  void nameThatWasAskedForTooEarlyStaysMissing() throws InterruptedException {
    assertThat(answerAfter(19, NEW)).isEmpty();

    assertThat(answerAfter(899, NEW)).isEmpty();
    assertThat(zone.has(NAME)).isTrue();
    assertThat(answerAfter(1, NEW)).isEqualTo(NEW);
  }

  private List<RecordSet> answerAfter(int seconds, List<RecordSet> contents)
      throws InterruptedException {
    zone.update(contents);
    time.sleep(Duration.ofSeconds(seconds));
    zone.update(contents);
    return zone.lookUp(NAME);
  }

  private static List<RecordSet> pointingTo(String address) {
    return List.of(RecordSet.pointing(DnsName.of(NAME), Duration.ofSeconds(5), address));
  }
}
