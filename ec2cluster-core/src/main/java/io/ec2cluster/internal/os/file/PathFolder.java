package io.ec2cluster.internal.os.file;

import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;

/**
 * A folder that is looked up by its path for each access. Used for users who may not list every
 * folder on the way, and on systems where Java cannot keep a folder open, such as macOS.
 */
final class PathFolder implements SecureDirectoryStream<Path> {
  private final Path path;
  private final Optional<DirectoryStream<Path>> entries;

  /** Creates it without opening the folder for listing, so permission to enter it is enough. */
  PathFolder(Path path) {
    this(path, Optional.empty());
  }

  private PathFolder(Path path, Optional<DirectoryStream<Path>> entries) {
    this.path = path;
    this.entries = entries;
  }

  @Override
  @SuppressWarnings("StreamResourceLeak") // The stream is closed together with the new folder.
  public SecureDirectoryStream<Path> newDirectoryStream(Path name, LinkOption... options)
      throws IOException {
    Path folder = path.resolve(name);
    return new PathFolder(folder, Optional.of(Files.newDirectoryStream(folder)));
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path name, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return Files.newByteChannel(path.resolve(name), options, attributes);
  }

  @Override
  public void deleteFile(Path name) throws IOException {
    Files.delete(path.resolve(name));
  }

  @Override
  public void deleteDirectory(Path name) throws IOException {
    Files.delete(path.resolve(name));
  }

  @Override
  public void move(Path name, SecureDirectoryStream<Path> target, Path newName) throws IOException {
    Files.move(
        path.resolve(name),
        ((PathFolder) target).path.resolve(newName),
        StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(Class<V> type) {
    return Files.getFileAttributeView(path, type);
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path name, Class<V> type, LinkOption... options) {
    return Files.getFileAttributeView(path.resolve(name), type, options);
  }

  @Override
  public Iterator<Path> iterator() {
    return entries.orElseThrow().iterator();
  }

  @Override
  public void close() throws IOException {
    if (entries.isPresent()) {
      entries.get().close();
    }
  }
}
