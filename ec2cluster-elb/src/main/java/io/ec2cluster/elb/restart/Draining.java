package io.ec2cluster.elb.restart;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.elb.balancer.LoadBalancer;
import io.ec2cluster.elb.balancer.Membership;
import io.ec2cluster.elb.balancer.Target.State;
import io.ec2cluster.spi.StepContext;
import io.ec2cluster.spi.TimeLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Waits between the removal and the restart: as long as a load balancer gives its requests, and as
 * long as it may still send new ones. If connections can be seen, this ends with the last of them.
 * For use by one thread.
 */
public final class Draining {
  private static final Duration MARGIN = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REMOVAL_POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration STICKY_GRACE = Duration.ofSeconds(10);

  private final Optional<Duration> timeout;
  private final Time time;
  private Optional<Long> begun = Optional.empty();

  /**
   * Draining with a time limit.
   *
   * @param timeout the longest time; by default the load balancer's own delay and 30 s more
   */
  public Draining(Optional<Duration> timeout, Time time) {
    this.timeout = timeout;
    this.time = time;
  }

  /** Notes that the instance was taken out of a load balancer. The last time counts. */
  void begin() {
    begun = Optional.of(time.nanos());
  }

  /**
   * Waits until no load balancer has requests on this instance, or until their time is over.
   *
   * @param intent how the instance was in them
   */
  void await(List<LoadBalancer> balancers, Intent intent, StepContext step)
      throws InterruptedException {
    List<Drain> left = new ArrayList<>();
    for (LoadBalancer balancer : balancers) {
      left.add(
          new Drain(
              balancer, intent.of(balancer.id()), balancer.drainDelay(), balancer.requests()));
    }
    while (!left.isEmpty()) {
      for (Drain drain : List.copyOf(left)) {
        if (isDrained(drain, step)) {
          left.remove(drain);
        }
      }
      if (!left.isEmpty()) {
        time.sleep(POLL_INTERVAL);
      }
    }
    for (LoadBalancer balancer : balancers) {
      if (isListed(balancer, intent, State.IN_SERVICE)) {
        throw new EnvironmentException(
            "%s: this instance is in service again after its drain: nothing was restarted. Find out who put it in, then run the same command again"
                .formatted(balancer.id()));
      }
    }
  }

  /**
   * Completes the removal after a restart, so that no earlier health check counts for the new
   * service. A reload of HAProxy may have put the instance in. AWS promises a first check for a
   * newly registered target ("Health checks for your target groups"), but after a short drain
   * timeout the old one is still listed.
   */
  void complete(List<LoadBalancer> balancers, Intent intent, StepContext step)
      throws InterruptedException {
    for (LoadBalancer balancer : balancers) {
      balancer.disable(intent.of(balancer.id()));
      while (isListed(balancer, intent, State.DRAINING)
          && elapsed().compareTo(balancer.drainDelay().plus(MARGIN)) < 0) {
        step.progress("waiting for the deregistration delay of " + balancer.id() + " to end");
        time.sleep(REMOVAL_POLL_INTERVAL);
      }
    }
  }

  private static boolean isListed(LoadBalancer balancer, Intent intent, State state)
      throws InterruptedException {
    List<Membership> removed = intent.of(balancer.id());
    return balancer.targets().stream()
        .anyMatch(target -> target.state() == state && removed.contains(target.membership()));
  }

  private Duration elapsed() {
    return Duration.ofNanos(time.nanos() - begun.orElseThrow());
  }

  /**
   * Whether sticky clients keep the drain from ending. They first get some time to pause by
   * themselves, because disabling an idle instance is harmless in every configuration.
   */
  private boolean isKeptBusy(Drain drain, Duration bound) throws InterruptedException {
    if (elapsed().compareTo(Comparators.min(STICKY_GRACE, bound.dividedBy(4))) < 0) {
      return false;
    }
    // A reload begins the counter anew.
    long requests = drain.balancer().requests();
    return requests > 0 && requests != drain.requests();
  }

  private boolean isDrained(Drain drain, StepContext step) throws InterruptedException {
    LoadBalancer balancer = drain.balancer();
    Duration own = drain.delay();
    boolean out = balancer.staysOut(drain.memberships());
    Duration since = elapsed();
    if (since.compareTo(balancer.propagation()) < 0) {
      return false;
    }
    OptionalLong connections = balancer.connections();
    Duration bound = timeout.orElse(own.plus(MARGIN));
    if (out && (isZero(connections) || since.compareTo(bound) >= 0 || isKeptBusy(drain, bound))) {
      balancer.disable(drain.memberships());
      // A sticky client may have come since the count.
      connections = balancer.connections();
    }
    if (out && isZero(connections)) {
      return true;
    }
    if (since.compareTo(bound) >= 0) {
      if (!out) {
        throw new EnvironmentException(
            "%s: this instance is put in again each time it is taken out, for %s now: nothing was restarted. Find out who does that"
                .formatted(balancer.id(), TimeLimit.rounded(bound)));
      }
      step.note(
          balancer.id()
              + ": not drained within "
              + TimeLimit.rounded(bound)
              + (connections.isPresent()
                  ? ", " + connections.getAsLong() + " connections are cut"
                  : ", its own delay is " + TimeLimit.rounded(own) + ": requests may be cut"));
      return true;
    }
    Duration enough = own.plus(balancer.propagation());
    boolean counts = connections.isPresent();
    TimeLimit limit =
        new TimeLimit(
            time,
            begun.orElseThrow(),
            counts || bound.compareTo(enough) < 0 ? bound : enough,
            "elb.drain-timeout");
    step.progress(
        limit.words(
            balancer.id()
                + " drains"
                + (counts ? ", " + connections.getAsLong() + " connections" : "")));
    return !counts && since.compareTo(enough) >= 0;
  }

  private static boolean isZero(OptionalLong connections) {
    return connections.equals(OptionalLong.of(0));
  }

  /**
   * The drain in one load balancer.
   *
   * @param delay the load balancer's own delay
   * @param requests its counter of requests when the drain began
   */
  private record Drain(
      LoadBalancer balancer, List<Membership> memberships, Duration delay, long requests) {}
}
