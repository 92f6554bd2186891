package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdSilence;
import io.ec2cluster.etcd.internal.cluster.DatabaseSpace;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.node.ClientAdmission;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.etcd.internal.server.EtcdProcess;
import io.ec2cluster.etcd.internal.server.EtcdVersion;
import io.ec2cluster.etcd.internal.server.ServiceUser;
import io.ec2cluster.etcd.internal.settings.ClusterCertificate;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.etcd.internal.settings.SnapshotFactory;
import io.ec2cluster.etcd.internal.tls.TlsContext;
import io.ec2cluster.etcd.internal.tls.TlsSettings;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.inspections.DiskSpace;
import io.ec2cluster.internal.os.inspections.ListeningPort;
import io.ec2cluster.internal.os.inspections.WritableFolder;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The checks of {@code doctor} for etcd on this node. */
public final class EtcdInspections {
  /** etcd keeps five log files of 64 MB, and snapshots beside them. */
  private static final DataSize NEEDED = DataSize.parse("512MiB");

  private static final String INSTALL_TOOL = "install it, or set etcd.snapshot-tool";

  private final OperationContext context;
  private final NodeFactory factory;
  private final EtcdSettings settings;
  private final Machine machine;

  public EtcdInspections(OperationContext context, Machine machine) {
    this.context = context;
    this.factory = new NodeFactory(context);
    this.settings = factory.settings();
    this.machine = machine;
  }

  public List<Inspection> all() {
    List<Inspection> all = new ArrayList<>();
    all.add(program("binary", settings.binary()));
    settings.previousBinary().ifPresent(previous -> all.add(program("previous-binary", previous)));
    all.add(new Inspection("snapshot tool", INSTALL_TOOL, this::tool));
    if (machine.systemdRuns()) {
      all.add(new Inspection("program systemd-notify", "", () -> notifier(machine)));
    }
    Path data = settings.dataDirectory();
    all.add(WritableFolder.inspection("data directory", data, "etcd.data-directory"));
    all.add(new Inspection("owner of data", "check etcd.data-directory", this::owner));
    all.add(DiskSpace.inspection("space for data", data, NEEDED));
    all.add(
        Inspection.of(
            "quota",
            "see 'ec2cluster etcd status'",
            factory::memberClients,
            "metadata and certificates",
            clients -> () -> quota(clients.api())));
    if (settings.snapshots().isPresent() || settings.localSnapshots()) {
      all.add(
          Inspection.of(
              "scheduled snapshots",
              "see 'ec2cluster etcd status'",
              factory::memberClients,
              "metadata and certificates",
              clients -> () -> snapshots(clients.api())));
    }
    all.add(port("client", settings.ports().client()));
    all.add(port("peer", settings.ports().peer()));
    all.add(port("metrics", settings.ports().metrics()));
    all.add(
        new Inspection("group", "check etcd.group and the permissions to read it", this::group));
    all.add(
        new Inspection("clients", "see 'TLS and users' in docs/engines/etcd.md", this::clients));
    if (settings.tls().isPresent()) {
      all.add(
          Inspection.of(
              "certificates",
              "put good files where etcd.tls says, readable by etcd's user",
              factory::address,
              "metadata",
              address -> () -> certificates(settings.tls().get())));
    }
    ClusterCertificate issued = new ClusterCertificate(context);
    if (issued.isWanted()) {
      all.add(
          new Inspection(
              "certificates",
              "check certificates.authority",
              () -> issued.find().orElseThrow().finding()));
    }
    if (settings.zone().isPresent()) {
      all.add(new Inspection("zone of records", "check etcd.zone", this::zone));
    }
    all.add(new Inspection("start at boot", "", () -> bootStart(machine)));
    return all;
  }

  private Inspection program(String key, Path program) {
    return new Inspection(
        "program " + key,
        "install etcd 3.4 to 3.7 (Debian: apt-get install etcd-server), or set etcd." + key,
        () -> {
          RunCommand.requireProgram(key, program);
          EtcdVersion version = EtcdVersion.ofProgram(program, context.commands());
          String found = "etcd " + version + ", " + program;
          return version
              .fault()
              .map(fault -> Finding.warning(found + ", which " + fault, "install a newer version"))
              .orElseGet(() -> Finding.ok(found));
        });
  }

  /** {@code etcd run} starts without it, unless the configuration names a place for snapshots. */
  private Finding tool() throws InterruptedException {
    try {
      return Finding.ok(new SnapshotFactory(context).usableTool().program().toString());
    } catch (UsageException missing) {
      String found = String.valueOf(missing.getMessage());
      return settings.snapshots().isPresent()
          ? Finding.problem(found, INSTALL_TOOL)
          : Finding.warning(found, INSTALL_TOOL);
    }
  }

