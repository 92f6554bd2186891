package io.ec2cluster.etcd;

import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A version of etcd that no package has, built from its Go modules the first time that it is asked
 * for, and kept below {@code target}.
 *
 * @param etcd the server
 * @param etcdutl the tool that restores snapshots
 */
public record BuiltEtcd(Path etcd, Path etcdutl) {
  public static final String V3_5 = "3.5.35";
  public static final String V3_6 = "3.6.16";
  public static final String V3_7 = "3.7.5";

  /** The servers that no package has. A build takes minutes. */
  public static Stream<Path> built() {
    return Stream.of(V3_5, V3_6).map(version -> version(version).etcd());
  }

  /** The packaged server, and a sample of the built ones too. */
  public static Stream<Path> packagedAndBuilt() {
    List<String> versions = Sample.oneOf(List.of(V3_6, V3_7, V3_5));
    return Stream.concat(
        Stream.of(RealEtcd.packaged()), versions.stream().map(version -> version(version).etcd()));
  }

  public static BuiltEtcd version(String version) {
    Path directory = Path.of("target", "etcd-" + version).toAbsolutePath();
    BuiltEtcd built = new BuiltEtcd(directory.resolve("etcd"), directory.resolve("etcdutl"));
    try {
      Files.createDirectories(directory);
      // One version at a time, so that the next finds most packages compiled.
      try (FileChannel lock =
              FileChannel.open(
                  directory.resolveSibling("etcd.lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          FileLock held = lock.lock()) {
        if (!held.isValid() || !Files.isExecutable(built.etcd())) {
          build(version, directory);
        }
      }
      return built;
    } catch (IOException failure) {
      throw new AssertionError("etcd " + version + " cannot be built", failure);
    }
  }

  private static void build(String version, Path directory) throws IOException {
    Process process =
        new ProcessBuilder("src/test/etcd/build", version, directory.toString())
            .inheritIO()
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (process.waitFor() != 0) {
        throw new AssertionError(
            "etcd "
                + version
                + " cannot be built (see above): it needs Go (apt-get install golang-go) and the Go module proxy");
      }
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", interrupted);
    }
  }
}
