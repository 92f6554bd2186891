package io.ec2cluster.internal.primary.failover;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.internal.os.file.SparedFile;
import io.ec2cluster.internal.os.file.TrialWrite;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The write lease as a file, by which the {@link Watchdog} and other processes of this node know
 * it: the id of the boot, and the write lease's end in hundredths of a second since then, or {@code
 * endless}. A missing file means that the write lease is over.
 *
 * <p>A second file says that the write lease is retired: nothing is enforced, because the engine is
 * no primary any more. It is separate because a command writes it, while an agent that has not
 * heard of the change yet may still extend the write lease, and then end it.
 */
public final class WriteLeaseFile {
  static final String ENDLESS = "endless";

  private static final String RETIRED = "retired";

  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

  /** The preferred directory. It is in memory, so a full or slow disk ends no write lease. */
  private static final Path OWN = Path.of("/run/ec2cluster");

  /** How long an init system may take from the boot guard to the server's process. */
  private static final Duration START_DELAY = Duration.ofSeconds(2);

  /** The boot's id; empty until it is read. No process outlives its boot. */
  private static volatile String boot = "";

  private final Path file;
  private final Path retirement;
  private final Path start;
  private final Path stateDirectory;

  WriteLeaseFile(Path file, Path stateDirectory) {
    this.stateDirectory = stateDirectory;
    this.file = file;
    this.start = file.resolveSibling(file.getFileName() + ".start");
    this.retirement = file.resolveSibling(file.getFileName() + "." + RETIRED);
  }

  /** The write lease of this node. */
  public static WriteLeaseFile of(OperationContext context) {
    Path stateDirectory = context.stateDirectory();
    String instance = context.cloud().metadata().instanceId();
    String name = FileNames.ofNode(context.cluster(), instance, NodeFile.WRITE_LEASE.extension());
    String place = Sha256.prefix(stateDirectory.toAbsolutePath().toString(), 12);
    Path inMemory = OWN.resolve(place).resolve(name);
    boolean there =
        Files.exists(inMemory) || Files.isWritable(Files.isDirectory(OWN) ? OWN : OWN.getParent());
    return new WriteLeaseFile(there ? inMemory : stateDirectory.resolve(name), stateDirectory);
  }

  Path stateDirectory() {
    return stateDirectory;
  }

  Path path() {
    return file;
  }

  /** Where the agent saves its {@link PrimaryState}. */
  public Path stateFile() {
    return file.resolveSibling(file.getFileName() + ".state");
  }

  /** Why a write lease could not be begun here now; empty if it could. */
  public Optional<String> whyNotWritable() {
    return TrialWrite.failure(file.resolveSibling(""))
        .map(why -> "its write lease %s cannot be written: %s".formatted(file, why));
  }

  /** The write lease, which writes each change to the file. */
  public WriteLease open() {
    Optional<String> found = isRetired() ? Optional.empty() : read(file);
    long end =
        found.equals(Optional.of(ENDLESS))
            ? WriteLease.ENDLESS
            : found.map(Longs::tryParse).map(BootClock::fromTicks).orElse(WriteLease.OVER);
    return new WriteLease(end, this::write);
  }

  /** Whether the engine may accept writes at {@code now}. */
  public boolean lasts(long now) {
    return open().lasts(now);
  }

  /**
   * Whether a server that the init system starts now appears before a candidate may take over. The
   * start is noted before the last reading, so that an agent which resigns meanwhile waits for it.
   */
  public boolean admitsStart(long now) {
    // Candidates wait for a second longer than the write lease lasts.
    long needed = now + START_DELAY.minusSeconds(1).toNanos();
    if (lasts(needed) && !isEndless() && Files.isWritable(file.resolveSibling(""))) {
      write(start, Long.toString(now + START_DELAY.toNanos()));
    }
    return lasts(needed);
  }

  /** Whether a server may still appear whose start was admitted. */
  public boolean expectsStart(long now) {
    return read(start).map(Longs::tryParse).filter(end -> end > now).isPresent();
  }

  /** Whether the write lease has ended, which stopped the engine unless it had stopped before. */
  public boolean hasEnded(long now) {
    return isEnforced() && !lasts(now);
  }

  boolean isEnforced() {
    return Files.exists(file) && !isRetired();
  }

  /** Called when the engine is no primary any more, so that it needs no write lease. */
  void retire() {
    if (isEnforced()) {
      write(retirement, RETIRED);
    }
  }

  /** Enforces the write lease again, because this node has the role again. */
  public void reinstate() {
    try {
      Files.deleteIfExists(retirement);
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot delete %s, which keeps the watchdog from working: %s"
              .formatted(retirement, failure),
          failure);
    }
  }

  /** Enforces a write lease that is over, because the engine accepts writes without one. */
  public void revoke() {
    write(WriteLease.OVER);
    reinstate();
  }

  /** Whether nobody can take over, so that the engine needs no watchdog. */
  public boolean isEndless() {
    return read(file).equals(Optional.of(ENDLESS));
  }

  /** Whether nothing is enforced. */
  public boolean isRetired() {
    return read(retirement).isPresent();
  }

  private void write(long end) {
    write(
        file,
        end == WriteLease.ENDLESS
            ? ENDLESS
            : Long.toString(end == WriteLease.OVER ? 0 : BootClock.inTicks(end)));
    if (end == WriteLease.OVER) {
      new Watchdog(this, List.of()).wake();
    }
  }

  private static void write(Path file, String word) {
    try {
      if (Files.notExists(file)) {
        Files.createDirectories(file.resolveSibling(""));
      }
      new SparedFile(file).write(boot() + " " + word + "\n", AtomicFile.WORLD_READABLE);
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot write %s, the write lease of this node: %s".formatted(file, failure), failure);
    }
  }

  /** What this boot's processes have written; empty if there is nothing. */
  private static Optional<String> read(Path file) {
    try {
      List<String> words =
          new AtomicFile(file)
              .find()
              .map(text -> Splitter.on(' ').splitToList(text.strip()))
              .orElse(List.of());
      return words.size() == 2 && words.get(0).equals(boot())
          ? Optional.of(words.get(1))
          : Optional.empty();
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot read %s, the write lease of this node: %s".formatted(file, failure), failure);
    }
  }

  private static String boot() throws IOException {
    if (boot.isEmpty()) {
      boot = Files.readString(BOOT).strip();
    }
    return boot;
  }
}
