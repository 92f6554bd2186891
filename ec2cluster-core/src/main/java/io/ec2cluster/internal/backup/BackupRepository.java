package io.ec2cluster.internal.backup;

import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.internal.os.file.TrialWrite;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.Backups.Catalog;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The backups of this cluster.
 *
 * @param to the location that the cluster writes to
 */
public record BackupRepository(OperationContext context, Backups backups, String to) {
  public static final String NO_OVERRIDE = "nothing overrides this";

  /** The lock that a backup holds. */
  public static final String LOCK = "backup";

  /** Empty if backups are off, or the engine has none. */
  public static Optional<BackupRepository> find(OperationContext context) {
    return context
        .settings()
        .backup()
        .to()
        .flatMap(
            to -> context.backups().map(backups -> new BackupRepository(context, backups, to)));
  }

  /** The same for a command that needs them. */
  public static BackupRepository of(RoleEngine engine, OperationContext context) {
    if (context.settings().backup().to().isEmpty()) {
      throw new UsageException(
          "backups are off, because backup.to is not set. Turn them on with backup: {to: s3://BUCKET/PREFIX}");
    }
    Optional<BackupRepository> found = find(context);
    if (found.isEmpty() && Site.isStandby(engine.node(context))) {
      throw new RefusedException(
          "this is a standby cluster, which has no backups of its own: run this in its source, or 'ec2cluster standby promote' or 'ec2cluster standby detach' first");
    }
    return found.orElseThrow(() ->
        new UsageException(
            "backup.to: found it set, but the engine '"
                + engine.id()
                + "' has no backups. Remove it"));
  }

  /** A quick look at {@code backup.to}. */
  public Inventory list() throws InterruptedException {
    return read(to, false);
  }

  /** What a restore reads: the cluster's own backups, or {@code backup.from} while it has none. */
  public Inventory source() throws InterruptedException {
    return source(true);
  }

  /** The same by a quick look. */
  public Inventory sourceAtAGlance() throws InterruptedException {
    return source(false);
  }

  private Inventory source(boolean exact) throws InterruptedException {
    Inventory own = read(to, exact);
    Optional<String> from = context.settings().backup().from();
    return own.backups().isEmpty() && from.isPresent() ? read(from.get(), exact) : own;
  }

  private Inventory read(String location, boolean exact) throws InterruptedException {
    Catalog catalog = exact ? backups.survey(location) : backups.list(location);
    Verification verification =
        Verification.parse(catalog.notes().getOrDefault(Inventory.VERIFICATION, ""));
    return new Inventory(location, catalog, verification.of(catalog.backups()));
  }

  /**
   * This cluster as a writer: the place of its role record, which lets only one node be the
   * primary. A copy with the same name has another zone.
   */
  private String self() {
    Optional<Path> folder = context.settings().localDir();
    String zone =
        folder.isPresent() && context.settings().cloud() == CloudKind.LOCAL
            ? folder.get().toAbsolutePath().normalize().toString()
            : RoleStorage.of(context).zoneId();
    return context.names().primary() + " in " + zone;
  }

  /** Why this cluster must not write to the location. */
  public Optional<String> otherWriter(Inventory inventory) {
    return inventory
        .writer()
        .filter(writer -> inventory.location().equals(to) && !writer.equals(self()))
        .map(writer ->
            "%s is written by the cluster %s, and this is %s. For a copy or a rehearsal, set backup.from to it and give backup.to a new location. If that cluster is gone for good, run 'ec2cluster backup claim'"
                .formatted(to, writer, self()));
  }

  /** Why this cluster must not take writes, if a standby cluster has left its mark here. */
  public Optional<String> replaced(Inventory inventory) {
    return Optional.ofNullable(inventory.catalog().notes().get(Site.REPLACED))
        .filter(mark -> inventory.location().equals(to) && !mark.isBlank())
        .map(Site::replacedBy);
  }

  /** Refuses if another cluster writes to {@code backup.to}. */
  public void requireWriter(Inventory inventory) {
    Optional<String> other = otherWriter(inventory);
    if (other.isPresent()) {
      throw new RefusedException(other.get());
    }
  }

