package io.ec2cluster.internal.store;

import com.google.common.collect.Comparators;
import io.ec2cluster.RefusedException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.role.StorageReport;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One cluster's records in either format: the way into this package. Thread-safe. */
public final class RoleStorage {

  private final ZoneAndTable stores;
  private final boolean hasTable;
  private final BackgroundDnsMirror copy = new BackgroundDnsMirror();

  RoleStorage(ZoneAndTable stores, boolean hasTable) {
    this.stores = stores;
    this.hasTable = hasTable;
  }

  /** The storage of the configured cluster. Sends no request. */
  public static RoleStorage of(OperationContext context) {
    return context instanceof SharedBackEnd.User user
        ? user.roleStorage()
        : open(context, context.cluster(), context.names(), Optional.empty());
  }

  /** The storage of any cluster with the same back end. It shares what it learns with nobody. */
  public static RoleStorage open(OperationContext context, String cluster, RoleNames names) {
    return open(
        context, cluster, names, Optional.of(RoleStoreLocationFile.file(context, cluster, names)));
  }

  private static RoleStorage open(
      OperationContext context, String cluster, RoleNames names, Optional<Path> note) {
    Cloud backEnd = context.cloud();
    ClusterSettings settings = context.settings();
    String table = backEnd.id().equals("local") ? "local" : settings.coordination().table();
    boolean hasTable = settings.failover() == ClusterSettings.FailoverPolicy.AUTOMATIC;
    return new RoleStorage(
        new ZoneAndTable(
            backEnd,
            cluster,
            names,
            table,
            !hasTable,
            new StorageCache(note, context.time()),
            context.time(),
            Optional.empty()),
        hasTable);
  }

  /** The role record, the primary name and the pool, from the store that decides. */
  public ClusterStore store() {
    return store(stores);
  }

  /** The same, whose calls fail after about this time instead of being repeated. */
  public ClusterStore storeAnsweringWithin(Duration limit) {
    return store(stores.within(limit));
  }

  private ClusterStore store(ZoneAndTable through) {
    // In format 1 a zone that cannot be found fails here, and not in a call with a time limit.
    var _ = zoneId();
    return new DecidingStore(
        through, new RoleStoreLocator(through, hasTable), () -> copy.start(through));
  }

  /** The zone's id. A cluster in the table knows it without Route 53. */
  public String zoneId() {
    return stores.zoneId();
  }

  /** The item with the heartbeat lease. */
  public ItemStore items() {
    return stores.items();
  }

  public RoleStoreMove move() {
    return new RoleStoreMove(stores);
  }

  /** Reads the item, and then reports as {@link #report} does. */
  public StorageReport readReport() {
    return report(stores.items().names());
  }

  /** Where the last reading of the role record found it. Sends no request. */
  public StorageReport report() {
    return report(stores.cache().inTable() ? stores.cache().names() : Optional.empty());
  }

  private StorageReport report(Optional<StoredNames> names) {
    return new StorageReport(
        names.isPresent() ? 2 : 1,
        names.map(any -> stores.table()),
        names
            .filter(found -> !found.isActive())
            .map(found -> found.form() == StoredNames.Form.MOVING ? "table" : "zone"),
        names.map(found -> found.revision() - found.copy().revision()).orElse(0L),
        names.flatMap(found -> found.copy().behindSince()),
        names.flatMap(found -> found.copy().problem()),
        names.flatMap(StoredNames::forwardsTo).map(ClusterAddress::primaryName));
  }

  /** The cluster to which the clients are sent, by the last reading. Never waits. */
  public Optional<ClusterAddress> forwardsTo() {
    return stores.cache().names().flatMap(StoredNames::forwardsTo);
  }

  /**
   * Sends the clients to another cluster, or to this one again. Role and pool stay as they are, so
   * the cluster goes on looking after itself.
   */
  public void forward(Optional<ClusterAddress> other) {
    StoredNames found =
        stores.items().names().filter(StoredNames::isActive).orElseThrow(this::notInTable);
    boolean written =
        stores
            .items()
            .update(
                found,
                now ->
                    Optional.of(
                        now.forwardsTo().equals(other)
                            ? now
                            : now.forwarding(other, stores.time().now())));
    if (!written) {
      throw notInTable();
    }
  }

