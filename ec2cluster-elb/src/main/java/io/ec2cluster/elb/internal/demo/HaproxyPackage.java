package io.ec2cluster.elb.internal.demo;

import io.ec2cluster.host.AptPackages;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.PackageCache;
import io.ec2cluster.host.PackagedSoftware;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** HAProxy on this machine, or in the distribution's packages. */
final class HaproxyPackage implements PackagedSoftware {
  private static final String PROGRAM = "haproxy";

  /** The program that is installed, unless {@code fetch} is set; otherwise a fetched one. */
  Path find(
      OperationContext context, Machine machine, Map<String, String> environment, boolean fetch)
      throws InterruptedException {
    PackageCache cache =
        PackageCache.of(
            PROGRAM,
            machine,
            environment,
            new AptPackages(context.commands(), machine, context.progress(), this));
    List<Path> folders = new ArrayList<>();
    if (!fetch) {
      folders.addAll(machine.searchPath());
      folders.add(machine.at("/usr/sbin"));
      folders.add(machine.at("/usr/local/sbin"));
    }
    folders.addAll(cache.folders());
    for (Path folder : folders) {
      if (Files.isExecutable(folder.resolve(PROGRAM))) {
        return folder.resolve(PROGRAM);
      }
    }
    return cache.fetch().resolve(PROGRAM);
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
