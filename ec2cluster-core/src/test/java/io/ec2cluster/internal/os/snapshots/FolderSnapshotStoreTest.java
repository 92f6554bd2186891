package io.ec2cluster.internal.os.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FolderSnapshotStoreTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "etcd/daily"})
  void aLinkToAMissingVolumeFailsUntilItIsBack(String below, @TempDir Path folder)
      throws IOException {
    Path snapshot = Files.writeString(folder.resolve("snapshot"), "data");
    Path volume = folder.resolve("volume");
    Path link = Files.createSymbolicLink(folder.resolve("backups"), volume);
    FolderSnapshotStore store = new FolderSnapshotStore(link.resolve(below));

    assertThatThrownBy(() -> store.keep("first", snapshot, Map.of()))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining(volume + ", which does not exist");
    assertThat(volume).doesNotExist();

    Files.createDirectory(volume);
    store.keep("first", snapshot, Map.of());
    assertThat(volume.resolve(below).resolve("first")).hasContent("data");
  }
}
