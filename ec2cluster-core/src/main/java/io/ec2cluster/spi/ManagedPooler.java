package io.ec2cluster.spi;

import io.ec2cluster.doctor.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A pooler that ec2cluster itself runs on every member. While the settings turn it on, it is also
 * among the node's {@link EngineNode#poolers}, which are paused and repointed. Not thread-safe.
 */
public interface ManagedPooler extends AutoCloseable {
  /**
   * Starts, reconfigures or stops this node's pooler, as the settings and the primary say. The
   * agent calls this every second. The pooler has to outlive the agent.
   *
   * @param primary this cluster's own, which may be dead; empty if there is none
   */
  void maintain(Optional<Member> primary) throws InterruptedException;

  /**
   * Lets this node's clients finish, and stops its pooler. It stays stopped if the server is.
   *
   * @param spreading for how long after a change of primary a name may still lead clients here
   * @param deadline for their transactions
   */
  List<Step> drain(Duration spreading, Duration deadline);

  /**
   * For {@code status}: what is wrong with a member's pooler. It is called for all members at once.
   *
   * @param primary where it has to lead; empty if that is not known
   */
  List<Finding> findings(Member member, Optional<Member> primary) throws InterruptedException;

  /** Closes the connections of {@link #maintain}. The pooler goes on. */
  @Override
  void close();
}
