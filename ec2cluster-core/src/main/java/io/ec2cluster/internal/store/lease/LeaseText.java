package io.ec2cluster.internal.store.lease;

import io.ec2cluster.EnvironmentException;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of a lease record.
 *
 * @param holder the present or last holder
 * @param grant distinguishes grants of the same holder; {@code -} once it is released
 * @param token the number of the grant
 * @param length how long the lease lasts after its last heartbeat
 */
public record LeaseText(String holder, String grant, long token, Duration length) {
  private static final String NOBODY = "-";
  private static final Pattern FORM =
      Pattern.compile(
          "lease holder=([!-~]{1,200}) grant=([0-9a-f]{16}|-) token=(\\d{1,18}) length=(PT[0-9HMS.]+)");

  public boolean isFree() {
    return grant.equals(NOBODY);
  }

  public LeaseText givenBack() {
    return new LeaseText(holder, NOBODY, token, length);
  }

  public String text() {
    return "lease holder=%s grant=%s token=%d length=%s".formatted(holder, grant, token, length);
  }

  public static LeaseText of(String key, String value) {
    Matcher matcher = FORM.matcher(value);
    if (!matcher.matches()) {
      throw unreadable(key, value);
    }
    try {
      return new LeaseText(
          matcher.group(1),
          matcher.group(2),
          Long.parseLong(matcher.group(3)),
          Duration.parse(matcher.group(4)));
    } catch (DateTimeException wrong) {
      throw unreadable(key, value);
    }
  }

  private static EnvironmentException unreadable(String key, String value) {
    return new EnvironmentException(
        ("the record %s is no lease that this version can read: '%s'; expected 'lease holder=… "
                + "grant=… token=… length=PT…'. See who writes it")
            .formatted(key, value));
  }
}
