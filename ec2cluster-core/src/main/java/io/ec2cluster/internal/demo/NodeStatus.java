package io.ec2cluster.internal.demo;

import io.ec2cluster.internal.os.text.JsonTree;
import io.ec2cluster.internal.os.text.TextTable;
import io.ec2cluster.spi.CommandResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a node reports about itself at the end.
 *
 * @param node the node
 * @param role the role that its engine runs in
 * @param rows how many of the rows it has
 * @param verdict the conclusion of {@code status}
 * @param engine its engine's description
 */
record NodeStatus(DemoNode node, String role, long rows, String verdict, String engine) {
  private static final List<String> TITLES =
      List.of("NODE", "ADDRESS", "ROLE", "ROWS", "VERDICT", "ENGINE");

  /** Parses the answer of {@code status --output json}. */
  static NodeStatus of(DemoNode node, long rows, CommandResult result) {
    Optional<JsonTree> answer = JsonTree.parse(result.output()).find("answer");
    Optional<JsonTree> engine = answer.flatMap(tree -> tree.find("node"));
    return new NodeStatus(
        node, text(engine, "role"), rows, text(answer, "verdict"), text(engine, "description"));
  }

  /** A table with one line for each node, ordered by id. */
  static String table(List<NodeStatus> all) {
    List<List<String>> lines = new ArrayList<>(List.of(TITLES));
    all.stream()
        .sorted(Comparator.comparing(status -> status.node().id()))
        .forEach(status -> lines.add(status.cells()));
    return TextTable.of(lines);
  }

  private List<String> cells() {
    return List.of(node.id(), node.endpoint(), role, String.valueOf(rows), verdict, engine);
  }

  private static String text(Optional<JsonTree> tree, String key) {
    return tree.flatMap(value -> value.find(key)).flatMap(JsonTree::scalar).orElse("-");
  }
}
