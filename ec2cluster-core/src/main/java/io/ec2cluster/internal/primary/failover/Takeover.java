package io.ec2cluster.internal.primary.failover;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.net.HostAndPort;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.internal.primary.failover.CommitQuorum.Copies;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Takes the heartbeat lease and then the role record, which makes this node the primary. If it dies
 * on the way, the next candidate continues. For use by one thread.
 */
final class Takeover {

  /** How often the claim is sent. The write is conditional, so repeating it does no harm. */
  private static final int ATTEMPTS = 3;

  private final FailoverContext context;
  private final PrimaryState state;

  Takeover(FailoverContext context, PrimaryState state) {
    this.context = context;
    this.state = state;
  }

  /**
   * Takes over.
   *
   * @param free the heartbeat lease, whose holder can no longer accept writes
   * @param record the record as last read
   * @return whether this node has the role now
   */
  boolean run(Heartbeat free, RoleRecord record) {
    return takeLease(
        free, free.takenOver(context.self(), context.wall().get(), context.nonces().get()), record);
  }

  /**
   * Takes an offered role. From the first write on, other candidates can take this node's place.
   */
  boolean takeOffer(Heartbeat ended, RoleRecord offered) {
    Owner old = offered.owner();
    Map<String, String> addresses = new HashMap<>(ended.addresses());
    addresses.put(old.instanceId(), HostAndPort.fromParts(old.address(), old.port()).toString());
    Heartbeat mine =
        ended.handedTo(
            context.self(),
            heirs(ended, old.instanceId()),
            addresses,
            TakeoverPriority.finalPosition(offered),
            context.wall().get(),
            context.nonces().get());
    return takeLease(ended, mine, offered);
  }

  /**
   * The candidates of the new grant: the other candidates and the old primary. With synchronous
   * commits the old primary is named only if there is nobody else, because a takeover would need an
   * answer from its stopped server.
   */
  private CandidateSet heirs(Heartbeat ended, String old) {
    Set<String> heirs = new TreeSet<>(ended.candidates());
    heirs.removeAll(List.of(context.self(), old));
    int copies = context.commits().replicas();
    if (copies == 0 || heirs.isEmpty()) {
      heirs.add(old);
    }
    return copies == 0
        ? new CandidateSet(heirs, 0)
        : new Copies(heirs, Math.min(copies, heirs.size())).named();
  }

  /**
   * Continues this node's own armed claim under a new grant, so that the record never loses its
   * token. Only that very claim is replaced: nothing proves that a later owner has stopped.
   *
   * @param naming the heartbeat whose candidates may take this node's place
   */
  boolean resume(Heartbeat stored, Heartbeat naming, RoleRecord claim) {
    Optional<RoleRecord> admitted = context.records().promotion(claim);
    if (admitted.isEmpty()) {
      return false;
    }
    Heartbeat mine =
        stored.resumed(
            context.self(), context.ttl(), naming, context.wall().get(), context.nonces().get());
    RoleRecord next =
        admitted.get().rewritten(context.nonces().get(), OptionalLong.of(mine.token()));
    return replace(stored, mine, claim, next);
  }

  /**
   * Takes back this node's own offer. That needs a new grant, because a candidate takes the offer's
   * token as proof that this node has stopped.
   *
   * @param naming this node's last heartbeat as the primary, whose candidates stay
   */
  boolean takeBack(Heartbeat stored, Heartbeat naming, RoleRecord offer) {
    Instant now = context.wall().get();
    Heartbeat mine =
        stored.resumed(context.self(), context.ttl(), naming, now, context.nonces().get());
    RoleRecord next = offer.takenBack(now, context.nonces().get(), mine.token());
    return replace(stored, mine, offer, next);
  }

  /** Writes a new grant, and then its token into exactly this record. */
  private boolean replace(Heartbeat stored, Heartbeat mine, RoleRecord own, RoleRecord next) {
    long sent = context.clock().nanos();
    if (!Set.of(context.self()).containsAll(mine.candidates())) {
      // No waiver that the last agent has collected covers the new grant.
      state.writes().limit(sent, mine.writeLease());
    }
    return context.heartbeats().write(stored, mine)
        && next.isStoredAs(context.records().replace(own, next))
        && begin(next, mine, sent);
  }

  private boolean takeLease(Heartbeat free, Heartbeat mine, RoleRecord record) {
    long sent = context.clock().nanos();
    return context.heartbeats().write(free, mine) && takeRecord(record, mine, sent);
  }

  private boolean takeRecord(RoleRecord read, Heartbeat mine, long sent) {
    String nonce = context.nonces().get();
    RoleRecord found = read;
    int unanswered = 0;
    while (mayTake(found, mine)) {
      Optional<RoleRecord> admitted = context.records().promotion(found);
      if (admitted.isEmpty()) {
        return false;
      }
      RoleRecord next = admitted.get().rewritten(nonce, OptionalLong.of(mine.token()));
      Optional<RoleRecord> now = context.records().replace(found, next);
      if (next.isStoredAs(now)) {
        return begin(now.orElseThrow(), mine, sent);
      }
      // Giving up costs a whole failover-after, until this node's own grant is over.
      if (now.isEmpty() && (++unanswered == ATTEMPTS || !hasTime(mine, sent))) {
        return false;
      }
      found = now.orElse(found);
    }
    return false;
  }

  /** Whether half of the write lease that this grant gives is left. */
  private boolean hasTime(Heartbeat mine, long sent) {
    return context.clock().nanos() - sent < mine.writeLease().toNanos() / 2;
  }

  /**
   * Whether the record's token belongs to an earlier grant. A record without a token cannot be
   * taken over.
   */
  private boolean mayTake(RoleRecord found, Heartbeat mine) {
    return RolePhase.isArmed(found) && found.token().getAsLong() < mine.token();
  }

  private boolean begin(RoleRecord taken, Heartbeat mine, long sent) {
    Set<String> others =
        Sets.difference(mine.candidates(), ImmutableSet.of(context.self())).immutableCopy();
    state.onRecord(taken);
    state.onGrant(mine, others);
    if (others.isEmpty()) {
      state.writes().makeEndless();
    } else {
      state.writes().begin(sent, mine.writeLease());
    }
    return true;
  }
}
