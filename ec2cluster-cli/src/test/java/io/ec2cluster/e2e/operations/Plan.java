package io.ec2cluster.e2e.operations;

import io.ec2cluster.e2e.operations.Fault.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * What a seed stands for.
 *
 * @param hasStandby whether a standby cluster follows all the while, also if no operation needs one
 * @param faulty the operation that meets the fault
 * @param choices seeds what an operation chooses, such as the node to replace
 */
record Plan(
    int nodes,
    boolean hasStandby,
    List<Operation> operations,
    Operation faulty,
    Fault fault,
    long choices) {
  private static final int LENGTH = 3;

  /** Consecutive seeds give the fault to each operation in turn. */
  static Plan of(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    List<Operation> operations = new ArrayList<>(List.of(Operation.values()));
    Operation faulty = operations.remove(Math.floorMod(seed, operations.size()));
    Collections.shuffle(operations, random);
    operations.add(random.nextInt(LENGTH), faulty);
    List<Operation> drawn = List.copyOf(operations.subList(0, LENGTH));
    List<Kind> kinds = kindsFor(faulty);
    Fault fault =
        new Fault(
            kinds.get(random.nextInt(kinds.size())),
            random.nextInt(faulty.steps),
            Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(1500)),
            Duration.ofSeconds(random.nextInt(2, 25)));
    boolean hasStandby = random.nextBoolean() || drawn.stream().anyMatch(Operation::needsStandby);
    return new Plan(random.nextInt(2, 4), hasStandby, drawn, faulty, fault, random.nextLong());
  }

  /** The primary's death counts twice, because most guarantees are about it. */
  private static List<Kind> kindsFor(Operation operation) {
    return Stream.concat(Stream.of(Kind.values()), Stream.of(Kind.PRIMARY_OFF, Kind.PRIMARY_LOST))
        .filter(kind ->
            switch (kind) {
              case COMMAND_KILLED, COMMAND_INTERRUPTED -> operation != Operation.RESTART_AGENTS;
              case STRAY_PROMOTION -> operation == Operation.RESTART_AGENTS;
              // A standby cluster has one node, and so has its source during a switch.
              case PRIMARY_LOST, REPLICA_LOST -> !operation.needsStandby();
              default -> true;
            })
        .toList();
  }

  /**
   * Whether the manual says that the primary may confirm commits alone during the faulty operation,
   * and the fault then takes its disk away.
   */
  boolean mayLose() {
    return fault.kind() == Kind.PRIMARY_LOST
        && switch (faulty) {
          case RESTORE -> true;
          case RESTART, APPLY_CONFIG -> nodes == 2;
          default -> false;
        };
  }
}
