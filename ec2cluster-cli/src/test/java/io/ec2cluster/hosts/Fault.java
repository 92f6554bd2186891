package io.ec2cluster.hosts;

import com.google.common.util.concurrent.Runnables;
import java.util.List;

/** What can happen to a node for a while. */
enum Fault {
  POWER_LOSS,
  FREEZE,
  ISOLATION,
  NO_AWS,
  NO_PEERS,
  SERVER_CRASH,
  AGENT_CRASH,
  AGENT_FREEZE,
  REBOOT,
  /** Planned work is no fault, but it meets them. */
  HANDOVER,
  RESTART,
  ROLL,
  NO_DYNAMODB,
  NO_ROUTE_53;

  private static final String SIGNAL =
      "systemctl kill --kill-whom=main --signal=%s ec2cluster-agent.service || true";

  /** Lets it happen to a node that runs, and returns what ends it. */
  Runnable begin(Cluster cluster, Host node) {
    return switch (this) {
      case POWER_LOSS -> now(node::cutPower, node::boot);
      case FREEZE -> now(node::freeze, () -> now(node::thaw, node::reconnect).run());
      case ISOLATION -> now(node::isolate, node::reconnect);
      case NO_AWS -> cut(cluster, node, List.of(Network.GATEWAY));
      case NO_PEERS ->
          cut(cluster, node, cluster.nodesBut(node).stream().map(Host::address).toList());
      case SERVER_CRASH -> now(() -> cluster.killServerIfRunning(node), Runnables.doNothing());
      case AGENT_CRASH -> now(() -> node.run(SIGNAL.formatted("KILL")), Runnables.doNothing());
      case AGENT_FREEZE ->
          now(() -> node.run(SIGNAL.formatted("STOP")), () -> node.run(SIGNAL.formatted("CONT")));
      case REBOOT -> now(node::reboot, Runnables.doNothing());
      case HANDOVER -> work(node, "ec2cluster handover");
      case RESTART -> work(node, "ec2cluster restart");
      case ROLL -> work(node, "ec2cluster restart --all");
      case NO_DYNAMODB -> cluster.vpc().gateway().silence(AwsGateway.Service.DYNAMODB);
      case NO_ROUTE_53 -> cluster.vpc().gateway().silence(AwsGateway.Service.ROUTE_53);
    };
  }

  private static Runnable work(Host node, String command) {
    node.run("systemd-run --collect -u planned-work %s || true".formatted(command));
    return Runnables.doNothing();
  }

  private static Runnable now(Runnable beginning, Runnable end) {
    beginning.run();
    return end;
  }

  private static Runnable cut(Cluster cluster, Host node, List<String> addresses) {
    Network network = cluster.vpc().network();
    addresses.forEach(address -> network.cut(node.address(), address));
    return () -> addresses.forEach(address -> network.repair(node.address(), address));
  }
}
