package io.ec2cluster.postgres.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileLinksTest {
  @TempDir private Path folder;

  @Test
  void aReplicaLinksTheForksAndSegmentsThatItHasAndNothingOfAnUnloggedTable() throws Exception {
    Path old = files("10", "10.1", "10_vm", "100", "20", "20_fsm", "30_init");
    Path linked = Files.createDirectories(folder.resolve("new/base/5"));
    Files.writeString(linked.resolve("10"), "left by pg_restore");
    Links ofPrimary =
        Links.among(
            Map.of(
                "base/1/10", "base/5/10",
                "base/1/10_fsm", "base/5/10_fsm",
                "base/1/20", "base/5/21",
                "base/1/30", "base/5/30"));

    String script = Links.parse(ofPrimary.text()).script(folder.resolve("old"));
    Process twice =
        new ProcessBuilder("/bin/sh", "-c", script + script).directory(folder.toFile()).start();

    assertThat(twice.waitFor()).isZero();
    assertThat(linked.toFile().list()).containsOnly("10", "10.1", "10_vm", "21", "21_fsm");
    assertThat(Files.isSameFile(linked.resolve("10"), old.resolve("10"))).isTrue();
    assertThat(Files.isSameFile(linked.resolve("21_fsm"), old.resolve("20_fsm"))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"base/1/10", "pg_tblspc/7"})
  void aReplicaThatLacksWhatThePrimaryHasIsRefused(String path) throws IOException {
    files("10_vm", "100");

    assertThatThrownBy(() -> new Links(Map.of(path, path)).script(folder.resolve("old")))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll(path + " is missing", "rejoin --reclone");
  }

  @ParameterizedTest
  @ValueSource(strings = {"base/1/../../x", "base/1/2;id", "/base/1/2", "pg_tblspc/1"})
  void onlyPathsOfTablesReachTheShell(String path) {
    assertThatThrownBy(() -> Links.parse("base/1/2 " + path))
        .isInstanceOf(EnvironmentException.class);
  }

  private Path files(String... names) throws IOException {
    Path database = Files.createDirectories(folder.resolve("old/base/1"));
    for (String name : names) {
      Files.writeString(database.resolve(name), name);
    }
    return database;
  }
}
