package io.ec2cluster.internal.os.state;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A short text about this node in this cluster that survives the process, in a file of the state
 * directory.
 */
public final class StateFile {

  private final Supplier<Path> file;

  /**
   * Creates a note, without writing it.
   *
   * @param kind the extension of the file's name
   */
  public StateFile(OperationContext context, String kind) {
    this(() -> path(context, context.cluster(), kind));
  }

  /** The note about this node in any cluster. */
  public StateFile(OperationContext context, String cluster, String kind) {
    this(() -> path(context, cluster, kind));
  }

  /** A file with another form of name. The path is computed when it is first needed. */
  public StateFile(Supplier<Path> path) {
    this.file = Suppliers.memoize(path::get);
  }

  public Path path() {
    return file.get();
  }

  public Optional<String> find() {
    try {
      return new AtomicFile(file.get()).find();
    } catch (IOException failure) {
      throw failed("read", path(), failure);
    }
  }

  /** Cheaper than {@link #find}, and false if the state directory cannot be read. */
  public boolean exists() {
    return file.get().toFile().exists();
  }

  public void write(String text) {
    try {
      Files.createDirectories(path().resolveSibling(""));
      new AtomicFile(file.get()).write(text, AtomicFile.WORLD_READABLE);
    } catch (IOException failure) {
      throw failed("write", path(), failure);
    }
  }

  /** For a note that must not stop its step, as it would on a full disk. */
  public void writeOrReport(String text, Consumer<String> report) {
    try {
      write(text);
    } catch (EnvironmentException unwritable) {
      report.accept(String.valueOf(unwritable.getMessage()));
    }
  }

  public void delete() {
    try {
      new AtomicFile(file.get()).delete();
    } catch (IOException failure) {
      throw failed("remove", path(), failure);
    }
  }

  /** The exception for a file of the state directory that cannot be used. */
  public static EnvironmentException failed(String what, Path file, IOException failure) {
    return new EnvironmentException(
        ("cannot %s %s: %s. Expected a state directory that this user may write: see the "
                + "setting state-dir")
            .formatted(what, file, failure),
        failure);
  }

  private static Path path(OperationContext context, String cluster, String kind) {
    String instance = context.cloud().metadata().instanceId();
    return context.stateDirectory().resolve(FileNames.ofNode(cluster, instance, kind));
  }
}
