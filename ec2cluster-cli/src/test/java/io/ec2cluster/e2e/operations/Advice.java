package io.ec2cluster.e2e.operations;

import com.google.common.base.Splitter;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.internal.os.text.JsonTree;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command that a message names, read as an operator would.
 *
 * @param before the message up to the command
 * @param after the rest of the message, which begins with where to run the command
 */
record Advice(List<String> command, String before, String after) {
  private static final Set<String> NO_PROBLEMS =
      Set.of("steps", "notes", "notices", "node", "members", "verdict");
  private static final Pattern COMMAND = Pattern.compile("'ec2cluster ([a-z][-a-z0-9 ]*)'");
  private static final Pattern INSTANCE = Pattern.compile("\\bi-\\d+");

  /** What a command's JSON result says is wrong. A command that was killed says nothing. */
  static List<String> messages(ToolResult result) {
    return result.output().endsWith("}\n")
        ? problems(JsonTree.parse(result.output())).distinct().toList()
        : List.of();
  }

  private static Stream<String> problems(JsonTree tree) {
    if (tree.isArray()) {
      return tree.items().stream().flatMap(Advice::problems);
    }
    if (!tree.isObject()) {
      return tree.scalar().filter(text -> text.split(" ", -1).length > 4).stream();
    }
    if (tree.find("severity")
        .flatMap(JsonTree::scalar)
        .filter("warning"::equalsIgnoreCase)
        .isPresent()) {
      return Stream.empty();
    }
    return tree.members().entrySet().stream()
        .filter(member -> !NO_PROBLEMS.contains(member.getKey()))
        .flatMap(member -> problems(member.getValue()));
  }

  static List<Advice> in(ToolResult result) {
    return messages(result).stream()
        .flatMap(message ->
            COMMAND
                .matcher(message)
                .results()
                .map(found ->
                    new Advice(
                        Splitter.on(' ').splitToList(found.group(1)),
                        message.substring(0, found.start()),
                        message.substring(found.end()))))
        .toList();
  }

  /** The machines on which it is meant to be run, of which one is enough. */
  List<Machine> places(Machine reader) {
    Site site = reader.site;
    if (after.startsWith(" on the primary")) {
      return List.of(site.primary());
    }
    if (after.matches(" on (a|one|another|the most advanced) .*")) {
      return site.replicas();
    }
    return instance()
        .map(id -> site.machines().stream().filter(one -> one.node.id().equals(id)).toList())
        .filter(named -> !named.isEmpty() || !after.contains("or on another node"))
        .orElse(List.of(reader));
  }

  private Optional<String> instance() {
    if (after.startsWith(" on i-")) {
      return INSTANCE.matcher(after).results().map(MatchResult::group).findFirst();
    }
    return after.startsWith(" there")
        ? INSTANCE.matcher(before).results().map(MatchResult::group).reduce((_, last) -> last)
        : Optional.empty();
  }
}
