package io.ec2cluster.e2e.support;

import io.ec2cluster.cli.DyingProgram;
import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.cli.DyingProgram.Signal;
import io.ec2cluster.testing.standin.PackagedServer;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The shipped command, with its output in files. {@link #start} gives it a process, and {@link
 * #run} a thread where that makes no difference. Closing it ends those that are left.
 */
public final class Tool implements AutoCloseable {
  private static final Path JAVA = Path.of(System.getProperty("java.home"));
  private static final Path LAUNCHER = Path.of("bin", "ec2cluster").toAbsolutePath();
  private static final Path JAR = Path.of("target", "ec2cluster.jar").toAbsolutePath();

  /** A service for which a test has no stand-in must not be looked for on the internet. */
  private static final String NOWHERE = "http://127.0.0.1:1";

  private final CommandThreads threads = new CommandThreads();
  private final Path folder;
  private final Path outputs;
  private final Map<String, String> environment;
  private final List<Process> started = new ArrayList<>();

  /**
   * A command.
   *
   * @param folder the test's own, which gets what the processes say. Watchdogs below it are ended
   * @param environment added to this process's environment, from which everything of AWS and of
   *     ec2cluster is removed
   */
  public Tool(Path folder, Map<String, String> environment) throws IOException {
    this.folder = folder;
    this.outputs = Files.createDirectories(folder.resolve("outputs"));
    this.environment = Map.copyOf(environment);
  }

  /** The script that runs the tool. */
  public static Path launcher() {
    return LAUNCHER;
  }

  /**
   * The arguments of a command whose result is JSON.
   *
   * @param node the folder of the node's {@code config.yaml} and {@code metadata.json}
   */
  public static List<String> arguments(Path node, String... command) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--config",
                node.resolve("config.yaml").toString(),
                "--metadata",
                node.resolve("metadata.json").toString(),
                "--output",
                "json"));
    arguments.addAll(List.of(command));
    return arguments;
  }

  /** The same arguments for a result that people read. */
  public static List<String> asText(List<String> arguments) {
    List<String> changed = new ArrayList<>(arguments);
    changed.set(changed.indexOf("--output") + 1, "text");
    return changed;
  }

  /** Runs a command to its end, on a thread unless it needs a process. */
  public ToolResult run(List<String> arguments) {
    return run(LAUNCHER, arguments, Map.of());
  }

  /**
   * Runs a command of some version to its end.
   *
   * @param more of its environment
   */
  public ToolResult run(Path launcher, List<String> arguments, Map<String, String> more) {
    Map<String, String> given = new HashMap<>(environment);
    given.putAll(more);
    try {
      Optional<ToolResult> onThread =
          launcher.equals(LAUNCHER) && CommandThreads.suit(arguments, given)
              ? threads.run(arguments, variables(more), outputs)
              : Optional.empty();
      return onThread.orElseGet(() -> start(launcher, arguments, more).await());
    } catch (IOException e) {
      throw new AssertionError(String.join(" ", arguments) + " does not start", e);
    }
  }

  /** Starts a command through the launcher. */
  public ToolRun start(List<String> arguments) {
    return start(arguments, Map.of());
  }

  /**
   * Starts a command through the launcher.
   *
   * @param more of its environment
   */
  public ToolRun start(List<String> arguments, Map<String, String> more) {
    return start(LAUNCHER, arguments, more);
  }

  /** Starts a command through the launcher of another version. */
  public ToolRun start(Path launcher, List<String> arguments, Map<String, String> more) {
    List<String> command = new ArrayList<>(List.of("sh", launcher.toString()));
    command.addAll(arguments);
    return launch(command, more);
  }

  /**
   * Has a shell run a line.
   *
   * @param folder where
   * @param more of its environment
   */
  public ToolRun startShell(Path folder, String line, Map<String, String> more) {
    return launch(List.of("sh", "-c", "cd \"$0\" && " + line, folder.toString()), more);
  }

  /** Starts a command whose process dies at a step. */
  public ToolRun startDying(Signal signal, Moment moment, int step, List<String> arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                JAVA.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                // An archive that does not fit this Java is ignored.
                "-Xlog:disable"));
    command.addAll(javaOptions());
    command.addAll(
        List.of(
            "-cp",
            JAR + File.pathSeparator + testClasses(),
            DyingProgram.class.getName(),
            signal.name(),
            moment.name(),
            Integer.toString(step)));
    command.addAll(arguments);
    return launch(command, Map.of());
  }

  @Override
  public void close() {
    threads.close();
    for (Process process : started) {
      // onExit goes by the id, which a process that ended long ago may have left to another one.
      if (process.isAlive()) {
        process.destroyForcibly().onExit().join();
      }
    }
    Watchdogs.below(folder).forEach(ProcessHandle::destroyForcibly);
  }

  private ToolRun launch(List<String> command, Map<String, String> more) {
    try {
      OutputFiles files = OutputFiles.createIn(outputs);
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(new File("/dev/null"))
              .redirectOutput(files.output().toFile())
              .redirectError(files.errors().toFile());
      builder.environment().clear();
      builder.environment().putAll(variables(more));
      Process process = builder.start();
      started.add(process);
      return new ToolRun(process, files.output(), files.errors());
    } catch (IOException e) {
      throw new AssertionError(String.join(" ", command) + " does not start", e);
    }
  }

  /** The whole environment of a command. */
  private Map<String, String> variables(Map<String, String> more) {
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables.keySet().removeIf(key -> key.startsWith("AWS_") || key.startsWith("EC2CLUSTER_"));
    variables.put("JAVA_HOME", JAVA.toString());
    variables.put("PATH", PackagedServer.searchPath());
    variables.put("EC2CLUSTER_JAVA_OPTS", String.join(" ", javaOptions()));
    variables.put("AWS_CONFIG_FILE", "/dev/null");
    variables.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    variables.put("AWS_ENDPOINT_URL", NOWHERE);
    variables.putAll(environment);
    variables.putAll(more);
    if (!variables.containsKey("AWS_EC2_METADATA_SERVICE_ENDPOINT")) {
      // Without keys the SDK would ask the machine's real metadata service.
      variables.put("AWS_EC2_METADATA_DISABLED", "true");
    }
    return variables;
  }

  /**
   * A small heap, and the archive of classes that the build has made beside the jar: a start costs
   * half with it. The launcher gives an agent none, to save memory.
   */
  private static List<String> javaOptions() {
    try (Stream<Path> files = Files.list(JAR.resolveSibling(""))) {
      return Stream.concat(
              Stream.of("-Xmx96m"),
              files
                  .filter(file -> file.toString().endsWith(".jsa"))
                  .map(archive -> "-XX:SharedArchiveFile=" + archive))
          .toList();
    } catch (IOException e) {
      throw new AssertionError("no folder of the jar " + JAR, e);
    }
  }

  /** Where the classes of the tests are. */
  public static Path testClasses() {
    try {
      return Path.of(
          Optional.ofNullable(DyingProgram.class.getProtectionDomain().getCodeSource())
              .orElseThrow()
              .getLocation()
              .toURI());
    } catch (URISyntaxException e) {
      throw new AssertionError(e);
    }
  }
}
