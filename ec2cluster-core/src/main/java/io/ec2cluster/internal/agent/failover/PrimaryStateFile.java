package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.json.JsonRecordReader;
import io.ec2cluster.internal.os.json.JsonText;
import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.PrimaryState;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets the next agent keep the primary going while the table is out of reach. The file lies beside
 * the write lease, and counts only while the write lease lasts. For use by one thread.
 */
final class PrimaryStateFile {
  private static final RecordKey KEY = RecordKey.of("failover");

  /** The file is private, because candidates recognise the primary by the nonces. */
  private static final Set<PosixFilePermission> MODE = PosixFilePermissions.fromString("rw-------");

  private final AtomicFile file;
  private Optional<Content> written = Optional.empty();

  /**
   * What the file holds.
   *
   * @param nonces of the last heartbeats
   * @param members where the candidates are
   * @param told empty in the file of an earlier version
   */
  record Content(
      RoleRecord record,
      StoredRecord lease,
      Set<PrimaryState.Electorate> electorates,
      List<String> nonces,
      List<Member> members,
      Optional<PrimaryState.Told> told) {
    static Content of(PrimaryState.Saved state, List<String> nonces, List<Member> members) {
      return new Content(
          state.record(),
          state.heartbeat().stored(KEY),
          state.electorates(),
          nonces,
          members,
          Optional.of(state.told()));
    }

    PrimaryState.Saved state() {
      return new PrimaryState.Saved(
          record, Heartbeat.of(lease), electorates, told.orElse(PrimaryState.Told.NOTHING));
    }
  }

  PrimaryStateFile(Path path) {
    this.file = new AtomicFile(path);
  }

  /** The saved state; empty if missing or unreadable. The agent then needs the table. */
  Optional<Content> read() {
    try {
      return file.find().map(text -> JsonRecordReader.read(JsonTree.parse(text), Content.class));
    } catch (IOException | UsageException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  /** Saves the state. If that fails, deletes the file: an outdated one may lack a candidate. */
  void write(Content content) {
    if (written.equals(Optional.of(content)) && Files.exists(file.path())) {
      return;
    }
    written = Optional.empty();
    try {
      file.write(JsonText.of(content), MODE);
      written = Optional.of(content);
    } catch (IOException noRoom) {
      delete();
    }
  }

  void delete() {
    try {
      if (Files.exists(file.path())) {
        file.delete();
      }
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot delete the outdated %s: %s".formatted(file.path(), failure), failure);
    }
  }
}
