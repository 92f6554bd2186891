package io.ec2cluster.cli.internal.plugin;

import io.ec2cluster.UsageException;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.EngineModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The folder of plug-ins. Each plug-in is a jar, or a sub-folder with a jar and the jars that it
 * needs. If there is no such folder, a start only checks that it does not exist.
 *
 * @param directory the folder
 * @param asked the option or variable that named the folder, for messages; empty for the standard
 *     folder, which need not exist
 */
public record PluginFolder(Path directory, Optional<String> asked) {
  /** The option that names the folder. */
  public static final String OPTION = "--plugins";

  /**
   * The environment variable that names the folder if the option does not. An empty value turns
   * plug-ins off.
   */
  public static final String VARIABLE = "EC2CLUSTER_PLUGINS";

  private static final Path STANDARD = Path.of("/etc/ec2cluster/plugins");
  private static final String JAR = ".jar";

  /**
   * The folder named by the option, otherwise by the variable, otherwise the standard folder if it
   * exists.
   *
   * @throws UsageException if the name cannot be a folder's name
   */
  public static Optional<PluginFolder> find(
      Optional<String> named, Map<String, String> environment) {
    if (named.isPresent()) {
      return Optional.of(of(named.get(), OPTION));
    }
    String variable = environment.get(VARIABLE);
    if (variable != null) {
      return variable.isEmpty() ? Optional.empty() : Optional.of(of(variable, VARIABLE));
    }
    return Files.isDirectory(STANDARD)
        ? Optional.of(new PluginFolder(STANDARD, Optional.empty()))
        : Optional.empty();
  }

  /** Says where plug-ins were looked for, for a message about a missing engine. */
  public static String searched(Optional<String> named, Map<String, String> environment) {
    return find(named, environment)
        .map(folder -> "looked for plug-ins in " + folder.directory())
        .orElse(
            environment.containsKey(VARIABLE)
                ? "plug-ins are turned off, since " + VARIABLE + " is empty"
                : "looked for plug-ins in " + STANDARD + ", which is not there");
  }

  private static PluginFolder of(String name, String asked) {
    try {
      return new PluginFolder(Path.of(name).toAbsolutePath().normalize(), Optional.of(asked));
    } catch (InvalidPathException invalid) {
      throw new UsageException(
          asked + ": found a name that no folder can have (" + invalid.getReason() + ")", invalid);
    }
  }

  /**
   * Adds the engines of the plug-ins to those of the program. A plug-in that cannot be used, or
   * whose id is already taken, is left out and listed among the catalog's problems.
   *
   * @param core the class loader of ec2cluster itself
   * @param running the version of ec2cluster, if known
   * @throws UsageException if the folder was asked for and cannot be read
   */
  public EngineCatalog addTo(EngineCatalog own, ClassLoader core, Optional<String> running) {
    EngineCatalog all = own;
    for (Plugin plugin : plugins()) {
      all = all.plus(plugin.load(core, running));
    }
    return all.with(PluginFolder::inItsLoader);
  }

  /** The arguments with which another run uses the same folder. */
  public List<String> again() {
    return asked.isPresent() ? List.of(OPTION, directory.toString()) : List.of();
  }

  private static EngineModule inItsLoader(EngineModule module) {
    return module.getClass().getClassLoader() instanceof PluginClassLoader loader
        ? new PluginBoundary(loader).around(module)
        : module;
  }

  private List<Plugin> plugins() {
    List<Plugin> plugins = new ArrayList<>();
    for (Path entry : listed(directory)) {
      if (Files.isDirectory(entry)) {
        plugins.add(new Plugin(entry, listed(entry).stream().filter(PluginFolder::isJar).toList()));
      } else if (isJar(entry)) {
        plugins.add(new Plugin(entry, List.of(entry)));
      }
    }
    return plugins;
  }

  private static boolean isJar(Path file) {
    return file.getFileName().toString().endsWith(JAR) && Files.isRegularFile(file);
  }

  /**
   * The entries sorted by name. If two plug-ins have the same id, the same one is then always used.
   */
  private List<Path> listed(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(entry -> !entry.getFileName().toString().startsWith("."))
          .sorted()
          .toList();
    } catch (IOException failure) {
      throw new UsageException(
          "the folder of plug-ins %s (%s) cannot be read: %s; expected a folder of jars, or of folders with jars"
              .formatted(folder, asked.orElse("the standard one"), failure),
          failure);
    }
  }
}
