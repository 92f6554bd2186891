package io.ec2cluster.elb.internal.demo;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.packages.PackageCache;
import io.ec2cluster.internal.os.packages.PackagedSoftware;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** HAProxy on this machine, or in the distribution's packages. */
final class HaproxyPackage implements PackagedSoftware {
  private static final String PROGRAM = "haproxy";

  /** The program that is installed, unless {@code fetch} is set; otherwise a fetched one. */
  Path find(OperationContext context, Machine machine, boolean fetch) throws InterruptedException {
    return PackageCache.of(PROGRAM, machine, context, this)
        .find(
            machine.searchPathAnd("/usr/sbin", "/usr/local/sbin"),
            fetch,
            folder -> Optional.of(folder.resolve(PROGRAM)).filter(Files::isExecutable),
            fetched -> new EnvironmentException(fetched + " holds no haproxy"));
  }

  @Override
  public String name() {
    return "HAProxy";
  }

  @Override
  public String searched() {
    return "/usr/sbin, /usr/local/sbin and the PATH";
  }

  @Override
  public String advice() {
    return "install HAProxy 2.0 or newer (Debian and Ubuntu: 'apt-get install haproxy'; Amazon Linux and Fedora: 'dnf install haproxy')";
  }

  @Override
  public Selection select(Lists lists) {
    return new Selection(List.of(PROGRAM), Path.of("usr", "sbin"));
  }
}
