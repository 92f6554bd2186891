package io.ec2cluster.internal.demo;

import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Service;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/**
 * A demonstration of an engine with one primary. Three nodes run {@code init} at the same time;
 * rows are written on the primary and read on both replicas.
 */
public final class RoleDemo implements DemoPlay {
  private static final int NODES = 3;

  private final DemoEngine engine;

  private RoleDemo(DemoEngine engine) {
    this.engine = engine;
  }

  /** The operation {@code demo}, for the engine's module to offer. */
  public static Service<DemoOptions> operation(DemoEngine engine) {
    return Demonstration.operation(new RoleDemo(engine));
  }

  @Override
  public String id() {
    return engine.id();
  }

  @Override
  public String summary() {
    return engine.summary();
  }

  @Override
  public int nodes() {
    return NODES;
  }

  @Override
  public boolean failsOver() {
    return true;
  }

  @Override
  public Function<DemoCluster, DemoShow> prepare(OperationContext context, boolean fetch)
      throws InterruptedException {
    DemoServers servers = engine.prepare(context, fetch);
    return cluster -> new RoleShow(context, cluster, servers, this, OptionalInt.empty());
  }

  /** The same, but it refuses a place that the servers cannot use, and may leave them running. */
  Function<DemoCluster, DemoShow> prepareIn(
      DemoPlace place, OperationContext context, DemoOptions options) throws InterruptedException {
    DemoServers servers = engine.prepare(context, options.fetch());
    if (servers instanceof DemoApplication application) {
      application.checkPlace(place.parent(), place.nodeDirectory());
      if (options.keep()) {
        place.requirePlainName();
        return cluster -> new KeptShow(context, cluster, servers, application, this);
      }
    }
    return cluster ->
        new RoleShow(
            context,
            cluster,
            servers,
            this,
            options.failover() ? OptionalInt.of(cluster.freePort()) : OptionalInt.empty());
  }

  @Override
  public void stop(OperationContext context, DemoNode node) throws InterruptedException {
    engine.stop(context, node);
  }

  @Override
  public Set<String> companions() {
    return engine.companions();
  }
}
