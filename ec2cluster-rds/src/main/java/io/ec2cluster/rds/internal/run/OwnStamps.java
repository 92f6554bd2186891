package io.ec2cluster.rds.internal.run;

import com.google.common.collect.Maps;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The {@link Stamp#LEAVE} stamps of one command, which are kept in memory. So a command needs no
 * permission to tag what it deletes, and never counts on a wait that it has not seen itself.
 */
final class OwnStamps {
  private final Map<String, String> byId = new HashMap<>();

  void put(DbInstance instance, Map<String, String> tags) {
    byId.put(instance.id(), Objects.requireNonNull(tags.get(Stamp.LEAVE)));
  }

  /** The fleet with these stamps in place of those of {@code rds run}. */
  Fleet on(Fleet fleet) {
    return new Fleet(fleet.master().map(this::on), Maps.transformValues(fleet.others(), this::on));
  }

  private DbInstance on(DbInstance instance) {
    Map<String, String> tags = new HashMap<>(instance.tags());
    tags.keySet().removeAll(List.of(Stamp.CREATION, Stamp.HEALTH));
    tags.put(Stamp.LEAVE, byId.getOrDefault(instance.id(), ""));
    return instance.withTags(tags);
  }
}
