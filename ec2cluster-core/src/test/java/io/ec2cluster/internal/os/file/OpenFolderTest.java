package io.ec2cluster.internal.os.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links that take the place of a folder or a file after it was checked. */
class OpenFolderTest {
  private static final Path NAME = Path.of("conf");

  private final Path own;
  private final Path foreign;

  OpenFolderTest(@TempDir Path folder) throws IOException {
    this.own = Files.createDirectory(folder.toRealPath().resolve("own"));
    this.foreign = Files.createDirectory(folder.toRealPath().resolve("foreign"));
    Files.writeString(own.resolve(NAME), "own");
    Files.writeString(foreign.resolve(NAME), "foreign");
  }

  @Test
  void whatRootHoldsStaysTheFolderThatItWas() throws Exception {
    assumeTrue(Files.isWritable(Path.of("/etc")), "needs root");
    try (OpenFolder held = OpenFolder.of(own.resolve(NAME))) {
      Path moved = Files.move(own, own.resolveSibling("moved"));
      Files.createSymbolicLink(own, foreign);

      assertThat(held.bytes(NAME)).asString(StandardCharsets.UTF_8).isEqualTo("own");
      held.replace(NAME, Path.of("new"), new byte[] {'x'}, view -> {});
      held.deleteTree(NAME);
      held.replace(NAME, Path.of("new"), new byte[] {'y'}, view -> {});
      held.sync();

      assertThat(moved)
          .isDirectoryContaining("glob:**/conf")
          .isDirectoryNotContaining("glob:**/new");
      assertThat(moved.resolve(NAME)).hasContent("y");
      assertThat(foreign.resolve(NAME)).hasContent("foreign");
    }
  }

  @Test
  void aLinkAtTheNameItselfIsNotOpened() throws Exception {
    try (OpenFolder held = OpenFolder.of(own.resolve(NAME))) {
      Files.delete(own.resolve(NAME));
      Files.createSymbolicLink(own.resolve(NAME), foreign.resolve(NAME));

      assertThatThrownBy(() -> held.bytes(NAME)).isInstanceOf(IOException.class);
      held.replace(NAME, Path.of("new"), new byte[] {'x'}, view -> {});

      assertThat(foreign.resolve(NAME)).hasContent("foreign");
    }
  }

  @Test
  void aTreeIsRemovedWithoutWhatItsLinksLeadTo() throws Exception {
    Files.createSymbolicLink(own.resolve("link"), foreign);
    Files.createDirectories(own.resolve("a/b"));

    try (OpenFolder held = OpenFolder.of(own)) {
      held.deleteTree(own.getFileName());
    }

    assertThat(own).doesNotExist();
    assertThat(foreign.resolve(NAME)).hasContent("foreign");
  }

  @Test
  void anInterruptedThreadReadsAndWritesAndStaysInterrupted() throws Exception {
    Thread.currentThread().interrupt();
    try {
      AtomicFile file = new AtomicFile(own.resolve(NAME));
      file.write("x", PosixFilePermissions.fromString("rw-r--r--"));

      assertThat(file.find()).contains("x");
      assertThat(Thread.currentThread().isInterrupted()).isTrue();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }
}
