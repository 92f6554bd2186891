package io.ec2cluster.etcd.internal.snapshot;

import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.settings.SettingProblems;
import java.nio.file.Path;
import java.time.Duration;

/** The section {@code etcd: snapshots}. */
public record SnapshotSettings(
    @Setting(value = "how often one is taken, on the leader's node", defaultValue = "30m")
        Duration every,
    @Setting("where they are kept: s3://BUCKET/PREFIX, or a directory") String to,
    @Setting(value = "how many are kept", defaultValue = "48") int keep) {
  /** Refuses settings that keep nothing, and invalid places. */
  public SnapshotSettings {
    SettingProblems found = new SettingProblems();
    found.checkPositive("every", every);
    if (keep < 1) {
      found.add("keep", "found " + keep + ", expected at least 1");
    }
    if (SnapshotAddress.problem(to.replaceFirst("/$", "") + "/name").isPresent()) {
      found.add("to", "found '%s', expected s3://BUCKET/PREFIX or a directory".formatted(to));
    }
    found.throwIfAny();
  }

  /** The schedule of a node whose configuration names no place. */
  public static SnapshotSettings local(Path folder) {
    return new SnapshotSettings(Duration.ofMinutes(30), folder.toString(), 2);
  }
}
