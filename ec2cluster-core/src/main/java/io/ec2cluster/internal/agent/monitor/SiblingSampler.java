package io.ec2cluster.internal.agent.monitor;

import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.List;

/**
 * Asks the primary's agent who the other members are. So a client learns of all from any one, also
 * after the primary has died.
 */
public final class SiblingSampler {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final OperationContext context;
  private final Samples samples;
  private volatile List<Member> siblings = List.of();

  public SiblingSampler(OperationContext context, Samples samples) {
    this.context = context;
    this.samples = samples;
  }

  /** The members as another primary last named them. Any thread may ask. */
  public List<Member> siblings() {
    return siblings;
  }

  public void round() {
    samples
        .record()
        .filter(record -> !record.isOwnedBy(samples.self()))
        .map(record -> AgentClient.of(context, samples.engine(), Members.of(record.owner())))
        .flatMap(AgentClient::topology)
        .filter(Topology::servesWriters)
        .ifPresent(answer -> siblings = answer.members());
  }

  public void awaitNextRound() throws InterruptedException {
    context.time().sleep(samples.reading().isEmpty() ? INTERVAL.dividedBy(10) : INTERVAL);
  }
}
