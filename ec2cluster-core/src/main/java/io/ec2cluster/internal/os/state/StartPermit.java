package io.ec2cluster.internal.os.state;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.internal.os.file.LockFile;
import io.ec2cluster.internal.os.file.ProcessLock;
import io.ec2cluster.internal.os.file.TrustedPath;
import io.ec2cluster.internal.os.text.KebabCase;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an operation tells the boot guard, which is another process, about a start that it asks for.
 * A permit is a locked file, so it ends with its process however that ends. A permit that cannot be
 * given is left out, which only makes the guard stricter.
 */
public enum StartPermit {
  /** A promotion is acting. Its server may start, but only if it passes a primary's checks. */
  PROMOTION,
  /** The operation has judged the data, and knows what loss the user has accepted. */
  JUDGED_DATA,
  /** The operation has just passed the guard's whole check. Only {@link #REDEEM} reads this one. */
  CHECKED;

  /**
   * A shell script that exits with code 0 if the file {@code $0} is a valid permit for the check
   * {@code $*}, and uses it up. Otherwise it goes on. A shell cannot test the lock, so it looks
   * whether the giver still has the file open (proc(5), /proc/pid/fd).
   */
  public static final String REDEEM =
      """
      { [ -O "$0" ] && read -r pid end check <"$0" && [ "$check" = "$*" ] && \
      IFS=. read -r now rest </proc/uptime && [ "$now" -lt "$end" ] && \
      for open in /proc/"$pid"/fd/*; do [ "$open" -ef "$0" ] && rm "$0" && \
      { echo ec2cluster has checked this start; exit 0; }; done; } 2>/dev/null\
      """;

  private static final Logger LOG = LoggerFactory.getLogger(StartPermit.class);

  /** The holder of the lock during {@link #isGiven}, whom a giver has to wait for. */
  private static final String ASKING = "lease check";

  private static final int ATTEMPTS = 20;
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** A permit that is given until it is closed. */
  public interface Given extends AutoCloseable {
    @Override
    void close();
  }

  public Path file(OperationContext context) {
    String name =
        FileNames.ofNode(
            context.cluster() + "." + KebabCase.ofConstant(this),
            context.cloud().metadata().instanceId(),
            NodeFile.LOCK.extension());
    return context.stateDirectory().toAbsolutePath().resolve("locks").resolve(name);
  }

  /** Gives a permit that {@link #REDEEM} never accepts. */
  public Given give(OperationContext context) throws InterruptedException {
    return lockAs(context, "given\n");
  }

  /** Gives a permit that {@link #REDEEM} accepts until the machine has run for so long. */
  public Given giveUntil(OperationContext context, String engine, Duration uptime)
      throws InterruptedException {
    String check = String.join(" ", check(context, engine));
    return lockAs(
        context, "%s %s %s\n".formatted(ProcessHandle.current().pid(), uptime.toSeconds(), check));
  }

  /** The guard's command. One for another engine or configuration accepts no permit of this one. */
  public static List<String> check(OperationContext context, String engine) {
    return Stream.concat(context.program().stream(), Stream.of(engine, "lease", "check", "--start"))
        .toList();
  }

  private Given lockAs(OperationContext context, String holder) throws InterruptedException {
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        Optional<ProcessLock> lock = lock(context, holder, other -> {});
        if (lock.isPresent()) {
          return () -> release(lock.get());
        }
        context.time().sleep(PAUSE);
      }
    } catch (IOException | EnvironmentException failure) {
      LOG.debug("no permit for the boot guard", failure);
    }
    return () -> {};
  }

  /** False for a user who may not open the file. */
  public boolean isGiven(OperationContext context) {
    StringBuilder holder = new StringBuilder();
    try {
      // Locking would create the file, also in a dry run.
      if (Files.exists(file(context))) {
        lock(context, ASKING, holder::append).ifPresent(StartPermit::release);
      }
    } catch (IOException | EnvironmentException closed) {
      return false;
    }
    // An asker's name is missing for a moment, and a giver's on a full disk, where only a promotion
    // has to go on.
    return holder.toString().endsWith("\n")
        || (this == PROMOTION && !holder.isEmpty() && holder.indexOf(ASKING) < 0);
  }

  private Optional<ProcessLock> lock(
      OperationContext context, String holder, Consumer<String> heldBy) throws IOException {
    Path file = file(context);
    Path folder = TrustedPath.resolve(file.resolveSibling(""));
    LockFile.createFolder(folder);
    return ProcessLock.tryAcquire(folder.toRealPath().resolve(file.getFileName()), holder, heldBy);
  }

  /** The lock is gone even if closing it fails, so the operation keeps its own result. */
  private static void release(ProcessLock lock) {
    try {
      lock.close();
    } catch (EnvironmentException failure) {
      LOG.debug("the permit's file is unusable", failure);
    }
  }
}
