package io.ec2cluster.internal.commands.backup;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.backup.BackupReport;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.BackupSchedule;
import io.ec2cluster.internal.backup.Inventory;
import io.ec2cluster.internal.backup.TrialRestore;
import io.ec2cluster.internal.commands.maintenance.MajorVersions;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.BackupOptions;
import io.ec2cluster.role.BackupReleaseOptions;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.role.RestoreOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The commands for backups. None of them keeps the node's lock while it moves data. */
public final class BackupOperations {
  private static final Duration BACKUP_TIMEOUT = Duration.ofDays(1);
  private static final int NOT_RESTORABLE = 10;

  private BackupOperations() {}

  public static List<Operation<?>> of(RoleEngine engine) {
    return List.of(
        new Change<>(
                "backup now",
                "Take a backup of the primary, on it or from outside the cluster",
                BackupOptions.class,
                (context, options) ->
                    RequestedBackup.fromOutside(engine, context, options.keep())
                        .orElseGet(() -> now(engine, context, options.keep())))
            .onOtherNodes(),
        new Query<>(
            "backup list",
            "Show the backups and the times that can be restored; exit 10 if the latest state cannot",
            NoSettings.class,
            (context, options) -> list(BackupRepository.of(engine, context).source())),
        new Change<>(
                "backup verify",
                "Restore the latest state into a scratch folder, and check it",
                NoSettings.class,
                (context, options) ->
                    plan(new TrialRestore(BackupRepository.of(engine, context)).byHand()))
            .onOtherNodes(),
        new Change<>(
                "backup release",
                "Let a backup that was taken with --keep expire like the others",
                BackupReleaseOptions.class,
                (context, options) -> release(BackupRepository.of(engine, context), options.id()))
            .onOtherNodes(),
        new Change<>(
                "backup claim",
                "State that the cluster which has written to backup.to is gone, and let this one write there",
                NoSettings.class,
                (context, options) -> claim(context, BackupRepository.of(engine, context)))
            .onOtherNodes(),
        new Change<>(
                "restore",
                "Bring a table or the whole cluster back to a point in time, from the backups",
                RestoreOptions.class,
                (context, options) -> restore(engine, context, options))
            .onOtherNodes());
  }

  private static Plan restore(RoleEngine engine, OperationContext context, RestoreOptions options)
      throws InterruptedException {
    if (!options.table().isEmpty()) {
      return RestoreTablePlan.of(engine, context, options);
    }
    return options.into().isPresent()
        ? RestoreIntoPlan.of(BackupRepository.of(engine, context), options)
        : new RestorePlan(engine, context, options).plan();
  }

  static Plan plan(Step step) {
    return Plan.builder().step(step).build();
  }

  /** The trial restore that an agent makes if one is due. */
  public static Change<NoSettings> scheduledTrial(RoleEngine engine) {
    return new Change<>(
            "backup verify",
            "Make a trial restore that is due",
            NoSettings.class,
            (context, options) ->
                plan(new TrialRestore(BackupRepository.of(engine, context)).scheduled()))
        .onOtherNodes();
  }

  /** The backup that the primary's agent takes if one is due. */
  public static Change<NoSettings> scheduled(RoleEngine engine, RoleRecord record) {
    return new Change<>(
            "backup now",
            "Take a backup that is due",
            NoSettings.class,
            (context, options) ->
                plan(taking(BackupRepository.of(engine, context), false, Optional.of(record))))
        .onOtherNodes();
  }

  /** Whether this node's data is from before a restore. A new node has none yet. */
  public static boolean hasOutdatedData(OperationContext context, RoleRecord record) {
    return new DataEpoch(context).isOutdatedBy(record)
        && new StoredRoleState(context).epoch().isPresent();
  }

  /** Gives a member whose data is from before a restore the restored data. */
  public static Change<NoSettings> catchUp(RoleEngine engine, RoleRecord record) {
    return new Change<>(
        "rejoin",
        "Replace data from before a restore",
        NoSettings.class,
        (context, options) -> {
          StoredRoleState memory = new StoredRoleState(context);
          if (!hasOutdatedData(context, record)) {
            return Plan.empty();
          }
          Optional<MajorVersions> versions = MajorVersions.of(engine);
          Optional<Plan> ofVersion =
              versions.isPresent() ? versions.get().catchUp(context, record) : Optional.empty();
          if (ofVersion.isPresent()) {
            return ofVersion.get();
          }
          // With this note the agent goes on if the server does not start at once.
          return Plan.builder()
              .step(
                  Step.named("note the restore")
                      .action(step -> memory.recordDemotion("the cluster was restored")))
              .add(RoleOperations.rejoin(engine, context, new RejoinOptions(true, false)))
              .build();
        });
  }

