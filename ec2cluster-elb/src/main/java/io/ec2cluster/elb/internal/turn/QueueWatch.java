package io.ec2cluster.elb.internal.turn;

import io.ec2cluster.elb.internal.ledger.Entry;
import io.ec2cluster.elb.internal.ledger.Ledger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a waiting instance has seen of the others: whether the first one in the queue leaves its
 * turn untaken, and whether an instance that is listed as out is gone. It counts by its own polls
 * and its own clock.
 *
 * @param first the entry of the first one in the queue, as it was when its turn came
 * @param untaken in how many polls in a row it left the turn untaken
 * @param gone the instances that were gone
 * @param goneSince when the same instances were first gone, in monotonic nanoseconds
 */
record QueueWatch(Optional<Entry> first, int untaken, List<String> gone, long goneSince) {
  static final QueueWatch NOTHING = new QueueWatch(Optional.empty(), 0, List.of(), 0);

  QueueWatch {
    gone = List.copyOf(gone);
  }

  /** The watch after another poll. */
  QueueWatch observe(CourseTerms terms, int at, Ledger ledger, FleetView fleet, long now) {
    Optional<Entry> before =
        terms.rules().ahead(terms.self(at), ledger, fleet).stream().findFirst();
    boolean itsTurn = before.isPresent() && terms.rules().spare(ledger, fleet) > 0;
    // Any change of its entry is a sign of life, even a turn that was taken and given back.
    int count = !itsTurn ? 0 : before.equals(first) ? untaken + 1 : 1;
    List<String> nowGone = terms.rules().gone(ledger, fleet);
    boolean same = !nowGone.isEmpty() && nowGone.equals(gone);
    return new QueueWatch(
        itsTurn ? before : Optional.empty(), count, nowGone, same ? goneSince : now);
  }

  /** The instances whose entries have to be removed now. */
  List<String> ended(CourseTerms terms, long began) {
    if (untaken > CourseTerms.UNTAKEN) {
      return List.of(first.orElseThrow().id());
    }
    // An answer may be this old, and may show an instance in service that was not listed at that
    // time.
    Duration watched = Duration.ofNanos(began - goneSince);
    return watched.compareTo(terms.propagation()) >= 0 ? gone : List.of();
  }
}
