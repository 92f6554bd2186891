package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.EnvironmentException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * The time since the machine was booted, including any time that it was suspended (proc(5), {@code
 * /proc/uptime}). The clock of {@link System#nanoTime} stands still meanwhile.
 */
public final class BootClock implements MachineClock {
  private static final String UPTIME = "/proc/uptime";
  private static final int LONGEST = 64;
  private static final long TICK = 10_000_000;

  @Override
  public long nanos() {
    return ticks() * TICK;
  }

  /** The hundredths of a second in which the kernel reports the time. */
  private static long ticks() {
    try (InputStream in = new FileInputStream(UPTIME)) {
      String text = new String(in.readNBytes(LONGEST), StandardCharsets.US_ASCII);
      return Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", ""));
    } catch (IOException | RuntimeException unusable) {
      throw new EnvironmentException(
          "cannot read how long this machine has run from %s, which automatic failover needs: %s. Expected Linux"
              .formatted(UPTIME, unusable),
          unusable);
    }
  }

  /** A reading in hundredths of a second, as a shell can compare it with {@code /proc/uptime}. */
  static long inTicks(long nanos) {
    return Math.floorDiv(nanos, TICK);
  }

  static long fromTicks(long ticks) {
    return ticks * TICK;
  }
}
