package io.ec2cluster.internal.failover;

import io.ec2cluster.role.Handover;
import io.ec2cluster.role.Previous;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** When a candidate may take over from a primary whose lease is over. */
public enum TakeoverPriority {
  /** At once: no other candidate that answers has more data. */
  FIRST,
  /** After those that go first have had the time to do it. */
  LATER,
  /**
   * Not now: this node must not be promoted, or may lack confirmed commits, or the old primary
   * still answers as one.
   */
  NEVER;

  /** The final position in the offer of an engine that reports no positions. */
  public static final String UNTOLD = "0:0";

  /** Where the data of a primary ends that has offered its role, until a successor is published. */
  public static Optional<Position> finalPosition(RoleRecord record) {
    return record
        .handover()
        .map(Handover::position)
        .or(() -> record.previous().flatMap(Previous::position))
        .filter(text -> !text.equals(UNTOLD))
        .flatMap(Position::parse);
  }

  /** Whether this is the primary that has handed its role over, and has not run since. */
  public static boolean isPredecessor(Heartbeat lease, Standing own) {
    return own.isPrimary()
        && own.position().isPresent()
        && own.position().equals(lease.handedOver());
  }

  /** Why this node must not take over, whatever the others answer; empty if it may. */
  public static Optional<String> whyNot(Heartbeat lease, Standing own) {
    boolean isFitReplica = own.role().equals(Optional.of(Role.REPLICA)) && own.unfit().isEmpty();
    if (!isFitReplica && !isPredecessor(lease, own) && own.answer() != Standing.Answer.UNTOLD) {
      return Optional.of(own.unfit().orElse(own.description()));
    }
    if (lease.isBelowFloor(own.position())) {
      return Optional.of(
          "it lacks writes that the primary had at its last heartbeat: %s. Bring the primary back, or accept the loss with 'ec2cluster promote'"
              .formatted(own.description()));
    }
    return Optional.empty();
  }

  /**
   * Compares this node with the other candidates. Of those with equal data, one that is not
   * outdated goes first, and then the one with the smallest instance id.
   *
   * @param own what this node's engine says about itself
   * @param oldPrimary the owner of the role record
   * @param answers of the other candidates and the old primary, by instance id
   * @param outdated the candidates that lack the cluster's configuration
   */
  public static TakeoverPriority of(
      Heartbeat lease,
      String self,
      Standing own,
      String oldPrimary,
      Map<String, Standing> answers,
      Set<String> outdated) {
    Standing old = answers.get(oldPrimary);
    if (whyNot(lease, own).isPresent() || (old != null && old.isPrimary())) {
      return NEVER;
    }
    Map<String, Position> positions = positions(lease, answers);
    Comparator<String> ties =
        Comparator.<String, Boolean>comparing(outdated::contains).thenComparing(id -> id);
    TakeoverPriority priority = byPosition(lease, self, own.position(), positions, ties);
    // A running replica is promoted sooner than a stopped server starts.
    return priority == FIRST && own.isPrimary() && !positions.isEmpty() ? LATER : priority;
  }

  /** For the log: with synchronous commits, whose silence keeps this node from taking over. */
  public static Optional<String> shortage(
      Heartbeat lease, String self, Map<String, Standing> answers) {
    Map<String, Position> positions = positions(lease, answers);
    if (countResponses(lease, self, positions) >= lease.answers()) {
      return Optional.empty();
    }
    return Optional.of(
        "with synchronous commits, the last one may exist only on %s, which does not answer: start it, or see 'ec2cluster promote --dry-run'"
            .formatted(
                lease.candidates().stream()
                    .filter(id -> !id.equals(self) && !positions.containsKey(id))
                    .sorted()
                    .collect(Collectors.joining(" or "))));
  }

  private static Map<String, Position> positions(Heartbeat lease, Map<String, Standing> answers) {
    Map<String, Position> positions = new HashMap<>();
    answers.forEach(
        (id, answer) -> {
          if (lease.candidates().contains(id)) {
            answer.position().ifPresent(position -> positions.put(id, position));
          }
        });
    return positions;
  }

  /** The priority of a node that could not ask the others. */
  public static TakeoverPriority withoutAnswers(Heartbeat lease) {
    return lease.answers() == 0 ? LATER : NEVER;
  }

  private static TakeoverPriority byPosition(
      Heartbeat lease,
      String self,
      Optional<Position> own,
      Map<String, Position> others,
      Comparator<String> ties) {
    boolean isLast =
        others.entrySet().stream()
            .anyMatch(
                other -> isAhead(other.getValue(), own, ties.compare(other.getKey(), self) < 0));
    if (lease.answers() == 0) {
      return isLast ? LATER : FIRST;
    }
    boolean lacks =
        own.isEmpty() || others.values().stream().anyMatch(other -> !own.get().reaches(other));
    return lacks || countResponses(lease, self, others) < lease.answers()
        ? NEVER
        : isLast ? LATER : FIRST;
  }

  private static boolean isAhead(Position other, Optional<Position> own, boolean winsTie) {
    int order = own.map(other::compareTo).orElse(1);
    return order > 0 || (order == 0 && winsTie);
  }

  private static long countResponses(Heartbeat lease, String self, Map<String, Position> others) {
    return lease.candidates().stream()
        .filter(id -> id.equals(self) || others.containsKey(id))
        .count();
  }
}
