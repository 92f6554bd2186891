package io.ec2cluster.internal.os.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkingSettingsTest {
  private static final WorkingSettings.Snapshot SAVED =
      new WorkingSettings.Snapshot(
          ImmutableMap.of("z", "a b\n%&=ü", "huge_pages", "on", "a", ""),
          Map.of("huge_pages", "try"),
          Map.of("hba", "one\ntwo"));

  private final Path folder;
  private final Path file;
  private final Path boot;
  private final WorkingSettings note;

  WorkingSettingsTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.file = folder.resolve("state/node.settings");
    this.boot = Files.writeString(folder.resolve("boot_id"), "first\n");
    this.note = new WorkingSettings(file, new OwnedFiles(Optional.empty(), new Random(1)), boot);
  }

  @Test
  void keepsAnyTextInItsOrderForTheOwnerAlone() throws IOException {
    note.save(SAVED);

    assertThat(note.find()).contains(SAVED);
    assertThat(note.find().orElseThrow().values().keySet()).containsExactly("z", "huge_pages", "a");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void whatWaitsForARestartHasWorkedOnlyAfterIt() {
    assertThat(SAVED.beforeRestart().values()).containsEntry("huge_pages", "try");
    assertThat(SAVED.afterRestart().values()).containsEntry("huge_pages", "on");
  }

  @Test
  void noticesABootUntilItIsSavedAgain() throws IOException {
    assertThat(note.isFromEarlierBoot()).isFalse();
    note.save(SAVED);
    assertThat(note.isFromEarlierBoot()).isFalse();

    Files.writeString(boot, "second\n");

    assertThat(note.isFromEarlierBoot()).isTrue();
    note.save(SAVED);
    assertThat(note.isFromEarlierBoot()).isFalse();
  }

  @Test
  void aNoteThatCannotBeWrittenDoesNotExist() throws IOException {
    Files.writeString(folder.resolve("state"), "no folder");

    note.save(SAVED);

    assertThat(note.find()).isEmpty();
  }

  @Test
  void aDamagedNoteDoesNotExist() throws IOException {
    note.save(SAVED);

    Files.write(file, new byte[] {0, -1, -2, 10, 0});

    assertThat(note.find()).isEmpty();
  }
}
