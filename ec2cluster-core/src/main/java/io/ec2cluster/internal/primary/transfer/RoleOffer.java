package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.store.record.Invitation;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.function.Consumer;

/** A handover as its candidate sees it in the role record: the invitation, and then the offer. */
public final class RoleOffer {
  /**
   * The pause between readings of the record. It is short, because the cluster has no primary
   * between the offer and its acceptance. Route 53 allows ten requests/s, and the two nodes take
   * turns in waiting for each other.
   */
  static final Duration PAUSE = Duration.ofMillis(250);

  private final RoleTransfer transfer;
  private final String self;
  private final String handover;

  /**
   * Creates one candidate's view of a handover.
   *
   * @param command builds the command that is shown to the user for the primary
   */
  RoleOffer(RoleTransfer transfer, String self, NodeCommand command) {
    this.transfer = transfer;
    this.self = self;
    this.handover = command.shown("handover", "--to", self);
  }

  /** Whether waiting can end: the role is offered to this node or already belongs to it. */
  boolean isDecided(RoleView view) {
    return view.record().filter(now -> now.isOwnedBy(self) || now.isOfferedTo(self)).isPresent();
  }

  /** Whether the primary is looking for a candidate and this node may accept. */
  boolean isInvited(RoleView view) {
    return view.record().filter(now -> invites(now, self)).isPresent();
  }

  private static boolean invites(RoleRecord record, String self) {
    return RolePhase.INVITING.matches(record)
        && !record.isOwnedBy(self)
        && record.invitation().orElseThrow().isOpenTo(self);
  }

  /**
   * Whether a node's agent has something to do. An invitation to any replica is left to a person.
   */
  public static boolean awaitsAgent(RoleRecord record, String self) {
    return isToBeTaken(record, self)
        || (invites(record, self)
            && record.invitation().flatMap(Invitation::candidate).isPresent());
  }

  /**
   * Whether the role is offered to a node, which may have begun to take it. A claim with a token is
   * finished like any takeover.
   */
  public static boolean isToBeTaken(RoleRecord record, String self) {
    return record.isOfferedTo(self)
        || (RolePhase.isBeingTaken(record, self) && !RolePhase.isArmed(record));
  }

  /**
   * Waits for the offer, and accepts an invitation of the primary.
   *
   * @param able refuses if this node could not take the role
   * @throws DeadlineException if there was no offer in time
   */
  void await(StepContext step, Duration timeout, Consumer<RoleView> able)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), timeout, "--await-offer");
    RoleView view = transfer.observe();
    while (!isDecided(view)) {
      if (isInvited(view)) {
        able.accept(view);
        accept(view, step);
      } else {
        step.progress(limit.words("waiting for the primary to hand over"));
      }
      if (limit.isOver()) {
        throw new DeadlineException(
            ("waited %s for the primary to hand over to this node, without success: run %s "
                    + "there, and run this command again while that one waits")
                .formatted(TimeLimit.rounded(timeout), handover));
      }
      step.time().sleep(PAUSE);
      view = transfer.observe();
    }
  }

  private void accept(RoleView view, StepContext step) {
    try {
      transfer.accept(view);
      step.progress("this node is ready: the primary now stops and hands over");
    } catch (EnvironmentException changed) {
      step.progress("the primary is not answered yet: " + changed.getMessage());
    }
  }

  /** Tells the user which command to run on the primary while this node waits. */
  String instructions(RoleView view, Duration timeout) {
    return "this node waits up to %s for %s to hand over. Run this there, if you have not yet: %s"
        .formatted(
            TimeLimit.rounded(timeout),
            view.record().map(now -> now.owner().toString()).orElse("the primary"),
            handover);
  }
}
