package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.cloud.dns.ZoneContents;
import java.util.List;
import java.util.Set;

/**
 * A zone as a master file (RFC 1035, section 5), which a name server can load unchanged.
 *
 * <ul>
 *   <li>{@code $ORIGIN .}: the values of record sets are absolute with or without a final dot, as
 *       with Route 53, and are written exactly as given.
 *   <li>SOA and NS name {@code localhost}, as in the default zones of name servers, so no address
 *       has to be known for them. The serial grows by one with each change. The negative TTL is
 *       short, because nodes wait for names to appear.
 *   <li>Each record of a weighted set has a comment with the set's identifier (URL-encoded) and
 *       weight. Sets that a plain name server must not serve ({@link WeightedSetSelection}) are
 *       comments themselves, which begin with {@value #UNSERVED}.
 *   <li>The last line says that the file is complete, so that a truncated file is recognised as
 *       damaged and not taken for a smaller zone.
 * </ul>
 *
 * <p>Immutable.
 *
 * @param contents the record sets
 * @param serial the serial of the SOA record; 0 for a zone that was never written
 */
record ZoneFile(ZoneContents contents, long serial) {
  /** The prefix of a record that is written as a comment. */
  static final String UNSERVED = ";ec2cluster: ";

  /** Separates a record from its set identifier and weight. */
  static final String MARKER = " ; ec2cluster: ";

  static final String ORIGIN = "$ORIGIN .";
  static final String TTL = "$TTL ";
  static final String END = "; ec2cluster: end of zone";

  private static final long MAX_SERIAL = 0xffff_ffffL;
  private static final String HEADING =
      """
      ; A zone of ec2cluster's local back end. ec2cluster rewrites this file with every change:
      ; edit records, one on a line, only while nothing of it runs; comments are not kept.
      """;

  /** A zone that was never written. */
  static ZoneFile empty(DnsName zone) {
    return new ZoneFile(ZoneContents.empty(zone), 0);
  }

  /** The next version of the zone. */
  ZoneFile next(ZoneContents newContents) {
    // Serials wrap around (RFC 1982), but skip 0, which means that the zone was never written.
    return new ZoneFile(newContents, serial == MAX_SERIAL ? 1 : serial + 1);
  }

  String text() {
    String zone = contents.zone().absolute();
    StringBuilder text = new StringBuilder(HEADING);
    text.append(ORIGIN).append('\n');
    text.append(TTL).append("60\n");
    text.append(zone + " 60 IN SOA localhost. root.localhost. " + serial + " 60 60 604800 5\n");
    text.append(zone + " 60 IN NS localhost.\n");
    List<RecordSet> all = contents.all();
    Set<RecordSet> served = WeightedSetSelection.of(all);
    for (RecordSet set : all) {
      for (String value : set.values()) {
        text.append(served.contains(set) ? "" : UNSERVED);
        text.append(ZoneLine.text(set, value)).append('\n');
      }
    }
    return text.append(END).append('\n').toString();
  }
}
