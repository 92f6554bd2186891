package io.ec2cluster.rds.internal.fleet;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.rds.internal.api.DbInstance;
import java.util.Map;
import java.util.Optional;

/**
 * The existing instances of a cluster, as one poll found them.
 *
 * @param master the master
 * @param others the other instances by id, in the order in which they were requested: those that
 *     the configuration names, and others that follow the master
 */
public record Fleet(Optional<DbInstance> master, Map<String, DbInstance> others) {
  /** Copies the map and keeps its order. */
  public Fleet {
    others = ImmutableMap.copyOf(others);
  }

  /** An instance, the master included. */
  public Optional<DbInstance> find(String id) {
    return master
        .filter(instance -> instance.id().equals(id))
        .or(() -> Optional.ofNullable(others.get(id)));
  }

  /** The master, if readers can be sent to it now. */
  public Optional<DbInstance> readableMaster() {
    return master.filter(found -> found.isAvailable() && found.endpoint().isPresent());
  }

  public boolean isAvailable(String id) {
    return find(id).map(DbInstance::isAvailable).orElse(false);
  }

  public boolean followsMaster(DbInstance replica) {
    return master.isPresent() && replica.follows(master.get());
  }
}
