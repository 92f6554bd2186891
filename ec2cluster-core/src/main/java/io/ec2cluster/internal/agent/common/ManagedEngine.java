package io.ec2cluster.internal.agent.common;

import io.ec2cluster.Report;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.commands.history.HistoryRecorder;
import io.ec2cluster.internal.plan.OperationOptions;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * An engine that the agent manages.
 *
 * @param module the engine
 * @param operations its operations, including those that core supplies
 * @param runs creates a run of an operation, by its id
 * @param shared empty without {@code cluster-config}
 */
public record ManagedEngine(
    EngineModule module,
    List<Operation<?>> operations,
    Function<String, OperationRun> runs,
    Optional<Shared> shared) {
  /**
   * The cluster's configuration.
   *
   * @param trying the same engine with other settings than those in use
   */
  public record Shared(
      SharedConfig config, BiFunction<ClusterSettings, Record, ManagedEngine> trying) {}

  /** An engine whose settings never change. */
  public ManagedEngine(
      EngineModule module, List<Operation<?>> operations, Function<String, OperationRun> runs) {
    this(module, operations, runs, Optional.empty());
  }

  /** Copies the operations. */
  public ManagedEngine {
    operations = List.copyOf(operations);
  }

  public String id() {
    return module.id();
  }

  /** The engine, which has to be a role engine. */
  public RoleEngine engine() {
    return (RoleEngine) module;
  }

  /** A new context, which remembers nothing. */
  public OperationContext context() {
    return runs.apply("agent").context();
  }

  /** The role engine on this node, in a new context. */
  public EngineNode node() {
    return engine().node(context());
  }

  /** Lets {@code status} say why this attempt to bring the engine back has failed. */
  public void noteObstacle(Report attempt, AgentLog log) {
    new StoredRoleState(context())
        .noteObstacle(attempt.message(), failure -> log.warn("state directory", failure));
  }

  /**
   * The change with this id.
   *
   * @throws UsageException if there is none
   */
  public Change<?> change(String id) {
    return operations.stream()
        .filter(operation -> operation.id().equals(id))
        .filter(Change.class::isInstance)
        .map(operation -> (Change<?>) operation)
        .findFirst()
        .orElseThrow(() -> new UsageException("there is no change '" + id + "' to run as a task"));
  }

  /** Runs a change that has no options. A failure is in the report. */
  public Report run(Change<NoSettings> change) {
    return run(change, new NoSettings());
  }

  /** Runs a change. A failure is in the report. */
  public <O extends Record> Report run(Change<O> change, Record options) {
    return runs.apply(change.id()).change(change, OperationOptions.cast(change, options), false);
  }

  /** Like {@link #run(Change)}, with an entry in the cluster's history. */
  public Report runBecause(String cause, Change<NoSettings> change) {
    return attemptBecause(cause, change).report();
  }

  /** The same, and tells whether another operation was in the way. */
  public OperationRun.TaskResult attemptBecause(String cause, Change<NoSettings> change) {
    OperationRun.TaskResult ran = runs.apply(change.id()).attempt(change, new NoSettings());
    new HistoryRecorder(module, ran.context()).addAction(ran.report(), cause);
    return ran;
  }

  /** Like {@link #run(Change, Record)}, for a periodic task, which commands wait longer for. */
  public <O extends Record> OperationRun.TaskResult runTask(Change<O> change, Record options) {
    return runs.apply(change.id()).task(change, OperationOptions.cast(change, options));
  }
}
