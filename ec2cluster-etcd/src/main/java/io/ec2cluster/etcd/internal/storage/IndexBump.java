package io.ec2cluster.etcd.internal.storage;

import com.google.common.hash.Hashing;
import io.ec2cluster.etcd.internal.util.Protobuf;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Raises the log index of restored data. A client's login token names an index, and etcd waits
 * until it has reached that index before it refuses the token (etcd, auth/simple_token.go:
 * isValidSimpleToken). With a log that begins again at 1, such a client would hang and never log in
 * again.
 *
 * <p>The result looks like a member that has received a snapshot at the new index.
 */
final class IndexBump {
  // Fields of etcd's snap.proto, raft.proto and record.proto.
  private static final int FILE_CHECKSUM = 1;
  private static final int FILE_CONTENT = 2;
  private static final int METADATA = 2;
  private static final int METADATA_MEMBERS = 1;
  private static final int METADATA_INDEX = 2;
  private static final int RECORD_MEMBERS = 3;

  private IndexBump() {}

  static void raise(MemberDatabase restored, long index, OwnedFiles files) throws IOException {
    Path first = snapshotFile(restored, WriteAheadLog.RESTORED);
    Protobuf snapshot = read(first);
    Protobuf metadata = Protobuf.parse(snapshot.bytes(METADATA)).put(METADATA_INDEX, index);
    write(snapshotFile(restored, index), snapshot.put(METADATA, metadata.toBytes()), files);
    OwnedFiles.delete(first);
    restored.setAppliedIndex(index, files);
    Protobuf record =
        new Protobuf()
            .put(WriteAheadLog.SNAPSHOT_INDEX, index)
            .put(WriteAheadLog.SNAPSHOT_TERM, WriteAheadLog.RESTORED)
            .put(RECORD_MEMBERS, metadata.bytes(METADATA_MEMBERS));
    restored
        .log()
        .extend(
            files,
            writer -> {
              writer.accept(WalCodec.SNAPSHOT, record.toBytes());
              return index;
            });
  }

  private static Path snapshotFile(MemberDatabase database, long index) {
    return database
        .file()
        .resolveSibling("%016x-%016x.snap".formatted(WriteAheadLog.RESTORED, index));
  }

  private static Protobuf read(Path file) throws IOException {
    try (InputStream in = OwnedFiles.input(file)) {
      return Protobuf.parse(Protobuf.parse(in.readAllBytes()).bytes(FILE_CONTENT));
    }
  }

  private static void write(Path file, Protobuf snapshot, OwnedFiles files) throws IOException {
    byte[] content = snapshot.toBytes();
    long checksum = Hashing.crc32c().hashBytes(content).padToLong();
    try (FileChannel channel = OwnedFiles.create(file)) {
      Channels.newOutputStream(channel)
          .write(new Protobuf().put(FILE_CHECKSUM, checksum).put(FILE_CONTENT, content).toBytes());
      channel.force(true);
    }
    files.give(file);
  }
}
