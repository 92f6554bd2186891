package io.ec2cluster.etcd.internal.commands;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The database file of a stopped member. It can be restored like a snapshot, but lacks what is only
 * in the log (etcd documentation, "Disaster recovery").
 */
record MemberDatabase(Path file) {
  static MemberDatabase of(EtcdDirectory data) {
    return new MemberDatabase(data.path().resolve("member/snap/db").toAbsolutePath().normalize());
  }

  boolean isMissing() {
    return Files.notExists(file);
  }

  /** A snapshot is the database followed by its SHA-256. */
  void copyAsSnapshot(Path to) {
    try (HashingInputStream in = new HashingInputStream(Hashing.sha256(), OwnedFiles.input(file));
        OutputStream out = Channels.newOutputStream(OwnedFiles.create(to))) {
      in.transferTo(out);
      out.write(in.hash().asBytes());
    } catch (IOException failure) {
      throw OwnedFiles.failed("copying", file, failure);
    }
  }
}