  private RefusedException notInTable() {
    return new RefusedException(
        "the role record of %s is not in the DynamoDB table: run 'ec2cluster lease move --to table'"
            .formatted(stores.cluster()));
  }

  /**
   * Refuses if the cluster's names have foreign records. A name that is a CNAME can have no other
   * record (RFC 1034, section 3.6.2).
   */
  public void requireRoomForAliases() {
    RoleNames names = stores.names();
    List<RecordSet> others =
        Stream.concat(Stream.of(names.primary()), names.replica().stream())
            .flatMap(name -> stores.listZone(name).stream().filter(set -> set.name().equals(name)))
            .filter(set -> !ZoneNames.isOwn(set, names))
            .toList();
    if (!others.isEmpty()) {
      throw new RefusedException(
          "the names of %s cannot become CNAMEs beside the records %s: delete those"
              .formatted(stores.cluster(), others));
    }
  }

  /** Where this configuration would keep which names in format 2. All members must agree on it. */
  public String place() {
    return "table %s%s, record %s, replica name %s"
        .formatted(
            stores.table(),
            stores
                .backEnd()
                .as(AwsCloud.class)
                .map(aws -> " in " + aws.clients().region())
                .orElse(""),
            stores.items().key(),
            stores.names().replica().map(DnsName::text).orElse("none"));
  }

  /** What an agent tells others. The supplier never waits. */
  public Supplier<TableUse> use() {
    String place = place();
    return () -> new TableUse(place, stores.cache().readsItem());
  }

  /**
   * As {@link Cloud#hostFor}, but the primary name counts as published only once the zone has it,
   * and not while it leads to another cluster.
   */
  public Optional<String> primaryHost(Optional<Instant> publishedAt) {
    DnsName name = stores.names().primary();
    Optional<StoredNames> names = stores.cache().names().filter(StoredNames::isActive);
    if (names.isEmpty()) {
      return stores.backEnd().hostFor(name, publishedAt);
    }
    Optional<Instant> since = inZoneSince(publishedAt.orElse(Instant.EPOCH));
    return since.isEmpty() || names.get().forwardsTo().isPresent()
        ? names.get().primary().stream().findFirst().flatMap(RecordSet::target)
        : stores.backEnd().hostFor(name, since);
  }

  /**
   * Since when the zone has a primary name that was published then; empty while the mirror is
   * behind. Never waits.
   */
  public Optional<Instant> inZoneSince(Instant published) {
    return stores
        .cache()
        .names()
        .filter(StoredNames::isActive)
        .map(names -> names.copy().primarySince().map(copied -> Comparators.max(copied, published)))
        .orElse(Optional.of(published));
  }

  /** For a primary that is about to start: see {@link RoleStoreLocator#requireCurrentItem}. */
  public void requireCurrentItem(Supplier<Optional<String>> otherPrimary) {
    new RoleStoreLocator(stores, hasTable).requireCurrentItem(otherPrimary);
  }

  /** Copies the item to the zone now, if that is behind. */
  public void mirror() {
    new DnsMirror(stores).catchUp();
  }

  /**
   * Like {@link #mirror}, for a few seconds at most. Returns whether the zone shows the names then.
   */
  public boolean tryMirror() {
    return !stores.cache().inTable()
        || BestEffortZoneCall.answer(Executors.callable(this::mirror, true)).isPresent();
  }

  /**
   * Leaves the mirror to an agent's loop, until {@link #endSchedule}.
   *
   * @param wake called when something may have become due; must not block
   */
  public DnsMirrorSchedule schedule(String instanceId, Runnable wake) {
    DnsMirrorSchedule schedule = new DnsMirrorSchedule(stores, instanceId);
    stores.cache().onChange(wake);
    copy.leaveTo(
        Optional.of(() -> {
          schedule.written();
          wake.run();
        }));
    return schedule;
  }

  public void endSchedule() {
    stores.cache().onChange(() -> {});
    copy.leaveTo(Optional.empty());
  }

  /** Waits shortly for the mirror. Returns a note if a command ends while that is behind. */
  public Optional<String> finishCommand() {
    return copy.finish(stores)
        .map(
            "the DNS names are behind DynamoDB, until an agent or the next command copies them: %s"
                ::formatted);
  }
}
