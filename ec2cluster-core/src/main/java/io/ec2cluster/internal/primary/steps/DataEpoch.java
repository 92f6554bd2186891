package io.ec2cluster.internal.primary.steps;

import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Notes the epoch whose primary this node's data comes from. Without a note the data counts as
 * older than every restore.
 */
public final class DataEpoch {
  private final OperationContext context;
  private final StateFile file;

  public DataEpoch(OperationContext context) {
    this.context = context;
    this.file = NodeFile.DATA_EPOCH.of(context);
  }

  /** The epoch; 0 if none is noted. */
  public long find() {
    try {
      return file.find().map(text -> Longs.tryParse(text.strip())).orElse(0L);
    } catch (EnvironmentException unreadable) {
      // Not every user may read the state directory.
      return 0;
    }
  }

  public void write(long epoch) {
    file.write(epoch + "\n");
  }

  /** Whether the cluster was restored since this node got its data. */
  public boolean isOutdatedBy(RoleRecord record) {
    return record.restoreEpoch() > 0 && find() < record.restoreEpoch();
  }

  /** Whether the cluster was restored, or may be while a plan runs. */
  public boolean matters(Optional<RoleRecord> record) {
    return context.settings().backup().to().isPresent()
        || (record.isPresent() && record.get().restoreEpoch() > 0);
  }

  /** The step for data that has just been made to follow a primary, or is the primary's. */
  public Step step(Supplier<Assignment> assignment) {
    return Step.named("note the data's epoch")
        .description("Note that the data here is not from before a restore")
        .action(step -> write(Math.max(find(), assignment.get().epoch())));
  }
}
