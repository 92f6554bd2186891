package io.ec2cluster.internal.primary.election;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.List;
import java.util.Optional;

/** What the role record allows for a promotion of this node. */
public sealed interface PromotionVerdict {
  /** The reason, for people. */
  String reason();

  /**
   * This node may take the record once every doubt is removed.
   *
   * @param next the record to write
   * @param resumed whether it continues this node's own claim from an earlier run
   * @param doubts records whose owners may still write, as far as the role record shows. Each owner
   *     must be proven stopped or dead, be fenced, or be overridden by force. Empty if the role
   *     record itself is proof
   * @param atLeast the final position of a handover, as {@link
   *     io.ec2cluster.spi.Position#recorded()} writes it; this node must have reached it
   */
  record Allowed(
      RoleRecord next,
      boolean resumed,
      List<RoleRecord> doubts,
      Optional<String> atLeast,
      String reason)
      implements PromotionVerdict {
    /** Copies the doubts. */
    public Allowed {
      doubts = List.copyOf(doubts);
    }
  }

  /** This node is the published primary. */
  record AlreadyPrimary(RoleRecord record, String reason) implements PromotionVerdict {}

  /** A safety rule forbids it, and no option overrides it. */
  record Refuse(String reason) implements PromotionVerdict {}
}
