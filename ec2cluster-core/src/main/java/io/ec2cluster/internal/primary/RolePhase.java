package io.ec2cluster.internal.primary;

import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Where a change of the primary stands. The phase is derived from the role record, and never
 * stored.
 *
 * <p>A cluster has one role record, which names one node: its <i>owner</i>. Only the owner may run
 * a writable server. Every write of the record is conditional, so only one of two rivals succeeds.
 * To <i>claim</i> is to write oneself in as the owner. To <i>publish</i> is to point the primary's
 * DNS name at the owner, in one write with the record. A server's <i>position</i> says how far its
 * data goes in the replication log.
 *
 * <p>With automatic failover, each node runs a daemon, its <i>agent</i>. The owner's agent sends
 * heartbeats, by renewing the <i>heartbeat lease</i> in the coordination table (DynamoDB). Each
 * heartbeat names the <i>candidates</i>, which are the nodes that may take over if the heartbeats
 * stop, and extends the owner's <i>write lease</i>. A watchdog kills the owner's server when the
 * write lease ends, which is before any candidate may take over. An owner whose server has stopped
 * can <i>resign</i>, so that the candidates need not wait. Every takeover, here and below, happens
 * only while the record {@link #isArmed}.
 *
 * <p>{@code PrimaryAdmission} says when a node may become the primary, and {@code Promotion} has
 * the steps.
 */
public enum RolePhase {
  /**
   * The owner is starting the cluster's first primary. Next: {@link #SERVING}, or {@link #RELEASED}
   * if the start fails. If the owner dies, its next {@code init} continues. Another node may found
   * the cluster instead only once the owner's instance is terminated.
   */
  FOUNDING,

  /**
   * The owner is the published primary. If the owner dies, a candidate takes over, or a person runs
   * {@code promote} on a replica: {@link #PROMOTING}. Until then the owner may start again. If a
   * crash has left its files behind a replica's data, its agent offers the role: {@link #OFFERED}.
   */
  SERVING,

  /**
   * A handover has begun: the owner has invited a replica, and stops its server once the replica
   * has accepted. Next: {@link #OFFERED}. The owner's death is treated as in {@link #SERVING}. If
   * only the command dies, the owner's agent withdraws the invitation and starts a stopped server.
   */
  INVITING,

  /**
   * The owner's server is down, and the record holds the chosen replica and the position that it
   * has to reach: the final one after a clean stop, or the least that is acceptable after a crash.
   * Next: {@link #PROMOTING}, which no longer needs the owner. If the chosen replica dies, another
   * candidate takes over, or the owner takes the offer back: {@link #SERVING} if its agent can keep
   * the record armed, else {@link #RETURNING}.
   */
  OFFERED,

  /**
   * A replica has claimed the role, and the record also names the previous owner. Next: {@link
   * #SERVING}. If the new owner dies, another candidate takes over, or the new owner resumes when
   * it is back. A claim whose server was never promoted can be given back. The previous owner then
   * has its former phase again, or {@link #RELEASED} in place of an offer. A new owner whose server
   * has crashed with older files offers the role on: {@link #OFFERED}.
   */
  PROMOTING,

  /**
   * The last primary is starting again, after it has taken back an offer or a released role. Next:
   * {@link #SERVING}. This phase is never armed: if the owner dies, it continues when it is back,
   * or a person runs {@code promote} on a replica. An owner whose server has crashed with older
   * files offers the role: {@link #OFFERED}.
   */
  RETURNING,

  /**
   * No node has the role, and the record names the last owner. That node may return ({@link
   * #RETURNING}), or a replica may be promoted ({@link #PROMOTING}). After an offer was given back
   * to a crashed owner, its agent may offer the role again: {@link #OFFERED}.
   */
  RELEASED;

  public static RolePhase of(RoleRecord record) {
    return switch (record.state()) {
      case FREE -> RELEASED;
      case HANDOVER -> OFFERED;
      case PUBLISHED -> record.invitation().isPresent() ? INVITING : SERVING;
      case CLAIMED -> {
        if (record.previous().isPresent()) {
          yield PROMOTING;
        }
        yield record.everPublished() ? RETURNING : FOUNDING;
      }
    };
  }

  /** Whether the record is in this phase. */
  public boolean matches(RoleRecord record) {
    return of(record) == this;
  }

  /**
   * What to do, if a restore has shut out the old data and its primary has not started yet. A
   * change of version does the same, but names its data.
   */
  public static Optional<String> unfinishedRestore(RoleRecord record) {
    return RELEASED.matches(record)
            && record.epoch() == record.restoreEpoch()
            && record.dataIdentity().isEmpty()
        ? Optional.of(
            "%s has begun a restore: if it has ended early, run the same 'ec2cluster restore' there again, or on another node if that one is lost"
                .formatted(record.owner().instanceId()))
        : Optional.empty();
  }

  /** Whether clients are sent to the owner: {@link #SERVING} or {@link #INVITING}. */
  public static boolean isPublished(RoleRecord record) {
    return record.state() == RoleState.PUBLISHED;
  }

  /** Whether this node is the published primary. */
  public static boolean isPublishedAs(RoleRecord record, String self) {
    return isPublished(record) && record.isOwnedBy(self);
  }

  /** Whether another node is. */
  public static boolean isPublishedBeside(RoleRecord record, String self) {
    return isPublished(record) && !record.isOwnedBy(self);
  }

  /**
   * Whether the owner has yet to publish: {@link #FOUNDING}, {@link #PROMOTING} or {@link
   * #RETURNING}.
   */
  public static boolean isClaimed(RoleRecord record) {
    return record.state() == RoleState.CLAIMED;
  }

  /**
   * Whether a node has offered its role with failover armed, and no other server has been promoted
   * since: the offer stands, or a candidate has given it back.
   */
  public static boolean isOpenOffer(RoleRecord record, String node) {
    return record.isOwnedBy(node)
        && isArmed(record)
        && (OFFERED.matches(record) || RELEASED.matches(record));
  }

  /** Whether the previous owner of an unfinished promotion has offered its role. */
  public static boolean followsOffer(RoleRecord record) {
    return record.previous().filter(old -> old.state() == RoleState.HANDOVER).isPresent();
  }

  /**
   * Whether a node has claimed an offered role in the epoch right after the offer. In a later epoch
   * it has displaced another claimant, and the offer does not prove that one stopped.
   */
  public static boolean isBeingTaken(RoleRecord record, String node) {
    return record.isOwnedBy(node)
        && PROMOTING.matches(record)
        && followsOffer(record)
        && record.previous().orElseThrow().epoch() + 1 == record.epoch();
  }

  /**
   * Whether a candidate may take over when the heartbeats stop. The agent of a published primary
   * arms the record by writing the token of its heartbeat lease into the record. Invitations and
   * their end, takeovers, publications, a claim that an agent resumes or gives back, most offers,
   * and an offer that the agent takes back keep the record armed. Every other write, such as that
   * of {@code init} or {@code promote}, disarms the record. Until the agent arms it again, only a
   * person can replace the owner.
   */
  public static boolean isArmed(RoleRecord record) {
    return record.token().isPresent();
  }

  /**
   * Whether the record was armed with this token. Each taking of the heartbeat lease is a
   * <i>grant</i>, and gets the next number as its token.
   */
  public static boolean isArmedBy(RoleRecord record, long token) {
    return record.token().equals(OptionalLong.of(token));
  }
}
