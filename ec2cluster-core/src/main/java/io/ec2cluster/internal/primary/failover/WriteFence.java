package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * The only class that turns fencing off. The {@link Watchdog} kills a server whose write lease has
 * ended, whatever its role, and keeps it down. The instance methods need the node's lock.
 */
public final class WriteFence {
  /** Why a server can no longer be a second primary, and so needs no write lease. */
  public enum Reason {
    /** The server is a replica, or is starting as one, and no request to promote it is open. */
    REPLICA,
    /**
     * The server has stopped its writes for a handover, and starts again only after a new claim.
     */
    HANDED_OVER,
    /** Failover is no longer automatic, and the role record is disarmed. */
    DISARMED
  }

  private final OperationContext context;

  public WriteFence(OperationContext context) {
    this.context = context;
  }

  /** Stops enforcing the write lease, until this node next writes the role record for failover. */
  public static void lift(WriteLeaseFile writeLease, Reason reason) {
    LoggerFactory.getLogger(WriteFence.class).debug("fencing is turned off: {}", reason);
    writeLease.retire();
  }

  /**
   * Called before the engine is started as the primary or promoted. Once its write lease is over,
   * that takes a role record which names this node and which nobody can take over.
   *
   * @param record reads the role record
   * @throws RefusedException if another node may have the role
   */
  public void liftForPrimary(Supplier<Optional<RoleRecord>> record) {
    WriteLeaseFile writeLease = WriteLeaseFile.of(context);
    if (!hasEnded(writeLease)) {
      return;
    }
    String self = context.cloud().metadata().instanceId();
    Optional<RoleRecord> now = record.get();
    boolean disarmed = now.isPresent() && now.get().entitles(self) && !RolePhase.isArmed(now.get());
    // This node's agent may have begun a new write lease meanwhile.
    if (!hasEnded(writeLease)) {
      return;
    }
    if (!disarmed) {
      throw new RefusedException(
          "the write lease of this node is over, and another node may be the primary by now, so this server must not accept writes. Run 'ec2cluster init', which starts it as primary or replica, whichever is right");
    }
    new Watchdog(writeLease, List.of()).end();
  }

  /**
   * Ends the watchdog of a server that is proven stopped, because a repair of the data may run the
   * server's program.
   */
  public void liftForRepair() {
    WriteLeaseFile writeLease = WriteLeaseFile.of(context);
    if (writeLease.isEnforced()) {
      new Watchdog(writeLease, List.of()).end();
    }
  }

  /** Reads the clock only if a write lease is enforced, because the clock needs Linux. */
  private static boolean hasEnded(WriteLeaseFile writeLease) {
    return writeLease.isEnforced() && !writeLease.lasts(new BootClock().nanos());
  }
}
