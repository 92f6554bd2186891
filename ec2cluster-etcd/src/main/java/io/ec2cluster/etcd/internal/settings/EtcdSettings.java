package io.ec2cluster.etcd.internal.settings;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.config.Setting;
import io.ec2cluster.config.Template;
import io.ec2cluster.etcd.internal.group.Group;
import io.ec2cluster.etcd.internal.snapshot.SnapshotSettings;
import io.ec2cluster.etcd.internal.tls.TlsSettings;
import io.ec2cluster.internal.settings.SettingProblems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The section {@code etcd} of the configuration. */
public record EtcdSettings(
    @Setting("who is to be one cluster; with cloud: local the nodes of the directory")
        GroupSettings group,
    @Setting("the regions of the group, the first with the coordination table; default: this one")
        List<String> regions,
    @Setting(
            "with several regions: what is opened to the other regions' members; default: this node's only security group")
        Optional<String> securityGroup,
    @Setting(value = "the etcd program", defaultValue = "/usr/bin/etcd") Path binary,
    @Setting(
            "etcd of the version before: what a node starts while others run that version, until all can run 'binary'")
        Optional<Path> previousBinary,
    @Setting(value = "etcd's data directory", defaultValue = "/var/lib/etcd") Path dataDirectory,
    @Setting("ports, the same on every member") Ports ports,
    @Setting("port on which etcd run serves the health checks as metrics; unset: none")
        Optional<Integer> checksPort,
    @Setting("certificates and keys; without them plain HTTP") Optional<TlsSettings> tls,
    @Setting("whether clients need a certificate; default: yes, but for plain HTTP on loopback")
        Optional<Boolean> clientCertAuth,
    @Setting(
            value = "whether members in several regions may speak plain HTTP over the internet",
            defaultValue = "false")
        boolean plainAcrossRegions,
    @Setting("the user of etcd, where the cluster asks for one") Optional<Auth> auth,
    @Setting("scheduled snapshots") Optional<SnapshotSettings> snapshots,
    @Setting(
            value = "without snapshots: whether the leader's node keeps two in state-dir",
            defaultValue = "true")
        boolean localSnapshots,
    @Setting("etcdutl, or etcdctl of 3.4 and 3.5; default: beside binary")
        Optional<Path> snapshotTool,
    @Setting("how many members the group is to have; default: as many as group: members lists")
        Optional<Integer> size,
    @Setting("the hosted zone of the cluster's DNS records; unset: none are written")
        Optional<String> zone,
    @Setting("below the zone, the name of the records, a template; default: the cluster's name")
        Optional<Template> name,
    @Setting(value = "how long a member has been gone when it is removed", defaultValue = "5m")
        Duration grace,
    @Setting(
            value =
                "how long the first nodes wait for the rest of the group before they create the cluster",
            defaultValue = "2m")
        Duration foundingWait,
    @Setting(
            value =
                "how long to wait before creating the cluster again, if a node is lost before it has come up",
            defaultValue = "2m")
        Duration formingDeadline,
    @Setting(
            value =
                "whether this node gives up its membership when etcd run is ended: leave-if-terminating, stay or leave",
            defaultValue = "leave-if-terminating")
        OnStop onStop,
    @Setting(
            value = "how long moving the leadership and leaving may take when etcd run is ended",
            defaultValue = "60s")
        Duration stopTimeout,
    @Setting("further arguments of etcd, such as --heartbeat-interval=50") List<String> extraArgs) {
  private static final int LARGEST = 50;

  /** Arguments that ec2cluster sets itself. Another value would make the node another member. */
  private static final List<String> OURS =
      List.of(
          "name",
          "data-dir",
          "wal-dir",
          "listen-",
          "advertise-",
          "initial-",
          "config-file",
          "cert-file",
          "key-file",
          "trusted-ca-file",
          "client-cert-auth",
          "auto-tls",
          "peer-cert-file",
          "peer-key-file",
          "peer-trusted-ca-file",
          "peer-client-cert-auth",
          "peer-auto-tls");

  /** Refuses impossible sizes, and arguments that ec2cluster sets itself. */
  public EtcdSettings {
    extraArgs = List.copyOf(extraArgs);
    regions = List.copyOf(regions);
    SettingProblems found = new SettingProblems();
    if (Set.copyOf(regions).size() < regions.size()) {
      found.add("regions", "found " + regions + ", expected each one once");
    }
    if (!regions.isEmpty() && group.scaling().isEmpty()) {
      found.add(
          "regions",
          "found without group: auto-scaling-group or stack, expected one of them beside it");
    }
    if (size.isPresent() && (size.get() < 1 || size.get() > LARGEST)) {
      found.add("size", "found " + size.get() + ", expected 1 to " + LARGEST + " members");
    }
    if (clientCertAuth.isPresent()
        && tls.flatMap(TlsSettings::clientCertAuth).equals(clientCertAuth.map(yes -> !yes))) {
      found.add("client-cert-auth", "found the opposite below tls, expected only one of the two");
    }
    checksPort.ifPresent(port -> {
      Ports.check("checks-port", port, found);
      if (List.of(ports.client(), ports.peer(), ports.metrics()).contains(port)) {
        found.add("checks-port", "found " + port + ", expected one that is not among etcd's ports");
      }
    });
    found.checkPositive("grace", grace);
    found.checkPositive("founding-wait", foundingWait);
    found.checkPositive("forming-deadline", formingDeadline);
    found.checkPositive("stop-timeout", stopTimeout);
    extraArgs.stream()
        .filter(EtcdSettings::isOurs)
        .forEach(argument ->
            found.add(
                "extra-args",
                "found '%s', expected none of the arguments that ec2cluster gives itself: %s"
                    .formatted(argument, OURS)));
    found.throwIfAny();
  }

  /** What the user has said of client certificates, in either of the two places. */
  public Optional<Boolean> clientCertificates() {
    return clientCertAuth.or(() -> tls.flatMap(TlsSettings::clientCertAuth));
  }

  private static boolean isOurs(String argument) {
    String name = argument.replaceFirst("^--?", "");
    return !argument.startsWith("-") || OURS.stream().anyMatch(name::startsWith);
  }

  /** The section {@code etcd: auth}. */
  record Auth(
      @Setting(value = "the user of etcd as which ec2cluster works", defaultValue = "root")
          String user,
      @Setting("its password") Secret password) {
    /** Refuses a user without a name. */
    Auth {
      if (user.isBlank()) {
        throw new InvalidSettingException("user", "found nothing, expected a user of etcd");
      }
    }
  }

  /** The section {@code etcd: ports}. */
  public record Ports(
      @Setting(value = "port for clients", defaultValue = "2379") int client,
      @Setting(value = "port for the other members", defaultValue = "2380") int peer,
      @Setting(value = "port for metrics and health", defaultValue = "2381") int metrics) {
    private static final int LARGEST = 65_535;

    /** Refuses invalid ports, and one port for two purposes. */
    public Ports {
      SettingProblems found = new SettingProblems();
      check("client", client, found);
      check("peer", peer, found);
      check("metrics", metrics, found);
      if (found.isEmpty() && (client == peer || peer == metrics || client == metrics)) {
        found.add(
            "client",
            "found the ports %d, %d and %d, expected three different ones"
                .formatted(client, peer, metrics));
      }
      found.throwIfAny();
    }

    private static void check(String key, int port, SettingProblems found) {
      if (port < 1 || port > LARGEST) {
        found.add(key, "found " + port + ", expected a port: 1 to 65535");
      }
    }
  }

  /** What happens to this node's membership when {@code etcd run} ends. */
  public enum OnStop {
    /** The membership is given up if the node leaves its group for good. A reboot keeps it. */
    LEAVE_IF_TERMINATING,
    /** The membership is kept, whatever happens. */
    STAY,
    /** The membership is given up. */
    LEAVE;

    /** Whether to leave. If the group cannot be read, that proves nothing, and the member stays. */
    public boolean leaves(Group group, Consumer<String> reporter) throws InterruptedException {
      if (this != LEAVE_IF_TERMINATING) {
        return this == LEAVE;
      }
      try {
        return group.isLosingSelf();
      } catch (EnvironmentException unread) {
        reporter.accept(
            "cannot find out whether this node is terminating, so it stays a member: "
                + unread.getMessage());
        return false;
      }
    }
  }
}
