package io.ec2cluster.elb.internal.demo;

import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.demo.DemoCluster;
import io.ec2cluster.internal.demo.DemoNode;
import io.ec2cluster.internal.demo.DemoPlay;
import io.ec2cluster.internal.demo.DemoShow;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.util.function.Function;

/** The demonstration: a good and a bad release of real services behind a real HAProxy. */
public final class ElbDemo implements DemoPlay {
  private static final int NODES = 3;
  private final Machine machine;

  public ElbDemo(Machine machine) {
    this.machine = machine;
  }

  @Override
  public String id() {
    return "elb";
  }

  @Override
  public String summary() {
    return "Roll out a good release behind HAProxy, then roll a bad one back";
  }

  @Override
  public int nodes() {
    return NODES;
  }

  @Override
  public Function<DemoCluster, DemoShow> prepare(OperationContext context, boolean fetch)
      throws InterruptedException {
    Path haproxy = new HaproxyPackage().find(context, machine, fetch);
    return cluster -> new DemoScenario(context, cluster, new DemoFleet(context, cluster, haproxy));
  }

  @Override
  public void stop(OperationContext context, DemoNode node) throws InterruptedException {
    DemoFleet.kill(node, context.time());
  }
}
