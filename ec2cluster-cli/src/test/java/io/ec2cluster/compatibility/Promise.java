package io.ec2cluster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * What earlier versions offered, as sorted lists of lines: {@code
 * src/test/resources/compatibility/VERSION/LIST}. Each comparison writes the list of this version
 * to {@code target/compatibility}, to be kept when it is released.
 */
public final class Promise {
  private static final Path VERSIONS = Path.of("src/test/resources/compatibility");
  private static final Path NOW = Path.of("target/compatibility");

  private Promise() {}

  /** Fails with the lines that a version had and this one has not. */
  public static void assertKept(String list, SortedSet<String> now) throws IOException {
    Files.createDirectories(NOW);
    Files.write(NOW.resolve(list), now);
    assertThat(versions()).isNotEmpty();
    for (Path version : versions()) {
      List<String> then = Files.readAllLines(version.resolve(list));
      assertThat(then).isNotEmpty();
      assertThat(then.stream().filter(line -> !now.contains(line)))
          .as("%s of %s, promised, and gone", list, version.getFileName())
          .isEmpty();
    }
  }

  private static List<Path> versions() throws IOException {
    try (Stream<Path> folders = Files.list(VERSIONS)) {
      // Of the older ones only the stored data is kept.
      return folders.filter(folder -> Files.exists(folder.resolve("commands"))).sorted().toList();
    }
  }
}
