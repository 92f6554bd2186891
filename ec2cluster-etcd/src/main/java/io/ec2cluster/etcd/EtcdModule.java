package io.ec2cluster.etcd;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.config.SharedKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.etcd.internal.arguments.Rollout;
import io.ec2cluster.etcd.internal.arguments.SharedArguments;
import io.ec2cluster.etcd.internal.commands.DataOwner;
import io.ec2cluster.etcd.internal.commands.EtcdInspections;
import io.ec2cluster.etcd.internal.commands.LeaveCommand;
import io.ec2cluster.etcd.internal.commands.RefoundCommand;
import io.ec2cluster.etcd.internal.commands.RestoreCommand;
import io.ec2cluster.etcd.internal.commands.RollingUpgrade;
import io.ec2cluster.etcd.internal.commands.RunCommand;
import io.ec2cluster.etcd.internal.commands.SnapshotCommand;
import io.ec2cluster.etcd.internal.commands.StatusQuery;
import io.ec2cluster.etcd.internal.commands.UpgradeCommand;
import io.ec2cluster.etcd.internal.demo.EtcdDemo;
import io.ec2cluster.etcd.internal.recovery.RecoverCommand;
import io.ec2cluster.etcd.internal.settings.ClusterCertificate;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.etcd.internal.settings.Regions;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.commands.certificates.CertificateOperations;
import io.ec2cluster.internal.commands.certificates.ClientCertificateIssue;
import io.ec2cluster.internal.commands.history.HistoryRecorder;
import io.ec2cluster.internal.demo.Demonstration;
import io.ec2cluster.internal.os.CoreVersion;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.Service;
import io.ec2cluster.spi.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** etcd: a group of instances becomes one cluster, and stays one. */
public final class EtcdModule implements EngineModule {
  /** Creates the module. It needs ec2cluster-core in the same version. */
  public EtcdModule() {
    CoreVersion.requireSame(EtcdModule.class);
  }

  @Override
  public String id() {
    return "etcd";
  }

  @Override
  public String summary() {
    return "etcd: a group of instances becomes one cluster, and stays one";
  }

  @Override
  public Class<? extends Record> settings() {
    return EtcdSettings.class;
  }

  /** The founding record and the order of membership changes need coordination. */
  @Override
  public boolean coordinates() {
    return true;
  }

  @Override
  public RecordTable records(OperationContext context) {
    return new Regions(context, context.settings(EtcdSettings.class))
        .findSharedTable()
        .orElseGet(() -> context.cloud().records());
  }

  @Override
  public List<String> warnings(ClusterSettings cluster, Record own) {
    EtcdSettings settings = (EtcdSettings) own;
    List<String> warnings =
        new ArrayList<>(
            CertificateOperations.overriddenBy("etcd.tls", settings.tls().isPresent(), cluster));
    if (settings.snapshots().isEmpty()) {
      warnings.add(
          "etcd.snapshots: %s cannot be restored. Set etcd.snapshots.to"
              .formatted(
                  settings.localSnapshots()
                      ? "they stay on the leader's node, so lost disks"
                      : "none are taken, so deleted keys and lost disks"));
    }
    return warnings;
  }

  @Override
  public List<SharedKey> sharedKeys() {
    return List.of(SharedArguments.key());
  }

  @Override
  public List<Step> rollout(OperationContext context, LongSupplier version, List<String> skip)
      throws InterruptedException {
    return Rollout.steps(context, version, skip);
  }

  @Override
  public List<Inspection> inspections(OperationContext context) {
    return new EtcdInspections(context, Machine.current()).all();
  }

  @Override
  public List<Operation<?>> operations() {
    return List.of(
        new Service<>(
            "run",
            "bring this node's etcd into the cluster, and keep it there until interrupted",
            NoSettings.class,
            (context, none) -> {
              DataOwner.requireNotForeign(context);
              HistoryRecorder history = new HistoryRecorder(this, context);
              history.during(() -> RunCommand.run(context, history));
            }),
        new Change<>(
            "leave",
            "give up this node's membership, where the others are a quorum without it",
            NoSettings.class,
            onOwnNode(LeaveCommand::plan)),
        new Change<>(
            "upgrade",
            "restart this node's etcd, or that of every member in turn, with the program that is installed",
            UpgradeCommand.Options.class,
            (context, options) ->
                options.all()
                    ? RollingUpgrade.plan(context, options)
                    : onOwnNode(UpgradeCommand::plan).plan(context, options)),
        new Change<>(
            "snapshot",
            "take a snapshot and try it, into a file or S3",
            SnapshotCommand.Options.class,
            SnapshotCommand::plan),
        new Change<>(
            "recover",
            "bring back a cluster that has lost its quorum, from the survivor with the newest data",
            RecoverCommand.Options.class,
            RecoverCommand::plan),
        new Change<>(
            "restore",
            "make the cluster anew on this node from a snapshot, where no quorum answers any more",
            RestoreCommand.Options.class,
            onOwnNode(RestoreCommand::plan)),
        new Change<>(
            "refound",
            "give up a cluster whose data is lost; 'etcd run' founds it anew, empty",
            RefoundCommand.Options.class,
            onOwnNode(RefoundCommand::plan)),
        new Query<>("members", "show the members", NoSettings.class, StatusQuery::members),
        new Query<>(
            "status",
            "show the cluster's health, its members and its problems",
            NoSettings.class,
            StatusQuery::status),
        CertificateOperations.authority(),
        ClientCertificateIssue.operation(),
        CertificateOperations.renew(context -> new ClusterCertificate(context).find()),
        Demonstration.operation(new EtcdDemo(Machine.current())));
  }

  /** The same planner, which refuses on a node of another cluster. */
  private static <O extends Record> Change.Planner<O> onOwnNode(Change.Planner<O> planner) {
    return (context, options) -> {
      DataOwner.requireNotForeign(context);
      return planner.plan(context, options);
    };
  }
}
