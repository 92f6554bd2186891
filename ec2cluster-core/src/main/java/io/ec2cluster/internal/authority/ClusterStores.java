package io.ec2cluster.internal.authority;

import com.google.common.collect.Comparators;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Cloud;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The back end's own zone and table, for one cluster. Nothing is opened before it is used.
 *
 * @param table the table's name, as the mirror gives it
 * @param limit how long a call may take, if it is not to be retried as usual
 */
record ClusterStores(
    Cloud backEnd,
    String cluster,
    RoleNames names,
    String table,
    Sightings sightings,
    Time time,
    Optional<Duration> limit) {
  /** The same stores with this limit, unless they have a shorter one. */
  ClusterStores within(Duration longest) {
    return new ClusterStores(
        backEnd,
        cluster,
        names,
        table,
        sightings,
        time,
        Optional.of(Comparators.min(longest, limit.orElse(longest))));
  }

  HostedZone zone() {
    HostedZone zone = backEnd.zone();
    sightings.sawZone(zone.id());
    return limit.map(zone::answeringWithin).orElse(zone);
  }

  String zoneId() {
    return sightings.zoneId().orElseGet(() -> zone().id());
  }

  List<RecordSet> listZone(DnsName top) {
    List<RecordSet> sets = zone().list(top);
    if (names.record().isAtOrBelow(top)) {
      sightings.sawRecord(RecordFields.find(sets, names));
    }
    return sets;
  }

  /** The zone's TXT record. */
  Optional<RecordFields> record() {
    return RecordFields.find(listZone(names.primary()), names);
  }

  ItemStore items() {
    return new ItemStore(
        backEnd.records(),
        ItemStore.keyOf("failover", cluster, names, backEnd, this::zoneId),
        sightings,
        time,
        limit);
  }

  Set<DnsName> pools() {
    return names.replica().map(Set::of).orElse(Set.of());
  }

  /** Refuses a mirror of another table than the configured one. */
  void requireTableOf(RecordFields mirror) {
    if (!mirror.table().equals(table)) {
      throw new UsageException(
          "coordination.table is '%s', but the record %s says that the role is in the table '%s': set coordination.table to that"
              .formatted(table, names.record(), mirror.table()));
    }
  }
}
