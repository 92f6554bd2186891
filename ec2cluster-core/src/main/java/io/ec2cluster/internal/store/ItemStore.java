package io.ec2cluster.internal.store;

import com.google.common.base.Ascii;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Cloud;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the item, and changes one of its two parts while keeping the other. Failures are thrown as
 * by {@link RecordTable}. Thread-safe.
 */
public final class ItemStore {
  /**
   * How often a write is tried. Each conflict means that another write has succeeded, so few follow
   * in a row.
   */
  static final int ATTEMPTS = 20;

  private static final int HASH_LENGTH = 12;
  private static final Logger LOG = LoggerFactory.getLogger(ItemStore.class);

  private final RecordTable table;
  private final RecordKey key;
  private final StorageCache cache;
  private final Time time;
  private final Optional<Duration> limit;

  /** A store that shares what it sees with nobody. */
  public ItemStore(RecordTable table, RecordKey key, Time time) {
    this(table, key, new StorageCache(Optional.empty(), time), time, Optional.empty());
  }

  ItemStore(
      RecordTable table, RecordKey key, StorageCache cache, Time time, Optional<Duration> limit) {
    this.table = table;
    this.key = key;
    this.cache = cache;
    this.time = time;
    this.limit = limit;
  }

  /**
   * The key of what is stored for a cluster. Staging and production may use the same cluster name
   * and the same table, so it also depends on the zone and the name of the role record.
   */
  public static RecordKey keyOf(
      String kind, String cluster, RoleNames names, Cloud cloud, Supplier<String> zoneId) {
    // The id of a local zone names its file. It is not needed, because the records lie beside that
    // file.
    String zone = cloud.id().equals("local") ? "" : zoneId.get();
    return RecordKey.of(kind, Ascii.toLowerCase(cluster), hash(zone + " " + names.record()));
  }

  static String hash(String text) {
    return Sha256.prefix(text, HASH_LENGTH);
  }

  public RecordKey key() {
    return key;
  }

  /** The same store, whose calls end within about this time, with all their requests. */
  public ItemStore answeringWithin(Duration longest) {
    return new ItemStore(table, key, cache, time, Optional.of(longest));
  }

  /** Whether, by the last answer, the item decides who has the role. */
  public boolean holdsRole() {
    return cache.holdsRole() && cache.names().map(StoredNames::isActive).orElse(true);
  }

  /** The heartbeat lease; empty if it was never written. */
  public Optional<StoredRecord> heartbeat() {
    return heartbeatOf(read());
  }

  /**
   * Writes the heartbeat lease if it is still {@code seen}, in one request unless another process
   * has changed the names.
   *
   * @return the heartbeat lease that is stored afterwards
   */
  public Optional<StoredRecord> replaceHeartbeat(Optional<StoredRecord> seen, StoredRecord next) {
    return replaceHeartbeat(seen, next, any -> false);
  }

  /**
   * Writes the heartbeat lease for its holder. If the table was restored from a copy, puts the
   * names back as this process last wrote them: nobody can have taken over from a holder that still
   * renews.
   *
   * @param isEarlier whether a heartbeat lease was written before {@code seen}
   */
  public Optional<StoredRecord> replaceHeartbeat(
      Optional<StoredRecord> seen, StoredRecord next, Predicate<StoredRecord> isEarlier) {
    long begun = time.nanos();
    Optional<TableItem> base = cache.item();
    if (base.isEmpty() || !isSame(base.map(TableItem::heartbeat), seen)) {
      base = cache.holdsRole() ? read(isEarlier) : seen.map(TableItem::plain);
    }
    for (int i = 0; isSame(heartbeatOf(base), seen); i++) {
      requireAttempt(i);
      if (rest(begun)
          .put(
              base,
              base.map(item -> item.withHeartbeat(next)).orElseGet(() -> TableItem.plain(next)))) {
        return Optional.of(next);
      }
      // Another node has written, or an earlier attempt of this call has arrived.
      base = rest(begun).read(isEarlier);
    }
    return heartbeatOf(base);
  }

  /**
   * The item's heartbeat lease. Fails if the item is lost in format 2, because treating the
   * heartbeat lease as never held would make tokens start again.
   */
  private Optional<StoredRecord> heartbeatOf(Optional<TableItem> item) {
    if (item.isEmpty() && cache.inTable()) {
      throw lost();
    }
    return item.map(TableItem::heartbeat);
  }

  private static boolean isSame(Optional<StoredRecord> one, Optional<StoredRecord> other) {
    return one.isEmpty() ? other.isEmpty() : other.map(one.get()::isSameWrite).orElse(false);
  }

  /** Reads the item. Fails if the item is from before the last known change of the primary. */
  Optional<TableItem> read() {
    return read(any -> false);
  }

