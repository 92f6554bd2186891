package io.ec2cluster.etcd.internal.recovery;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableSortedMap;
import io.ec2cluster.etcd.internal.storage.LogPosition;
import java.nio.file.Path;
import java.util.Map;

/**
 * What a node answers to a recovery.
 *
 * @param end where its log ends, if it could be read
 * @param member the id of the member whose data it has
 * @param voters how many voters that member knows
 * @param remaining the members that it knows and that are not proven gone: their nodes' names by
 *     their ids
 * @param problem why the state is {@code FORMER}, {@code QUORUM} or {@code FAILED}
 */
record NodeReport(
    State state,
    LogPosition end,
    String member,
    int voters,
    Map<String, String> remaining,
    String problem) {
  private static final int LONGEST_PROBLEM = 500;

  enum State {
    /** It has no data of the cluster. */
    EMPTY,
    /** It has data. */
    SURVIVOR,
    /** It has only the data from before the last recovery, as it has not joined since. */
    FORMER,
    /** It sees a quorum, or cannot rule one out. */
    QUORUM,
    /** It cannot read or use its data. */
    FAILED
  }

  NodeReport {
    remaining = ImmutableSortedMap.copyOf(remaining);
    problem =
        Ascii.truncate(
            CharMatcher.inRange(' ', '~').negate().replaceFrom(problem, ' '),
            LONGEST_PROBLEM,
            "...");
  }

  static NodeReport of(State state, String problem) {
    return new NodeReport(state, LogPosition.NONE, "", 0, Map.of(), problem);
  }

  NodeReport failed(String why) {
    return new NodeReport(State.FAILED, end, member, voters, remaining, why);
  }

  /** The recovered cluster began with one voter, so any silent node may be its quorum. */
  NodeReport former(Path directory) {
    return new NodeReport(
        State.FORMER,
        end,
        member,
        1,
        remaining,
        "only data from before the last recovery, in " + directory);
  }

  boolean offersData() {
    return state == State.SURVIVOR || state == State.FORMER;
  }

  String text() {
    return switch (state) {
      case EMPTY -> "no data of the cluster";
      case SURVIVOR -> "data up to " + end;
      case FORMER, QUORUM, FAILED -> problem;
    };
  }
}
