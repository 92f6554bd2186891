package io.ec2cluster.rds.internal.haproxy;

import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.settings.SettingProblems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The section {@code haproxy} of a cluster: the file that balances its readers.
 *
 * @param file its path; only ec2cluster writes it
 * @param reload what makes HAProxy read it
 * @param bind where HAProxy listens
 * @param check how HAProxy asks whether a server answers
 * @param checkUser the user that the check names
 * @param checkInterval how often it asks
 * @param idleTimeout how long a connection may be silent
 * @param main the file that HAProxy reads before this one
 * @param settle how long HAProxy may continue with the old file after {@code reload} has ended
 */
public record HaproxySettings(
    @Setting("file that is written; HAProxy reads it beside its main file") Path file,
    @Setting("argument vector that makes HAProxy read the file; without it nothing does")
        List<String> reload,
    @Setting("address and port that HAProxy listens on; else 127.0.0.1 and the master's port")
        Optional<String> bind,
    @Setting(
            value =
                "how servers are checked: as the engine's client, or tcp; MySQL and MariaDB as the"
                    + " client always, because they lock out who only connects",
            defaultValue = "engine")
        HealthCheck check,
    @Setting("user that the check of MySQL and MariaDB names; it needs no account")
        Optional<String> checkUser,
    @Setting(value = "how often a server is checked", defaultValue = "10s") Duration checkInterval,
    @Setting(value = "how long a connection may be silent before it is closed", defaultValue = "1h")
        Duration idleTimeout,
    @Setting("file that HAProxy reads before, checked together with this one") Optional<Path> main,
    @Setting(value = "how long a reload may take to have an effect", defaultValue = "5s")
        Duration settle) {
  private static final Pattern BIND =
      Pattern.compile("(?:\\*|[A-Za-z0-9.-]*|\\[[0-9A-Fa-f:.]+\\]):([0-9]{1,5})");
  private static final Pattern USER = Pattern.compile("[A-Za-z0-9_.-]{1,63}");
  private static final int HIGHEST_PORT = 65535;
  private static final Duration MIN_DURATION = Duration.ofMillis(100);

  /** HAProxy counts milliseconds in 31 bits. */
  private static final Duration MAX_DURATION = Duration.ofDays(24);

  /** Refuses what HAProxy would refuse, and values that would be more than one word in its file. */
  public HaproxySettings {
    reload = List.copyOf(reload);
    SettingProblems found = new SettingProblems();
    if (!file.isAbsolute()) {
      found.add("file", "found '" + file + "', expected an absolute path");
    }
    if (main.isPresent() && main.get().equals(file)) {
      found.add("main", "found the file itself, expected the one that HAProxy reads before it");
    }
    if (!reload.isEmpty() && reload.get(0).isBlank()) {
      found.add(
          "reload",
          "found no program, expected an argument vector such as [systemctl, reload, haproxy]");
    }
    if (bind.isPresent() && !isPlace(bind.get())) {
      found.add(
          "bind",
          "found no address and port, expected both, such as 127.0.0.1:3306, [::1]:3306 or *:3306");
    }
    if (checkUser.isPresent() && !USER.matcher(checkUser.get()).matches()) {
      found.add(
          "check-user", "found no user's name, expected 1 to 63 letters, digits, '_', '-' and '.'");
    }
    checkRange("check-interval", checkInterval, found);
    checkRange("idle-timeout", idleTimeout, found);
    if (settle.isNegative() || settle.compareTo(MAX_DURATION) > 0) {
      found.add("settle", "found " + settle.toMillis() + "ms, expected 0s to 24d");
    }
    found.throwIfAny();
  }

  /** How HAProxy asks whether a server answers. */
  public enum HealthCheck {
    /** As the engine's own client does. */
    ENGINE,
    /** By a connection only. */
    TCP
  }

  private static boolean isPlace(String given) {
    Matcher matcher = BIND.matcher(given);
    return matcher.matches()
        && Integer.parseInt(matcher.group(1)) >= 1
        && Integer.parseInt(matcher.group(1)) <= HIGHEST_PORT;
  }

  private static void checkRange(String key, Duration given, SettingProblems found) {
    if (given.compareTo(MIN_DURATION) < 0 || given.compareTo(MAX_DURATION) > 0) {
      found.add(key, "found " + given.toMillis() + "ms, expected 100ms to 24d");
    }
  }
}
