package io.ec2cluster.postgres.internal.pooler;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An empty file in the state directory that exists from before a PgBouncer is changed until it has
 * been resumed. It lets a restarted agent tell a pause that it has to end from an operator's.
 */
final class ResumeNote {
  private final OperationContext context;
  private final String pooler;

  ResumeNote(OperationContext context, String pooler) {
    this.context = context;
    this.pooler = pooler;
  }

  boolean exists() {
    return Files.exists(file());
  }

  /**
   * A slow or full disk must not keep clients from the new primary, so the file is not synced, and
   * a failure is only reported.
   */
  void create() {
    try {
      Files.createDirectories(context.stateDirectory());
      Files.write(file(), new byte[0]);
    } catch (IOException failure) {
      context
          .progress()
          .note(String.valueOf(OwnedFiles.failed("writing", file(), failure).getMessage()));
    }
  }

  void delete() {
    if (exists()) {
      FileAccess.run("removing", file(), () -> Files.deleteIfExists(file()));
    }
  }

  private Path file() {
    String name =
        String.join("-", context.cluster(), context.cloud().metadata().instanceId(), pooler);
    return context.stateDirectory().resolve(FileNames.plain(name) + ".resume");
  }
}
