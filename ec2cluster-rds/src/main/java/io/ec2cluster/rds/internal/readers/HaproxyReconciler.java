package io.ec2cluster.rds.internal.readers;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.haproxy.HaproxyFile;
import io.ec2cluster.rds.internal.haproxy.Proxy;
import io.ec2cluster.rds.internal.haproxy.Proxy.Server;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Keeps the HAProxy file of a cluster in line with its fleet. A replica is listed once it is
 * available and has caught up, and stays listed while RDS works on it, because HAProxy itself finds
 * out whether it answers. The file also notes which replicas are being led out, so that nobody who
 * writes it meanwhile leads readers back to them.
 *
 * @param ownership whose the cluster is
 * @param file the file
 * @param reader reads the fleet
 * @param lags reads how far the replicas are behind
 */
public record HaproxyReconciler(
    Ownership ownership, HaproxyFile file, Supplier<Fleet> reader, LagReader lags) {
  /** The proxy of a cluster, if it has one. */
  public static Optional<HaproxyReconciler> find(
      OperationContext context, Ownership ownership, Supplier<Fleet> reader) {
    return ownership
        .settings()
        .haproxy()
        .map(
            settings ->
                new HaproxyReconciler(
                    ownership,
                    new HaproxyFile(
                        settings,
                        context.commands(),
                        new OwnedFiles(Optional.empty(), context.random()),
                        Machine.current()),
                    reader,
                    new LagReader(context, ownership.settings())));
  }

  /** Lists the replicas that serve. Those that are being led out stay out. */
  public Step refresh(Check check) {
    return Step.named("write the HAProxy file")
        .check(check)
        .description(
            "Write %s for the readers of cluster '%s', and reload HAProxy if it changed"
                .formatted(file.path(), ownership.cluster()))
        .action(step -> file.put(step, proxy(reader.get()).orElseThrow(this::nobodyServes)));
  }

  /** Notes about replicas that are too far behind, or whose lag is not known. */
  public List<String> notes(Fleet fleet) {
    List<String> available = available(fleet, file.leftOut());
    ReplicaLags now = lags.read(fleet);
    return now.notes(available, choose(available, fleet), "HAProxy");
  }

  /** Whether {@link #refresh(Check)} has nothing to do. Also {@code false} if nobody serves. */
  public boolean isCurrent(Fleet fleet) {
    return proxy(fleet).filter(file::isCurrent).isPresent();
  }

  /** The replicas that could be listed, whatever their lag. */
  private List<String> available(Fleet fleet, Set<String> leftOut) {
    Set<String> listed = file.servers();
    return fleet.others().values().stream()
        .filter(
            replica ->
                fleet.master().isPresent() && ownership.isOurs(replica, fleet.master().get()))
        .filter(replica -> !leftOut.contains(replica.id()))
        .filter(replica -> serves(replica, listed) && replica.endpoint().isPresent())
        .map(DbInstance::id)
        .toList();
  }

  private List<String> choose(List<String> available, Fleet fleet) {
    return lags.read(fleet)
        .chooseOrMaster(available, file.servers(), List.of(), fleet, ownership.settings());
  }

  private Optional<Proxy> proxy(Fleet fleet) {
    Set<String> leftOut = both(file.leftOut(), fleet.others().keySet());
    return proxyOf(fleet, choose(available(fleet, leftOut), fleet), leftOut);
  }

  /** The content of the file for these replicas; empty if there is nobody to lead readers to. */
  public Optional<Proxy> proxyOf(Fleet fleet, Collection<String> ids, Set<String> leftOut) {
    List<DbInstance> replicas =
        fleet.others().values().stream().filter(replica -> ids.contains(replica.id())).toList();
    Map<DbInstance, Server> servers = new LinkedHashMap<>();
    replicas.forEach(replica -> server(replica).ifPresent(it -> servers.put(replica, it)));
    Optional<Server> master = fleet.master().flatMap(HaproxyReconciler::server);
    if (fleet.master().isEmpty() || (master.isEmpty() && servers.isEmpty())) {
      return Optional.empty();
    }
    String engine = fleet.master().get().engine();
    return Optional.of(
        new Proxy(ownership.cluster(), engine, List.copyOf(servers.values()), master, leftOut));
  }

  private static boolean serves(DbInstance replica, Set<String> listed) {
    return replica.ended().isEmpty()
        && (replica.isAvailable()
            || (listed.contains(replica.id())
                && !replica.isInTrouble()
                && !replica.isBeingDeleted()));
  }

  private static Optional<Server> server(DbInstance instance) {
    return instance
        .endpoint()
        .map(endpoint -> new Server(instance.id(), endpoint.host(), endpoint.port()));
  }

  public EnvironmentException nobodyServes() {
    return new EnvironmentException(
        "cluster '%s' has no master, or nothing in it answers yet: %s stays as it is. Check with 'rds status %s'"
            .formatted(ownership.cluster(), file.path(), ownership.cluster()));
  }

  private static Set<String> both(Set<String> some, Set<String> others) {
    Set<String> both = new TreeSet<>(some);
    both.retainAll(others);
    return both;
  }
}
