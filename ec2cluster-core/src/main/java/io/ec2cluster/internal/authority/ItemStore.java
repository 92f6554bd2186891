package io.ec2cluster.internal.authority;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Cloud;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the item, and changes one of its two parts while keeping the other. Failures are thrown as
 * by {@link RecordTable}. Thread-safe.
 */
public final class ItemStore {
  /** Each conflict means that another write has succeeded, so few follow in a row. */
  static final int ATTEMPTS = 20;

  private static final int HASH_LENGTH = 12;

  private final RecordTable table;
  private final RecordKey key;
  private final Sightings sightings;
  private final Time time;
  private final Optional<Duration> limit;

  /** A store that shares what it sees with nobody. */
  public ItemStore(RecordTable table, RecordKey key, Time time) {
    this(table, key, new Sightings(Optional.empty(), time), time, Optional.empty());
  }

  ItemStore(
      RecordTable table, RecordKey key, Sightings sightings, Time time, Optional<Duration> limit) {
    this.table = table;
    this.key = key;
    this.sightings = sightings;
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
    return Hashing.sha256()
        .hashString(text, StandardCharsets.UTF_8)
        .toString()
        .substring(0, HASH_LENGTH);
  }

  public RecordKey key() {
    return key;
  }

  /** The same store, whose calls end within about this time, with all their requests. */
  public ItemStore answeringWithin(Duration longest) {
    return new ItemStore(table, key, sightings, time, Optional.of(longest));
  }

  /** Whether, by the last answer, the role is in the item or is being moved. */
  public boolean holdsRole() {
    return sightings.holdsRole();
  }

  /** The heartbeat lease; empty if it was never written. */
  public Optional<StoredRecord> heartbeat() {
    return heartbeatOf(read());
  }

  /**
   * Writes the heartbeat lease if it is still {@code seen}, in one request unless another process
   * has changed the names.
   *
   * @return the lease that is stored afterwards
   */
  public Optional<StoredRecord> replaceHeartbeat(Optional<StoredRecord> seen, StoredRecord next) {
    long begun = time.nanos();
    Optional<Item> base = sightings.item();
    if (base.isEmpty() || !isSame(base.map(Item::heartbeat), seen)) {
      base = sightings.holdsRole() ? read() : seen.map(Item::plain);
    }
    for (int i = 0; isSame(heartbeatOf(base), seen); i++) {
      requireAttempt(i);
      if (rest(begun)
          .put(
              base, base.map(item -> item.withHeartbeat(next)).orElseGet(() -> Item.plain(next)))) {
        return Optional.of(next);
      }
      // Another node has written, or an earlier attempt of this call has arrived.
      base = rest(begun).read();
    }
    return heartbeatOf(base);
  }

  /** A lost item is not a lease that was never held: tokens would start again. */
  private Optional<StoredRecord> heartbeatOf(Optional<Item> item) {
    if (item.isEmpty() && sightings.inTable()) {
      throw lost();
    }
    return item.map(Item::heartbeat);
  }

  private static boolean isSame(Optional<StoredRecord> one, Optional<StoredRecord> other) {
    return one.isEmpty() ? other.isEmpty() : other.map(one.get()::isSameWrite).orElse(false);
  }

  Optional<Item> read() {
    Optional<Item> found =
        ask(limited -> limited.read(key).map(stored -> Item.of(stored, sightings.item())));
    sightings.sawItem(found);
    return found;
  }

  Optional<StoredNames> names() {
    return read().flatMap(sightings::namesOf);
  }

  /**
   * Changes the names while they have the move and the form of {@code step}.
   *
   * @param change is asked again after a conflict; empty leaves a plain heartbeat lease
   * @return false if the item has another move or form
   */
  boolean update(StoredNames step, Function<StoredNames, Optional<StoredNames>> change) {
    long begun = time.nanos();
    for (int i = 0; ; i++) {
      requireAttempt(i);
      Optional<Item> base = rest(begun).read();
      Optional<StoredNames> names = base.flatMap(sightings::namesOf).filter(step::isSameStep);
      if (names.isEmpty()) {
        return false;
      }
      Item item = base.orElseThrow();
      Optional<StoredNames> next = change.apply(names.get());
      if (next.equals(names)
          || rest(begun).put(base, next.map(item::withNames).orElseGet(item::withoutNames))) {
        return true;
      }
    }
  }

  /** Returns false after a conflict. */
  boolean put(Optional<Item> seen, Item next) {
    boolean written =
        ask(
            limited -> {
              try {
                limited.put(seen.map(Item::stored), next.stored());
                return true;
              } catch (ChangeConflictException other) {
                return false;
              }
            });
    if (written) {
      sightings.sawItem(Optional.of(next));
    }
    return written;
  }

  EnvironmentException lost() {
    return new EnvironmentException(
        "this cluster's role record was moved to the item %s in the %s, and is not there. Check the region and coordination.table; if the table is lost, run 'ec2cluster lease move --to zone --force'"
            .formatted(key, table.id()));
  }

  private <T> T ask(Function<RecordTable, T> call) {
    try {
      return call.apply(limit.map(table::answeringWithin).orElse(table));
    } catch (EnvironmentException unanswered) {
      sightings.sawTableFail();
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
