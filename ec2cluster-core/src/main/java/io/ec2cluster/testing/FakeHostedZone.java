package io.ec2cluster.testing;

import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.cloud.dns.ZoneContents;
import java.util.List;
import java.util.Optional;

/**
 * An in-memory hosted zone with the same rules as Route 53: batches are atomic, CREATE conflicts
 * with existing sets, DELETE must match exactly, a CNAME excludes other types, and simple and
 * weighted sets cannot be mixed. Thread-safe; all nodes of a test share one instance.
 */
public final class FakeHostedZone implements HostedZone {
  private final DnsName name;
  private ZoneContents contents;
  private int listings;
  private int batches;

  /** An empty zone. */
  public FakeHostedZone(DnsName name) {
    this.name = name;
    this.contents = ZoneContents.empty(name);
  }

  /** An empty zone of a name such as {@code example.com}. */
  public static FakeHostedZone of(String name) {
    return new FakeHostedZone(DnsName.of(name));
  }

  @Override
  public String id() {
    return "fake:" + name;
  }

  @Override
  public Optional<DnsName> name() {
    return Optional.of(name);
  }

  @Override
  public synchronized List<RecordSet> list(DnsName top) {
    listings++;
    return contents.list(top);
  }

  @Override
  public synchronized void apply(ChangeBatch batch) {
    batches++;
    contents = contents.applied(batch);
  }

  /**
   * Adds a record set as another user of the zone would, without counting a request. This also
   * works for type OTHER, whose values must begin with the real type ({@code MX 10
   * mail.example.com.}).
   */
  public synchronized void put(RecordSet recordSet) {
    contents = contents.with(recordSet);
  }

  /** All record sets of the zone, in zone order, without counting a request. */
  public synchronized List<RecordSet> contents() {
    return contents.all();
  }

  /** The number of calls of {@link #list}. */
  public synchronized int listings() {
    return listings;
  }

  /** The number of calls of {@link #apply}, including refused batches. */
  public synchronized int batches() {
    return batches;
  }
}
