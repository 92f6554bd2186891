package io.ec2cluster.internal.store;

import com.google.common.base.Ascii;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.Weighted;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.ClusterAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Copies an active item's records to the zone. The copy only moves forward: one batch replaces
 * exactly the TXT record that was read, and never by an earlier revision.
 */
final class DnsMirror {
  private static final int ATTEMPTS = 3;
  private static final int LONGEST_PROBLEM = 300;

  private final ZoneAndTable stores;

  DnsMirror(ZoneAndTable stores) {
    this.stores = stores;
  }

  /** Finishes a move, and copies the records if the item says that the zone is behind. */
  void catchUp() {
    if (new RoleStoreMove(stores).finish()
        && stores.cache().names().map(StoredNames::needsWork).orElse(false)) {
      compare();
    }
  }

  /**
   * Copies the item to the zone even if the mirror counts as current, and notes the outcome in the
   * item.
   */
  void compare() {
    Optional<StoredNames> found = active();
    if (found.isEmpty()) {
      return;
    }
    try {
      copy(found.get(), false);
    } catch (EnvironmentException | UsageException failed) {
      noteFailure(found.get(), String.valueOf(failed.getMessage()));
      throw failed;
    }
  }

  /** Writes the mirror even if it is current. */
  void rewrite() {
    active().ifPresent(names -> copy(names, true));
  }

  private void noteFailure(StoredNames tried, String message) {
    String problem = Ascii.truncate(message, LONGEST_PROBLEM, "...");
    // Another node may have succeeded meanwhile.
    stores
        .items()
        .update(
            tried,
            now ->
                Optional.of(
                    now.copy().revision() > tried.copy().revision()
                        ? now
                        : now.notCopied(problem, stores.time().now())));
  }

  private void copy(StoredNames found, boolean always) {
    for (int i = 1; ; i++) {
      try {
        copyOnce(found, always);
        return;
      } catch (ChangeConflictException other) {
        if (i == ATTEMPTS) {
          throw other;
        }
      }
    }
  }

  private void copyOnce(StoredNames found, boolean always) {
    ZoneNames zone = ZoneNames.read(stores, found.pools());
    // Read after the zone, so it is at least as new as the mirror.
    Optional<StoredNames> latest =
        active().filter(now -> now.isSameStep(found) && now.pools().equals(found.pools()));
    if (latest.isEmpty()) {
      return;
    }
    StoredNames names = latest.get();
    if (zone.record().isPresent()) {
      RecordFields shown = zone.record().get();
      if (!shown.isMirrorOf(names)) {
        new RoleStoreMove(stores).giveUp(names, shown);
        return;
      }
      if (shown.revision() > names.revision() && adoptPool(names, zone)) {
        return;
      }
      if (shown.revision() > names.revision()) {
        throw new EnvironmentException(
            "Route 53 has revision %d of the names, DynamoDB only %d. If its table was restored from a copy, delete its record %s and run 'ec2cluster lease move --to zone --force'"
                .formatted(shown.revision(), names.revision(), stores.items().key()));
      }
    }
    RecordSet record = RecordFields.mirrorOf(names, stores.table());
    List<RecordSet> pointers =
        names.forwardsTo().map(other -> aliases(names, other)).orElseGet(() -> pointers(names));
    if (always || !zone.shows(record, pointers)) {
      write(zone, record, pointers, names);
    }
    stores.items().update(names, now -> Optional.of(now.copied(names, stores.time().now())));
  }

  /**
   * Brings a restored item up to its mirror, if both have the same primary. Returns whether they
   * do.
   */
  private boolean adoptPool(StoredNames restored, ZoneNames zone) {
    RecordFields shown = zone.record().orElseThrow();
    if (!shown.isSameTenure(new RecordFields(restored.record()))
        || restored.forwardsTo().isPresent()
        || !zone.pointers().containsAll(restored.primary())) {
      return false;
    }
    List<RecordSet> sets = new ArrayList<>(ZoneNames.withoutStandIn(zone.pointers()));
    sets.add(restored.record());
    Instant moment = stores.time().now();
    return stores
        .items()
        .update(
            restored,
            now ->
                Optional.of(
                    now.revision() == restored.revision()
                        ? now.revised(sets, moment).revisedAfter(shown.revision(), moment)
                        : now));
  }

  /**
   * Writes the mirror. If the zone refuses, tries again without the pool's changes: a foreign
   * record beside the pool must not hold the primary name back.
   */
  private void write(
      ZoneNames zone, RecordSet record, List<RecordSet> pointers, StoredNames names) {
    String comment = "revision " + names.revision() + " of the names";
    try {
      stores.zone().apply(zone.changeTo(record, pointers, comment));
    } catch (EnvironmentException refused) {
      List<RecordSet> samePool =
          new ArrayList<>(pointers.stream().filter(set -> set.weighted().isEmpty()).toList());
      zone.pointers().stream().filter(set -> set.weighted().isPresent()).forEach(samePool::add);
      if (!zone.shows(record, samePool) && !Set.copyOf(samePool).equals(Set.copyOf(pointers))) {
        stores.zone().apply(zone.changeTo(record, samePool, comment + ", without the pool"));
      }
      throw refused;
    }
  }

  /**
   * The records that send clients to another cluster. The pool's alias is weighted, so that it
   * counts as the cluster's own.
   */
  private List<RecordSet> aliases(StoredNames names, ClusterAddress other) {
    RoleNames own = stores.names();
    String readers = other.replicaName().orElse(other.primaryName());
    return Stream.concat(
            Stream.of(RecordSet.pointing(own.primary(), own.primaryTtl(), other.primaryName())),
            names.pools().stream()
                .map(pool ->
                    RecordSet.pointing(pool, own.replicaTtl(), readers)
                        .weighted(ZoneNames.STAND_IN, 1)))
        .toList();
  }

  /**
   * The records of the primary name and the pool. An empty pool shows the primary, because
   * resolvers remember a missing name for minutes.
   */
  private List<RecordSet> pointers(StoredNames names) {
    List<RecordSet> sets = new ArrayList<>(names.pointers());
    for (DnsName pool : names.pools()) {
      if (sets.stream().noneMatch(set -> set.name().equals(pool))) {
        for (RecordSet primary : names.primary()) {
          sets.add(
              new RecordSet(
                  pool,
                  primary.type(),
                  primary.ttl(),
                  primary.values(),
                  Optional.of(new Weighted(ZoneNames.STAND_IN, 1))));
        }
      }
    }
    return sets;
  }

  private Optional<StoredNames> active() {
    return stores.items().names().filter(StoredNames::isActive);
  }
}
