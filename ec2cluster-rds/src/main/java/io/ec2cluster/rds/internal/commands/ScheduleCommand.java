package io.ec2cluster.rds.internal.commands;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.rds.internal.commands.ScheduleCommand.Options.Format;
import io.ec2cluster.rds.internal.commands.ScheduleReport.Entry;
import io.ec2cluster.rds.internal.fleet.ConfiguredClusters;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.rds.internal.settings.ScheduleEntry;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Answers {@code schedule}: prints the configured table as entries for cron or systemd, which run
 * this program again.
 *
 * @param program the argument vector of this program
 * @param clustersFile the arguments that name the file of clusters
 */
public record ScheduleCommand(List<String> program, List<String> clustersFile) {
  /** Options of {@code schedule}. */
  public record Options(
      @Setting(value = "cluster of the configuration; all of them without it", positional = true)
          Optional<String> cluster,
      @Setting(value = "for cron or for systemd", defaultValue = "cron") Format format,
      @Setting("file of clusters, instead of the configuration's") Optional<Path> clusters) {
    /** What runs the entries. */
    public enum Format {
      /** Lines of a user's crontab. */
      CRON,
      /** Services and timers. */
      SYSTEMD
    }
  }

  public ScheduleCommand {
    program = List.copyOf(program);
    clustersFile = List.copyOf(clustersFile);
  }

  public static Query.Answer answer(OperationContext context, Options options) {
    if (context.program().isEmpty()) {
      throw new UsageException(
          "'schedule' needs the argument vector that runs ec2cluster: an application gives it with Ec2Cluster.builder().program(…)");
    }
    ConfiguredClusters configured = ConfiguredClusters.of(context, options.clusters());
    Map<String, RdsClusterSettings> asked = configured.oneOrAll(options.cluster());
    ScheduleCommand schedule =
        new ScheduleCommand(
            context.program(),
            options.clusters().map(ScheduleCommand::arguments).orElseGet(List::of));
    List<Entry> entries = new ArrayList<>();
    asked.forEach((name, settings) -> entries.addAll(schedule.entries(name, settings)));
    if (entries.isEmpty()) {
      throw new UsageException(
          "no schedule is configured: expected one below the cluster, such as schedule: [{calendar: \"0 8 * * *\", max-replicas: 3}]");
    }
    ScheduleReport report = new ScheduleReport(entries);
    String text =
        options.format() == Format.CRON ? ScheduleText.cron(report) : ScheduleText.systemd(report);
    return new Query.Answer(report, text, 0);
  }

  /** The path is absolute, because cron runs the command in another directory. */
  private static List<String> arguments(Path file) {
    return List.of("--clusters", file.toAbsolutePath().normalize().toString());
  }

  private List<Entry> entries(String cluster, RdsClusterSettings settings) {
    if (settings.needsRun() && !settings.schedule().isEmpty()) {
      throw new UsageException(
          "cluster '%s': found autoscale, time-zone or replica-class, which a crontab cannot follow. Use 'ec2cluster rds run' instead"
              .formatted(cluster));
    }
    List<Entry> entries = new ArrayList<>();
    for (ScheduleEntry entry : settings.schedule()) {
      entries.add(
          new Entry(
              cluster,
              entries.size() + 1,
              entry.moments().fields(),
              entry.moments().onCalendar(),
              entry.demand(),
              entry
                  .maxReplicas()
                  .map(most -> call("create-cluster", cluster, "--max-replicas", "" + most)),
              entry
                  .masterClass()
                  .map(given -> call("modify-instance", settings.master().instanceId(), given))));
    }
    return entries;
  }

  private List<String> call(String... arguments) {
    return ImmutableList.<String>builder()
        .addAll(program)
        .add("rds")
        .add(arguments)
        .addAll(clustersFile)
        .build();
  }
}
