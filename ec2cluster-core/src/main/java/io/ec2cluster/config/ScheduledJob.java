package io.ec2cluster.config;

import com.google.common.base.CharMatcher;
import io.ec2cluster.internal.os.calendar.CronCalendar;
import io.ec2cluster.internal.os.calendar.SystemdCalendar;
import io.ec2cluster.internal.os.text.SafeText;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A job of the {@code schedule} list, which runs on the primary only.
 *
 * @param name a DNS label, unique in the list; it becomes part of the name of the job's file or
 *     timer
 * @param calendar when it runs: cron's five fields, in the machine's time zone, or, with systemd
 *     only, a calendar event ({@code Mon *-*-* 03:00}, {@code daily}), which systemd itself
 *     interprets
 * @param command its argument vector, run without a shell; the program is an absolute path, or a
 *     bare name if it is in one of the system's folders
 * @param user the user to run as; root by default
 */
public record ScheduledJob(
    @Setting("name of the job, a DNS label") String name,
    @Setting("when it runs: five cron fields, or a systemd calendar event") String calendar,
    @Setting("argument vector of the job") List<String> command,
    @Setting("as whom it runs; by default root") Optional<String> user) {
  private static final Pattern LABEL =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");
  private static final Pattern USER = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]{0,31}");

  private static final CharMatcher CONTROL =
      CharMatcher.javaIsoControl().and(CharMatcher.isNot('\t'));

  /**
   * systemd treats some first characters of a program as prefixes, and does not expand a dollar
   * sign in it.
   */
  private static final Pattern PROGRAM =
      Pattern.compile("/[^$\\p{Cntrl}]+|[A-Za-z0-9_][^/$\\p{Cntrl}]*");

  /** Refuses values that cannot be written as a cron line or a systemd unit. */
  public ScheduledJob {
    command = List.copyOf(command);
    if (!LABEL.matcher(name).matches()) {
      throw new InvalidSettingException(
          "name", "found " + SafeText.of(name) + ", expected a DNS label such as nightly-backup");
    }
    if (command.isEmpty() || command.get(0).isBlank()) {
      throw new InvalidSettingException(
          "command", "found no program, expected an argument vector such as [/opt/db/backup]");
    }
    if (!PROGRAM.matcher(command.get(0)).matches()) {
      throw new InvalidSettingException(
          "command",
          "found the program "
              + SafeText.of(command.get(0))
              + ", expected an absolute path without '$', or a name alone");
    }
    if (command.stream().anyMatch(word -> word.indexOf('\0') >= 0)) {
      throw new InvalidSettingException(
          "command", "found a NUL character, expected arguments that a program can be given");
    }
    user.ifPresent(ScheduledJob::checkUser);
    checkCalendar(calendar);
  }

  private static void checkUser(String user) {
    if (!USER.matcher(user).matches()) {
      throw new InvalidSettingException(
          "user", "found " + SafeText.of(user) + ", expected the name of a user of this machine");
    }
  }

  private static void checkCalendar(String calendar) {
    if (calendar.isBlank() || calendar.startsWith("@") || CONTROL.matchesAnyOf(calendar)) {
      throw new InvalidSettingException(
          "calendar",
          "found "
              + SafeText.of(calendar)
              + ", expected cron's five fields, such as '0 3 * * *', or a systemd calendar event,"
              + " such as 'daily'");
    }
    try {
      if (CronCalendar.find(calendar).isEmpty() && !SystemdCalendar.isValid(calendar)) {
        throw new IllegalArgumentException(
            "found "
                + CharMatcher.whitespace().trimAndCollapseFrom(calendar, ' ').split(" ", -1).length
                + " words, expected cron's five fields (minute, hour, day, month, day of the week),"
                + " such as '0 3 * * *', or a systemd calendar event, such as 'Mon *-*-* 03:00'");
      }
    } catch (IllegalArgumentException wrong) {
      InvalidSettingException invalid =
          new InvalidSettingException(
              "calendar", wrong.getMessage() + ", in " + SafeText.of(calendar));
      invalid.initCause(wrong);
      throw invalid;
    }
  }

  /** Whether the calendar has cron's five fields. */
  public boolean isCron() {
    return CronCalendar.find(calendar).isPresent();
  }
}
