package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;

/** Whether the commits of a cluster wait for replicas, by its settings and its engine. */
public record SynchronousCommitPolicy(OperationContext context, EngineNode node) {
  /** How many replicas each commit waits for; 0 if the engine cannot let commits wait. */
  public int replicas() {
    int wanted = context.settings().synchronousReplicas();
    return wanted > 0 && node.canSynchronise() ? wanted : 0;
  }

  /** Whether commits wait for replicas, but go on without them while there is none. */
  public boolean fallsBack() {
    return replicas() > 0 && !context.settings().synchronous().strict();
  }

  /**
   * Whether operations keep the list of the replicas that commits wait for. With automatic failover
   * the agent does it, because its heartbeats have to name them first.
   */
  public boolean isKeptByOperations() {
    return replicas() > 0 && context.settings().failover() != FailoverPolicy.AUTOMATIC;
  }

  /** Refuses to found a cluster whose takeovers could lose commits that have waited. */
  public void requireToFound() {
    gap().ifPresent(SynchronousCommitPolicy::refuse);
  }

  /**
   * Refuses to turn automatic failover on in such a cluster. One that has had it keeps it, also if
   * the table cannot tell now, because a node has to be able to boot.
   */
  public void requireToTurnOn() {
    gap().filter(any -> wasNeverArmed()).ifPresent(SynchronousCommitPolicy::refuse);
  }

  private boolean wasNeverArmed() {
    Optional<Heartbeat> stored = TableHeartbeatStore.of(context).read();
    return stored.isPresent() && stored.get().token() == 0;
  }

  private Optional<String> gap() {
    ClusterSettings settings = context.settings();
    return settings.failover() == FailoverPolicy.AUTOMATIC && replicas() > 0
        ? node.whyTakeoverLosesCommits()
        : Optional.empty();
  }

  private static void refuse(String why) {
    throw new UsageException(
        "failover: found automatic, which promises to lose no confirmed commit, but %s. To accept that a takeover loses the last commits, add 'synchronous: {replicas: 0}'. Nothing was changed"
            .formatted(why));
  }
}
