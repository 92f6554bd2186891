package io.ec2cluster.e2e.operations;

/** What an operator does to a cluster. {@link Procedures} has the commands. */
enum Operation {
  RESTART(8),
  RESTART_AGENTS(6),
  APPLY_CONFIG(10),
  RESTORE(36),
  UPGRADE(54),
  SWITCH(70),
  /** The serving site loses its power, is replaced by its standby, and returns. */
  DISASTER(50),
  REPLACE_NODE(45);

  /** About how many steps its commands have. */
  final int steps;

  Operation(int steps) {
    this.steps = steps;
  }

  boolean needsStandby() {
    return this == SWITCH || this == DISASTER;
  }
}
