package io.ec2cluster.rds.internal.readers;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.role.Departure;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Brings the reader pool in line with RDS: wanted replicas that are available are added, and
 * members that are gone, in trouble or too far behind are removed. This also repairs what a crash
 * has left half done.
 *
 * @param pool the pool
 * @param ownership the cluster and what belongs to it
 * @param api RDS
 * @param waiter polls the fleet
 * @param kept the replicas that should exist
 */
public record PoolReconciler(
    ReaderPool pool, Ownership ownership, RdsApi api, FleetWaiter waiter, List<String> kept) {
  public PoolReconciler {
    kept = List.copyOf(kept);
  }

  /**
   * Repairs the pool before anything else is done; empty if the pool is in order.
   *
   * @param leaving replicas that are taken out for a change of class anyway
   */
  public Optional<Step> repair(PoolView view, Fleet fleet, Set<String> leaving) {
    List<String> joining = absent(view, fleet, candidates(view, fleet, leaving));
    List<String> lost = view.lost(fleet);
    List<String> behind = behind(view, fleet);
    List<String> tokens = new ArrayList<>();
    if (!joining.isEmpty()) {
      tokens.add("add " + String.join(", ", joining) + ", available and not in it");
    }
    if (!lost.isEmpty()) {
      tokens.add("remove " + String.join(", ", lost) + ", gone or in trouble");
    }
    if (!behind.isEmpty()) {
      tokens.add("remove " + String.join(", ", behind) + ", too far behind");
    }
    if (joining.isEmpty()
        && lost.containsAll(view.ours(fleet))
        && fallback().canJoin(view, fleet)) {
      tokens.add("add the master, because no replica can serve");
    }
    if (view.hasFallback() && !candidates(view, fleet, leaving).isEmpty()) {
      tokens.add("remove the master, because a replica can serve");
    }
    if (tokens.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Step.named("repair the reader pool")
            .description("Bring %s in line: %s".formatted(pool, String.join("; ", tokens)))
            .action(step -> reconcile(step, leaving)));
  }

  /** Brings the pool in line at once, for other replicas than the plan has kept. */
  public void reconcileFor(StepContext step, List<String> wanted) throws InterruptedException {
    new PoolReconciler(pool, ownership, api, waiter, wanted).reconcile(step, Set.of());
  }

  private void reconcile(StepContext step, Set<String> leaving) throws InterruptedException {
    Fleet fleet = waiter.poll();
    PoolView view = pool.view().checked();
    List<String> candidates = candidates(view, fleet, leaving);
    join(step, view, fleet, candidates);
    if (candidates.isEmpty() && view.ours(fleet).isEmpty()) {
      fallback().join(step, view, fleet, Set.of());
    }
    removeLost(step, fleet);
    removeBehind(step, fleet);
  }

  MasterFallback fallback() {
    return new MasterFallback(pool);
  }

  /** Notes about replicas that are too far behind, or whose lag is not known. */
  public List<String> notes(PoolView view, Fleet fleet) {
    ReplicaLags lags = pool.lags(fleet);
    return lags.notes(available(view, fleet), chosen(view, fleet), "the pool " + pool);
  }

  /** The wanted replicas and the present members, as far as they could serve. */
  private List<String> available(PoolView view, Fleet fleet) {
    return readable(Stream.concat(kept.stream(), view.ours(fleet).stream()).toList(), fleet);
  }

  private List<String> readable(List<String> ids, Fleet fleet) {
    return ids.stream().distinct().filter(id -> isReadable(id, fleet)).toList();
  }

  /** The replicas that belong in the pool. */
  private List<String> chosen(PoolView view, Fleet fleet) {
    return choose(available(view, fleet), view, fleet, List.of());
  }

  private List<String> choose(List<String> ids, PoolView view, Fleet fleet, List<String> ownWork) {
    return pool.lags(fleet)
        .chooseOrMaster(
            readable(ids, fleet), view.serving(fleet), ownWork, fleet, ownership.settings());
  }

  /** The members that have to leave because of their lag. */
  private List<String> behind(PoolView view, Fleet fleet) {
    List<String> chosen = chosen(view, fleet);
    return readable(view.ours(fleet), fleet).stream().filter(id -> !chosen.contains(id)).toList();
  }

  /**
   * The replicas to add first. Those that leave again at once are included only if there are no
   * others.
   */
  private List<String> candidates(PoolView view, Fleet fleet, Set<String> leaving) {
    List<String> wanted = chosen(view, fleet).stream().filter(kept::contains).toList();
    List<String> staying = wanted.stream().filter(id -> !leaving.contains(id)).toList();
    return staying.isEmpty() ? wanted : staying;
  }

  /**
   * Waits for the wanted replicas, and adds each as soon as it is available and has caught up.
   * Those that were available before are left to the repair.
   */
  public void awaitAndJoin(StepContext step, Fleet before, FleetWaiter.Goal available)
      throws InterruptedException {
    Set<String> done = new HashSet<>(readable(kept, before));
    List<String> lagging = new ArrayList<>();
    waiter.await(
        step,
        kept,
        available,
        (context, fleet) -> {
          List<String> ready =
              readable(kept, fleet).stream().filter(id -> !done.contains(id)).toList();
          lagging.clear();
          if (!ready.isEmpty()) {
            lagging.addAll(joinIfCaughtUp(context, fleet, ready));
            ready.stream().filter(id -> !lagging.contains(id)).forEach(done::add);
          }
        });
    if (!lagging.isEmpty()) {
      joinWhenCaughtUp(step, lagging);
    }
  }

  /** Adds replicas that this command has created or changed, and waits for those that lag. */
  void joinWhenCaughtUp(StepContext step, List<String> ids) throws InterruptedException {
    List<String> left = ids;
    while (true) {
      Fleet fleet = waiter.poll();
      left = joinIfCaughtUp(step, fleet, left);
      if (left.isEmpty()) {
        return;
      }
      waiter.pauseFor(step, pool.lags(fleet).describe(left));
    }
  }

  /** Returns those that are available, but have to wait. */
  private List<String> joinIfCaughtUp(StepContext step, Fleet fleet, List<String> ids)
      throws InterruptedException {
    PoolView view = pool.view().checked();
    List<String> all = Stream.concat(ids.stream(), available(view, fleet).stream()).toList();
    List<String> chosen = choose(all, view, fleet, ids);
    join(step, view, fleet, ids.stream().filter(chosen::contains).toList());
    if (!view.lost(fleet).isEmpty()) {
      removeLost(step, fleet);
    }
    removeBehind(step, fleet);
    return readable(ids, fleet).stream().filter(id -> !chosen.contains(id)).toList();
  }

  /** Adds the best of the wanted replicas, because the other members are about to leave. */
  void joinKept(StepContext step, Fleet fleet) throws InterruptedException {
    PoolView view = pool.view().checked();
    join(step, view, fleet, choose(kept, view, fleet, List.of()));
  }

  private void join(StepContext step, PoolView view, Fleet fleet, List<String> ids)
      throws InterruptedException {
    ReplicaLags lags = pool.lags(fleet);
    if (view.hasFallback() && !ids.isEmpty()) {
      fallback().leave(step, view, fleet, ids);
    }
    for (String id : absent(view, fleet, ids)) {
      if (!view.hasFallback()) {
        pool.join(id, fleet.find(id).flatMap(DbInstance::endpoint).orElseThrow());
      }
      step.note(
          "%s is in the reader pool %s%s"
              .formatted(id, pool, lags.isDoubtful(id) ? ", although " + lags.describe(id) : ""));
    }
  }

  /** Whether a replica is in the pool with its present endpoint. */
  public boolean holds(PoolView view, DbInstance replica) {
    return pool.holds(view, replica);
  }

  private void removeBehind(StepContext step, Fleet fleet) throws InterruptedException {
    if (fleet.others().keySet().stream().noneMatch(pool.lags(fleet)::isBehind)) {
      return;
    }
    PoolView view = pool.view();
    List<String> behind = behind(view, fleet);
    if (!behind.isEmpty()
        && fallback()
                .replace(
                    step, view, fleet, ImmutableSet.copyOf(behind), chosen(view, fleet)::contains)
            == Departure.Kind.LEAVES) {
      step.note(
          "%s is out of the reader pool %s: too far behind"
              .formatted(String.join(", ", behind), pool));
    }
  }

  private void removeLost(StepContext step, Fleet fleet) throws InterruptedException {
    PoolView view = pool.view();
    ImmutableSet<String> lost =
        view.lost(fleet).stream()
            .filter(id -> isProvenLost(id, fleet))
            .collect(ImmutableSet.toImmutableSet());
    if (lost.isEmpty()) {
      return;
    }
    Departure.Kind kind = fallback().replace(step, view, fleet, lost, id -> isReadable(id, fleet));
    String named = String.join(", ", lost);
    if (kind == Departure.Kind.LAST) {
      step.notDone(
          "%s stays in the reader pool %s until an available replica is in it"
              .formatted(named, pool));
    } else {
      step.note("%s is out of the reader pool %s: gone or in trouble".formatted(named, pool));
    }
  }

  /**
   * A description that lacks an instance may be out of date. Only "not found" for its id counts.
   */
  private boolean isProvenLost(String id, Fleet fleet) {
    return fleet.find(id).isPresent() || api.find(id).isEmpty();
  }

  private List<String> absent(PoolView view, Fleet fleet, List<String> ids) {
    return ids.stream()
        .filter(id -> isReadable(id, fleet))
        .filter(id -> fleet.find(id).filter(replica -> pool.holds(view, replica)).isEmpty())
        .toList();
  }

  private boolean isReadable(String id, Fleet fleet) {
    return ownership.isReadable(id, fleet);
  }
}
