package io.ec2cluster.cli.internal.parser;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.cli.internal.parser.CommandCall.Action;
import io.ec2cluster.spi.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A command that is only built completely when it is used.
 *
 * @param name the command's name
 * @param summary one sentence for the list of commands
 * @param whole builds the command with its options and subcommands
 */
public record LazyCommand(String name, String summary, Supplier<CommandSpec> whole) {
  /** What the groups of commands are about, which their operations do not declare. */
  private static final ImmutableMap<String, String> TOPICS =
      ImmutableMap.<String, String>builder()
          .put("lease", "Show or repair the record that names the primary")
          .put("failover", "Show who would take over; pause or resume failover")
          .put("pool", "Send readers to this replica, or keep them away")
          .put("data", "Delete old data that was moved aside")
          .put("volumes", "Delete the EBS volumes of former nodes")
          .put("node", "Decide whether a node may leave or has to restore")
          .put("backup", "Take, list or verify backups")
          .put("certificates", "Print the cluster's authority, or renew a certificate")
          .put("coordination", "Create the DynamoDB table")
          .put("migrate", "Move in from another Postgres server")
          .put("standby", "Follow another Postgres cluster, or take its place")
          .put("passwords", "Follow changed passwords")
          .put("slots", "Drop unused replication slots")
          .buildOrThrow();

  /** A command of the program itself, without its own options. */
  public static LazyCommand leaf(String name, String summary, Action action) {
    return new LazyCommand(name, summary, () -> CommandSpecs.plain(name, summary, action));
  }

  /** A command that only has subcommands, which are built together with it. */
  public static LazyCommand group(
      String name, String summary, Supplier<List<LazyCommand>> branches) {
    return group(name, summary, new CommandSpecs.MissingCommand(), branches);
  }

  /** The same, with what it does without a subcommand. */
  private static LazyCommand group(
      String name, String summary, Action alone, Supplier<List<LazyCommand>> branches) {
    return new LazyCommand(
        name,
        summary,
        () -> {
          CommandSpec group = CommandSpecs.plain(name, summary, alone);
          branches.get().forEach(branch -> branch.addTo(group));
          return group;
        });
  }

  /**
   * Turns operations into commands. If ids of two words share the first word, they become
   * subcommands of one command. An operation whose id is that word alone, and which has no options,
   * is what that command does without a subcommand.
   */
  public static List<LazyCommand> of(
      List<Operation<?>> operations, Function<Operation<?>, Action> action) {
    Map<String, List<Operation<?>>> byFirstWord = new LinkedHashMap<>();
    for (Operation<?> operation : operations) {
      byFirstWord.computeIfAbsent(word(operation, 0), word -> new ArrayList<>()).add(operation);
    }
    List<LazyCommand> branches = new ArrayList<>();
    byFirstWord.forEach((word, members) -> branches.add(of(word, members, action)));
    return branches;
  }

  /** The subcommand for an operation whose id has two words. */
  public static LazyCommand below(Operation<?> operation, Action action) {
    return operation(word(operation, 1), operation, any -> action);
  }

  /** This group with one more subcommand. */
  public LazyCommand with(LazyCommand branch) {
    return new LazyCommand(
        name, summary, () -> whole.get().addSubcommand(branch.name, branch.whole.get()));
  }

  /** Adds the complete command to another. */
  public void addTo(CommandSpec parent) {
    parent.addSubcommand(name, whole.get());
  }

  /** Adds the command with only its name and summary. */
  public void addOutlineTo(CommandSpec parent) {
    parent.addSubcommand(name, CommandSpecs.outline(name, summary));
  }

  private static LazyCommand of(
      String word, List<Operation<?>> members, Function<Operation<?>, Action> action) {
    Operation<?> first = members.get(0);
    if (members.size() == 1 && first.id().equals(word)) {
      return operation(word, first, action);
    }
    List<LazyCommand> branches =
        members.stream()
            .filter(member -> !member.id().equals(word))
            .map(member -> operation(word(member, 1), member, action))
            .toList();
    String names = branches.stream().map(LazyCommand::name).collect(Collectors.joining(", "));
    Optional<Action> alone =
        members.stream().filter(member -> member.id().equals(word)).findFirst().map(action);
    String summary = TOPICS.getOrDefault(word, "Commands: " + names);
    return group(word, summary, alone.orElseGet(CommandSpecs.MissingCommand::new), () -> branches);
  }

  private static LazyCommand operation(
      String name, Operation<?> operation, Function<Operation<?>, Action> action) {
    return new LazyCommand(
        name,
        operation.summary(),
        () -> CommandSpecs.operation(name, operation, action.apply(operation)));
  }

  private static String word(Operation<?> operation, int index) {
    List<String> words = List.of(operation.id().split(" ", 2));
    return words.get(Math.min(index, words.size() - 1));
  }
}
