package io.ec2cluster.internal.cloud.dns;

import com.google.common.collect.Lists;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import java.time.Duration;
import java.util.Optional;

/**
 * Stores small records as TXT record sets of a zone. A change deletes the exact old record set and
 * creates the new one in a single batch, which makes it a compare-and-set. The key's parts become
 * labels below a given name, the most specific first: {@code
 * founding.maindb.etcd._ec2cluster.example.com}. Suited to a few changes a minute, because an
 * account has only ten requests a second.
 */
public final class ZoneRecordTable implements RecordTable {
  /** No program resolves the record, so the TTL matters only to a person who uses {@code dig}. */
  private static final Duration TTL = Duration.ofSeconds(60);

  private static final int LONGEST_VALUE = 1500;

  private final HostedZone zone;
  private final DnsName top;

  /** Stores records below a name of a zone. */
  public ZoneRecordTable(HostedZone zone, DnsName top) {
    this.zone = zone;
    this.top = top;
  }

  @Override
  public String id() {
    return "TXT records below " + top + " in " + zone.id();
  }

  @Override
  public int longestValue() {
    return LONGEST_VALUE;
  }

  @Override
  public boolean bearsHeartBeats() {
    return false;
  }

  @Override
  public Optional<StoredRecord> read(RecordKey key) {
    DnsName name = name(key);
    return zone.list(name).stream()
        .filter(set -> set.name().equals(name) && set.type() == RecordType.TXT)
        .map(set -> RecordValue.parse(key, set.values()))
        .findFirst();
  }

  @Override
  public void put(Optional<StoredRecord> seen, StoredRecord next) {
    ChangeBatch.Builder batch = ChangeBatch.commented("ec2cluster: record " + next.key());
    seen.ifPresent(old -> batch.delete(set(old)));
    zone.apply(batch.create(set(next)).build());
  }

  @Override
  public void delete(StoredRecord seen) {
    zone.apply(
        ChangeBatch.commented("ec2cluster: record " + seen.key() + " goes")
            .delete(set(seen))
            .build());
  }

  private RecordSet set(StoredRecord record) {
    return RecordSet.of(name(record.key()), RecordType.TXT, TTL, RecordValue.text(record));
  }

  private DnsName name(RecordKey key) {
    return DnsName.of(String.join(".", Lists.reverse(key.parts())) + "." + top);
  }
}
