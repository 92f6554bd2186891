package io.ec2cluster.internal.primary.election;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.RoleVerdict.Claim;
import io.ec2cluster.internal.primary.election.RoleVerdict.Follow;
import io.ec2cluster.internal.primary.election.RoleVerdict.Grounds;
import io.ec2cluster.internal.primary.election.RoleVerdict.Refuse;
import io.ec2cluster.internal.primary.election.RoleVerdict.Wait;
import io.ec2cluster.internal.store.PrimaryNameRecords;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleRecordBuilder;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.OwnerLiveness;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The rules of {@code init}: what a node may do, given the role record, the primary name, its own
 * data and what is proven about the owner's life. The rules write nothing. The write that follows a
 * claim is conditional on the very record that was judged.
 */
final class RoleRules {
  private final RoleNames names;
  private final Candidate candidate;
  private final OwnerLiveness liveness;
  private final RandomGenerator random;

  RoleRules(RoleNames names, Candidate candidate, OwnerLiveness liveness, RandomGenerator random) {
    this.names = names;
    this.candidate = candidate;
    this.liveness = liveness;
    this.random = random;
  }

  RoleVerdict evaluate(RoleView view, Instant now) {
    if (view.record().isEmpty()) {
      return withoutRecord(view, Grounds.FOUND, Optional.empty(), now);
    }
    RoleRecord record = view.record().get();
    Optional<String> foreign = OwnershipCheck.reason(record, candidate);
    if (foreign.isPresent()) {
      return new Refuse(foreign.get());
    }
    return switch (record.state()) {
      case FREE -> free(view, record, now);
      case CLAIMED -> claimed(view, record, now);
      case PUBLISHED -> published(record);
      case HANDOVER -> handover(record, now);
    };
  }

  private RoleVerdict published(RoleRecord record) {
    if (record.isOwnedBy(candidate.self().instanceId())) {
      return withOwnData(record).orElseGet(() -> again(Grounds.RETURN, record, record.claimedAt()));
    }
    return new Follow(
        Leader.of(record), record.owner() + " is the published primary, epoch " + record.epoch());
  }

  private RoleVerdict claimed(RoleView view, RoleRecord record, Instant now) {
    if (record.isOwnedBy(candidate.self().instanceId())) {
      return ownClaim(view, record, now);
    }
    if (record.everPublished()) {
      boolean displaced =
          record
              .previous()
              .filter(old -> old.owner().instanceId().equals(candidate.self().instanceId()))
              .isPresent();
      return new Wait(
          record.owner()
              + " is becoming the primary, and is not in DNS yet; if it is gone,"
              + " run 'ec2cluster promote' on the most advanced replica"
              + (displaced
                  ? ". If that is refused because this node still runs as the primary,"
                      + " run 'ec2cluster lease release --force' and 'ec2cluster init' here"
                  : ""));
    }
    Optional<String> doubt = doubtOfDeath(record);
    if (doubt.isPresent()) {
      return new Wait(
          "%s began to create the cluster at %s and is not in DNS yet; %s. That is normal at the first boot, so this node waits. Only if it hangs or is gone, see 'ec2cluster lease show' and 'ec2cluster lease release --force'"
              .formatted(record.owner(), record.claimedAt(), doubt.get()));
    }
    return withoutRecord(view, Grounds.TAKE_OVER, Optional.of(record), now);
  }

  /**
   * Why the claimant may be alive; empty if it is proven dead. A failed request proves nothing, and
   * the claimant may yet publish.
   */
  private Optional<String> doubtOfDeath(RoleRecord record) {
    try {
      return liveness.lifeOf(record) == OwnerLife.DEAD
          ? Optional.empty()
          : Optional.of("nothing proves that it is dead");
    } catch (EnvironmentException notAsked) {
      return Optional.of("whether it lives is not known: " + notAsked.getMessage());
    }
  }

