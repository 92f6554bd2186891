package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.etcd.internal.cluster.AbandonmentNote;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.etcd.internal.server.ServiceUser;
import io.ec2cluster.etcd.internal.settings.SnapshotFactory;
import io.ec2cluster.etcd.internal.snapshot.SnapshotAddress;
import io.ec2cluster.etcd.internal.snapshot.SnapshotFile;
import io.ec2cluster.etcd.internal.snapshot.SnapshotPlace;
import io.ec2cluster.etcd.internal.snapshot.SnapshotTool;
import io.ec2cluster.etcd.internal.storage.MemberDatabase;
import io.ec2cluster.etcd.internal.storage.Restoration;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * {@code etcd restore}: makes data from a snapshot, then writes the record that names the new
 * cluster, then puts the data into its place. If it is killed, it can be run again: before the
 * record is written nothing has changed, and afterwards no member of the new cluster has answered
 * yet.
 */
public final class RestoreCommand {
  private final LostCluster lost;
  private final EtcdDirectory data;
  private final ServiceUser owner;
  private final RandomGenerator random;
  private final Restoration restoration;
  private final SnapshotPlace place;
  private final SnapshotAddress address;
  private final Path scratch;
  private final Options options;
  private final FoundingRecord next;

  /** The options of {@code etcd restore}. */
  public record Options(
      @Setting(
              "the snapshot: a file, s3://BUCKET/KEY, or member/snap/db in a stopped member's data")
          String snapshot,
      @Setting("the reason, kept in the cluster's record") Optional<String> why,
      @Setting(
              value = "restore even if a member has newer data, or most nodes cannot be reached",
              defaultValue = "false")
          boolean acceptDataLoss,
      @Setting(
              value = "take the cluster's name from another group, which this one replaces",
              defaultValue = "false")
          boolean replaceGroup) {}

  private RestoreCommand(OperationContext context, Options options) throws InterruptedException {
    NodeFactory factory = new NodeFactory(context);
    SnapshotFactory parts = new SnapshotFactory(context);
    this.options = options;
    this.address = SnapshotAddress.parse("--snapshot", options.snapshot());
    this.lost = new LostCluster(context, factory, options.replaceGroup());
    this.data = new EtcdDirectory(factory.settings().dataDirectory(), context.time());
    this.owner = ServiceUser.of(Machine.current(), data.path());
    this.random = context.random();
    // Made on the disk of the data. So a problem with the disk or the user's rights shows before
    // anything is given up.
    this.scratch = data.stagingFolder().toAbsolutePath();
    SnapshotTool tool =
        new SnapshotTool(parts.usableTool().program(), owner.running(context.commands()));
    this.restoration =
        new Restoration(tool, factory.programForData(), owner.files(random), scratch);
    this.place = parts.place(address);
    AbandonmentNote note =
        lost.note(AbandonmentNote.Kind.RESTORED, options.why().orElse("from " + address));
    this.next = FoundingRecord.restored(lost.record(), lost.self(), factory.newToken(), note);
  }

  public static Plan plan(OperationContext context, Options options) throws InterruptedException {
    return new RestoreCommand(context, options).plan();
  }

  private Plan plan() throws InterruptedException {
    lost.requireRestorable();
    if (!options.acceptDataLoss()) {
      lost.requireNotCutOff();
    }

    return Plan.builder()
        .step(
            Step.named("keep etcd from being started here")
                .description("Make sure that neither 'etcd run' nor etcd works on this node")
                .action(step -> lost.lockNode()))
        .step(
            Step.named("fetch the snapshot")
                .description("Copy %s and check that it is whole".formatted(address))
                .action(this::fetch))
        .step(
            Step.named("restore it")
                .description(
                    "Make data of it: member %s alone, in a new cluster"
                        .formatted(lost.self().name()))
                .action(this::restore))
        .step(
            Step.named("name the new cluster")
                .description(
                    "Record the restored cluster as the group's own, unless a quorum answers by then or"
                        + " another command has changed the record")
                .action(this::record))
        .step(
            Step.named("put the data into its place")
                .description("Move %s aside, and what was restored there".formatted(data.path()))
                .action(this::install))
        .finalizer("remove what was fetched", step -> OwnedFiles.deleteTree(scratch))
        .finalizer("let etcd be started", step -> lost.release())
        .build();
  }

  private void fetch(StepContext step) throws InterruptedException {
    OwnedFiles.deleteTree(scratch);
    owner.createFolders(scratch.resolveSibling(""), random);
    owner.files(random).createDirectory(scratch);
    Optional<MemberDatabase> member = MemberDatabase.find(Path.of(address.toString()));
    Optional<String> kept = Optional.empty();
    if (member.isPresent()) {
      copy(member.get(), step);
    } else {
      kept = place.fetch(address.name(), file());
    }
    owner.files(random).give(file());
    SnapshotFile whole = SnapshotFile.check(address.toString(), file());
    if (kept.isPresent() && !kept.get().equals(whole.sha256())) {
      throw new RefusedException(
          "%s has the SHA-256 %s, and %s when it was kept: it was changed or is another's; take another one. Nothing was changed"
              .formatted(address, whole.sha256(), kept.get()));
    }
  }

  private void copy(MemberDatabase member, StepContext step) throws InterruptedException {
    try {
      restoration.snapshotOf(member, file());
    } catch (EnvironmentException failed) {
      if (!options.acceptDataLoss()) {
        throw new RefusedException(
            failed.getMessage()
                + ". To restore the database without its log, add --accept-data-loss. Nothing was changed");
      }
      step.note("writes that are only in the log are given up: " + failed.getMessage());
      OwnedFiles.deleteTree(file());
      member.copyAsSnapshot(file());
    }
  }

  private void restore(StepContext step) throws InterruptedException {
    if (!options.acceptDataLoss()) {
      new NewerDataCheck(lost, data, restoration.tool(), owner.files(random))
          .check(restoration.tool().status(file()).revision(), scratch.resolve("own"));
    }
    restoration.restore(file(), lost.self(), next, lost.time());
    step.note("the revision jumps ahead: watches end with an error, so that clients read again");
  }

  private void record(StepContext step) throws InterruptedException {
    lost.write(next);
    step.note(
        "generation %d, cluster %s, from %s".formatted(next.generation(), next.cluster(), address));
  }

  private void install(StepContext step) {
    data.replaceBy(Restoration.dataIn(scratch));
    step.note(
        "start 'etcd run' on this node now, then on the others: they move their old data aside and join");
  }

  private Path file() {
    return scratch.resolve("snapshot");
  }
}
