package io.ec2cluster.redis;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.demo.DemoEngine;
import io.ec2cluster.demo.DemoNode;
import io.ec2cluster.demo.DemoServers;
import io.ec2cluster.host.AptPackages;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.PackageCache;
import io.ec2cluster.internal.shared.Proc;
import io.ec2cluster.redis.internal.server.ProgramSearch;
import io.ec2cluster.redis.internal.server.RedisPackages;
import io.ec2cluster.redis.internal.server.ServerProcesses;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * The demonstration with three real servers. If this process is root, an unprivileged user runs
 * them.
 */
final class RedisDemo implements DemoEngine {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Machine machine;
  private final Map<String, String> environment;

  /**
   * @param environment the environment variables, which may say where caches are
   */
  RedisDemo(Machine machine, Map<String, String> environment) {
    this.machine = machine;
    this.environment = environment;
  }

  @Override
  public String id() {
    return RedisEngine.ID;
  }

  @Override
  public String summary() {
    return "Run a Redis primary and two replicas on this machine";
  }

  @Override
  public DemoServers prepare(OperationContext context, boolean fetch) throws InterruptedException {
    String user = machine.privileged() ? RedisPackages.user(machine) : machine.user();
    AptPackages packages =
        new AptPackages(context.commands(), machine, context.progress(), new RedisPackages());
    ProgramSearch.Found program =
        new ProgramSearch(machine, context.commands(), user)
            .find(
                context.settings(RedisSettings.class).program(),
                fetch,
                PackageCache.of(RedisEngine.ID, machine, environment, packages));
    return new RedisDemoServers(context.commands(), program, user);
  }

  /** Nothing is saved, because the data is removed afterwards. */
  @Override
  public void stop(OperationContext context, DemoNode node) throws InterruptedException {
    Path data = RedisDemoServers.dataDirectory(node);
    kill(context, data);
    kill(context, Proc.deleted(data));
  }

  private static void kill(OperationContext context, Path data) throws InterruptedException {
    ServerProcesses processes =
        new ServerProcesses(
            data, context.settings(RedisSettings.class).program().orElse(Path.of("redis-server")));
    processes.all().stream()
        .flatMap(pid -> ProcessHandle.of(pid).stream())
        .forEach(ProcessHandle::destroyForcibly);
    long end = context.time().nanos() + STOP_TIMEOUT.toNanos();
    while (!processes.all().isEmpty()) {
      if (context.time().nanos() - end >= 0) {
        throw new EnvironmentException(
            ("processes %s of the server of %s are still there after SIGKILL: see what they "
                    + "wait for (ps -o stat,wchan), then stop the demo again")
                .formatted(processes.all(), data));
      }
      context.time().sleep(POLL_INTERVAL);
    }
  }
}
