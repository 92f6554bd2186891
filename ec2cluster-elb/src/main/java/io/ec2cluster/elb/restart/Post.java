package io.ec2cluster.elb.restart;

import io.ec2cluster.elb.balancer.LoadBalancer;
import io.ec2cluster.elb.ledger.Ledger;
import io.ec2cluster.elb.ledger.LedgerBook;
import io.ec2cluster.elb.turn.FleetView;

/**
 * A load balancer with its ledger.
 *
 * @param balancer the load balancer
 * @param book its ledger
 * @param zones where its instances are
 */
public record Post(LoadBalancer balancer, LedgerBook book, Zones zones) {
  /** A load balancer whose zones have no floor. */
  public Post(LoadBalancer balancer, LedgerBook book) {
    this(balancer, book, (fleet, ledger) -> fleet);
  }

  /** Knows the zones of instances. */
  @FunctionalInterface
  public interface Zones {
    /** Adds the zones of the instances that are registered or in the ledger. */
    FleetView locate(FleetView fleet, Ledger ledger) throws InterruptedException;
  }
}
