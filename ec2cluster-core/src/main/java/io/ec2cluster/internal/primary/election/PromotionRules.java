package io.ec2cluster.internal.primary.election;

import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.election.PromotionVerdict.Allowed;
import io.ec2cluster.internal.primary.election.PromotionVerdict.AlreadyPrimary;
import io.ec2cluster.internal.primary.election.PromotionVerdict.Refuse;
import io.ec2cluster.internal.store.PrimaryNameRecords;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.Previous;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.internal.store.record.TimelineReservation;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The rules of {@code promote}: what the role record and this node's data allow, before any other
 * node is asked. Owners that may still write, according to the record, are returned as doubts,
 * which the caller has to remove. The rules read and write nothing.
 */
final class PromotionRules {
  private static final String NAME_ONLY = "unknown";

  private final Candidate candidate;
  private final RandomGenerator random;

  PromotionRules(Candidate candidate, RandomGenerator random) {
    this.candidate = candidate;
    this.random = random;
  }

  PromotionVerdict evaluate(RoleView view, Instant now) {
    if (candidate.data().kind() == NodeData.Kind.EMPTY) {
      return new Refuse(
          "this node holds no data ("
              + candidate.data().description()
              + "): promote a replica that does; nothing overrides this");
    }
    if (view.record().isEmpty()) {
      return withoutRecord(view, now);
    }
    RoleRecord record = view.record().get();
    Optional<String> unfit =
        OwnershipCheck.reason(record, candidate)
            .or(() -> otherVersion(record))
            .or(() -> otherData(record))
            .or(() -> olderData(record));
    if (unfit.isPresent()) {
      return new Refuse(unfit.get());
    }
    if (!record.everPublished() && record.previous().isEmpty()) {
      return new Refuse(
          "no primary was ever published here, the record names "
              + described(record)
              + ": run 'ec2cluster init', which founds the cluster");
    }
    return isOwn(record) ? own(record, now) : anothers(record, now);
  }

  private PromotionVerdict own(RoleRecord record, Instant now) {
    boolean replica = candidate.data().madeFor().equals(Optional.of(Role.REPLICA));
    return switch (record.state()) {
      case PUBLISHED ->
          replica
              ? again(
                  record, List.of(), now, "the record names this node, whose data is a replica's")
              : new AlreadyPrimary(
                  record, "this node is the published primary, epoch " + record.epoch());
      case CLAIMED ->
          replica || record.previous().isPresent()
              ? again(record, doubts(record), now, "this node's own promotion goes on")
              : new Refuse(
                  "this node has a primary's data, and its start as the primary was interrupted: run 'ec2cluster init'");
      case FREE ->
          replica
              ? take(record, List.of(), Optional.empty(), now, "this node was the last primary")
              : new Refuse(
                  "this node was the last primary, and has resigned: 'ec2cluster init' makes it the primary again");
      case HANDOVER ->
          new Refuse(
              "this node is handing over to "
                  + record.handover().map(Handover::candidate).orElse("another")
                  + ": run 'ec2cluster promote' there, or 'ec2cluster init' here, which takes it back");
    };
  }

  private PromotionVerdict anothers(RoleRecord record, Instant now) {
    if (candidate.data().madeFor().equals(Optional.of(Role.PRIMARY))) {
      return new Refuse(
          ("this node holds the data of a former primary (%s), the record names %s: run "
                  + "'ec2cluster rejoin' here, or promote a replica; nothing overrides this. If no other node has data any more, keep this node's: terminate that instance, and run 'ec2cluster lease refound --accept-data-loss' and 'ec2cluster init' here")
              .formatted(candidate.data().description(), described(record)));
    }
    Optional<String> position =
        record
            .handover()
            .map(Handover::position)
            // The candidate that accepted the offer is gone, but the acknowledged changes still end
            // at that position.
            .or(() -> record.previous().flatMap(Previous::position));
    boolean offered = record.isOfferedTo(candidate.self().instanceId());
    return take(
        record,
        offered ? List.of() : doubts(record),
        position,
        now,
        offered ? record.owner() + " hands over to this node" : "taken from " + described(record));
  }

  /** The owners that may still write, according to this record. */
  private List<RoleRecord> doubts(RoleRecord record) {
    List<RoleRecord> doubts = new ArrayList<>();
    boolean provenStopped = record.state() == RoleState.FREE && !record.forced();
    if (!isOwn(record) && !provenStopped) {
      doubts.add(record);
    }
    record
        .previous()
        .filter(before -> mayWrite(record, before))
        .ifPresent(before -> doubts.add(record.asHeldBy(before.owner())));
    return doubts;
  }

  private boolean mayWrite(RoleRecord record, Previous before) {
    boolean self = before.owner().instanceId().equals(candidate.self().instanceId());
    return !self
        && switch (before.state()) {
          case PUBLISHED, CLAIMED -> true;
          case FREE -> record.forced();
          // A node that offers its role has stopped, and takes the record back before it starts
          // again.
          case HANDOVER -> false;
        };
  }

