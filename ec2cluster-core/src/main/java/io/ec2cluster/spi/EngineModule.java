package io.ec2cluster.spi;

import io.ec2cluster.agent.Task;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.config.SharedKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.doctor.Inspection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * An engine that a jar adds to ec2cluster, with its settings and operations. Modules are found by
 * {@link java.util.ServiceLoader} or passed to the builder. They are stateless and thread-safe.
 *
 * <p>Software with one primary implements {@link RoleEngine} instead.
 */
public interface EngineModule {
  /**
   * The engine's id, a lower-case DNS label. It is also the name of its configuration section and
   * of its command.
   */
  String id();

  /** One sentence, shown by {@code ec2cluster engines} and in the help. */
  String summary();

  /** The record type of the engine's configuration section; {@link NoSettings} by default. */
  default Class<? extends Record> settings() {
    return NoSettings.class;
  }

  /**
   * The keys of the engine's section that the cluster's configuration may hold; none by default. An
   * engine without a primary has such a configuration only if it names some.
   */
  default List<SharedKey> sharedKeys() {
    return List.of();
  }

  /**
   * The steps by which {@code config apply} lets the members try a new version, for an engine
   * without a primary. Reads only. None by default: the version then becomes current untried.
   *
   * @param context has the new version's settings
   * @param version gives the version's number to a step that runs
   * @param skip the nodes that the user leaves out
   */
  default List<Step> rollout(OperationContext context, LongSupplier version, List<String> skip)
      throws InterruptedException {
    return List.of();
  }

  /**
   * The engine's own operations, in addition to those that core supplies for role engines; none by
   * default.
   */
  default List<Operation<?>> operations() {
    return List.of();
  }

  /**
   * What {@code doctor} checks for this engine on this node; nothing by default. Put everything
   * that takes time or may fail into the inspections themselves: they run in parallel, each on its
   * own thread. They must not change anything.
   */
  default List<Inspection> inspections(OperationContext context) {
    return List.of();
  }

  /**
   * Tasks that {@code ec2cluster agent} repeats for this engine on this node, in addition to what
   * core does for role engines; none by default.
   */
  default List<Task> tasks(OperationContext context) {
    return List.of();
  }

  /**
   * Starts what the agent offers to this engine's clients, such as a listener that tells them where
   * the primary is; nothing by default. The agent closes the result when it ends.
   *
   * @param view never blocks once a listener is registered; it may know no primary at first
   */
  default Optional<AutoCloseable> serveClients(OperationContext context, ClusterView view) {
    return Optional.empty();
  }

  /**
   * Whether the engine uses {@link OperationContext#coordination}. If so, core also supplies the
   * command {@code coordination create}. False by default.
   */
  default boolean coordinates() {
    return false;
  }

  /**
   * The table in which core keeps the history of an engine without a primary. By default it is the
   * back end's; an engine whose nodes span regions names the one that they share.
   */
  default RecordTable records(OperationContext context) {
    return context.cloud().records();
  }

  /**
   * Whether the engine's changes work on this node. If so, core runs only one of them at a time per
   * node and cluster, and refuses a second one with a message that names the first. False by
   * default, for engines that change shared resources or do their own locking.
   */
  default boolean worksOnNode() {
    return false;
  }

  /**
   * What {@code config check} warns of: settings that are valid, but weaken what the cluster
   * promises. Asks no server, and reads only files that hold further settings. None by default.
   *
   * @param own this engine's settings, as the record type that {@link #settings()} declares
   * @throws io.ec2cluster.UsageException if such a file is missing or wrong
   */
  default List<String> warnings(ClusterSettings cluster, Record own) {
    return List.of();
  }
}
