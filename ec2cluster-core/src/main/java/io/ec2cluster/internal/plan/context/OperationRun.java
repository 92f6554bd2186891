package io.ec2cluster.internal.plan.context;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.plan.DelegatingPlanner;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.plan.PlanRunner;
import io.ec2cluster.internal.plan.RunContext;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.internal.plan.hook.FailureHook;
import io.ec2cluster.internal.store.SharedBackEnd;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Service;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of an engine's operation, with its context, lock and report. Not thread-safe. */
public final class OperationRun implements NodeContext.PlanExecution {
  private static final Logger LOG = LoggerFactory.getLogger(OperationRun.class);

  /** The id under which core itself runs: views, elections, and its part of {@code doctor}. */
  private static final String CORE = "core";

  private final EngineModule engine;
  private final String operation;
  private final OperationInputs inputs;
  private final PlanRunner runner;
  private final NodeContext context;
  private final List<String> notes = new ArrayList<>();
  private Consumer<String> noted = this::reportNote;
  private boolean isTask;
  private Optional<String> lockHolder = Optional.empty();

  public OperationRun(
      EngineModule engine,
      String operation,
      ClusterSettings settings,
      Record engineSettings,
      SharedBackEnd cloud,
      OperationInputs inputs) {
    this.engine = engine;
    this.operation = operation;
    this.inputs = inputs;
    this.runner = new PlanRunner(inputs.time(), inputs.random(), inputs.listener());
    this.context = new NodeContext(settings, engineSettings, cloud, inputs, this);
  }

  /** A context for what needs no engine: the view from outside, and elections. */
  public static OperationContext contextWithoutEngine(
      ClusterSettings settings, SharedBackEnd cloud, OperationInputs inputs) {
    return new OperationRun(
            new NoEngine(CORE, ""), "view", settings, new NoSettings(), cloud, inputs)
        .context();
  }

  private record NoEngine(String id, String summary) implements EngineModule {}

  /** Plans a change and runs it, unless this is a dry run. A failure is in the report. */
  public <O extends Record> Report change(Change<O> change, O options, boolean dryRun) {
    noted = notes::add;
    RunResult result = result(change, options, dryRun);
    context.trace().setActed(result.acted());
    new FailureHook(context, engine.id(), operation).runIfFailed(result, dryRun, progress());
    if (!dryRun) {
      context.finishCommand().ifPresent(notes::add);
    }
    return report(result, dryRun);
  }

  /** Runs a change as a periodic task of the agent. */
  public <O extends Record> TaskResult task(Change<O> change, O options) {
    isTask = true;
    return attempt(change, options);
  }

  /** Like {@link #change}, and tells whether another operation was in the way. */
  public <O extends Record> TaskResult attempt(Change<O> change, O options) {
    Report report = change(change, options, false);
    return new TaskResult(report, lockHolder, context);
  }

  /**
   * How a task has ended.
   *
   * @param lockHolder who had the node's lock, if that kept the task from running
   */
  public record TaskResult(Report report, Optional<String> lockHolder, OperationContext context) {}

  private <O extends Record> RunResult result(Change<O> change, O options, boolean dryRun) {
    try {
      return dryRun
          ? runner.dryRun(change.planner().plan(context, options))
          : locked(change, options);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return RunResult.failedToPlan(interrupted);
    } catch (NodeLock.HeldException held) {
      lockHolder = Optional.of(held.holder());
      return RunResult.failedToPlan(held);
    } catch (RuntimeException failure) {
      return RunResult.failedToPlan(failure);
    }
  }

  /** Runs a query. Notes are shown as progress, because an answer has no place for them. */
  public <O extends Record> Query.Answer ask(Query<O> query, O options)
      throws InterruptedException {
    return query.question().answer(context, options);
  }

  @Override
  public Optional<EngineModule> engine() {
    return Optional.of(engine);
  }

  /** The engine's inspections for {@code doctor}. */
  public List<Inspection> inspections() {
    return engine.inspections(context);
  }

  /** The context, for inspecting the node without running an operation. */
  public OperationContext context() {
    return context;
  }

  /**
   * Runs a service until it is done or interrupted. Notes, including those of its plans, are shown
   * as progress, because a service that runs for months has no final report.
   */
  public <O extends Record> void serve(Service<O> service, O options) throws InterruptedException {
    service.body().run(context, options);
  }

