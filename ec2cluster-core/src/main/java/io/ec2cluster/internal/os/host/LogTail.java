package io.ec2cluster.internal.os.host;

import com.google.common.base.Splitter;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the end of a log file, for messages. */
public final class LogTail {
  private static final int LINES = 12;
  private static final int BYTES = 8192;

  private LogTail() {}

  /** The size of the file; 0 if there is none. */
  public static long size(Path file) {
    return FileAccess.get("looking at", file, () -> Files.exists(file) ? Files.size(file) : 0);
  }

  /**
   * The text after a position, at most the last 8 KiB. Empty if the file cannot be read, or is a
   * link with which the server's user could expose another user's file.
   */
  public static String text(Path file, long from) {
    return text(file, from, BYTES);
  }

  /** Like {@link #text(Path, long)}, with another limit in bytes. */
  public static String text(Path file, long from, int limit) {
    if (!Files.isReadable(file)) {
      return "";
    }
    try (SeekableByteChannel channel = OwnedFiles.open(file)) {
      channel.position(Math.min(channel.size(), Math.max(from, channel.size() - limit)));
      byte[] bytes = Channels.newInputStream(channel).readNBytes(limit);
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (FileSystemException refused) {
      return "";
    } catch (IOException failure) {
      throw OwnedFiles.failed("reading", file, failure);
    }
  }

  /** The last lines of a text, formatted to follow a message; empty if there are none. */
  public static String lastWords(Path file, String text) {
    if (text.isBlank()) {
      return "";
    }
    List<String> lines = Splitter.on('\n').splitToList(text.strip());
    return "\nlast lines of "
        + file
        + ":\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
  }
}
