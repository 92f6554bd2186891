package io.ec2cluster.etcd.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.internal.os.fake.FakeTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where data goes that is put aside, or restored. */
class EtcdDirectoryTest {
  private final Path directory;
  private final FakeTime time = new FakeTime();

  EtcdDirectoryTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private static void fill(Path data, String content) throws IOException {
    for (String part : List.of("snap", "wal")) {
      Files.createDirectories(data.resolve("member").resolve(part));
      Files.writeString(data.resolve("member").resolve(part).resolve("file"), content);
    }
  }

  private static String read(Path data) throws IOException {
    return Files.readString(data.resolve("member/snap/file"))
        + Files.readString(data.resolve("member/wal/file"));
  }

  private static Path aside(Path folder, String beginning) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(entry -> entry.getFileName().toString().startsWith(beginning))
          .findFirst()
          .orElseThrow();
    }
  }

  private EtcdDirectory restored(Path data) throws IOException {
    EtcdDirectory etcd = new EtcdDirectory(data, time);
    Path made = etcd.stagingFolder().resolve("data");
    fill(made, "new");
    etcd.replaceBy(made);
    return etcd;
  }

  @Test
  void aPlainDirectoryIsRenamed() throws IOException {
    Path data = directory.resolve("data");
    fill(data, "old");

    restored(data);

    assertThat(read(data)).isEqualTo("newnew");
    assertThat(read(aside(directory, "data.aside-"))).isEqualTo("oldold");
  }

  @Test
  void whereNothingIsTheFoldersAreMade() throws IOException {
    Path data = directory.resolve("new/folder/data");

    restored(data);

    assertThat(read(data)).isEqualTo("newnew");
    assertThat(data.resolveSibling("")).isDirectoryNotContaining("glob:**aside*");
  }

  @Test
  void aLinkStaysAndTheDataStaysOnItsDisk() throws IOException, InterruptedException {
    Path disk = Files.createDirectories(directory.resolve("disk/etcd"));
    Path data = Files.createSymbolicLink(directory.resolve("data"), disk);
    fill(disk, "old");

    EtcdDirectory etcd = restored(data);
    time.sleep(Duration.ofSeconds(1));

    assertThat(data).isSymbolicLink();
    assertThat(read(disk)).isEqualTo("newnew");
    assertThat(read(aside(disk, "aside-"))).isEqualTo("oldold");
    etcd.moveAside();
    assertThat(etcd.identity()).isEmpty();
    assertThat(disk.resolve("member")).doesNotExist();
  }

  @Test
  void soDoesALinkWithinTheDirectory() throws IOException {
    Path disk = Files.createDirectories(directory.resolve("disk"));
    Path data = Files.createDirectories(directory.resolve("data"));
    Files.createSymbolicLink(data.resolve("member"), disk);
    fill(data, "old");

    restored(data);

    assertThat(data.resolve("member")).isSymbolicLink();
    assertThat(Files.readString(disk.resolve("wal/file"))).isEqualTo("new");
    assertThat(Files.readString(aside(disk, "aside-").resolve("wal/file"))).isEqualTo("old");
  }

  @Test
  void mountPointsAreKnown() throws IOException {
    assertThat(MountPointCheck.is(Path.of("/proc"))).isTrue();
    assertThat(MountPointCheck.is(directory)).isFalse();
    assertThat(MountPointCheck.is(directory.resolve("absent"))).isFalse();
  }

  @Test
  void aLogWithoutABeginningIsDamagedAndNotAbsent() throws IOException {
    Path logs = Files.createDirectories(directory.resolve("data/member/wal"));
    Files.write(logs.resolve("0000000000000000-0000000000000000.wal"), new byte[4096]);

    assertThatThrownBy(
            () -> new EtcdDirectory(directory.resolve("data"), new FakeTime()).identity())
        .isInstanceOf(DamagedDataException.class);
  }
}
