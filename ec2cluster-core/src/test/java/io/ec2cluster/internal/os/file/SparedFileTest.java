package io.ec2cluster.internal.os.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SparedFileTest {
  private static final Set<PosixFilePermission> MODE = PosixFilePermissions.fromString("rw-r--r--");

  private final Path path;
  private final SparedFile file;

  SparedFileTest(@TempDir Path folder) {
    this.path = folder.resolve("lease");
    this.file = new SparedFile(path);
  }

  @Test
  void withoutRoomItIsReplacedAgainAndAgainAndNeverWrittenOver() throws IOException {
    file.write("a long first text\n", MODE);
    refuseNewFiles();

    for (String text : List.of("short\n", "longer again\n", "x\n")) {
      Object before = Files.getAttribute(path, "unix:ino");
      file.write(text, MODE);

      assertThat(Files.readString(path)).isEqualTo(text);
      assertThat(Files.getAttribute(path, "unix:ino")).isNotEqualTo(before);
    }
  }

  @Test
  void theFirstWriteNeedsRoom() throws IOException {
    refuseNewFiles();

    assertThatIOException().isThrownBy(() -> file.write("text\n", MODE));
  }

  private void refuseNewFiles() throws IOException {
    Files.createDirectories(path.resolveSibling(".lease.new").resolve("in the way"));
  }
}
