package io.ec2cluster.internal.os.host;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A short text about this node in the state directory, which only its writer can read. */
public final class NodeNote {
  private final Path file;
  private final OwnedFiles files;

  /**
   * One of the notes of an operation's node.
   *
   * @param kind the end of the file's name
   */
  public NodeNote(OperationContext context, String kind) {
    this.file = new StateFile(context, kind).path();
    this.files = new OwnedFiles(Optional.empty(), context.random());
  }

  /** The text; empty if there is none that this user may read. */
  public Optional<String> read() {
    return Files.isReadable(file)
        ? Optional.of(OwnedFiles.readVerbatim(file)).filter(text -> !text.isEmpty())
        : Optional.empty();
  }

  /**
   * Replaces the text if it differs.
   *
   * @throws io.ec2cluster.EnvironmentException if the file cannot be written
   */
  public void write(String text) {
    if (read().equals(Optional.of(text))) {
      return;
    }
    FileAccess.run(
        "making the folder of", file, () -> Files.createDirectories(file.resolveSibling("")));
    files.write(file, text);
  }

  /** Removes the note if there is one. */
  public void delete() {
    OwnedFiles.deleteTree(file);
  }
}
