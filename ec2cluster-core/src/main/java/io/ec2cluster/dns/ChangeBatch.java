package io.ec2cluster.dns;

import java.util.ArrayList;
import java.util.List;

/**
 * Changes that a zone applies together or not at all. Immutable.
 *
 * @param comment what the change is for, in a few words; shown in the service's own history
 * @param changes the changes in the order in which they are applied; to replace a record set, its
 *     DELETE must come before the CREATE
 */
public record ChangeBatch(String comment, List<Change> changes) {
  /** Copies the changes. */
  public ChangeBatch {
    changes = List.copyOf(changes);
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("a change batch needs at least one change: " + comment);
    }
    for (Change change : changes) {
      if (change.recordSet().type() == RecordType.OTHER) {
        throw new IllegalArgumentException("ec2cluster does not write " + change.recordSet());
      }
    }
  }

  /** Starts building a batch. */
  public static Builder commented(String comment) {
    return new Builder(comment);
  }

  /** Builds a change batch. Not thread-safe. */
  public static final class Builder {
    private final String comment;
    private final List<Change> changes = new ArrayList<>();

    private Builder(String comment) {
      this.comment = comment;
    }

    /** Adds a record set that must not exist yet. */
    public Builder create(RecordSet recordSet) {
      changes.add(new Change.Create(recordSet));
      return this;
    }

    /** Deletes a record set, which must not have changed. */
    public Builder delete(RecordSet recordSet) {
      changes.add(new Change.Delete(recordSet));
      return this;
    }

    /** Replaces a record set, which must not have changed (compare-and-set). */
    public Builder replace(RecordSet old, RecordSet replacement) {
      return delete(old).create(replacement);
    }

    /** The batch. */
    public ChangeBatch build() {
      return new ChangeBatch(comment, changes);
    }
  }
}
