package io.ec2cluster.redis.internal.steps;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.redis.internal.format.ReplicationHistory;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.replication.DataOnDisk;
import io.ec2cluster.redis.internal.replication.DivergenceCheck;
import io.ec2cluster.redis.internal.replication.PrimaryLink;
import io.ec2cluster.redis.internal.server.MoveAside;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Makes a former primary follow the new one. If the new primary is proven to have all its data, the
 * data stays as it is. Otherwise, if a fresh copy is allowed, the files are moved aside. Nothing is
 * started here.
 */
public final class Rejoin {
  private final Server server;
  private final Supplier<Assignment> assignment;
  private final Rejoining how;
  private final Runnable nothingLost;

  /**
   * Creates it.
   *
   * @param nothingLost is run if that is proven. What a crashed server had in memory is not known
   */
  public Rejoin(
      Server server, Supplier<Assignment> assignment, Rejoining how, Runnable nothingLost) {
    this.nothingLost = nothingLost;
    this.server = server;
    this.assignment = assignment;
    this.how = how;
  }

  public List<Step> steps() {
    return List.of(
        Step.named("make the data follow the primary")
            .description(
                "Leave the data of "
                    + server.layout().directory()
                    + " as it is if the primary is proven to have all of it"
                    + (how.reclone()
                        ? "; else "
                            + "move it aside for a fresh copy"
                            + (how.discard() ? ", and delete it when that is there" : "")
                        : ""))
            .action(this::makeFollow),
        new SettingsSteps(server, Role.REPLICA, assignment).step());
  }

  private void makeFollow(StepContext step) throws InterruptedException {
    if (server.isRunning() && server.demotion().finalPosition().isEmpty()) {
      throw new EnvironmentException(
          "a server still works in "
              + server.layout().directory()
              + ", whose data is to be changed: stop it, then run this again");
    }
    ServerInfo info = new PrimaryLink(server, assignment.get().primary()).require(step);
    ReplicationHistory primary = ReplicationHistory.of(info);
    if (!server.isRunning() && server.persistence().isEmpty()) {
      step.note(server.layout().directory() + " holds no data: it gets a copy");
      return;
    }
    DivergenceCheck divergenceCheck = new DivergenceCheck(server);
    boolean replica = new DataOnDisk(server).preparedRole().equals(Optional.of(Role.REPLICA));
    boolean stays = replica ? !divergenceCheck.hasMoreThan(primary) : divergenceCheck.isIn(primary);
    boolean complete = server.stopped().isPresent() || !server.mayLackWrites();
    if (stays && !replica && complete) {
      nothingLost.run();
    }
    // A user who asks for a fresh copy of a replica may know that its files are damaged.
    if (stays && !(how.reclone() && replica)) {
      step.note(
          divergenceCheck.isIn(primary)
              ? "the primary has everything that " + server.layout().directory() + " has"
              : server.layout().directory() + " is a replica's: it follows the primary again");
      return;
    }
    if (!how.reclone()) {
      throw new RefusedException(
          "this node's data ("
              + server.persistence().description()
              + ") "
              + divergenceCheck
                  .known()
                  .map(at -> "goes up to " + ReplicationHistory.of(at).position().text())
                  .orElse("ends at an unknown offset")
              + ", and is not known to be in the primary's data ("
              + primary.position().text()
              + "): writes that only this node has would be lost. 'ec2cluster rejoin "
              + "--reclone' takes a fresh"
              + " copy of the primary and moves the old files aside");
    }
    new StopSteps(server).stopAndProve(step);
    makeRoom(step);
  }

  /**
   * Nothing is deleted before the new copy is there. {@link VerifySteps} deletes the old files
   * then.
   */
  private void makeRoom(StepContext step) {
    List<Path> files = ImmutableList.copyOf(server.persistence().all());
    if (!how.discard()) {
      OwnedFiles.requireRoomForCopy(
          files, "Make room, or delete what an earlier rejoin has kept there");
    }
    for (Path path : files) {
      step.note(
          how.discard()
              ? "moved %s to %s, which is deleted when the fresh copy is there"
                  .formatted(path, MoveAside.moveToDiscard(path, step.time().now()))
              : "moved " + path + " to " + MoveAside.move(path, step.time().now()));
    }
  }
}
