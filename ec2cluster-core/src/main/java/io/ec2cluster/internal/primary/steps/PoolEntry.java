package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.ReplicaPool;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Optional;

/**
 * Puts this replica into the pool. A former primary that is still closed gets a weight of 0: only a
 * member can take over, and Route 53 does not answer with that weight beside a higher one.
 */
public final class PoolEntry {
  private PoolEntry() {}

  /** Writes only what is not so already, and describes the result. */
  public static String join(OperationContext context, EngineNode node, String target)
      throws InterruptedException {
    String joined = "in the replica pool " + context.names().replica().orElseThrow();
    if (StrandedClients.isClosed(node)) {
      StrandedClients clients = StrandedClients.find(context, node).orElseThrow();
      Optional<RoleRecord> record = RoleSteps.readRecord(context);
      if (record.filter(clients::mayOpen).isEmpty()) {
        return standBy(context, target, record.filter(RolePhase::isPublished))
            ? joined + ", without readers until DNS has settled"
            : "out of the replica pool until DNS has settled";
      }
      clients.open();
    }
    RoleSteps.pool(context).join(context.cloud().metadata().instanceId(), target);
    return joined;
  }

  /** If no other member has a weight, the primary takes the readers. Returns whether one has. */
  private static boolean standBy(
      OperationContext context, String target, Optional<RoleRecord> published)
      throws InterruptedException {
    String self = context.cloud().metadata().instanceId();
    ReplicaPool pool = RoleSteps.pool(context);
    List<RecordSet> members = pool.members();
    if (members.stream().noneMatch(ReplicaPool.servesBeside(self))) {
      if (published.isEmpty() || context.settings().dns().weight() == 0) {
        return false;
      }
      pool.join(published.get().owner().instanceId(), published.get().owner().address());
    }
    if (!pool.weightless().isMember(members, self, target)) {
      pool.weightless().join(self, target);
    }
    return true;
  }
}
