package io.ec2cluster.elb.restart;

import io.ec2cluster.elb.balancer.LoadBalancer;
import io.ec2cluster.elb.ledger.Ledger;
import io.ec2cluster.elb.ledger.LedgerBook;
import io.ec2cluster.elb.turn.FleetView;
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
