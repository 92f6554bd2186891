package io.ec2cluster.internal.plan;

import io.ec2cluster.UsageException;
import io.ec2cluster.spi.Operation;

/** Checks that options are those of their operation. */
public final class OperationOptions {
  private OperationOptions() {}

  public static <O extends Record> O cast(Operation<O> operation, Record options) {
    Class<O> type = operation.options();

    if (!type.isInstance(options)) {
      throw new UsageException(
          "the options of '%s' are %s, not %s"
              .formatted(operation.id(), type.getName(), options.getClass().getName()));
    }
    return type.cast(options);
  }
}
