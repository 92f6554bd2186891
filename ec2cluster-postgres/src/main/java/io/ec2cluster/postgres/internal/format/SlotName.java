package io.ec2cluster.postgres.internal.format;

import com.google.common.base.Ascii;
import io.ec2cluster.internal.os.text.Sha256;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The replication slot of an instance. Slot names have at most 63 lower-case letters, digits and
 * underscores (documentation, "Querying and Manipulating Replication Slots"). An EC2 instance id
 * stays readable: {@code i-0abc} becomes {@code i_0abc}. Other ids get a check sum, so that two ids
 * never share a slot.
 */
public final class SlotName {
  private static final Pattern PLAIN = Pattern.compile("[a-z0-9-]{1,60}");

  private static final Pattern VALID = Pattern.compile("[a-z0-9_]{1,63}");

  /** What {@link #of} makes of an EC2 instance id. */
  private static final Pattern OF_INSTANCE = Pattern.compile("i_([a-z0-9]+)");

  /**
   * From this version on a slot can lose the log that it keeps ({@code max_slot_wal_keep_size},
   * release notes). {@code wal_status} then says so, whatever the reason.
   */
  public static final int MAY_BE_LOST = 13;

  /** Begins the names of a migration's objects, and is that of the schema with its record. */
  public static final String OF_MIGRATION = "ec2cluster_migration";

  /** Matches a migration's logical slot, which has its id and the database's number. */
  public static final String MIGRATION_PATTERN = "^" + OF_MIGRATION + "_[0-9a-f]{8}_[0-9]+$";

  private SlotName() {}

  /**
   * The instance that a slot belongs to, if its id has EC2's form and no other id could have this
   * slot.
   */
  public static Optional<String> instanceOf(String slot) {
    Matcher matcher = OF_INSTANCE.matcher(slot);
    return matcher.matches() ? Optional.of("i-" + matcher.group(1)) : Optional.empty();
  }

  /** Whether a text is valid as a slot's name in a replication command. */
  public static boolean isValid(String name) {
    return VALID.matcher(name).matches();
  }

  public static String of(String instanceId) {
    String name = Ascii.toLowerCase(instanceId).replaceAll("[^a-z0-9]", "_");
    if (PLAIN.matcher(instanceId).matches()) {
      return name;
    }
    String sum = Sha256.of(instanceId);
    return name.substring(0, Math.min(name.length(), 50)) + "_" + sum.substring(0, 8);
  }
}
