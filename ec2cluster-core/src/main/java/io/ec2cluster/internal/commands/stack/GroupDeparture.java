package io.ec2cluster.internal.commands.stack;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.Setting;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.health.status.ClusterFacts;
import io.ec2cluster.internal.health.status.FailoverReport;
import io.ec2cluster.internal.health.status.StatusSnapshot;
import io.ec2cluster.internal.health.status.StatusVerdict;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.StartChecks;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.primary.transfer.PoolerPause;
import io.ec2cluster.internal.store.DnsPermission;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Whether a node whose Auto Scaling group ends its instance may go, and what its volume is worth.
 */
public final class GroupDeparture {
  private static final int AS_REPLICA = 0;
  private static final int NO = 10;
  private static final int AS_PRIMARY = 11;
  private static final int AFTER_HANDOVER = 12;
  private static final int AS_MERE_COPY = 13;
  private static final int AS_REPLICA_LATER = 14;

  private final OperationContext context;
  private final RoleEngine engine;
  private final EngineNode node;
  private final String self;
  private final ClusterFacts facts;

  /** The options of {@code node may-leave}. */
  public record Options(
      @Setting("how many instances the group is to have; 0 holds nobody")
          Optional<Integer> capacity,
      @Setting("another instance that the group ends") List<String> leaving,
      @Setting(value = "this replica has begun to leave, and goes on", defaultValue = "false")
          boolean begun) {}

  GroupDeparture(OperationContext context, RoleEngine engine) {
    this.context = context;
    this.engine = engine;
    this.node = engine.node(context);
    this.self = context.cloud().metadata().instanceId();
    this.facts = new ClusterFacts(context, engine);
  }

  NodeQueryAnswer judge(Options options) {
    // These would wait in vain for a successor, and have no primary that 'leave' could tell.
    if (Site.isStandby(node)) {
      return new NodeQueryAnswer(AS_PRIMARY, "a standby's next node copies the source again");
    }
    if (Site.whyReplaced(node).isPresent() && !isOwner()) {
      return new NodeQueryAnswer(AS_PRIMARY, "a standby has replaced this cluster");
    }
    boolean deleted = options.capacity().equals(Optional.of(0));
    Optional<String> need = deleted || options.begun() ? Optional.empty() : need(options);
    if (need.isPresent()) {
      return heir(options)
          .map(heir -> new NodeQueryAnswer(AS_REPLICA_LATER, heir))
          .orElse(new NodeQueryAnswer(NO, need.get()));
    }
    if (!isOwner()) {
      Optional<String> original = options.begun() ? Optional.empty() : copyOf();
      return original
          .map(data -> new NodeQueryAnswer(AS_MERE_COPY, data))
          .orElse(new NodeQueryAnswer(AS_REPLICA, "the cluster does not need this node"));
    }
    return deleted ? new NodeQueryAnswer(AS_PRIMARY, "the group is to be empty") : asPrimary();
  }

  private boolean isOwner() {
    return StartChecks.notOwner(new AdmissionFacts(context, node)).isEmpty();
  }

  private Optional<String> need(Options options) {
    if (Membership.self(context, engine).isEmpty()) {
      return Optional.empty();
    }
    Successors successors = successors();
    if (successors.isOfNoUse()) {
      return Optional.empty();
    }
    int synchronous = new SynchronousCommitPolicy(context, node).replicas();
    return successors
        .shortfall(Set.copyOf(options.leaving()), synchronous, options.capacity())
        .or(successors::namesStuck)
        .or(() -> new DnsPermission(context).freshFinding().map(HealthFinding::message));
  }

  private Successors successors() {
    StatusSnapshot status = facts.status();
    return new Successors(
        self,
        status.record().filter(RolePhase::isPublished).isPresent(),
        status.report().members(),
        status.report().findings());
  }

  /** To whom a primary that is held hands over, because no load balancer leads to it any more. */
  private Optional<String> heir(Options options) {
    return context.settings().failover() == FailoverPolicy.AUTOMATIC
        ? facts
            .failover()
            .next()
            .flatMap(next -> successors().heir(next, Set.copyOf(options.leaving())))
        : Optional.empty();
  }

  /** A replica takes over when the machine shuts down, which would cut a pooler's clients off. */
  private NodeQueryAnswer asPrimary() {
    FailoverReport failover = facts.failover();
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC || failover.next().isEmpty()) {
      return new NodeQueryAnswer(
          NO, "no replica would take over by itself, so hand over: " + failover.verdict());
    }
    return new NodeQueryAnswer(
        PoolerPause.isConfigured(node) && node.managedPooler().isPresent()
            ? AFTER_HANDOVER
            : AS_PRIMARY,
        failover.next().get() + " would take over");
  }

  /**
   * The epoch and identity of the data, if this is a replica of a healthy cluster and has kept
   * nothing aside. It then holds nothing the primary lacks.
   */
  private Optional<String> copyOf() {
    try {
      boolean copy =
          node.keptAside().isEmpty() && facts.status().exitCode() == StatusVerdict.HEALTHY;
      return (copy ? facts.status().record() : Optional.<RoleRecord>empty())
          .filter(record -> !record.isOwnedBy(self))
          .map(record -> record.epoch() + "/" + record.dataIdentity().orElse(""));
    } catch (EnvironmentException | DeadlineException | UsageException | RefusedException unknown) {
      context.progress().note("the volume is not known to be a mere copy: " + unknown.getMessage());
      return Optional.empty();
    }
  }
}
