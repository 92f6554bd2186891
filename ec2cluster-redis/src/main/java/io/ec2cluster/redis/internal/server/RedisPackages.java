package io.ec2cluster.redis.internal.server;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.packages.PackagedSoftware;
import java.nio.file.Path;
import java.util.List;

/** Redis in the distribution's packages. */
public final class RedisPackages implements PackagedSoftware {
  /** The packages' names. Each is also the name of a user, and begins those of the programs. */
  static final ImmutableList<String> NAMES = ImmutableList.of("redis", "valkey", "redis6");

  /** The unprivileged user that a package has created on a machine, else {@code nobody}. */
  public static String user(Machine machine) {
    return NAMES.stream()
        .filter(name -> machine.findUser(name).isPresent())
        .findFirst()
        .orElse("nobody");
  }

  @Override
  public String name() {
    return "Redis or Valkey";
  }

  @Override
  public String searched() {
    return "/usr/bin, /usr/local/bin and the PATH";
  }

  @Override
  public String advice() {
    return "install Redis 6.2 or newer, or Valkey (Debian and Ubuntu: 'apt-get install redis-server';"
        + " Amazon Linux, Fedora and RHEL: 'dnf install valkey'; macOS: 'brew install redis'), or set redis.program"
        + " to the server's program";
  }

  /** The program redis-server is a link to a program in redis-tools. */
  @Override
  public Selection select(Lists lists) {
    return new Selection(List.of("redis-server", "redis-tools"), Path.of("usr", "bin"));
  }

  @Override
  public boolean mayLoad(String library) {
    return library.startsWith("lib") || library.startsWith("lua-");
  }
}
