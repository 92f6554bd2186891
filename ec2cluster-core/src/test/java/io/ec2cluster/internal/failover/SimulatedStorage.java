package io.ec2cluster.internal.failover;

import static io.ec2cluster.internal.failover.SimulatedCluster.LEASES;
import static io.ec2cluster.internal.failover.SimulatedCluster.ZONE;

/**
 * Where the role record is, as the failover protocol feels it. That a move keeps the record itself
 * whole is shown by {@code RandomMovesTest}.
 */
final class SimulatedStorage {
  private final SimulatedCluster world;
  private Stage stage;
  private int moves;

  /** In the order of a move to the table and back. */
  private enum Stage {
    IN_ZONE,
    MOVING,
    MOVED,
    IN_TABLE,
    LEAVING,
    LEFT
  }

  SimulatedStorage(SimulatedCluster world, boolean inTable) {
    this.world = world;
    this.stage = inTable ? Stage.IN_TABLE : Stage.IN_ZONE;
  }

  /** What an answer of the table says. */
  boolean itemHasRole() {
    return stage != Stage.IN_ZONE;
  }

  /** Where the requests for the record go. */
  int place() {
    return switch (stage) {
      case IN_ZONE, MOVING, LEFT -> ZONE;
      case MOVED, IN_TABLE, LEAVING -> LEASES;
    };
  }

  /**
   * Whether a request that has arrived at a place is answered. A closed item needs the zone too.
   */
  boolean serves(SimulatedNode node, int place) {
    return place == place()
        && ((stage != Stage.MOVED && stage != Stage.LEAVING) || reachesBoth(node));
  }

  /** How many moves have ended. */
  int moves() {
    return moves;
  }

  /** Begins a move to the other store, unless one is under way. */
  void move() {
    if (isSettled()) {
      step();
    }
  }

  private void step() {
    if (world.nodes.stream().anyMatch(node -> node.agentIsAwake() && reachesBoth(node))) {
      stage = next();
      world.log("the role is " + stage);
      moves += isSettled() ? 1 : 0;
    }
    if (!isSettled()) {
      // The command may die, and an agent goes on later.
      world.at(
          world.now()
              + (world.random.nextInt(4) == 0 ? world.between(5, 6) : world.between(0.1, 1)),
          this::step);
    }
  }

  private Stage next() {
    return switch (stage) {
      case IN_ZONE -> Stage.MOVING;
      case MOVING -> Stage.MOVED;
      case MOVED -> Stage.IN_TABLE;
      case IN_TABLE -> Stage.LEAVING;
      case LEAVING -> Stage.LEFT;
      case LEFT -> Stage.IN_ZONE;
    };
  }

  private boolean isSettled() {
    return stage == Stage.IN_ZONE || stage == Stage.IN_TABLE;
  }

  private boolean reachesBoth(SimulatedNode node) {
    return !world.isCut(ZONE, node.place()) && !world.isCut(LEASES, node.place());
  }
}
