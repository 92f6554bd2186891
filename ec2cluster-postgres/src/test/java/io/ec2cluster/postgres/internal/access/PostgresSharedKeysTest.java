package io.ec2cluster.postgres.internal.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Ascii;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.postgres.PostgresSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the cluster's configuration may hold, and what a change of it is said to do. */
class PostgresSharedKeysTest {
  private static PostgresSettings read(String section) {
    return Configuration.parse(
            "node.yaml",
            "engine: postgres",
            ConfigurationScope.of(Map.of(), Map.of("postgres", PostgresSettings.class)))
        .withShared("shared", "postgres: {" + section + "}", PostgresSharedKeys.all())
        .section("postgres", PostgresSettings.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "TimeZone: Europe/Paris",
        "search_path: 'app, public'",
        "ssl_ciphers: HIGH",
        "lc_messages: en_US.UTF-8",
        "work_mem: 1.5 GB",
        "shared_buffers: 25%",
        "log_temp_files: -1",
        "pg_partman_bgw.interval: 3600",
        "cron.timezone: Europe/Paris",
        "citus.enable_fast_path: off",
        "shop.url: 'https://example.com/a'",
        "app.base_path: /api"
      })
  void anOrdinarySettingIsTaken(String setting) {
    assertThat(read("settings: {" + setting + "}").settings())
        .containsOnlyKeys(Ascii.toLowerCase(setting.substring(0, setting.indexOf(':'))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pgaudit.log_directory: audit",
        "PgAudit.Log_Filename: a.log",
        "basic_archive.archive_directory: a",
        "basebackup_to_shell.command: sh",
        "plperl.on_init: print",
        "pgsodium.getkey_script: a",
        "any.target: /tmp/a",
        "any.target: ../a",
        "vacuum_tool.dir: a",
        "Archive_Command: sh",
        "work_mem: 16mb",
        "checkpoint_timeout: 5m",
        "timezone: UTC, TimeZone: UTC"
      })
  void aPathAProgramOrAWrongUnitIsRefused(String setting) {
    assertThatThrownBy(() -> read("settings: {" + setting + "}"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("shared:1: postgres.settings.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          users: {Old: {}} | users: {} | the user 'Old' is locked out
          users: {a: {password: 'ssm:/a'}} | users: {a: {}} | the user 'a' stays valid
          databases: {a: {}} | databases: {} | the database 'a' stays
          databases: {a: {owner: b}} | databases: {a: {owner: c}} | ALTER DATABASE "a" OWNER TO "c"
          databases: {a: {extensions: [b]}} | databases: {a: {}} | the extension 'b' stays
          hba: [host all all all md5] | hba: [] | stay open
          hba: [host all all all md5] | hba: [] | cannot log in again
          settings: {any.workers: 1, app.a: 1} | settings: {} | reads any.workers only at the start
          """)
  void whatStaysIsNamed(String before, String after, String warning) {
    assertThat(RemovedSettingWarnings.of(read(before), read(after)).warnings())
        .singleElement()
        .asString()
        .contains(warning);
    assertThat(RemovedSettingWarnings.of(read(before), read(before)).warnings()).isEmpty();
  }
}
