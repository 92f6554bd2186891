package io.ec2cluster.internal.plan.hook;

import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.spi.OperationContext;

/**
 * Remembers that a hook still has to run, because its phase has begun to act. The mark is a file in
 * the state directory, so it survives crashes.
 *
 * @param file the file, which exists while the hook is pending
 */
record PendingHook(StateFile file) {

  /** The mark for a hook of this node in this cluster. */
  static PendingHook of(OperationContext context, String hook) {
    String name =
        context.cluster() + "-" + context.cloud().metadata().instanceId() + "-" + hook + ".pending";
    return new PendingHook(
        new StateFile(
            () -> context.stateDirectory().resolve("hooks").resolve(FileNames.plain(name))));
  }

  boolean isSet() {
    return file.exists();
  }

  void set() {
    if (!isSet()) {
      file.write("The hook is still to be run.\n");
    }
  }

  void clear() {
    file.delete();
  }
}
