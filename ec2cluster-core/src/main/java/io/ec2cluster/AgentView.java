package io.ec2cluster;

import io.ec2cluster.api.ClusterHealth;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Replica;
import io.ec2cluster.api.Subscription;
import io.ec2cluster.internal.health.view.AgentAddress;
import io.ec2cluster.internal.health.view.PrimaryListener;
import io.ec2cluster.internal.health.view.SeedDiscovery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A cluster as its agents describe it. It needs no AWS credentials and no configuration. It learns
 * of all members from any one, and follows them until it is closed. After a migration it follows
 * the cluster that has taken over, whose epochs may be lower. Thread-safe.
 *
 * <p>{@link #primary} and {@link #replicas} answer from memory. They and {@link #health} wait up to
 * 5 s for the first answer, and throw an {@link EnvironmentException} without one.
 */
public final class AgentView implements ClusterView, AutoCloseable {
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(5);

  private final SeedDiscovery discovery;
  private final Set<PrimaryListener> listeners = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  private AgentView(String addresses, Optional<String> engine) {
    this.discovery = new SeedDiscovery(AgentAddress.parseAll(addresses), engine);
  }

  /**
   * Begins to follow a cluster whose nodes run one engine. Does not wait.
   *
   * @param addresses {@code HOST[:PORT],...}: names or addresses that lead to agents, such as the
   *     cluster's two DNS names. The default port is 8008.
   * @throws UsageException if they have another form
   */
  public static AgentView of(String addresses) {
    return new AgentView(addresses, Optional.empty());
  }

  /** The same for one of the nodes' engines, such as {@code postgres}. */
  public static AgentView of(String addresses, String engine) {
    if (!engine.matches("[a-z][a-z0-9-]*")) {
      throw new UsageException(
          "found '" + engine + "' as the engine: expected its id, such as postgres or redis");
    }
    return new AgentView(addresses, Optional.of(engine));
  }

  /** Waits for the first answer of an agent, and returns whether it has come. */
  public boolean awaitAnswer(Duration timeout) throws InterruptedException {
    return discovery.awaitAnswer(timeout);
  }

  /** Why a new primary would go unnoticed now, and what to do about it. Does not wait. */
  public Optional<String> problem() {
    return discovery.problem();
  }

  /** Whether a member's agent answers. A dead machine is noticed in about 5 s. Does not wait. */
  public boolean reaches(String instanceId) {
    return discovery.tracker().answering().stream()
        .anyMatch(member -> member.instanceId().equals(instanceId));
  }

  /** Whether a member's agent says that its server serves writers or readers. Does not wait. */
  public boolean serves(String instanceId) {
    return discovery.tracker().serves(instanceId);
  }

  /** {@inheritDoc} While no agent answers, it is the last one known. */
  @Override
  public Optional<Primary> primary() {
    requireAnswer();
    return discovery.tracker().primary();
  }

  /** The replicas whose own agents say that they serve readers. */
  @Override
  public List<Replica> replicas() {
    requireAnswer();
    return discovery.tracker().replicas();
  }

  @Override
  public ClusterHealth health() {
    requireAnswer();
    try {
      return discovery.health();
    } catch (InterruptedException interrupt) {
      throw interrupted(interrupt);
    }
  }

  @Override
  public synchronized Subscription onPrimaryChange(Consumer<Primary> callback) {
    requireOpen();
    PrimaryListener listener =
        new PrimaryListener(discovery::awaitOther, callback, Time.system(), listeners::remove);
    listeners.add(listener);
    return listener;
  }

  private void requireAnswer() {
    requireOpen();
    try {
      if (!awaitAnswer(FIRST_ANSWER)) {
        throw new EnvironmentException(problem().orElse("the agents have not answered in time"));
      }
    } catch (InterruptedException interrupt) {
      throw interrupted(interrupt);
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("this view is closed");
    }
  }

  private static InterruptedOperationException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new InterruptedOperationException("the wait for the agents was interrupted", cause);
  }

  /** Ends all subscriptions and threads, waiting a few seconds for running listeners. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    discovery.tracker().stop();
    listeners.forEach(PrimaryListener::close);
  }
}
