package io.ec2cluster.etcd.internal.demo;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.server.EtcdVersion;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.packages.PackageCache;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An etcd that runs here.
 *
 * @param version the version that it reports
 */
record EtcdProgram(Path path, EtcdVersion version) {

  /**
   * Finds a program that is installed or was fetched before. If there is none, a package is
   * fetched.
   *
   * @param fetch whether a fetched package is wanted even if another program is installed
   */
  static EtcdProgram find(OperationContext context, Machine machine, boolean fetch)
      throws InterruptedException {
    return PackageCache.of("etcd", machine, context, new EtcdPackages())
        .find(
            machine.searchPathAnd("/usr/bin", "/usr/local/bin"),
            fetch,
            folder -> usable(context, folder),
            fetched ->
                new EnvironmentException(fetched + " holds no etcd 3.4 or newer that runs here"));
  }

  private static Optional<EtcdProgram> usable(OperationContext context, Path folder)
      throws InterruptedException {
    Path program = folder.resolve("etcd");
    if (!Files.isExecutable(program)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new EtcdProgram(program, EtcdVersion.ofProgram(program, context.commands())));
    } catch (UsageException unusable) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return "etcd " + version + ", " + path;
  }
}
