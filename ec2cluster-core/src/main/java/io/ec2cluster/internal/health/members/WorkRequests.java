package io.ec2cluster.internal.health.members;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The record by which requests travel. It lies beside the heartbeat lease, and is never deleted, so
 * it needs no further permission.
 */
public final class WorkRequests {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration BETWEEN_WAKES = Duration.ofSeconds(3);

  /** Enough for an agent that cannot be woken, which polls every 20 s. */
  public static final Duration REPORT_TIMEOUT = Duration.ofSeconds(25);

  private final OperationContext context;
  private final RecordStore store;
  private final RecordKey key;
  private final boolean acceptsLoss;

  /** That of the last request which this object has given. */
  private String ownId = "";

  public WorkRequests(OperationContext context, RecordTable table) {
    this(context, table, false);
  }

  /** For a command that was given {@code --accept-data-loss}, or not. */
  public WorkRequests(OperationContext context, RecordTable table, boolean acceptsLoss) {
    this.acceptsLoss = acceptsLoss;
    this.context = context;
    this.store = new RecordStore(table, context.time(), context.random());
    this.key = TableHeartbeatStore.key(context, "request");
  }

  /** Whether the agents take requests, and store their {@link MemberFacts}. */
  public static boolean areTaken(ClusterSettings settings) {
    return settings.failover() == ClusterSettings.FailoverPolicy.AUTOMATIC
        || settings.clusterConfig().isPresent();
  }

  /** Writes a record that has no rival writers, unless it has this text. */
  public static void put(OperationContext context, RecordKey key, String text)
      throws InterruptedException {
    RecordStore store = context.coordination().records();
    Optional<StoredRecord> seen = store.read(key);
    if (!seen.map(StoredRecord::value).equals(Optional.of(text))) {
      var _ = write(store, key, seen, text);
    }
  }

  private static boolean write(
      RecordStore store, RecordKey key, Optional<StoredRecord> seen, String text)
      throws InterruptedException {
    return (seen.isPresent() ? store.replace(seen.get(), text) : store.create(key, text))
        .isPresent();
  }

  /** The last request. */
  public Optional<WorkRequest> read() {
    return store.read(key).map(StoredRecord::value).flatMap(WorkRequest::parse);
  }

  /** Replaces a request if the stored one passes a test, and returns whether it did. */
  public boolean replace(Predicate<WorkRequest> expected, WorkRequest next)
      throws InterruptedException {
    Optional<StoredRecord> seen = store.read(key);
    Optional<WorkRequest> stored = seen.map(StoredRecord::value).flatMap(WorkRequest::parse);
    return stored.isPresent()
        && stored.get().id().equals(next.id())
        && stored.get().outcome().isEmpty()
        && expected.test(stored.get())
        && write(store, key, seen, next.text());
  }

  /** Has this node's own agent carry a request out, when it is its turn, and throws its failure. */
  public void askOwn(String engine, WorkRequest.Kind kind, long epoch, StepContext step)
      throws InterruptedException {
    String self = context.cloud().metadata().instanceId();
    require(
        ask(
            AgentClient.own(context, engine),
            kind,
            self,
            epoch,
            Optional.empty(),
            step,
            step::progress));
  }

  /** Has a member's agent carry a request out, and returns the answer. */
  public WorkRequest ask(
      String engine,
      WorkRequest.Kind kind,
      Member member,
      long epoch,
      Optional<String> argument,
      StepContext step)
      throws InterruptedException {
    return ask(
        AgentClient.of(context, engine, member),
        kind,
        member.instanceId(),
        epoch,
        argument,
        step,
        step::progress);
  }

  /** What a member says of its server now. For a planner, which has no step that shows the wait. */
  public MemberFacts report(String engine, Member member, long epoch) throws InterruptedException {
    StepContext planner = context.progress();
    TimeLimit limit = TimeLimit.of(planner.time(), REPORT_TIMEOUT, "");
    AtomicBoolean shown = new AtomicBoolean();
    Consumer<String> waiting =
        message -> {
          if (limit.isOver()) {
            throw new DeadlineException(
                "its agent did not answer within " + TimeLimit.rounded(REPORT_TIMEOUT));
          }
          if (limit.waited().compareTo(BETWEEN_WAKES) > 0 && !shown.getAndSet(true)) {
            planner.progress("waiting for a report from " + member.instanceId());
          }
        };
    WorkRequest answer =
        ask(
            AgentClient.of(context, engine, member),
            WorkRequest.Kind.REPORT,
            member.instanceId(),
            epoch,
            Optional.empty(),
            planner,
            waiting);
    require(answer);
    return MemberFacts.parse(answer.message());
  }

