package io.ec2cluster.postgres.internal.data;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The cluster {@code main} that Debian's package makes on every machine, each with its own system
 * identifier. It counts as untouched only if all of this is true: Debian lists it; it is on its
 * first timeline; it is neither a standby nor a backup; it holds no {@link UserObjects}. The files
 * are complete only as of the last checkpoint. So before it is moved it is stopped or recovered,
 * and checked again.
 */
public final class DebianDefaultCluster {
  private final Server server;

  public DebianDefaultCluster(Server server) {
    this.server = server;
  }

  /**
   * Moves the cluster out of the way. No steps if there is no such cluster or the settings do not
   * allow it.
   */
  public List<Step> steps() {
    if (!server.settings().adoptPackageCluster() || server.layout().debian().isEmpty()) {
      return List.of();
    }
    return List.of(
        Step.named("move the package's cluster aside")
            .description(
                "Rename "
                    + server.data().path()
                    + " if it is the untouched cluster that Debian's package made")
            .neededIf(() -> exists())
            .action(this::moveAside));
  }

  private boolean exists() throws InterruptedException {
    return !server.data().isEmpty() && isUntouched(server.data().control());
  }

  private void moveAside(StepContext step) throws InterruptedException {
    if (server.data().isEmpty()) {
      return;
    }
    // A server that turns out to be somebody's is better not stopped.
    if (server.sql().ask("CHECKPOINT;").answer().isPresent() && !exists()) {
      throw inUseRefusal("It runs on as it was");
    }
    server.control().stop(step);
    if (!server.processes().all().isEmpty()) {
      throw new EnvironmentException(
          "the package's server of "
              + server.data().path()
              + " does not stop: stop it, then run init again");
    }
    if (!server.data().control().cleanlyStopped()) {
      Optional<String> damage = CrashRecovery.run(server, step);
      if (damage.isPresent()) {
        throw new EnvironmentException(damage.get());
      }
    }
    if (!exists()) {
      throw inUseRefusal(
          "It is stopped and otherwise as it was; start it again with 'pg_ctlcluster "
              + server.layout().debian().map(c -> c.version() + " " + c.name()).orElse("")
              + " start'");
    }
    Path aside = new StagedDataDirectory(server).moveAside(server.data().path(), "package", step);
    step.note("the package's cluster was moved to " + aside + ": remove it when it is not needed");
  }

  private RefusedException inUseRefusal(String state) {
    return new RefusedException(
        server.data().path()
            + " is not the untouched cluster of Debian's package after all: somebody has made"
            + " objects in it. "
            + state);
  }

  /** After a crash the log may hold more, which only the step that moves it aside finds out. */
  public boolean isUntouched(ControlFile control) {
    DataDirectory data = server.data();
    Path path = data.path();
    return (control.cleanlyStopped()
            || server.settings().adoptPackageCluster()
            || server.processes().postmaster().isPresent())
        && !Files.exists(path.resolve(DataDirectory.ORIGIN))
        && server.layout().debian().isPresent()
        && !server.layout().configIsInData()
        && control.timeline() == 1
        && !data.isRestoredBackup()
        && !Files.exists(path.resolve("standby.signal"))
        && !Files.exists(path.resolve("recovery.conf"))
        && !UserObjects.areIn(path);
  }
}
