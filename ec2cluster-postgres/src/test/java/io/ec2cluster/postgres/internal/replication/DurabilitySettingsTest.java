package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.testing.standin.SettingsCopies;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurabilitySettingsTest {
  private static final ClusterSettings OFF = ClusterSettings.builder("maindb").build();
  private static final ClusterSettings ONE =
      SettingsCopies.with(OFF, "failover", ClusterSettings.FailoverPolicy.AUTOMATIC);

  @ParameterizedTest
  @ValueSource(strings = {"local", "LOCAL", "off", "false", "no", "0", "remote_write"})
  void commitsThatDoNotWaitAreNamedWhereTheyShould(String value) {
    Map<String, String> settings = Map.of("synchronous_commit", value);

    assertThat(DurabilitySettings.warnings(settings, ONE))
        .singleElement()
        .asString()
        .contains("synchronous_commit is " + value);
    assertThat(DurabilitySettings.warnings(settings, OFF)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "On", "true", "yes", "1"})
  void soundValuesAreNotNamed(String value) {
    assertThat(
            DurabilitySettings.warnings(Map.of("synchronous_commit", value, "fsync", value), ONE))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "OF", "f", "False", "n", "no", "0"})
  void everySpellingOfOffIsNamed(String value) {
    assertThat(DurabilitySettings.warnings(Map.of("fsync", value, "full_page_writes", value), OFF))
        .hasSize(2);
  }

  @Test
  void aListOfOnesOwnIsNamedBesideOurs() {
    Map<String, String> settings = Map.of("synchronous_standby_names", "*");

    assertThat(DurabilitySettings.warnings(settings, ONE))
        .singleElement()
        .asString()
        .contains("is ignored");
    assertThat(DurabilitySettings.warnings(settings, OFF)).isEmpty();
  }
}
