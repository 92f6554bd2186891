package io.ec2cluster.internal.plan;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.role.BackupOptions;
import io.ec2cluster.spi.Operation;

/** Checks that options are those of their operation. */
public final class OperationOptions {
  private OperationOptions() {}

  public static <O extends Record> O cast(Operation<O> operation, Record options) {
    Class<O> type = operation.options();
    // Programs pass that to 'backup now' if they were written before it had options.
    if (options instanceof NoSettings && type.equals(BackupOptions.class)) {
      return type.cast(new BackupOptions(false));
    }
    if (!type.isInstance(options)) {
      throw new UsageException(
          "the options of '%s' are %s, not %s"
              .formatted(operation.id(), type.getName(), options.getClass().getName()));
    }
    return type.cast(options);
  }
}
