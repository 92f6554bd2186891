package io.ec2cluster.internal.store;

import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.RecordSet;
import java.util.Optional;

/** Shows a test the two parts of the heartbeat lease's item, in either format. */
public final class ItemReader {
  private Optional<TableItem> last = Optional.empty();

  /** Called with each write of the item. */
  public void read(StoredRecord stored) {
    last = Optional.of(TableItem.of(stored, last));
  }

  public Optional<StoredRecord> heartbeat() {
    return last.map(TableItem::heartbeat);
  }

  /** Empty in format 1. */
  public Optional<RecordSet> roleRecord() {
    return last.flatMap(TableItem::names).map(StoredNames::record);
  }
}
