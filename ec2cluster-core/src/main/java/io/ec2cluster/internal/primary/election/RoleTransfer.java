package io.ec2cluster.internal.primary.election;

import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.store.ClusterStore;
import io.ec2cluster.internal.store.PrimaryNameRecords;
import io.ec2cluster.internal.store.RoleWriter;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.Invitation;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.RoleNames;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * Moves the role record from one node to another: a candidate takes it, or a primary offers it.
 * Every write is conditional on the record that was judged. Not thread-safe.
 */
public final class RoleTransfer {
  private final RoleNames names;
  private final Candidate candidate;
  private final RoleWriter writer;
  private final PromotionRules rules;

  /** Creates it for one node of a cluster. */
  public RoleTransfer(
      ClusterStore store, RoleNames names, Candidate candidate, Time time, RandomGenerator random) {
    this.names = names;
    this.candidate = candidate;
    this.writer = new RoleWriter(store, names, time, random);
    this.rules = new PromotionRules(candidate, random);
  }

  /** Reads the record and the primary name in one request. */
  public RoleView observe() {
    return writer.read();
  }

  /** What the record allows for a promotion of this node; reads and writes nothing. */
  public PromotionVerdict judge(RoleView view) {
    return rules.evaluate(view, writer.now());
  }

  /**
   * Takes the record. Every doubt of the verdict must have been removed.
   *
   * @param view the view that was judged
   * @return the tenure under which the engine is promoted and published
   * @throws RefusedException if another node has changed the record since
   * @throws io.ec2cluster.EnvironmentException if the store failed; it is unknown whether the
   *     record was taken
   */
  public Tenure take(RoleView view, PromotionVerdict.Allowed verdict) throws InterruptedException {
    write(view, verdict.next(), "promotion of " + candidate.self().instanceId());
    return new Tenure(names, candidate, writer, verdict.next(), PrimaryNameRecords.of(view));
  }

  /**
   * Goes on with a role that automatic failover has already taken for this node. If a crash has
   * left the data past the reserved timeline, a higher one is reserved first.
   *
   * @param view what was read last; its record names this node
   */
  public Tenure resume(RoleView view) {
    RoleRecord claim = view.record().orElseThrow();
    OptionalLong needed = candidate.data().primaryTimeline();
    if (needed.orElse(0) > claim.highestTimeline().orElse(Long.MAX_VALUE)) {
      // It keeps its nonce, by which the agent recognises its claim.
      claim = claim.change().timeline(needed).token(claim.token()).forced(claim.forced()).build();
      writer.replaceOnce("timeline " + needed.getAsLong(), view, claim);
    }
    return new Tenure(names, candidate, writer, claim, PrimaryNameRecords.of(view));
  }

  /** The tenure of a record that names this node as the published primary. Writes nothing. */
  public Tenure held(RoleView view) {
    return new Tenure(names, candidate, writer, own(view), PrimaryNameRecords.of(view));
  }

  /**
   * Invites a candidate to take over the role of this node, the published primary, which keeps
   * running. A candidate answers with {@link #accept}. Automatic failover stays armed.
   *
   * @param instanceId the invited node; empty for any replica
   * @throws RefusedException if the record does not name this node as the published primary, or has
   *     changed since
   * @throws io.ec2cluster.EnvironmentException if the store failed
   */
  public void invite(RoleView view, Optional<String> instanceId) throws InterruptedException {
    Invitation invitation = new Invitation(instanceId, Optional.empty());
    RoleRecord own = own(view);
    RoleRecord next =
        own.change().inviting(invitation).nonce(writer.nonce()).token(own.token()).build();
    write(view, next, "invitation by " + candidate.self().instanceId());
  }

  /**
   * Accepts an invitation of this node, which then waits for the role. The record keeps its nonce,
   * by which its owner recognises it.
   *
   * @throws io.ec2cluster.EnvironmentException if the record has changed since, or the store
   *     failed; read it again
   */
  public void accept(RoleView view) {
    String self = candidate.self().instanceId();
    RoleRecord record = view.record().orElseThrow();
    Invitation accepted =
        new Invitation(record.invitation().orElseThrow().candidate(), Optional.of(self));
    writer.replaceOnce(
        "invitation accepted by " + self,
        view,
        record.change().inviting(accepted).token(record.token()).build());
  }

