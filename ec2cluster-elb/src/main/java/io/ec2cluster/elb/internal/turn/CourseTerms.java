package io.ec2cluster.elb.internal.turn;

import java.time.Duration;
import java.util.List;

/**
 * The terms of a course.
 *
 * @param selves the ids by which the load balancers know this instance, in an order of the load
 *     balancers that is the same for all instances
 * @param rules the rules for leaving
 * @param propagation how old an answer of a load balancer may be; for so long it may show the state
 *     before a change
 * @param fresh the greatest age of the answer by which the instance is taken out
 * @param poll the poll interval while it waits
 * @param patience how long it waits for a turn
 * @param registerTimeout how long it waits to be in service again
 */
public record CourseTerms(
    List<String> selves,
    LeaveBalancerRules rules,
    Duration propagation,
    Duration fresh,
    Duration poll,
    Duration patience,
    Duration registerTimeout) {
  /**
   * How many polls of an instance behind it the first one in the queue may leave its turn untaken.
   */
  static final int UNTAKEN = 3;

  /** Refuses terms with which a course could never end. */
  public CourseTerms {
    selves = List.copyOf(selves);
    if (selves.isEmpty() || poll.isNegative() || propagation.isNegative()) {
      throw new IllegalArgumentException(
          "%d load balancers, poll %s, propagation %s: expected 1 or more, and nothing negative"
              .formatted(selves.size(), poll, propagation));
    }
  }

  /** The number of load balancers. */
  int loadBalancers() {
    return selves.size();
  }

  /** The id by which a load balancer knows this instance. */
  String self(int at) {
    return selves.get(at);
  }
}
