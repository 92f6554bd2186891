package io.ec2cluster.internal.role.steps;

import io.ec2cluster.internal.authority.RoleStorage;
import io.ec2cluster.internal.failover.AgentClient;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps a former primary from starting because an outdated table still names it. */
public final class OutdatedItem {
  private OutdatedItem() {}

  /** For a primary that is about to start. */
  public static void refuse(OperationContext context, EngineNode node) {
    RoleStorage.of(context).requireCurrentItem(() -> otherPrimary(context, node));
  }

  /** Empty if the table does not name this node anyway. */
  private static Optional<String> otherPrimary(OperationContext context, EngineNode node) {
    String self = context.cloud().metadata().instanceId();
    if (RoleSteps.lease(context)
        .view()
        .record()
        .filter(record -> record.isOwnedBy(self))
        .isEmpty()) {
      return Optional.empty();
    }
    Map<Member, Standing> standings =
        new MemberProbe(node, List.of()).all(PoolMembers.read(context, node).others());
    return standings.entrySet().stream()
        .filter(
            other ->
                other.getValue().answer() == Standing.Answer.UNTOLD
                    ? AgentClient.of(context, Optional.empty(), other.getKey()).servesWriters()
                    : other.getValue().isPrimary())
        .map(other -> other.getKey().instanceId())
        .findFirst();
  }
}
