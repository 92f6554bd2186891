package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.Exposure;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.api.RequestOutcome;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.settings.ReplicaSettings;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;

/**
 * Creates replicas. RDS never creates an id twice. So a replica whose answer was lost, or that
 * another run of the same command made, is found again, and is accepted if it follows the master.
 *
 * @param ownership the cluster and what belongs to it
 * @param api RDS
 * @param waiter pauses while RDS is not ready
 * @param exposure who can reach the master
 */
record ReplicaCreation(Ownership ownership, RdsApi api, FleetWaiter waiter, Exposure exposure) {
  String description(ReplicaSettings replica) {
    return "Create the replica %s of %s%s%s"
        .formatted(
            replica.id(),
            masterId(),
            replica.instanceClass().map(given -> ", class " + given).orElse(""),
            replica.zone().map(given -> ", zone " + given).orElse(""));
  }

  /** Returns once RDS has begun. The replica is waited for later. */
  void create(StepContext step, ReplicaSettings replica) {

    while (true) {
      RequestOutcome answer = api.create(replica, masterId(), exposure, ownership.tags());
      Optional<String> obstacle =
          switch (answer) {
            case ACCEPTED -> Optional.empty();
            case EXISTS -> existing(step, replica);
            case NOT_NOW -> Optional.of(source());
            case NOT_FOUND, NO_SNAPSHOT, NOT_OFFERED, FAILED ->
                throw new EnvironmentException(
                    "cannot create %s: RDS does not know its source %s. Nothing was changed"
                        .formatted(replica.id(), masterId()));
          };
      if (obstacle.isEmpty()) {
        return;
      }
      waiter.pauseFor(step, replica.id() + " is not created yet: " + obstacle.get());
    }
  }

  /** Why the id is taken; empty if the wanted replica has it. */
  private Optional<String> existing(StepContext step, ReplicaSettings replica) {
    Fleet fleet = waiter.poll();
    Optional<DbInstance> found = fleet.find(replica.id());
    if (found.isEmpty()) {
      return Optional.of("its id is taken, and RDS does not show it yet");
    }
    if (fleet.master().isEmpty()) {
      return Optional.of(
          "its id is taken, and RDS does not show the source %s".formatted(masterId()));
    }
    PlanRules.checkFollows(ownership, found.get(), fleet.master());
    if (found.get().isBeingDeleted()) {
      return Optional.of("one of this id is still being deleted");
    }
    step.note(
        "%s was there already when it was to be created (%s)"
            .formatted(replica.id(), found.get().description()));
    return Optional.empty();
  }

  /** Why the master cannot be copied for now. */
  private String source() {
    Optional<DbInstance> master = waiter.poll().master();
    master.ifPresent(
        found -> {
          waiter.checkHealth(found);
          PlanRules.checkCanBeSource(found);
        });
    return "the source %s is %s"
        .formatted(masterId(), master.map(DbInstance::state).orElse("not there"));
  }

  private String masterId() {
    return ownership.settings().master().instanceId();
  }
}
