package io.ec2cluster.internal.store;

import static java.util.stream.Collectors.joining;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.store.ClusterChange.Swap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How members leave a replica pool, decided from one reading of the pool.
 *
 * <p>The change that removes the leaving members also replaces the record of another member, the
 * witness, by itself. If two members leave at once and each uses the other as its witness, their
 * changes conflict. One of them then decides again and finds that it is the last. So the pool never
 * becomes empty by accident.
 *
 * @param kind the decision
 * @param leaving the record sets to remove, exactly as they were read
 * @param witness the member that stays, so that the pool is not empty
 */
public record PoolDeparture(Kind kind, List<RecordSet> leaving, Optional<RecordSet> witness) {
  /** The decision. */
  public enum Kind {
    /** They leave the pool. */
    LEAVES,
    /** They are not members, so there is nothing to do. */
    ABSENT,
    /** They stay, because no fit member would be left. */
    LAST
  }

  /** Copies the list. */
  public PoolDeparture {
    leaving = List.copyOf(leaving);
  }

  /**
   * Decides whether members can leave.
   *
   * @param members the pool as it was read ({@link ReplicaPool#members()})
   * @param instanceIds the members that want to leave
   * @param fit whether another member is fit to serve readers; called until one is
   * @param allowEmpty whether they leave even if no fit member is left
   */
  public static PoolDeparture of(
      List<RecordSet> members,
      Set<String> instanceIds,
      Predicate<RecordSet> fit,
      boolean allowEmpty) {
    List<RecordSet> leaving =
        members.stream()
            .filter(PoolDeparture::isMember)
            .filter(set -> isOneOf(set, instanceIds))
            .toList();
    if (leaving.isEmpty()) {
      return new PoolDeparture(Kind.ABSENT, leaving, Optional.empty());
    }
    Optional<RecordSet> witness =
        members.stream()
            .filter(PoolDeparture::isMember)
            .filter(set -> !isOneOf(set, instanceIds))
            .filter(fit)
            .findFirst();
    Kind kind = witness.isPresent() || allowEmpty ? Kind.LEAVES : Kind.LAST;
    return new PoolDeparture(kind, leaving, witness);
  }

  /** Other records at the name, such as an alias, are not ours to change. */
  private static boolean isMember(RecordSet set) {
    return set.weighted().isPresent() && set.target().isPresent();
  }

  static boolean isOneOf(RecordSet set, Set<String> instanceIds) {
    return set.weighted().isPresent() && instanceIds.contains(set.key().setIdentifier());
  }

  /** What happens to the pool: nothing, unless the members leave. */
  public Swap swap() {
    return kind == Kind.LEAVES
        ? new Swap(
            Stream.concat(leaving.stream(), witness.stream()).toList(), witness.stream().toList())
        : Swap.NONE;
  }

  ClusterChange change() {
    String ids = leaving.stream().map(set -> set.key().setIdentifier()).collect(joining(", "));
    return new ClusterChange(ids + " out of the pool", Swap.NONE, Swap.NONE, swap());
  }
}
