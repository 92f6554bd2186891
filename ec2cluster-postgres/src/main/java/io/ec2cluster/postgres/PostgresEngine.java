package io.ec2cluster.postgres;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.ec2cluster.agent.Task;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.SharedKey;
import io.ec2cluster.config.Template;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.commands.certificates.CertificateOperations;
import io.ec2cluster.internal.demo.RoleDemo;
import io.ec2cluster.internal.os.CoreVersion;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.postgres.internal.access.PostgresSharedKeys;
import io.ec2cluster.postgres.internal.access.RemovedSettingWarnings;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.backup.WalReserve;
import io.ec2cluster.postgres.internal.connection.ConnectionStrings;
import io.ec2cluster.postgres.internal.format.RecoveryTemplate;
import io.ec2cluster.postgres.internal.migration.MigrationOperations;
import io.ec2cluster.postgres.internal.pooler.BuiltInPooler;
import io.ec2cluster.postgres.internal.replication.DurabilitySettings;
import io.ec2cluster.postgres.internal.replication.PrimarySession;
import io.ec2cluster.postgres.internal.replication.SlotPruning;
import io.ec2cluster.postgres.internal.server.ClusterCertificate;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.standby.StandbyNode;
import io.ec2cluster.postgres.internal.standby.StandbyOperations;
import io.ec2cluster.postgres.internal.steps.PasswordRefresh;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.postgres.internal.upgrade.UpgradeOperation;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.ChangeEffects;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * PostgreSQL 11 and newer: one primary, streaming or archive replicas. Stateless and safe for use
 * by several threads.
 */
public final class PostgresEngine implements RoleEngine {
  /** The engine's id: its configuration section and its command. */
  public static final String ID = Server.ENGINE;

  /** A smart shutdown waits for every session (documentation, "Shutting Down the Server"). */
  private static final Duration SESSION_LIFETIME = Duration.ofMinutes(2);

  private final Machine machine;

  /** The engine on this machine. */
  public PostgresEngine() {
    this(Machine.current());
  }

  /** The engine on a machine whose file tree begins elsewhere, for tests. */
  PostgresEngine(Machine machine) {
    CoreVersion.requireSame(PostgresEngine.class);
    this.machine = machine;
  }

  @Override
  public String id() {
    return ID;
  }

  @Override
  public String summary() {
    return "PostgreSQL: a primary and its streaming or archive replicas";
  }

  @Override
  public Class<PostgresSettings> settings() {
    return PostgresSettings.class;
  }

  @Override
  public List<Operation<?>> operations() {
    List<Operation<?>> own =
        List.of(
            RoleDemo.operation(new PostgresDemo(machine)),
            PasswordRotations.operation((context, none) -> PasswordRefresh.plan(server(context))),
            UpgradeOperation.of(this, this::server),
            CertificateOperations.authority(),
            CertificateOperations.renew(context -> new ClusterCertificate(server(context)).find()),
            new Change<>(
                "slots prune",
                "Drop the replication slots of members that are gone",
                SlotsPruneOptions.class,
                this::pruneSlots));
    return Stream.of(
            own, MigrationOperations.all(this::server), StandbyOperations.all(this, this::server))
        .<Operation<?>>flatMap(List::stream)
        .toList();
  }

  private Server server(OperationContext context) {
    return PostgresNode.server(context, context.settings(PostgresSettings.class), machine);
  }

  @Override
  public List<Task> tasks(OperationContext context) {
    List<Task> tasks = new ArrayList<>();
    tasks.add(SlotPruning.task());
    tasks.add(PasswordRotations.task());
    if (ClusterCertificate.isWanted(context.settings(), context.settings(PostgresSettings.class))) {
      tasks.add(CertificateOperations.task());
    }
    if (context.settings(PostgresSettings.class).standby().isPresent()) {
      tasks.add(StandbyOperations.task());
    }
    return tasks;
  }

  @Override
  public Optional<AutoCloseable> serveClients(OperationContext context, ClusterView view) {
    return Optional.of(
        PrimarySession.keepFor(context.settings(PostgresSettings.class), SESSION_LIFETIME));
  }

  private Plan pruneSlots(OperationContext context, SlotsPruneOptions options)
      throws InterruptedException {
    Server server = server(context);
    // The agent runs this regularly, and there may have been no room at the server's start.
    return Plan.builder()
        .add(new SlotPruning(context, server, options.grace()).plan())
        .steps(new WalReserve(server).keeping())
        .build();
  }

  @Override
  public List<String> warnings(ClusterSettings cluster, Record own) {
    PostgresSettings settings = (PostgresSettings) own;
    return Stream.of(
            DurabilitySettings.warnings(settings.settings(), cluster),
            ClusterCertificate.warnings(cluster, settings),
            BuiltInPooler.warnings(cluster, settings))
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public void check(ClusterSettings cluster, Record own, Consumer<Template> templates) {
    PostgresSettings settings = (PostgresSettings) own;
    settings.standby().ifPresent(source -> StandbySource.check(cluster, source));
    // Only the node that founds the cluster needs the primary's file.
    Stream.of(
            settings.recoveryTemplatePrimary().filter(Files::exists),
            settings.recoveryTemplateReplica())
        .flatMap(Optional::stream)
        .forEach(file -> RecoveryTemplate.values(file).forEach(templates));
  }

  @Override
  public Map<String, String> connectionStrings(
      OperationContext context, String writers, Optional<String> readers, int port) {
    PostgresSettings settings = context.settings(PostgresSettings.class);
    Map<String, String> hosts =
        new LinkedHashMap<>(RoleEngine.super.connectionStrings(context, writers, readers, port));
    if (settings.pooler()) {
      hosts.put("Writers, through the pooler", writers + ":" + settings.poolerPort());
    }
    return Maps.transformValues(hosts, new ConnectionStrings(context)::ofHost);
  }

  @Override
  public Map<String, String> listConnectionStrings(
      OperationContext context, List<String> members, int port) {
    return new ConnectionStrings(context).ofMembers(members, port);
  }

  @Override
  public List<Inspection> inspections(OperationContext context) {
    return new PostgresInspections(context, machine).all();
  }

  @Override
  public Optional<Backups> backups(OperationContext context) {
    Supplier<Server> server = Suppliers.memoize(() -> server(context));
    // A standby cluster archives nothing, and takes no backups.
    boolean standby =
        context.settings(PostgresSettings.class).standby().isPresent()
            && new StandbyNode(server.get()).follows();
    return standby ? Optional.empty() : Optional.of(new PostgresBackups(server));
  }

  @Override
  public List<SharedKey> sharedKeys() {
    return PostgresSharedKeys.all();
  }

  @Override
  public List<SharedKey> formerSharedKeys() {
    return PostgresSharedKeys.former();
  }

  @Override
  public ChangeEffects effects(Record before, Record after) {
    return RemovedSettingWarnings.of((PostgresSettings) before, (PostgresSettings) after);
  }

  @Override
  public EngineNode node(OperationContext context) {
    return new PostgresNode(context, context.settings(PostgresSettings.class), machine);
  }
}
