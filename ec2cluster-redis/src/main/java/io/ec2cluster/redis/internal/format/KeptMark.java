package io.ec2cluster.redis.internal.format;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import java.time.Instant;
import java.util.Optional;

/**
 * A replica's word to its crashed primary: its data is kept aside, and is from this time. Other
 * nodes can ask only its server, so the mark is added to a setting that changes nothing but the
 * title of the process. It counts only for the run and the data for which it was set.
 */
public final class KeptMark {
  /** Known since Redis 6.2. */
  public static final String SETTING = "proc-title-template";

  private static final String BEGINNING = " ec2cluster-kept:";
  private static final int ID_LENGTH = 8;

  private KeptMark() {}

  /** The setting's value with the mark, in place of an earlier one. */
  public static String add(String title, ServerInfo replica, Instant dataTime) {
    int earlier = title.indexOf(BEGINNING);
    return (earlier < 0 ? title : title.substring(0, earlier))
        + prefix(replica)
        + dataTime.toEpochMilli();
  }

  /** The time of the data, if the setting's value has a mark for the replica as it is now. */
  public static Optional<Instant> find(String title, ServerInfo replica) {
    String prefix = prefix(replica);
    int at = title.indexOf(prefix);
    return at < 0 || replica.isLinked()
        ? Optional.empty()
        : Optional.ofNullable(Longs.tryParse(title.substring(at + prefix.length())))
            .map(Instant::ofEpochMilli);
  }

  private static String prefix(ServerInfo replica) {
    return "%s%s:%s:%s:"
        .formatted(
            BEGINNING,
            Ascii.truncate(replica.get("run_id"), ID_LENGTH, ""),
            Ascii.truncate(replica.replicationId(), ID_LENGTH, ""),
            replica.offset());
  }
}
