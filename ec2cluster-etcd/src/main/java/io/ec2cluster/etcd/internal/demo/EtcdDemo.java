package io.ec2cluster.etcd.internal.demo;

import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.demo.DemoCluster;
import io.ec2cluster.internal.demo.DemoNode;
import io.ec2cluster.internal.demo.DemoPlay;
import io.ec2cluster.internal.demo.DemoShow;
import io.ec2cluster.spi.OperationContext;
import java.util.function.Function;

/** The demonstration: three real members, and a node that replaces one of them. */
public final class EtcdDemo implements DemoPlay {
  private static final int NODES = 4;

  private final Machine machine;

  public EtcdDemo(Machine machine) {
    this.machine = machine;
  }

  @Override
  public String id() {
    return "etcd";
  }

  @Override
  public String summary() {
    return "Run three etcd members on this machine, and replace a killed one";
  }

  @Override
  public int nodes() {
    return NODES;
  }

  @Override
  public Function<DemoCluster, DemoShow> prepare(OperationContext context, boolean fetch)
      throws InterruptedException {
    EtcdProgram program = EtcdProgram.find(context, machine, fetch);
    return cluster -> new DemoScenario(context, cluster, program);
  }

  @Override
  public void stop(OperationContext context, DemoNode node) throws InterruptedException {
    new NodeService(node).kill(context.time());
  }
}
