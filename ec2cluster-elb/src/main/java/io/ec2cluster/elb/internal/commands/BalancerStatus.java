package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.ledger.Entry;
import io.ec2cluster.elb.internal.ledger.Ledger;
import io.ec2cluster.elb.internal.restart.InstancesInService;
import io.ec2cluster.elb.internal.restart.Post;
import io.ec2cluster.elb.internal.turn.FleetView;
import io.ec2cluster.elb.internal.turn.LeaveBalancerRules;
import io.ec2cluster.elb.internal.turn.Verdict;
import io.ec2cluster.elb.internal.zone.ZoneFloor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The present state of one load balancer, and whether this instance may leave it.
 *
 * @param post the load balancer, with its ledger
 * @param ledger who is out and who waits
 * @param targets its members
 * @param view its members, in the form that the rules need
 * @param floor how many must stay in service
 * @param verdict whether this instance may leave
 * @param zones the floors of its zones, if they have any
 */
record BalancerStatus(
    Post post,
    Ledger ledger,
    List<Target> targets,
    FleetView view,
    long floor,
    Verdict verdict,
    List<ZoneFloor> zones) {
  private static BalancerStatus of(Post post, RestartFactory factory, LeaveBalancerRules rules)
      throws InterruptedException {
    Ledger ledger = post.book().read().ledger();
    InstancesInService reading = InstancesInService.of(post.balancer());
    FleetView view =
        post.zones().apply(reading.view(ledger, factory.fleet(), factory.now(), false), ledger);
    return new BalancerStatus(
        post,
        ledger,
        reading.targets(),
        view,
        rules.quorum().floor(view.size(ledger)),
        rules.mayLeave(post.balancer().self(), ledger, view),
        rules.zoneFloors(ledger, view));
  }

  /** The state of each load balancer, in order. */
  static List<BalancerStatus> of(List<Post> posts, RestartFactory factory, LeaveBalancerRules rules)
      throws InterruptedException {
    List<BalancerStatus> standings = new ArrayList<>();
    for (Post post : posts) {
      standings.add(of(post, factory, rules));
    }
    return standings;
  }

  boolean mayLeave() {
    return verdict instanceof Verdict.Go;
  }

  /**
   * Why this instance may never leave, with this floor and this fleet; empty if it may at some
   * time.
   */
  Optional<String> refusal() {
    return verdict instanceof Verdict.Never never
        ? Optional.of(post.balancer().id() + ": " + never.words())
        : Optional.empty();
  }

  String description() {
    List<String> out = ledger.out().stream().map(Entry::id).toList();
    return "%s has %d of %d in service, the floor is %d%s%s"
        .formatted(
            post.balancer().id(),
            view.inService(ledger),
            view.size(ledger),
            floor,
            out.isEmpty() ? "" : ", out: " + String.join(", ", out),
            zones.stream().map(zone -> "; " + zone.description()).collect(Collectors.joining()));
  }
}
