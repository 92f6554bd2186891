package io.ec2cluster.config;

import com.google.common.collect.ImmutableMap;
import java.nio.file.Path;
import java.util.Map;

/**
 * What is needed to read a configuration, besides the file. Immutable.
 *
 * @param environment the environment variables
 * @param sections the settings record type of each module, by module id
 * @param given values from the command line, by the key that they replace ({@code aws.region})
 * @param standardFile the file that is read if none is named
 */
public record ConfigurationScope(
    Map<String, String> environment,
    Map<String, Class<? extends Record>> sections,
    Map<String, Given> given,
    Path standardFile) {
  /** The environment variable that names the configuration file. */
  public static final String FILE_VARIABLE = "EC2CLUSTER_CONFIG";

  private static final Path STANDARD_FILE = Path.of("/etc/ec2cluster/config.yaml");

  /** Copies the maps, keeping their order. */
  public ConfigurationScope {
    environment = ImmutableMap.copyOf(environment);
    sections = ImmutableMap.copyOf(sections);
    given = ImmutableMap.copyOf(given);
  }

  /**
   * A scope without command-line values, with {@code /etc/ec2cluster/config.yaml} as the standard
   * file.
   */
  public static ConfigurationScope of(
      Map<String, String> environment, Map<String, Class<? extends Record>> sections) {
    return new ConfigurationScope(environment, sections, Map.of(), STANDARD_FILE);
  }

  /** A copy with values from the command line. */
  public ConfigurationScope withGiven(Map<String, Given> values) {
    return new ConfigurationScope(environment, sections, values, standardFile);
  }

  /**
   * A value from the command line.
   *
   * @param value the value, written as in the file
   * @param origin the option that gave it, for example {@code --cluster}
   */
  public record Given(String value, String origin) {}
}
