package io.ec2cluster.internal.agent;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.failover.Commits;
import io.ec2cluster.internal.role.RoleOperations;
import io.ec2cluster.internal.role.steps.Inquiry;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The replicas that this primary's commits wait for. One thread asks for a change, and another
 * makes it in {@link #round}.
 */
final class AwaitedReplicas implements Commits {
  private static final String TOPIC = "synchronous replicas";

  /** Those that could take over are not far behind. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final AgentPart part;
  private final RoleEngine engine;
  private final Supplier<Map<String, Member>> members;
  private final Supplier<Optional<Set<String>>> connected;
  private final News news;
  private final int replicas;
  private volatile Optional<Wish> wish = Optional.empty();

  private record Wish(Set<String> instanceIds, CompletableFuture<Boolean> done) {}

  /**
   * Creates it.
   *
   * @param members where the replicas are, by their ids
   * @param connected see {@link #connected()}
   */
  AwaitedReplicas(
      AgentPart part,
      RoleEngine engine,
      Supplier<Map<String, Member>> members,
      Supplier<Optional<Set<String>>> connected,
      News news) {
    this.connected = connected;
    this.part = part;
    this.engine = engine;
    this.members = members;
    this.news = news;
    int wanted = part.run("agent").context().settings().synchronous().replicas();
    this.replicas = wanted > 0 && node().canSynchronise() ? wanted : 0;
  }

  private EngineNode node() {
    return engine.node(part.run("agent").context());
  }

  @Override
  public Optional<Set<String>> connected() {
    return connected.get();
  }

  @Override
  public int replicas() {
    return replicas;
  }

  @Override
  public CompletableFuture<Boolean> await(Set<String> instanceIds) {
    Wish next = new Wish(instanceIds, new CompletableFuture<>());
    wish = Optional.of(next);
    return next.done();
  }

  /** Makes the change that was asked for last, if there is one. */
  void round() throws InterruptedException {
    Optional<Wish> now = wish;
    if (now.isEmpty() || now.get().done().isDone()) {
      return;
    }
    boolean done = false;
    try {
      done = isInForce(now.get().instanceIds()) && haveAll(now.get().instanceIds());
    } finally {
      boolean unused = now.get().done().complete(done);
    }
  }

  private boolean isInForce(Set<String> instanceIds) {
    Report report =
        part.run("synchronise")
            .change(RoleOperations.synchronise(engine, instanceIds), new NoSettings(), false);
    if (report.outcome() == Outcome.DONE) {
      news.isWell(TOPIC);
      return true;
    }
    news.say(TOPIC, "not changed, tried again: " + report.message());
    return false;
  }

  /** Whether enough of them soon have everything that this primary has now. */
  private boolean haveAll(Set<String> instanceIds) throws InterruptedException {
    EngineNode node = node();
    Optional<Position> own = node.standing().position();
    List<Member> asked =
        members.get().values().stream()
            .filter(member -> instanceIds.contains(member.instanceId()))
            .toList();
    int enough = Math.min(replicas, instanceIds.size());
    long begun = System.nanoTime();
    while (own.isPresent() && System.nanoTime() - begun < PATIENCE.toNanos()) {
      if (enough == 0 || count(node, asked, own.get()) >= enough) {
        return true;
      }
      Thread.sleep(PAUSE.toMillis());
    }
    return false;
  }

  private static long count(EngineNode node, List<Member> asked, Position all) {
    return asked.isEmpty()
        ? 0
        : new Inquiry(node, List.of())
            .all(asked).values().stream()
                .filter(standing -> standing.position().filter(at -> at.reaches(all)).isPresent())
                .count();
  }
}
