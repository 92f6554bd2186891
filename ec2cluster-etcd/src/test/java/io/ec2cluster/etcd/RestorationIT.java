package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.snapshot.SnapshotTool;
import io.ec2cluster.etcd.internal.storage.MemberDatabase;
import io.ec2cluster.etcd.internal.storage.Restoration;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** New data from the files of a real etcd. */
@Tag("ci")
@Timeout(300)
class RestorationIT {
  private static final String A = "127.75.0.61";
  private static final String B = "127.75.0.62";
  private static final String C = "127.75.0.63";

  @ParameterizedTest
  @MethodSource("io.ec2cluster.etcd.BuiltEtcd#packagedAndBuilt")
  void whatAFollowerHasOnlyInItsLogIsKeptButNoAlarm(Path binary, @TempDir Path directory)
      throws IOException, InterruptedException {
    try (RealEtcd etcd = new RealEtcd(directory, binary)) {
      etcd.found("lost", A, B);
      String leader = etcd.api(A).status().leads() ? A : B;
      String follower = leader.equals(A) ? B : A;
      MemberDatabase database = MemberDatabase.of(directory.resolve(follower));
      Signals.freeze(etcd.process(follower));
      byte[] beforeTheWrites = Files.readAllBytes(database.file());
      Signals.send("CONT", etcd.process(follower));
      etcd.api(leader).put("deleted", "value");
      etcd.api(leader).put("last", "acknowledged");
      RealEtcd.raiseAlarm(etcd.clientUrl(leader), etcd.api(leader).status().memberId(), "NOSPACE");
      // A follower writes down that an entry is committed only with the next one.
      etcd.api(leader).delete("deleted");
      etcd.kill(follower);
      etcd.kill(leader);
      Files.write(database.file(), beforeTheWrites);

      Path folder = Files.createDirectory(directory.resolve("work"));
      Restoration restoration =
          new Restoration(
              SnapshotTool.find(Optional.empty(), binary, new ProcessCommands(System.getenv())),
              binary,
              new OwnedFiles(Optional.empty(), new Random(1)),
              folder);
      GroupMember node = new GroupMember(C, etcd.peerUrl(C), etcd.clientUrl(C));
      restoration.snapshotOf(database, folder.resolve("snapshot"));
      restoration.restore(
          folder.resolve("snapshot"),
          node,
          FoundingRecord.first(List.of(node), "new"),
          Time.system());
      Files.move(Restoration.dataIn(folder), directory.resolve(C));
      etcd.found("new", C);

      assertThat(etcd.api(C).get("last")).contains("acknowledged");
      assertThat(etcd.api(C).get("deleted")).isEmpty();
      assertThat(etcd.api(C).metrics())
          .containsEntry("etcd_debugging_mvcc_compact_revision", 1e11)
          .containsEntry("etcd_debugging_mvcc_current_revision", 1e11);
      etcd.api(C).put("next", "written");
      etcd.kill(C);
      etcd.found("new", C);
      assertThat(etcd.api(C).get("next")).contains("written");
      assertThat(etcd.api(C).status().raftIndex()).isGreaterThan(100_000_000_000L);
    }
  }
}
