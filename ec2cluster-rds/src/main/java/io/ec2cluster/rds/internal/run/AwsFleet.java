package io.ec2cluster.rds.internal.run;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.rds.haproxy.Proxy;
import io.ec2cluster.rds.internal.api.AwsClientFactory;
import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.api.CloudWatchApi;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Datapoint;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.Exposure;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.api.RequestOutcome;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetReader;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.ConnectionCounter.Count;
import io.ec2cluster.rds.internal.plan.ConnectionDrain;
import io.ec2cluster.rds.internal.plan.SqlConnectionCounter;
import io.ec2cluster.rds.internal.readers.HaproxyReconciler;
import io.ec2cluster.rds.internal.readers.PoolView;
import io.ec2cluster.rds.internal.readers.ReaderPool;
import io.ec2cluster.rds.internal.run.Snapshot.Route;
import io.ec2cluster.rds.internal.settings.DrainSettings;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.rds.internal.settings.ReplicaSettings;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A cluster on AWS, with its pool and its HAProxy file. For use by one thread. */
public final class AwsFleet implements FleetAccess {

  private static final String HAPROXY = "HAProxy";

  /** A process that was frozen or slow must not delete on the strength of what it saw long ago. */
  private static final Duration SNAPSHOT_LIFE = Duration.ofMinutes(2);

  /** The clients that the clusters of a region share. */
  private record Region(
      RdsApi rds, Throttle rdsCalls, CloudWatchApi cloudWatch, Throttle cloudWatchCalls) {
    static Region open(OperationContext context, Optional<String> name) {
      return new Region(
          AwsClientFactory.open(context, name).retryingAtMost(Throttle.RETRY_DEADLINE),
          new Throttle("RDS", context.time()),
          AwsClientFactory.openCloudWatch(context, name).retryingAtMost(Throttle.RETRY_DEADLINE),
          new Throttle("CloudWatch", context.time()));
    }
  }

  private final OperationContext context;
  private final Ownership ownership;
  private final RdsClusterSettings settings;
  private final Region region;
  private final Throttle dnsCalls;
  private final FleetReader reader;
  private final Optional<ReaderPool> pool;
  private final Optional<HaproxyReconciler> proxy;
  private Instant readAt = Instant.EPOCH;
  private Fleet fleet = new Fleet(Optional.empty(), Map.of());
  private Optional<PoolView> view = Optional.empty();

  private AwsFleet(
      OperationContext context, Ownership ownership, Region region, Throttle dnsCalls) {
    this.context = context;
    this.ownership = ownership;
    this.settings = ownership.settings();
    this.region = region;
    this.dnsCalls = dnsCalls;
    this.reader = new FleetReader(region.rds, settings);
    this.pool =
        ReaderPool.find(
            context,
            ownership,
            zone -> zone.answeringWithin(Throttle.RETRY_DEADLINE.multipliedBy(2)));
    this.proxy = HaproxyReconciler.find(context, ownership, reader::read);
  }

  /** Opens clusters, which share their clients and the account's request limits. */
  public static Map<String, FleetAccess> open(
      OperationContext context, Map<String, RdsClusterSettings> clusters) {
    Map<Optional<String>, Region> regions = new HashMap<>();
    Throttle dnsCalls = new Throttle("Route 53", context.time());
    Map<String, FleetAccess> opened = new LinkedHashMap<>();
    clusters.forEach(
        (name, settings) ->
            opened.put(
                name,
                new AwsFleet(
                    context,
                    new Ownership(name, settings),
                    regions.computeIfAbsent(
                        settings.region(), region -> Region.open(context, region)),
                    dnsCalls)));
    return opened;
  }

  @Override
  public Snapshot read() throws InterruptedException {
    readAt = context.time().now();
    fleet = region.rdsCalls.call(reader::read);
    List<Ec2ClusterException> failures = new ArrayList<>();
    Map<Metric, Map<String, List<Datapoint>>> metrics =
        Attempt.run(() -> region.cloudWatchCalls.call(this::metrics), failures::add)
            .orElse(Map.of());
    Map<String, Count> clients = clients(failures::add);
    List<Route> routes = new ArrayList<>();
    if (proxy.isPresent()) {
      Attempt.run(() -> readProxy(proxy.get()), failures::add).ifPresent(routes::add);
    }
    if (pool.isPresent()) {
      Attempt.run(() -> readPool(pool.get()), failures::add).ifPresent(routes::add);
    }
    return new Snapshot(
        readAt,
        settings.timeZone().map(ZoneId::of).orElseGet(ZoneId::systemDefault),
        ownership,
        fleet,
        metrics,
        routes,
        clients,
        failures);
  }

