package io.ec2cluster.internal.store.record;

import com.google.common.collect.ImmutableMap;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Builds a changed copy of a role record. Only the store and the election may use it. */
public final class RoleRecordBuilder {
  private final RoleRecord base;
  private Owner owner;
  private long epoch;
  private String nonce;
  private RoleState state;
  private boolean everPublished;
  private Optional<String> dataIdentity;
  private Instant claimedAt;
  private Optional<Instant> publishedAt;
  private Optional<Handover> handover;
  private Optional<Previous> previous;
  private boolean forced;
  private Optional<Owner> former;
  private Map<String, String> others;

  /** Every write ends the invitation, accepted or not, unless it is set again. */
  private Optional<Invitation> invitation = Optional.empty();

  /** Never copied: whoever changes the record for another reason stops a takeover under way. */
  private OptionalLong token = OptionalLong.empty();

  RoleRecordBuilder(RoleRecord base) {
    this.base = base;
    owner = base.owner();
    epoch = base.epoch();
    nonce = base.nonce();
    state = base.state();
    everPublished = base.everPublished();
    dataIdentity = base.dataIdentity();
    claimedAt = base.claimedAt();
    publishedAt = base.publishedAt();
    handover = base.handover();
    previous = base.previous();
    former = base.former();
    others = base.others();
  }

  public RoleRecordBuilder owner(Owner newOwner) {
    owner = newOwner;
    return this;
  }

  public RoleRecordBuilder nextEpoch() {
    epoch = base.epoch() + 1;
    return timeline(base.highestTimeline());
  }

  /** Notes the highest timeline up to the epoch, which has to be set before. */
  public RoleRecordBuilder timeline(OptionalLong highest) {
    highest.ifPresent(value -> others = new TimelineReservation(epoch, value).putInto(others));
    return this;
  }

  public RoleRecordBuilder epoch(long value) {
    epoch = value;
    return this;
  }

  /** Marks the epoch as that of a restore, which begins a timeline too. */
  public RoleRecordBuilder restored(boolean discards) {
    timeline(base.highestTimeline().stream().map(highest -> highest + 1).findAny());
    others =
        ImmutableMap.<String, String>builder()
            .putAll(others)
            .put(RoleRecord.RESTORED, Long.toString(epoch))
            .putAll(discards ? Map.of(RoleRecord.DISCARDED, Long.toString(epoch)) : Map.of())
            .buildKeepingLast();
    return this;
  }

  /** Replaces the further fields, so it comes before the calls that change one of them. */
  public RoleRecordBuilder others(Map<String, String> fields) {
    others = fields;
    return this;
  }

  public RoleRecordBuilder nonce(String newNonce) {
    nonce = newNonce;
    return this;
  }

  public RoleRecordBuilder state(RoleState newState) {
    state = newState;
    return this;
  }

  public RoleRecordBuilder published(Instant at) {
    boolean again = base.state() == RoleState.PUBLISHED && epoch == base.epoch();
    if (!again && RoleChange.in(others, epoch).isEmpty()) {
      others = new RoleChange(at, movedBy()).putInto(others, epoch);
    }
    state = RoleState.PUBLISHED;
    publishedAt = Optional.of(at);
    if (previous.isPresent() && base.everPublished()) {
      former = previous.map(Previous::owner);
    }
    former = former.filter(before -> !before.instanceId().equals(owner.instanceId()));
    everPublished = true;
    previous = Optional.empty();
    return this;
  }

  private String movedBy() {
    String promotion = base.token().isPresent() ? RoleChange.TAKEOVER : RoleChange.PROMOTE;
    return previous
        .map(before -> before.state() == RoleState.HANDOVER ? RoleChange.HANDOVER : promotion)
        .orElse(RoleChange.INIT);
  }

  public RoleRecordBuilder everPublished(boolean published) {
    everPublished = published;
    return this;
  }

  public RoleRecordBuilder dataIdentity(Optional<String> identity) {
    dataIdentity = identity;
    return this;
  }

  public RoleRecordBuilder claimedAt(Instant at) {
    claimedAt = at;
    return this;
  }

  public RoleRecordBuilder forced(boolean byForce) {
    forced = byForce;
    return this;
  }

  public RoleRecordBuilder previous(Optional<Previous> newPrevious) {
    previous = newPrevious;
    return this;
  }

  RoleRecordBuilder former(Optional<Owner> newFormer) {
    former = newFormer;
    return this;
  }

  /** Offers the role. The offer ends with the next change of state. */
  public RoleRecordBuilder offering(Handover offer) {
    state = RoleState.HANDOVER;
    handover = Optional.of(offer);
    return this;
  }

  /** Forgets the former primary and keeps the invitation. */
  public RoleRecordBuilder withoutFormer() {
    former = Optional.empty();
    invitation = base.invitation();
    return this;
  }

  /** Sets the invitation. */
  public RoleRecordBuilder inviting(Invitation asked) {
    invitation = Optional.of(asked);
    return this;
  }

  /** What the owner of a grant of the heartbeat lease writes. */
  public RoleRecordBuilder token(OptionalLong newToken) {
    token = newToken;
    return this;
  }

  public RoleRecord build() {
    return new RoleRecord(
        base.cluster(),
        base.account(),
        base.region(),
        owner,
        epoch,
        nonce,
        state,
        everPublished,
        dataIdentity,
        claimedAt,
        publishedAt,
        state == RoleState.HANDOVER ? handover : Optional.empty(),
        previous,
        forced,
        former,
        invitation,
        others,
        token);
  }
}
