package io.ec2cluster.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.host.ServerUser;
import io.ec2cluster.internal.os.snapshots.SnapshotStore;
import io.ec2cluster.testing.standin.RootsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UserRightsTest {
  private final Machine machine = Machine.current();
  private final UserRights rights = UserRights.of(machine, "nobody");
  private final Path folder;

  UserRightsTest(@TempDir Path folder) throws IOException {
    this.folder = folder.toRealPath();
  }

  @BeforeEach
  void makeFiles() throws InterruptedException {
    RootsFiles.make(
        folder,
        "nobody",
        """
        chmod 755 .
        mkdir own closed sticky other
        touch open secret shared foreign own/file own/roots closed/open closed/own sticky/roots
        touch moved.ec2cluster-pgpass
        chmod 700 closed; chmod 1777 sticky; chmod 600 secret own/file; chmod 640 shared foreign
        chgrp "$(id -g "$1")" shared
        ln secret own/hard
        mkfifo own/fifo
        for to in open secret other closed closed/own; do ln -s "../$to" "own/to-${to#*/}"; done
        chown -h "$1" own own/file own/fifo own/to-* closed/own moved.*
        chown daemon other
        """);
  }

  @ParameterizedTest
  @CsvSource({
    "own/file, true, true",
    "own/missing, true, true",
    "own/roots, true, true",
    "open, true, false",
    "missing, true, false",
    "shared, true, false",
    "foreign, false, false",
    "secret, false, false",
    "closed/open, false, false",
    "closed/own, false, false",
    "sticky/roots, true, false",
    "own/hard, false, false",
    "own/to-open, true, false",
    "own/to-secret, false, false",
    "own/missing/../../secret, false, false",
    "/proc/self/maps, false, false"
  })
  void aNamedPathIsUsedAsFarAsTheUserCouldUseIt(String name, boolean read, boolean written) {
    assertThat(rights.findReadable(folder.resolve(name)).isPresent()).isEqualTo(read);
    assertThat(rights.findWritable(folder.resolve(name)).isPresent()).isEqualTo(written);
  }

  @Test
  void aUserControlsRootsFileOnlyWhereItCanBeReplaced() {
    assertThat(Stream.of("open", "sticky/roots", "own/roots", "own/to-open"))
        .filteredOn(name -> rights.controls(folder.resolve(name)))
        .containsExactly("own/roots", "own/to-open");
  }

  @ParameterizedTest
  @CsvSource({
    "hard, hard link",
    "fifo, no regular file",
    "to-secret, not that user",
    "to-own, cannot reach"
  })
  void whatStandsInThePlaceOfAFileIsNotRead(String name, String reason) {
    Path own = folder.resolve("own");

    assertThatThrownBy(() -> OwnedFiles.read(own.resolve(name))).hasMessageContaining(reason);
    assertThatThrownBy(() -> SnapshotStore.in(own).fetch(name, own.resolve("copy")))
        .hasMessageContaining(reason);
  }

  @Test
  void aFifoInThePlaceOfAFolderBlocksNobody() {
    assertThatThrownBy(() -> OwnedFiles.deleteTree(folder.resolve("own/fifo/file")))
        .hasMessageContaining("NotDirectory");
  }

  @Test
  void aHardLinkIsNotGivenAway() {
    OwnedFiles files = new OwnedFiles(machine.findUser("nobody"), new Random(1));

    assertThatThrownBy(() -> files.give(folder.resolve("own/hard")))
        .hasMessageContaining("hard link");
  }

  @Test
  void theFactsOfASnapshotAreNotWrittenThroughALink() throws Exception {
    Files.move(folder.resolve("own/to-secret"), folder.resolve("own/new.json"));

    SnapshotStore.in(folder.resolve("own")).keep("new", folder.resolve("open"), Map.of("a", "b"));

    assertThat(folder.resolve("secret")).isEmptyFile();
  }

  @ParameterizedTest
  @ValueSource(strings = {"closed", "sticky", "missing", "other", "."})
  void onlyRootCanChooseADataDirectoryThatIsNotTheUsers(String name) {
    Path data = folder.resolve(name).normalize();

    requireOwn(data, data, "open");
    assertThatThrownBy(() -> requireOwn(data, data, "own/file")).isInstanceOf(UsageException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"own", "own/missing", "moved"})
  void theUserCanChooseItsOwnDataDirectory(String name) {
    requireOwn(folder.resolve(name), folder.resolve(name), "own/file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"closed", "other"})
  void aLinkOfTheUserChoosesNoForeignDataDirectory(String name) {
    assertThatThrownBy(
            () -> requireOwn(folder.resolve("own/to-" + name), folder.resolve(name), "open"))
        .isInstanceOf(UsageException.class);
  }

  private void requireOwn(Path named, Path data, String source) {
    ServerUser user = new ServerUser("redis.user", Optional.empty());
    user.requireOwn(
        machine, user.on(machine, data, "nobody"), named, data, List.of(folder.resolve(source)));
  }
}
