package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.Waiver;
import io.ec2cluster.internal.primary.failover.Waivers;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** This node's waivers in its state directory, one on each line. For one thread at a time. */
final class WaiverFile implements Waivers {
  /**
   * How many waivers are kept. Only the latest one matters, but the request for an earlier one may
   * arrive after it.
   */
  private static final int KEPT = 16;

  private static final String SUBJECT = "promise not to take over";

  private final OperationContext context;
  private final StateFile file;
  private final AgentLog log;

  WaiverFile(OperationContext context, AgentLog log) {
    this.file = NodeFile.WAIVERS.of(context);
    this.context = context;
    this.log = log;
  }

  @Override
  public boolean add(Waiver waiver) {
    try {
      List<String> earlier = lines().toList();
      file.write(
          Stream.concat(Stream.of(waiver.text()), earlier.stream())
              .distinct()
              .limit(KEPT)
              .collect(Collectors.joining("\n", "", "\n")));
      if (!earlier.contains(waiver.text())) {
        log.warn(
            "the primary cannot write its heartbeats to the coordination table: so that "
                + "it can keep running, this node will not take over until the heartbeats are "
                + "back");
      }
      return true;
    } catch (EnvironmentException unwritten) {
      log.warn(SUBJECT, "not given, because it cannot be saved: " + unwritten.getMessage());
      return false;
    }
  }

  @Override
  public boolean cover(Heartbeat heartbeat) {
    try {
      return Waiver.isGivenFor(heartbeat, context);
    } catch (EnvironmentException unread) {
      log.warn(
          SUBJECT,
          "this node cannot read what it has promised, and so will not take over: "
              + unread.getMessage());
      return true;
    }
  }

  private Stream<String> lines() {
    return file.find().orElse("").lines();
  }
}
