package io.ec2cluster.e2e.operations;

/** What an operator does to a cluster. {@link Procedures} has the commands. */
enum Operation {
  RESTART(15),
  RESTART_AGENTS(6),
  APPLY_CONFIG(12),
  RESTORE(15),
  UPGRADE(25),
  SWITCH(30),
  /** The serving site loses its power, is replaced by its standby, and returns. */
  DISASTER(15),
  REPLACE_NODE(30);

  /** About how many steps its commands have. */
  final int steps;

  Operation(int steps) {
    this.steps = steps;
  }

  boolean needsStandby() {
    return this == SWITCH || this == DISASTER;
  }
}