  private RoleVerdict ownClaim(RoleView view, RoleRecord record, Instant now) {
    if (record.previous().isPresent()) {
      return new Refuse(
          "this node was being promoted when it stopped: finish with 'ec2cluster promote'");
    }
    if (record.everPublished()) {
      return withOwnData(record).orElseGet(() -> again(Grounds.RESUME, record, now));
    }
    if (isReplicaData()
        || (candidate.data().kind() == NodeData.Kind.PRESENT && otherData(record))) {
      return unfitToFound(record);
    }
    if (candidate.data().kind() == NodeData.Kind.EMPTY
        && !PrimaryNameRecords.of(view).pointers().isEmpty()) {
      return new Refuse(
          "this node began to create the cluster, but somebody has created the primary name"
              + " meanwhile: "
              + view.primary()
              + ". Remove that name, or let another node be the primary with 'ec2cluster lease release'");
    }
    return again(Grounds.RESUME, record, now);
  }

  private RoleVerdict handover(RoleRecord record, Instant now) {
    if (record.isOwnedBy(candidate.self().instanceId())) {
      return withOwnData(record).orElseGet(() -> again(Grounds.TAKE_BACK, record, now));
    }
    return new Wait(
        record.owner()
            + " is handing over; 'ec2cluster promote' on the chosen replica completes that");
  }

  private RoleVerdict free(RoleView view, RoleRecord record, Instant now) {
    if (!record.everPublished()) {
      return withoutRecord(view, Grounds.FOUND, Optional.of(record), now);
    }
    if (record.epoch() == record.restoreEpoch()
        && !(record.isOwnedBy(candidate.self().instanceId())
            && candidate.dataEpoch() >= record.epoch())) {
      String unfinished =
          RolePhase.unfinishedRestore(record)
              .orElse(
                  record.owner()
                      + " has begun to change the major version: if that has ended early, run the same command there again");
      return record.isOwnedBy(candidate.self().instanceId())
          ? new Refuse(unfinished)
          : new Wait(unfinished);
    }
    if (record.isOwnedBy(candidate.self().instanceId())) {
      return withOwnData(record)
          .orElseGet(() -> claim(Grounds.RECLAIM, record.change().nextEpoch().forced(false), now));
    }
    return new Wait(
        "no node is the primary; "
            + record.owner()
            + " was the last one: start it again there, or run 'ec2cluster promote' on"
            + " the most advanced replica");
  }

  /**
   * Refuses the return of the owner if its data is lost or belongs to another cluster. Otherwise it
   * would found an empty cluster over its replicas.
   */
  private Optional<RoleVerdict> withOwnData(RoleRecord record) {
    NodeData data = candidate.data();
    if (data.kind() == NodeData.Kind.EMPTY) {
      return Optional.of(
          new Refuse(
              "the role record names this node as primary of a published cluster, but its data is"
                  + " gone ("
                  + data.description()
                  + "): run 'ec2cluster promote' on the most advanced replica; if all is lost,"
                  + " 'ec2cluster lease refound --accept-data-loss'"));
    }
    if (data.kind() == NodeData.Kind.PRESENT && otherData(record)) {
      return Optional.of(
          new Refuse(
              "the role record names data '"
                  + record.dataIdentity().orElse("")
                  + "', this node holds '"
                  + data.identity().orElse("unknown")
                  + "' ("
                  + data.description()
                  + "): this is not the primary's data; nothing overrides this"));
    }
    if (isReplicaData()) {
      return Optional.of(
          new Refuse(
              "the role record names this node as primary, but its data was prepared for a replica"
                  + " ("
                  + data.description()
                  + "): run 'ec2cluster promote' to make it the primary"));
    }
    return Optional.empty();
  }

  private boolean otherData(RoleRecord record) {
    return record.dataIdentity().isPresent()
        && !record.dataIdentity().equals(candidate.data().identity());
  }

  private boolean isReplicaData() {
    return candidate.data().madeFor().equals(Optional.of(Role.REPLICA));
  }

  /** Without a relevant role record, the primary name decides. */
  private RoleVerdict withoutRecord(
      RoleView view, Grounds grounds, Optional<RoleRecord> before, Instant now) {
    PrimaryNameRecords name = PrimaryNameRecords.of(view);
    if (name.pointers().size() == 1 && !candidate.isAt(target(name))) {
      return followName(target(name));
    }
    // Checked now, because otherwise it would only be noticed when the new primary cannot be
    // published.
    RecordSet own = RecordSet.pointing(names.primary(), names.primaryTtl(), candidate.target());
    if (name.pointers().size() > 1 || !name.inTheWayOf(own).isEmpty()) {
      return new Refuse(
          "the primary name is taken by something else: "
              + view.primary()
              + "; expected one A, AAAA or CNAME record, or none");
    }
    return name.pointers().isEmpty()
        ? founding(grounds, before, now)
        : adoption(target(name), before, now);
  }

