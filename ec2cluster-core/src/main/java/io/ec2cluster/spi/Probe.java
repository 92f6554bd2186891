package io.ec2cluster.spi;

import io.ec2cluster.role.Role;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What an engine reports about itself now.
 *
 * @param running whether it is running
 * @param role the role it runs in, if it says so
 * @param dataIdentity the identity of its data, if it says so
 * @param pid its process id, if known
 * @param lagBytes how many bytes a replica is behind its primary, if known
 * @param description for messages and {@code status}
 */
public record Probe(
    Running running,
    Optional<Role> role,
    Optional<String> dataIdentity,
    OptionalLong pid,
    OptionalLong lagBytes,
    String description) {
  /** Whether an engine is running. */
  public enum Running {
    /** It answers, even if only with a refusal. */
    YES,
    /** It is proven stopped: no process, or only what {@link EngineNode#stopWrites} has left. */
    NO,
    /** Neither is proven. */
    UNKNOWN
  }

  /**
   * The result of probing this node's server. A server that refuses is running and serves its
   * existing connections; no answer proves nothing. An engine that knows more returns its own
   * probe: {@link Running#NO} if no process is left, or {@link Running#UNKNOWN} if the server is
   * still starting or loading its data and refuses everyone until then.
   */
  public static Probe of(Reply<Probe> reply) {
    if (reply instanceof Reply.Refusal<Probe> refusal) {
      return of(Running.YES, refusal.why());
    }
    return reply instanceof Reply.Silence<Probe> silence
        ? of(Running.UNKNOWN, silence.why())
        : reply.answer().orElseThrow();
  }

  /** A probe that only says whether the engine is running. */
  public static Probe of(Running running, String description) {
    return of(running, Optional.empty(), description);
  }

  /** A probe that also reports the role, without which nobody takes over automatically. */
  public static Probe of(Running running, Optional<Role> role, String description) {
    return new Probe(
        running, role, Optional.empty(), OptionalLong.empty(), OptionalLong.empty(), description);
  }
}
