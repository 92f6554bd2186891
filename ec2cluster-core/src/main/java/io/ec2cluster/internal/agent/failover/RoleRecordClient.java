package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.Comparators;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.os.threads.TimeLimiter;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.PromotionVerdict;
import io.ec2cluster.internal.primary.election.RoleLease;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.RoleRecordStore;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The role record for automatic failover. For use by one thread. */
final class RoleRecordClient implements RoleRecordStore {
  /**
   * The time limit for one request. Longer than for the heartbeat lease, because Route 53 takes
   * longer.
   */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(4);

  /** The shortest time limit with which a call can still succeed. */
  private static final Duration SHORTEST = Duration.ofSeconds(2);

  private static final String SUBJECT = "role record for failover";

  /** The time limit for a reading and a write together. */
  private static final Duration LONGEST = Duration.ofSeconds(6);

  private final TimeLimiter calls = new TimeLimiter();
  private final ManagedEngine engine;
  private final String self;
  private final Supplier<Optional<Duration>> writeLease;
  private final Supplier<Optional<Heartbeat>> heartbeat;
  private final Runnable rewritten;
  private final BiPredicate<EngineNode, Optional<RoleRecord>> isPredecessor;
  private final Time time;
  private final AgentLog log;
  private volatile RoleView last = new RoleView(Optional.empty(), Optional.empty(), List.of());
  private long written;

  /** The epoch of the last claim that was resumed. */
  private long resumedEpoch;

  /**
   * Creates a client without sending a request.
   *
   * @param writeLease how long the write lease still lasts, if it has an end
   * @param heartbeat the last heartbeat that this node has seen
   * @param rewritten called after each write that is known to have succeeded
   * @param isPredecessor whether this node has handed the role over, and has not run since
   */
  RoleRecordClient(
      ManagedEngine engine,
      Supplier<Optional<Duration>> writeLease,
      Supplier<Optional<Heartbeat>> heartbeat,
      Runnable rewritten,
      BiPredicate<EngineNode, Optional<RoleRecord>> isPredecessor,
      AgentLog log) {
    OperationContext context = engine.context();
    this.engine = engine;
    this.self = context.cloud().metadata().instanceId();
    this.writeLease = writeLease;
    this.heartbeat = heartbeat;
    this.rewritten = rewritten;
    this.isPredecessor = isPredecessor;
    this.time = context.time();
    this.log = log;
    this.written = time.nanos();
  }

  /** The record with this nonce, if nothing else was read or written since. */
  Optional<RoleView> written(String nonce) {
    return Optional.of(last)
        .filter(view -> view.record().isPresent() && view.record().get().nonce().equals(nonce));
  }

  /** Takes a fresh reading, so that the next write need not read the record itself. */
  void assume(RoleView read) {
    last = read;
  }

  /** When this node last tried to write the record, by the monotonic clock. */
  long written() {
    return written;
  }

  /**
   * Whether no operation by hand is at work on this node's record. Such an operation writes the
   * record next, and would fail if that changed meanwhile.
   */
  boolean isSettled(RoleRecord record) {
    boolean promotion = RolePhase.isClaimed(record) && !RolePhase.isArmed(record);
    return !record.isOwnedBy(self) || !(promotion || record.invitation().isPresent());
  }

  /** Whether this node has claimed the record in a takeover, which the token shows. */
  boolean isTakeover(RoleRecord record) {
    return record.isOwnedBy(self) && RolePhase.isClaimed(record) && RolePhase.isArmed(record);
  }

  /** Whether this claim continues an interrupted promotion. */
  boolean isResumed(RoleRecord claim) {
    return claim.epoch() == resumedEpoch;
  }

  @Override
  public Optional<RoleRecord> read() {
    return answer(() -> roleStore().view(), this::isSettled);
  }

  @Override
  public Optional<RoleRecord> replace(RoleRecord seen, RoleRecord next) {
    if (RolePhase.isArmed(next) && !isSettled(seen)) {
      // Arming can wait until the operation has ended. Disarming cannot.
      return read();
    }
    written = time.nanos();
    RoleView known = last;
    Optional<RoleRecord> stored =
        answer(
            () -> {
              RoleLease roleStore = roleStore();
              RoleView now = known.shows(seen) ? known : roleStore.view();
              return now.shows(seen) ? roleStore.swap(now, next) : now;
            },
            any -> true);
    if (last.shows(next)) {
      rewritten.run();
    }
    return stored;
  }

  /**
   * The time limit for a call: half of what is left of the write lease, within bounds. The other
   * half is for the next heartbeat.
   */
  private Duration timeout() {
    return writeLease
        .get()
        .map(left -> Comparators.max(SHORTEST, Comparators.min(LONGEST, left.dividedBy(2))))
        .orElse(LONGEST);
  }

  private Optional<RoleRecord> answer(Supplier<RoleView> call, Predicate<RoleRecord> counts) {
    Optional<RoleRecord> answer = Optional.empty();
    try {
      last = calls.within(timeout(), call);
      answer = last.record().filter(counts);
      log.clearWarning(SUBJECT);
    } catch (Ec2ClusterException unanswered) {
      log.warn(SUBJECT, "a request has failed: " + unanswered.getMessage());
    }
    return answer;
  }

  @Override
  public Optional<RoleRecord> promotion(RoleRecord found) {
    try {
      OperationContext context = engine.context();
      RoleTransfer transfer = RoleSteps.transfer(context, candidate(context, found));
      PromotionVerdict verdict =
          transfer.judge(new RoleView(last.stored(), Optional.of(found), last.primary()));
      if (verdict instanceof PromotionVerdict.Allowed allowed) {
        if (allowed.resumed()) {
          AdmissionFacts facts = new AdmissionFacts(context, engine.node()).withRecord(found);
          PrimaryAdmission.require(
              Cause.RESUME,
              Moment.BEFORE_CLAIM,
              facts.withHeartbeat(heartbeat.get().orElseGet(Heartbeat::none)));
          resumedEpoch = found.epoch();
        }
        return Optional.of(allowed.next());
      }
      log.warn("takeover", "not allowed: " + verdict.reason());
    } catch (Ec2ClusterException unreadable) {
      log.warn("takeover", "not possible: " + unreadable.getMessage());
    }
    return Optional.empty();
  }

  /**
   * This node as a candidate. A primary that has handed over, and has not run since, has the same
   * data as a replica.
   */
  private Candidate candidate(OperationContext context, RoleRecord found) {
    EngineNode node = engine.engine().node(context);
    Candidate own = new LocalCandidate(context).of(node);
    NodeData data = own.data();
    return data.madeFor().equals(Optional.of(Role.PRIMARY))
            && isPredecessor.test(node, Optional.of(found))
        ? own.withData(
            new NodeData(
                data.kind(),
                data.identity(),
                Optional.of(Role.REPLICA),
                data.description(),
                data.primaryTimeline()))
        : own;
  }

  private RoleLease roleStore() {
    return RoleSteps.roleStore(engine.context(), CALL_TIMEOUT);
  }
}
