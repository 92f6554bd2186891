package io.ec2cluster.internal.store;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.RecordSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds out which store decides, and writes nothing. An active item does. Otherwise the zone's TXT
 * record says: a plain one decides, and a mirror points to the table. The store that decided last
 * is asked first, so neither format waits for the other one's service.
 */
final class RoleStoreLocator {
  /** How long the likely store is waited for, before the other one is asked too. */
  private static final Duration FIRST_TRY = Duration.ofSeconds(3);

  /** How long a cluster in format 1 waits for the table, once in {@link #OUTAGE}. */
  private static final Duration GLANCE = Duration.ofMillis(500);

  private static final Duration OUTAGE = Duration.ofMinutes(1);

  /** A little more than lies between two heartbeats, each of which shows the format. */
  static final Duration RECENT = Duration.ofSeconds(3);

  private static final int ATTEMPTS = 4;

  private final ZoneAndTable stores;
  private final StorageCache cache;
  private final boolean hasTable;

  /** Where the records are. */
  sealed interface Place {}

  /** The zone decides, and holds this at the primary name and below. */
  record InZone(List<RecordSet> sets) implements Place {}

  /** The item decides. Unless it is active, a move has to be finished before it can be changed. */
  record InTable(StoredNames names) implements Place {}

  /** Without {@code hasTable}, the table is asked only after a mirror was seen. */
  RoleStoreLocator(ZoneAndTable stores, boolean hasTable) {
    this.stores = stores;
    this.cache = stores.cache();
    this.hasTable = hasTable;
  }

  Place locate() {
    return cache.inTable() ? tableFirst() : zoneFirst();
  }

  private Place tableFirst() {
    Optional<StoredNames> names;
    try {
      names = stores.within(FIRST_TRY).items().names();
    } catch (EnvironmentException silent) {
      Optional<Place> movedBack = plainZone(silent);
      if (movedBack.isPresent()) {
        return movedBack.get();
      }
      if (stores.limit().isPresent()) {
        throw silent;
      }
      names = stores.items().names();
    }
    return follow(names);
  }

  private Optional<Place> plainZone(EnvironmentException problem) {
    List<RecordSet> sets;
    try {
      sets = listTop(stores.within(FIRST_TRY));
    } catch (EnvironmentException silent) {
      problem.addSuppressed(silent);
      return Optional.empty();
    }
    record(sets).filter(RecordFields::isMirror).ifPresent(stores::requireTableOf);
    return record(sets).filter(RecordFields::isPlain).map(plain -> new InZone(sets));
  }

  private Place zoneFirst() {
    boolean doubt = hasTable && !cache.zoneDecidedWithin(RECENT);
    List<RecordSet> sets;
    try {
      sets = listTop(doubt && stores.limit().isEmpty() ? stores.within(FIRST_TRY) : stores);
    } catch (EnvironmentException silent) {
      Optional<StoredNames> moved =
          glance(stores.limit().isEmpty() ? FIRST_TRY : GLANCE).filter(StoredNames::isActive);
      if (moved.isPresent()) {
        return new InTable(moved.get());
      }
      if (!doubt || stores.limit().isPresent()) {
        throw silent;
      }
      sets = listTop(stores);
    }
    Optional<RecordFields> record = record(sets);
    if (record.isPresent() && record.get().isMirror()) {
      stores.requireTableOf(record.get());
      return follow(stores.items().names());
    }
    // A mirror that somebody has deleted must not look like a cluster that can be founded.
    Optional<StoredNames> unmirrored =
        record.isEmpty() && doubt ? glance(FIRST_TRY) : Optional.empty();
    return unmirrored.isPresent() ? follow(unmirrored) : new InZone(sets);
  }

  /** Goes on from the table's answer. A move may happen between any two readings. */
  private Place follow(Optional<StoredNames> first) {
    Optional<StoredNames> names = first;
    for (int i = 0; i < ATTEMPTS; i++) {
      if (names.isPresent() && names.get().isActive()) {
        return new InTable(names.get());
      }
      List<RecordSet> sets = listTop(stores);
      Optional<RecordFields> record = record(sets);
      if (record.isPresent() ? !record.get().isMirror() : names.isEmpty()) {
        return new InZone(sets);
      }
      record.ifPresent(stores::requireTableOf);
      if (names.isPresent() && (record.isEmpty() || record.get().isMirrorOf(names.get()))) {
        return new InTable(names.get());
      }
      names = stores.items().names();
    }
    throw stores.items().lost();
  }

  /**
   * Fails if an active item is outdated, which it cannot know itself: after a move by force, or in
   * a restored table. If the zone does not answer soon, the other nodes are asked.
   *
   * @param otherPrimary finds another node that serves writers
   */
  void requireCurrentItem(Supplier<Optional<String>> otherPrimary) {
    if (!cache.inTable()) {
      return;
    }
    Optional<Optional<RecordFields>> shown = BestEffortZoneCall.answer(stores::record);
    Optional<String> sign =
        shown.isPresent()
            ? shown.get().flatMap(this::contradiction)
            : otherPrimary.get().map(id -> id + " serves writers");
    if (sign.isPresent()) {
      throw new EnvironmentException(
          "the role record is in DynamoDB, but %s, as after 'lease move --force' or in a restored table: this node does not start as the primary. An agent settles a forced move, and so does 'ec2cluster lease move --to zone'; then run this again"
              .formatted(sign.get()));
    }
  }

  /**
   * How the zone's TXT record shows that the item is outdated; empty if it does not. The item is
   * read after the zone, so a current item is at least as new.
   */
  private Optional<String> contradiction(RecordFields shown) {
    if (!(locate() instanceof InTable table)) {
      return Optional.empty();
    }
    if (!shown.isMirrorOf(table.names())) {
      return Optional.of(stores.names().record() + " is no copy of it");
    }
    return Optional.of("its copy in Route 53 is newer")
        .filter(any -> shown.revision() > table.names().revision())
        .filter(any -> !shown.isSameTenure(new RecordFields(table.names().record())));
  }

  /** Whether the pool can be taken from the zone without reading the TXT record. */
  boolean poolIsInZone() {
    if (cache.inTable()) {
      return false;
    }
    return !hasTable
        || cache.zoneDecidedWithin(RECENT)
        || (glance(GLANCE).isEmpty() && cache.zoneDecidedWithin(OUTAGE));
  }

  /** Whether a move has begun, as far as the table says at once. */
  boolean seesMove() {
    return glance(GLANCE).isPresent();
  }

  /** Whether no move is committed, by a fresh answer: the table's, or else the zone's. */
  boolean zoneStillDecides() {
    if (!hasTable || (!seesMove() && !cache.tableFailedWithin(OUTAGE) && !cache.inTable())) {
      return true;
    }
    return stores.record().filter(RecordFields::isMirror).isEmpty();
  }

  private Optional<StoredNames> glance(Duration limit) {
    if (!hasTable || (limit.equals(GLANCE) && cache.tableFailedWithin(OUTAGE))) {
      return Optional.empty();
    }
    try {
      return stores.within(limit).items().names();
    } catch (EnvironmentException | UsageException silent) {
      cache.sawTableFail();
      return Optional.empty();
    }
  }

  private static List<RecordSet> listTop(ZoneAndTable from) {
    return from.listZone(from.names().primary());
  }

  private Optional<RecordFields> record(List<RecordSet> sets) {
    return RecordFields.find(sets, stores.names());
  }
}
