package io.ec2cluster.cli;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.cli.internal.parser.CommandSpecs;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/** The layout of {@code --help}: commands by task, then options, then examples. */
final class HelpText {
  private static final String ENGINES = "Use an engine's own commands";

  private static final ImmutableListMultimap<String, String> BY_TASK =
      ImmutableListMultimap.<String, String>builder()
          .putAll("Try it", "demo")
          .putAll("Run a cluster on AWS", "stack")
          .putAll("Look at a cluster", "status", "failover", "history", "doctor")
          .putAll("Set up a node", "coordination", "init", "agent", "certificates")
          .putAll(
              "Do planned work",
              "config",
              "handover",
              "reload",
              "restart",
              "pool",
              "leave",
              "migrate")
          .putAll(
              "Back up and recover", "backup", "restore", "promote", "rejoin", "standby", "lease")
          .putAll("Free disk space", "data", "volumes")
          .putAll("For a stack's scripts", "node")
          .putAll(ENGINES, "rds", "etcd", "elb", "postgres", "redis", "script")
          .putAll("Set up this program", "engines", "completion")
          .build();

  /** Shorter summaries for that list, where each command has one line. */
  private static final ImmutableMap<String, String> BRIEFLY =
      ImmutableMap.<String, String>builder()
          .put("status", "Show the cluster's health and its members")
          .put("history", "Show who has changed what, and when")
          .put("doctor", "Check this node, and say how to fix what is missing")
          .put("init", "Start this node as the primary or a replica")
          .put("agent", "Run failover, backups and health checks on this node")
          .put("handover", "Switch over to a replica without losing data")
          .put("reload", "Apply the configuration without a restart")
          .put("restart", "Restart this node's server, or all members in turn")
          .put("leave", "Take this node out of the cluster")
          .put("restore", "Bring a table or the cluster back to a point in time")
          .put("promote", "Replace a dead primary by this replica")
          .put("rds", "Scale the read replicas of an RDS database")
          .put("etcd", "Run etcd in an Auto Scaling group")
          .put("elb", "Restart services behind a load balancer")
          .put("postgres", "Manage Postgres, whatever engine is configured")
          .put("redis", "Manage Redis or Valkey, whatever engine is configured")
          .put("script", "Manage any software with one primary, by your own scripts")
          .buildOrThrow();

  private HelpText() {}

  static void print(CommandLine command, PrintWriter out, Help.Ansi ansi) {
    CommandSpec spec = command.getCommandSpec();
    Help help = new Help(spec, Help.defaultColorScheme(ansi));
    out.print(help.fullSynopsis() + help.description());
    out.print(spec.parent() == null ? byTask(spec) : section("Commands", help.commandList()));
    out.print(section("Arguments", help.parameterList()));
    out.print(section("Options", help.optionList()));
    out.print(section("Examples", examples(spec)));
    if (!spec.subcommands().isEmpty()) {
      out.printf("%nRun '%s COMMAND --help' for more about a command.%n", spec.qualifiedName());
    }
  }

  /** A command that has no task here is the engine of a plug-in. */
  private static String byTask(CommandSpec root) {
    List<String> plugIns =
        root.subcommands().keySet().stream().filter(name -> !BY_TASK.containsValue(name)).toList();
    return BY_TASK.keySet().stream()
        .map(task ->
            section(
                task,
                rows(root, BY_TASK.get(task)) + (task.equals(ENGINES) ? rows(root, plugIns) : "")))
        .collect(Collectors.joining());
  }

  private static String rows(CommandSpec root, List<String> names) {
    return names.stream()
        .flatMap(name -> Stream.ofNullable(root.subcommands().get(name)))
        .map(CommandLine::getCommandSpec)
        .map(command ->
            "  %-13s %s\n"
                .formatted(
                    command.name(),
                    BRIEFLY.getOrDefault(command.name(), CommandSpecs.summary(command))))
        .collect(Collectors.joining());
  }

  private static String examples(CommandSpec command) {
    List<String> words = Splitter.on(' ').splitToList(command.qualifiedName());
    return ManualExamples.of(words.size() == 1 ? "" : words.get(1)).stream()
        .filter(example -> words.size() <= 2 || example.line().startsWith(command.qualifiedName()))
        .map(example -> "  # %s\n  %s\n".formatted(example.meaning(), example.line()))
        .collect(Collectors.joining());
  }

  private static String section(String heading, String lines) {
    return lines.isEmpty() ? "" : "\n" + heading + ":\n" + lines;
  }
}
