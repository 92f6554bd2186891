package io.ec2cluster.role;

import io.ec2cluster.dns.RecordSet;
import java.util.List;
import java.util.Optional;

/**
 * The role record and the primary name from one read of the zone. They may be out of date when they
 * are used, so every write is conditional on exactly what was read.
 *
 * @param stored the record set as the zone holds it, if there is one
 * @param record the same record, parsed
 * @param primary the record sets of the primary name
 */
public record RoleView(
    Optional<RecordSet> stored, Optional<RoleRecord> record, List<RecordSet> primary) {
  /** Copies the list. */
  public RoleView {
    primary = List.copyOf(primary);
  }

  /**
   * What a reading will show once the owner has made an offer with {@link RoleTransfer#offer}. This
   * view must show a record.
   */
  public RoleView withOffer(Handover offer, String nonce) {
    RoleRecord next = record.orElseThrow().offering(offer, nonce);
    return new RoleView(
        stored.map(set -> RoleRecordText.write(set.name(), next)), Optional.of(next), primary);
  }

  /** Whether the stored record is the result of this very write. */
  boolean shows(RoleRecord written) {
    return record.isPresent() && record.get().nonce().equals(written.nonce());
  }
}
