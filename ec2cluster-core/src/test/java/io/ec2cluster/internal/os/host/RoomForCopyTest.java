package io.ec2cluster.internal.os.host;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoomForCopyTest {
  @Test
  void dataThatDoesNotFitTwiceIsRefused(@TempDir Path data) throws IOException {
    Path table =
        Files.writeString(Files.createDirectory(data.resolve("base")).resolve("1"), "rows");
    OwnedFiles.requireRoomForCopy(List.of(data), "Make room");

    // A hole, which takes no space itself.
    try (RandomAccessFile sparse = new RandomAccessFile(table.toFile(), "rw")) {
      sparse.setLength(Files.getFileStore(data).getTotalSpace() + 1);
    }

    assertThatThrownBy(() -> OwnedFiles.requireRoomForCopy(List.of(data), "Make room"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("no room for a fresh copy beside " + data, "MB free", "Make room");
  }
}
