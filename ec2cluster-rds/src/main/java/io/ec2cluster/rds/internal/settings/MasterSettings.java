package io.ec2cluster.rds.internal.settings;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.settings.SettingProblems;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The instance that the replicas follow. Settings that are not given stay as RDS, or the snapshot,
 * has them.
 *
 * @param instanceId its id in lower case, as RDS keeps it
 */
public record MasterSettings(
    @Setting(value = "id of the instance", alias = "instance_id") String instanceId,
    @Setting(value = "snapshot that it is restored from", alias = "identifier")
        Optional<String> snapshot,
    @Setting(value = "class, such as db.r6g.large", alias = "instance_class")
        Optional<String> instanceClass,
    @Setting(value = "whether it is restored with a standby in another zone", alias = "multi_az")
        Optional<Boolean> multiAz,
    @Setting(
            value = "whether it may be restored where it is missing: never (without --restore)",
            defaultValue = "never")
        Restore restore,
    @Setting(value = "zone that it is restored in", alias = "availability_zone")
        Optional<String> zone,
    @Setting(value = "subnet group that it is restored in", alias = "db_subnet_group_name")
        Optional<String> subnetGroup,
    @Setting("port that it is restored with") Optional<Integer> port,
    @Setting(
            value = "whether a restored one takes minor versions by itself",
            alias = "auto_minor_version_upgrade")
        Optional<Boolean> autoMinorVersionUpgrade,
    @Setting("tags of a restored one, beside those of ec2cluster") Map<String, String> tags,
    @Setting(
            "ids of the VPC security groups that it is restored in; without them RDS takes the"
                + " VPC's default group")
        List<String> securityGroups,
    @Setting(value = "whether it is restored with a public address", defaultValue = "false")
        boolean publiclyAccessible,
    @Setting("DB parameter group that it is restored with; else the engine's default")
        Optional<String> parameterGroup,
    @Setting("option group that it is restored with; else the engine's default")
        Optional<String> optionGroup) {
  /** Whether a missing master is restored. */
  public enum Restore {
    NEVER,
    IF_MISSING
  }

  /** Refuses what RDS would refuse. */
  public MasterSettings {
    tags = ImmutableMap.copyOf(tags);
    securityGroups = List.copyOf(securityGroups);
    SettingProblems found =
        InstanceNaming.check("instance-id", instanceId, instanceClass, port, tags, securityGroups);
    if (multiAz.orElse(false) && zone.isPresent()) {
      found.add(
          "zone", "found beside multi-az: true, expected one of them: RDS takes no zone then");
    }
    found.throwIfAny();
    instanceId = InstanceNaming.canonical(instanceId);
  }

  /** A master that exists, and is left as it is. */
  public static MasterSettings of(String id) {
    Optional<String> none = Optional.empty();
    return new MasterSettings(
        id,
        none,
        none,
        Optional.empty(),
        Restore.NEVER,
        none,
        none,
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        List.of(),
        false,
        none,
        none);
  }
}
