package io.ec2cluster.e2e;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Two machines with {@code failover: automatic} over the stand-ins of AWS, behind a proxy, each of
 * which can fail in one way. Closing it ends the proxy and the links.
 *
 * @param <N> the engine's nodes
 */
final class AgentMachines<N extends LifeNodes.Member>
    implements FailoverBenchmark.Machines<N>, AutoCloseable {
  private static final int OK = 200;
  private static final Duration ROUTE_53 = Duration.ofMillis(300);

  private final LifeNodes<N> nodes;
  private final Fault fault;
  private final int agentPort;
  private final Map<N, ToolRun> agents = new HashMap<>();
  private final Map<N, NodeLinks> links = new HashMap<>();
  private final AgentDoor door;

  /** What happens to a machine. */
  enum Fault {
    DEAD("127.0.0"),
    FROZEN("127.0.0"),
    /** Neither AWS nor clients reach it, nor does the other agent. */
    CUT_OFF("127.0.1");

    private final String agents;

    Fault(String agents) {
      this.agents = agents;
    }

    /** How the addresses begin at which the agents listen. */
    String agents() {
      return agents;
    }
  }

  /** Starts the agents of two nodes that nobody has initialised yet. */
  AgentMachines(
      LifeNodes<N> nodes, List<N> both, AwsStage aws, Fault fault, int serverPort, int agentPort)
      throws IOException {
    this.nodes = nodes;
    this.fault = fault;
    this.agentPort = agentPort;
    aws.route53().faults().delay(ROUTE_53);
    List<String> addresses = new ArrayList<>();
    for (N node : both) {
      N other = both.get(1 - both.indexOf(node));
      addresses.add(fault == Fault.CUT_OFF ? link(node, other, aws, serverPort) : node.address());
    }
    nodes.run(both.get(0), "coordination", "create").expect(0);
    both.forEach(node -> nodes.run(node, "init").expect(0));
    both.forEach(this::startAgent);
    this.door = new AgentDoor(nodes.folder(), addresses, serverPort, agentPort);
  }

  /**
   * Lets a node reach AWS and the other agent, and the proxy reach the node, by links; its address
   * for the proxy.
   */
  private String link(N node, N other, AwsStage aws, int serverPort) throws IOException {
    NodeLinks own = new NodeLinks();
    links.put(node, own);
    nodes.environment(node, own.toAws(aws));
    String address = address(node, "127.0.2");
    own.to(node.address(), serverPort, address);
    own.to(address(node, fault.agents()), agentPort, address);
    own.to(address(other, fault.agents()), agentPort, other.address());
    return address;
  }

  private static String address(LifeNodes.Member node, String network) {
    return network + node.address().substring(node.address().lastIndexOf('.'));
  }

  private void startAgent(N node) {
    agents.put(node, nodes.start(node, "agent"));
  }

  /** Where clients find the primary. */
  int port() {
    return door.port();
  }

  @Override
  public void awaitReadiness(N replica) {
    new AgentTalk(address(replica, fault.agents()), agentPort).await("/replica", OK);
    nodes.awaitSuccess(replica, "failover");
  }

  @Override
  public void fail(N primary) throws IOException, InterruptedException {
    switch (fault) {
      case DEAD -> nodes.die(primary, agent(primary));
      case FROZEN -> nodes.freeze(primary, agent(primary));
      case CUT_OFF -> links(primary).cut();
    }
  }

  @Override
  public void recover(N machine) throws IOException, InterruptedException {
    switch (fault) {
      case DEAD -> startAgent(machine);
      case FROZEN -> nodes.thaw(machine, agent(machine));
      case CUT_OFF -> links(machine).mend();
    }
  }

  private ToolRun agent(N node) {
    return Optional.ofNullable(agents.get(node)).orElseThrow();
  }

  private NodeLinks links(N node) {
    return Optional.ofNullable(links.get(node)).orElseThrow();
  }

  @Override
  public void close() throws IOException {
    door.close();
    for (NodeLinks each : links.values()) {
      each.close();
    }
  }
}
