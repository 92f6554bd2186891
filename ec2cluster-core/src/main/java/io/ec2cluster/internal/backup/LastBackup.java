package io.ec2cluster.internal.backup;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lets the backups hold all of a cluster that is about to be shut down. */
public final class LastBackup {
  private static final Duration PATIENCE = Duration.ofDays(1);
  private static final String AGAIN =
      ". This node keeps the data. For a last backup, run 'ec2cluster init' here, and then 'ec2cluster leave --last' again";

  private final BackupRepository repository;

  public LastBackup(BackupRepository repository) {
    this.repository = repository;
  }

  /**
   * The steps before the primary stops. An engine with a log archives the rest of it as it stops,
   * and needs a backup only if that log would not lead to the latest state.
   */
  public List<Step> steps(boolean running) {
    List<Step> holding = repository.backups().holdWrites();
    Step.Builder backup =
        Step.named("take a last backup")
            .description("Let " + repository.to() + " hold the latest state");
    if (!running) {
      return holding.isEmpty()
          ? List.of()
          : List.of(
              backup.action(step ->
                  step.notDone(
                      "the server has stopped already, so the backups may lack its last writes"
                          + AGAIN)));
    }
    List<Step> steps = new ArrayList<>(holding);
    steps.add(backup.action(step -> take(!holding.isEmpty(), step)));
    return steps;
  }

  private void take(boolean always, StepContext step) throws InterruptedException {
    try {
      NodeLock lock = repository.awaitLock(Optional.of(BackupRepository.LOCK), PATIENCE, step);
      try (lock) {
        Inventory inventory = repository.list();
        if (always || !inventory.coverage().latest()) {
          repository.take(false, Optional.empty(), Optional.of(inventory), step);
        } else {
          BackedUpConfig.update(repository, inventory);
        }
      }
    } catch (EnvironmentException | RefusedException | DeadlineException failed) {
      step.notDone("the backups may lack the latest state: " + failed.getMessage() + AGAIN);
    }
  }
}