  /** Withdraws this node's invitation, if there is one. Automatic failover stays armed. */
  public void disinvite() throws InterruptedException {
    try {
      endInvitation();
    } catch (RefusedException accepted) {
      // A candidate accepted in between. That happens only once, so the second try succeeds.
      endInvitation();
    }
  }

  private void endInvitation() throws InterruptedException {
    RoleView view = observe();
    String self = candidate.self().instanceId();
    Optional<RoleRecord> inviting =
        view.record().filter(now -> now.isOwnedBy(self) && now.invitation().isPresent());
    if (inviting.isPresent()) {
      RoleRecord next = inviting.get().rewritten(writer.nonce(), inviting.get().token());
      write(view, next, "end of the invitation by " + self);
    }
  }

  /**
   * Offers the role of this node, the published primary, whose engine has shut down cleanly. Safe
   * to repeat if the role is already offered.
   *
   * @param view what was read last
   * @throws RefusedException if the record does not name this node as the published primary, or has
   *     changed since
   * @throws io.ec2cluster.EnvironmentException if the store failed; it is unknown whether the role
   *     is offered
   */
  public RoleRecord offer(RoleView view, Handover offer) throws InterruptedException {
    RoleRecord next = own(view).offering(offer, writer.nonce());
    write(view, next, "handover by " + candidate.self().instanceId());
    return next;
  }

  /**
   * The same, but the record keeps its token: if the candidate dies, automatic failover finds
   * another.
   */
  public void offerArmed(RoleView view, Handover offer) throws InterruptedException {
    RoleRecord own = own(view);
    write(
        view,
        own.change().offering(offer).nonce(writer.nonce()).token(own.token()).build(),
        "handover by " + candidate.self().instanceId());
  }

  /**
   * Begins a restore: the record becomes free in a new epoch, without a token, with this node as
   * its last owner. From then on no node gets the role with older data. The primary must be proven
   * stopped. If the record is lost, the time gives an epoch above all that old nodes have noted.
   *
   * @param discards see {@link RoleRecord#restoreDiscards}
   * @throws RefusedException if the record is another cluster's, or has changed since the view
   */
  public RoleRecord beginRestore(RoleView view, boolean discards) throws InterruptedException {
    Optional<String> foreign =
        view.record().flatMap(record -> OwnershipCheck.reason(record, candidate));
    if (foreign.isPresent()) {
      throw new RefusedException(foreign.get());
    }
    RoleRecord next =
        view.record()
            .map(record -> record.change().nextEpoch())
            .orElseGet(
                () -> RoleRules.first(candidate).change().epoch(writer.now().getEpochSecond()))
            .restored(discards)
            .state(RoleState.FREE)
            .owner(candidate.self())
            .everPublished(true)
            .dataIdentity(Optional.empty())
            .previous(Optional.empty())
            .claimedAt(writer.now())
            .nonce(writer.nonce())
            .build();
    write(view, next, "restore by " + candidate.self().instanceId());
    return next;
  }

  /**
   * Gives the cluster this node's data of another major version, as {@link #beginRestore} gives it
   * restored data. The primary must be proven stopped.
   *
   * @param fields made by {@link DataVersions}
   * @throws RefusedException if the record has changed since the view
   */
  public RoleRecord changeVersion(RoleView view, String identity, Map<String, String> fields)
      throws InterruptedException {
    RoleRecord next =
        view.record()
            .orElseThrow()
            .change()
            .others(fields)
            .nextEpoch()
            .restored(false)
            .state(RoleState.FREE)
            .owner(candidate.self())
            .dataIdentity(Optional.of(identity))
            .previous(Optional.empty())
            .claimedAt(writer.now())
            .nonce(writer.nonce())
            .build();
    write(view, next, "change of version by " + candidate.self().instanceId());
    return next;
  }

  private RoleRecord own(RoleView view) {
    return view.record()
        .filter(now -> now.isOwnedBy(candidate.self().instanceId()))
        .filter(now -> now.state() == RoleState.PUBLISHED || now.state() == RoleState.HANDOVER)
        .orElseThrow(() ->
            new RefusedException(
                "only an established primary can hand over, and the role record names "
                    + RoleWriter.described(view)));
  }

  private void write(RoleView view, RoleRecord next, String what) throws InterruptedException {
    writer.replace(view, next, writer.change(what, view, next));
  }
}