  /**
   * The same before a server begins to archive there. A repository that is out of reach must not
   * keep a node down; the first backup asks again.
   */
  public void requireWriterOfNewSettings() {
    try {
      if (backups.isUnapplied()) {
        requireWriter(Interruptible.ask(this::list));
      }
    } catch (EnvironmentException unknown) {
      context.progress().progress("who writes to " + to + " is not known: " + unknown.getMessage());
    }
  }

  /** Makes this cluster the writer of {@code backup.to}. */
  public void claim() throws InterruptedException {
    backups.note(Inventory.WRITER, self() + "\n");
  }

  /**
   * Takes a backup. The caller holds the {@link #LOCK}. A failure is noted for {@code status}.
   *
   * @param keep whether it does not expire
   * @param ifDue the role record, if the backup is wanted only when one is due
   * @param listed the last {@link #list}, if the caller has just made it
   */
  public void take(
      boolean keep, Optional<RoleRecord> ifDue, Optional<Inventory> listed, StepContext step)
      throws InterruptedException {
    StateFile failure = failure();
    try {
      Inventory before = listed.isPresent() ? listed.get() : list();
      if (ifDue.isPresent() && !new BackupSchedule(context).isDue(before, ifDue.get())) {
        return;
      }
      requireWriter(before);
      if (before.backups().isEmpty()) {
        BackedUpConfig.offer(this, before);
      }
      backups.take(before.next(keep), step);
      if (before.writer().isEmpty()) {
        claim();
      }
      BackedUpConfig.update(this, before);
      if (keep) {
        String id = list().catalog().last().orElseThrow().id();
        noteKept(Sets.union(before.kept(), Set.of(id)));
        step.note("it stays until 'ec2cluster backup release --id " + id + "'");
      }
    } catch (EnvironmentException | RefusedException failed) {
      failure.write(failed.getMessage() + "\n");
      throw failed;
    }
    failure.delete();
  }

  /** Lets a kept backup expire. */
  public void release(Inventory inventory, String id) throws InterruptedException {
    noteKept(Sets.difference(inventory.kept(), Set.of(id)));
  }

  private void noteKept(Set<String> ids) throws InterruptedException {
    backups.note(Inventory.KEPT, String.join("\n", ids) + "\n");
  }

  StateFile failure() {
    return NodeFile.BACKUP_FAILURE.of(context);
  }

  /** Takes a lock for one kind of work on this node, which leaves the node's own lock free. */
  public NodeLock lock(String work) {
    return lock(context.cluster() + "." + work, work);
  }

  private NodeLock lock(String name, String work) {
    return NodeLock.acquire(
        context.stateDirectory(),
        name,
        context.cloud().metadata().instanceId(),
        work,
        context.time());
  }

  /**
   * Waits for a lock.
   *
   * @param work the kind of work; empty for the node's own lock
   */
  public NodeLock awaitLock(Optional<String> work, Duration timeout, StepContext step)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(context.time(), timeout, "");
    while (true) {
      try {
        return work.isPresent() ? lock(work.get()) : lock(context.cluster(), "restore");
      } catch (RefusedException held) {
        if (limit.isOver()) {
          throw held;
        }
        step.progress(limit.words("another " + work.orElse("operation") + " runs on this node"));
        context.time().sleep(Duration.ofMillis(200));
      }
    }
  }

  /**
   * Refuses if a backup does not fit into a folder, which need not exist.
   *
   * @param reserve the part of the disk that has to stay free
   */
  public static void requireRoom(Backup backup, Path place, double reserve) {
    requireRoom(backup, place, reserve, 0, NO_OVERRIDE);
  }

  /**
   * The same.
   *
   * @param gained the bytes that will be freed first
   * @param otherwise the end of the refusal
   */
  public static void requireRoom(
      Backup backup, Path place, double reserve, long gained, String otherwise) {
    Path folder = TrialWrite.nearest(place);
    long free = folder.toFile().getUsableSpace() + gained;
    long needed = roomFor(backup) + (long) (reserve * folder.toFile().getTotalSpace());
    if (free < needed) {
      throw new RefusedException(
          "there is no room for backup %s in %s: found %s free, expected %s. Make room or enlarge the disk; %s"
              .formatted(backup.id(), folder, Sizes.text(free), Sizes.text(needed), otherwise));
    }
  }

  /** A tenth more than its size, for the log that is replayed. */
  static long roomFor(Backup backup) {
    return backup.bytes() + backup.bytes() / 10;
  }
}
