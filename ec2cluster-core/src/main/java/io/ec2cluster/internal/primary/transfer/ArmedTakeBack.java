package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.election.Tenure;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps automatic failover armed while a handover is called off. The primary then goes on as after
 * a restart: published, and under a write lease. An offer has ended that lease, and only the agent
 * can begin a new one, so the command asks it to take the offer back.
 */
final class ArmedTakeBack {
  /** The agent needs two readings and two writes. */
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final OperationContext context;
  private final String engine;
  private final String self;
  private final RoleTransfer transfer;

  ArmedTakeBack(LocalEngine local, Candidate candidate) {
    this.context = local.context();
    this.engine = local.id();
    this.self = candidate.self().instanceId();
    this.transfer = RoleSteps.transfer(context, candidate);
  }

  /** The tenure under which this node goes on; empty if it has to claim the role anew. */
  Optional<Tenure> attempt() throws InterruptedException {
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC) {
      return Optional.empty();
    }
    // An offer that is still on its way can be stored as long as the invitation stands.
    transfer.disinvite();
    RoleView view = transfer.observe();
    Optional<RoleRecord> offer = view.record().filter(now -> RolePhase.isOpenOffer(now, self));
    if (offer.isPresent()) {
      askAgent(offer.get());
      view = transfer.observe();
    }
    boolean serves =
        view.record()
            .filter(now -> now.isOwnedBy(self) && RolePhase.SERVING.matches(now))
            .filter(RolePhase::isArmed)
            .isPresent();
    return serves && hasWriteLease() ? Optional.of(transfer.held(view)) : Optional.empty();
  }

  private void askAgent(RoleRecord offer) throws InterruptedException {
    // The command may have been interrupted between the offer and this.
    WriteFence.lift(WriteLeaseFile.of(context), WriteFence.Reason.HANDED_OVER);
    StateFile request = NodeFile.TAKE_BACK.of(context);
    request.writeOrReport(offer.nonce(), context.progress()::note);
    try {
      AgentClient.own(context, engine).wake();
      TimeLimit limit = TimeLimit.of(context.time(), AGENT_TIMEOUT, "");
      while (request.exists() && !limit.isOver()) {
        context.time().sleep(PAUSE);
      }
    } finally {
      request.delete();
    }
  }

  private boolean hasWriteLease() {
    return WriteLeaseFile.of(context).lasts(new BootClock().nanos());
  }
}
