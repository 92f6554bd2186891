package io.ec2cluster.redis.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Ascii;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.redis.RedisSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the cluster's configuration may hold, and what a change of it is said to do. */
class RedisSharedKeysTest {
  private static RedisSettings read(String section) {
    return Configuration.parse(
            "node.yaml",
            "engine: redis",
            ConfigurationScope.of(Map.of(), Map.of("redis", RedisSettings.class)))
        .withShared("shared", "redis: {" + section + "}", RedisSharedKeys.all())
        .section("redis", RedisSettings.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MaxMemory: 1GB",
        "maxmemory: 50%",
        "databases: 32",
        "tls-protocols: TLSv1.3",
        "acl-pubsub-default: allchannels"
      })
  void anOrdinarySettingIsTaken(String setting) {
    assertThat(read("settings: {" + setting + "}").settings())
        .containsOnlyKeys(Ascii.toLowerCase(setting.substring(0, setting.indexOf(':'))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LogFile: a",
        "appenddirname: a",
        "loadmodule: a",
        "tls-key-file: a",
        "maxmemory: 1GiB",
        "databases: 1"
      })
  void aPathAProgramOrAWrongUnitIsRefused(String setting) {
    assertThatThrownBy(() -> read("settings: {" + setting + "}"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("shared:1: redis.settings.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          users: {a: {password: 'ssm:/a'}} | users: {} | the user 'a' is deleted
          users: {a: {password: 'ssm:/a', rules: +get}} | users: {a: {password: 'ssm:/a'}} | all keys
          """)
  void whatStaysIsNamed(String before, String after, String warning) {
    assertThat(RemovedSettingWarnings.of(read(before), read(after)).warnings())
        .singleElement()
        .asString()
        .contains(warning);
    assertThat(RemovedSettingWarnings.of(read(before), read(before)).warnings()).isEmpty();
  }

  @Test
  void onlyARemovedSettingNeedsARestart() {
    assertThat(
            RemovedSettingWarnings.of(
                    read("settings: {hz: 20, timeout: 1}"), read("settings: {timeout: 2}"))
                .restarts())
        .containsExactly("hz");
  }
}
