package io.ec2cluster.internal.agent.rules;

import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.transfer.RoleOffer;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** A snapshot with the settings and the memory, and the terms in which the rules speak of them. */
record RuleContext(RuleSettings policy, NodeSnapshot snapshot, RuleState memory) {

  String self() {
    return policy.self();
  }

  NodeHistory history() {
    return memory.history();
  }

  NodeSnapshot.Server server() {
    return snapshot.server();
  }

  NodeSnapshot.Lease failover() {
    return snapshot.failover();
  }

  /** The server's state. A sample that is old, or older than the last change, says nothing. */
  ServerState state() {
    boolean valid =
        !hasPassed(policy.sampleValid(), server().begun())
            && server().begun() - memory.changed() >= 0;
    return valid ? server().state() : ServerState.UNKNOWN;
  }

  boolean isHealthy() {
    return state().isUp() && !server().unfit();
  }

  /** Whether the server has been in its state for so long. */
  boolean hasLasted(Duration length) {
    return hasPassed(length, server().since());
  }

  boolean hasPassed(Duration length, long since) {
    return snapshot.now() - since >= length.toNanos();
  }

  boolean isAskedFor(NodeSnapshot.Request request) {
    return snapshot.requests().contains(request);
  }

  Optional<RoleRecord> record() {
    return snapshot.reading().flatMap(NodeSnapshot.Reading::record);
  }

  /** The record, if it names this node. */
  Optional<RoleRecord> ownRecord() {
    return record().filter(record -> record.isOwnedBy(self()));
  }

  /** Whether the record shows an unfinished promotion of this node. */
  boolean isBeingPromoted() {
    return ownRecord().filter(RolePhase.PROMOTING::matches).isPresent();
  }

  /** Whether the record has a token, so that a candidate can take it over. */
  boolean isArmed() {
    return record().filter(RolePhase::isArmed).isPresent();
  }

  /**
   * Whether a claim proves that the old primary has stopped: it is a takeover, or follows an offer.
   */
  boolean isPredecessorStopped() {
    // A takeover that was disarmed during an outage still holds the heartbeat lease.
    return isArmed()
        || record().filter(RolePhase::followsOffer).isPresent()
        || failover().heartbeat().filter(last -> last.isHeldBy(self())).isPresent();
  }

  /** Whether a safety rule has refused the last attempt of this action. */
  boolean wasRefused(NodeAction action) {
    return memory.attemptsOf(action).last() == NodeAction.Result.REFUSED;
  }

  /** The record, if this node is the published primary. */
  Optional<RoleRecord> publishedHere() {
    return ownRecord().filter(RolePhase::isPublished);
  }

  /** The record, if another node is the published primary. */
  Optional<RoleRecord> publishedElsewhere() {
    return record().filter(record -> RolePhase.isPublishedBeside(record, self()));
  }

  /** The record, if it shows a handover that waits for this node's agent. */
  Optional<RoleRecord> handover() {
    return record()
        .filter(any -> policy.automatic() && !isAskedFor(NodeSnapshot.Request.PROMOTION))
        .filter(record -> RoleOffer.awaitsAgent(record, self()));
  }

  /** The epoch in which the server is the published primary, or a replica, now. */
  OptionalLong epochOfServer() {
    Optional<RoleRecord> lived =
        state() == ServerState.REPLICA
            ? record().filter(record -> !record.isOwnedBy(self()))
            : publishedHere();
    return lived.stream().mapToLong(RoleRecord::epoch).findAny();
  }

  /**
   * Whether the agent may start and repair servers here. A node that has left the cluster, or never
   * was in it, is left to {@code init}.
   */
  boolean heals() {
    return policy.automatic() && !failover().paused() && server().notes().epoch().isPresent();
  }
}
