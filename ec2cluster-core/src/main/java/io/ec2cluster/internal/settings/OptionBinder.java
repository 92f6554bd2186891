package io.ec2cluster.internal.settings;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Fills the options record of an operation from command-line values, by the same rules as a section
 * of the configuration. Immutable.
 */
public final class OptionBinder {
  private final Map<String, String> environment;

  /**
   * Creates it.
   *
   * @param environment the environment variables, used only to look up a {@link Secret} given as
   *     <code>${NAME}</code>; the shell has already replaced everything else
   */
  public OptionBinder(Map<String, String> environment) {
    this.environment = ImmutableMap.copyOf(environment);
  }

  /**
   * The filled options record.
   *
   * @param values the values of each option, by its key without dashes, or by the component's key
   *     for a positional argument; an empty list for a flag without a value; {@code key=value} for
   *     a map
   * @throws ConfigurationException with every problem that was found
   */
  public <R extends Record> R bind(Class<R> type, Map<String, List<String>> values) {
    Problems problems = new Problems();
    RecordBinder binder = new RecordBinder(environment, problems);
    Optional<R> options = binder.bind(type, OptionTree.of(type, values, problems), "", Set.of());
    problems.throwIfAny("the options");
    return options.orElseThrow();
  }
}
