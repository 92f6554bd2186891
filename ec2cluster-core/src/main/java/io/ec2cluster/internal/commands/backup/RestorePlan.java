package io.ec2cluster.internal.commands.backup;

import com.google.common.collect.Maps;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.backup.BackedUpConfig;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.Inventory;
import io.ec2cluster.internal.backup.RestorableTimes;
import io.ec2cluster.internal.backup.TrialRestore;
import io.ec2cluster.internal.commands.role.InitialMoveToTable;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.config.ConfigStore;
import io.ec2cluster.internal.store.config.NodeCopy;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.RestoreOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * The plan of {@code restore}: fetch → stop → mark the role record → swap the data → {@code init} →
 * backup. Until the record is marked, nothing is lost and the old cluster can go on. From then on
 * the rules of the record give the role to no node whose {@link DataEpoch} is older.
 *
 * <p>With {@code --discard} it begins: check → stop → delete the data → fetch. The record is marked
 * no earlier, so a replica can still be promoted if the fetch fails.
 */
final class RestorePlan {
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);
  private static final String DISCARD =
      "add --discard, which checks the backup and then deletes the present data";

  private final RoleEngine engine;
  private final OperationContext context;
  private final RestoreOptions options;
  private final BackupRepository repository;
  private final Backups backups;
  private final EngineNode node;
  private final Optional<String> ruin;
  private final Candidate candidate;
  private final RoleReset reset;
  private final Optional<Instant> time;
  private final String target;

  /** The epoch and the target of a restore that this node has begun and not finished. */
  private final StateFile unfinished;

  /** The version of the cluster's configuration whose users the restored data gets. */
  private final Optional<Long> configured;

  /** Without such a version: the users before a fetch that a {@code reload} may overtake. */
  private Map<String, String> users = Map.of();

  private final List<NodeLock> locks = new ArrayList<>();
  private Optional<RoleRecord> record;
  private Optional<Inventory> listed = Optional.empty();
  private boolean marked;
  private boolean deleting;

  RestorePlan(RoleEngine engine, OperationContext context, RestoreOptions options)
      throws InterruptedException {
    this.engine = engine;
    this.context = context;
    this.options = options;
    this.repository = BackupRepository.of(engine, context);
    this.backups = repository.backups();
    this.node = engine.node(context);
    this.ruin = backups.ruin();
    this.candidate =
        new LocalCandidate(context).of(node, () -> ruin.map(NodeData::empty).orElseGet(node::data));
    this.reset = new RoleReset(context, candidate);
    this.time = options.time();
    this.target = time.map(Instant::toString).orElse("latest");
    this.unfinished = NodeFile.RESTORE.of(context);
    this.configured = configVersion();
    this.record = reset.record();
  }

  Plan plan() throws InterruptedException {
    if (options.discard() && backups.inPlace().isEmpty()) {
      throw new UsageException(
          "--discard: the engine '"
              + engine.id()
              + "' always needs room for a second copy of its data. Leave the option out");
    }
    Plan.Builder plan =
        Plan.builder().finalizer("release the locks", step -> locks.forEach(NodeLock::close));
    plan.step(
        Step.named("begin the restore")
            .description(
                "Refuse a second restore on this node, and delete what an earlier one has left")
            .action(step -> {
              locks.add(repository.lock(TrialRestore.LOCK));
              backups.discard();
            }));
    if (isOwn() && !isPending() && hasData() && unfinished.find().equals(Optional.of(note()))) {
      // Clients may have written to the restored data since.
      context
          .progress()
          .note(
              "an earlier run has restored the data already, and this one only finishes it. To restore anew, run the command once more");
      plan.step(lockNode());
    } else {
      replaceData(plan);
    }
    if (record.isEmpty()) {
      plan.steps(new InitialMoveToTable(context).steps());
    }
    new EnginePresence(context, node).reportAtEndOf(plan);
    return plan.step(
            Step.named("start the restored primary")
                .description("Start and publish this node as 'init' does")
                .action(step -> start()))
        .step(
            Step.named("take a backup")
                .description("Back the restored primary up to " + repository.to())
                .action(step -> BackupOperations.takeFirst(repository, listed, step)))
        .step(
            Step.named("end the restore")
                .action(step -> {
                  unfinished.delete();
                  context.conclude(() ->
                      Optional.of(
                          "restored to %s; %s is the primary. Other nodes follow by their agents, or with 'ec2cluster rejoin'"
                              .formatted(target, candidate.self().instanceId())));
                }))
        .build();
  }

  private void replaceData(Plan.Builder plan) throws InterruptedException {
    reset.require();
    boolean serves = isOwn() && ServerStatus.at(context, node).runsAs(Role.PRIMARY);
    boolean flushes = isOwn() && !isPending() && (hasData() || ruin.isPresent());
    // Where the archive ends does not matter if this node is about to complete it.
    Inventory source =
        flushes && time.isEmpty() ? repository.sourceAtAGlance() : repository.source();
    repository.requireWriter(source);
    Optional<String> replaced = repository.replaced(source);
    if (replaced.isPresent()) {
      throw new RefusedException(replaced.get());
    }
    boolean openEnded = flushes || source.catalog().logUntil().isEmpty();
    Backup backup =
        source.require(time, openEnded ? Optional.of(context.time().now()) : Optional.empty());
    Optional<String> loss = loss(source, flushes);
    if (loss.isPresent() && !options.acceptDataLoss()) {
      throw new RefusedException(
          "this discards "
              + loss.get()
              + ". Nothing was changed; add --accept-data-loss if you mean that");
    }
    List<String> lacking = usersLeftOut(source);
    List<Step> fetching = new ArrayList<>();
    if (flushes) {
      fetching.add(
          Step.named("archive the current log")
              .description("Send what only this node has to " + repository.to())
              .action(step -> flush(source, step)));
    }
    if (options.discard()) {
      fetching.add(deletion(source));
    }
    fetching.add(
        Step.named("fetch the data")
            .description(
                "Restore %s to %s beside the data, and check it"
                    .formatted(source.location(), target))
            .action(step -> backups.fetch(source.location(), time, step)));
    plan.steps(
        options.discard()
            ? checksBeforeDeletion(source, backup, flushes)
            : List.of(roomForCopy(backup)));
    // The primary serves while a past time is fetched. Its latest state is known only once it has
    // stopped.
    boolean early = time.isPresent() && !options.discard();
    if (early && configured.isEmpty()) {
      users = backups.usersInForce();
    }
    plan.finalizer(
            "delete what was not used",
            step -> {
              if (!locks.isEmpty()) {
                backups.discard();
              }
            })
        .steps(early ? fetching : List.of())
        .step(lockNode().withUndo(step -> resume(serves, step)))
        .steps(node.stop())
        .steps(early ? List.of() : fetching)
        .step(
            Step.named("shut out older data")
                .description(
                    "Disarm failover and raise the epoch in "
                        + context.names().record()
                        + loss.map(", which discards %s"::formatted).orElse(""))
                .action(this::mark))
        .step(
            Step.named("put the restored data in place")
                .description(
                    (options.discard()
                            ? "Delete the rest of this node's data"
                            : "Keep the data of this node aside")
                        + ", and put the restored data in its place")
                .action(step -> {
                  backups.install(step);
                  new DataEpoch(context).write(record.orElseThrow().epoch());
                  loss.ifPresent(lost -> step.note("discarded: " + lost));
                  lacking.forEach(step::notDone);
                }));
  }

  /** Of a new cluster whose configuration comes from the backups too. */
  private List<String> usersLeftOut(Inventory source) {
    Optional<String> store = context.settings().clusterConfig();
    Optional<String> text = BackedUpConfig.in(source);
    if (store.isEmpty()
        || text.isEmpty()
        || !context.settings().backup().from().equals(Optional.of(source.location()))
        || ConfigStore.at(store.get(), context).read().pointer().current().isPresent()) {
      return List.of();
    }
    return SharedConfig.inherit(text.get(), engine.id(), context).warnings();
  }

  private Step roomForCopy(Backup backup) {
    Optional<String> obstacle = backups.inPlace().flatMap(Backups.InPlace::whyNeeded);
    if (obstacle.isPresent()) {
      throw new RefusedException(obstacle.get() + ". Nothing was changed; " + DISCARD);
    }
    return room(
        backup, 0, backups.inPlace().isPresent() ? "or " + DISCARD : BackupRepository.NO_OVERRIDE);
  }

  private Step room(Backup backup, long gained, String otherwise) {
    return Step.named("check the free space")
        .description(
            "Refuse if %s do not fit into %s"
                .formatted(Sizes.text(backup.bytes()), backups.folder()))
        .check(step -> {
          BackupRepository.requireRoom(backup, backups.folder(), 0, gained, otherwise);
          return Check.State.DONE;
        })
        .action(step -> {});
  }

  /** None if there is nothing to lose, as after a run that has deleted the data. */
  private List<Step> checksBeforeDeletion(Inventory source, Backup backup, boolean flushes)
      throws InterruptedException {
    Backups.InPlace inPlace = backups.inPlace().orElseThrow();
    long gained = inPlace.roomGained();
    return gained == 0
        ? List.of()
        : List.of(
            room(backup, gained, "the present data is already counted as free"),
            Step.named("check the backup")
                .description(
                    "Read the files in " + source.location() + ", and compare their checksums")
                .action(step -> {
                  if (flushes) {
                    flush(source, step);
                  }
                  inPlace.checkFiles(source.location(), time, step);
                }));
  }

  private Step deletion(Inventory source) {
    return Step.named("delete the present data")
        .description("Delete the data of this node, to make room for the restored data")
        .action(step -> {
          deleting = true;
          backups.inPlace().orElseThrow().deleteData(source.location(), time, step);
        });
  }

  /** A repository that is full or read-only can still give what it has. */
  private void flush(Inventory source, StepContext step) throws InterruptedException {
    Optional<Instant> until = source.coverageAtBest().until();
    boolean needless = time.isPresent() && until.isPresent() && time.get().isBefore(until.get());
    try {
      if (needless && ServerStatus.at(context, node).runsAs(Role.PRIMARY)) {
        // It would wait for minutes.
        Optional<String> problem = backups.archiveProblem();
        if (problem.isPresent()) {
          throw new EnvironmentException(problem.get());
        }
      }
      backups.flush(step);
    } catch (EnvironmentException | DeadlineException failed) {
      if (!needless && (ruin.isEmpty() || options.discard())) {
        throw failed;
      }
      step.notDone(
          "the newest log %s with the old data: %s"
              .formatted(options.discard() ? "is deleted" : "stays only", failed.getMessage()));
    }
  }

  /** Lists the repository meanwhile, for the backup that follows. */
  private void start() throws InterruptedException {
    Future<Inventory> listing = DaemonThreads.submit("backup-list", repository::list);
    try {
      RoleReset.init(engine, context);
      locks.remove(1).close();
      listed = Optional.of(listing.get());
    } catch (ExecutionException unlisted) {
      // init may have been creating the repository. The backup asks again, and reports a failure.
    } finally {
      listing.cancel(true);
    }
  }

  private boolean hasData() {
    return candidate.data().kind() != NodeData.Kind.EMPTY && !backups.isBlank();
  }

  private boolean isOwn() {
    return record.isPresent() && record.get().isOwnedBy(candidate.self().instanceId());
  }

  /** Whether the record is marked, and this node does not have the restored data. */
  private boolean isPending() {
    return record.isPresent() && candidate.dataEpoch() < record.get().restoreEpoch();
  }

  private String note() {
    return record.map(RoleRecord::restoreEpoch).orElse(0L) + " " + target + "\n";
  }

  /** What is discarded; empty if the latest state is restored and no node can have more. */
  private Optional<String> loss(Inventory source, boolean flushes) {
    Set<String> others =
        PoolMembers.read(context, node).others().stream()
            .map(Member::instanceId)
            .collect(Collectors.toCollection(TreeSet::new));
    if (record.isPresent() && !isOwn()) {
      others.add(record.get().owner().instanceId());
    }
    List<String> holders = new ArrayList<>();
    if (hasData() || ruin.isPresent()) {
      holders.add(candidate.self().instanceId());
    }
    if (!others.isEmpty()) {
      Map<String, InstanceState> states = context.cloud().instances(context.cluster(), others);
      for (String id : others) {
        InstanceState state = states.get(id);
        if (state == null || state.life() != OwnerLife.DEAD) {
          holders.add(id);
        }
      }
    }
    RestorableTimes coverage = source.coverageAtBest();
    boolean broken = time.isEmpty() && !flushes && !coverage.latest();
    if (time.isEmpty() && holders.isEmpty() && !broken) {
      return Optional.empty();
    }
    Optional<Instant> end =
        source.catalog().logUntil().isPresent()
            ? (broken ? coverage.until() : time)
            : source.before(time).map(Backup::started);
    return Optional.of(
        end.map(at -> "all changes after " + BackupHealth.age(at, context.time().now()))
                .orElse("all changes that are not in " + source.location())
            + (broken ? ", because " + coverage.whyNotLatest() : "")
            + (holders.isEmpty()
                ? ""
                : "; the present data of "
                    + String.join(", ", holders)
                    + (options.discard()
                        ? " is deleted"
                        : " is replaced. This node keeps its own aside")));
  }

  private Step lockNode() {
    return Step.named("lock the node")
        .description("Wait for other operations on this node, and read the role record again")
        .action(step -> {
          locks.add(repository.awaitLock(Optional.empty(), LOCK_TIMEOUT, step));
          reset.require();
          if (!configVersion().equals(configured) || haveUsersChanged()) {
            throw new RefusedException(
                "the cluster's configuration has changed meanwhile, so the restored data may have users or passwords that were removed. The cluster is unchanged: run this again");
          }
        });
  }

  private boolean haveUsersChanged() throws InterruptedException {
    return !users.isEmpty()
        && !Maps.difference(users, backups.usersInForce()).entriesDiffering().isEmpty();
  }

  private Optional<Long> configVersion() {
    return NodeCopy.state(context).map(state -> state.version().number());
  }

  private void mark(StepContext step) throws InterruptedException {
    var _ = reset.begin(options.discard());
    record = reset.record();
    marked = true;
    unfinished.write(note());
  }

  /** Starts the old primary again. If the record was marked after all, its rules refuse that. */
  private void resume(boolean served, StepContext step) throws InterruptedException {
    if (marked) {
      step.notDone("the old data stays shut out: run the same command again");
    } else if (deleting && backups.ruin().isPresent()) {
      step.notDone(
          "the data of this node is deleted: run the same command again, or 'ec2cluster promote --force' on a replica to go on with the old data");
    } else if (served && locks.size() > 1 && node.probe().running() == Probe.Running.NO) {
      RoleReset.init(engine, context);
    }
  }
}