  static Finding notifier(Machine machine) {
    Optional<Path> program = machine.find("systemd-notify");
    return program.isPresent()
        ? Finding.ok(program.get().toString())
        : Finding.warning(
            "systemd-notify is not in PATH: the unit would never count as started",
            "install it; it is a part of the package systemd");
  }

  /** Root can use any file, so for root it is the owners that show what the service cannot. */
  private Finding owner() {
    Path data = settings.dataDirectory();
    Optional<UserPrincipal> other = ServiceUser.of(machine, data).other();
    String user = other.map(UserPrincipal::getName).orElse(machine.user());
    Optional<Path> foreign =
        new EtcdDirectory(data, context.time())
            .findEntry(entry ->
                other.isPresent() ? !belongsTo(entry, other.get()) : !Files.isWritable(entry));
    return foreign.isEmpty()
        ? Finding.ok("user '%s' can use what is in %s".formatted(user, data))
        : Finding.warning(
            "%s does not belong to user '%s'".formatted(foreign.get(), user),
            "if 'etcd run' runs as that user: chown -R %s: %s/".formatted(user, data));
  }

  private static boolean belongsTo(Path entry, UserPrincipal user) {
    try {
      return Files.getOwner(entry).equals(user);
    } catch (IOException missing) {
      return false;
    }
  }

  private Finding quota(EtcdApi.Access access) throws InterruptedException {
    EtcdProcess process = factory.process();
    if (!process.runs()) {
      return Finding.notChecked("etcd does not run here");
    }
    try {
      DatabaseSpace space = DatabaseSpace.of(access.at(process.clientUrl()));
      return space.isNearlyFull()
          ? Finding.warning(space.found() + ", and at 100 % all writes stop", space.remedy())
          : Finding.ok(space.found());
    } catch (EtcdSilence silent) {
      return Finding.notChecked(String.valueOf(silent.getMessage()));
    }
  }

  private Finding snapshots(EtcdApi.Access access) throws InterruptedException {
    EtcdProcess process = factory.process();
    if (!process.runs()) {
      return Finding.notChecked("etcd does not run here");
    }
    return new SnapshotHealth(access.at(process.clientUrl()))
        .problem()
        .map(problem ->
            Finding.problem(problem, "check etcd.snapshots.to and the log on the leader's node"))
        .orElseGet(() -> Finding.ok("the leader reports no failure"));
  }

  private Inspection port(String key, int port) {
    return ListeningPort.inspection(
        "port for " + key,
        "etcd.ports." + key,
        () -> port,
        () -> factory.process().id().stream().toList());
  }

  private Finding group() throws InterruptedException {
    GroupView view = factory.view();
    String found = "%d of %d nodes are there".formatted(view.members().size(), view.size());
    return view.isComplete()
        ? Finding.ok(found)
        : Finding.warning(found, "start the others: the cluster is created once all are there");
  }

  private Finding clients() {
    ClientAdmission admission = factory.admission();
    admission.requireProtection();
    if (!admission.demandsCertificates()) {
      return Finding.ok("etcd asks for no certificate");
    }
    admission.requireNobodyLockedOut(factory.storedFounding(factory.cluster())::readStamped);
    return Finding.ok("etcd demands a certificate of each");
  }

  /** Makes the same checks as {@code etcd run} before it starts anything. */
  private Finding certificates(TlsSettings tls) {
    var _ = factory.memberClients();
    Set<String> endings = TlsContext.endings(tls, context.time().now());
    return endings.isEmpty()
        ? Finding.ok("certificates and keys can be used")
        : Finding.warning(
            String.join("; ", endings),
            "renew them in time: put the new ones in their place, where they are reloaded");
  }

  private Finding zone() {
    List<String> messages = new ArrayList<>();
    factory.records().ifPresent(records -> records.require(messages::add));
    return messages.isEmpty()
        ? Finding.ok(settings.zone().orElseThrow() + " can be read")
        : Finding.problem(
            String.join("; ", messages), "check etcd.zone and the permission to read it");
  }

  /** The package's own etcd would be a separate cluster on the same ports. */
  static Finding bootStart(Machine machine) {
    Optional<Path> link = machine.enabled("etcd.service");
    if (link.isEmpty()) {
      return Finding.ok("no unit etcd.service is enabled");
    }
    return machine.systemdRuns()
        ? Finding.problem(
            link.get() + ": the package's own etcd starts at boot, a cluster of its own",
            "systemctl disable --now etcd; 'ec2cluster etcd run' starts etcd")
        : Finding.notChecked("etcd.service is enabled, and systemd does not run here");
  }
}
