package io.ec2cluster.rds.internal.readers;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.rds.haproxy.HaproxyFile;
import io.ec2cluster.rds.haproxy.Proxy;
import io.ec2cluster.rds.haproxy.Proxy.Server;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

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
    return step("write the HAProxy file", "", led -> led, check);
  }

  /**
   * Lists the replicas that serve. Of those that were being led out, only the given ones stay out.
   *
   * @param coming new replicas, which are waited for until they have caught up
   */
  public Step refresh(Set<String> going, List<String> coming, FleetWaiter waiter) {
    UnaryOperator<Set<String>> out = led -> both(led, going);
    return step("write the HAProxy file", "", out)
        .withAction(step -> putWhenCaughtUp(step, out, coming, waiter));
  }

  /** Gives replicas that were being led out their readers back. */
  public void relist(StepContext step, List<String> ids) throws InterruptedException {
    put(step, led -> Sets.difference(led, Set.copyOf(ids)));
  }

  /** Notes about replicas that are too far behind, or whose lag is not known. */
  public List<String> notes(Fleet fleet) {
    List<String> available = available(fleet, file.leftOut());
    ReplicaLags now = lags.read(fleet);
    return now.notes(available, choose(available, fleet, List.of()), "HAProxy");
  }

  /** Leads new connections elsewhere. HAProxy's old processes keep the existing ones. */
  public Step without(String id) {
    UnaryOperator<Set<String>> out = led -> Sets.union(led, Set.of(id));
    return step("take %s out of HAProxy".formatted(id), " without " + id, out)
        .withAction(step -> awaitReload(step, put(step, out)));
  }

  /**
   * Waits until a reload has taken effect. {@code systemctl reload haproxy} only sends a signal, so
   * new connections still come for a while after it has returned.
   */
  private void awaitReload(StepContext step, boolean reloaded) throws InterruptedException {
    if (reloaded) {
      step.time().sleep(ownership.settings().haproxy().orElseThrow().settle());
    }
  }

  /** Lists a replica again, once it has caught up. */
  private Step including(String id, FleetWaiter waiter) {
    UnaryOperator<Set<String>> out = led -> Sets.difference(led, Set.of(id));
    return step("put %s back into HAProxy".formatted(id), " with " + id, out)
        .withAction(step -> putWhenCaughtUp(step, out, List.of(id), waiter));
  }

  /** The steps for a replica while new connections go elsewhere. */
  public List<Step> whileUnlisted(String id, List<Step> steps, FleetWaiter waiter) {
    return ImmutableList.<Step>builder()
        .add(without(id))
        .addAll(steps)
        .add(including(id, waiter))
        .build();
  }

  /** The step that lists a replica again, if an earlier run has left it out. */
  public List<Step> relistSteps(String id, FleetWaiter waiter) {
    return file.leftOut().contains(id) ? List.of(including(id, waiter)) : List.of();
  }

  /** Whether {@link #refresh(Check)} has nothing to do. Also {@code false} if nobody serves. */
  public boolean isCurrent(Fleet fleet) {
    return isCurrent(fleet, led -> led);
  }

  /**
   * Whether {@link #refresh(Set, List, FleetWaiter)} has nothing to do. Also {@code false} if
   * nobody serves.
   */
  public boolean isCurrent(Fleet fleet, Set<String> going) {
    return isCurrent(fleet, led -> both(led, going));
  }

  private boolean isCurrent(Fleet fleet, UnaryOperator<Set<String>> led) {
    Set<String> noted = both(file.leftOut(), fleet.others().keySet());
    return proxy(fleet, led, List.of())
        .filter(wanted -> wanted.leftOut().equals(noted))
        .filter(file::isCurrent)
        .isPresent();
  }

  private Step step(String name, String who, UnaryOperator<Set<String>> led) {
    return step(name, who, led, step -> Check.State.DECIDED_BY_ACT);
  }

  private Step step(String name, String who, UnaryOperator<Set<String>> led, Check check) {
    return Step.named(name)
        .check(check)
        .description(
            "Write %s for the readers of cluster '%s'%s, and reload HAProxy if it changed"
                .formatted(file.path(), ownership.cluster(), who))
        .action(step -> put(step, led));
  }

  private boolean put(StepContext step, UnaryOperator<Set<String>> led)
      throws InterruptedException {
    return file.put(step, proxy(reader.get(), led, List.of()).orElseThrow(this::nobodyServes));
  }

  /**
   * Writes the file, and again whenever one of the replicas that the command waits for is ready.
   */
  private void putWhenCaughtUp(
      StepContext step, UnaryOperator<Set<String>> led, List<String> ownWork, FleetWaiter waiter)
      throws InterruptedException {
    while (true) {
      Fleet fleet = reader.get();
      Proxy proxy = proxy(fleet, led, ownWork).orElseThrow(this::nobodyServes);
      file.put(step, proxy);
      List<String> listed = proxy.readers().stream().map(Server::id).toList();
      List<String> lagging =
          available(fleet, proxy.leftOut()).stream()
              .filter(id -> ownWork.contains(id) && !listed.contains(id))
              .toList();
      if (lagging.isEmpty()) {
        lags.read(fleet)
            .notes(listed.stream().filter(ownWork::contains).toList(), listed, "HAProxy")
            .forEach(step::note);
        return;
      }
      waiter.pauseFor(step, lags.read(fleet).describe(lagging));
    }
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

  private List<String> choose(List<String> available, Fleet fleet, List<String> ownWork) {
    return lags.read(fleet)
        .chooseOrMaster(available, file.servers(), ownWork, fleet, ownership.settings());
  }

  private Optional<Proxy> proxy(Fleet fleet, UnaryOperator<Set<String>> led, List<String> ownWork) {
    Set<String> leftOut = both(led.apply(file.leftOut()), fleet.others().keySet());
    return proxyOf(fleet, choose(available(fleet, leftOut), fleet, ownWork), leftOut);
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

  private EnvironmentException nobodyServes() {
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
