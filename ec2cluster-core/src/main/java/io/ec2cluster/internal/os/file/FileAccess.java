package io.ec2cluster.internal.os.file;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;

/** Turns the failure of a file operation into an exception that says what to check. */
public final class FileAccess {
  private FileAccess() {}

  /** A file operation with a result. */
  public interface Read<T> {
    T get() throws IOException;
  }

  /** A file operation without a result. */
  public interface Write {
    void run() throws IOException;
  }

  /** Runs the operation. {@code act} precedes the path in a message, such as "reading". */
  public static <T> T get(String act, Path path, Read<T> operation) {
    try {
      return operation.get();
    } catch (IOException failure) {
      throw failed(act, path, failure);
    }
  }

  public static void run(String act, Path path, Write operation) {
    try {
      operation.run();
    } catch (IOException failure) {
      throw failed(act, path, failure);
    }
  }

  public static UserPrincipal owner(Path path) {
    return get("reading the owner of", path, () -> Files.getOwner(path));
  }

  /** The entries of a folder that match a glob, sorted. The folder must exist. */
  public static List<Path> list(Path folder, String glob) {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, glob)) {
      return ImmutableList.sortedCopyOf(entries);
    } catch (IOException failure) {
      throw failed("listing", folder, failure);
    }
  }

  /** Like {@link #list}, but empty if there is no such folder. */
  public static List<Path> listIfPresent(Path folder, String glob) {
    return Files.isDirectory(folder) ? list(folder, glob) : List.of();
  }

  public static EnvironmentException failed(String act, Path path, IOException failure) {
    return new EnvironmentException(
        "%s %s failed: %s %s. Check the permissions of this process and the space on the disk"
            .formatted(act, path, failure.getClass().getSimpleName(), failure.getMessage()),
        failure);
  }
}
