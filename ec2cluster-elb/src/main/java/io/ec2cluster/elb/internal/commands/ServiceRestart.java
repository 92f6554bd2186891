package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.elb.internal.service.ServiceManager;
import io.ec2cluster.elb.internal.service.ServingProcesses;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;
import java.util.Set;

/** Restarts the service, and decides what happens to the instance if that fails. */
final class ServiceRestart implements RestartCommand.Work {

  private final ServiceManager manager;
  private final HealthCheck health;
  private final SystemShutdown shutdown;
  private final ProcessNote started;
  private final ReleaseChange release;
  private final RestartCommand.RestartOptions options;
  private Optional<EnvironmentException> failure = Optional.empty();
  private boolean deploying;
  private boolean cutShort;
  private boolean cancelled;

  ServiceRestart(
      ServiceManager manager,
      HealthCheck health,
      SystemShutdown shutdown,
      ProcessNote started,
      RestartCommand.RestartOptions options,
      ReleaseChange release) {
    this.release = release;
    this.manager = manager;
    this.health = health;
    this.shutdown = shutdown;
    this.started = started;
    this.options = options;
  }

  @Override
  public boolean hasFailed() {
    return failure.isPresent();
  }

  /** Whether the release could not be installed, as on a full disk, and so has never run here. */
  boolean hasFailedToDeploy() {
    return hasFailed() && deploying;
  }

  @Override
  public boolean isCancelled() {
    // Final, because the drain may have ended early for it.
    cancelled = cancelled || release.isCancelled();
    return cancelled;
  }

  @Override
  public String name() {
    return (release.deploys() ? "deploy and restart " : "restart ") + options.service();
  }

  @Override
  public String description() {
    return release.description()
        + "Restart %s by %s, and wait until %s"
            .formatted(options.service(), manager.name(), health.description());
  }

  @Override
  public boolean comesBack() {
    return !options.noRegister();
  }

  @Override
  public boolean run(StepContext step) throws InterruptedException {
    try {
      if (!release.mayBeInPlace() || !servesAfterRestart(step)) {
        deploying = release.deploys();
        release.beforeRestart();
        deploying = false;
        restart(options.service(), step);
        release.verify(step);
      }
    } catch (EnvironmentException failed) {
      return handleFailure(failed, step);
    } catch (DeadlineException late) {
      return handleFailure(new EnvironmentException(String.valueOf(late.getMessage()), late), step);
    }
    return !options.noRegister();
  }

  private boolean servesAfterRestart(StepContext step) throws InterruptedException {
    try {
      restart(options.service(), step);
      release.verify(step);
    } catch (EnvironmentException | DeadlineException other) {
      step.progress("the disk has another release: " + other.getMessage());
      return false;
    }
    step.note("the disk has the previous release already, so elb.rollback is not run");
    return true;
  }

  private void restart(String service, StepContext step) throws InterruptedException {
    if (!manager.replacesProcesses(service)) {
      manager.restart(service);
      health.await(step);
      return;
    }
    ServingProcesses before = new ServingProcesses(manager.processes(service));
    manager.restart(service);
    health.await(step);
    Set<Long> managed = manager.processes(service);
    started.write(service, managed);
    before.requireReplaced(managed, step.time());
  }

  /**
   * Records the failure, and returns whether the instance is put back. A shutdown says nothing
   * about the service, so it ends the restart like a signal: the instance is left to the repair at
   * boot.
   */
  private boolean handleFailure(EnvironmentException failed, StepContext step)
      throws InterruptedException {
    failure = Optional.of(failed);
    if (options.noRegister()) {
      return false;
    }
    if (returnsAfterFailure(step)) {
      return true;
    }
    cutShort = shutdown.isUnderWay(manager, options.service());
    if (cutShort) {
      throw new EnvironmentException(
          "the restart was cut short, because this machine is shutting down or %s no longer answers: %s"
              .formatted(manager.name(), failed.getMessage()),
          failed);
    }
    return false;
  }

  private boolean returnsAfterFailure(StepContext step) throws InterruptedException {
    if (options.onFailure().isPresent()) {
      return options.onFailure().get() == RestartCommand.RestartOptions.OnFailure.RE_REGISTER;
    }
    boolean healthy = health.isConfigured() && health.isHealthy();
    if (healthy && !release.mayServe()) {
      step.note("the service reports neither the new release nor the previous one: it stays out");
      return false;
    }
    step.note(
        (deploying ? "elb.deploy" : "the restart")
            + " failed, and the service is "
            + (healthy
                ? "healthy according to its health command: it is put back"
                : "not known to be healthy"));
    return healthy;
  }

  @Override
  public boolean isHealthy() throws InterruptedException {
    return !cutShort
        && manager.isRunning(options.service())
        && (!health.isConfigured() || health.isHealthy())
        && release.mayServe();
  }

  @Override
  public void onKeptOut() {
    if (failure.isPresent()) {
      throw new EnvironmentException(
          "%s. This instance stays out, listed as kept out: fix the service, then run 'ec2cluster elb register'"
              .formatted(failure.get().getMessage()),
          failure.get());
    }
    release.completed();
  }

  @Override
  public void conclude() {
    if (failure.isPresent()) {
      throw new EnvironmentException(
          failure.get().getMessage() + ". This instance is back in its load balancers anyway",
          failure.get());
    }
    release.completed();
  }
}
