package io.ec2cluster.internal.commands.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.script.ScriptEngine;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Version 2 of a colleague has followed version 1, which the file is based on. */
class PartialOrStaleFileGuardTest {
  private static final String FIRST = "failover-after: 10s\nfailover-lag: 1MB\n";
  private static final String FETCHED = new VersionLine(1, "maindb").addTo(FIRST);

  private final Path file;
  private final FakeOperationContext context;
  private final SharedConfig config;

  PartialOrStaleFileGuardTest(@TempDir Path folder) {
    Configuration own =
        Configuration.parse(
            "node.yaml",
            "engine: script\ncluster-config: " + folder,
            ConfigurationScope.of(Map.of(), Map.of()));
    this.file = folder.resolve("cluster.yaml");
    this.context =
        FakeOperationContext.builder()
            .cluster("maindb")
            .settings(own.cluster())
            .stateDirectory(folder)
            .build();
    this.config = new SharedConfig(own, new ScriptEngine(), context);
    store(0, FIRST);
  }

  private ConfigVersion store(long previous, String text) {
    return config.store().add(previous, context.time().now(), "ops@laptop", text);
  }

  private void check(ConfigVersion current) {
    new PartialOrStaleFileGuard(file, "maindb").refuseOutdated(config, current);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "failover-after: 10s\nfailover-lag: 2MB",
        "failover-after: 10s",
        FIRST + "# never raise this",
        FIRST + "backup: {keep: 35d}",
        "failover-after: 30s\nfailover-lag: 1MB"
      })
  void whatAColleagueHasChangedRemovedOrAddedIsNotUndone(String second) throws IOException {
    Files.writeString(file, FETCHED.replace("10s", "20s"));

    assertThatThrownBy(() -> check(store(1, second)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("based on version 1, but ops@laptop has applied version 2");
  }

  @Test
  void aFilePassesThatHasTheChangeOrNamesNoVersionOfThisCluster() throws IOException {
    ConfigVersion second = store(1, FIRST.replace("1MB", "2MB"));

    for (String text :
        List.of(
            FETCHED.replace("1MB", "2MB"),
            FIRST,
            FETCHED.replace("maindb", "other"),
            FETCHED.replace("version 1", "version 2"))) {
      Files.writeString(file, text.replace("10s", "20s"));
      check(second);
    }
    Files.writeString(file, FETCHED.replace("version 1", "version 7"));
    assertThatThrownBy(() -> check(second)).hasMessageContaining("based on version 7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileFromWindowsKnowsItsVersionAndGetsTheNext(Charset encoding) throws IOException {
    String saved = "\uFEFF" + (FETCHED + "# größer\n").replace("\n", "\r\n");
    Files.writeString(file, saved, encoding);
    assertThatThrownBy(() -> check(store(1, "failover-after: 10s")))
        .hasMessageContaining("- failover-lag: 1MB");

    new PartialOrStaleFileGuard(file, "maindb").markApplied(10, context.progress());

    assertThat(Files.readString(file, encoding))
        .isEqualTo(saved.replace("version 1", "version 10"));
  }

  @Test
  void aFileThatWasReplacedDuringTheRolloutKeepsItsVersion() throws IOException {
    PartialOrStaleFileGuard applied =
        new PartialOrStaleFileGuard(
            Files.writeString(file, FETCHED.replace("10s", "20s")), "maindb");
    Files.writeString(file, FETCHED);

    applied.markApplied(2, context.progress());

    assertThat(file).hasContent(FETCHED);
  }
}
