package io.ec2cluster.internal.primary.pool;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.ReplicaPool;
import io.ec2cluster.spi.OperationContext;
import java.util.List;

/**
 * Puts the primary into the pool, and gives the last replicas a weight of 0. They stay members,
 * because synchronous commits wait for members, and a crashed primary asks them for newer data.
 * Route 53 does not answer with a weight of 0 beside a higher one. The pool checks undo both
 * changes once a replica is fit.
 */
public record PrimaryInPool(OperationContext context) {
  /**
   * Writes only what is not so already.
   *
   * @param members the pool as it was read
   * @param last those of them that are to get no readers
   */
  public void serve(String primary, String target, List<RecordSet> members, List<RecordSet> last)
      throws InterruptedException {
    ReplicaPool pool = RoleSteps.pool(context);
    if (!pool.isMember(members, primary, target)) {
      pool.join(primary, target);
    }
    pool.idle(last);
  }
}
