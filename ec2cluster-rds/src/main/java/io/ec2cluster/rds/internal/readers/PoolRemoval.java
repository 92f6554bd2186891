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
import java.util.Set;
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

  /** The exits of a plan. The master takes the readers of the last replica that leaves. */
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
      if (pool.view().ours(fleet).stream()
          .noneMatch(id -> kept.contains(id) && ownership.isReadable(id, fleet))) {
        reconciler.joinKept(step, fleet);
      }
      Departure.Kind kind =
          kept.stream().anyMatch(id -> isAboutToServe(id, fleet))
              ? Departure.Kind.LAST
              : take(step, ids, kept::contains, fleet);
      if (kind == Departure.Kind.LEAVES) {
        step.note("%s is out of the reader pool %s".formatted(named, pool));
      }
      if (kind != Departure.Kind.LAST) {
        return;
      }
      waiter.pauseFor(
          step,
          "%s stays in the reader pool %s until the instances that stay are available"
              .formatted(named, pool));
    }
  }

  private boolean isAboutToServe(String id, Fleet fleet) {
    return fleet
        .find(id)
        .filter(found -> ownership.serves(found, fleet) && !found.isAvailable())
        .isPresent();
  }

  /**
   * Takes out a replica that is about to be out of service. It stays if nobody else can serve.
   *
   * @param why what happens to it, such as {@code its class changes}
   */
  public Step leavingFirst(String id, String why) {
    return Step.named("take %s out of the reader pool".formatted(id))
        .description(
            "Take %s out of %s, unless neither another replica nor the master can serve"
                .formatted(id, pool))
        .action(
            step -> {
              if (take(step, List.of(id), other -> true, waiter.poll()) == Departure.Kind.LAST) {
                step.notDone(
                    "%s stays in the reader pool %s while %s: neither another replica nor the master is available, so its readers wait some minutes"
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
              Departure.Kind kind = take(step, List.of(id), other -> true, fleet);
              if (kind == Departure.Kind.LAST) {
                kind = pool.leave(pool.view(), Set.of(id), other -> true, true);
              }
              if (kind == Departure.Kind.LEAVES) {
                step.note("%s is out of the reader pool %s".formatted(id, pool));
              }
              PoolView view = pool.view();
              boolean readable =
                  view.ours(fleet).stream().anyMatch(other -> ownership.isReadable(other, fleet));
              if (!readable) {
                step.note(
                    "no available replica is in the reader pool %s: readers %s until create-cluster has made one"
                        .formatted(
                            pool, view.hasFallback() ? "use the old master" : "get no answer"));
              }
            });
  }

  private Departure.Kind take(
      StepContext step, List<String> ids, Predicate<String> others, Fleet fleet)
      throws InterruptedException {
    PoolView view = pool.view().checked();
    Predicate<String> readable = other -> ownership.isReadable(other, fleet);
    Departure.Kind kind =
        reconciler
            .fallback()
            .replace(step, view, fleet, ImmutableSet.copyOf(ids), others.and(readable));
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
