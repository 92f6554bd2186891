package io.ec2cluster.etcd;

import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.node.NodeLifecycle;
import io.ec2cluster.etcd.internal.server.DataDirectory;
import java.util.Optional;

/** A simulated node: an instance with a disk and, sometimes, an etcd. */
public final class SimNode {
  public final GroupMember self;
  public Optional<DataDirectory.Identity> disk = Optional.empty();
  Optional<Etcd> process = Optional.empty();
  public boolean terminated;
  public boolean off;
  boolean isolated;

  /** Its etcd ends at once, before it has written anything. */
  boolean cannotStart;

  /** As a learner its etcd runs, and never catches up. */
  boolean neverCatchesUp;

  /** Until when the leader sends it a snapshot, during which it answers nobody. */
  long loadsUntil = Long.MIN_VALUE;

  /** Whether its etcd has had a quorum since it started. Until then it answers nobody. */
  boolean ready;

  Optional<NodeLifecycle> life = Optional.empty();

  /** The group takes it out, and holds it until its hook is completed. */
  public boolean leaving;

  /** Whether there was a formed cluster when its tool last probed. */
  boolean sawFormed;

  /** etcd that runs. */
  public record Etcd(DataDirectory.Identity identity, boolean open) {}

  SimNode(String name, String host) {
    this.self = new GroupMember(name, "http://" + host + ":2380", "http://" + host + ":2379");
  }

  String name() {
    return self.name();
  }

  boolean isUp() {
    return !terminated && !off;
  }

  String privateUrl() {
    return "http://private-" + name() + ":1";
  }

  boolean isReachableFrom(SimNode other) {
    return isUp() && (other == this || (!isolated && !other.isolated));
  }
}
