package io.ec2cluster.rds.internal.commands;

import com.google.common.base.Suppliers;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.rds.internal.api.AwsClientFactory;
import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.fleet.ConfiguredClusters;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetReader;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.ConnectionDrain;
import io.ec2cluster.rds.internal.plan.FleetPlan;
import io.ec2cluster.rds.internal.plan.FleetSteps;
import io.ec2cluster.rds.internal.plan.PlanSource;
import io.ec2cluster.rds.internal.plan.PoolSteps;
import io.ec2cluster.rds.internal.plan.ScalingRequest;
import io.ec2cluster.rds.internal.readers.HaproxyReconciler;
import io.ec2cluster.rds.internal.readers.LagReader;
import io.ec2cluster.rds.internal.readers.ReaderPool;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.rds.internal.settings.RdsSettings;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.TimeLimit;
import java.nio.file.Path;
import java.util.Optional;

/** Plans {@code create-cluster}. */
public final class CreateClusterCommand {
  private CreateClusterCommand() {}

  /** Options of {@code create-cluster}. */
  public record Options(
      @Setting(value = "cluster of the configuration", positional = true) String cluster,
      @Setting(value = "how many replicas there shall be at most", alias = "max_replica_num")
          Optional<Integer> maxReplicas,
      @Setting("file of clusters, instead of the configuration's") Optional<Path> clusters,
      @Setting(value = "restore a missing master from its snapshot", defaultValue = "false")
          boolean restore,
      @Setting(
              value = "remove our replicas that the configuration does not list any more",
              defaultValue = "false")
          boolean prune,
      @Setting(value = "when classes change", defaultValue = "immediately") ClassChangeTime when) {
    /** Refuses a negative number of replicas. */
    public Options {
      if (maxReplicas.isPresent() && maxReplicas.get() < 0) {
        throw new InvalidSettingException(
            "max-replicas", "found " + maxReplicas.get() + ", expected 0 or more");
      }
    }

    ScalingRequest demand() {
      return new ScalingRequest(maxReplicas, restore, prune, when);
    }
  }

  public static Plan plan(OperationContext context, Options options) {
    RdsSettings settings = context.settings(RdsSettings.class);
    TimeLimit deadline = settings.waiting().begin(context.time());
    RdsClusterSettings cluster =
        ConfiguredClusters.of(settings, options.clusters()).get(options.cluster());
    Ownership ownership = new Ownership(options.cluster(), cluster);
    RdsApi api = AwsClientFactory.open(context, cluster.region());
    FleetReader reader = new FleetReader(api, cluster);
    Optional<ReaderPool> pool = ReaderPool.find(context, ownership);
    Fleet fleet = reader.read();
    Optional<HaproxyReconciler> proxy = HaproxyReconciler.find(context, ownership, reader::read);
    PlanSource source =
        new PlanSource(
            ownership,
            options.demand(),
            Suppliers.memoize(() -> new LagReader(context, cluster)),
            pool,
            proxy);
    FleetPlan plan = source.plan(fleet);
    plan.notes().forEach(context.progress()::note);
    FleetWaiter waiter =
        new FleetWaiter(api, reader::read, context.random(), settings.waiting().poll(), deadline);
    Optional<PoolSteps> readers =
        pool.map(found -> PoolSteps.of(found, ownership, api, waiter, plan.kept(), fleet));
    readers.ifPresent(found -> found.notes().forEach(context.progress()::note));
    proxy.ifPresent(found -> found.notes(fleet).forEach(context.progress()::note));
    return new FleetSteps(
            ownership,
            api,
            waiter,
            source,
            readers,
            proxy,
            ConnectionDrain.find(context, cluster, waiter))
        .of(plan, fleet);
  }
}
