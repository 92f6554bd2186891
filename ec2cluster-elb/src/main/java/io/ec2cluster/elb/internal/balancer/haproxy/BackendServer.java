package io.ec2cluster.elb.internal.balancer.haproxy;

import io.ec2cluster.elb.internal.balancer.Membership;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.balancer.Target.State;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A server of a backend.
 *
 * @param state the server in {@code show servers state}
 * @param statistics the server in {@code show stat}
 */
record BackendServer(ServerState state, ServerStatistics statistics) {
  String name() {
    return state.name();
  }

  String address() {
    return state.address();
  }

  boolean hasAddress() {
    return state.hasAddress();
  }

  boolean isBackup() {
    return statistics.backup();
  }

  long connections() {
    return statistics.sessions() + statistics.queued();
  }

  Membership membership() {
    return new Membership(
        name(),
        state.port() == 0 ? OptionalInt.empty() : OptionalInt.of(state.port()),
        Optional.of(
            new ServerDetail(state.ordered(), OptionalInt.of(state.weight()), state.heedsAgent())
                .toString()));
  }

  Target target(String instance) {
    return new Target(instance, membership(), state.serves(), description());
  }

  /** The status, with the reason if the status does not say it. */
  private String description() {
    String more = "";
    if (state.weight() == 0 && state.serves() != State.OUT_OF_SERVICE) {
      more = ", weight 0";
    } else if (state.isDown() && !statistics.check().isEmpty()) {
      more = ", " + statistics.check();
    }
    return statistics.status() + more;
  }
}
