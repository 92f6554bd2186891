package io.ec2cluster.internal.store.record;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the role record says about major versions, stored as {@code versions=DATA:14,DATA:15} and
 * {@code way-back=DATA:INSTANCE}. An upgrade gives the data a new identity. Each version is tied to
 * one, so it stays right when an older backup is restored or the cluster is founded anew.
 */
public record DataVersions(RoleRecord record) {
  private static final String VERSIONS = "versions";
  private static final String WAY_BACK = "way-back";
  private static final Pattern ENTRY = Pattern.compile("(?:^|,)([^:,]{1,200}+):(\\d{1,3})");

  /** As many as fit into one string of the record. */
  private static final int REMEMBERED = 8;

  /** The replica that keeps the data from before an upgrade, and that data. */
  public record WayBack(String instanceId, String identity, int version) {}

  /** That of the cluster's data; empty if it was never upgraded. */
  public Optional<Integer> current() {
    return record.dataIdentity().flatMap(this::of);
  }

  /** Empty unless the cluster has had this data before or after an upgrade. */
  public Optional<Integer> of(String identity) {
    return Optional.ofNullable(all().get(identity));
  }

  /** Empty once it is ended, or the cluster has that data again. */
  public Optional<WayBack> wayBack() {
    List<String> parts =
        Splitter.on(':').limit(2).splitToList(record.others().getOrDefault(WAY_BACK, ""));
    String identity = parts.getFirst();
    return parts.size() < 2
            || current().isEmpty()
            || record.dataIdentity().equals(Optional.of(identity))
        ? Optional.empty()
        : of(identity).map(version -> new WayBack(parts.getLast(), identity, version));
  }

  public boolean isWayBack(String instanceId) {
    return wayBack().filter(kept -> kept.instanceId().equals(instanceId)).isPresent();
  }

  private Map<String, Integer> all() {
    Map<String, Integer> all = new LinkedHashMap<>();
    ENTRY
        .matcher(record.others().getOrDefault(VERSIONS, ""))
        .results()
        .forEach(entry -> all.put(entry.group(1), Integer.parseInt(entry.group(2))));
    return all;
  }

  /** The further fields of the record after its data was upgraded. */
  public Map<String, String> upgraded(int from, String identity, int to, Optional<String> wayBack) {
    String before = record.dataIdentity().orElseThrow();
    Map<String, Integer> all = all();
    all.remove(before);
    all.put(before, from);
    all.put(identity, to);
    Map<String, String> fields = withoutWayBack();
    fields.put(
        VERSIONS,
        Joiner.on(',')
            .withKeyValueSeparator(':')
            .join(Iterables.skip(all.entrySet(), Math.max(0, all.size() - REMEMBERED))));
    wayBack.ifPresent(instance -> fields.put(WAY_BACK, before + ":" + instance));
    return fields;
  }

  /** The further fields of the record without its way back. */
  public Map<String, String> withoutWayBack() {
    Map<String, String> fields = new LinkedHashMap<>(record.others());
    fields.remove(WAY_BACK);
    return fields;
  }
}
