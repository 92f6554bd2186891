package io.ec2cluster.redis.internal.server;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.role.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Signs that a replica lacks data, although its offset does not show that. A replica skips a write
 * that fails, and still counts its bytes (networking.c, afterErrorReply). It forgets the failure at
 * a restart, so a mark beside the data remembers it.
 */
public final class MissingData {
  private static final String SKIPPED =
      "has skipped %s of its primary's writes, as its log shows: give it the primary's version and modules, then run 'ec2cluster rejoin --reclone' there";

  private final Server server;
  private final Path mark;

  public MissingData(Server server) {
    this.server = server;
    this.mark = server.layout().directory().resolve("ec2cluster-skipped-writes");
  }

  /** The sign in the report of any server, with its remedy; empty if there is none. */
  public static Optional<String> of(ServerInfo info) {
    // A full copy deletes the old keys before it loads the new ones, which may fail.
    if (info.role() == Role.REPLICA && !info.knowsPosition() && info.keys() == 0) {
      return Optional.of("has no data, because no copy from the primary has succeeded yet");
    }
    return skipped(info);
  }

  private static Optional<String> skipped(ServerInfo info) {
    long count = info.role() == Role.REPLICA ? info.number("unexpected_error_replies") : 0;
    return count > 0 ? Optional.of(SKIPPED.formatted(count)) : Optional.empty();
  }

  /** The same for this node's server, including its earlier runs. */
  public Optional<String> own(ServerInfo info) {
    return info.role() == Role.REPLICA ? of(info).or(this::remembered) : Optional.empty();
  }

  /** What the mark says, whether the server runs or not. */
  public Optional<String> remembered() {
    return Files.exists(mark) ? Optional.of(SKIPPED.formatted("some")) : Optional.empty();
  }

  /**
   * Keeps the mark up to date. A primary's data is complete by definition.
   *
   * @throws EnvironmentException if the mark cannot be written
   */
  public void remember(ServerInfo info) {
    if (!Files.exists(mark)) {
      skipped(info).ifPresent(sign -> server.files().write(mark, "This replica " + sign + ".\n"));
    } else if (info.role() == Role.PRIMARY) {
      server.deleteState(mark);
    }
  }

  /** A server that starts without data gets a fresh copy. */
  void beforeStart() {
    if (Files.exists(mark) && server.persistence().isEmpty()) {
      server.deleteState(mark);
    }
  }
}
