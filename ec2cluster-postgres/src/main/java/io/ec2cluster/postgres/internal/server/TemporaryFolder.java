package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Path;

/** A folder of the server's user, with a path that is short enough for a socket. */
public final class TemporaryFolder implements AutoCloseable {
  private final Path path;

  public TemporaryFolder(Server server) {
    this.path = server.files().sibling(Path.of("/tmp/postgres"), "ec2cluster");
    server.files().createDirectory(path);
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() {
    OwnedFiles.deleteTree(path);
  }
}
