package io.ec2cluster.etcd.internal.settings;

import com.google.common.net.InetAddresses;
import io.ec2cluster.config.Setting;
import io.ec2cluster.etcd.internal.group.ScalingQuery;
import io.ec2cluster.internal.settings.SettingProblems;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The section {@code etcd: group}. */
public record GroupSettings(
    @Setting("the Auto Scaling group whose instances are to be the members")
        Optional<String> autoScalingGroup,
    @Setting("instead: the CloudFormation stack whose Auto Scaling groups are meant")
        Optional<String> stack,
    @Setting("addresses of all members, this node's among them") List<String> members) {
  /** Refuses more than one kind of group, invalid addresses, and duplicates. */
  public GroupSettings {
    members = List.copyOf(members);
    SettingProblems found = new SettingProblems();
    if (autoScalingGroup.isPresent() && !members.isEmpty()) {
      found.add("auto-scaling-group", "found beside members, expected one of the two");
    }
    if (stack.isPresent() && (autoScalingGroup.isPresent() || !members.isEmpty())) {
      found.add("stack", "found beside auto-scaling-group or members, expected one of the three");
    }
    Set<String> seen = new HashSet<>();
    for (String member : members) {
      if (!InetAddresses.isInetAddress(member)) {
        found.add(
            "members",
            "found '%s', expected an IP address: etcd listens on nothing else".formatted(member));
      } else if (!seen.add(member)) {
        found.add("members", "found %s twice, expected each member once".formatted(member));
      }
    }
    found.throwIfAny();
  }

  /** The configured Auto Scaling groups, if there are any. */
  public Optional<ScalingQuery> scaling() {
    return autoScalingGroup
        .<ScalingQuery>map(ScalingQuery.Named::new)
        .or(() -> stack.map(ScalingQuery.OfStack::new));
  }
}
