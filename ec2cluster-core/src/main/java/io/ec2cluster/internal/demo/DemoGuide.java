package io.ec2cluster.internal.demo;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.text.CommandText;
import io.ec2cluster.internal.os.text.TextTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The two files by which a developer uses a kept demo: its instructions, and a shell's environment.
 */
record DemoGuide(DemoCluster cluster) {
  /** The variables for scripts, by the labels of their URLs. */
  private static final ImmutableMap<String, String> URL_VARIABLES =
      ImmutableMap.of(
          "writers",
          "EC2CLUSTER_DEMO_URL",
          "readers",
          "EC2CLUSTER_DEMO_READER_URL",
          "pgjdbc",
          "EC2CLUSTER_DEMO_JDBC_URL",
          "our driver",
          "EC2CLUSTER_DEMO_DRIVER_URL",
          "page",
          "EC2CLUSTER_DEMO_PAGE_URL");

  /** The command that takes the demo's variables out of a shell. */
  static String unset() {
    return "unset EC2CLUSTER_CONFIG EC2CLUSTER_METADATA EC2CLUSTER_DEMO_CONFIG "
        + String.join(" ", URL_VARIABLES.values());
  }

  /** The instructions; empty unless the demo has come up completely. */
  Optional<String> find() {
    return Optional.of(instructions())
        .filter(Files::exists)
        .map(file -> FileAccess.get("reading", file, () -> Files.readString(file)).stripTrailing());
  }

  void write(Map<String, String> urls) {
    List<List<String>> addresses =
        urls.entrySet().stream().map(url -> List.of(url.getKey(), url.getValue())).toList();
    List<List<String>> commands =
        List.of(
            List.of(command("status"), "# the members and their health"),
            List.of(command("handover"), "# a planned switchover"),
            List.of(command(cluster.arguments("--kill-primary")), "# a crash, and a failover"),
            List.of(command(cluster.arguments("--stop")), "# stops all, and deletes the data"));
    DemoDirectory.write(
        instructions(),
        """
        The cluster is running. These addresses stay the same after a failover:
        %s
        To point this shell's commands at it and set $EC2CLUSTER_DEMO_URL, run this line, with its dot:
          . %s

        Then try:
        %s\
        """
            .formatted(
                TextTable.of(addresses).indent(2),
                word(environment()),
                TextTable.of(commands).indent(2)));
  }

  void writeEnvironment(Map<String, String> urls) {
    DemoNode node = cluster.nodes().get(0);
    // The shell may still have a URL of another engine's demo.
    StringBuilder text = new StringBuilder(unset() + "\n");
    text.append(export("EC2CLUSTER_CONFIG", node.configFile().toString()));
    text.append(export("EC2CLUSTER_METADATA", node.metadataFile().toString()));
    Path application = cluster.directory().resolve("application.yaml");
    DemoDirectory.write(application, NodeFiles.application(cluster.cloudDirectory()));
    text.append(export("EC2CLUSTER_DEMO_CONFIG", application.toString()));
    urls.forEach((label, url) -> {
      String variable = URL_VARIABLES.get(label);
      if (variable != null) {
        text.append(export(variable, url));
      }
    });
    cluster.launcher().map(DemoGuide::onPath).ifPresent(text::append);
    DemoDirectory.write(environment(), text.toString());
  }

  private static String export(String variable, String value) {
    return "export " + variable + "=" + CommandText.word(value) + "\n";
  }

  /**
   * What runs a command in that environment. An agent runs only the changes of a shell with its own
   * PATH.
   */
  List<String> inEnvironment() {
    return List.of("/bin/sh", "-c", ". \"$0\" && exec \"$@\"", environment().toString());
  }

  private static String onPath(Path launcher) {
    return "[ \"$(command -v ec2cluster)\" -ef %s ] || export PATH=%s:\"$PATH\"\n"
        .formatted(word(launcher), word(launcher.resolveSibling("")));
  }

  private String command(String... arguments) {
    return cluster.launcher().isPresent()
        ? "ec2cluster " + CommandText.of(List.of(arguments))
        : cluster.commandLine(arguments);
  }

  private Path instructions() {
    return cluster.directory().resolve("README");
  }

  private Path environment() {
    return cluster.directory().resolve(KeptDemos.ENVIRONMENT);
  }

  private static String word(Path path) {
    return CommandText.word(path.toString());
  }
}
