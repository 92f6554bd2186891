package io.ec2cluster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.ClusterSettings.RejoinPolicy;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverSettingsTest {
  @Test
  void failoverIsOffUnlessItIsAskedFor() {
    assertThat(read("").failover()).isEqualTo(FailoverPolicy.OFF);
    assertThat(read("failover: off").failover()).isEqualTo(FailoverPolicy.OFF);

    ClusterSettings observing = read("failover: observe\nfailover-after: 20s\nfailover-lag: 1MB");

    assertThat(observing.failover()).isEqualTo(FailoverPolicy.OBSERVE);
    assertThat(observing.failoverAfter()).isEqualTo(Duration.ofSeconds(20));
    assertThat(observing.failoverLag()).isEqualTo(new DataSize(1_000_000));
  }

  @Test
  void automaticFailoverBringsTheOldPrimaryBack() {
    assertThat(read("{failover: automatic, rejoin: by-hand}").rejoin())
        .isEqualTo(RejoinPolicy.AUTOMATIC);
    assertThat(read("failover: observe").rejoin()).isEqualTo(RejoinPolicy.BY_HAND);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{failover: automatic, coordination: {provider: route53}} | found automatic where coordination.provider",
        "failover-after: 4s | expected at least 5s",
        "{failover: observe, coordination: {provider: route53}} | route53, which supports no heartbeats",
      })
  void whatCannotBeDoneIsRefused(String text, String message) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining(message);
  }

  private static ClusterSettings read(String text) {
    return Configuration.parse("config.yaml", text, ConfigurationScope.of(Map.of(), Map.of()))
        .cluster();
  }

  @Test
  void valuesAreReadAndRepeatedAsPeopleAndTheirToolsWriteThem() {
    assertThat(read("failover: false").failover()).isEqualTo(FailoverPolicy.OFF);
    assertThat(read("failover-lag: 16mb").failoverLag()).hasToString("16MB");
    assertThat(read("failover-lag: 16mib").failoverLag()).hasToString("16MiB");
    assertThatThrownBy(() -> read("failover-after: 3s")).hasMessageContaining("found 3s, expected");
    assertThatThrownBy(() -> read("failover: true")).hasMessageContaining("observe or automatic");
  }

  @Test
  void aPathIsNoTemplate() {
    assertThatThrownBy(() -> read("state-dir: /var/lib/{{instance-id}}"))
        .hasMessageContaining("a path, which is no template");
  }
}