  private static String target(PrimaryNameRecords name) {
    return name.pointers().get(0).target().orElseThrow();
  }

  private RoleVerdict founding(Grounds grounds, Optional<RoleRecord> before, Instant now) {
    if (isReplicaData()) {
      return new Wait(
          "no primary yet, and this node holds a replica's data ("
              + candidate.data().description()
              + "): it waits for the primary, and never founds");
    }
    RoleRecordBuilder next =
        before
            .map(record -> record.change().nextEpoch())
            .orElseGet(() -> first(candidate).change());
    return claim(grounds, next.forced(false).dataIdentity(candidate.data().identity()), now);
  }

  private RoleVerdict unfitToFound(RoleRecord record) {
    return new Refuse(
        "this node began to create the cluster, but has other data now ("
            + candidate.data().description()
            + ", the role record names '"
            + record.dataIdentity().orElse("none")
            + "'): move the data away, or let another node be the primary with 'ec2cluster lease release'");
  }

  /**
   * Follows a primary name that has no relevant role record: one made by the predecessor of
   * ec2cluster or by hand.
   */
  private RoleVerdict followName(String target) {
    Owner unknown = new Owner("unknown", target, candidate.self().port());
    return new Follow(
        new Leader(unknown, 0, Optional.empty(), Optional.empty()),
        "the primary name points at "
            + target
            + ", without a role record: only that node adopts it");
  }

  private RoleVerdict adoption(String target, Optional<RoleRecord> before, Instant now) {
    if (candidate.data().kind() == NodeData.Kind.EMPTY || isReplicaData()) {
      return new Refuse(
          ("the primary name points at this node (%s), which does not hold a primary's data "
                  + "(%s): remove the name to found anew, or restore the data")
              .formatted(target, candidate.data().description()));
    }
    RoleRecordBuilder next =
        before
            .map(record -> record.change().nextEpoch())
            .orElseGet(() -> first(candidate).change());
    return claim(
        Grounds.ADOPT,
        next.forced(false).dataIdentity(candidate.data().identity()).published(now),
        now);
  }

  static RoleRecord first(Candidate candidate) {
    return new RoleRecord(
        candidate.cluster(),
        candidate.account(),
        candidate.region(),
        candidate.self(),
        1,
        "none",
        RoleState.CLAIMED,
        false,
        Optional.empty(),
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        OptionalLong.empty());
  }

  /**
   * Renews this node's own record with a fresh nonce and its present address, so that a delayed
   * write from before the crash can no longer succeed.
   */
  private RoleVerdict again(Grounds grounds, RoleRecord record, Instant claimedAt) {
    RoleState state = record.state() == RoleState.HANDOVER ? RoleState.CLAIMED : record.state();
    RoleRecord next =
        record
            .change()
            .state(state)
            .owner(candidate.self())
            .nonce(Nonces.fresh(random))
            .claimedAt(claimedAt)
            .build();
    return new Claim(grounds, next, reason(grounds));
  }

  private RoleVerdict claim(Grounds grounds, RoleRecordBuilder next, Instant now) {
    if (grounds != Grounds.ADOPT) {
      next.state(RoleState.CLAIMED);
    }
    RoleRecord record =
        next.owner(candidate.self())
            .nonce(Nonces.fresh(random))
            .claimedAt(now)
            .previous(Optional.empty())
            .build();
    return new Claim(grounds, record, reason(grounds));
  }

  private static String reason(Grounds grounds) {
    return switch (grounds) {
      case FOUND -> "this cluster does not exist yet";
      case TAKE_OVER -> "the node that began to create the cluster is dead, and was never in DNS";
      case RESUME -> "an earlier run began to make this node the primary";
      case RETURN -> "this node is the published primary";
      case RECLAIM -> "this node was the last primary, and still has the data";
      case TAKE_BACK -> "no replica took over in this node's handover";
      case ADOPT -> "the primary name points at this node, without a role record";
    };
  }
}
