package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.api.Exposure;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.api.RequestOutcome;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.readers.HaproxyReconciler;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a plan into steps. If RDS can make several changes at the same time, all are requested
 * first and waited for once.
 *
 * @param ownership the cluster and what belongs to it
 * @param api RDS
 * @param waiter waits
 * @param source plans again, to notice what has changed
 * @param pool leads the readers, if there is a pool
 * @param proxy the HAProxy of the readers, if there is one
 * @param drain waits until they are gone, if that is configured
 */
public record FleetSteps(
    Ownership ownership,
    RdsApi api,
    FleetWaiter waiter,
    PlanSource source,
    Optional<PoolSteps> pool,
    Optional<HaproxyReconciler> proxy,
    Optional<ConnectionDrain> drain) {
  private static final String REPLICAS = "wait for the replicas";

  public Plan of(FleetPlan plan, Fleet fleet) {
    Plan.Builder steps = Plan.builder();
    pool.ifPresent(readers -> steps.steps(readers.repair(immediate(plan.classChanges()))));
    plan.master().forEach(action -> steps.steps(master(action)));
    addReplicas(plan, fleet, steps);
    proxy.ifPresent(there -> listReaders(there, plan, fleet, steps));
    plan.classChanges().forEach(change -> steps.steps(replicaClass(change)));
    steps.steps(removals(plan, fleet));
    List<String> going =
        Stream.concat(
                plan.removals().stream().map(FleetAction::instance), plan.departing().stream())
            .toList();
    if (!going.isEmpty()) {
      steps.step(await("wait until removed replicas are gone", going, WaitConditions.gone()));
    }
    if (!plan.isEmpty() || !plan.kept().stream().allMatch(fleet::isAvailable)) {
      steps.step(verifyStep(plan));
    }
    return steps.build();
  }

  /**
   * This shows whether somebody else has changed the fleet meanwhile, or whether the first poll was
   * out of date. A replica in trouble fails the command only here, after the others have got their
   * readers.
   */
  private Step verifyStep(FleetPlan plan) {
    return Step.named("look again")
        .description("Check whether the fleet is the one that was asked for")
        .action(
            step -> {
              Fleet fleet = waiter.poll();
              plan.kept().forEach(id -> fleet.find(id).ifPresent(waiter::checkHealth));
              FleetPlan rest = source.plan(fleet);
              if (!rest.creations().isEmpty()
                  || !rest.removals().stream()
                      .map(FleetAction::instance)
                      .allMatch(plan.kept()::contains)) {
                throw new DeadlineException(
                    "the fleet is another than was asked for, though every step was done (%s): somebody else changes it, or RDS's description was out of date. The same command continues when it is run again"
                        .formatted(
                            rest.actions().stream()
                                .map(FleetAction::instance)
                                .collect(Collectors.joining(", "))));
              }
            });
  }

  private List<Step> master(FleetAction action) {
    return action instanceof FleetAction.Restore restore
        ? List.of(
            restoreStep(restore),
            await(
                "wait for " + restore.instance(),
                List.of(restore.instance()),
                WaitConditions.available()))
        : List.of(classChange((FleetAction.ChangeClass) action));
  }

  private Step restoreStep(FleetAction.Restore restore) {
    return Step.named("restore " + restore.instance())
        .description(
            "Restore the master %s from the snapshot %s%s"
                .formatted(restore.instance(), restore.snapshot(), inGroups()))
        .action(
            step -> {
              RequestOutcome answer =
                  api.restore(ownership.settings().master(), restore.snapshot(), ownership.tags());
              if (answer == RequestOutcome.EXISTS) {
                step.note(
                    restore.instance()
                        + " exists by now: an earlier attempt restored it, or somebody else made"
                        + " it");
              } else if (answer != RequestOutcome.ACCEPTED) {
                throw new EnvironmentException(
                    "RDS did not restore %s (%s). Nothing was changed"
                        .formatted(restore.instance(), answer));
              }
            });
  }

  /** The security groups of a missing master are not known, so only configured ones can be used. */
  private String inGroups() {
    List<String> groups = ownership.settings().master().securityGroups();
    return groups.isEmpty()
        ? ", in the VPC's default security group, where its clients may not reach it:"
            + " master.security-groups names others"
        : ", in " + String.join(", ", groups);
  }

  private void addReplicas(FleetPlan plan, Fleet fleet, Plan.Builder steps) {
    Exposure exposure =
        fleet
            .master()
            .map(Exposure::of)
            .orElseGet(() -> Exposure.of(ownership.settings().master()));
    ReplicaCreation creation = new ReplicaCreation(ownership, api, waiter, exposure);
    for (FleetAction.Create create : plan.creations()) {
      steps.step(
          Step.named("create " + create.instance())
              .description(creation.description(create.replica()))
              .action(step -> creation.create(step, create.replica())));
    }
    boolean allThere = plan.kept().stream().allMatch(fleet::isAvailable);
    if (!allThere) {
      steps.step(
          pool.map(readers -> awaitReaders(plan.kept(), readers))
              .orElseGet(
                  () -> await(REPLICAS, plan.kept(), WaitConditions.availableOrInTrouble())));
    }
  }

  /** This also completes what an earlier run has left undone. */
  private void listReaders(
      HaproxyReconciler proxy, FleetPlan plan, Fleet fleet, Plan.Builder steps) {
    Set<String> going =
        plan.removals().stream().map(FleetAction::instance).collect(Collectors.toSet());
    boolean isNew = fleet.master().isEmpty();
    List<String> coming = plan.kept().stream().filter(id -> !fleet.isAvailable(id)).toList();
    if (isNew || !coming.isEmpty() || !proxy.isCurrent(fleet, going)) {
      steps.step(proxy.refresh(going, coming, waiter));
    }
  }

  private Step classChange(FleetAction.ChangeClass change) {
    return new ClassChange(api, waiter, change.instance(), change.to(), source.demand().when())
        .step(change.from());
  }

  /** A replica that changes in a maintenance window keeps its readers until then. */
  private List<FleetAction.ChangeClass> immediate(List<FleetAction.ChangeClass> changes) {
    return source.demand().when() == ClassChangeTime.IMMEDIATELY ? changes : List.of();
  }

  private List<Step> replicaClass(FleetAction.ChangeClass change) {
    Step step = classChange(change);
    if (source.demand().when() != ClassChangeTime.IMMEDIATELY) {
      return List.of(step);
    }
    String id = change.instance();
    List<Step> steps =
        pool.map(readers -> readers.whileOutOfPool(id, step)).orElseGet(() -> List.of(step));
    return proxy.map(there -> there.whileUnlisted(id, steps, waiter)).orElse(steps);
  }

  /** The earlier steps may have taken long, so the first of these checks the plan again. */
  private List<Step> removals(FleetPlan plan, Fleet fleet) {
    ReplicaRemoval deletion = new ReplicaRemoval(ownership, api, waiter, source, plan, pool);
    List<Step> steps = new ArrayList<>();
    pool.ifPresent(readers -> steps.addAll(readers.leaving(plan.removals())));
    plan.removals().forEach(removal -> steps.addAll(removal(removal, deletion, fleet)));
    if (!steps.isEmpty() && (pool.isPresent() || proxy.isPresent())) {
      steps.set(0, deletion.unlessNeeded(steps.get(0)));
    }
    return steps;
  }

  /** The steps for one replica. Readers are led away before it is deleted. */
  private List<Step> removal(FleetAction.Remove removal, ReplicaRemoval deletion, Fleet fleet) {
    List<Step> steps = new ArrayList<>();
    proxy.ifPresent(there -> steps.add(there.without(removal.instance())));
    pool.ifPresent(readers -> steps.add(readers.awaitDnsExpiry(removal)));
    drain.ifPresent(wait -> fleet.find(removal.instance()).map(wait::step).ifPresent(steps::add));
    steps.add(deletion.delete(removal));
    return steps;
  }

  private Step awaitReaders(List<String> kept, PoolSteps readers) {
    Step plain = await(REPLICAS, kept, WaitConditions.available());
    return Step.named(plain.name())
        .description(
            plain.description() + "; each joins the reader pool then, once it has caught up")
        .action(readers::awaitAndJoin);
  }

  private Step await(String name, List<String> ids, FleetWaiter.Goal goal) {
    return Step.named(name)
        .description("Wait until %s: %s".formatted(goal.description(), String.join(", ", ids)))
        .action(step -> waiter.await(step, ids, goal));
  }
}
