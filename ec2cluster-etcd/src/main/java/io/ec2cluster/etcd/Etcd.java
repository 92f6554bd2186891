package io.ec2cluster.etcd;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Report;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An etcd cluster, from a member or any machine that reaches the members. Each call blocks until it
 * is done; interrupt the thread to cancel it. Take one snapshot at a time on a machine.
 */
public interface Etcd {
  /** With the section {@code etcd} of the cluster's configuration. */
  static Etcd of(Ec2Cluster cluster) {
    return new DefaultEtcd(cluster, false);
  }

  /**
   * With settings that replace those of the configuration.
   *
   * @throws io.ec2cluster.UsageException if one of them is wrong
   */
  static Etcd of(Ec2Cluster cluster, Consumer<Settings> settings) {
    return DefaultEtcd.of(cluster, settings);
  }

  /** A copy whose changes are only planned. */
  Etcd dryRun();

  /**
   * Takes a snapshot, restores it to try it, and keeps it. Nothing is overwritten.
   *
   * @param to a file, or {@code s3://BUCKET/KEY}
   */
  Report snapshot(String to);

  /**
   * Brings back a cluster that has lost its quorum, from the survivor with the newest data, and
   * waits up to 30 minutes for the nodes to join. {@code etcd run} must work on them. It is refused
   * while there is a quorum, or if a node neither answers nor is proven gone.
   */
  default Report recover() {
    return recover(false, List.of());
  }

  /**
   * Like {@link #recover()}, without some nodes.
   *
   * @param acceptDataLoss whether to go on without nodes that do not answer or cannot use their
   *     data, as long as they cannot be a quorum
   * @param poweredOff the names of nodes that you know to be switched off; their data is given up
   */
  Report recover(boolean acceptDataLoss, List<String> poweredOff);

  /**
   * Asks every member.
   *
   * @throws io.ec2cluster.Ec2ClusterException if the group or the founding record cannot be read
   */
  Status status();

  /**
   * The cluster now.
   *
   * @param healthy whether all members are there, vote and answer
   * @param members those that a quorum confirms; none without a quorum
   * @param problems as text
   */
  record Status(boolean healthy, List<Member> members, List<String> problems) {
    /** Copies the lists. */
    public Status {
      members = List.copyOf(members);
      problems = List.copyOf(problems);
    }
  }

  /** A member: where clients reach it, whether it leads, and whether it answered. */
  record Member(String name, List<String> clientUrls, boolean leader, boolean answers) {
    /** Copies the list. */
    public Member {
      clientUrls = List.copyOf(clientUrls);
    }
  }

  /** Settings given in code, named like the keys of the section {@code etcd}. */
  final class Settings {
    Optional<String> autoScalingGroup = Optional.empty();
    List<String> members = List.of();
    Optional<Integer> clientPort = Optional.empty();
    Optional<Path> snapshotTool = Optional.empty();

    Settings() {}

    /** The Auto Scaling group whose instances are the members. */
    public Settings autoScalingGroup(String name) {
      autoScalingGroup = Optional.of(name);
      return this;
    }

    /** Instead of a group: the IP addresses of all members. */
    public Settings members(String... addresses) {
      members = List.of(addresses);
      return this;
    }

    /** The members' port for clients. */
    public Settings clientPort(int port) {
      clientPort = Optional.of(port);
      return this;
    }

    /** The program on this machine that tries a snapshot: etcdutl, or etcdctl of 3.4 and 3.5. */
    public Settings snapshotTool(Path program) {
      snapshotTool = Optional.of(program);
      return this;
    }
  }
}
