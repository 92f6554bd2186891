package io.ec2cluster.testing.standin;

import com.sun.net.httpserver.HttpServer;
import io.ec2cluster.api.Primary;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.os.json.JsonText;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Agents on loopback that say what a test wants. Like an earlier release, they hold no request. */
public final class AgentStandIns implements AutoCloseable {
  private static final String STATUS =
      """
      {"exitCode": 0, "text": "", "status": {"members": [{"instance": "i-1", "answers": "yes",
       "inPool": false, "owner": true, "description": "", "lagBytes": 0}]}}
      """;

  private final int port = LoopbackPorts.free();
  private final Map<String, HttpServer> servers = new ConcurrentHashMap<>();
  private final Map<String, Topology> answers = new ConcurrentHashMap<>();

  /** A member as the primary of an epoch. */
  public static Optional<Primary> primary(Member member, long epoch) {
    return Optional.of(new Primary(member.instanceId(), member.host(), member.port(), epoch));
  }

  /** The address of a member's agent. */
  public String at(Member member) {
    return member.host() + ":" + port;
  }

  /** All members name this primary and each other. The rest serve readers, if there is one. */
  public void agree(Optional<Primary> primary, Member... members) throws IOException {
    for (Member member : members) {
      answer(member, "primary.example.com", primary, List.of(members));
    }
  }

  /** Sets one agent's answer, and starts it if necessary. */
  public void answer(
      Member agent, String primaryName, Optional<Primary> primary, List<Member> members)
      throws IOException {
    boolean own = primary.filter(one -> one.instanceId().equals(agent.instanceId())).isPresent();
    answers.put(
        agent.host(),
        new Topology(
            "maindb",
            agent.instanceId(),
            primary,
            own,
            primary.isPresent() && !own,
            members,
            Optional.empty(),
            new Topology.Contact(primaryName, port, Optional.empty()),
            Optional.of(new Topology.Clients(Optional.empty()))));
    if (!servers.containsKey(agent.host())) {
      servers.put(agent.host(), start(agent.host()));
    }
  }

  /** Lets one agent say that its cluster forwards to the cluster of another. */
  public void forward(Member agent, Member other) {
    Topology was = Objects.requireNonNull(answers.get(agent.host()));
    String name = Objects.requireNonNull(answers.get(other.host())).contact().primaryName();
    ClusterAddress to = new ClusterAddress(name, Optional.empty(), other.host(), port);
    answers.put(
        agent.host(),
        new Topology(
            was.cluster(),
            was.instance(),
            was.primary(),
            was.servesWriters(),
            was.servesReaders(),
            was.members(),
            was.table(),
            was.contact(),
            Optional.of(new Topology.Clients(Optional.of(to)))));
  }

  private HttpServer start(String host) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(host, port), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean status = exchange.getRequestURI().getPath().endsWith("/status");
            String text = status ? STATUS : JsonText.of(Objects.requireNonNull(answers.get(host)));
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return server;
  }

  /** Ends a member's agent. */
  public void stop(Member member) {
    Objects.requireNonNull(servers.remove(member.host())).stop(0);
  }

  @Override
  public void close() {
    servers.values().forEach(server -> server.stop(0));
  }
}
