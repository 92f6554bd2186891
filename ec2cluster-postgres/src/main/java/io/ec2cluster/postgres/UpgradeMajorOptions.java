package io.ec2cluster.postgres;

import com.google.common.primitives.Booleans;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The options of {@code upgrade-major}. Exactly one of {@code to}, {@code finish} and {@code undo}
 * is given.
 */
public record UpgradeMajorOptions(
    @Setting("the major version to go to, such as 18") Optional<Integer> to,
    @Setting(
            "where every node has the programs of that version; by default where its package puts them")
        Optional<Path> binDirectory,
    @Setting(
            "the instance id of the replica that keeps the old data, or none; by default one that can be spared")
        Optional<String> wayBack,
    @Setting(
            value = "end the way back: that replica gets the new version too",
            defaultValue = "false")
        boolean finish,
    @Setting(value = "return to the old version", defaultValue = "false") boolean undo,
    @Setting(
            value =
                "go on although no replica can follow, or slots or subscriptions are lost; on a replica, delete its data before the copy; with --undo, give up all changes since the upgrade",
            defaultValue = "false")
        boolean acceptDataLoss) {
  /** Validates. */
  public UpgradeMajorOptions {
    if (Booleans.countTrue(to.isPresent(), finish, undo) != 1) {
      throw new InvalidSettingException(
          "to", "expected exactly one of --to VERSION, --finish and --undo");
    }
    if (to.isEmpty() && (binDirectory.isPresent() || wayBack.isPresent())) {
      throw new InvalidSettingException(
          "to", "found --bin-directory or --way-back without it: leave that out");
    }
  }
}
