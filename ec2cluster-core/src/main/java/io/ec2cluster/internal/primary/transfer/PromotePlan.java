package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;

/** What comes before a {@link Promotion}: accepting an invitation, and waiting for the offer. */
public final class PromotePlan {
  private final OperationContext context;
  private final EngineNode node;
  private final Candidate candidate;
  private final RoleTransfer transfer;
  private final RoleOffer offer;
  private final PromotionWithoutHeartbeats promotion;
  private final PromoteOptions options;

  public PromotePlan(
      LocalEngine local, Candidate candidate, RoleTransfer transfer, PromoteOptions options) {
    this.context = local.context();
    this.node = local.node();
    this.candidate = candidate;
    this.transfer = transfer;
    this.offer =
        new RoleOffer(transfer, candidate.self().instanceId(), NodeCommand.of(context, local.id()));
    this.promotion = new PromotionWithoutHeartbeats(local, candidate, options, Optional.empty());
    this.options = options;
  }

  /** The plan of {@code promote}. */
  public Plan plan() {
    RoleView view = transfer.observe();
    return awaitOffer(view)
        .map(promotion::planAfter)
        .orElseGet(() -> promotion.plan(view, Optional.empty()));
  }

  /** The plan by which this node's agent accepts the invitation in a view. */
  public Plan acceptInvitation(RoleView view) {
    promotion.requireAble(view);
    return Plan.builder()
        .steps(node.preparePromotion())
        .step(Step.named("accept the invitation").action(step -> accept(view)))
        .build();
  }

  /**
   * The plan of {@code --await-offer} that leaves the promotion to this node's agent, so that
   * failover stays armed. It needs no lock. Empty if there is no offer to wait for.
   */
  public Optional<Plan> byAgent(AgentClient agent) {
    Step taking =
        Step.named("take the role")
            .description("Wait until this node's agent has made it the primary")
            .action(step -> awaitAgent(new AgentCall(context, agent), step));
    return awaitOffer(transfer.observe())
        .map(waiting -> Plan.builder().step(waiting).step(taking).build());
  }

  private void awaitAgent(AgentCall call, StepContext step) throws InterruptedException {
    String self = candidate.self().instanceId();
    TimeLimit limit = TimeLimit.of(step.time(), context.settings().roleDeadline(), "role-deadline");
    call.onOffered(step);
    RoleView view = transfer.observe();
    while (view.record().filter(now -> RolePhase.isPublishedAs(now, self)).isEmpty()) {
      if (call.hasFailed() || !offer.isDecided(view) || limit.isOver()) {
        call.end(step);
        String message = "this node's agent has not made it the primary: see 'ec2cluster status'";
        if (call.hasFailed()) {
          throw new EnvironmentException(message);
        }
        throw limit.isOver() ? new DeadlineException(message) : new RefusedException(message);
      }
      call.pause(step);
      view = transfer.observe();
    }
    context.reportRole(Role.PRIMARY, view.record().orElseThrow().epoch());
    context.conclude(() -> Optional.of(self + " is the primary of " + context.cluster()));
  }

  /** If a write fails, the record shows whether it has arrived or is not wanted any more. */
  private void accept(RoleView view) {
    try {
      transfer.accept(view);
    } catch (EnvironmentException failed) {
      if (offer.isInvited(transfer.observe())) {
        throw failed;
      }
    }
  }

  /**
   * How long to wait for an offer: as long as the option says, or a default time if the running
   * primary has invited a candidate. Empty if there is no need to wait.
   */
  private Optional<Duration> offerTimeout(RoleView view) {
    if (offer.isDecided(view)) {
      return Optional.empty();
    }
    return options.awaitOffer().isEmpty() && isAsked(view)
        ? Optional.of(HandoverCandidate.CALL_TIMEOUT)
        : options.awaitOffer();
  }

  /** Whether a running primary has invited a candidate, which this node may be. */
  private boolean isAsked(RoleView view) {
    return offer.isInvited(view)
        && view.record().isPresent()
        && node.standingOf(Members.of(view.record().get().owner())).isPrimary();
  }

  private Optional<Step> awaitOffer(RoleView view) {
    Optional<Duration> timeout = offerTimeout(view);
    if (timeout.isEmpty()) {
      return Optional.empty();
    }
    context.progress().progress(offer.instructions(view, timeout.get()));
    return Optional.of(
        Step.named("wait for the offer")
            .description(
                "Wait until the primary hands over to this node, at most "
                    + Durations.round(timeout.get()))
            .action(step -> offer.await(step, timeout.get(), promotion::requireAble)));
  }
}
