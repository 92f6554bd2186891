package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.redis.internal.server.PersistenceFiles;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import java.util.Optional;

/** What data this node holds, and in which role its server would start, according to its files. */
public final class DataOnDisk {
  private final Server server;

  public DataOnDisk(Server server) {
    this.server = server;
  }

  /**
   * A replica if the configuration says so, whoever wrote it. A primary if ec2cluster has written
   * its settings. Otherwise empty.
   */
  public Optional<Role> preparedRole() {
    if (server.conf().isReplica()) {
      return Optional.of(Role.REPLICA);
    }
    return server.config().isManaged() ? Optional.of(Role.PRIMARY) : Optional.empty();
  }

  /**
   * A Redis data set has no identity that survives a promotion or a restart, because both change
   * its replication id. So the record gets no identity, and histories are compared where it
   * matters.
   */
  public NodeData probe() {
    boolean running = server.isRunning();
    PersistenceFiles persistence = server.persistence();
    Optional<Role> madeFor = preparedRole();
    String description =
        (running ? "a running server in " + server.layout().directory() : persistence.description())
            + madeFor.map(role -> ", prepared for a " + role.label()).orElse("");
    return running || !persistence.isEmpty()
        ? new NodeData(NodeData.Kind.PRESENT, Optional.empty(), madeFor, description)
        : new NodeData(NodeData.Kind.EMPTY, Optional.empty(), madeFor, description);
  }

  /** True if that cannot be ruled out. */
  public boolean holdsKeys() {
    return server.isRunning()
        ? server.ask().map(info -> info.keys() > 0).orElse(true)
        : !server.persistence().isEmpty();
  }
}
