package io.ec2cluster.internal.store.record;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Longs;
import io.ec2cluster.role.OwnerLiveness;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The role record, which says which node is the primary. There is one per cluster, at {@code
 * _ec2cluster.<primary name>}, and only one node can win it. It is never deleted, only rewritten,
 * and its epoch only grows. Immutable.
 *
 * @param cluster the cluster's name
 * @param account the AWS account, if there is one
 * @param region the region, if there is one
 * @param owner the node that holds the role; in {@link RoleState#FREE} the node that held it last
 * @param epoch counts the changes of owner, from 1
 * @param nonce a fresh random text in every write, by which a writer recognises its own write
 * @param state how far the owner has got
 * @param everPublished whether the cluster ever had a published primary; if so, no node founds it
 *     again
 * @param dataIdentity the identity of the data (the Postgres system identifier), once known
 * @param claimedAt when the owner claimed the role (UTC, seconds)
 * @param publishedAt when the owner last published
 * @param handover the offer, in {@link RoleState#HANDOVER}
 * @param previous the previous owner, while a promotion is in progress
 * @param forced whether the record was released by force, without proof that the owner has stopped;
 *     kept in {@link RoleState#FREE} and while such a record is being taken over
 * @param former the published primary before the present owner, if known; {@code status} asks it
 *     too, because it may have come back without being in any pool
 * @param invitation the published owner's invitation to take over its role; the owner is still
 *     running
 * @param others further fields by key: {@link #lastChange}, {@link #highestTimeline}, and what
 *     another version of ec2cluster has written, which is kept unchanged
 * @param token the fencing token of automatic failover, while it is armed: only the owner of a
 *     later grant of the heartbeat lease may take the record without proof of death. It belongs to
 *     one write, and every other write but that of an invitation ends it
 */
public record RoleRecord(
    String cluster,
    Optional<String> account,
    Optional<String> region,
    Owner owner,
    long epoch,
    String nonce,
    RoleState state,
    boolean everPublished,
    Optional<String> dataIdentity,
    Instant claimedAt,
    Optional<Instant> publishedAt,
    Optional<Handover> handover,
    Optional<Previous> previous,
    boolean forced,
    Optional<Owner> former,
    Optional<Invitation> invitation,
    Map<String, String> others,
    OptionalLong token)
    implements OwnerLiveness.Claim {
  /** The key of {@link #restoreEpoch} in {@link #others}. */
  static final String RESTORED = "restored";

  /** The key in {@link #others} of the epoch of the last {@code restore --discard}. */
  static final String DISCARDED = "discarded";

  /** Validates the texts and the epoch, and checks that the components are consistent. */
  public RoleRecord {
    others = ImmutableMap.copyOf(others);
    RoleRecordChecks.check("cluster", cluster);
    account.ifPresent(text -> RoleRecordChecks.check("account", text));
    region.ifPresent(text -> RoleRecordChecks.check("region", text));
    dataIdentity.ifPresent(text -> RoleRecordChecks.check("data identity", text));
    RoleRecordChecks.check("nonce", nonce);
    if (epoch < 1) {
      throw new IllegalArgumentException(epoch + " is not an epoch: expected 1 or more");
    }
    if ((state == RoleState.HANDOVER) != handover.isPresent()) {
      throw new IllegalArgumentException("state " + state.label() + " with handover " + handover);
    }
    if ((state == RoleState.PUBLISHED || state == RoleState.HANDOVER) && !everPublished) {
      throw new IllegalArgumentException("state " + state.label() + " though never published");
    }
  }

  /** Whether a text, such as an instance id or a host name, can be stored in a record. */
  public static boolean canHold(String text) {
    return RoleRecordChecks.isFit(text);
  }

  @Override
  public String ownerId() {
    return owner.instanceId();
  }

  /** Whether this record allows an instance to run its engine as primary. */
  public boolean entitles(String instanceId) {
    return isOwnedBy(instanceId) && (state == RoleState.CLAIMED || state == RoleState.PUBLISHED);
  }

  /**
   * Whether an instance that starts as the primary returns to its former role: the record still
   * names it as the owner of a published cluster.
   */
  public boolean isReturnOf(String instanceId) {
    return isOwnedBy(instanceId) && everPublished && previous.isEmpty();
  }

  /** Whether a reading shows this very write. */
  public boolean isStoredAs(Optional<RoleRecord> stored) {
    return stored.isPresent() && stored.get().nonce.equals(nonce);
  }

  /** Whether an instance is the owner, whatever the state. */
  public boolean isOwnedBy(String instanceId) {
    return owner.instanceId().equals(instanceId);
  }

  /** Whether the owner has stopped and offers its role to an instance. */
  public boolean isOfferedTo(String instanceId) {
    return handover.isPresent() && handover.get().candidate().equals(instanceId);
  }

  /** Whether an instance was the published owner before the present one. */
  public boolean isFormer(String instanceId) {
    return former.isPresent() && former.get().instanceId().equals(instanceId);
  }

  /**
   * The epoch in which the last restore began; 0 if there was none. Older data never gets the role.
   */
  public long restoreEpoch() {
    return Optional.ofNullable(others.get(RESTORED)).map(Longs::tryParse).orElse(0L);
  }

  /** Whether nodes delete their data from before the last restore, instead of keeping it aside. */
  public boolean restoreDiscards() {
    return Long.toString(restoreEpoch()).equals(others.get(DISCARDED));
  }

  /**
   * The highest timeline that a primary may be on, up to this epoch. The write that takes the role
   * for a promotion raises it, and so reserves it for the new owner. Empty if none was ever
   * reserved.
   */
  public OptionalLong highestTimeline() {
    return TimelineReservation.in(others).stream()
        .mapToLong(last -> last.highestIn(epoch))
        .findAny();
  }

  /** When and how the owner became the primary; empty if an older version made it the primary. */
  public Optional<RoleChange> lastChange() {
    return RoleChange.in(others, epoch);
  }

  /**
   * The same record in a write of its own, which ends every attempt to take what stood there.
   *
   * @param newNonce a fresh text
   * @param newToken the fencing token that it bears; without one nobody can take it over by
   *     automatic failover
   */
  public RoleRecord rewritten(String newNonce, OptionalLong newToken) {
    return change().nonce(newNonce).forced(forced).token(newToken).build();
  }

  /** The record after its owner has offered the role. */
  public RoleRecord offering(Handover offer, String newNonce) {
    return change().offering(offer).nonce(newNonce).build();
  }

  /**
   * The record after an owner that was never published has offered the role. The previous owner
   * becomes the former primary.
   */
  public RoleRecord offeringUnpublished(Handover offer, String newNonce) {
    Optional<Owner> before =
        previous.isEmpty()
            ? former
            : previous.map(Previous::owner).filter(old -> !isOwnedBy(old.instanceId()));
    return change()
        .previous(Optional.empty())
        .former(before)
        .offering(offer)
        .nonce(newNonce)
        .build();
  }

  /** The record after its owner has taken its offer back under a new grant. */
  public RoleRecord takenBack(Instant now, String newNonce, long newToken) {
    return change()
        .published(now.truncatedTo(ChronoUnit.SECONDS))
        .nonce(newNonce)
        .token(OptionalLong.of(newToken))
        .build();
  }

  /** A copy with another owner; used to ask whether a previous owner is alive. */
  public RoleRecord asHeldBy(Owner other) {
    return change().owner(other).build();
  }

  /**
   * The record after a claim is given back. If the cluster was never published, the record becomes
   * free. If the role was being taken over, the previous owner gets it back with the next epoch. An
   * offer is not restored: its owner has stopped, so the record becomes free for that owner.
   */
  public RoleRecord givenBack(String newNonce) {
    RoleRecordBuilder back = change().nonce(newNonce).previous(Optional.empty());
    if (previous.isEmpty() || !everPublished) {
      return back.state(RoleState.FREE).forced(forced).build();
    }
    RoleState before =
        previous.get().state() == RoleState.HANDOVER ? RoleState.FREE : previous.get().state();
    return back.owner(previous.get().owner())
        .nextEpoch()
        .state(before)
        .forced(before == RoleState.FREE && forced)
        .build();
  }

  /** Starts a changed copy. */
  public RoleRecordBuilder change() {
    return new RoleRecordBuilder(this);
  }
}
