package io.ec2cluster.etcd;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Report;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.etcd.internal.commands.ClusterStatus;
import io.ec2cluster.etcd.internal.commands.MembersReport.Row;
import io.ec2cluster.etcd.internal.commands.SnapshotCommand;
import io.ec2cluster.etcd.internal.recovery.RecoverCommand;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.etcd.internal.settings.GroupSettings;
import io.ec2cluster.spi.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@link Etcd} by the module's operations. */
record DefaultEtcd(Ec2Cluster cluster, boolean dry) implements Etcd {
  private static final String ENGINE = "etcd";

  static Etcd of(Ec2Cluster cluster, Consumer<Settings> changes) {
    Settings code = new Settings();
    changes.accept(code);
    EtcdSettings file = cluster.engineSettings(ENGINE, EtcdSettings.class);
    try {
      return new DefaultEtcd(cluster.withEngineSettings(ENGINE, both(file, code)), false);
    } catch (InvalidSettingException wrong) {
      throw new UsageException("etcd: " + wrong.key() + ": " + wrong.getMessage(), wrong);
    }
  }

  private static EtcdSettings both(EtcdSettings file, Settings code) {
    EtcdSettings.Ports ports = file.ports();
    return new EtcdSettings(
        code.autoScalingGroup.isEmpty() && code.members.isEmpty()
            ? file.group()
            : new GroupSettings(code.autoScalingGroup, Optional.empty(), code.members),
        file.regions(),
        file.securityGroup(),
        file.binary(),
        file.previousBinary(),
        file.dataDirectory(),
        new EtcdSettings.Ports(
            code.clientPort.orElse(ports.client()), ports.peer(), ports.metrics()),
        file.checksPort(),
        file.tls(),
        file.clientCertAuth(),
        file.plainAcrossRegions(),
        file.auth(),
        file.snapshots(),
        file.localSnapshots(),
        code.snapshotTool.or(file::snapshotTool),
        file.size(),
        file.zone(),
        file.name(),
        file.grace(),
        file.foundingWait(),
        file.formingDeadline(),
        file.onStop(),
        file.stopTimeout(),
        file.extraArgs());
  }

  @Override
  public Etcd dryRun() {
    return new DefaultEtcd(cluster, true);
  }

  @Override
  public Report snapshot(String to) {
    return cluster.run(ENGINE, "snapshot", new SnapshotCommand.Options(Optional.of(to)), dry);
  }

  @Override
  public Report recover(boolean acceptDataLoss, List<String> poweredOff) {
    return cluster.run(
        ENGINE,
        "recover",
        new RecoverCommand.Options(acceptDataLoss, poweredOff, Duration.ofMinutes(30)),
        dry);
  }

  @Override
  public Status status() {
    ClusterStatus status = (ClusterStatus) cluster.ask(ENGINE, "status", new NoSettings()).value();
    return new Status(
        status.state() == ClusterStatus.State.HEALTHY,
        status.members().stream()
            .map(row ->
                new Member(
                    row.name(),
                    row.clientUrls(),
                    row.state() == Row.State.LEADER,
                    row.state() != Row.State.SILENT))
            .toList(),
        status.findings());
  }
}
