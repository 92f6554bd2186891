package io.ec2cluster.internal.commands.lease;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.state.StartPermit;
import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Makes the boot guard's check in this process, so that a unit's start needs no second JVM. */
public final class BootGuardPrecheck {
  /**
   * A start that comes later than this after the check, or after the write lease, is checked again.
   */
  private static final Duration VALID = Duration.ofSeconds(5);

  private BootGuardPrecheck() {}

  /**
   * Permits one start if the check passes. Otherwise the guard decides, and logs its reason.
   *
   * @param engine empty if the server is not started by its unit
   */
  public static StartPermit.Given permit(OperationContext context, Optional<RoleEngine> engine)
      throws InterruptedException {
    try {
      if (engine.isPresent()) {
        long now = new BootClock().nanos();
        Duration lease = WriteLeaseFile.of(context).open().left(now).orElse(VALID);
        if (LeaseQueries.check(context, engine.get(), true).exitCode() == 0) {
          return StartPermit.CHECKED.giveUntil(
              context, engine.get().id(), Comparators.min(VALID, lease).plusNanos(now));
        }
      }
    } catch (EnvironmentException | UsageException unchecked) {
      LoggerFactory.getLogger(BootGuardPrecheck.class).debug("left to the boot guard", unchecked);
    }
    return () -> {};
  }
}
