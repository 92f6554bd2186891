package io.ec2cluster.redis.internal.backup;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.MoreFiles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.snapshots.SnapshotStore;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.Backups.DamageException;
import io.ec2cluster.spi.CommandResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Set;

/**
 * An RDB file of ours beside the server's. The server's user may write in that folder, so links are
 * made as that user. Its name begins like the server's temporary files, which do not count as data.
 */
final class RdbCopy implements AutoCloseable {
  private final Server server;
  private final Path file;
  private final Path checker;

  RdbCopy(Server server, String purpose) {
    this(server, server.layout().directory().resolve("temp-ec2cluster-" + purpose + ".rdb"));
  }

  /** One in another folder. */
  RdbCopy(Server server, Path file) {
    this.server = server;
    this.file = file;
    this.checker =
        file.resolveSibling(MoreFiles.getNameWithoutExtension(file) + "-redis-check-rdb");
  }

  Path file() {
    return file;
  }

  /** Holds on to a file. The server replaces its RDB file by a rename, and never changes it. */
  void link(Path saved) {
    FileAccess.run(
        "linking " + saved + " as",
        file,
        () -> server.files().rights().run("ln", "-T", "--", saved.toString(), file.toString()));
  }

  /** Fetches a snapshot for the server's user, and checks it. */
  void fetch(SnapshotStore store, String name) throws InterruptedException {
    delete();
    String kept = store.fetch(name, file).get("sha256");
    if (kept != null && !kept.equals(sha256())) {
      throw new DamageException(
          name + " is damaged: its SHA-256 is not the one that was kept with it", Set.of(name));
    }
    try (FileChannel channel = OwnedFiles.open(file)) {
      channel.force(true);
      server.files().give(file);
    } catch (IOException failure) {
      throw OwnedFiles.failed("writing", file, failure);
    }
    check(name);
  }

  String sha256() {
    try (HashingInputStream in = new HashingInputStream(Hashing.sha256(), OwnedFiles.input(file))) {
      in.transferTo(OutputStream.nullOutputStream());
      return in.hash().toString();
    } catch (IOException unreadable) {
      throw OwnedFiles.failed("reading", file, unreadable);
    }
  }

  /**
   * Lets the server's own program read every key and the checksum, one key at a time. It does that
   * when its name holds "redis-check-rdb" (server.c of Redis and Valkey, {@code main}). A second
   * server would need the memory of the first again.
   */
  void check(String name) throws InterruptedException {
    try {
      server
          .files()
          .rights()
          .run(
              "ln",
              "-sT",
              "--",
              server.layout().program().toAbsolutePath().toString(),
              checker.toString());
    } catch (IOException failure) {
      throw OwnedFiles.failed("making the link", checker, failure);
    }
    CommandResult result =
        server.run(
            server
                .command(checker.toString(), file.toString())
                .within(server.settings().syncTimeout()));
    OwnedFiles.deleteTree(checker);
    if (result.output().contains("Can't handle RDB format version")) {
      throw new EnvironmentException(
          "%s has a newer format than %s reads: use the version of the server that has written it"
              .formatted(name, server.layout().program()));
    }
    if (result.timedOut()) {
      throw new EnvironmentException(
          "checking %s took longer than redis.sync-timeout. Raise that, and run this again"
              .formatted(name));
    }
    if (!result.succeeded()) {
      throw new DamageException(
          "%s is damaged, or too new for %s: %s"
              .formatted(name, server.layout().program(), result.lastWords(8)),
          Set.of(name));
    }
  }

  /** Deletes it, and what a killed process has left. */
  void delete() {
    OwnedFiles.deleteTree(file);
    OwnedFiles.deleteTree(checker);
  }

  @Override
  public void close() {
    delete();
  }
}
