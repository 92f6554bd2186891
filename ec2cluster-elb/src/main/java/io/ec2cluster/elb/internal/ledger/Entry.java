package io.ec2cluster.elb.internal.ledger;

import java.util.Comparator;
import java.util.regex.Pattern;

/**
 * The entry of an instance in the ledger.
 *
 * @param id the id by which the load balancer knows it; 1 to 100 letters, digits and {@code . _ : @
 *     / -}
 * @param state whether it waits or is out
 * @param place its place in the queue; the smallest is first. It is kept while the instance is out,
 *     so that an instance which gives its turn back is the next one again
 * @param since when it came to this state, in seconds of the wall clock. This informs users, and is
 *     a sign of life for those behind it; no entry expires by it
 */
public record Entry(String id, State state, long place, long since) implements Comparable<Entry> {
  /** The greatest length of an id. */
  public static final int LONGEST_ID = 100;

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9._:@/-]{1," + LONGEST_ID + "}");
  private static final Comparator<Entry> BY_PLACE =
      Comparator.comparingLong(Entry::place).thenComparing(Entry::id);

  /** The state of an instance. */
  public enum State {
    /** It waits for its turn. As far as the ledger knows, it is in service. */
    WAITING('w'),
    /** It is out to be restarted, and comes back by itself or by a repair. */
    RESTARTING('r'),
    /** It is out until a user registers it. */
    KEPT_OUT('k');

    private final char letter;

    State(char letter) {
      this.letter = letter;
    }

    char letter() {
      return letter;
    }

    static State of(String letter) {
      for (State state : values()) {
        if (letter.equals(String.valueOf(state.letter))) {
          return state;
        }
      }
      throw new IllegalArgumentException("'" + letter + "' is no state: expected w, r or k");
    }
  }

  /** Refuses values that the text form cannot hold. */
  public Entry {
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException(
          "'%s' is no id of an instance: expected 1 to %s letters, digits and . _ : @ / -"
              .formatted(id, LONGEST_ID));
    }
    if (place < 0 || since < 0) {
      throw new IllegalArgumentException(id + " with place " + place + ", since " + since);
    }
  }

  /** Whether the instance is out, whatever the reason. */
  public boolean isOut() {
    return state != State.WAITING;
  }

  Entry as(State next, long now) {
    return new Entry(id, next, place, now);
  }

  /** Orders by place, then by id, because places may be equal. */
  @Override
  public int compareTo(Entry other) {
    return BY_PLACE.compare(this, other);
  }
}
