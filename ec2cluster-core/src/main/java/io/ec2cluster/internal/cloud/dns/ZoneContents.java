package io.ec2cluster.internal.cloud.dns;

import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The record sets of one zone, and the rules for changing them. Immutable.
 *
 * <p>The rules are those of Route 53 (API reference, ChangeResourceRecordSets and
 * ResourceRecordSet). A batch is applied completely or not at all. CREATE fails if there already is
 * a record set with the same name, type and set identifier. DELETE must match the stored record set
 * exactly. A CNAME cannot share its name with other types. Simple and weighted sets of one name and
 * type cannot be mixed, and all weighted sets of a name and type must have the same TTL.
 *
 * <p>A record set of type {@link RecordType#OTHER} represents something that ec2cluster never
 * writes. Its values begin with the real type, for example {@code MX 10 mail.example.com.} or
 * {@code A alias of lb.example.net.}. It excludes CNAMEs at its name, and other sets with its name
 * and real type.
 */
public final class ZoneContents {
  /** The order of a zone: name, type, set identifier. */
  public static final Comparator<RecordSet> ZONE_ORDER =
      (one, other) -> compare(one.key(), other.key());

  private final DnsName zone;
  private final SortedMap<RecordSet.Key, RecordSet> written;
  private final List<RecordSet> others;

  private ZoneContents(
      DnsName zone, SortedMap<RecordSet.Key, RecordSet> written, List<RecordSet> others) {
    this.zone = zone;
    this.written = written;
    this.others = others;
  }

  /** A zone without record sets. */
  public static ZoneContents empty(DnsName zone) {
    return new ZoneContents(zone, new TreeMap<>(ZoneContents::compare), List.of());
  }

  /**
   * A zone with these record sets. They are not checked, except for duplicates.
   *
   * @throws IllegalArgumentException if two of them have the same name, type and set identifier
   */
  public static ZoneContents of(DnsName zone, Collection<RecordSet> recordSets) {
    SortedMap<RecordSet.Key, RecordSet> written = new TreeMap<>(ZoneContents::compare);
    List<RecordSet> others = new ArrayList<>();
    recordSets.forEach(recordSet -> add(recordSet, zone, written, others));
    return new ZoneContents(zone, written, List.copyOf(others));
  }

  private static void add(
      RecordSet recordSet,
      DnsName zone,
      SortedMap<RecordSet.Key, RecordSet> written,
      List<RecordSet> others) {
    if (recordSet.type() == RecordType.OTHER) {
      others.add(recordSet);
    } else if (written.putIfAbsent(recordSet.key(), recordSet) != null) {
      throw new IllegalArgumentException("zone " + zone + " holds twice: " + recordSet.key());
    }
  }

  /** The zone's name. */
  public DnsName zone() {
    return zone;
  }

  /**
   * A copy with one more record set, as if another user of the zone had added it.
   *
   * @throws IllegalArgumentException if there already is one with the same name, type and set
   *     identifier
   */
  public ZoneContents with(RecordSet recordSet) {
    SortedMap<RecordSet.Key, RecordSet> more = new TreeMap<>(written);
    List<RecordSet> moreOthers = new ArrayList<>(others);
    add(recordSet, zone, more, moreOthers);
    return new ZoneContents(zone, more, List.copyOf(moreOthers));
  }

  /** Every record set, in zone order. */
  public List<RecordSet> all() {
    return list(recordSet -> true);
  }

  /** The record sets at a name and below it, in zone order. */
  public List<RecordSet> list(DnsName top) {
    return list(recordSet -> recordSet.name().isAtOrBelow(top));
  }

  /**
   * Does not use Comparator.comparing, because its lambdas cannot be stored in the class data
   * archive that speeds up the start.
   */
  private static int compare(RecordSet.Key one, RecordSet.Key other) {
    int names = one.name().compareTo(other.name());
    int types = names == 0 ? one.type().compareTo(other.type()) : names;
    return types == 0 ? one.setIdentifier().compareTo(other.setIdentifier()) : types;
  }

  private List<RecordSet> list(Predicate<RecordSet> wanted) {
    return Stream.concat(written.values().stream(), others.stream())
        .filter(wanted)
        .sorted(ZONE_ORDER)
        .toList();
  }

  /** Applies a batch. The result has the new contents, or the reasons why nothing was applied. */
  public BatchResult apply(ChangeBatch batch) {
    List<String> invalid = BatchValidator.violations(zone, batch);
    if (!invalid.isEmpty()) {
      return new BatchResult.Refused(false, invalid);
    }
    ZoneDraft draft = new ZoneDraft(zone, new TreeMap<>(written), others);
    batch.changes().forEach(draft::apply);
    return draft.conflicts().isEmpty()
        ? new BatchResult.Applied(new ZoneContents(zone, draft.written(), others))
        : new BatchResult.Refused(true, draft.conflicts());
  }

  /**
   * The contents after a batch.
   *
   * @throws io.ec2cluster.dns.ChangeConflictException if the batch conflicts with the content of
   *     the zone
   * @throws io.ec2cluster.EnvironmentException if the batch would always be refused
   */
  public ZoneContents applied(ChangeBatch batch) {
    return apply(batch).orThrow("zone " + zone);
  }
}
