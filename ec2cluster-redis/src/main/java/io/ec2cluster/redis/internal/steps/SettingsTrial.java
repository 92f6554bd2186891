package io.ec2cluster.redis.internal.steps;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.redis.internal.server.RemovedSettings;
import io.ec2cluster.redis.internal.server.RuntimeConfig;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.SettingsInUse;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Set;

/** Takes the configuration back if the server refuses it, and notes it if it works. */
public final class SettingsTrial {
  private final Server server;
  private final SettingsInUse inUse;

  public SettingsTrial(Server server) {
    this.server = server;
    this.inUse = server.inUse();
  }

  /** Begins the trial of an {@code init}, unless that follows a crash or a boot. */
  public void beginUnlessEmergency() {
    inUse.use(inUse.isEmergency() ? SettingsInUse.Source.WORKING : SettingsInUse.Source.TRIAL);
  }

  /** If one of these steps fails in a trial, it is repeated with the earlier settings. */
  public List<Step> starting(List<Step> steps) {
    return steps.stream().map(one -> one.withAction(step -> start(one.action(), step))).toList();
  }

  private void start(Action start, StepContext step) throws InterruptedException {
    try {
      start.run(step);
    } catch (EnvironmentException failed) {
      throw inUse.isOnTrial() ? takeBack(start, failed, step) : failed;
    }
    if (!inUse.keepsWorking()) {
      accept();
    }
  }

  private EnvironmentException takeBack(Action start, EnvironmentException failed, StepContext step)
      throws InterruptedException {
    Set<String> names = inUse.untried();
    inUse.use(SettingsInUse.Source.WORKING);
    try {
      inUse.write();
      start.run(step);
    } catch (Ec2ClusterException again) {
      failed.addSuppressed(again);
      return failed;
    }
    return new EnvironmentException(
        "the server did not work with the configuration, and runs again with its earlier %s: correct the configuration, then run this again. %s"
            .formatted(String.join(", ", names), failed.getMessage()),
        failed);
  }

  /** Ends the trial before the steps that prove a role, also if the server has run before. */
  public List<Step> deciding(List<Step> proof) {
    return proof.stream()
        .map(one ->
            one.withAction(step -> {
              decide(step);
              one.action().run(step);
            }))
        .toList();
  }

  private void decide(StepContext step) {
    if (!inUse.keepsWorking()) {
      accept();
      return;
    }
    inUse.confirm();
    if (!inUse.untried().isEmpty()) {
      step.skipped(
          "the server runs with the settings that last worked here, and the configuration has others: 'ec2cluster reload' tries them");
    }
  }

  /** Takes back what the configuration has dropped, and notes that the server works with it. */
  void accept() {
    if (!inUse.hasWrittenConfiguration()) {
      // A handover that is taken back starts the server without.
      return;
    }
    server.use(connection ->
        new RuntimeConfig(connection).apply(new RemovedSettings(server).resets(connection.info())));
    inUse.accept(new Reload(server).state().pending());
  }
}
