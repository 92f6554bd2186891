package io.ec2cluster.simulation.agent;

import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.store.ItemReader;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.testing.FakeHostedZone;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/** The zone and the table, and what a test can read in them without a request. */
final class Stores {
  private static final DnsName PRIMARY = DnsName.of("primary.db.example.com");
  private static final DnsName POOL = DnsName.of("replica.db.example.com");

  final FakeHostedZone zone = FakeHostedZone.of("example.com");
  final FakeRecordTable table = new FakeRecordTable();
  final Outage zoneOutage;
  final Outage tableOutage;
  private final Cluster cluster;
  private final ItemReader item = new ItemReader();
  private Optional<RecordSet> stored = Optional.empty();
  private Optional<RoleRecord> record = Optional.empty();
  private String lease = "";

  /** The version of the heartbeat lease that has begun a pause. */
  private OptionalLong pause = OptionalLong.empty();

  Stores(Cluster cluster) {
    this.cluster = cluster;
    this.zoneOutage = new Outage(cluster);
    this.tableOutage = new Outage(cluster);
  }

  /** Returns what has changed, unless that is another item than the cluster's. */
  Optional<String> put(Optional<StoredRecord> seen, StoredRecord next) {
    table.put(seen, next);
    if (!next.key().toString().startsWith("failover/")) {
      return Optional.empty();
    }
    item.read(next);
    return item.roleRecord()
        .flatMap(this::noticeRecord)
        .or(this::noticeLease)
        .or(() -> Optional.of(Cluster.HEARTBEAT));
  }

  /** Returns what has changed. */
  Optional<String> apply(ChangeBatch batch) {
    boolean pooled = !pool().isEmpty();
    zone.apply(batch);
    if (pooled && pool().isEmpty()) {
      cluster.fail("the pool has become empty");
    }
    return zone.list(PRIMARY).stream()
        .filter(set -> set.type() == RecordType.TXT && set.values().get(0).contains("\"v=1\""))
        .findFirst()
        .flatMap(this::noticeRecord)
        .or(() -> Optional.of("has changed the zone"));
  }

  private Optional<String> noticeRecord(RecordSet now) {
    if (stored.equals(Optional.of(now))) {
      return Optional.empty();
    }
    stored = Optional.of(now);
    Optional<RoleRecord> before = record;
    RoleNames names = new RoleNames(PRIMARY, Optional.empty(), now.ttl(), now.ttl());
    record = RoleView.of(names, List.of(now)).record();
    RoleRecord found = record();
    cluster.guarantees.onRecord(before, found);
    return Optional.of(
        "has written the record: "
            + found.state().label()
            + " "
            + found.owner().instanceId()
            + ", epoch "
            + found.epoch()
            + (found.token().isPresent() ? ", armed" : "")
            + (found.invitation().isPresent() ? ", inviting" : ""));
  }

  private Optional<String> noticeLease() {
    String before = lease;
    Heartbeat now = heartbeat();
    if (pause.isEmpty() && now.paused().isPresent()) {
      pause = OptionalLong.of(now.version());
    }
    lease =
        now.holder().orElse("free")
            + ", token "
            + now.token()
            + ", candidates "
            + new TreeSet<>(now.candidates());
    return lease.equals(before) ? Optional.empty() : Optional.of("has written the lease: " + lease);
  }

  RoleRecord record() {
    return record.orElseThrow();
  }

  Optional<RoleRecord> findRecord() {
    return record;
  }

  boolean wasEverPublished() {
    return record.filter(RoleRecord::everPublished).isPresent();
  }

  Heartbeat heartbeat() {
    return item.heartbeat().map(Heartbeat::of).orElseGet(Heartbeat::none);
  }

  boolean isPauseTheLastWrite() {
    return pause.equals(OptionalLong.of(heartbeat().version()));
  }

  int format() {
    return item.roleRecord().isPresent() ? 2 : 1;
  }

  /** Where the replica name leads. */
  List<Host> pool() {
    return zone.list(POOL).stream().flatMap(set -> set.target().stream()).map(cluster::at).toList();
  }

  /** Where the primary name leads. */
  Optional<Host> published() {
    return zone.list(PRIMARY).stream()
        .flatMap(set -> set.target().stream())
        .findFirst()
        .map(cluster::at);
  }
}
