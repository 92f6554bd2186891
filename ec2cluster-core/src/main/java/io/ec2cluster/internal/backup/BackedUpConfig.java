package io.ec2cluster.internal.backup;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.internal.store.config.CopyState;
import io.ec2cluster.internal.store.config.InheritedConfig;
import io.ec2cluster.internal.store.config.NodeCopy;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;

/**
 * The cluster's stored configuration, as a note in its repository. The note is the newest version
 * and not that of a backup's time, so that a restore brings back no user who was removed.
 */
public final class BackedUpConfig {
  private static final String NOTE = "config";

  private BackedUpConfig() {}

  /** The version that belongs into the repository. A template's version 0 does not. */
  public static Optional<ConfigVersion> wanted(OperationContext context) {
    return NodeCopy.state(context)
        .map(CopyState::version)
        .filter(version -> version.number() > 0 || InheritedConfig.is(version));
  }

  /** On the primary: brings the note up to date, in a repository that has a backup. */
  public static void update(BackupRepository repository, Inventory inventory)
      throws InterruptedException {
    Optional<String> text = wanted(repository.context()).map(ConfigVersion::text);
    if (text.isPresent() && !text.equals(in(inventory))) {
      repository.requireWriter(inventory);
      repository.backups().note(NOTE, text.get());
    }
  }

  /**
   * The same before the first backup, from which on new nodes read this repository instead of
   * {@code backup.from}. An engine may take no note until then.
   */
  static void offer(BackupRepository repository, Inventory inventory) throws InterruptedException {
    try {
      update(repository, inventory);
    } catch (EnvironmentException tooEarly) {
      repository
          .context()
          .progress()
          .progress("the configuration follows the backup: " + tooEarly.getMessage());
    }
  }

  public static Optional<String> in(Inventory inventory) {
    return Optional.ofNullable(inventory.catalog().notes().get(NOTE));
  }

  /** The text in the backups that a restore would read. */
  public static Optional<String> read(OperationContext context) {
    return BackupRepository.find(context)
        .flatMap(repository -> in(Interruptible.ask(repository::sourceAtAGlance)));
  }
}
