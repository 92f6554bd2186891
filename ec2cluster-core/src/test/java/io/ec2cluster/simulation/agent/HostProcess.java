package io.ec2cluster.simulation.agent;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.http.Endpoints;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.simulation.runtime.Fiber;
import io.ec2cluster.simulation.runtime.SimulatedProcess;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.EngineCatalog;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** A process of ec2cluster on a {@link Host}: the agent, a command, or the boot guard. */
final class HostProcess extends SimulatedProcess implements ProgressListener {
  private static final EngineCatalog ENGINES = EngineCatalog.of(new ModelEngine());

  final Host host;
  final FakeCloud cloud;

  /** Empty unless it listens. */
  Optional<Endpoints> endpoints = Optional.empty();

  private final Fiber main;
  private final Outage connecting;
  private boolean interrupted;
  private boolean verified;
  private OptionalInt exitCode = OptionalInt.empty();

  /** Starts a program, which returns its exit code. */
  HostProcess(Host host, String name, ToIntFunction<Ec2Cluster> program) {
    super(host.cluster.loop, host.id + " " + name, host.files);
    this.host = host;
    this.connecting = new Outage(host.cluster);
    this.cloud = AwsLink.cloudOf(this);
    host.cluster.hosts.forEach(member -> cloud.life(member.id, member.life()));
    this.main = start(() -> run(program));
  }

  static HostProcess calling() {
    return (HostProcess) current();
  }

  private void run(ToIntFunction<Ec2Cluster> program) {
    Cluster cluster = host.cluster;
    Fiber.spend(host.slowDisk.lasts() ? cluster.millis(2000, 4000) : cluster.millis(200, 1500));
    if (cluster.flakiness > 0 && cluster.random.nextBoolean()) {
      connecting.begin(cluster.millis(0, 2000));
    }
    try {
      exitCode = OptionalInt.of(program.applyAsInt(library()));
    } catch (Ec2ClusterException failure) {
      progress("failed", String.valueOf(failure.getMessage()));
    }
    kill();
  }

  private Ec2Cluster library() {
    return Ec2Cluster.builder()
        .catalog(ENGINES)
        .settings(host.cluster.settings)
        .engineSettings(ModelEngine.ID, new NoSettings())
        .cloud(cloud)
        .environment(Map.of())
        .commands(this::systemctl)
        .time(host.cluster.loop)
        .random(host.cluster.random.split())
        .listener(this)
        .build();
  }

  private CommandResult systemctl(Command command) {
    if (!command.toString().contains("is-system-running")) {
      host.cluster.fail("the simulation has no program for " + command);
    }
    return new CommandResult(
        0, false, host.isShuttingDown() ? "stopping" : "running", "", Duration.ZERO);
  }

  /** The agent's loops that only serve clients would cost time, and change nothing here. */
  @Override
  protected boolean runsThread(String name) {
    return Stream.of("overview", "clients", "siblings").noneMatch(name::endsWith);
  }

  boolean is(String program) {
    return toString().equals(host.id + " " + program);
  }

  /** The first requests of a new JVM may take too long. */
  boolean isStillConnecting() {
    return connecting.lasts();
  }

  /** As SIGTERM or Ctrl-C does. The JVM runs its shutdown hooks only once. */
  void interrupt() {
    if (!interrupted) {
      interrupted = true;
      main.interrupt();
    }
  }

  /** Waits for the end. Empty if it was killed, or has thrown. */
  OptionalInt await() {
    Fiber.block(main::isDone, Fiber.FOREVER);
    return exitCode;
  }

  boolean succeeds() {
    return await().equals(OptionalInt.of(0));
  }

  @Override
  public void progress(String step, String message) {
    if (isAlive()) {
      host.cluster.log(this, "  " + message);
      if (message.contains("java.lang.") || message.contains("java.util.")) {
        host.cluster.fail("an internal error: " + message);
      }
    }
  }

  @Override
  public void stepEnded(Report.StepReport step) {
    requireVerification(step);
    if (step.name().equals("tag the instance")) {
      host.tag = cloud.taggedRole().or(() -> host.tag);
    }
    if (step.outcome() != Report.StepOutcome.ALREADY_SO) {
      host.cluster.moment("has ended '" + step.name() + "': " + step.outcome());
    }
  }

  /** The pool check goes by its own probe, so only {@code init} has to verify a replica. */
  private void requireVerification(Report.StepReport step) {
    if (step.outcome() == Report.StepOutcome.DONE) {
      verified |= step.name().equals("verify the server");
      boolean joins = step.name().equals("join the replica pool") && is("init");
      if (!verified && (joins || step.name().equals("publish the primary name"))) {
        host.cluster.fail("clients are sent to a server that is not verified: " + host.server);
      }
    }
  }
}
