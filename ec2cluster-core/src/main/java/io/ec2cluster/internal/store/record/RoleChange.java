package io.ec2cluster.internal.store.record;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When and how the owner of a role record became the primary. It is for people, and no rule depends
 * on it.
 *
 * @param at when the owner was first published in its epoch
 * @param by the operation that moved the role: {@value #INIT}, {@value #HANDOVER}, {@value
 *     #PROMOTE} or {@value #TAKEOVER}
 */
public record RoleChange(Instant at, String by) {
  /** The owner founded the cluster, or came back after the role was given up. */
  public static final String INIT = "init";

  /** The primary before handed its role over. */
  public static final String HANDOVER = "handover";

  /** The owner replaced a primary that was gone. */
  public static final String PROMOTE = "promote";

  /** The owner replaced a primary that was gone, by automatic failover. */
  public static final String TAKEOVER = "takeover";

  private static final String KEY = "owner-since";

  /**
   * {@code owner-since=7/2026-01-01T00:00:00Z/handover}: it counts in epoch 7 alone. Versions that
   * do not know the key keep it when the role moves on, where it says nothing.
   */
  private static final Pattern FORM = Pattern.compile("(\\d{1,18})/([^/]+)/([a-z-]{1,40})");

  /** The change that began an epoch; empty if an older version made it. */
  static Optional<RoleChange> in(Map<String, String> fields, long epoch) {
    return Optional.ofNullable(fields.get(KEY))
        .map(FORM::matcher)
        .filter(Matcher::matches)
        .filter(form -> Long.parseLong(form.group(1)) == epoch)
        .flatMap(form -> parse(form.group(2), form.group(3)));
  }

  private static Optional<RoleChange> parse(String at, String by) {
    try {
      return Optional.of(new RoleChange(Instant.parse(at), by));
    } catch (DateTimeParseException unknownForm) {
      return Optional.empty();
    }
  }

  /** The fields with this change in place of an earlier one. */
  Map<String, String> putInto(Map<String, String> fields, long epoch) {
    return ImmutableMap.<String, String>builder()
        .put(KEY, epoch + "/" + at + "/" + by)
        .putAll(Maps.filterKeys(fields, key -> !key.equals(KEY)))
        .buildOrThrow();
  }
}
