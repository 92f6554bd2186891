package io.ec2cluster.elb.internal.service;

import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.elb.internal.balancer.KnownNames;
import io.ec2cluster.spi.Commands;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses what restarts services, by the setting {@code service-manager}. It may be {@code
 * supervisor} or {@code systemd}, either followed by options of its program, as in {@code
 * [supervisor, -c, FILE]}. It may also be the argument vector of any other program, such as {@code
 * [/opt/app/restart, "{{service}}"]}. A single other word counts as a program only if it is a path,
 * so that a typing error is not run.
 */
public final class ServiceManagerChoice {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final List<String> KEYWORDS = List.of("supervisor", "systemd");

  private final Commands commands;
  private final Time time;

  /** Makes service managers that use these. */
  public ServiceManagerChoice(Commands commands, Time time) {
    this.commands = commands;
    this.time = time;
  }

  /**
   * The service manager that the setting names.
   *
   * @throws UsageException if it names none
   */
  public ServiceManager of(List<String> setting) {
    String first = setting.isEmpty() ? "" : setting.get(0);
    if (first.equals("supervisor")) {
      return new Supervisor(commands, time, program("supervisorctl", setting));
    }
    if (first.equals("systemd")) {
      return new SystemdUnit(commands, time, program("systemctl", setting));
    }
    if (first.isBlank() || (setting.size() == 1 && !first.contains("/"))) {
      throw new UsageException(
          "found '"
              + String.join(" ", setting)
              + "' as elb.service-manager, expected a keyword, or a program with its arguments, or its path; of the keywords "
              + KnownNames.hint(first, KEYWORDS));
    }
    return new ProgramVector(commands, setting, TIMEOUT);
  }

  private static List<String> program(String name, List<String> setting) {
    return Stream.concat(Stream.of(name), setting.stream().skip(1)).toList();
  }
}