  static Plan now(RoleEngine engine, OperationContext context, boolean keep) {
    BackupRepository repository = BackupRepository.of(engine, context);
    if (keep && !repository.backups().keepsNotes()) {
      throw new UsageException("--keep: the engine '" + engine.id() + "' cannot keep a backup");
    }
    requirePrimary(engine, context, "backups are taken");
    return plan(taking(repository, keep, Optional.empty()));
  }

  static void requirePrimary(RoleEngine engine, OperationContext context, String work) {
    Optional<RoleRecord> record = RoleSteps.readRecord(context);
    if (record.isEmpty()
        || !record.get().entitles(context.cloud().metadata().instanceId())
        || !ServerStatus.at(context, engine.node(context)).runsAs(Role.PRIMARY)) {
      throw new RefusedException(
          work
              + " on the running primary, and the role record names "
              + record.map(found -> found.owner().toString()).orElse("nobody")
              + ": run this there; nothing overrides this");
    }
  }

  private static Step taking(
      BackupRepository repository, boolean keep, Optional<RoleRecord> ifDue) {
    return Step.named("take a backup")
        .description(
            "Back the primary up to "
                + repository.to()
                + ", and delete what backup.keep no longer needs")
        .neededIf(() -> isWanted(repository, ifDue))
        .action(step -> take(repository, keep, ifDue, Optional.empty(), step));
  }

  /**
   * Takes a backup, after one that is under way.
   *
   * @param ifDue the role record, if the backup is wanted only when one is due
   * @param listed a listing that was just made, which a backup under way outdates
   */
  static void take(
      BackupRepository repository,
      boolean keep,
      Optional<RoleRecord> ifDue,
      Optional<Inventory> listed,
      StepContext step)
      throws InterruptedException {
    Optional<NodeLock> free = tryLock(repository);
    NodeLock lock =
        free.isPresent()
            ? free.get()
            : repository.awaitLock(Optional.of(BackupRepository.LOCK), BACKUP_TIMEOUT, step);
    try (lock) {
      repository.take(keep, ifDue, free.isPresent() ? listed : Optional.empty(), step);
    }
  }

  /** Backs up data that has just become the primary's. That has worked even if this fails. */
  public static void takeFirst(
      BackupRepository repository, Optional<Inventory> listed, StepContext step)
      throws InterruptedException {
    try {
      take(repository, false, RoleSteps.readRecord(repository.context()), listed, step);
    } catch (EnvironmentException failed) {
      step.notDone(
          "the new data has no backup yet, so run 'ec2cluster backup now' soon: "
              + failed.getMessage());
    }
  }

  private static Optional<NodeLock> tryLock(BackupRepository repository) {
    try {
      return Optional.of(repository.lock(BackupRepository.LOCK));
    } catch (RefusedException held) {
      return Optional.empty();
    }
  }

  private static boolean isWanted(BackupRepository repository, Optional<RoleRecord> ifDue)
      throws InterruptedException {
    return ifDue.isEmpty()
        || new BackupSchedule(repository.context()).isDue(repository.list(), ifDue.get());
  }

  private static Query.Answer list(Inventory source) {
    BackupReport report = BackupReport.of(source);
    return new Query.Answer(report, report.text(), report.latest() ? 0 : NOT_RESTORABLE);
  }

  private static Plan release(BackupRepository repository, String id) throws InterruptedException {
    Inventory inventory = repository.list();
    repository.requireWriter(inventory);
    if (inventory.backups().stream().noneMatch(backup -> backup.id().equals(id))) {
      throw new UsageException(
          "--id: found %s, expected a backup in %s: see 'ec2cluster backup list'"
              .formatted(SafeText.of(id), repository.to()));
    }
    return plan(
        Step.named("release the backup")
            .description("Let a later backup delete " + id + " once backup.keep no longer needs it")
            .neededIf(() -> inventory.kept().contains(id))
            .action(step -> repository.release(inventory, id)));
  }

  private static Plan claim(OperationContext context, BackupRepository repository)
      throws InterruptedException {
    Inventory inventory = repository.list();
    if (repository.otherWriter(inventory).isPresent()) {
      context
          .progress()
          .note(
              "warning: if the cluster %s still runs, stop it or change its backup.to: it takes no more backups, but a server that archives its log goes on writing there"
                  .formatted(inventory.writer().orElseThrow()));
    }
    return plan(
        Step.named("claim the repository")
            .description(
                "Make this cluster the writer of "
                    + repository.to()
                    + inventory.writer().map(", instead of %s"::formatted).orElse(""))
            .neededIf(() -> repository.otherWriter(inventory).isPresent())
            .action(step -> repository.claim()));
  }
}
