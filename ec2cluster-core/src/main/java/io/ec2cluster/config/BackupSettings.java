package io.ec2cluster.config;

import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.RepositoryLocation;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The {@code backup} section. A location is {@code s3://BUCKET/PREFIX} or an absolute path. */
public record BackupSettings(
    @Setting("where backups are kept: s3://BUCKET/PREFIX, or a folder that all nodes share")
        Optional<String> to,
    @Setting("the backups that a new cluster starts from: another cluster's, or those in 'to'")
        Optional<String> from,
    @Setting(value = "how often the primary's agent takes a backup", defaultValue = "1d")
        Duration every,
    @Setting(value = "how far back a restore can go", defaultValue = "7d") Duration keep,
    @Setting("more options of the engine's backup program, such as {process-max: 4}")
        Map<String, String> options,
    @Setting("the same for secrets, each as ${ENV_VAR} or file:/path")
        Map<String, Secret> secretOptions,
    @Setting("the time of day of a backup, in UTC, such as \"03:00\"; unset: any")
        Optional<String> at,
    @Setting(
            value = "how often an agent proves that the backups restore; 0s: never",
            defaultValue = "7d")
        Optional<Duration> verifyEvery) {

  private static final Pattern OPTION = Pattern.compile("[a-z][a-z0-9-]*");
  private static final Pattern TIME_OF_DAY = Pattern.compile("([01]?[0-9]|2[0-3]):[0-5][0-9]");
  private static final long DAY = Duration.ofDays(1).toSeconds();

  /** Drops a slash at the end of a location, and refuses what is no location. */
  public BackupSettings {
    to = to.map(text -> RepositoryLocation.require("to", text));
    from = from.map(text -> RepositoryLocation.require("from", text));
    options = ImmutableMap.copyOf(options);
    secretOptions = ImmutableMap.copyOf(secretOptions);
    if (from.isPresent() && to.isEmpty()) {
      throw new InvalidSettingException(
          "from", "found " + SafeText.of(from.get()) + ", expected a location in 'to' beside it");
    }
    if (every.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new InvalidSettingException(
          "every", "found " + every + ", expected 1s or more, such as 1d");
    }
    if (keep.compareTo(every) < 0) {
      throw new InvalidSettingException(
          "keep", "found %s, expected at least as long as 'every' (%s)".formatted(keep, every));
    }
    if (at.isPresent() && !TIME_OF_DAY.matcher(at.get()).matches()) {
      throw new InvalidSettingException(
          "at",
          "found " + SafeText.of(at.get()) + ", expected a time of day in UTC, such as \"03:00\"");
    }
    if (at.isPresent() && DAY % every.toSeconds() != 0 && every.toSeconds() % DAY != 0) {
      throw new InvalidSettingException(
          "at",
          "found it beside an 'every' of %s, expected one of whole days, or one that divides a day, such as 6h"
              .formatted(every));
    }
    verifyEvery = verifyEvery.filter(interval -> !interval.isZero());
    if (verifyEvery.isPresent() && verifyEvery.get().toSeconds() < 1) {
      throw new InvalidSettingException(
          "verify-every",
          "found "
              + verifyEvery.get()
              + ", expected 1s or more, such as 7d. To verify never, set 0s");
    }
    at = at.map(text -> Strings.padStart(text, "00:00".length(), '0'));
    options.forEach((name, value) -> check("options", name, value));
    secretOptions.forEach((name, value) -> check("secret-options", name, value.reveal()));
  }

  /** No backups. */
  public static BackupSettings off() {
    return new BackupSettings(
        Optional.empty(),
        Optional.empty(),
        Duration.ofDays(1),
        Duration.ofDays(7),
        Map.of(),
        Map.of(),
        Optional.empty(),
        Optional.of(Duration.ofDays(7)));
  }

  private static void check(String key, String name, String value) {
    if (!OPTION.matcher(name).matches()
        || value.isBlank()
        || value.chars().anyMatch(Character::isISOControl)) {
      throw new InvalidSettingException(
          key,
          "found "
              + SafeText.of(name)
              + ", expected a name such as process-max with a value of one line");
    }
  }
}
