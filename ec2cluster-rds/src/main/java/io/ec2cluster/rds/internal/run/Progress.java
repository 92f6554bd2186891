package io.ec2cluster.rds.internal.run;

import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.plan.FleetPlan;
import java.util.List;
import java.util.Set;

/**
 * How far a command is from its goal, as one pass found it.
 *
 * @param decision what the pass does
 * @param plan what was left to do before that
 * @param waits what keeps the command from ending
 * @param touched the instances that the command has to see through until they serve again
 * @param fleet the instances
 */
public record Progress(
    Decision decision, FleetPlan plan, List<Wait> waits, Set<String> touched, Fleet fleet) {

  /**
   * An instance that is not yet as it should be.
   *
   * @param state how it is, such as {@code creating}
   * @param goal how it should be, such as {@code available}
   */
  record Wait(String id, String state, String goal) {
    static final String GONE = "gone";

    boolean isForRemoval() {
      return goal.equals(GONE);
    }
  }

  public boolean waitsFor(String id) {
    return waits.stream().anyMatch(wait -> wait.id().equals(id));
  }

  /** The instances that should stay, and are in a state that does not end by waiting. */
  List<DbInstance> troubled() {
    return plan.kept().stream()
        .flatMap(id -> fleet.find(id).stream())
        .filter(DbInstance::isInTrouble)
        .toList();
  }
}
