package io.ec2cluster.rds.internal.readers;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.role.Departure;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import io.ec2cluster.spi.TimeLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Leads readers away from replicas that will be removed or change their class. The replicas leave
 * the pool, and then this waits for as long as resolvers may still answer with them. For one plan,
 * by one thread.
 */
public final class PoolRemoval {
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  private final ReaderPool pool;
  private final PoolReconciler reconciler;
  private final Ownership ownership;
  private final FleetWaiter waiter;
  private final List<String> kept;

  /** Until when resolvers may know a replica, counted from the start of the plan. */
  private final Map<String, Duration> remembered = new HashMap<>();

  /**
   * The exits of a plan. While one of the wanted replicas is available, the pool does not become
   * empty.
   */
  public PoolRemoval(
      ReaderPool pool, PoolReconciler reconciler, Ownership ownership, FleetWaiter waiter) {
    this.pool = pool;
    this.reconciler = reconciler;
    this.ownership = ownership;
    this.waiter = waiter;
    this.kept = reconciler.kept();
  }

  /** Takes all replicas that will be removed out of the pool at once. */
  public Step leaving(List<String> ids) {
    String named = String.join(", ", ids);
    return Step.named("leave the reader pool")
        .description("Take %s out of %s".formatted(named, pool))
        .action(step -> leave(step, ids, named));
  }

  private void leave(StepContext step, List<String> ids, String named) throws InterruptedException {
    while (true) {
      Fleet fleet = waiter.poll();
      Departure.Kind kind = take(ids, kept::contains, kept.isEmpty(), fleet);
      if (kind == Departure.Kind.LEAVES) {
        step.note("%s is out of the reader pool %s".formatted(named, pool));
      }
      if (kind != Departure.Kind.LAST) {
        return;
      }
      reconciler.joinKept(step, fleet);
      if (kept.stream().noneMatch(id -> ownership.isReadable(id, fleet))) {
        waiter.pauseFor(
            step,
            "%s stays in the reader pool %s, because no other replica is available"
                .formatted(named, pool));
      }
    }
  }

  /**
   * Takes out a replica that is about to be out of service. It stays if readers have no other one.
   *
   * @param why what happens to it, such as {@code its class changes}
   */
  public Step leavingFirst(String id, String why) {
    return Step.named("take %s out of the reader pool".formatted(id))
        .description(
            "Take %s out of %s, unless no other available replica is in it".formatted(id, pool))
        .action(
            step -> {
              if (take(List.of(id), other -> true, false, waiter.poll()) == Departure.Kind.LAST) {
                step.notDone(
                    "%s stays in the reader pool %s while %s: no other available replica is in it, so its readers wait some minutes"
                        .formatted(id, pool, why));
              }
            });
  }

  /** Takes out an instance that is no longer a replica, even if no member is left. */
  public Step leavingForGood(String id) {
    return Step.named("leave the reader pool")
        .description(
            "Take %s out of %s if it is still in, and add what is available of the other replicas"
                .formatted(id, pool))
        .action(
            step -> {
              Fleet fleet = waiter.poll();
              reconciler.joinKept(step, fleet);
              if (take(List.of(id), other -> true, true, fleet) == Departure.Kind.LEAVES) {
                step.note("%s is out of the reader pool %s".formatted(id, pool));
              }
              boolean readable =
                  pool.view().ours(fleet).stream()
                      .anyMatch(other -> ownership.isReadable(other, fleet));
              if (!readable) {
                step.note(
                    "no available replica is in the reader pool %s: readers get no answer until create-cluster has made one"
                        .formatted(pool));
              }
            });
  }

  private Departure.Kind take(
      List<String> ids, Predicate<String> others, boolean allowEmpty, Fleet fleet)
      throws InterruptedException {
    PoolView view = pool.view().checked();
    Predicate<String> readable = other -> ownership.isReadable(other, fleet);
    Departure.Kind kind =
        pool.leave(view, ImmutableSet.copyOf(ids), others.and(readable), allowEmpty);
    if (kind != Departure.Kind.LAST) {
      // If a replica was already out, it is not known since when. It is treated as if it had left
      // now.
      Duration until = waiter.elapsed().plus(pool.memory(view));
      ids.forEach(id -> remembered.put(id, until));
    }
    return kind;
  }

  /** Waits as long as resolvers may still answer with a replica that has left. */
  public Step awaitDnsExpiryStep(String id) {
    return Step.named("wait until %s is forgotten".formatted(id))
        .description(
            "Wait until no resolver answers %s with %s any more (dns: settle, then the TTL)"
                .formatted(pool, id))
        .action(step -> awaitDnsExpiry(step, id));
  }

  private void awaitDnsExpiry(StepContext step, String id) {
    Duration until = Optional.ofNullable(remembered.get(id)).orElse(Duration.ZERO);
    TimeLimit limit =
        TimeLimit.of(step.time(), until.minus(waiter.elapsed()), "dns.settle and pool.ttl");
    String message = "resolvers may still answer with " + id;
    while (!limit.isOver()) {
      step.progress(limit.words(message));
      waiter.pause(step, Comparators.min(limit.left(), REPORT_INTERVAL), () -> message);
    }
  }

  /** Adds a replica again after its class has changed. */
  public Step rejoinStep(String id) {
    return Step.named("bring %s back to the reader pool".formatted(id))
        .description(
            "Add %s to %s again, once it is available and has caught up".formatted(id, pool))
        .action(step -> reconciler.joinWhenCaughtUp(step, List.of(id)));
  }
}
