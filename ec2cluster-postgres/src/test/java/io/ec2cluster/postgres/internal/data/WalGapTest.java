package io.ec2cluster.postgres.internal.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.postgres.internal.format.Lsn;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalGapTest {
  private static final String FIRST = "0000000100000000000000FF";

  @Test
  void everySegmentUpToTheLastCopiedOneIsNeeded(@TempDir Path wal) throws IOException {
    assertThat(gapWith(wal, "000000020000000100000001")).contains(FIRST);
    assertThat(gapWith(wal, "0000000200000000000000FF")).contains("000000010000000100000000");
    assertThat(gapWith(wal, "000000020000000100000000")).isEmpty();
    assertThat(gapWith(wal, "000000020000000100000009")).as("recycled for later").isEmpty();
  }

  private static Optional<String> gapWith(Path wal, String name) throws IOException {
    try (RandomAccessFile segment = new RandomAccessFile(wal.resolve(name).toFile(), "rw")) {
      segment.setLength(16 << 20);
    }
    return WalGap.find(wal, FIRST, new Lsn(0x1_0300_0028L));
  }
}
