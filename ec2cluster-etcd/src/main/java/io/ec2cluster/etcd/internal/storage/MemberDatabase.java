package io.ec2cluster.etcd.internal.storage;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.common.io.ByteStreams;
import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.text.JsonTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The database file of a member. It can be restored like a snapshot, but lacks what is only in the
 * log (etcd documentation, "Disaster recovery"). Its buckets and keys are those of etcd,
 * server/storage/schema.
 */
public record MemberDatabase(Path file) {
  private static final String PLACE = "member/snap/db";
  private static final String COMPACTED = "finishedCompactRev";
  private static final String APPLIED = "consistent_index";

  public static MemberDatabase of(Path dataDirectory) {
    return new MemberDatabase(dataDirectory.resolve(PLACE).toAbsolutePath().normalize());
  }

  /** The database at a path, if that is its place in a data directory. */
  public static Optional<MemberDatabase> find(Path path) {
    return Optional.of(path)
        .filter(file -> file.endsWith(PLACE) && Files.exists(file))
        .map(MemberDatabase::new);
  }

  public boolean isMissing() {
    return Files.notExists(file);
  }

  WriteAheadLog log() {
    return new WriteAheadLog(file.resolveSibling("").resolveSibling("wal"));
  }

  /** The last entry of the member's log, whether it knows it to be committed or not. */
  public LogPosition logEnd() {
    return FileAccess.get("reading", log().folder(), () -> log().summary().end());
  }

  /** The members of the cluster, as this one last knew them. */
  public List<ClusterMember> members() {
    try {
      List<ClusterMember> members = new ArrayList<>();
      for (Map.Entry<String, BoltFile.Value> entry : BoltFile.bucket(file, "members").entrySet()) {
        JsonTree json =
            JsonTree.parseObject(
                StandardCharsets.UTF_8.decode(entry.getValue().bytes()).toString());
        members.add(
            new ClusterMember(
                EtcdId.ofHex(entry.getKey()),
                json.text("name"),
                json.at("peerURLs").texts(),
                json.at("clientURLs").texts(),
                json.text("isLearner").equals("true")));
      }
      return members;
    } catch (IOException | NumberFormatException failure) {
      throw new EnvironmentException(
          "the members in %s cannot be read: %s".formatted(file, failure.getMessage()), failure);
    }
  }

  /** Whether etcd has found that this member's data may differ from the others'. */
  public boolean isMarkedCorrupt(EtcdId owner) {
    return FileAccess.get(
        "reading the alarms in",
        file,
        () -> alarms().stream().anyMatch(alarm -> alarm.doubtsDataOf(owner)));
  }

  List<StoredAlarm> alarms() throws IOException {
    List<StoredAlarm> alarms = new ArrayList<>();
    for (String key : BoltFile.bucket(file, "alarm").keySet()) {
      alarms.add(StoredAlarm.parse(key.getBytes(StandardCharsets.ISO_8859_1)));
    }
    return alarms;
  }

  /** The last entry of the log that the database contains. */
  long appliedIndex() throws IOException {
    return number(APPLIED);
  }

  /** Changes a copy, because root must not write into a file that another user could exchange. */
  void setAppliedIndex(long index, OwnedFiles files) throws IOException {
    BoltFile.Value value = BoltFile.bucket(file, "meta").get(APPLIED);
    if (value == null) {
      throw new IOException(file + " has no " + APPLIED);
    }
    Path changed = file.resolveSibling("changed");
    try (FileChannel channel = OwnedFiles.create(changed)) {
      copyTo(Channels.newOutputStream(channel), value.offset(), Longs.toByteArray(index));
      channel.force(true);
    }
    files.give(changed);
    OwnedFiles.delete(file);
    OwnedFiles.rename(changed, file);
  }

  /** Zero if it was never compacted. */
  long compactedRevision() throws IOException {
    return number(COMPACTED);
  }

  private long number(String key) throws IOException {
    BoltFile.Value value = BoltFile.bucket(file, "meta").get(key);
    return value == null ? 0 : value.bytes().order(ByteOrder.BIG_ENDIAN).getLong(0);
  }

  /** A snapshot is the database followed by its SHA-256. */
  public void copyAsSnapshot(Path to) {
    copy(to, 0, new byte[0]);
  }

  /**
   * The same, with another revision as that of the last compaction. etcd goes on from there if no
   * key has a later one (etcd, mvcc/kvstore.go: restore). The value's page has no checksum.
   */
  void copyAsSnapshot(Path to, long compactedRevision) throws IOException {
    BoltFile.Value value = BoltFile.bucket(file, "meta").get(COMPACTED);
    if (value == null) {
      throw new IOException("etcd has not finished a compaction");
    }
    copy(to, value.offset(), Longs.toByteArray(compactedRevision));
  }

  private void copy(Path to, long offset, byte[] replacement) {
    try (OutputStream out = Channels.newOutputStream(OwnedFiles.create(to))) {
      HashingOutputStream hashed = new HashingOutputStream(Hashing.sha256(), out);
      copyTo(hashed, offset, replacement);
      out.write(hashed.hash().asBytes());
    } catch (IOException failure) {
      throw OwnedFiles.failed("copying", file, failure);
    }
  }

  private void copyTo(OutputStream out, long offset, byte[] replacement) throws IOException {
    try (InputStream in = OwnedFiles.input(file)) {
      ByteStreams.limit(in, offset).transferTo(out);
      in.skipNBytes(replacement.length);
      out.write(replacement);
      in.transferTo(out);
    }
  }
}
