package io.ec2cluster.internal.primary.steps;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Which replicas have the slots of readers outside the cluster. A replica counts as having a slot
 * only if it says so itself.
 */
public record SlotCopies(Maintenance engine) {
  /**
   * The slots that a change to the best of some successors leaves behind.
   *
   * @param successors asked for only if there are slots
   */
  public List<Maintenance.Slot> leftBehind(
      List<Maintenance.Slot> slots, Supplier<List<Member>> successors) {
    List<Maintenance.Slot> fewest = slots;
    for (Member successor : slots.isEmpty() ? List.<Member>of() : successors.get()) {
      Set<String> copies = engine.slotCopiesOf(successor);
      List<Maintenance.Slot> left =
          slots.stream().filter(slot -> !copies.contains(slot.name())).toList();
      fewest = left.size() < fewest.size() ? left : fewest;
    }
    return fewest;
  }

  /** The replicas that lack some of these slots, with the names of those. */
  public Map<Member, Set<String>> lacking(Set<String> slots, List<Member> replicas) {
    return slots.isEmpty() ? Map.of() : lacking(slots, Maps.toMap(replicas, engine::slotCopiesOf));
  }

  /**
   * The replicas that lack a slot, with the names of those slots. Empty unless another one of them
   * has all slots, and so is the better successor.
   */
  public Map<Member, Set<String>> lackedAmong(List<Member> replicas) {
    if (replicas.size() < 2) {
      return Map.of();
    }
    Map<Member, Set<String>> copies = Maps.toMap(replicas, engine::slotCopiesOf);
    Set<String> all =
        copies.values().stream().flatMap(Set::stream).collect(ImmutableSet.toImmutableSet());
    return copies.containsValue(all) ? lacking(all, copies) : Map.of();
  }

  private static Map<Member, Set<String>> lacking(
      Set<String> slots, Map<Member, Set<String>> copies) {
    return Maps.filterValues(
        Maps.transformValues(copies, own -> Sets.difference(slots, own).immutableCopy()),
        lacked -> !lacked.isEmpty());
  }
}
