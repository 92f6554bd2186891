package io.ec2cluster.elb.internal.roll;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a roll is doing now. This is a record beside the one of what is done. Each write is
 * conditional on what this object last read or wrote. For use by one thread.
 */
public final class RollJournal {
  private static final String FORMAT = "1";
  private static final int FIELDS = 6;

  private final RecordStore store;
  private final RecordKey key;
  private Optional<StoredRecord> seen = Optional.empty();

  /**
   * The content.
   *
   * @param begun when the roll began, as in its other record
   * @param id under which instances note that they were changed; empty if the roll has no rollback
   * @param stopped when the roll decided to change no more instances, in seconds; 0 if it has not
   * @param rollsBack whether its rollback has begun
   * @param pending the instances whose restart was begun and has no known result
   */
  public record State(
      long begun, Optional<String> id, long stopped, boolean rollsBack, Set<String> pending) {
    public State {
      pending = ImmutableSet.copyOf(pending);
    }

    public static State begin(long begun, Optional<String> id) {
      return new State(begun, id, 0, false, Set.of());
    }

    public State stoppedAt(long now) {
      return new State(begun, id, now, rollsBack, pending);
    }

    public State rollingBack(long now) {
      return new State(begun, id, now, true, pending);
    }

    public State with(String instance) {
      return new State(begun, id, stopped, rollsBack, Sets.union(pending, Set.of(instance)));
    }

    public State without(String instance) {
      return new State(begun, id, stopped, rollsBack, Sets.difference(pending, Set.of(instance)));
    }
  }

  public RollJournal(RecordStore store, RecordKey key) {
    this.store = store;
    this.key = key;
  }

  public Optional<State> read() {
    seen = store.read(key);
    return seen.map(this::parse);
  }

  /** What was last read or written. */
  public State state() {
    return parse(seen.orElseThrow());
  }

  /** Refuses if somebody else has written since. The ids of instances have no blanks or commas. */
  public void write(State next) throws InterruptedException {
    String text =
        Joiner.on(' ')
            .join(
                FORMAT,
                next.begun(),
                next.id().orElse(""),
                next.stopped(),
                String.join(",", next.pending()),
                next.rollsBack());
    Optional<StoredRecord> written =
        seen.isPresent() ? store.replace(seen.get(), text) : store.create(key, text);
    if (written.isEmpty()) {
      throw new RefusedException(
          "somebody else continues this roll or has ended it (record %s): no more instances are restarted from here"
              .formatted(key.text()));
    }
    seen = written;
  }

  /** Removes the record, unless the next roll has written it already. */
  public void end() throws InterruptedException {
    if (seen.isPresent() && store.delete(seen.get())) {
      seen = Optional.empty();
    }
  }

  private State parse(StoredRecord record) {
    List<String> parts = Splitter.on(' ').splitToList(record.value());
    try {
      if (parts.size() != FIELDS || !parts.get(0).equals(FORMAT)) {
        throw new IllegalArgumentException(
            "expected format '%s' and %d parts".formatted(FORMAT, FIELDS));
      }
      return new State(
          Long.parseLong(parts.get(1)),
          Optional.of(parts.get(2)).filter(id -> !id.isEmpty()),
          Long.parseLong(parts.get(3)),
          Boolean.parseBoolean(parts.get(5)),
          ImmutableSet.copyOf(Splitter.on(',').omitEmptyStrings().split(parts.get(4))));
    } catch (IllegalArgumentException damaged) {
      throw new EnvironmentException(
          "the record %s, of a roll, cannot be read: %s. It was written by hand or by a newer ec2cluster; upgrade, or remove it"
              .formatted(key.text(), damaged.getMessage()),
          damaged);
    }
  }
}
