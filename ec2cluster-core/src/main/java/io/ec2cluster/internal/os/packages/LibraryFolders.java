package io.ec2cluster.internal.os.packages;

import io.ec2cluster.internal.os.file.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the library folders in an unpacked tree. Some packages still put libraries below {@code
 * /lib} (Debian 12: libreadline8). An installed system has merged it with {@code /usr/lib}, an
 * unpacked tree has not.
 */
final class LibraryFolders {
  private LibraryFolders() {}

  /** The existing library folders, relative to the tree. */
  static List<Path> in(Path tree) {
    return Stream.of("usr/lib", "lib")
        .map(tree::resolve)
        .filter(Files::isDirectory)
        .map(LibraryFolders::ofArchitecture)
        .map(tree::relativize)
        .toList();
  }

  /** The value for {@code LD_LIBRARY_PATH}. */
  static String path(Path tree, List<Path> folders) {
    return folders.stream()
        .map(folder -> tree.resolve(folder).toString())
        .collect(Collectors.joining(":"));
  }

  /** The subfolder of the machine's architecture, if the packages have one (multiarch). */
  private static Path ofArchitecture(Path lib) {
    return FileAccess.list(lib, "*-linux-*").stream().findFirst().orElse(lib);
  }
}
