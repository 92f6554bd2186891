package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.Time;
import io.ec2cluster.internal.cloud.local.ProcessTable.ProcessIdentity;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The local back end takes a node for alive while the process of its last command runs. For a
 * command on a thread, that is the test's process, which has to be taken out of the node's state.
 */
public final class EndedCommand {
  private EndedCommand() {}

  /** Records that this process no longer works for an instance, in any cluster. */
  public static void record(Path localDir, String instanceId) {
    LocalDirectory instances = new LocalDirectory(localDir.resolve("instances"));
    String prefix = NodeStateFile.fileName(instanceId) + ".";
    for (String name : instances.names()) {
      if (name.startsWith(prefix) && name.endsWith(".json") && namesThisProcess(instances, name)) {
        String cluster = name.substring(prefix.length(), name.length() - ".json".length());
        NodeStateFile file = new NodeStateFile(instances, instanceId, cluster);
        new DirectoryLock(instances, Time.system()).hold(() -> forgetThisProcess(file));
      }
    }
  }

  /** Does not parse the file, because a test may have damaged it. */
  private static boolean namesThisProcess(LocalDirectory instances, String name) {
    return instances
        .find(name)
        .orElse("")
        .contains("\"tool-pid\":%d,".formatted(ProcessHandle.current().pid()));
  }

  private static boolean forgetThisProcess(NodeStateFile file) {
    Optional<ProcessIdentity> self = Optional.of(ProcessTable.of(Map.of()).self());
    Optional<NodeState> own = file.find().filter(state -> state.tool().equals(self));
    own.ifPresent(state ->
        file.write(
            new NodeState(
                state.epoch(), state.phase(), Optional.empty(), state.engine(), state.address())));
    return own.isPresent();
  }
}
