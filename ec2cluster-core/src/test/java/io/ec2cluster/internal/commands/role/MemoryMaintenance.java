package io.ec2cluster.internal.commands.role;

import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.StepContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The slots and the unreplicated state of a {@link MemoryCluster}, as a test sets them. */
final class MemoryMaintenance implements Maintenance {
  final List<Slot> slots = new ArrayList<>();
  final List<Loss> losses = new ArrayList<>();
  Set<String> failoverSlots = Set.of();

  /** The slots of which a replica has a copy, by its instance id. */
  final Map<String, Set<String>> copies = new HashMap<>();

  @Override
  public State state() {
    return new State("1", Map.of(), Map.of(), false);
  }

  @Override
  public void check(Assignment assignment) {}

  @Override
  public void reload(Assignment assignment, StepContext step) {}

  @Override
  public void restore(Role role, Map<String, String> values) {}

  @Override
  public List<Slot> slots() {
    return slots;
  }

  @Override
  public List<Loss> losses() {
    return losses;
  }

  @Override
  public Set<String> failoverSlotsOf(Member primary) {
    return failoverSlots;
  }

  @Override
  public Set<String> slotCopiesOf(Member replica) {
    return copies.getOrDefault(replica.instanceId(), Set.of());
  }
}
