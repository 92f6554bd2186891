package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.common.WakeUpSignal;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.internal.primary.transfer.PoolerPause;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Pooler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Keeps the poolers pointed at the primary, and ends a pause whose command is gone or late. It has
 * a thread of its own, because clients cannot wait for the end of an action.
 */
public final class PoolerReconciler {
  private static final Duration TICK = Duration.ofSeconds(1);

  /** How often a successor is asked whether it serves. */
  private static final Duration POLL = Duration.ofMillis(20);

  private static final Duration RETRY = Duration.ofSeconds(3);

  /** How often repointing is repeated, because a pooler may have been set up anew. */
  private static final Duration AGAIN = Duration.ofMinutes(1);

  /** How long the agents of another cluster may take to name their primary. */
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(10);

  private static final String SUBJECT = "poolers";

  private final ManagedEngine engine;
  private final Samples samples;
  private final BooleanSupplier servesWriters;
  private final AgentLog log;
  private final Time time;
  private final StateFile paused;
  private final StopNote stopped;
  private final CurrentNode node;
  private final WakeUpSignal changed = new WakeUpSignal();
  private final RoleStorage storage;
  private final ForwardedPrimary forwarded;

  /** The poolers that may still be paused by a node that has died. */
  private final Set<String> toResume = new HashSet<>();

  private volatile Optional<Destination> tried = Optional.empty();
  private volatile boolean configured;
  private long announced;
  private long next;
  private long changes;

  /** Whether the last round has found no pause, and the poolers' destination. */
  private volatile boolean calm;

  /**
   * Where the poolers have to lead.
   *
   * @param foreign whether that is the primary of the cluster to which this one forwards
   * @param inCharge whether this node is the primary of its own cluster
   */
  private record Destination(Member primary, boolean foreign, boolean inCharge) {}

  /**
   * Creates the reconciler without calling any pooler.
   *
   * @param servesWriters whether load balancers are told to send writers to this node
   */
  public PoolerReconciler(
      ManagedEngine engine,
      CurrentNode node,
      Samples samples,
      BooleanSupplier servesWriters,
      AgentLog log) {
    OperationContext context = engine.context();
    this.engine = engine;
    this.samples = samples;
    this.servesWriters = servesWriters;
    this.log = log;
    this.time = context.time();
    this.announced = time.nanos();
    this.paused = PoolerPause.note(context);
    this.stopped = new StopNote(context);
    this.node = node;
    this.storage = RoleStorage.of(context);
    this.forwarded = new ForwardedPrimary(engine.id(), changed::raise);
  }

  /** Called after each sample. */
  public void notice() {
    if (!configured) {
      return;
    }
    Optional<Destination> member = primary().or(this::successor);
    if (member.filter(this::isNew).isPresent() || (calm && paused.exists())) {
      changed.raise();
    }
  }

  /** Called when a pause is announced. Anybody may do that, so most calls are ignored. */
  public synchronized void expectPause() {
    if (time.nanos() - announced > RETRY.toNanos()) {
      announced = time.nanos();
      // A console that is silent must not hold up the repointing of another.
      DaemonThreads.start(
          "pooler-login", () -> tried.map(Destination::primary).ifPresent(this::logIn));
    }
  }

  /** Logs in to the poolers ahead of a pause. The engine keeps the sessions for a while. */
  private void logIn(Member primary) {
    try {
      for (Pooler pooler : poolers()) {
        boolean _ = Interruptible.ask(() -> pooler.leadsTo(primary));
      }
    } catch (EnvironmentException | UsageException later) {
      // Repointing tries again, and reports it.
    }
  }

  private List<Pooler> poolers() {
    return node.get()
        .poolers(Set.of(engine.context().cloud().metadata().address().orElse("localhost")));
  }

  /** Follows a change of the forwarding at once, and returns where the poolers will lead. */
  Member awaitDestination() throws InterruptedException {
    TimeLimit limit = TimeLimit.of(time, FIRST_ANSWER, "");
    Optional<Destination> found = primary();
    while (found.isEmpty() && !limit.isOver()) {
      time.sleep(POLL);
      found = primary();
    }
    changed.raise();
    return found
        .orElseThrow(() ->
            new EnvironmentException(
                "the poolers cannot be pointed at the primary: "
                    + forwarded.problem().orElse("there is none")))
        .primary();
  }

  /** Stops following another cluster. */
  public void end() {
    var _ = forwarded.of(Optional.empty());
  }

  private Optional<Destination> primary() {
    Optional<ClusterAddress> other = storage.forwardsTo();
    Optional<Member> foreign = forwarded.of(other);
    if (other.isPresent()) {
      return foreign.map(primary -> new Destination(primary, true, samples.isPublished()));
    }
    return samples
        .record()
        .filter(record ->
            record.isOwnedBy(samples.self())
                ? servesWriters.getAsBoolean()
                : RolePhase.isPublished(record))
        .map(this::ownerOf);
  }

