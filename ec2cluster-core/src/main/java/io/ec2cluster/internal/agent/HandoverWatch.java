package io.ec2cluster.internal.agent;

import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.EngineState.Read;
import io.ec2cluster.internal.agent.HealthAnswers.Health;
import io.ec2cluster.internal.role.RoleOperations;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.internal.role.transfer.CandidatePart;
import io.ec2cluster.internal.run.NodeLock;
import io.ec2cluster.internal.write.Nonces;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The agent's part in handovers, with {@code failover: automatic}. On the candidate it accepts the
 * invitation and takes the offered role. On either node it finishes what a killed process left.
 *
 * <p>Anybody may call, because a call only makes the agent read the role record, which alone says
 * what is to be done. For use by one thread, except for {@link #wake}.
 */
final class HandoverWatch {
  private static final String HANDOVER = "handover";

  /** How long a reading serves for planning. After a wait for the node's lock it is repeated. */
  private static final Duration FRESH = Duration.ofMillis(500);

  /** The account's requests to Route 53 are limited, so calls that lead to nothing are too. */
  private static final Duration BETWEEN_CALLS = Duration.ofSeconds(2);

  private static final Duration SAVED_UP = BETWEEN_CALLS.multipliedBy(10);

  private final AgentPart part;
  private final RoleEngine engine;
  private final EngineState state;
  private final Time time;
  private final News news;
  private final Runnable urgent;
  private final Runnable look;
  private final Retry leftovers;
  private final Semaphore bell = new Semaphore(0);
  private final AtomicBoolean changed = new AtomicBoolean();
  private final AtomicReference<Optional<String>> called = new AtomicReference<>(Optional.empty());
  private volatile Optional<Ended> ended = Optional.empty();

  /** From when on a call is heard, by the monotonic clock. */
  private long free;

  private record Ended(String call, Health result) {}

  /**
   * Creates it.
   *
   * @param urgent makes room for a promotion, by ending the tasks that are under way
   * @param look looks at the engine now
   */
  HandoverWatch(
      AgentPart part,
      RoleEngine engine,
      EngineState state,
      Time time,
      News news,
      Runnable urgent,
      Runnable look) {
    this.part = part;
    this.engine = engine;
    this.state = state;
    this.time = time;
    this.news = news;
    this.urgent = urgent;
    this.look = look;
    this.leftovers = new Retry(time, Duration.ofSeconds(5), Duration.ofMinutes(1));
    this.free = time.nanos() - SAVED_UP.toNanos();
  }

  /**
   * Takes a call. Any thread may call this.
   *
   * @param call the text by which a primary knows its call; empty from a command that has only
   *     changed something on this node
   * @return how this call has ended, if it has
   */
  Optional<Health> wake(String call) {
    if (call.isEmpty()) {
      changed.set(true);
    } else {
      called.set(Optional.of(call));
    }
    bell.release();
    return result(call);
  }

  private Optional<Health> result(String call) {
    return ended.filter(last -> last.call().equals(call)).map(Ended::result);
  }

  /** Waits a moment for a call, and then does what there is to do. */
  void round() throws InterruptedException {
    if (bell.tryAcquire(1, TimeUnit.SECONDS)) {
      bell.drainPermits();
    }
    act();
  }

  /** Does what there is to do. */
  void act() {
    long now = time.nanos();
    if (now - free >= 0) {
      Optional<String> call = called.getAndSet(Optional.empty()).filter(id -> result(id).isEmpty());
      if (call.isPresent() || changed.getAndSet(false)) {
        free = now - Math.min(now - free, SAVED_UP.toNanos()) + BETWEEN_CALLS.toNanos();
        call.ifPresentOrElse(this::answer, this::refresh);
      }
    }
    Optional<RoleRecord> last = state.read().flatMap(Read::record);
    if (last.filter(this::invites).isPresent()) {
      withdraw();
    } else if (!isOffered(last)) {
      leftovers.succeeded();
    } else if (leftovers.isDue()) {
      leftovers.failed();
      RoleView view = read();
      if (isOffered(view.record())) {
        Health unused = play(view, () -> {});
      }
    }
  }

  private void refresh() {
    look.run();
    RoleView unused = read();
  }

  /** A reading that shows nothing to do may be out of date, so it does not end the call. */
  private void answer(String call) {
    RoleView view = read();
    if (CandidatePart.of(view.record(), state.self()) != CandidatePart.NONE) {
      Health result = play(view, () -> end(call, Health.yes("is the primary")));
      end(call, result);
      if (result.yes()) {
        free -= BETWEEN_CALLS.toNanos();
      } else {
        // The primary takes its offer back meanwhile.
        leftovers.failed();
      }
    }
  }

  private void end(String call, Health result) {
    ended = Optional.of(new Ended(call, result));
  }

  private Health play(RoleView view, Runnable published) {
    long begun = time.nanos();
    boolean offered = isOffered(view.record());
    news.say(
        "%s: this node %s the role of %s"
            .formatted(HANDOVER, offered ? "takes" : "is invited to take", state.cluster()));
    if (offered) {
      urgent.run();
    }
    Supplier<RoleView> fresh = () -> time.nanos() - begun < FRESH.toNanos() ? view : read();
    Report report =
        part.run("promote")
            .change(
                RoleOperations.partInHandover(
                    engine,
                    fresh,
                    record -> {
                      published.run();
                      state.reads(new Read(Optional.of(record), time.nanos()));
                      look.run();
                    }),
                new NoSettings(),
                false);
    if (report.outcome() != Outcome.DONE) {
      news.say(HANDOVER + ": not done: " + report.message());
      return Health.no("has failed: " + report.message());
    }
    if (offered) {
      news.say(HANDOVER + ": " + report.conclusion().orElse("done"));
    }
    return Health.yes("has done its part");
  }

  private boolean isOffered(Optional<RoleRecord> record) {
    return CandidatePart.of(record, state.self()) == CandidatePart.PROMOTE;
  }

  private boolean invites(RoleRecord record) {
    return state.isPublished(record) && record.invitation().isPresent();
  }

  /** Failover is not armed while an invitation stands, so none may outlive its command. */
  private void withdraw() {
    if (!leftovers.isDue()) {
      return;
    }
    OperationContext context = part.run("agent").context();
    NodeLock lock;
    try {
      lock =
          NodeLock.acquire(context.stateDirectory(), state.cluster(), state.self(), "agent", time);
    } catch (RefusedException commandRuns) {
      return;
    }
    try (lock) {
      leftovers.failed();
      RoleView view = read();
      Optional<RoleRecord> left = view.record().filter(this::invites);
      if (left.isPresent()) {
        news.say(HANDOVER + ": its command is gone, so the invitation is withdrawn");
        RoleRecord next =
            left.get().rewritten(Nonces.fresh(context.random()), OptionalLong.empty());
        state.reads(new Read(RoleSteps.lease(context).swap(view, next).record(), time.nanos()));
      }
    }
  }

  private RoleView read() {
    return state.readRecord(part.run("agent").context(), time.nanos());
  }
}
