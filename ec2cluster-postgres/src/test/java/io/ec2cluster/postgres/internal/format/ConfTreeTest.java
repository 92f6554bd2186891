package io.ec2cluster.postgres.internal.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.UserRights;
import io.ec2cluster.postgres.internal.server.ConfigFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings files that include others, as people and packages lay them out. */
class ConfTreeTest {
  private final Path folder;

  ConfTreeTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void includesAreReadWhereTheyStandAndTheLastValueIsTheLast() throws IOException {
    write("more/b.conf", "port = 2\ninclude 'deeper/c.conf'\n");
    write("more/a.conf", "port = 1\n");
    write("more/.hidden.conf", "port = 9\n");
    write("more/note.txt", "port = 9\n");
    write("more/deeper/c.conf", "Port 3\n");
    write("postgresql.conf", "port = 0\nInclude_Dir = 'more'\ninclude_if_exists 'no.conf'\n");

    ConfTree tree = ConfTree.read(folder.resolve("postgresql.conf"));

    assertThat(tree.settings())
        .extracting(ConfTree.Found::value)
        .containsExactlyElementsOf(List.of("0", "1", "2", "3"));
    assertThat(tree.settings().get(3).file()).isEqualTo(folder.resolve("more/deeper/c.conf"));
    assertThat(tree.files()).contains(folder.resolve("no.conf"));
  }

  @Test
  void fileThatIncludesItselfEnds() throws IOException {
    write("postgresql.conf", "port = 5\ninclude 'postgresql.conf'\n");

    assertThat(ConfTree.read(folder.resolve("postgresql.conf")).settings()).isNotEmpty();
  }

  @Test
  void filesOfWindowsAndOfOldEditorsMeanTheSame() throws IOException {
    String text = "# Anschlüsse\nport = 5433\t# (change requires restart)\nwal_level = logical\n";
    for (byte[] saved :
        List.of(
            text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
            ("\uFEFF" + text).getBytes(StandardCharsets.UTF_8),
            text.getBytes(StandardCharsets.ISO_8859_1))) {
      Files.write(folder.resolve("postgresql.conf"), saved);

      assertThat(ConfigFiles.userValues(folder, folder, UserRights.OWN))
          .containsEntry("port", "5433")
          .containsEntry("wal_level", "logical");
    }
  }

  private void write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }
}
