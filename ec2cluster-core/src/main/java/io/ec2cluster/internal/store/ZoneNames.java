package io.ec2cluster.internal.store;

import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.role.RoleNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A cluster's own record sets as the zone holds them. Others at its names, such as MX records, stay
 * in the zone in both formats.
 *
 * @param pointers the primary name and the pool
 */
record ZoneNames(Optional<RecordFields> record, List<RecordSet> pointers) {
  /** The set identifier under which the mirror shows the primary in an empty pool. */
  static final String STAND_IN = "ec2cluster-primary";

  /** Reads the TXT record first, so that the pool is no older than it. */
  static ZoneNames read(ZoneAndTable stores, Set<DnsName> pools) {
    RoleNames names = stores.names();
    List<RecordSet> top = stores.listZone(names.primary());
    List<RecordSet> pointers =
        new ArrayList<>(top.stream().filter(set -> isPrimary(set, names)).toList());
    for (DnsName pool : pools) {
      stores.listZone(pool).stream().filter(set -> isMember(set, pool)).forEach(pointers::add);
    }
    return new ZoneNames(RecordFields.find(top, names), List.copyOf(pointers));
  }

  /** Whether format 2 keeps such a record set in the item. */
  static boolean isOwn(RecordSet set, RoleNames names) {
    return (set.type() == RecordType.TXT && set.name().equals(names.record()))
        || isPrimary(set, names)
        || (names.replica().isPresent() && isMember(set, names.replica().get()));
  }

  private static boolean isPrimary(RecordSet set, RoleNames names) {
    return set.name().equals(names.primary())
        && set.weighted().isEmpty()
        && set.target().isPresent();
  }

  private static boolean isMember(RecordSet set, DnsName pool) {
    return set.name().equals(pool) && set.weighted().isPresent() && set.target().isPresent();
  }

  static List<RecordSet> withoutStandIn(List<RecordSet> sets) {
    return sets.stream().filter(set -> !set.key().setIdentifier().equals(STAND_IN)).toList();
  }

  boolean shows(RecordSet wantedRecord, List<RecordSet> wanted) {
    return record.map(RecordFields::set).equals(Optional.of(wantedRecord))
        && Set.copyOf(pointers).equals(Set.copyOf(wanted));
  }

  /** A batch that applies only while the TXT record is exactly the one that was read. */
  ChangeBatch changeTo(RecordSet wantedRecord, List<RecordSet> wanted, String comment) {
    ChangeBatch.Builder batch = ChangeBatch.commented("ec2cluster: " + comment);
    record.map(RecordFields::set).ifPresent(batch::delete);
    pointers.stream().filter(set -> !wanted.contains(set)).forEach(batch::delete);
    batch.create(wantedRecord);
    wanted.stream().filter(set -> !pointers.contains(set)).forEach(batch::create);
    return batch.build();
  }
}
