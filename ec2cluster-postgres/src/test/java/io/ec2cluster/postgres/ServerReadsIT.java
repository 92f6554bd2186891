package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.UserRights;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.server.ConfigFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Settings files of many layouts mean to us what they mean to the server's own program. */
@Tag("ci")
class ServerReadsIT {
  private static final int LAYOUTS = 12;
  private static final List<String> INCLUDES =
      List.of("include = '%s.conf'", "include_if_exists '%s.conf'", "Include_Dir = '%s.d'");
  private static final List<String> FORMS =
      List.of("%s = %s", "%s %s", "  %s='%s'", "%s\t=\t%s # a remark", "%s = '%s'   ");

  private final TestCluster cluster = new TestCluster();
  private final Random random = new Random(20261220);
  private int files;

  @AfterEach
  void removeFiles() {
    cluster.close();
  }

  @Test
  void sameValuesAsTheServersProgram() throws IOException {
    Node node = cluster.node(11);
    Path data = cluster.ownedFolder("settings");
    for (int i = 0; i < LAYOUTS; i++) {
      Path folder = data.resolve("layout" + i);
      Files.createDirectories(folder);
      write(folder.resolve("postgresql.conf"), 0);

      String read = ConfigFiles.userValues(folder, data, UserRights.OWN).get("max_wal_senders");

      assertThat(printedSetting(folder))
          .as(folder.toString())
          .isEqualTo(read == null ? "10" : read);
    }
    assertThat(node.data()).doesNotExist();
  }

  /** The server's program, which only reads the settings and prints one. */
  private String printedSetting(Path folder) {
    var result =
        cluster.program(
            List.of(
                TestCluster.bin("postgres").toString(),
                "-C",
                "max_wal_senders",
                "-D",
                folder.toString()));
    assertThat(result.succeeded()).as(result.errors()).isTrue();
    return result.output().strip();
  }

  private void write(Path file, int depth) throws IOException {
    StringBuilder text = new StringBuilder("# Einträge\n\n");
    for (int line = random.nextInt(4); line >= 0; line--) {
      if (depth < 3 && random.nextBoolean()) {
        String name = "part" + files++;
        text.append(pick(INCLUDES).formatted(name)).append('\n');
        Files.createDirectories(file.resolveSibling(name + ".d"));
        write(file.resolveSibling(name + ".conf"), depth + 1);
        write(file.resolveSibling(name + ".d").resolve("b.conf"), depth + 1);
        write(file.resolveSibling(name + ".d").resolve("a.conf"), depth + 1);
      } else {
        text.append(pick(FORMS).formatted("max_wal_senders", 11 + random.nextInt(80))).append('\n');
      }
    }
    Files.writeString(
        file, random.nextBoolean() ? text.toString().replace("\n", "\r\n") : text.toString());
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
