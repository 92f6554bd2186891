package io.ec2cluster.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretRedactionTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.settings.tls-key-file-pass",
        "redis.settings.masterauth-password",
        "hooks.environment.DB_PASS",
        "x.passphrase",
        "x.api-token",
        "x.secret"
      })
  void aKeyThatSoundsSecretIsHidden(String key) {
    assertThat(SecretRedaction.hides(key, "abc")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"x.bypass", "x.passive", "x.compass-point", "x.host", "x.passes"})
  void anotherIsShown(String key) {
    assertThat(SecretRedaction.hides(key, "abc")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500})
  void aTextThatAssignsASecretIsHiddenHoweverLongItsName(int length) {
    String name = "db_password" + "x".repeat(length);

    assertThat(SecretRedaction.hides("x.options", "a=b '" + name + "' : abc")).isTrue();
    assertThat(SecretRedaction.hides("x.options", name + " a=b")).isFalse();
  }
}
