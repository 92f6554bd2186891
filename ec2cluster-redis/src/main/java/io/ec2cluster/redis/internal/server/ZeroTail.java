package io.ec2cluster.redis.internal.server;

import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;

/**
 * Zeros at the end of an append-only file, where a loss of power has kept the file's new size but
 * not its content. The server loads a file whose last command is cut off, but not one that ends
 * like this (aof.c, {@code loadSingleAppendOnlyFile}). A whole command ends with a line feed, so
 * removing them loses nothing.
 */
final class ZeroTail {
  /** Only such a file holds nothing but commands: an RDB file may end with zeros. */
  private static final String INCREMENTAL = ".incr.aof";

  private static final int BLOCK = 64 * 1024;

  private ZeroTail() {}

  /** Cuts them off the last file of a stopped server, and returns how many there were. */
  static long remove(PersistenceFiles persistence) {
    List<Path> files = persistence.loadsSnapshot() ? List.of() : persistence.appendOnlyFiles();
    if (files.isEmpty()) {
      return 0;
    }
    Path last = files.get(files.size() - 1);
    if (!last.toString().endsWith(INCREMENTAL)
        || !Files.isRegularFile(last, LinkOption.NOFOLLOW_LINKS)) {
      return 0;
    }
    try (FileChannel file = OwnedFiles.open(last)) {
      long end = endOfData(file);
      long zeros = file.size() - end;
      if (zeros > 0) {
        // The time says how recent the data is.
        FileTime written = Files.getLastModifiedTime(last);
        persistence
            .rights()
            .run("truncate", "-c", "-s", String.valueOf(end), "--", last.toString());
        persistence
            .rights()
            .run("touch", "-c", "-m", "-d", written.toString(), "--", last.toString());
      }
      return zeros;
    } catch (IOException failure) {
      throw OwnedFiles.failed("checking the end of", last, failure);
    }
  }

  private static long endOfData(FileChannel file) throws IOException {
    for (long end = file.size(); end > 0; end -= BLOCK) {
      long start = Math.max(0, end - BLOCK);
      ByteBuffer block = ByteBuffer.allocate((int) (end - start));
      if (file.read(block, start) < block.capacity()) {
        throw new IOException("it has shrunk while it was read");
      }
      for (int at = block.capacity(); at > 0; at--) {
        if (block.get(at - 1) != 0) {
          return start + at;
        }
      }
    }
    return 0;
  }
}
