package io.ec2cluster.role;

import io.ec2cluster.config.Setting;
import java.time.Duration;
import java.util.Optional;

/** The options of {@code promote}. */
public record PromoteOptions(
    @Setting("promote this node instead, by its instance id; needs 'remote' in the configuration")
        Optional<String> candidate,
    @Setting(
            "stop the old primary's instance first, where nothing proves that it is gone; ec2: StopInstances")
        Optional<String> fence,
    @Setting(
            value =
                "promote even if the old primary may still write or another replica has more "
                    + "data; what only that node has is lost",
            defaultValue = "false")
        boolean force,
    @Setting(
            value =
                "promote even if the old primary may have confirmed commits without this replica",
            defaultValue = "false")
        boolean acceptDataLoss,
    @Setting("wait this long for a primary that hands over to this node")
        Optional<Duration> awaitOffer) {
  /** Promotes this node, without force or fencing. */
  public static PromoteOptions plain() {
    return new PromoteOptions(Optional.empty(), Optional.empty(), false, false, Optional.empty());
  }

  /** Promotes this node once a primary hands its role over. */
  public static PromoteOptions awaiting(Duration timeout) {
    return new PromoteOptions(
        Optional.empty(), Optional.empty(), false, false, Optional.of(timeout));
  }
}
