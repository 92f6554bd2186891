package io.ec2cluster.cli;

import io.ec2cluster.cli.internal.plugin.PluginFolder;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.spi.EngineCatalog;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the engines on the program's class path and then in the folder of plug-ins.
 *
 * @param loader the program's class loader
 * @param version the program's version, if known
 * @param named the folder of plug-ins given on the command line
 * @param environment the environment variables
 */
record InstalledEngines(
    ClassLoader loader,
    Optional<String> version,
    Optional<String> named,
    Map<String, String> environment) {
  /**
   * Finds the engines.
   *
   * @throws io.ec2cluster.UsageException if a folder of plug-ins was asked for and cannot be read
   */
  EngineCatalog find() {
    EngineCatalog own = EngineCatalog.discover(loader);
    return plugins().map(folder -> folder.addTo(own, loader, version)).orElse(own);
  }

  /**
   * The same problems. If a section belongs to no known engine, its problem also says where
   * plug-ins were looked for.
   */
  ConfigurationException explained(ConfigurationException invalid) {
    List<ConfigurationProblem> problems = invalid.problems().stream().map(this::explained).toList();
    return new ConfigurationException("the configuration", problems);
  }

  private ConfigurationProblem explained(ConfigurationProblem problem) {
    return !problem.found().equals(Optional.of(ConfigurationProblem.UNKNOWN_SECTION))
        ? problem
        : ConfigurationProblem.of(
            problem.origin(),
            problem.key(),
            ConfigurationProblem.UNKNOWN_SECTION,
            problem.expected() + "; " + PluginFolder.searched(named, environment));
  }

  /** The arguments with which another run finds the same engines. */
  List<String> again() {
    return plugins().map(PluginFolder::again).orElseGet(List::of);
  }

  private Optional<PluginFolder> plugins() {
    return PluginFolder.find(named, environment);
  }
}
