package io.ec2cluster.spi;

import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.Optional;

/**
 * What an engine, on this node or another member, reports about itself and its data.
 *
 * @param answer whether it answered
 * @param role the role it runs in, if it says so
 * @param dataIdentity the identity of its data, if it says so
 * @param position how far its data goes, if it says so
 * @param delay the age of the newest change that it has applied, if known
 * @param unfit why it must not be promoted, for example because its replay is paused; empty if it
 *     may be
 * @param description for messages and {@code status}
 * @param problem what stops a running server from working, and how to fix it, as {@code status}
 *     shows it; empty if there is no problem
 * @param backlog how much before its position a replica has yet to apply, in the position's unit. A
 *     promotion waits for that
 */
public record Standing(
    Answer answer,
    Optional<Role> role,
    Optional<String> dataIdentity,
    Optional<Position> position,
    Optional<Duration> delay,
    Optional<String> unfit,
    String description,
    Optional<String> problem,
    long backlog) {
  /** A standing of a server that has applied all that it has. */
  public Standing(
      Answer answer,
      Optional<Role> role,
      Optional<String> dataIdentity,
      Optional<Position> position,
      Optional<Duration> delay,
      Optional<String> unfit,
      String description,
      Optional<String> problem) {
    this(answer, role, dataIdentity, position, delay, unfit, description, problem, 0);
  }

  /** A standing without a problem. */
  public Standing(
      Answer answer,
      Optional<Role> role,
      Optional<String> dataIdentity,
      Optional<Position> position,
      Optional<Duration> delay,
      Optional<String> unfit,
      String description) {
    this(answer, role, dataIdentity, position, delay, unfit, description, Optional.empty());
  }

  /** Whether an engine answered. */
  public enum Answer {
    /** It answered. */
    YES,
    /** There was no answer in time, or nothing listens on the port. */
    NO,
    /**
     * It runs but refused to answer, for example because of a wrong password or too many
     * connections.
     */
    DENIED,
    /** The engine has no way to be asked. */
    UNTOLD
  }

  /**
   * Converts a reply. An engine that refuses is alive, and may have more data than those that
   * answered.
   */
  public static Standing of(Reply<Standing> reply) {
    if (reply instanceof Reply.Refusal<Standing> refusal) {
      return denied(refusal.why());
    }
    return reply instanceof Reply.Silence<Standing> silence
        ? silent(silence.why())
        : reply.answer().orElseThrow();
  }

  /** An engine that did not answer. */
  public static Standing silent(String why) {
    return of(Answer.NO, why);
  }

  /** An engine that runs but refused to answer. */
  public static Standing denied(String why) {
    return of(Answer.DENIED, why);
  }

  /** An engine that cannot be asked. */
  public static Standing untold(String why) {
    return of(Answer.UNTOLD, why);
  }

  private static Standing of(Answer answer, String why) {
    return new Standing(
        answer,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        why);
  }

  /** How far it has applied its data, if it says so. */
  public Optional<Position> applied() {
    return position.map(
        at -> new Position(at.timeline(), at.offset() - backlog, at.text(), at.inBytes()));
  }

  /** Whether it answered and runs as the primary. */
  public boolean isPrimary() {
    return answer == Answer.YES && role.equals(Optional.of(Role.PRIMARY));
  }
}