  /**
   * Tells {@code waiting} the reason before each pause. If that throws, the request is withdrawn.
   */
  private WorkRequest ask(
      AgentClient agent,
      WorkRequest.Kind kind,
      String member,
      long epoch,
      Optional<String> argument,
      StepContext step,
      Consumer<String> waiting)
      throws InterruptedException {
    Optional<StoredRecord> seen = awaitFree(step, waiting);
    WorkRequest request =
        new WorkRequest(
            Nonces.fresh(context.random()),
            kind,
            member,
            epoch,
            argument,
            acceptsLoss,
            step.time().now().plus(WorkRequest.LIFE),
            false,
            Optional.empty(),
            false,
            "");
    try {
      if (!write(store, key, seen, request.text())) {
        throw rival();
      }
      ownId = request.id();
      WorkRequest answer = awaitAnswer(request, agent, step, waiting);
      if (!answer.isQuestion() && answer.outcome().equals(Optional.of(Outcome.DONE))) {
        answer.notes().forEach(step::note);
      }
      return answer;
    } finally {
      withdraw(request, step);
    }
  }

  /**
   * The request of a run that was interrupted may still be carried out. Another run's answer is
   * left for a second, in which that run reads it.
   */
  private Optional<StoredRecord> awaitFree(StepContext step, Consumer<String> waiting)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), context.settings().roleDeadline(), "role-deadline");
    Optional<StoredRecord> before = Optional.empty();
    while (true) {
      Optional<StoredRecord> seen = store.read(key);
      Optional<WorkRequest> recent =
          seen.map(StoredRecord::value)
              .flatMap(WorkRequest::parse)
              .filter(
                  last -> !last.id().equals(ownId) && step.time().now().isBefore(last.expires()));
      if (recent.isEmpty() || (recent.get().outcome().isPresent() && seen.equals(before))) {
        return seen;
      }
      if (limit.isOver()) {
        throw rival();
      }
      if (recent.get().outcome().isEmpty()) {
        waiting.accept(
            limit.words("waiting for the end of an earlier request to " + recent.get().member()));
      }
      before = seen;
      step.time().sleep(Duration.ofSeconds(1));
    }
  }

  /** An agent that works renews the request, and each of its steps has a deadline. */
  private WorkRequest awaitAnswer(
      WorkRequest request, AgentClient agent, StepContext step, Consumer<String> waiting)
      throws InterruptedException {
    WorkRequest last = request;
    TimeLimit silence = TimeLimit.of(step.time(), WorkRequest.LIFE, "");
    TimeLimit woken = TimeLimit.of(step.time(), Duration.ZERO, "");
    while (last.outcome().isEmpty()) {
      if (silence.isOver()) {
        throw new DeadlineException(
            last.taken()
                ? "the agent of %s has stopped answering: see 'ec2cluster status', then run this again"
                    .formatted(last.member())
                : "the agent of %s did not take the request within a minute: expected a running agent of this version, with 'failover: automatic' or 'cluster-config', and a clock that agrees with this one"
                    .formatted(last.member()));
      }
      if (!last.taken() && woken.isOver()) {
        agent.wake();
        woken = TimeLimit.of(step.time(), BETWEEN_WAKES, "");
      }
      waiting.accept(
          last.taken()
              ? "the agent of " + last.member() + " is working on it"
              : "waiting for the agent of " + last.member());
      step.time().sleep(PAUSE);
      WorkRequest now =
          read().filter(found -> found.id().equals(request.id())).orElseThrow(WorkRequests::rival);
      if (!now.equals(last)) {
        last = now;
        silence = TimeLimit.of(step.time(), WorkRequest.LIFE, "");
      }
    }
    return last;
  }

  private void withdraw(WorkRequest request, StepContext step) throws InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      if (!replace(stored -> !stored.taken(), request.answered(Outcome.INTERRUPTED, "withdrawn"))
          && read()
              .filter(now -> now.id().equals(request.id()) && now.isLive(step.time().now()))
              .isPresent()) {
        step.note("the agent of " + request.member() + " finishes what it has begun");
      }
    } catch (EnvironmentException unknown) {
      step.note("the request may still be taken within a minute: " + unknown.getMessage());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static RefusedException rival() {
    return new RefusedException(
        "another command gives requests to this cluster: wait for its end, see 'ec2cluster status', then run this again");
  }

  /** Throws the failure that an answer reports. */
  public static void require(WorkRequest answer) {
    String message = "on " + answer.member() + ": " + answer.message();
    switch (answer.outcome().orElseThrow()) {
      case DONE -> {}
      case BAD_USAGE -> throw new UsageException(message);
      case REFUSED -> throw new RefusedException(message);
      case NOT_REACHED -> throw new DeadlineException(message);
      default -> throw new EnvironmentException(message);
    }
  }
}
