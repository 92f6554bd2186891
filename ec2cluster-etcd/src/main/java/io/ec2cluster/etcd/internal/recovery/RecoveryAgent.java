package io.ec2cluster.etcd.internal.recovery;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.AbandonmentNote;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.Recovery;
import io.ec2cluster.etcd.internal.node.Node;
import io.ec2cluster.etcd.internal.node.NodeAgent;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.node.StabilityTimer;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.etcd.internal.settings.SnapshotFactory;
import io.ec2cluster.etcd.internal.storage.MemberDatabase;
import io.ec2cluster.etcd.internal.storage.Restoration;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * This node's part in a recovery. The source makes the new data beside the old, then writes the
 * record that names the new cluster, then puts the data into its place. If it is killed, the next
 * run begins again or does the last step. For use by one thread.
 */
public final class RecoveryAgent implements NodeAgent.Hold, AutoCloseable {
  private final OperationContext context;
  private final NodeFactory factory;
  private final Node node;
  private final EtcdDirectory data;
  private final NodeInventory inventory;
  private final NodeReports reports;
  private final StabilityTimer<Recovery> unchanged;
  private Optional<Rebuild> rebuild = Optional.empty();

  public RecoveryAgent(OperationContext context, NodeFactory factory, Node node) {
    this.context = context;
    this.factory = factory;
    this.node = node;
    this.data = new EtcdDirectory(factory.settings().dataDirectory(), node.time());
    this.inventory = new NodeInventory(node, data);
    this.reports = new NodeReports(factory.recordStore(), factory.cluster());
    this.unchanged = new StabilityTimer<>(node.time());
  }

  @Override
  public boolean holds(FoundingRecord record) throws InterruptedException {
    settle(record);
    Duration age = unchanged.observe(record.recovery());
    if (record.recovery().isEmpty()) {
      return false;
    }
    Recovery recovery = record.recovery().get();
    if (age.compareTo(Recovery.ABANDONED_AFTER) >= 0) {
      node.reporter().accept("the recovery does not go on: calling it off");
      node.foundingStore().replace(record, record.withRecovery(Optional.empty()));
      return true;
    }
    NodeReport report = answer(record, recovery);
    if (isSource(recovery) && report.offersData()) {
      rebuild(record, recovery, report);
    }
    return recovery.stopsEtcd() && report.state() != NodeReport.State.QUORUM;
  }

  private boolean isSource(Recovery recovery) {
    return recovery.source().equals(node.self().name());
  }

  /** Acts on the end of a recovery: the new data is put into its place or thrown away. */
  private void settle(FoundingRecord record) throws InterruptedException {
    if (record.note().isPresent()
        && node.server().runs()
        && data.findCluster().filter(record.earlier()::contains).isPresent()) {
      // At once, because it may still take writes.
      node.server().kill();
      node.reporter().accept("stopping etcd: its cluster was given up for " + record.cluster());
    }
    Optional<String> wanted = record.recovery().filter(this::isSource).map(Recovery::token);
    if (rebuild.isPresent() && wanted.equals(Optional.of(rebuild.get().next().token()))) {
      return;
    }
    Optional<EtcdId> rebuilt = rebuild.map(ended -> ended.next().cluster());
    close();
    Path made = Restoration.dataIn(data.stagingFolder());
    Optional<EtcdId> named = Optional.of(record.cluster());
    if (rebuilt.or(new EtcdDirectory(made, node.time())::findCluster).equals(named)
        && !data.findCluster().equals(named)) {
      data.replaceBy(made);
      node.reporter()
          .accept("recovery: the data of cluster %s is in its place".formatted(record.cluster()));
      OwnedFiles.deleteTree(data.stagingFolder());
    } else if (rebuilt.isPresent()) {
      OwnedFiles.deleteTree(data.stagingFolder());
    }
  }

  private NodeReport answer(FoundingRecord record, Recovery recovery) throws InterruptedException {
    Optional<NodeReport> given = reports.find(node.self().name(), recovery);
    if (given.isPresent()) {
      return given.get();
    }
    Optional<NodeReport> quorum = inventory.findQuorum(record.cluster());
    if (quorum.isEmpty() && recovery.stopsEtcd()) {
      node.reporter().accept("recovery: etcd stays stopped until the new cluster is named");
      node.server().kill();
    }
    NodeReport report = quorum.isPresent() ? quorum.get() : inventory.describeData(record);
    send(recovery, report);
    return report;
  }

  private void send(Recovery recovery, NodeReport report) throws InterruptedException {
    reports.write(node.self().name(), recovery, report);
    node.reporter().accept("recovery: " + report.text());
  }

  private void rebuild(FoundingRecord record, Recovery recovery, NodeReport report)
      throws InterruptedException {
    boolean complete;
    try {
      if (rebuild.isEmpty()) {
        rebuild = Optional.of(begin(record, recovery, inventory.database(record, report)));
      }
      complete = rebuild.get().awaitBriefly();
    } catch (EnvironmentException | UsageException failed) {
      send(recovery, report.failed(String.valueOf(failed.getMessage())));
      return;
    }
    if (!complete) {
      node.foundingStore()
          .replace(
              record, record.withRecovery(Optional.of(recovery.rebuildingOn(recovery.source()))));
      return;
    }
    Optional<NodeReport> quorum = inventory.findQuorum(record.cluster());
    if (quorum.isPresent()) {
      send(recovery, quorum.get());
    } else {
      node.foundingStore().replace(record, rebuild.get().next());
    }
  }

  private Rebuild begin(FoundingRecord record, Recovery recovery, MemberDatabase database)
      throws InterruptedException {
    node.reporter().accept("recovery: making the new cluster of this node's data");
    AbandonmentNote note =
        new AbandonmentNote(
            AbandonmentNote.Kind.RESTORED, node.self().name(), node.time().now(), Recovery.REASON);
    return new Rebuild(
        new Restoration(
            new SnapshotFactory(context).usableTool(),
            factory.programForData(),
            new OwnedFiles(Optional.empty(), context.random()),
            data.stagingFolder().toAbsolutePath()),
        database,
        node.self(),
        FoundingRecord.restored(Optional.of(record), node.self(), recovery.token(), note),
        node.time());
  }

  @Override
  public void close() {
    rebuild.ifPresent(Rebuild::close);
    rebuild = Optional.empty();
  }
}
