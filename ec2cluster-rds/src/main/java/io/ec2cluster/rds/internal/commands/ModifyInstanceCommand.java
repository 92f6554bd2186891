package io.ec2cluster.rds.internal.commands;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.rds.internal.api.AwsClientFactory;
import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.fleet.ConfiguredClusters;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetReader;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.ClassChange;
import io.ec2cluster.rds.internal.plan.PoolSteps;
import io.ec2cluster.rds.internal.plan.WaitConditions;
import io.ec2cluster.rds.internal.readers.HaproxyReconciler;
import io.ec2cluster.rds.internal.readers.ReaderPool;
import io.ec2cluster.rds.internal.settings.InstanceNaming;
import io.ec2cluster.rds.internal.settings.RdsSettings;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.TimeLimit;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Plans {@code modify-instance}. The tag is written first. Whatever happens afterwards,
 * create-cluster then continues to the class that was requested here.
 */
public final class ModifyInstanceCommand {
  private final Options options;
  private final OperationContext context;
  private final RdsSettings settings;
  private final Optional<Ownership> listing;
  private final RdsApi api;

  /** Options of {@code modify-instance}. */
  public record Options(
      @Setting(value = "the instance", positional = true) String id,
      @Setting(value = "its new class, such as db.r6g.large", positional = true)
          Optional<String> instanceClass,
      @Setting(value = "go back to the class of the configuration", defaultValue = "false")
          boolean asConfigured,
      @Setting("file of clusters, instead of the configuration's") Optional<Path> clusters,
      @Setting(value = "when the class changes", defaultValue = "immediately")
          ClassChangeTime when) {
    /**
     * Refuses an invalid id or class. Exactly one of class and {@code --as-configured} must be
     * given.
     */
    public Options {
      InvalidSettingException.throwAll(InstanceNaming.checkId("id", id).stream().toList());
      InvalidSettingException.throwAll(
          instanceClass
              .flatMap(given -> InstanceNaming.checkClass("instance-class", given))
              .stream()
              .toList());
      if (instanceClass.isPresent() == asConfigured) {
        throw new InvalidSettingException(
            "instance-class",
            asConfigured
                ? "found beside --as-configured, expected one of them"
                : "found nothing, expected a class such as db.r6g.large, or --as-configured");
      }
      id = InstanceNaming.canonical(id);
    }
  }

  private ModifyInstanceCommand(OperationContext context, Options options) {
    this.context = context;
    this.options = options;
    this.settings = context.settings(RdsSettings.class);
    this.listing = ConfiguredClusters.of(settings, options.clusters()).listing(options.id());
    this.api =
        AwsClientFactory.open(context, listing.flatMap(ownership -> ownership.settings().region()));
  }

  public static Plan plan(OperationContext context, Options options) {
    return new ModifyInstanceCommand(context, options).plan();
  }

  private Plan plan() {
    TimeLimit deadline = settings.waiting().begin(context.time());
    String wanted = options.instanceClass().orElseGet(this::configuredClass);
    DbInstance instance = api.get(options.id());
    Plan.Builder plan = Plan.builder();
    plan.step(options.asConfigured() ? unmark(instance) : mark(instance, wanted));
    boolean reached =
        WaitConditions.instanceClass(wanted, options.when()).isReached(Optional.of(instance));
    Optional<Ownership> pooled =
        listing.filter(
            cluster ->
                cluster.settings().pool().isPresent()
                    && cluster.isListed(options.id())
                    && options.when() == ClassChangeTime.IMMEDIATELY);
    FleetWaiter waiter =
        new FleetWaiter(
            api, fleetReader(pooled), context.random(), settings.waiting().poll(), deadline);
    Optional<PoolSteps> readers = pooled.map(cluster -> readers(cluster, waiter));
    Optional<HaproxyReconciler> proxy = proxy();
    if (!reached) {
      ClassChange.checkAlone(instance, options.when());
      Step change =
          new ClassChange(api, waiter, instance.id(), wanted, options.when())
              .step(instance.instanceClass());
      List<Step> steps =
          readers
              .map(pool -> pool.whileOutOfPool(instance.id(), change))
              .orElseGet(() -> List.of(change));
      plan.steps(
          proxy.map(there -> there.whileUnlisted(instance.id(), steps, waiter)).orElse(steps));
    } else {
      // An earlier run may have ended between the change and this step.
      readers.ifPresent(pool -> plan.steps(pool.rejoinSteps(instance)));
      proxy.ifPresent(there -> plan.steps(there.relistSteps(instance.id(), waiter)));
    }
    return plan.build();
  }

  private Optional<HaproxyReconciler> proxy() {
    return listing
        .filter(
            cluster ->
                cluster.isListed(options.id()) && options.when() == ClassChangeTime.IMMEDIATELY)
        .flatMap(
            cluster ->
                HaproxyReconciler.find(
                    context, cluster, new FleetReader(api, cluster.settings())::read));
  }

  private PoolSteps readers(Ownership cluster, FleetWaiter waiter) {
    ReaderPool pool = ReaderPool.find(context, cluster).orElseThrow();
    return PoolSteps.of(pool, cluster, api, waiter, List.of(options.id()), waiter.poll());
  }

  /** Reads the whole cluster if its readers are led by a pool. */
  private Supplier<Fleet> fleetReader(Optional<Ownership> pooled) {
    return pooled
        .<Supplier<Fleet>>map(cluster -> new FleetReader(api, cluster.settings())::read)
        .orElse(this::readInstance);
  }

  /** Reads the instance alone, whatever it is. */
  private Fleet readInstance() {
    return new Fleet(api.find(options.id()), Map.of());
  }

  private Step mark(DbInstance instance, String wanted) {
    boolean isMarked = wanted.equals(instance.tags().get(Ownership.CLASS_TAG));
    return Step.named("keep the class of " + instance.id())
        .description(
            "Tag %s %s=%s: create-cluster leaves that class alone"
                .formatted(instance.id(), Ownership.CLASS_TAG, wanted))
        .check(step -> isMarked ? Check.State.DONE : Check.State.NEEDED)
        .action(step -> api.tag(instance, Ownership.CLASS_TAG, wanted));
  }

  private Step unmark(DbInstance instance) {
    boolean isMarked = instance.tags().containsKey(Ownership.CLASS_TAG);
    return Step.named("follow the configuration with " + instance.id())
        .description("Remove the tag %s from %s".formatted(Ownership.CLASS_TAG, instance.id()))
        .check(step -> isMarked ? Check.State.NEEDED : Check.State.DONE)
        .action(step -> api.untag(instance, Ownership.CLASS_TAG));
  }

  private String configuredClass() {
    return listing
        .flatMap(ownership -> ownership.settings().configuredClass(options.id()))
        .orElseThrow(
            () ->
                new UsageException(
                    "no cluster of the configuration gives '%s' a class: --as-configured has nothing to go back to. Give the class itself"
                        .formatted(options.id())));
  }
}
