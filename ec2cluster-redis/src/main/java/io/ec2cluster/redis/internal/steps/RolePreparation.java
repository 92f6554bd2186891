package io.ec2cluster.redis.internal.steps;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.RefusedException;
import io.ec2cluster.redis.internal.format.ReplicationHistory;
import io.ec2cluster.redis.internal.replication.DataOnDisk;
import io.ec2cluster.redis.internal.replication.DivergenceCheck;
import io.ec2cluster.redis.internal.replication.PrimaryLink;
import io.ec2cluster.redis.internal.server.PasswordRotation;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.ServerSettings;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Prepares a node for a role. Only settings are needed, because a replica copies the data by
 * itself.
 */
public final class RolePreparation {
  /** How long a returning replica waits for a primary that boots at the same time. */
  private static final Duration PRIMARY_BOOT_TIMEOUT = Duration.ofSeconds(10);

  private final Server server;
  private final Supplier<Assignment> assignment;

  public RolePreparation(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  public List<Step> steps(Role role) {
    Step settings = new SettingsSteps(server, role, assignment).step();
    Step guard = new BootGuardSteps(server).step();
    return ImmutableList.<Step>builder()
        .add(
            role == Role.PRIMARY ? unloadedDataStep() : compare(),
            new UserSteps(server).step(),
            settings)
        .addAll(
            role == Role.PRIMARY
                ? List.of()
                : new PasswordRotation(server).stepsOfReplica(assignment))
        .add(guard)
        .build();
  }

  private Step unloadedDataStep() {
    return Step.named("look for unread data")
        .description(
            "Refuse to start beside data in "
                + server.layout().directory()
                + " that the server's configuration passes over")
        .doneIf(() -> server.unreadData().isEmpty())
        .action(step -> server.unreadData().ifPresent(RolePreparation::refuse));
  }

  private static void refuse(String unread) {
    throw new RefusedException(unread);
  }

  private Step compare() {
    return Step.named("compare with the primary")
        .description(
            "Refuse a primary that is not running as one, and data here that is not known to be in the primary's")
        .action(this::compare);
  }

  /** The data here is compared first, because the first synchronisation replaces it. */
  private void compare(StepContext step) throws InterruptedException {
    returnWithoutPrimary(step);
    ReplicationHistory primary =
        ReplicationHistory.of(new PrimaryLink(server, assignment.get().primary()).require(step));
    DataOnDisk data = new DataOnDisk(server);
    Optional<Role> madeFor = data.preparedRole();
    DivergenceCheck divergenceCheck = new DivergenceCheck(server);
    if (madeFor.equals(Optional.of(Role.REPLICA)) && divergenceCheck.hasMoreThan(primary)) {
      throw divergenceCheck.aheadOfPrimary(primary);
    }
    if (madeFor.equals(Optional.of(Role.REPLICA))
        || !data.holdsKeys()
        || divergenceCheck.isIn(primary)) {
      return;
    }
    throw new RefusedException(
        madeFor.isPresent()
            ? data.probe().description()
                + ": that of a former primary, and not known to be in the data of the present one, "
                + assignment.get().primary().instanceId()
                + ": run 'ec2cluster rejoin'"
            : ("%s holds keys that ec2cluster did not put there, and a replica would lose them to "
                    + "its primary, %s: empty the server, or move its files away, and run init again; "
                    + "nothing overrides this")
                .formatted(data.probe().description(), assignment.get().primary().address()));
  }

  /**
   * A replica whose primary is silent runs as it did before, and does not wait here. After a crash
   * the primary starts only when it has heard this node, and a promotion needs this node's lock.
   */
  private void returnWithoutPrimary(StepContext step) throws InterruptedException {
    PrimaryLocation primary = assignment.get().primary();
    boolean returns =
        server.config().isManaged()
            && server.conf().value(ServerSettings.REPLICAOF).equals(Optional.of(primary.address()));
    if (!returns || StartSteps.isAlive(server, primary)) {
      return;
    }
    if (!server.isRunning()) {
      server.control().start(step);
    }
    new KeepData(server).keep(step);
    step.await(
        "the primary at %s:%s to answer (this node runs as its replica meanwhile)"
            .formatted(primary.address(), primary.port()),
        PRIMARY_BOOT_TIMEOUT,
        () -> StartSteps.isAlive(server, primary));
  }
}
