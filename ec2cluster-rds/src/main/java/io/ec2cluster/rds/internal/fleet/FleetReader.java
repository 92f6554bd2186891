package io.ec2cluster.rds.internal.fleet;

import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads the instances of a cluster. One filtered request is enough for any number of replicas. A
 * second one follows if the master lists replicas that were not known before. For use by one
 * thread.
 */
public final class FleetReader {
  private final RdsApi api;
  private final RdsClusterSettings settings;
  private final Set<String> known;

  public FleetReader(RdsApi api, RdsClusterSettings settings) {
    this.api = api;
    this.settings = settings;
    this.known = new LinkedHashSet<>(settings.instanceIds());
  }

  /** Reads an instance too that is not listed, and may no longer follow the master. */
  public void include(String id) {
    known.add(id);
  }

  /**
   * Reads the fleet. If the description lacks the master, it is requested by its id: only RDS's own
   * "not found" means that there is none.
   */
  public Fleet read() {
    Map<String, DbInstance> found = new LinkedHashMap<>(described(known));
    String masterId = settings.master().instanceId();
    Optional<DbInstance> master =
        Optional.ofNullable(found.get(masterId)).or(() -> api.find(masterId));
    master
        .map(there -> missing(there, found.keySet()))
        .filter(ids -> !ids.isEmpty())
        .ifPresent(ids -> add(ids, found));
    found.remove(masterId);
    return new Fleet(master, inOrder(found));
  }

  private void add(List<String> ids, Map<String, DbInstance> found) {
    known.addAll(ids);
    found.putAll(described(ids));
  }

  /**
   * The replicas that the master lists and the description lacks. Either they were not known
   * before, or the description is out of date. Replicas in other regions are listed by their ARNs;
   * their number is not ours to change.
   */
  private static List<String> missing(DbInstance master, Set<String> found) {
    return master.replicas().stream()
        .filter(id -> !id.startsWith("arn:") && !found.contains(id))
        .toList();
  }

  private Map<String, DbInstance> described(Collection<String> ids) {
    return api.describe(List.copyOf(ids)).stream()
        .collect(Collectors.toMap(DbInstance::id, Function.identity(), (first, second) -> second));
  }

  private Map<String, DbInstance> inOrder(Map<String, DbInstance> found) {
    Map<String, DbInstance> ordered = new LinkedHashMap<>();
    for (String id : known) {
      Optional.ofNullable(found.get(id)).ifPresent(instance -> ordered.put(id, instance));
    }
    return ordered;
  }
}
