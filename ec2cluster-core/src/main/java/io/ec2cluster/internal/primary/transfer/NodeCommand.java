package io.ec2cluster.internal.primary.transfer;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.spi.OperationContext;
import java.util.List;

/**
 * Builds a command for another node, so that it applies to the engine and the cluster of this
 * operation. Values from this command's own options are not in the other node's configuration, so
 * they have to be passed on.
 */
record NodeCommand(List<String> program, ClusterSettings settings, String engine) {
  private static final String CLUSTER = "--cluster";

  static NodeCommand of(OperationContext context, String engine) {
    return new NodeCommand(context.program(), context.settings(), engine);
  }

  /** The arguments of the command, without the program. */
  List<String> arguments(List<String> operation) {
    ImmutableList.Builder<String> words = ImmutableList.builder();
    int given = program.lastIndexOf(CLUSTER);
    if (given >= 0 && given + 1 < program.size()) {
      words.add(CLUSTER, program.get(given + 1));
    }
    if (!settings.engine().orElse("").equals(engine)) {
      words.add(engine);
    }
    return words.addAll(operation).build();
  }

  /** The whole command in quotes, as a user would type it there. */
  String shown(String... operation) {
    return "'" + OtherNode.shown(settings, arguments(List.of(operation))) + "'";
  }
}