  private <O extends Record> RunResult locked(Change<O> change, O options)
      throws InterruptedException {
    if (!engine.worksOnNode() || !change.worksOnNode()) {
      return runner.run(change.planner().plan(context, options));
    }
    Change.Planner<O> planner = change.planner();
    if (planner instanceof DelegatingPlanner<O> delegating) {
      Optional<Plan> elsewhere = delegating.elsewhere(context, options);
      if (elsewhere.isPresent()) {
        return runner.run(elsewhere.get());
      }
      planner = delegating::here;
    }
    NodeLock lock = acquireLock(change.patience().apply(options));
    try (lock) {
      return runner.run(planner.plan(context, options));
    }
  }

  private NodeLock acquireLock(Duration patience) throws InterruptedException {
    Path state = context.stateDirectory();
    String instance = context.cloud().metadata().instanceId();
    Time time = inputs.time();
    return NodeLock.await(
        () ->
            isTask
                ? NodeLock.acquireForTask(state, lockName(), instance, operation, time)
                : NodeLock.acquire(state, lockName(), instance, operation, time),
        patience,
        time,
        progress()::progress);
  }

  /**
   * Other modules have a lock of their own, so that they do not block the role engine of a cluster
   * with the same name.
   */
  private String lockName() {
    return engine instanceof RoleEngine ? context.cluster() : context.cluster() + "." + engine.id();
  }

  @Override
  public Report run(NodeContext node, Plan plan) {
    RunResult result = runner.run(plan);
    result.notes().forEach(this::reportNote);
    return report(result, false);
  }

  @Override
  public StepContext progress() {
    return new RunContext(operation, inputs.time(), inputs.random(), inputs.listener(), noted);
  }

  private void reportNote(String note) {
    inputs.listener().progress(operation, "note: " + note);
  }

  private Report report(RunResult result, boolean dryRun) {
    List<String> all = new ArrayList<>(notes);
    all.addAll(metadataNotes());
    all.addAll(result.notes());
    Optional<String> cluster =
        isAboutNode() ? quietly(context::cluster) : context.settings().cluster();
    Optional<String> instance =
        isAboutNode() ? quietly(() -> context.cloud().metadata().instanceId()) : Optional.empty();
    Function<Optional<String>, Report> concluded =
        conclusion ->
            new Report(
                engine.id(),
                operation,
                cluster,
                instance,
                context.role().map(NodeContext.RoleInReport::role).map(Role::label),
                context
                    .role()
                    .map(role -> OptionalLong.of(role.epoch()))
                    .orElse(OptionalLong.empty()),
                result.outcome(),
                result.message(),
                dryRun,
                result.steps(),
                all,
                conclusion);
    Report bare = concluded.apply(Optional.empty());
    return result.outcome() == Outcome.DONE && !dryRun
        ? concluded.apply(
            Optional.of(quietly(context::conclusion).flatMap(text -> text).orElse(ended(bare))))
        : bare;
  }

  /** For people, to whom the number of the steps says nothing. */
  private static String ended(Report report) {
    if (!report.left().isEmpty()) {
      return "partly done";
    }
    return report.steps().stream().anyMatch(step -> step.outcome() == StepOutcome.DONE)
        ? "done"
        : "nothing to do";
  }

  private List<String> metadataNotes() {
    return isAboutNode()
        ? quietly(() -> context.cloud().metadata().notes()).orElse(List.of())
        : List.of();
  }

  /**
   * Whether the report should say which node this is. A role always belongs to a node, but
   * operations of other modules can run anywhere. Their reports must not read metadata that the
   * operation itself did not need, because outside of EC2 that takes seconds.
   */
  private boolean isAboutNode() {
    return engine instanceof RoleEngine || context.knowsNode();
  }

  /**
   * Leaves out of the report what a failed run could not find out; the failure itself gives the
   * reason.
   */
  private static <T> Optional<T> quietly(Supplier<T> supplier) {
    try {
      return Optional.of(supplier.get());
    } catch (Ec2ClusterException unknown) {
      LOG.debug("left out of the report", unknown);
      return Optional.empty();
    }
  }
}
