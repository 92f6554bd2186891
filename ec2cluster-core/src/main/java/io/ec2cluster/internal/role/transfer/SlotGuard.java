package io.ec2cluster.internal.role.transfer;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.Interruptible;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps a handover from cutting off the primary's readers outside the cluster unasked. */
final class SlotGuard {
  private SlotGuard() {}

  /**
   * Refuses, or names each slot that stays behind. A server that answers no query is let go,
   * because a handover is the remedy for that.
   */
  static void check(OperationContext context, Maintenance engine, boolean mayLeave) {
    List<Maintenance.Slot> slots;
    try {
      slots = Interruptible.ask(engine::slots);
    } catch (EnvironmentException unanswered) {
      context
          .progress()
          .note("whether a replication slot stays behind is not known: " + unanswered.getMessage());
      return;
    }
    if (!mayLeave && slots.stream().anyMatch(Maintenance.Slot::stopsHandover)) {
      throw new RefusedException(
          "with a handover, %s. Nothing was changed. 'ec2cluster restart' on the primary keeps its slots; to hand over anyway, let the readers catch up and use 'ec2cluster handover --leave-slots'"
              .formatted(
                  slots.stream().map(Maintenance.Slot::loss).collect(Collectors.joining("; "))));
    }
    slots.forEach(slot -> context.progress().note(slot.loss()));
  }
}
