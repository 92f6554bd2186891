package io.ec2cluster.internal.plan.schedule;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ScheduleForm;
import io.ec2cluster.config.ScheduledJob;
import io.ec2cluster.host.Machine;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs of the setting {@code schedule}. They are installed on the primary and removed
 * elsewhere. Each job first runs {@code lease check}, so that a job left behind on a former primary
 * does nothing.
 */
public final class ScheduledJobSteps {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledJobSteps.class);
  private static final String ROOT = "root";

  private final OperationContext context;
  private final String engine;
  private final Directories places;

  /**
   * The system directories for jobs.
   *
   * @param cron the directory of cron's files
   * @param units the directory of systemd's units
   * @param systemd a directory that exists if systemd manages the machine (sd_booted(3))
   * @param writable whether this process may write to a directory
   */
  record Directories(Path cron, Path units, Path systemd, Predicate<Path> writable) {
    static Directories of(Machine machine) {
      return new Directories(
          machine.at("/etc/cron.d"),
          machine.at("/etc/systemd/system"),
          machine.at("/run/systemd/system"),
          Files::isWritable);
    }
  }

  /**
   * Creates the schedule of this machine.
   *
   * @param engine the id of the engine whose role decides
   */
  public ScheduledJobSteps(OperationContext context, String engine) {
    this(context, engine, Machine.current());
  }

  /** The schedule of a machine. */
  public ScheduledJobSteps(OperationContext context, String engine, Machine machine) {
    this(context, engine, Directories.of(machine));
  }

  /** For tests: with other directories. */
  ScheduledJobSteps(OperationContext context, String engine, Directories places) {
    this.context = context;
    this.engine = engine;
    this.places = places;
  }

  /**
   * Checks, before anything is changed, whether the jobs can be installed or removed here for a
   * role.
   *
   * @throws io.ec2cluster.Ec2ClusterException if they cannot
   */
  public void require(Role role) throws InterruptedException {
    if (jobs().isEmpty() && !isLeftOver()) {
      return;
    }
    Map<JobInstaller, List<ScheduledJob>> outdated = outdated(role);
    if (installs(role) && !outdated.isEmpty()) {
      checkUsers();
    }
    for (var scheduler : outdated.entrySet()) {
      scheduler.getKey().check(scheduler.getValue());
    }
  }

  /**
   * The step that installs or removes the jobs for a role. There is none if no job is configured
   * and none is left from an earlier configuration.
   */
  public List<Step> steps(Role role) {
    if (jobs().isEmpty() && !isLeftOver()) {
      return List.of();
    }
    return List.of(
        (installs(role) ? installing() : removing())
            .doneIf(() -> outdated(role).isEmpty())
            .action(step -> set(role)));
  }

  private boolean installs(Role role) {
    return role == Role.PRIMARY && !jobs().isEmpty();
  }

  private Step.Builder installing() {
    return Step.named("install the scheduled jobs")
        .description(
            "Let this node run the jobs of the primary: "
                + jobs().stream()
                    .map(job -> job.name() + " (" + job.calendar() + ")")
                    .collect(Collectors.joining(", ")));
  }

  private Step.Builder removing() {
    return Step.named("remove the scheduled jobs")
        .description("Let this node run none of the jobs of the primary");
  }

  /** The schedulers that lack what a role needs, with the jobs that they are to have. */
  private Map<JobInstaller, List<ScheduledJob>> outdated(Role role) throws InterruptedException {
    Map<JobInstaller, List<ScheduledJob>> outdated = new LinkedHashMap<>();
    for (var scheduler : wanted(role).entrySet()) {
      if (!scheduler.getKey().holds(scheduler.getValue())) {
        outdated.put(scheduler.getKey(), scheduler.getValue());
      }
    }
    return outdated;
  }

  /** Only the chosen scheduler has jobs. It comes last, so that no job is installed twice. */
  private Map<JobInstaller, List<ScheduledJob>> wanted(Role role) {
    JobInstaller cron = new CronFiles(files(places.cron()), leaseCheck());
    JobInstaller systemd =
        new SystemdTimers(files(places.units()), leaseCheck(), context.commands());
    List<ScheduledJob> jobs = installs(role) ? jobs() : List.of();
    return jobs.isEmpty() || usesSystemd()
        ? ImmutableMap.of(cron, List.of(), systemd, jobs)
        : ImmutableMap.of(systemd, List.of(), cron, jobs);
  }

  private void set(Role role) throws InterruptedException {
    if (installs(role)) {
      checkUsers();
    }
    for (var scheduler : outdated(role).entrySet()) {
      scheduler.getKey().set(scheduler.getValue());
    }
  }

  private boolean usesSystemd() {
    ScheduleForm form = context.settings().scheduleAs();
    boolean systemd = Files.isDirectory(places.systemd());
    if (form == ScheduleForm.SYSTEMD && !systemd) {
      throw new EnvironmentException(
          "schedule-as is systemd, and there is no "
              + places.systemd()
              + ": systemd does not run this machine; set schedule-as to cron");
    }
    if (form == ScheduleForm.AUTO && !systemd && !Files.isDirectory(places.cron())) {
      throw new EnvironmentException(
          "nothing here can run the jobs of 'schedule': found neither %s nor %s, expected systemd or cron; install cron, or take 'schedule' out of the configuration"
              .formatted(places.systemd(), places.cron()));
    }
    return systemd && form != ScheduleForm.CRON;
  }

  private List<ScheduledJob> jobs() {
    return context.settings().schedule();
  }

  private ClusterJobFiles files(Path directory) {
    return new ClusterJobFiles(directory, context.cluster(), places.writable());
  }

  private List<String> leaseCheck() {
    return ImmutableList.<String>builder()
        .addAll(context.program())
        .add(engine, "lease", "check")
        .build();
  }

  /** A user without permission to read the directories cannot have left jobs there. */
  private boolean isLeftOver() {
    try {
      return !files(places.cron()).names().isEmpty() || !files(places.units()).names().isEmpty();
    } catch (EnvironmentException unreadable) {
      LOG.debug("no schedule is configured, and whether one is left over is not known", unreadable);
      return false;
    }
  }

  private void checkUsers() throws InterruptedException {
    if (context.program().isEmpty()) {
      throw new UsageException(
          "'schedule' needs the argument vector that runs ec2cluster, with which each job asks whether"
              + " this node is the primary: an application gives it with Ec2Cluster.builder().program(…)");
    }
    TreeSet<String> users = new TreeSet<>();
    jobs().forEach(job -> job.user().ifPresent(users::add));
    users.remove(ROOT);
    for (String user : users) {
      if (!context.commands().run(Command.of(List.of("id", "-u", "--", user))).succeeded()) {
        throw new EnvironmentException(
            "there is no user '"
                + user
                + "' on this machine ('id -u' knows none), as whom a job of 'schedule' runs: create"
                + " it, or correct the job's user");
      }
    }
  }
}
