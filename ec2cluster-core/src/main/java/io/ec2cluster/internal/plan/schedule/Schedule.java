package io.ec2cluster.internal.plan.schedule;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ScheduledJob;
import io.ec2cluster.host.Machine;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
public final class Schedule {
  private static final Logger LOG = LoggerFactory.getLogger(Schedule.class);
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
  public Schedule(OperationContext context, String engine) {
    this(context, engine, Machine.current());
  }

  /** The schedule of a machine. */
  public Schedule(OperationContext context, String engine, Machine machine) {
    this(context, engine, Directories.of(machine));
  }

  /** For tests: with other directories. */
  Schedule(OperationContext context, String engine, Directories places) {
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
    Optional<Form> chosen =
        role == Role.PRIMARY && !jobs().isEmpty() ? Optional.of(chosen()) : Optional.empty();
    if (state(chosen) == Check.State.DONE) {
      return;
    }
    if (chosen.isPresent()) {
      checkUsers();
    }
    for (Form form : Form.values()) {
      List<ScheduledJob> wanted = jobs(form, chosen);
      if (!table(form).holds(wanted)) {
        table(form).check(wanted);
      }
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
    return List.of(role == Role.PRIMARY && !jobs().isEmpty() ? install() : remove());
  }

  private Step install() {
    return Step.named("install the scheduled jobs")
        .description(
            "Let this node run the jobs of the primary: "
                + jobs().stream()
                    .map(job -> job.name() + " (" + job.calendar() + ")")
                    .collect(Collectors.joining(", ")))
        .check(step -> state(Optional.of(chosen())))
        .action(
            step -> {
              checkUsers();
              set(Optional.of(chosen()));
            });
  }

  private Step remove() {
    return Step.named("remove the scheduled jobs")
        .description("Let this node run none of the jobs of the primary")
        .check(step -> state(Optional.empty()))
        .action(step -> set(Optional.empty()));
  }

  /** The possible schedulers. Only the chosen one has jobs. */
  private enum Form {
    CRON,
    SYSTEMD
  }

  private Check.State state(Optional<Form> chosen) throws InterruptedException {
    for (Form form : Form.values()) {
      if (!table(form).holds(jobs(form, chosen))) {
        return Check.State.NEEDED;
      }
    }
    return Check.State.DONE;
  }

  /** Removes jobs from the other scheduler first, so that no job is installed twice. */
  private void set(Optional<Form> chosen) throws InterruptedException {
    for (Form form : Form.values()) {
      if (!chosen.equals(Optional.of(form))) {
        set(form, List.of());
      }
    }
    if (chosen.isPresent()) {
      set(chosen.get(), jobs());
    }
  }

  private void set(Form form, List<ScheduledJob> jobs) throws InterruptedException {
    if (!table(form).holds(jobs)) {
      table(form).set(jobs);
    }
  }

  private List<ScheduledJob> jobs(Form form, Optional<Form> chosen) {
    return chosen.equals(Optional.of(form)) ? jobs() : List.of();
  }

  private List<ScheduledJob> jobs() {
    return settings().schedule();
  }

  private ClusterSettings settings() {
    return context.settings();
  }

  private Form chosen() {
    boolean systemd = Files.isDirectory(places.systemd());
    return switch (settings().scheduleAs()) {
      case CRON -> Form.CRON;
      case SYSTEMD -> {
        if (!systemd) {
          throw new EnvironmentException(
              "schedule-as is systemd, and there is no "
                  + places.systemd()
                  + ": systemd does not run this machine; set schedule-as to cron");
        }
        yield Form.SYSTEMD;
      }
      case AUTO -> {
        if (!systemd && !Files.isDirectory(places.cron())) {
          throw new EnvironmentException(
              "nothing here can run the jobs of 'schedule': found neither %s nor %s, expected systemd or cron; install cron, or take 'schedule' out of the configuration"
                  .formatted(places.systemd(), places.cron()));
        }
        yield systemd ? Form.SYSTEMD : Form.CRON;
      }
    };
  }

  private JobInstaller table(Form form) {
    return switch (form) {
      case CRON -> new CronFiles(files(places.cron()), leaseCheck());
      case SYSTEMD -> new SystemdTimers(files(places.units()), leaseCheck(), context.commands());
    };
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
