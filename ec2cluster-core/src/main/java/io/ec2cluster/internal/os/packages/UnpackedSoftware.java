package io.ec2cluster.internal.os.packages;

import java.nio.file.Path;
import java.util.List;

/**
 * Unpacked software with its libraries.
 *
 * @param name package, version and architecture
 * @param tree the root of the unpacked file tree
 * @param programs the programs, relative to the tree
 * @param libraries the folders of their libraries, relative to the tree
 */
public record UnpackedSoftware(String name, Path tree, List<Path> programs, List<Path> libraries) {
  /** Copies the lists. */
  public UnpackedSoftware {
    programs = List.copyOf(programs);
    libraries = List.copyOf(libraries);
  }
}
