package io.ec2cluster.postgres;

import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.demo.DemoEngine;
import io.ec2cluster.internal.demo.DemoNode;
import io.ec2cluster.internal.demo.DemoServers;
import io.ec2cluster.internal.os.packages.PackageCache;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.postgres.internal.server.ImmediateShutdown;
import io.ec2cluster.postgres.internal.server.PostgresPackages;
import io.ec2cluster.postgres.internal.server.ProgramSearch;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The demonstration with three real servers. If this process is root, an unprivileged user runs
 * them.
 */
final class PostgresDemo implements DemoEngine {
  private final Machine machine;

  PostgresDemo(Machine machine) {
    this.machine = machine;
  }

  @Override
  public String id() {
    return PostgresEngine.ID;
  }

  @Override
  public String summary() {
    return "Run a Postgres primary and two replicas on this machine";
  }

  @Override
  public DemoServers prepare(OperationContext context, boolean fetch) throws InterruptedException {
    String user = serverUser();
    ProgramSearch.Found binaries =
        new ProgramSearch(machine, context.commands(), user)
            .find(
                context.settings(PostgresSettings.class).binDirectory(),
                fetch,
                PackageCache.of(PostgresEngine.ID, machine, context, new PostgresPackages()));
    return new PostgresDemoServers(context.commands(), machine, binaries, user);
  }

  @Override
  public void stop(OperationContext context, DemoNode node) throws InterruptedException {
    Path data = PostgresDemoServers.dataDirectory(node);
    new ImmediateShutdown(context, data).stop();
    new ImmediateShutdown(context, Proc.deleted(data)).stop();
  }

  @Override
  public Set<String> companions() {
    return Set.of("pgbouncer", "pgbackrest");
  }

  /** PostgreSQL refuses to run as root. */
  private String serverUser() {
    if (!machine.privileged()) {
      return machine.user();
    }
    return Stream.of("postgres", "nobody")
        .filter(user -> machine.findUser(user).isPresent())
        .findFirst()
        .orElse("nobody");
  }
}