  private Destination ownerOf(RoleRecord record) {
    return new Destination(Members.of(record.owner()), false, record.isOwnedBy(samples.self()));
  }

  private boolean isNew(Destination primary) {
    return !tried.equals(Optional.of(primary));
  }

  /** Another node that has just taken an offered role. It serves before that is published. */
  private Optional<Destination> successor() {
    return samples
        .reading()
        .filter(any -> storage.forwardsTo().isEmpty())
        .filter(read -> time.nanos() - read.begun() < SuccessorWatch.PROMOTION.toNanos())
        .flatMap(NodeSnapshot.Reading::record)
        .filter(record -> !record.isOwnedBy(samples.self()))
        .filter(record -> RolePhase.isBeingTaken(record, record.owner().instanceId()))
        .map(this::ownerOf);
  }

  private boolean serves(Destination successor) {
    return AgentClient.of(engine.context(), engine.id(), successor.primary()).servesWriters();
  }

  public void awaitNextRound() throws InterruptedException {
    Duration usual = calm ? RETRY : TICK;
    changed.await(configured && successor().filter(this::isNew).isPresent() ? POLL : usual);
  }

  public void round() throws InterruptedException {
    boolean pausing = paused.find().isPresent();
    calm = !pausing;
    long changesNow = node.refresh();
    if (changesNow != changes || !configured) {
      changes = changesNow;
      next = time.nanos();
      configured = PoolerPause.isConfigured(node.get());
    }
    if (!configured && !pausing) {
      return;
    }
    // While this primary hands over, its last samples may be out of date.
    Optional<Destination> primary =
        primary()
            .or(() -> successor().filter(this::serves))
            .filter(now ->
                !(pausing
                    && stopped.isPresent()
                    && now.primary().instanceId().equals(samples.self())));
    if (primary.isEmpty()) {
      // A node whose promotion has failed may have pointed the poolers at itself.
      calm = false;
      next = time.nanos();
    } else if (isNew(primary.get()) || time.nanos() - next > 0) {
      repoint(primary.get());
    }
    if (pausing) {
      endPause();
    }
  }

  private void repoint(Destination destination) throws InterruptedException {
    Member primary = destination.primary();
    boolean tookOver = tried.isPresent() && isNew(destination) && destination.inCharge();
    tried = Optional.of(destination);
    next = time.nanos() + RETRY.toNanos();
    List<String> failures = new ArrayList<>();
    boolean moved = false;
    for (Pooler pooler : poolers()) {
      try {
        if (tookOver) {
          toResume.add(pooler.name());
        }
        if (destination.foreign()
            ? pooler.forward(primary, destination.inCharge())
            : pooler.repoint(primary)) {
          moved = true;
          toResume.add(pooler.name());
          log.info(pooler.name() + " now sends its clients to " + primary);
        } else if (toResume.contains(pooler.name()) && !pooler.leadsTo(primary)) {
          // Another member's agent repoints and resumes it.
          toResume.remove(pooler.name());
        }
        if (toResume.contains(pooler.name())) {
          pooler.resume();
          toResume.remove(pooler.name());
        }
      } catch (EnvironmentException | UsageException | RefusedException failed) {
        failures.add(String.valueOf(failed.getMessage()));
      }
    }
    if (failures.isEmpty()) {
      // A transaction may have reached the former primary in the last moment.
      next = time.nanos() + (moved ? RETRY : AGAIN).toNanos();
      log.clearWarning(SUBJECT);
    } else {
      log.warn(
          SUBJECT, "not pointed at the primary, will be retried: " + String.join("; ", failures));
    }
  }

  /**
   * Resumes the clients if their pause is overdue, or its command is gone. Until the deadline,
   * clients are better off waiting for a server that is being brought back.
   */
  private void endPause() throws InterruptedException {
    OperationContext context = engine.context();
    PoolerPause clients = new PoolerPause(new LocalEngine(context, engine.id(), node.get()));
    boolean served =
        !stopped.isPresent()
            || samples
                .record()
                .filter(record -> RolePhase.isPublishedBeside(record, samples.self()))
                .isPresent();
    // A command that has just released the lock may have ended its pause before.
    if (clients.isOverdue()
        || (served && ActionResults.isUnlocked(engine) && paused.find().isPresent())) {
      log.warn(
          "pause",
          "the command that paused the clients has died or exceeded max-pause, so the "
              + "agent resumes the clients");
      clients.endByRecord(context.progress());
      if (paused.find().isEmpty()) {
        log.clearWarning("pause");
      }
    }
  }
}
