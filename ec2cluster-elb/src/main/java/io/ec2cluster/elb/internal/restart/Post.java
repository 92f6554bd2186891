package io.ec2cluster.elb.internal.restart;

import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.ledger.Ledger;
import io.ec2cluster.elb.internal.ledger.LedgerBook;
import io.ec2cluster.elb.internal.turn.FleetView;
import java.util.function.BiFunction;

/**
 * A load balancer with its ledger.
 *
 * @param balancer the load balancer
 * @param book its ledger
 * @param zones adds to a view the zones of the instances that are registered or in the ledger
 */
public record Post(
    LoadBalancer balancer, LedgerBook book, BiFunction<FleetView, Ledger, FleetView> zones) {
  /** A load balancer whose zones have no floor. */
  public Post(LoadBalancer balancer, LedgerBook book) {
    this(balancer, book, (fleet, ledger) -> fleet);
  }
}
