package io.ec2cluster.internal.settings;

import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.internal.os.text.DurationText;
import io.ec2cluster.internal.os.text.RecordShape;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.KeyPath;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Calls the constructors of records and turns their exceptions into problems. */
final class RecordConstruction {
  /** What {@link Duration#toString} writes. */
  private static final String JAVA_DURATION =
      "(?<![\\w'\"])PT(?=\\d)(\\d{1,12}H)?(\\d\\d?M)?(\\d\\d?(\\.\\d{1,9})?S)?(?!\\w)";

  private final Problems problems;

  RecordConstruction(Problems problems) {
    this.problems = problems;
  }

  /**
   * The record with these values. If its constructor refuses them, a problem is added and the
   * result is empty.
   */
  <R extends Record> Optional<R> construct(
      Class<R> type, List<Object> values, ConfigNode.Mapping section, String path) {
    try {
      return Optional.of(instance(type, values));
    } catch (InvalidSettingException invalid) {
      Stream.concat(Stream.of(invalid), Stream.of(invalid.getSuppressed()))
          .filter(InvalidSettingException.class::isInstance)
          .map(InvalidSettingException.class::cast)
          .forEach(each -> problems.add(refusal(type, each, section, path)));
    } catch (IllegalArgumentException refused) {
      problems.add(ConfigurationProblem.of(section.origin(), path, asWritten(refused)));
    }
    return Optional.empty();
  }

  private static <R extends Record> R instance(Class<R> type, List<Object> values) {
    try {
      return type.cast(RecordShape.of(type).constructor().newInstance(values.toArray()));
    } catch (InvocationTargetException thrown) {
      if (thrown.getTargetException() instanceof IllegalArgumentException refused) {
        throw refused;
      }
      throw new IllegalStateException(
          "the constructor of " + type + " failed", thrown.getTargetException());
    } catch (ReflectiveOperationException unusable) {
      throw new IllegalStateException(type + " cannot be constructed", unusable);
    }
  }

  private static ConfigurationProblem refusal(
      Class<? extends Record> type,
      InvalidSettingException invalid,
      ConfigNode.Mapping section,
      String path) {
    String origin =
        SettingKey.namesOf(type, invalid.key())
            .flatMap(name -> section.find(name).stream())
            .map(ConfigNode.Entry::origin)
            .findFirst()
            .orElse(section.origin());
    return ConfigurationProblem.of(origin, KeyPath.child(path, invalid.key()), asWritten(invalid));
  }

  /** A constructor's message, with its durations as people write them. */
  private static String asWritten(IllegalArgumentException refusal) {
    return Pattern.compile(JAVA_DURATION)
        .matcher(String.valueOf(refusal.getMessage()))
        .replaceAll(found -> DurationText.format(Duration.parse(found.group())));
  }
}
