package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.StepContext;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Snapshots of a real server in a folder. The command line's tests have the whole restore. */
@Tag("ci")
@Timeout(120)
class SnapshotBackupsIT {
  private final RedisTestCluster cluster = new RedisTestCluster();
  private final Node node = cluster.node(11);
  private final Path folder = cluster.folder().resolve("backups");
  private final Backups backups = cluster.backups(node, folder);
  private final StepContext step =
      FakeOperationContext.builder().time(Time.system()).build().progress();

  @BeforeEach
  void makeFolder() throws IOException {
    Files.createDirectory(folder);
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void aDamagedSnapshotIsFoundByItsHashAndWithoutOne() throws Exception {
    cluster.start(node);
    cluster.ask(node, "SET", "key", "value");
    backups.take(step);
    backups.verify(step);
    Path kept = folder.resolve(list().get(0).id());
    byte[] bytes = Files.readAllBytes(kept);
    // The value's last letter, before the end mark and the checksum.
    bytes[bytes.length - 10] = 'x';
    Files.write(kept, bytes);

    assertThatThrownBy(() -> backups.verify(step)).hasMessageContaining("SHA-256");
    Files.delete(Path.of(kept + ".json"));
    assertThatThrownBy(() -> backups.fetch(folder.toString(), Optional.empty(), step))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContainingAll("is damaged", "CRC");

    // The format's version follows the word REDIS.
    bytes[7] = '7';
    Files.write(kept, bytes);
    assertThatThrownBy(() -> backups.verify(step))
        .isNotInstanceOf(Backups.DamageException.class)
        .hasMessageContaining("has a newer format");

    backups.discard();
    assertThat(node.data()).isDirectoryNotContaining("glob:**/temp-*");
  }

  @Test
  void keepsWhatTheSpanNeedsAndWhatIsNotItsOwn() throws Exception {
    cluster.start(node);
    String tooOld = aged(9);
    String needed = aged(8);
    String recent = aged(6);
    Path partial = Files.createFile(folder.resolve("." + recent + ".partial"));
    Path other = Files.createFile(folder.resolve("dump.rdb"));

    backups.take(step);

    assertThat(list().stream().map(Backup::id)).hasSize(3).startsWith(needed, recent);
    assertThat(folder.resolve(tooOld)).doesNotExist();
    assertThat(partial).doesNotExist();
    assertThat(other).exists();
  }

  @Test
  void neitherAnotherClustersRepositoryNorAnUnreadableOneIsEmpty() throws IOException {
    assertThat(list()).isEmpty();
    Files.delete(folder);
    assertThatThrownBy(this::list).hasMessageContaining("is missing");
    Files.createFile(folder);
    assertThatThrownBy(this::list).isInstanceOf(EnvironmentException.class);
    Files.delete(folder);
    Files.createFile(Files.createDirectory(folder).resolve("other-20260101T000000Z.rdb"));

    assertThatThrownBy(() -> backups.take(step))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("the cluster 'other'");
    assertThat(
            Interruptible.ask(
                    () -> cluster.backups(node, folder.resolve("own")).list(folder.toString()))
                .backups())
        .hasSize(1);
  }

  @Test
  void aSaveThatFailsKeepsNothing() throws IOException {
    cluster.start(node);
    // No file can be renamed to a folder's name.
    Files.createDirectory(node.data().resolve("folder"));
    cluster.stop(node);
    Files.writeString(
        node.conf(), "enable-protected-configs yes\n" + Files.readString(node.conf()));
    expect(cluster.init(node), 0);
    cluster.ask(node, "CONFIG", "SET", "dbfilename", "folder");

    assertThatThrownBy(() -> backups.take(step)).hasMessageContaining("has not saved");
    assertThat(list()).isEmpty();
  }

  @Test
  void aSaveThatIsUnderWayIsNotTakenForTheBackup() throws Exception {
    cluster.start(node);
    beginSlowSave(node);
    cluster.ask(node, "SET", "later", "written during the save");

    backups.take(step);

    assertThat(Files.readString(folder.resolve(list().get(0).id()), StandardCharsets.ISO_8859_1))
        .contains("later");
  }

  @Test
  void aHandoverByAStopCommandSucceedsDuringASave() {
    String kill = "kill $(cat " + cluster.server(node, Files::isWritable).layout().pidFile() + ")";
    Node first = cluster.again(node, settings -> settings.stop(List.of("sh", "-c", kill)));
    Node second = cluster.node(12);
    cluster.start(first, second);
    beginSlowSave(first);

    expect(cluster.handover(first, second), 0);
  }

  private void beginSlowSave(Node server) {
    cluster.ask(server, "SET", "key", "value");
    cluster.ask(server, "CONFIG", "SET", "rdb-key-save-delay", "2000000");
    cluster.ask(server, "BGSAVE");
    cluster.ask(server, "CONFIG", "SET", "rdb-key-save-delay", "0");
  }

  private List<Backup> list() {
    return Interruptible.ask(() -> backups.list(folder.toString())).backups();
  }

  private String aged(int days) throws IOException {
    String stamp = Instant.now().minus(Duration.ofDays(days)).toString();
    String name = "maindb-" + stamp.replaceAll("[-:]|\\.\\d+", "") + ".rdb";
    Files.createFile(Files.createDirectories(folder).resolve(name));
    return name;
  }
}
