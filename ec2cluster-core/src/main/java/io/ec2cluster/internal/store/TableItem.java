package io.ec2cluster.internal.store;

import com.google.common.base.Splitter;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.internal.os.text.Sha256;
import java.util.List;
import java.util.Optional;

/**
 * What is stored under the key of the heartbeat lease: in format 1 that heartbeat lease alone, in
 * format 2 {@code authority NAMES|VERSION|NONCE|LEASE}. The heartbeat lease keeps its own version
 * and nonce, so that a change of the names does not look like a heartbeat. Immutable.
 *
 * @param namesText the names as they are stored, which a heartbeat passes on unread
 */
record TableItem(
    StoredRecord stored, StoredRecord heartbeat, String namesText, Optional<StoredNames> names) {
  private static final String WORD = "authority ";
  private static final int NONCE_LENGTH = 16;

  static TableItem plain(StoredRecord heartbeat) {
    return new TableItem(heartbeat, heartbeat, "", Optional.empty());
  }

  /**
   * Reads either format.
   *
   * @param earlier saves parsing names that have not changed
   */
  static TableItem of(StoredRecord stored, Optional<TableItem> earlier) {
    if (!stored.value().startsWith(WORD)) {
      return plain(stored);
    }
    List<String> parts =
        Splitter.on('|').limit(4).splitToList(stored.value().substring(WORD.length()));
    try {
      if (parts.size() < 4) {
        throw new IllegalArgumentException("expected NAMES|VERSION|NONCE|LEASE");
      }
      String text = parts.get(0);
      StoredNames names =
          earlier
              .filter(item -> item.namesText.equals(text))
              .flatMap(TableItem::names)
              .orElseGet(() -> StoredNamesText.read(text));
      return new TableItem(
          stored,
          new StoredRecord(stored.key(), parts.get(3), Long.parseLong(parts.get(1)), parts.get(2)),
          text,
          Optional.of(names));
    } catch (IllegalArgumentException damage) {
      throw new EnvironmentException(
          "the item %s holds the role record in a form that this version cannot read: found '%s'; %s. Use the version of ec2cluster that wrote it"
              .formatted(stored.key(), stored.value(), damage.getMessage()),
          damage);
    }
  }

  TableItem withHeartbeat(StoredRecord next) {
    return names.isEmpty() ? plain(next) : successor(next, namesText, names.get());
  }

  TableItem withNames(StoredNames next) {
    return successor(heartbeat, StoredNamesText.write(next), next);
  }

  TableItem withoutNames() {
    return plain(heartbeat);
  }

  /**
   * The next write of the item. Its nonce is never the heartbeat lease's own, so a writer of format
   * 1 cannot replace the item.
   */
  private TableItem successor(StoredRecord beat, String text, StoredNames next) {
    String value = WORD + text + "|" + beat.version() + "|" + beat.nonce() + "|" + beat.value();
    String nonce = Sha256.prefix(stored.nonce() + value, NONCE_LENGTH);
    return new TableItem(
        new StoredRecord(stored.key(), value, stored.version() + 1, nonce),
        beat,
        text,
        Optional.of(next));
  }
}
