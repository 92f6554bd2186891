package io.ec2cluster.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.EffectiveSetting;
import io.ec2cluster.config.Setting;
import io.ec2cluster.config.SharedKey;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.Problems;
import io.ec2cluster.internal.settings.syntax.TreeText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SharedKeysTest {
  private static final List<SharedKey> OF_ENGINE =
      List.of(
          SharedKey.of("settings", "work_mem"),
          SharedKey.of("settings", "buffers").withRestart(),
          SharedKey.of("settings", "stats.*"),
          SharedKey.of("users", "*", "admin"),
          SharedKey.of("rules")
              .withObjection(rule -> Optional.of("no trust").filter(any -> rule.equals("trust"))));
  private static final SharedKeys KEYS = new SharedKeys("db", OF_ENGINE);

  /** An engine's section. */
  public record Db(
      @Setting("") Map<String, String> settings,
      @Setting("") Map<String, User> users,
      @Setting("") List<String> rules,
      @Setting("") List<String> start) {}

  /** A user in it. */
  public record User(
      @Setting(value = "", defaultValue = "false") boolean admin,
      @Setting("") Optional<Path> passwordFile) {}

  private static Configuration own(String text) {
    return Configuration.parse(
        "node.yaml",
        "engine: db\n" + text,
        ConfigurationScope.of(Map.of("HOME", "/root"), Map.of("db", Db.class)));
  }

  private static ConfigNode.Mapping tree(String text) {
    return ConfigurationFile.parse("file", text, new Problems());
  }

  @Test
  void bothFilesCountAndEachValueKeepsItsOrigin() {
    Configuration both =
        own("db: {settings: {fsync: 'off'}}")
            .withShared(
                "shared",
                "failover: automatic\ndb: {settings: {stats.max: 5}, users: {app: {}}}",
                OF_ENGINE);

    assertThat(both.cluster().failover()).isEqualTo(FailoverPolicy.AUTOMATIC);
    assertThat(both.effective())
        .contains(
            new EffectiveSetting("db.settings.fsync", "off", "node.yaml:2"),
            new EffectiveSetting("db.settings.stats.max", "5", "shared:2"));
  }

  @Test
  void aKeyInBothFilesNamesBothPlaces() {
    Configuration own = own("failover: off\ndb:\n  rules: [a]\n  settings: {work_mem: 1}");
    String shared = "db: {settings: {work_mem: 1}, rules: [b]}\nfailover: off";

    assertThatThrownBy(() -> own.withShared("shared", shared, OF_ENGINE))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("3 problems")
        .hasMessageContaining(
            "node.yaml:2: failover: found it in the cluster's configuration too, at shared:2")
        .hasMessageContaining("node.yaml:5: db.settings.work_mem");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          hooks: {before-start: [sh]}                | hooks: found a key that
          db: {start: [sh]}                          | db.start: found a key that
          db: {settings: {archive_command: sh}}      | db.settings.archive_command: found a key that
          db: {settings: {wrok_mem: 1}}              | did you mean 'work_mem'?
          db: {users: {app: {password-file: /etc/x}}} | db.users.app.password-file: found a key that
          db: {settings: {work_mem: {a: b}}}         | db.settings.work_mem.a: found a key that
          db: {users: [{password-file: /etc/x}]}     | db.users: found a list, expected a section
          db: {rules: [{a: b}]}                      | expected a single value
          db: {rules: [md5, trust]}                  | found 'trust', expected no trust
          db: {settings: {work_mem: '${HOME}'}}      | reads no variable
          db: {settings: {work_mem: 'file:/etc/x'}}  | and no file
          db: {settings: {work_mem: "1\\ninclude x"}} | without control characters
          backup: {to: /tmp}                         | backup.to: found a key that
          backup: {options: {cmd: /bin/sh}}          | backup.options.cmd: found a key that
          backup: {secret-options: {a: 'file:/x'}}   | backup.secret-options: found a key that
          cluster-config: /tmp                       | cluster-config: found a key that
          failover: sometimes                        | shared:1: failover: found 'sometimes'
          """)
  void whatIsNotListedOrLeadsToTheNodeIsRefused(String shared, String message) {
    assertThatThrownBy(() -> own("").withShared("shared", shared, OF_ENGINE))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node.yaml", "node.json"})
  void aSplitFileGivesTheSameSettings(String name) {
    String text =
        """
        failover: automatic
        backup: {to: /backups, every: 6h}
        db:
          settings: {work_mem: 010, buffers: '${HOME}', fsync: 'no: "never"'}
          users: {app: {admin: true, password-file: /etc/app}, ops: {admin: true}, plain: {}}
          rules: [md5, trust]
        """;
    SharedKeys.Split parts = KEYS.split(tree("engine: db\n" + text));
    String shared = TreeText.of("", parts.shared());

    assertThat(lines("", shared))
        .containsExactly(
            "+ failover: automatic",
            "+ backup.every: 6h",
            "+ db.settings.work_mem: 010",
            "+ db.users.ops.admin: true",
            "+ db.users.plain");
    Configuration again =
        Configuration.parse(
                name,
                TreeText.of(name, parts.own()),
                ConfigurationScope.of(Map.of("HOME", "/root"), Map.of("db", Db.class)))
            .withShared("shared", shared, OF_ENGINE);
    assertThat(again.cluster()).isEqualTo(own(text).cluster());
    assertThat(again.section("db", Db.class)).isEqualTo(own(text).section("db", Db.class));
    assertThat(KEYS.lookAlikes(parts.own()))
        .contains("db.rules", "db.users.app.password-file")
        .doesNotContain("backup.to", "engine");
  }

  private static List<String> lines(String before, String after) {
    return ConfigChange.between(tree(before), tree(after), KEYS).stream()
        .flatMap(change -> change.lines().stream())
        .toList();
  }

  @Test
  void aDifferenceShowsWhatGoesAndComes() {
    assertThat(lines("db: {rules: [a, b], users: {old: {}}}", "db: {rules: [b, c]} # new"))
        .containsExactly("- db.rules: a", "+ db.rules: c", "- db.users.old");
    assertThat(lines("db: {rules: [a, b]}", "db: {rules: [b, a]}")).hasSize(4);
    assertThat(lines("db: {rules: [a]}", "db:\n  rules:\n  - a")).isEmpty();
    assertThat(
            ConfigChange.between(
                tree("db: {settings: {buffers: 1}}"), tree("db: {settings: {work_mem: 1}}"), KEYS))
        .filteredOn(ConfigChange::needsRestart)
        .extracting(ConfigChange::name)
        .containsExactly("buffers");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cluster-config: relative                              | expected s3://BUCKET/PREFIX
          cluster-config-initial: /etc/a                        | expected cluster-config beside it
          {cluster-config: 's3://abc/db/c', backup: {to: 's3://abc/db'}} | where the nodes may write
          """)
  void aStoreThatCannotWorkIsRefused(String keys, String message) {
    String text = keys.startsWith("{") ? keys.replaceFirst("\\{", "{engine: db, ") : keys;

    assertThatThrownBy(
            () -> Configuration.parse("node.yaml", text, ConfigurationScope.of(Map.of(), Map.of())))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "app.jwt_secret: V",
        "app.api_key: V",
        "secrets.shop: V",
        "app.salt: V",
        "app.url: 'https://me:V@host'",
        "app.link: 'host=a password=V'"
      })
  void aDifferenceHidesSecrets(String setting) {
    String text = "db: {settings: {" + setting + "}}";

    assertThat(lines(text.replace("V", "old"), text.replace("V", "new")))
        .hasSize(2)
        .allMatch(line -> line.endsWith(": (hidden)"));
  }

  @Test
  void aDifferenceShowsWhatOnlySoundsSecret() {
    assertThat(
            lines(
                "",
                "db: {password: 'ssm:/a', rules: ['~token:*'], settings: {password_encryption: md5, tls-key-file: a}}"))
        .hasSize(4)
        .noneMatch(line -> line.contains("hidden"));
  }
}
