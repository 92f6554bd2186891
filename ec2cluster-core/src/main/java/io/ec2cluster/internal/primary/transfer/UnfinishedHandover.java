package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.OperationContext;

/**
 * Remembers the epoch in which this node began to hand its role over. If {@code handover} is run
 * again after a crash, it continues that handover instead of starting a new one back to this node.
 */
public record UnfinishedHandover(StateFile file) {
  public static UnfinishedHandover of(OperationContext context) {
    return new UnfinishedHandover(NodeFile.HANDOVER.of(context));
  }

  void begin(RoleRecord offered) {
    file.write(Long.toString(offered.epoch()));
  }

  /** Whether the role has moved exactly once since the offer, and so to the intended node. */
  public boolean ledTo(RoleRecord now) {
    return file.find().orElse("").strip().equals(Long.toString(now.epoch() - 1));
  }

  void end() {
    file.delete();
  }
}
