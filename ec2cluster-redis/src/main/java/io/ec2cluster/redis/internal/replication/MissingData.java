package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.role.Role;
import java.util.Optional;

/** Signs that a replica lacks data, although its offset does not show that. */
final class MissingData {
  private MissingData() {}

  /** The sign and its remedy; empty if there is none. */
  static Optional<String> of(ServerInfo info) {
    if (info.role() == Role.PRIMARY) {
      return Optional.empty();
    }
    // A full copy deletes the old keys before it loads the new ones, which may fail.
    if (!info.knowsPosition() && info.keys() == 0) {
      return Optional.of("has no data, because no copy from the primary has succeeded yet");
    }
    // A replica skips a write that fails, and counts its bytes (networking.c, afterErrorReply).
    long skipped = info.number("unexpected_error_replies");
    return skipped > 0
        ? Optional.of(
            "could not apply %d of its primary's writes, as its log shows: give it the primary's version and modules, and a fresh copy of the data"
                .formatted(skipped))
        : Optional.empty();
  }
}
