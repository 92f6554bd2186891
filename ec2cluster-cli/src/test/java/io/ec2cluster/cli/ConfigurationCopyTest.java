package io.ec2cluster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ConfigurationCopyTest {
  private static final int BAD_USAGE = 2;

  private final Path file;
  private final Path metadata;
  private final String valid;
  private final Map<String, String> inUnit;
  private String said = "";

  ConfigurationCopyTest(@TempDir Path folder) throws IOException {
    this.valid = ScriptNode.CONFIGURATION.formatted(folder);
    this.file = Files.writeString(folder.resolve("config.yaml"), valid);
    this.metadata =
        Files.writeString(
            folder.resolve("i-1.json"),
            "{\"instance-id\": \"i-1\", \"local-ipv4\": \"127.0.0.1\"}");
    this.inUnit =
        Map.of(
            "EC2CLUSTER_PLUGINS",
            "",
            "STATE_DIRECTORY",
            Files.createDirectory(folder.resolve("ec2cluster")) + ":" + folder.resolve("etcd"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"broken: [", "clutser: maindb", "", "cluster: maindb\nengine: script\n"})
  void unitsGoOnWithTheLastValidFile(String invalid) throws IOException {
    assertThat(run(inUnit, "init")).as(said).isZero();
    Files.writeString(file, invalid);

    for (String command : List.of("init", "lease check --start", "init")) {
      assertThat(run(inUnit, command)).as(said).isZero();
      assertThat(said).contains("using the last valid copy of " + file);
    }
  }

  @Test
  void aPersonIsToldThatTheFileIsInvalid() throws IOException {
    assertThat(run(inUnit, "init")).as(said).isZero();
    Files.writeString(file, "broken: [");

    assertThat(run(Map.of("EC2CLUSTER_PLUGINS", ""), "init")).isEqualTo(BAD_USAGE);
    for (String command : List.of("reload", "config check", "status", "init --dry-run")) {
      assertThat(run(inUnit, command)).as(command).isEqualTo(BAD_USAGE);
    }
  }

  @Test
  void theCopyFollowsEachValidFile() throws IOException {
    assertThat(run(inUnit, "init")).as(said).isZero();
    Files.writeString(file, valid.replace("maindb", "otherdb"));
    assertThat(run(inUnit, "init")).as(said).isZero();
    Files.writeString(file, "broken: [");

    assertThat(run(inUnit, "init")).as(said).isZero();
    assertThat(said).contains("otherdb").doesNotContain("maindb");
  }

  @Test
  void aFileThatWasNeverValidOrIsDeletedStopsAUnit() throws IOException {
    Files.writeString(file, "broken: [");
    assertThat(run(inUnit, "init")).isEqualTo(BAD_USAGE);

    Files.writeString(file, valid);
    assertThat(run(inUnit, "init")).as(said).isZero();
    Files.delete(file);
    assertThat(run(inUnit, "init")).isEqualTo(BAD_USAGE);
  }

  private int run(Map<String, String> environment, String command) {
    List<String> words =
        new ArrayList<>(List.of("--config", file.toString(), "--metadata", metadata.toString()));
    words.addAll(List.of(command.split(" ", -1)));
    Console console = Console.toFile(Main.core(words, environment));
    int code = console.run(words.toArray(String[]::new));
    said = console.out() + console.err();
    return code;
  }
}
