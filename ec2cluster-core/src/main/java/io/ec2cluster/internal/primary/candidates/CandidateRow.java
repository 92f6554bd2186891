package io.ec2cluster.internal.primary.candidates;

import com.google.common.base.Ascii;
import java.util.Optional;

/**
 * A row in the table of candidates.
 *
 * @param node its instance id
 * @param position how far its data goes, in the engine's own form
 * @param lagBytes how many bytes it is behind the most advanced candidate, if known
 * @param lagSeconds the age of the newest change that it has applied, if known
 * @param reachable whether it answered
 * @param noPromote whether it is marked never to be promoted
 * @param verdict the result of the comparison
 * @param why the reason for the verdict
 */
public record CandidateRow(
    String node,
    Optional<String> position,
    Optional<Long> lagBytes,
    Optional<Long> lagSeconds,
    boolean reachable,
    boolean noPromote,
    Rank verdict,
    String why) {
  /** The result of comparing a node with the others. */
  public enum Rank {
    /** It is the only candidate with all the data that any candidate has. */
    BEST,
    /** Like {@link #BEST}, but other candidates have the same data. */
    EQUAL,
    /** Another candidate has more data. */
    BEHIND,
    /** Its engine reports a reason why it must not be promoted. */
    UNFIT,
    /** It is marked never to be promoted. */
    NO_PROMOTE,
    /** Its data belongs to another cluster. */
    FOREIGN,
    /** It runs as a primary. */
    PRIMARY,
    /** It did not answer. */
    UNREACHABLE,
    /** The engine does not report positions. */
    UNKNOWN;

    /** The word shown in the table. */
    String label() {
      return Ascii.toLowerCase(name()).replace('_', '-');
    }
  }

  /** Whether it can become the primary without losing data that another candidate has. */
  public boolean isEligible() {
    return is(Rank.BEST) || is(Rank.EQUAL) || is(Rank.UNKNOWN);
  }

  public boolean is(Rank rank) {
    return verdict == rank;
  }
}