  /**
   * The name was made by the predecessor of ec2cluster or by hand. Nothing says which instance it
   * belongs to.
   */
  private PromotionVerdict withoutRecord(RoleView view, Instant now) {
    PrimaryNameRecords name = PrimaryNameRecords.of(view);
    if (name.pointers().size() != 1) {
      return new Refuse(
          "there is no role record and no primary name that points at one host ("
              + view.primary()
              + "): run 'ec2cluster init', which founds the cluster");
    }
    String target = name.pointers().get(0).target().orElseThrow();
    if (candidate.isAt(target)) {
      return new Refuse(
          "the primary name points at this node, without a role record: run 'ec2cluster init' here,"
              + " which adopts it");
    }
    Owner unknown = new Owner(NAME_ONLY, target, candidate.self().port());
    RoleRecord next =
        RoleRules.first(candidate)
            .change()
            .nonce(Nonces.fresh(random))
            .dataIdentity(candidate.data().identity())
            .claimedAt(now)
            .previous(Optional.of(new Previous(unknown, 1, RoleState.CLAIMED)))
            .build();
    return new Allowed(
        next.change().timeline(candidate.data().primaryTimeline()).build(),
        false,
        List.of(next.asHeldBy(unknown)),
        Optional.empty(),
        "taken from " + target + ", at which the primary name points without a role record");
  }

  private PromotionVerdict again(
      RoleRecord record, List<RoleRecord> doubts, Instant now, String reason) {
    RoleRecord next =
        record
            .change()
            .timeline(
                record.state() == RoleState.CLAIMED && record.previous().isPresent()
                    ? resumedTimeline(record)
                    : freshTimeline(record))
            .state(RoleState.CLAIMED)
            .owner(candidate.self())
            .nonce(Nonces.fresh(random))
            .claimedAt(now)
            .forced(record.forced())
            .build();
    return new Allowed(next, true, doubts, Optional.empty(), reason);
  }

  private PromotionVerdict take(
      RoleRecord record,
      List<RoleRecord> doubts,
      Optional<String> atLeast,
      Instant now,
      String reason) {
    Previous before =
        record
            .previous()
            .orElseGet(() ->
                new Previous(
                    record.owner(),
                    record.epoch(),
                    record.state(),
                    record.handover().map(Handover::position)));
    RoleRecord next =
        record
            .change()
            .nextEpoch()
            .timeline(freshTimeline(record))
            .state(RoleState.CLAIMED)
            .owner(candidate.self())
            .nonce(Nonces.fresh(random))
            .claimedAt(now)
            .previous(Optional.of(before))
            .forced(record.forced())
            .build();
    return new Allowed(next, false, doubts, atLeast, reason);
  }

  private OptionalLong freshTimeline(RoleRecord record) {
    return candidate.data().primaryTimeline().stream()
        .map(lowest -> TimelineReservation.after(record, lowest))
        .findAny();
  }

  /** A promotion that goes on keeps its timeline, unless the data has got past it. */
  private OptionalLong resumedTimeline(RoleRecord record) {
    return candidate.data().primaryTimeline().stream()
        .map(lowest -> Math.max(lowest, record.highestTimeline().orElse(lowest)))
        .findAny();
  }

  private Optional<String> otherVersion(RoleRecord record) {
    DataVersions versions = new DataVersions(record);
    Optional<Integer> own = candidate.data().identity().flatMap(versions::of);
    if (own.isEmpty() || versions.current().isEmpty() || own.equals(versions.current())) {
      return Optional.empty();
    }
    return Optional.of(
        "the cluster has changed to version %1$d, and this node has the data of version %2$d; nothing overrides this. Promote a replica of version %1$d: one that has the new catalogs gets that version from its agent, or by 'ec2cluster postgres upgrade-major --to %1$d'. Without any, 'ec2cluster postgres upgrade-major --undo' on %3$s returns to the old version"
            .formatted(
                versions.current().get(),
                own.get(),
                versions.wayBack().map(DataVersions.WayBack::instanceId).orElse("this node")));
  }

  private Optional<String> otherData(RoleRecord record) {
    boolean other =
        record.dataIdentity().isPresent()
            && candidate.data().identity().isPresent()
            && !record.dataIdentity().equals(candidate.data().identity());
    return other
        ? Optional.of(
            ("the role record names data '%s', this node holds '%s': it is no replica of this "
                    + "cluster; nothing overrides this")
                .formatted(record.dataIdentity().get(), candidate.data().identity().get()))
        : Optional.empty();
  }

  private Optional<String> olderData(RoleRecord record) {
    return candidate.dataEpoch() < record.restoreEpoch()
        ? Optional.of(
            "this node holds data from before the restore of epoch %d: 'ec2cluster rejoin' here fetches the restored data. If %s is lost, and no other node has that data, give the same 'ec2cluster restore' here. Nothing overrides this"
                .formatted(record.restoreEpoch(), record.owner().instanceId()))
        : Optional.empty();
  }

  private boolean isOwn(RoleRecord record) {
    return record.isOwnedBy(candidate.self().instanceId());
  }

  private static String described(RoleRecord record) {
    return record.owner() + ", " + record.state().label() + ", epoch " + record.epoch();
  }
}
