package io.ec2cluster.internal.store.record;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.role.RoleNames;
import java.util.List;
import java.util.Optional;

/**
 * The role record and the primary name from one reading of the store. They may be out of date when
 * they are used, so every write is conditional on exactly what was read.
 *
 * @param stored the record set as the store holds it, if there is one
 * @param record the same record, parsed
 * @param primary the record sets of the primary name
 */
public record RoleView(
    Optional<RecordSet> stored, Optional<RoleRecord> record, List<RecordSet> primary) {
  /** Copies the list. */
  public RoleView {
    primary = List.copyOf(primary);
  }

  /** Picks the role record and the primary name out of stored record sets. */
  public static RoleView of(RoleNames names, List<RecordSet> sets) {
    Optional<RecordSet> stored =
        sets.stream().filter(set -> set.name().equals(names.record())).findFirst();
    List<RecordSet> primary =
        sets.stream().filter(set -> set.name().equals(names.primary())).toList();
    return new RoleView(stored, stored.map(RoleRecordText::read), primary);
  }

  /** Whether the stored record is the result of this very write. */
  public boolean shows(RoleRecord written) {
    return written.isStoredAs(record);
  }
}
