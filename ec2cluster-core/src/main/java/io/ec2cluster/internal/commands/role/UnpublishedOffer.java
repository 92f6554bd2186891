package io.ec2cluster.internal.commands.role;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.OperationContext;
import java.util.Set;

/**
 * The offer of an owner that is not published. If it has taken over, it has fenced the previous
 * owner, which therefore becomes the former primary. So the record is like the offer of a published
 * primary, and is taken, or taken back, in the same way.
 */
final class UnpublishedOffer {
  private static final Set<RolePhase> PHASES =
      Set.of(RolePhase.PROMOTING, RolePhase.RETURNING, RolePhase.RELEASED);

  private UnpublishedOffer() {}

  /**
   * Whether the record shows an unfinished promotion or return of this node, or an offer that was
   * given back to it.
   */
  static boolean applies(OperationContext context, RoleView view) {
    return view.record()
        .filter(record -> record.isOwnedBy(context.cloud().metadata().instanceId()))
        .filter(record -> PHASES.contains(RolePhase.of(record)))
        .filter(RoleRecord::everPublished)
        .isPresent();
  }

  /** Refuses if the record has changed since the view. */
  static void write(OperationContext context, RoleView view, Handover offer) {
    RoleRecord next =
        view.record().orElseThrow().offeringUnpublished(offer, Nonces.fresh(context.random()));
    if (!RoleSteps.roleStore(context).swap(view, next).shows(next)) {
      throw new RefusedException("the role record has changed: another node may have taken over");
    }
  }
}
