package io.ec2cluster.redis.internal.steps;

import io.ec2cluster.redis.internal.format.ReplicationHistory;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.replication.DivergenceCheck;
import io.ec2cluster.redis.internal.replication.PrimaryLink;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.function.Supplier;

/** Makes a running replica follow another primary, without a restart. */
public final class FollowPrimary {
  private final Server server;
  private final Supplier<Assignment> assignment;

  public FollowPrimary(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  public List<Step> steps() {
    return List.of(
        Step.named("turn to the primary")
            .description("Let the running server follow the primary, without a new start")
            .doneIf(() -> followsAlready())
            .action(this::repoint),
        new VerifySteps(server, assignment).following());
  }

  private boolean followsAlready() {
    return server.conf().isReplica()
        && server
            .ask()
            .filter(info -> StartSteps.follows(info, assignment.get()))
            .filter(ServerInfo::isLinked)
            .isPresent();
  }

  private void repoint(StepContext step) throws InterruptedException {
    ServerInfo primary = new PrimaryLink(server, assignment.get().primary()).require(step);
    DivergenceCheck divergenceCheck = new DivergenceCheck(server);
    if (divergenceCheck.hasMoreThan(ReplicationHistory.of(primary))) {
      throw divergenceCheck.aheadOfPrimary(ReplicationHistory.of(primary));
    }
    new SettingsSteps(server, Role.REPLICA, assignment).write();
    StartSteps start = new StartSteps(server, Role.REPLICA, assignment);
    if (server.isRunning()) {
      start.repoint(step);
    } else {
      start.startStopped(step);
    }
  }
}