  private Optional<TableItem> read(Predicate<StoredRecord> isEarlier) {
    long begun = time.nanos();
    // Reads are consistent, so the answer is at least as new as all that was seen before.
    SeenEpoch known = cache.latest();
    Optional<TableItem> found =
        ask(limited -> limited.read(key).map(stored -> TableItem.of(stored, cache.item())));
    Optional<TableItem> own =
        found.filter(item -> isEarlier.test(item.heartbeat())).flatMap(any -> cache.written());
    if (own.isPresent()) {
      return Optional.of(rest(begun).putBack(own.get(), found.orElseThrow()));
    }
    Optional<SeenEpoch> outdated =
        found
            .flatMap(cache::namesOf)
            .filter(StoredNames::isActive)
            .map(SeenEpoch::of)
            .filter(known::isAfter);
    if (outdated.isPresent()) {
      cache.sawTableFail();
      throw new LostTableException(
          false,
          "the item %s in the %s has epoch %d, expected %d or later: the DynamoDB table was restored from a copy. If the primary's agent does not repair that within seconds, run 'ec2cluster lease move --to zone --force'"
              .formatted(key, table.id(), outdated.get().epoch(), known.epoch()));
    }
    cache.sawItem(found);
    return found;
  }

  /**
   * Replaces a restored item with this process's last write. The new revision makes the mirror
   * follow, which may have been written meanwhile.
   */
  private TableItem putBack(TableItem own, TableItem restored) {
    long revision = restored.names().map(StoredNames::revision).orElse(0L);
    TableItem next = own.withNames(own.names().orElseThrow().revisedAfter(revision, time.now()));
    if (!put(Optional.of(restored), next)) {
      throw new EnvironmentException(
          "the restored item %s in the %s has changed during its repair"
              .formatted(key, table.id()));
    }
    LOG.warn("the item {} was replaced by an older copy: the current one is written back", key);
    return next;
  }

  Optional<StoredNames> names() {
    return read().flatMap(cache::namesOf);
  }

  /**
   * Changes the names while they have the move and the form of {@code step}.
   *
   * @param change is asked again after a conflict; empty leaves a plain heartbeat lease
   * @return false if the item has another move or form
   */
  boolean update(StoredNames step, Function<StoredNames, Optional<StoredNames>> change) {
    return update(step, Optional.empty(), change);
  }

  /**
   * The same for names that were read a moment ago, so that only a conflict costs another reading.
   */
  boolean updateJustRead(StoredNames read, Function<StoredNames, Optional<StoredNames>> change) {
    return update(
        read, cache.item().filter(item -> cache.namesOf(item).equals(Optional.of(read))), change);
  }

  private boolean update(
      StoredNames step,
      Optional<TableItem> known,
      Function<StoredNames, Optional<StoredNames>> change) {
    long begun = time.nanos();
    for (int i = 0; ; i++) {
      requireAttempt(i);
      Optional<TableItem> base = i == 0 && known.isPresent() ? known : rest(begun).read();
      Optional<StoredNames> names = base.flatMap(cache::namesOf).filter(step::isSameStep);
      if (names.isEmpty()) {
        return false;
      }
      TableItem item = base.orElseThrow();
      Optional<StoredNames> next = change.apply(names.get());
      if (next.equals(names)
          || rest(begun).put(base, next.map(item::withNames).orElseGet(item::withoutNames))) {
        return true;
      }
    }
  }

  /** Writes the item if it is still {@code seen}. Returns false after a conflict. */
  boolean put(Optional<TableItem> seen, TableItem next) {
    boolean written =
        ask(limited -> {
          try {
            limited.put(seen.map(TableItem::stored), next.stored());
            return true;
          } catch (ChangeConflictException other) {
            return false;
          }
        });
    if (written) {
      cache.wrote(next);
      cache.sawItem(Optional.of(next));
    }
    return written;
  }

  EnvironmentException lost() {
    return new LostTableException(
        true,
        "this cluster's role record was moved to the item %s in the %s, and is not there. Check the region and coordination.table; if the DynamoDB table is lost, run 'ec2cluster lease move --to zone --force'"
            .formatted(key, table.id()));
  }

  private <T> T ask(Function<RecordTable, T> call) {
    try {
      return call.apply(limit.map(table::answeringWithin).orElse(table));
    } catch (EnvironmentException unanswered) {
      cache.sawTableFail();
      throw unanswered;
    }
  }

  /** This store with what is left of its time. */
  private ItemStore rest(long begun) {
    Optional<Duration> left = limit.map(whole -> whole.minusNanos(time.nanos() - begun));
    if (left.isPresent() && left.get().toMillis() <= 0) {
      throw new EnvironmentException(
          "the record %s in the %s could not be written in time".formatted(key, table.id()));
    }
    return left.map(this::answeringWithin).orElse(this);
  }

  private void requireAttempt(int attempt) {
    if (attempt >= ATTEMPTS) {
      throw new EnvironmentException(
          "the record %s in the %s keeps being changed by others: try again"
              .formatted(key, table.id()));
    }
  }
}
