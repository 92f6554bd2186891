package io.ec2cluster.internal.store.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.settings.ConfigChange;
import io.ec2cluster.internal.settings.ConfigurationFile;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class InheritedConfigTest {
  private static final String ORIGINAL =
      """
      backup: {keep: 35d}
      redis:
        replicas-expected: 2
        settings: {maxmemory-policy: allkeys-lru, save: ""}
        users:
          app: {password: "ssm:/old/app", rules: "~shop:* +@all"}
          cache: {password: "ssm:/shared/cache"}
          reports: {password: "ssm:/old/reports"}
      """;
  private static final String INITIAL =
      """
      failover: automatic
      redis:
        replicas-expected: 0
        settings: {maxmemory: 60%}
        users: {app: {password: "ssm:/new/app"}, admin: {password: "ssm:/new/admin", admin: true}}
      """;

  private final InheritedConfig inherited = inherit(ORIGINAL);

  @Test
  void theSettingsAreTheOriginalsAndTheSecretsAreTheNewClustersOwn() {
    assertThat(values(inherited.text()))
        .isEqualTo(
            Map.of(
                "failover", List.of("automatic"),
                "redis.replicas-expected", List.of("0"),
                "backup.keep", List.of("35d"),
                "redis.settings.maxmemory-policy", List.of("allkeys-lru"),
                "redis.settings.save", List.of(""),
                "redis.users.app.password", List.of("ssm:/new/app"),
                "redis.users.app.rules", List.of("~shop:* +@all"),
                "redis.users.cache.password", List.of("ssm:/shared/cache"),
                "redis.users.admin.password", List.of("ssm:/new/admin"),
                "redis.users.admin.admin", List.of("true")));
  }

  @Test
  void aUserWhoseSecretCannotBeReadIsLeftOutAndNamed() {
    assertThat(inherited.warnings()).singleElement().asString().contains("reports");
  }

  /** A later node reads the new cluster's own backups. */
  @Test
  void inheritingTheResultChangesNothing() {
    assertThat(inherit(inherited.text()))
        .isEqualTo(new InheritedConfig(inherited.text(), List.of()));
    assertThat(InheritedConfig.is(ConfigVersion.initial(inherited.text()))).isTrue();
    assertThat(InheritedConfig.is(ConfigVersion.initial(INITIAL))).isFalse();
  }

  private static InheritedConfig inherit(String text) {
    return InheritedConfig.of("redis", text, INITIAL, reference -> !reference.contains("/old/"));
  }

  private static Map<String, List<String>> values(String text) {
    Map<String, List<String>> values = new TreeMap<>();
    ConfigChange.leaves(ConfigurationFile.parse("version", text, new Problems()))
        .forEach((path, value) -> values.put(String.join(".", path), value));
    return values;
  }
}
