package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.store.record.Invitation;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;

/**
 * Finds a node that will take the role, while this primary keeps running. The invitation is in the
 * role record, and a replica that waits for an offer accepts it there. Nothing is stopped without
 * an answer.
 */
final class HandoverInvitation {
  private final OperationContext context;
  private final RoleTransfer transfer;
  private final HandoverCandidate candidates;
  private final HandoverOptions options;
  private final CandidateCall call;
  private final Optional<String> asked;
  private Member chosen;
  private Optional<RoleView> accepted = Optional.empty();

  /**
   * Creates an invitation.
   *
   * @param preferred the node that takes the role, unless another one accepts
   * @param call makes the preferred node wait
   */
  HandoverInvitation(
      OperationContext context,
      RoleTransfer transfer,
      HandoverCandidate candidates,
      HandoverOptions options,
      Member preferred,
      CandidateCall call) {
    this.context = context;
    this.transfer = transfer;
    this.candidates = candidates;
    this.options = options;
    this.chosen = preferred;
    this.call = call;
    this.asked =
        call.isAddressed() || options.to().isPresent()
            ? Optional.of(preferred.instanceId())
            : Optional.empty();
  }

  /** The node that takes the role; final once the step is done. */
  Member chosen() {
    return chosen;
  }

  /** The role record with the accepted invitation. */
  RoleView accepted() {
    return accepted.orElseThrow(() -> new IllegalStateException("nobody has accepted yet"));
  }

  /**
   * The step that invites a candidate. It also tells the user at once which command to run where.
   */
  Step step(RoleView view) {
    context
        .progress()
        .progress(
            "this primary keeps running until a replica is ready to take over. "
                + call.described());
    return Step.named("see that the candidate is there")
        .description(
            "Wait until %s is ready to take over, for at most %s; this primary keeps running meanwhile"
                .formatted(whom(), TimeLimit.rounded(options.deadline())))
        .action(step -> invite(view, step));
  }

  /**
   * The step that checks the invitation just before clients are affected, because agents may have
   * written the record meanwhile.
   */
  Step confirming() {
    return Step.named("check that the invitation stands")
        .description("Read the role record again, because the handover needs it unchanged")
        .action(step -> {
          RoleView now = transfer.observe();
          requireNoTakeover(accepted(), now);
          if (!now.shows(accepted().record().orElseThrow())) {
            throw new RefusedException(
                "the role record has changed meanwhile, so nothing was stopped: run this again");
          }
        });
  }

  /** Whether any replica may accept. */
  boolean isOpen() {
    return asked.isEmpty();
  }

  private String whom() {
    return HandoverCandidate.whom(chosen, asked.isPresent());
  }

  /**
   * Writes the invitation, with up to two retries: this node's agent may be arming failover, which
   * rewrites the record twice.
   */
  private void write(RoleView view) throws InterruptedException {
    int rewrites = context.settings().failover() == FailoverPolicy.AUTOMATIC ? 2 : 0;
    for (int attempt = 0; ; attempt++) {
      try {
        transfer.invite(attempt == 0 ? view : transfer.observe(), asked);
        return;
      } catch (RefusedException changed) {
        if (attempt == rewrites) {
          throw changed;
        }
      }
    }
  }

  private void invite(RoleView view, StepContext step) throws InterruptedException {
    write(view);
    call.onInvited(step);
    TimeLimit limit = TimeLimit.of(step.time(), options.deadline(), "--deadline");
    while (accepted.isEmpty()) {
      call.requireNotFailed();
      RoleView now = transfer.observe();
      requireNoTakeover(view, now);
      Optional<String> by =
          now.record().flatMap(RoleRecord::invitation).flatMap(Invitation::acceptedBy);
      if (by.isPresent()) {
        chosen = candidates.accepting(by.get(), chosen);
        accepted = Optional.of(now);
      } else if (limit.isOver()) {
        throw new DeadlineException(
            "no replica was ready to take over within %s: nothing was stopped, and this node goes on as the primary. Run %s on %s, and repeat this command while that one waits"
                .formatted(TimeLimit.rounded(options.deadline()), candidates.waiting(), whom()));
      } else {
        step.progress(limit.words("waiting for " + whom() + " to get ready to take over"));
        call.pause(step);
      }
    }
    step.note(chosen + " is ready to take over");
  }

  private static void requireNoTakeover(RoleView before, RoleView now) {
    long epoch = before.record().orElseThrow().epoch();
    Optional<RoleRecord> later = now.record().filter(record -> record.epoch() > epoch);
    if (later.isPresent()) {
      throw new RefusedException(
          later.get().owner() + " has taken over meanwhile: see 'ec2cluster status'");
    }
  }
}
