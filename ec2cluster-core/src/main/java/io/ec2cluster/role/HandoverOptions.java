package io.ec2cluster.role;

import io.ec2cluster.config.Setting;
import java.time.Duration;
import java.util.Optional;

/** The options of {@code handover}. */
public record HandoverOptions(
    @Setting("instance id of the replica that becomes the primary; by default the most advanced")
        Optional<String> to,
    @Setting(
            value =
                "how long to wait for a replica to catch up, to get ready, and to take the role",
            defaultValue = "1m")
        Duration deadline,
    @Setting(
            value =
                "the replica waits for the handover already, with promote --await-offer: it is not called",
            defaultValue = "false")
        boolean candidateWaits,
    @Setting(
            value =
                "go on although something that no replica has is lost, such as unlogged tables or a replication slot",
            defaultValue = "false")
        boolean acceptDataLoss) {
  /** Hands over to the most advanced replica, with an offer that stands for one minute. */
  public static HandoverOptions plain() {
    return new HandoverOptions(Optional.empty(), Duration.ofMinutes(1), false, false);
  }

  /** The same options for a handover to this replica; empty for the most advanced. */
  public HandoverOptions withSuccessor(Optional<String> instanceId) {
    return new HandoverOptions(instanceId, deadline, candidateWaits, acceptDataLoss);
  }
}
