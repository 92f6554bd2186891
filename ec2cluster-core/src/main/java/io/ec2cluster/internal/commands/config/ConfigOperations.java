package io.ec2cluster.internal.commands.config;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.RoleEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The operations on the cluster's configuration. They run with the machine's own file alone, so
 * that they can replace a version that does not work.
 *
 * @param config empty without {@code cluster-config}
 * @param file the machine's own file
 * @param contexts makes a context with the settings of a configuration
 */
public record ConfigOperations(
    EngineModule engine,
    Optional<SharedConfig> config,
    Optional<Path> file,
    ConfigurationScope scope,
    Function<Configuration, OperationContext> contexts) {
  /** The beginning of their ids. */
  public static final String PREFIX = "config ";

  /** The operations for lists and help: without a configuration they refuse to run. */
  public static List<Operation<?>> declared(EngineModule engine) {
    return new ConfigOperations(
            engine,
            Optional.empty(),
            Optional.empty(),
            ConfigurationScope.of(Map.of(), Map.of()),
            any -> {
              throw noStore();
            })
        .all();
  }

  public List<Operation<?>> all() {
    return ofAnyEngine().stream()
        .filter(one -> engine instanceof RoleEngine || !one.id().equals(PREFIX + "compare"))
        .toList();
  }

  private List<Operation<?>> ofAnyEngine() {
    return List.of(
        new Query<>(
            PREFIX + "get",
            "Print the file of the cluster's current configuration",
            ConfigQueries.GetOptions.class,
            (context, options) -> ConfigQueries.get(context, required(), options)),
        new Change<>(
                PREFIX + "apply",
                "Try a new version of the cluster's configuration on one member, roll it out, and make it current",
                ApplyOptions.class,
                (context, options) ->
                    new ConfigRolloutPlan(context, required(), options).plan(contexts))
            .onOtherNodes(),
        new Query<>(
            PREFIX + "history",
            "Show who has changed what in the cluster's configuration, and when",
            ConfigQueries.HistoryOptions.class,
            (context, options) -> ConfigQueries.history(context, required(), options)),
        new Query<>(
            PREFIX + "compare",
            "For a stack's scripts: exit 10 if nothing is stored yet, and this node's version 0 differs from the primary's",
            NoSettings.class,
            (context, options) -> ConfigQueries.compare(context, required())),
        new Change<>(
                PREFIX + "move",
                "Move the keys that all members share from the node's file into a store",
                MoveToStorePlan.Options.class,
                (context, options) ->
                    new MoveToStorePlan(context, engine, options, requiredFile(), scope).plan())
            .onOtherNodes());
  }

  private SharedConfig required() {
    return config.orElseThrow(ConfigOperations::noStore);
  }

  private static UsageException noStore() {
    return new UsageException(
        "this machine's file has no cluster-config, so there is no stored configuration. 'ec2cluster config move --to s3://BUCKET/PREFIX' on the nodes creates one");
  }

  private Path requiredFile() {
    return file.orElseThrow(
        () -> new UsageException("found no configuration file: name the node's by --config"));
  }

  /** What {@code doctor} checks; nothing without {@code cluster-config}. */
  public List<Inspection> inspections(OperationContext context) {
    if (config.isEmpty()) {
      return List.of();
    }
    Inspection store =
        new Inspection(
            "cluster-config",
            "see the manual's page on the cluster's configuration; nodes need /usr/share/ec2cluster/iam/cluster-config.json",
            () -> store(config.get()));
    return context.settings().failover() == ClusterSettings.FailoverPolicy.AUTOMATIC
            || !(engine instanceof RoleEngine)
        ? List.of(store)
        : List.of(
            store,
            new Inspection(
                "requests",
                "run 'ec2cluster coordination create', and add /usr/share/ec2cluster/iam/failover.json to this node's role",
                () -> {
                  var _ =
                      context
                          .coordination()
                          .records()
                          .read(TableHeartbeatStore.key(context, "request"));
                  return Finding.ok(
                      "the DynamoDB table, through which 'config apply' reaches the agent, can be read");
                }));
  }

  private static Finding store(SharedConfig config) {
    Optional<ConfigVersion> current =
        config.store().within(SharedConfig.BRIEFLY).read().pointer().current().or(config::initial);
    current.ifPresent(config::bind);
    return Finding.ok(
        "version %d in %s fits this machine's file"
            .formatted(current.map(ConfigVersion::number).orElse(0L), config.store().location()));
  }
}
