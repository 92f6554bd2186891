package io.ec2cluster.rds;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.commands.history.HistoryRecorder;
import io.ec2cluster.internal.health.Monitor;
import io.ec2cluster.internal.os.CoreVersion;
import io.ec2cluster.rds.internal.commands.CreateClusterCommand;
import io.ec2cluster.rds.internal.commands.FleetSurvey;
import io.ec2cluster.rds.internal.commands.HaproxyCommand;
import io.ec2cluster.rds.internal.commands.ModifyInstanceCommand;
import io.ec2cluster.rds.internal.commands.PromoteCommand;
import io.ec2cluster.rds.internal.commands.RdsInspections;
import io.ec2cluster.rds.internal.commands.RunCommand;
import io.ec2cluster.rds.internal.commands.ScheduleCommand;
import io.ec2cluster.rds.internal.commands.StatusCommand;
import io.ec2cluster.rds.internal.demo.RdsDemo;
import io.ec2cluster.rds.internal.fleet.ConfiguredClusters;
import io.ec2cluster.rds.internal.settings.RdsSettings;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.Service;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** RDS: a master and as many read replicas as are asked for. */
public final class RdsModule implements EngineModule {
  private static final String SIZE = "make a master have as many replicas as asked for";

  /** An idle PostgreSQL master switches its WAL file this often (RDS User Guide, ReplicaLag). */
  private static final Duration IDLE_LAG = Duration.ofMinutes(5);

  /** Creates the module. It needs ec2cluster-core in the same version. */
  public RdsModule() {
    CoreVersion.requireSame(RdsModule.class);
  }

  @Override
  public String id() {
    return "rds";
  }

  @Override
  public String summary() {
    return "RDS: as many read replicas of a master as asked for, by one command";
  }

  @Override
  public Class<? extends Record> settings() {
    return RdsSettings.class;
  }

  @Override
  public List<String> warnings(ClusterSettings cluster, Record own) {
    return ConfiguredClusters.of((RdsSettings) own, Optional.empty()).byName().entrySet().stream()
        .filter(entry -> !entry.getValue().maxLag().isZero())
        .filter(entry -> entry.getValue().maxLag().compareTo(IDLE_LAG) <= 0)
        .map(entry ->
            "rds.clusters.%s.max-lag: with PostgreSQL, set more than 5m. Its replicas report that lag while the master is idle, and would count as lagging"
                .formatted(entry.getKey()))
        .toList();
  }

  @Override
  public List<Inspection> inspections(OperationContext context) {
    return RdsInspections.of(context);
  }

  @Override
  public List<Operation<?>> operations() {
    return List.of(
        new Change<>(
            "create-cluster", SIZE, CreateClusterCommand.Options.class, CreateClusterCommand::plan),
        new Change<>(
            "apply",
            "the same as create-cluster",
            CreateClusterCommand.Options.class,
            CreateClusterCommand::plan),
        new Change<>(
            "modify-instance",
            "give an instance another class, and keep it",
            ModifyInstanceCommand.Options.class,
            ModifyInstanceCommand::plan),
        new Change<>(
            "promote",
            "make a replica an instance of its own, for good",
            PromoteCommand.Options.class,
            PromoteCommand::plan),
        new Change<>(
            "haproxy",
            "write the HAProxy file of a cluster's readers, and reload it if it changed",
            HaproxyCommand.Options.class,
            HaproxyCommand::plan),
        new Query<>(
            "schedule",
            "print the table of sizes by the hour for cron or systemd",
            ScheduleCommand.Options.class,
            ScheduleCommand::answer),
        new Query<>(
            "status",
            "show the instances of a cluster, or of all",
            StatusCommand.Options.class,
            StatusCommand::answer),
        new Service<>(
            "run",
            "keep readers on sound replicas, and size the fleet by load and schedule",
            RunCommand.Options.class,
            (context, options) -> {
              HistoryRecorder history = new HistoryRecorder(this, context);
              history.during(() -> RunCommand.run(context, options, System.getenv(), history));
            },
            Optional.of(RunCommand::preview)),
        Monitor.operation(id(), FleetSurvey::checks),
        new Service<>(
            "demo",
            "replicas follow the load of a day, on a simulated RDS",
            NoSettings.class,
            RdsDemo::run));
  }
}