  private Map<Metric, Map<String, List<Datapoint>>> metrics() {
    Map<Metric, List<String>> asked = new EnumMap<>(Metric.class);
    asked.put(
        Metric.LAG, settings.maxLag().isZero() ? List.of() : List.copyOf(fleet.others().keySet()));
    LoadTarget.of(settings).keySet().forEach(metric -> asked.put(metric, settings.instanceIds()));
    if (settings.autoscale().isEmpty()) {
      // Only to notice a replica that has fallen silent.
      asked.put(
          Metric.CPU,
          settings.instanceIds().stream().filter(id -> fleet.find(id).isPresent()).toList());
    }
    Duration window = Snapshot.window(settings);
    Map<Metric, Map<String, List<Datapoint>>> found = new EnumMap<>(Metric.class);
    asked.forEach(
        (metric, ids) -> found.put(metric, region.cloudWatch.history(metric, ids, window)));
    return found;
  }

  private Map<String, Count> clients(Consumer<Ec2ClusterException> failures)
      throws InterruptedException {
    Map<String, Count> clients = new HashMap<>();
    for (DbInstance replica : fleet.others().values()) {
      if (ownership.isReadable(replica.id(), fleet)
          && Departures.since(replica, Stamp.REMOVE).isPresent()) {
        Attempt.run(() -> count(replica), failures)
            .flatMap(count -> count)
            .ifPresent(count -> clients.put(replica.id(), count));
      }
    }
    return clients;
  }

  private Optional<Count> count(DbInstance replica) throws InterruptedException {
    Optional<DrainSettings.Account> account = settings.drain().flatMap(DrainSettings::connections);
    return account.isPresent() && replica.isPostgres()
        ? new SqlConnectionCounter(account.get(), context.time()).count(replica)
        : region.cloudWatchCalls.call(
            () -> new ConnectionDrain.CloudWatchConnections(region.cloudWatch).count(replica));
  }

  private Route readPool(ReaderPool found) throws InterruptedException {
    PoolView seen = dnsCalls.call(found::view).checked();
    view = Optional.of(seen);
    return new Route(
        found.toString(), seen.serving(fleet), found.isCurrent(seen, fleet), found.memory(seen));
  }

  /** The master is always in the file, but gets readers only while no replica is. */
  private Route readProxy(HaproxyReconciler found) {
    Set<String> members = new TreeSet<>(found.file().servers());
    if (members.size() > 1) {
      members.remove(settings.master().instanceId());
    }
    return new Route(
        HAPROXY,
        members,
        found.proxyOf(fleet, members, Set.of()).filter(found.file()::isCurrent).isPresent(),
        settings.haproxy().orElseThrow().settle());
  }

  @Override
  public boolean route(String name, List<String> members, Set<String> leftOut)
      throws InterruptedException {
    if (!name.equals(HAPROXY)) {
      return dnsCalls.call(
          () -> {
            pool.orElseThrow().route(view.orElseThrow(), fleet, members);
            return true;
          });
    }
    Optional<Proxy> content = proxy.orElseThrow().proxyOf(fleet, members, leftOut);
    if (content.isPresent()) {
      proxy.orElseThrow().file().put(context.progress(), content.get());
    }
    return content.isPresent();
  }

  @Override
  public boolean create(ReplicaSettings replica, Map<String, String> tags)
      throws InterruptedException {
    DbInstance master = fleet.master().orElseThrow();
    RequestOutcome outcome =
        region.rdsCalls.call(
            () -> region.rds.create(replica, master.id(), Exposure.of(master), tags));
    return outcome == RequestOutcome.ACCEPTED || outcome == RequestOutcome.EXISTS;
  }

  @Override
  public boolean tag(DbInstance instance, Map<String, String> tags) throws InterruptedException {
    return region.rdsCalls.call(
        () -> {
          region.rds.tag(instance, tags);
          return true;
        });
  }

  @Override
  public boolean changeClass(DbInstance instance, String to) throws InterruptedException {
    return isUnchanged(instance)
        && region.rdsCalls.call(
                () -> region.rds.changeClass(instance.id(), to, ClassChangeTime.IMMEDIATELY))
            == RequestOutcome.ACCEPTED;
  }

  /** The request is not repeated, because the replica may be called back in the meantime. */
  @Override
  public boolean delete(DbInstance replica) throws InterruptedException {
    return isUnchanged(replica)
        && region.rdsCalls.call(() -> region.rds.retryingAtMost(Duration.ZERO).delete(replica.id()))
            != RequestOutcome.NOT_NOW;
  }

  /** A person may have promoted it, or another controller may have called it back. */
  private boolean isUnchanged(DbInstance instance) throws InterruptedException {
    return region.rdsCalls.call(() -> region.rds.find(instance.id())).equals(Optional.of(instance))
        && context.time().now().isBefore(readAt.plus(SNAPSHOT_LIFE));
  }
}
