package io.ec2cluster.internal.demo;

import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.file.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Where a demo is about to create its directory.
 *
 * @param parent an existing directory, without links
 * @param name as long as the name that the demo's directory will have
 */
record DemoPlace(Path parent, String name) {
  /** What {@code cluster-config} accepts, with room for the demo's own folders. */
  private static final Pattern PLAIN = Pattern.compile("[\\w/.=+@-]{1,450}");

  static DemoPlace of(DemoOptions options, String engine) {
    Path parent = options.directory().orElseGet(KeptDemos::place);
    if (!Files.isDirectory(parent) || !Files.isWritable(parent)) {
      throw new UsageException(
          "%s: found %s, expected a directory in which the demo can create its own; create one, or choose another place with --directory"
              .formatted(parent, Files.isDirectory(parent) ? "it read-only" : "no such directory"));
    }
    return new DemoPlace(
        FileAccess.get("resolving", parent, parent::toRealPath),
        options.keep() && options.directory().isEmpty()
            ? String.valueOf(KeptDemos.of(engine).getFileName())
            : KeptDemos.PREFIX + "XXXXXXXX");
  }

  /** A path as long as that of a node's directory. */
  Path nodeDirectory() {
    return parent.resolve(name).resolve("i-demo-1");
  }

  void requirePlainName() {
    if (!PLAIN.matcher(parent.toString()).matches()) {
      throw new UsageException(
          "--keep: found the place '%s', expected a path of at most 450 letters, digits and /_.=+@-; choose another place with --directory"
              .formatted(parent));
    }
  }
}
