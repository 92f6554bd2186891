package io.ec2cluster.internal.os.process;

import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Captures one output stream of a program in a file that is unlinked once the program has opened
 * it.
 *
 * <p>A pipe would not work, because a server that the program leaves behind inherits the stream.
 * Reading would then block for as long as the server lives, and after this process has ended, the
 * server's next output would kill it (SIGPIPE). A FileChannel would be closed by an interrupt, so
 * it is not used either. Not thread-safe.
 */
final class OutputFile implements AutoCloseable {
  /** How many bytes of a stream are kept. */
  static final int KEPT = 256 * 1024;

  /**
   * The file is truncated above this size, so that a program with much output does not fill the
   * disk.
   */
  private static final long TOO_LONG = 16L * 1024 * 1024;

  /**
   * How often the end is read again before the file is truncated, if more output arrives meanwhile.
   */
  private static final int MAX_REREADS = 8;

  /** The limit of an output that must not be cut. */
  private static final int LONGEST_WHOLE = 256 * 1024 * 1024;

  /** Used while the temporary folder is full or read-only. */
  private static final Path MEMORY = Path.of("/dev/shm");

  private static final long ROOM = 4L * KEPT;

  private final Path path;
  private final RandomAccessFile contents;
  private byte[] before = new byte[0];

  private OutputFile(Path path, RandomAccessFile contents) {
    this.path = path;
    this.contents = contents;
  }

  /** Creates a file that only this user can read, as createTempFile does. */
  static OutputFile create() {
    return create(Path.of(System.getProperty("java.io.tmpdir", "/tmp")), MEMORY);
  }

  /** On a full disk a program's output would be lost, and nothing would say so. */
  static OutputFile create(Path usual, Path other) {
    List<Path> folders =
        hasRoom(usual) || !hasRoom(other) ? List.of(usual, other) : List.of(other, usual);
    try {
      return createIn(folders.get(0));
    } catch (IOException failure) {
      try {
        return createIn(folders.get(1));
      } catch (IOException again) {
        failure.addSuppressed(again);
        throw new EnvironmentException(
            "cannot make a file for a program's output: "
                + failure
                + "; expected room and write permission in the temporary folder (java.io.tmpdir)",
            failure);
      }
    }
  }

  private static boolean hasRoom(Path folder) {
    return folder.toFile().getUsableSpace() >= ROOM;
  }

  private static OutputFile createIn(Path folder) throws IOException {
    Path path = Files.createTempFile(folder, "ec2cluster-output-", ".tmp");
    return new OutputFile(path, new RandomAccessFile(path.toFile(), "rw"));
  }

  /**
   * The redirection for the program. It must append; otherwise writing would continue at the old
   * position after the file is truncated.
   */
  ProcessBuilder.Redirect redirect() {
    return ProcessBuilder.Redirect.appendTo(path.toFile());
  }

  /** Allows another user to reopen the stream through {@code /dev/stdout}. */
  void giveTo(OsUser account) throws IOException {
    Files.setAttribute(path, "unix:uid", account.uid());
  }

  /** Unlinks the file once the program has opened it, so that a crash leaves nothing behind. */
  void unlink() {
    try {
      Files.deleteIfExists(path);
    } catch (IOException failure) {
      throw unusable(failure);
    }
  }

  /**
   * Truncates the file if it is too long. Output that is written at that very moment is lost. If
   * the program was silent while the end was read, this moment is a single system call. A program
   * that writes without pause loses more, from the middle of its output.
   */
  void trim() {
    try {
      long size = contents.length();
      if (size > TOO_LONG) {
        byte[] kept = tail(size);
        for (int again = 0; again < MAX_REREADS && contents.length() > size; again++) {
          size = contents.length();
          kept = tail(size);
        }
        before = kept;
        contents.setLength(0);
      }
    } catch (IOException failure) {
      throw unusable(failure);
    }
  }

  /** The end of the output, as text. */
  String text() {
    try {
      byte[] tail = tail(contents.length());
      int start = 0;
      // If the text starts in the middle of a character, skip the remaining bytes, which have the
      // form 10xxxxxx (RFC 3629).
      while (start < Math.min(3, tail.length) && (tail[start] & 0xC0) == 0x80) {
        start++;
      }
      return new String(tail, start, tail.length - start, StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw unusable(failure);
    }
  }

  /** Whether {@link #wholeText} would fail, so that the program need not go on. */
  boolean isTooLong() {
    try {
      return contents.length() > LONGEST_WHOLE;
    } catch (IOException failure) {
      throw unusable(failure);
    }
  }

  /** All the output of a file that was never trimmed. */
  String wholeText(String program) {
    if (isTooLong()) {
      throw new EnvironmentException(
          "the answer of %s is too long: expected at most %d MiB"
              .formatted(program, LONGEST_WHOLE >> 20));
    }
    try {
      byte[] all = new byte[(int) contents.length()];
      contents.seek(0);
      contents.readFully(all);
      return new String(all, StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw unusable(failure);
    }
  }

  private static EnvironmentException unusable(IOException failure) {
    return new EnvironmentException(
        "cannot use the file of a program's output in the temporary folder (java.io.tmpdir): "
            + failure,
        failure);
  }

  private byte[] tail(long size) throws IOException {
    int now = (int) Math.min(size, KEPT);
    int old = Math.min(before.length, KEPT - now);
    byte[] tail = new byte[old + now];
    System.arraycopy(before, before.length - old, tail, 0, old);
    contents.seek(size - now);
    int read = Math.max(0, contents.read(tail, old, now));
    return Arrays.copyOf(tail, old + read);
  }

  @Override
  public void close() {
    try (contents) {
      unlink();
    } catch (IOException failure) {
      throw unusable(failure);
    }
  }
}
