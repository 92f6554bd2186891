package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.ClusterProbe;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.ProbeResults;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.server.ServiceUser;
import io.ec2cluster.etcd.internal.settings.SnapshotFactory;
import io.ec2cluster.etcd.internal.snapshot.SnapshotAddress;
import io.ec2cluster.etcd.internal.snapshot.SnapshotMetadata;
import io.ec2cluster.etcd.internal.snapshot.SnapshotPlace;
import io.ec2cluster.etcd.internal.snapshot.SnapshotSettings;
import io.ec2cluster.etcd.internal.snapshot.SnapshotTool;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** {@code etcd snapshot}: takes a snapshot and tries it. */
public final class SnapshotCommand {
  private final NodeFactory factory;
  private final RandomGenerator random;
  private final SnapshotTaker taker;
  private final SnapshotPlace place;
  private final SnapshotAddress address;

  /** The options of {@code etcd snapshot}. */
  public record Options(
      @Setting(
              "a new file, or s3://BUCKET/KEY; unset: the leader's node adds one to etcd.snapshots.to")
          Optional<String> to) {}

  private SnapshotCommand(OperationContext context, String to) throws InterruptedException {
    this.address = SnapshotAddress.parse("--to", to);
    this.factory = new NodeFactory(context);
    this.random = context.random();
    SnapshotFactory parts = new SnapshotFactory(context);
    SnapshotTool tool = parts.usableTool();
    // Another user could not delete what a killed command of root leaves.
    Path scratch =
        factory.clusterFile(
            Machine.current().privileged() ? "snapshot-by-root" : "snapshot-by-hand");
    this.taker = new SnapshotTaker(factory.clients(), tool, context.time(), scratch);
    this.place = parts.place(address);
  }

  public static Plan plan(OperationContext context, Options options) throws InterruptedException {
    if (options.to().isEmpty()) {
      return byLeader(context);
    }
    SnapshotCommand command = new SnapshotCommand(context, options.to().get());
    String member = command.member(context);
    return Plan.builder()
        .step(
            Step.named("take a snapshot")
                .description(
                    "Take a snapshot of %s, restore it to try it, and keep it as %s"
                        .formatted(member, command.address))
                .action(step -> command.take(member, step)))
        .build();
  }

  /** Needs neither a way to the members nor the snapshot tool on this machine. */
  private static Plan byLeader(OperationContext context) {
    NodeFactory factory = new NodeFactory(context);
    SnapshotSettings scheduled =
        factory
            .settings()
            .snapshots()
            .orElseThrow(() ->
                new UsageException(
                    "--to is required, because the configuration has no etcd.snapshots.to"));
    SnapshotRequest request = new SnapshotRequest(factory);
    return Plan.builder()
        .step(
            Step.named("ask for a snapshot")
                .description("Let the leader's node take a snapshot into " + scheduled.to())
                .action(step -> request.ask(Nonces.fresh(context.random()), step)))
        .build();
  }

  /**
   * The client URL of a member that a quorum has confirmed, if possible the leader's. Without a
   * quorum, that of the member with the newest data.
   */
  private String member(OperationContext context) throws InterruptedException {
    List<String> urls = factory.view().members().stream().map(GroupMember::clientUrl).toList();
    ProbeResults sighting = new ClusterProbe(taker.clients().api()).probe(urls);
    Optional<EtcdId> own = factory.foundingStore().read().map(FoundingRecord::cluster);
    Optional<ClusterView> wanted =
        own.map(sighting::find).orElseGet(() -> sighting.clusters().stream().findFirst());
    if (wanted.isPresent()) {
      return wanted.get().endpoint();
    }
    if (sighting.refused().isPresent()) {
      throw new EnvironmentException(sighting.refused().get());
    }
    String survivor =
        taker.clients().api().statuses(sighting.withoutQuorum()).entrySet().stream()
            .filter(member ->
                own.equals(Optional.of(member.getValue().clusterId()))
                    && !member.getValue().learner())
            .max(Comparator.comparingLong(member -> member.getValue().appliedIndex()))
            .map(Map.Entry::getKey)
            .orElseThrow(() ->
                new EnvironmentException(
                    "no quorum of the cluster answers at %s, nor any single member"
                        .formatted(urls)));
    context
        .progress()
        .note(
            "no quorum answers: %s has the newest data of the members that do, but others may have had more"
                .formatted(survivor));
    return survivor;
  }

  private void take(String member, StepContext step) throws InterruptedException {
    taker.take(
        member,
        (file, facts) -> {
          keep(file, facts);
          step.note(
              "%s: revision %d, %d keys, %d bytes, SHA-256 %s; it was restored to try it"
                  .formatted(
                      address, facts.revision(), facts.keys(), facts.size(), facts.sha256()));
        });
  }

  /** In the folder of the scheduled snapshots, everything belongs to the user who takes those. */
  private void keep(Path file, SnapshotMetadata facts) {
    if (!isAmongScheduled()) {
      place.keep(address.name(), file, facts);
      return;
    }
    ServiceUser owner = ServiceUser.of(Machine.current(), factory.settings().dataDirectory());
    Path folder = Path.of(address.folder());
    owner.createFolders(folder, random);
    place.keep(address.name(), file, facts);
    owner.files(random).give(folder.resolve(address.name()));
    owner.files(random).give(folder.resolve(address.name() + ".json"));
  }

  private boolean isAmongScheduled() {
    Optional<SnapshotSettings> scheduled = factory.settings().snapshots();
    return scheduled.isPresent()
        && address.bucket().isEmpty()
        && Path.of(address.folder())
            .toAbsolutePath()
            .normalize()
            .startsWith(Path.of(scheduled.get().to()).toAbsolutePath().normalize());
  }
}
