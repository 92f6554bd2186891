package io.ec2cluster.internal.store;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.coordination.RecordTable;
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
 * @param configuredTable the table's name in the settings
 * @param followsMirror whether a table that the mirror names takes precedence over the configured
 *     one
 * @param limit how long a call may take, if it is not to be retried as usual
 */
record ZoneAndTable(
    Cloud backEnd,
    String cluster,
    RoleNames names,
    String configuredTable,
    boolean followsMirror,
    StorageCache cache,
    Time time,
    Optional<Duration> limit) {
  /** The time limit for a call whose caller has a fallback. */
  static final Duration ONE_TRY = Duration.ofSeconds(10);

  /** The same stores with this limit, unless they have a shorter one. */
  ZoneAndTable within(Duration longest) {
    return new ZoneAndTable(
        backEnd,
        cluster,
        names,
        configuredTable,
        followsMirror,
        cache,
        time,
        Optional.of(Comparators.min(longest, limit.orElse(longest))));
  }

  /** The same stores with the table that the mirror names. */
  ZoneAndTable followingMirror() {
    return new ZoneAndTable(backEnd, cluster, names, configuredTable, true, cache, time, limit);
  }

  String table() {
    return followsMirror ? cache.table().orElse(configuredTable) : configuredTable;
  }

  private RecordTable records() {
    String table = table();
    return table.equals(configuredTable)
        ? backEnd.records()
        : backEnd.as(AwsCloud.class).map(aws -> aws.dynamoDb(table)).orElseGet(backEnd::records);
  }

  HostedZone zone() {
    HostedZone zone = backEnd.zone();
    cache.sawZone(zone.id());
    return limit.map(zone::answeringWithin).orElse(zone);
  }

  String zoneId() {
    return cache.zoneId().orElseGet(() -> zone().id());
  }

  List<RecordSet> listZone(DnsName top) {
    List<RecordSet> sets = zone().list(top);
    if (names.record().isAtOrBelow(top)) {
      cache.sawRecord(RecordFields.find(sets, names));
    }
    return sets;
  }

  /** The zone's TXT record. */
  Optional<RecordFields> record() {
    return RecordFields.find(listZone(names.primary()), names);
  }

  ItemStore items() {
    return new ItemStore(
        records(),
        ItemStore.keyOf("failover", cluster, names, backEnd, this::zoneId),
        cache,
        time,
        limit);
  }

  /** Why the role record cannot be read from the table that the mirror names; empty if it can. */
  Optional<String> loss() {
    try {
      return followingMirror().within(ONE_TRY).items().names().isPresent()
          ? Optional.empty()
          : Optional.of("the role record is not in DynamoDB");
    } catch (EnvironmentException unreadable) {
      return Optional.of(String.valueOf(unreadable.getMessage()));
    }
  }

  /** Refuses a mirror of another table than the one in use. */
  void requireTableOf(RecordFields mirror) {
    if (mirror.table().equals(table())) {
      return;
    }
    String found =
        "coordination.table is '%s', but the record %s says that the role record is in the DynamoDB table '%s'"
            .formatted(table(), names.record(), mirror.table());
    Optional<String> loss = loss();
    if (loss.isEmpty()) {
      throw new UsageException(found + ": set coordination.table to that");
    }
    throw new LostTableException(
        true,
        "%s (%s). If that table is lost, as after its stack was deleted, run 'ec2cluster lease move --to zone --force'"
            .formatted(found, loss.get()));
  }

  Set<DnsName> pools() {
    return names.replica().map(Set::of).orElse(Set.of());
  }
}
