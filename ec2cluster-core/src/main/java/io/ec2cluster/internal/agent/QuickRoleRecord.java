package io.ec2cluster.internal.agent;

import com.google.common.collect.Comparators;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.failover.RoleRecords;
import io.ec2cluster.internal.role.steps.Candidates;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.role.PromotionVerdict;
import io.ec2cluster.role.RoleLease;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.role.RoleTransfer;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The role record for automatic failover. Each call waits for the answer and returns a completed
 * future. For use by one thread.
 */
final class QuickRoleRecord implements RoleRecords {
  /** Longer than for the heartbeat lease, because Route 53 takes longer to write. */
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /** For a reading and a write together. */
  private static final Duration LONGEST = Duration.ofSeconds(6);

  private final TimedCalls calls = new TimedCalls();
  private final EngineState state;
  private final AgentPart part;
  private final RoleEngine engine;
  private final String self;
  private final Runnable rewritten;
  private final Time time;
  private final News news;
  private volatile RoleView last = new RoleView(Optional.empty(), Optional.empty(), List.of());
  private long written;

  /**
   * Creates it.
   *
   * @param rewritten called after each write that is known to have succeeded
   */
  QuickRoleRecord(
      AgentPart part,
      RoleEngine engine,
      EngineState state,
      Runnable rewritten,
      Time time,
      News news) {
    this.rewritten = rewritten;
    this.part = part;
    this.engine = engine;
    this.state = state;
    this.self = state.self();
    this.time = time;
    this.news = news;
    this.written = time.nanos();
  }

  /** The record with this nonce, if nothing else was read or written since. */
  Optional<RoleView> written(String nonce) {
    return Optional.of(last)
        .filter(view -> view.record().filter(now -> now.nonce().equals(nonce)).isPresent());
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
    boolean promotion =
        record.isOwnedBy(self) && record.state() == RoleState.CLAIMED && record.token().isEmpty();
    return !promotion && record.invitation().isEmpty();
  }

  @Override
  public CompletableFuture<Optional<RoleRecord>> read() {
    return answer(() -> lease().view(), this::isSettled);
  }

  @Override
  public CompletableFuture<Optional<RoleRecord>> replace(RoleRecord seen, RoleRecord next) {
    if (next.token().isPresent() && !isSettled(seen)) {
      // Arming can wait until the operation has ended. Disarming cannot.
      return read();
    }
    written = time.nanos();
    RoleView known = last;
    return answer(
            () -> {
              RoleLease lease = lease();
              RoleView now = shows(known, seen) ? known : lease.view();
              return shows(now, seen) ? lease.swap(now, next) : now;
            },
            any -> true)
        .thenApply(
            now -> {
              if (shows(last, next)) {
                rewritten.run();
              }
              return now;
            });
  }

  private static boolean shows(RoleView view, RoleRecord record) {
    return view.record().filter(known -> known.nonce().equals(record.nonce())).isPresent();
  }

  /** Leaves half of the write lease for the next heartbeat, as long as a call has a chance. */
  private Duration timeout() {
    return state
        .writeLease
        .get()
        .map(left -> Comparators.max(LIMIT, Comparators.min(LONGEST, left.dividedBy(2))))
        .orElse(LONGEST);
  }

  private CompletableFuture<Optional<RoleRecord>> answer(
      Supplier<RoleView> call, Predicate<RoleRecord> counts) {
    Optional<RoleRecord> answer = Optional.empty();
    try {
      last = calls.within(timeout(), call);
      answer = last.record().filter(counts);
      news.isWell("role record for failover");
    } catch (Ec2ClusterException unanswered) {
      news.say("role record for failover", "no answer: " + unanswered.getMessage());
    }
    return CompletableFuture.completedFuture(answer);
  }

  @Override
  public Optional<RoleRecord> promotion(RoleRecord found) {
    try {
      OperationContext context = context();
      RoleTransfer transfer =
          new RoleTransfer(
              context.cloud().zone(),
              context.names(),
              new Candidates(context).of(engine.node(context)),
              context.time(),
              context.random());
      PromotionVerdict verdict =
          transfer.judge(new RoleView(last.stored(), Optional.of(found), last.primary()));
      if (verdict instanceof PromotionVerdict.Allowed allowed) {
        return Optional.of(allowed.next());
      }
      news.say("takeover", "not allowed: " + verdict);
    } catch (Ec2ClusterException unreadable) {
      news.say("takeover", "not possible: " + unreadable.getMessage());
    }
    return Optional.empty();
  }

  private RoleLease lease() {
    return RoleSteps.lease(context(), LIMIT);
  }

  private OperationContext context() {
    return part.run("agent").context();
  }
}
