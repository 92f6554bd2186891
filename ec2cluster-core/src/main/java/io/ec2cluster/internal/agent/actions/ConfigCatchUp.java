package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.common.WakeUpSignal;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.config.ConfigPointer;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.internal.store.config.CopyState;
import io.ec2cluster.internal.store.config.NodeCopy;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Keeps this node at the current version of the cluster's configuration: after it was away, and
 * after a rollout has failed or was killed. It acts through requests to its own agent, so members
 * take turns, and a takeover goes first. One thread calls {@link #round}; another runs actions.
 */
public final class ConfigCatchUp {
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(30);

  /** The interval during a rollout, and while the server lacks a setting. */
  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(2);

  private static final Duration FIRST_RETRY = Duration.ofSeconds(15);
  private static final Duration LAST_RETRY = Duration.ofHours(1);
  private static final String SUBJECT = "cluster-config";

  private final ManagedEngine engine;
  private final ManagedEngine.Shared shared;
  private final SharedConfig config;
  private final NodeCopy copy;
  private final Samples samples;
  private final AgentLog log;
  private final Time time;
  private final ClusterSettings ofAgent;
  private final Runnable onAgentOutdated;
  private final WakeUpSignal tried = new WakeUpSignal();
  private volatile boolean agentOutdated;

  private boolean busy;
  private boolean rollout;
  private Deadline nextAttempt = Deadline.NONE;
  private int failures;

  public ConfigCatchUp(
      ManagedEngine engine,
      ManagedEngine.Shared shared,
      Samples samples,
      AgentLog log,
      Runnable onAgentOutdated) {
    OperationContext context = engine.context();
    this.engine = engine;
    this.shared = shared;
    this.config = shared.config();
    this.copy = config.copy();
    this.samples = samples;
    this.log = log;
    this.time = context.time();
    this.ofAgent = context.settings();
    this.onAgentOutdated = onAgentOutdated;
  }

  /** Whether this node's version has other settings for the agent than it runs with. */
  public boolean isAgentOutdated() {
    return agentOutdated;
  }

  public void awaitNextRound() throws InterruptedException {
    var _ = tried.await(busy ? BUSY_INTERVAL : IDLE_INTERVAL);
  }

  public void round() throws InterruptedException {
    Optional<CopyState> before = look();
    readStore(before);
    Optional<CopyState> now = look();
    if (!now.map(CopyState::version).equals(before.map(CopyState::version))) {
      now.ifPresent(state -> log.info(SUBJECT + ": taking version " + state.version().number()));
      failures = 0;
      nextAttempt = Deadline.NONE;
    }
    Optional<CopyState> due =
        now.filter(state ->
            !state.isSettled()
                && !nextAttempt.isAhead(time.nanos())
                && config.obstacle().isEmpty());
    busy = rollout || due.isPresent();
    if (due.isPresent() && !rollout && !agentOutdated && isReady()) {
      attempt(due.get());
    }
    if (!look().equals(before)) {
      samples.wantFacts();
    }
  }

  private synchronized Optional<CopyState> look() {
    Optional<CopyState> state = copy.find();
    samples.config(state);
    agentOutdated = config.outdates(ofAgent);
    if (agentOutdated) {
      onAgentOutdated.run();
    }
    return state;
  }

  /**
   * Reads the current version from the store. While the store does not answer, the node keeps its
   * version, and a rollout may go on.
   */
  private void readStore(Optional<CopyState> seen) {
    try {
      ConfigPointer pointer = config.store().within(SharedConfig.BRIEFLY).read().pointer();
      rollout = pointer.candidate(time.now()).isPresent();
      config.follow(seen, pointer);
      log.clearWarning(SUBJECT);
    } catch (EnvironmentException | UsageException failed) {
      log.warn(SUBJECT, "this node keeps its version: " + failed.getMessage());
    }
  }

  private boolean isReady() {
    return samples.lastState().isUp()
        && published().isPresent()
        && new StoredRoleState(engine.context()).epoch().isPresent()
        && ActionResults.isUnlocked(engine);
  }

  private Optional<RoleRecord> published() {
    return samples.record().filter(RolePhase::isPublished);
  }

  private void attempt(CopyState state) throws InterruptedException {
    try {
      advance(state);
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      failures++;
      nextAttempt =
          Deadline.at(time.nanos()).plus(Backoff.delay(FIRST_RETRY, LAST_RETRY, failures));
      String why = "version " + state.version().number() + ": " + failed.getMessage();
      log.warn(SUBJECT + ": not done, will be retried later: " + why);
      // The first failure is often only a primary that has just changed.
      if (failures > 1) {
        var _ = copy.replace(Optional.of(state), state.failed(why, false));
      }
    }
  }

  private void advance(CopyState state) throws InterruptedException {
    MemberFacts facts = MemberFacts.askWithLosses(engine.context(), engine.node());
    CopyState next;
    if (state.reloadDue()) {
      // A new node was started with its first copy.
      if (state.running().isPresent() || !facts.unapplied().isEmpty()) {
        ask(WorkRequest.Kind.RELOAD);
      }
      next = state.given(state.version(), false);
    } else if (waits(facts, state)) {
      restart(facts, state);
      return;
    } else if (!samples.isPublished() && engine.node().unfitForReaders().isPresent()) {
      // A replica can lower a limit only once it has replayed that the primary has done so.
      return;
    } else {
      next = state.settled();
      failures = 0;
    }
    var _ = copy.replace(Optional.of(state), next);
    tried.raise();
  }

  private static boolean waits(MemberFacts facts, CopyState state) {
    return !Collections.disjoint(facts.pending(), state.changed());
  }

  /**
   * Restarts a replica, or lets a primary hand over. A primary is never restarted in place, because
   * no person has chosen this moment.
   */
  private void restart(MemberFacts facts, CopyState state) throws InterruptedException {
    if (!samples.isPublished()) {
      ask(WorkRequest.Kind.RESTART_PENDING);
    } else if (!facts.primaryFirst() && areSuccessorsReady(state)) {
      ask(WorkRequest.Kind.HANDOVER);
    } else {
      nextAttempt = Deadline.at(time.nanos()).plus(FIRST_RETRY);
    }
  }

  private boolean areSuccessorsReady(CopyState state) {
    OperationContext context = engine.context();
    List<String> candidates =
        samples
            .failover()
            .state()
            .heartbeat()
            .filter(heartbeat -> !heartbeat.isPaused(time.now()))
            .map(heartbeat -> List.copyOf(heartbeat.candidates()))
            .orElse(List.of());
    return !candidates.isEmpty()
        && candidates.stream()
            .allMatch(id ->
                MemberFacts.read(context, id)
                    .filter(other -> other.configVersion().equals(state.running()))
                    .filter(other -> !waits(other, state))
                    .isPresent());
  }

  private void ask(WorkRequest.Kind kind) throws InterruptedException {
    OperationContext context = engine.context();
    long epoch = published().orElseThrow(() -> new RefusedException("no primary")).epoch();
    StepContext quiet =
        new NestedStepContext(context.progress()) {
          @Override
          public void progress(String message) {
            // The same log has the steps of the request itself.
          }
        };
    new WorkRequests(context, context.cloud().records()).askOwn(engine.id(), kind, epoch, quiet);
  }

  /**
   * Gives the server the version that is being rolled out. The copy becomes that version only if
   * the server has taken it.
   */
  Report tryCandidate(WorkRequest request) {
    ConfigVersion candidate = candidate();
    Configuration next = config.bind(candidate);
    Record own = next.section(engine.id(), engine.module().settings());
    boolean agentChanges = !next.cluster().equals(ofAgent);
    if (agentChanges) {
      Report checked =
          shared
              .trying()
              .apply(next.cluster(), own)
              .run(RoleOperations.requested(engine.engine(), request.as(WorkRequest.Kind.CHECK)));
      if (checked.outcome() != Outcome.DONE) {
        return checked;
      }
    }
    // If this fails or dies halfway, the server is given the copy's version again.
    copy.update(
        state -> state.wanting(state.version(), config.changedNames(state.version(), candidate)));
    Change<NoSettings> reload = RoleOperations.requested(engine.engine(), request);
    Step keep =
        Step.named("keep the version")
            .action(step -> copy.update(state -> state.given(candidate, agentChanges)));
    try {
      return shared
          .trying()
          .apply(ofAgent, own)
          .runBecause(
              "version " + candidate.number() + " of the configuration is rolled out",
              new Change<>(
                  "reload",
                  reload.summary(),
                  NoSettings.class,
                  (context, none) ->
                      Plan.builder().add(reload.planner().plan(context, none)).step(keep).build(),
                  reload.patience()));
    } finally {
      tried.raise();
      var _ = look();
    }
  }

  private ConfigVersion candidate() {
    return config
        .store()
        .within(SharedConfig.BRIEFLY)
        .read()
        .pointer()
        .candidate(time.now())
        .orElseThrow(() ->
            new RefusedException(
                "%s names no version that is being rolled out: expected the same cluster-config there as here, and clocks that agree"
                    .formatted(config.store().location())));
  }
}
