package io.ec2cluster.internal.commands.config;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The options of {@code config apply}. */
public record ApplyOptions(
    @Setting(value = "the file with the whole new configuration", positional = true)
        Optional<Path> file,
    @Setting("instead of a file: an earlier version to go back to") Optional<Long> version,
    @Setting("a replica that does not answer; it takes the version when it is back")
        List<String> skip,
    @Setting(
            value = "make it current without a trial, for a cluster that has no primary",
            defaultValue = "false")
        boolean force) {
  /** Demands either a file or a version. */
  public ApplyOptions {
    skip = List.copyOf(skip);
    if (file.isPresent() == version.isPresent()) {
      throw new InvalidSettingException(
          "version",
          "found %s, expected either a file or --version N. 'ec2cluster config get' prints the current file"
              .formatted(file.isPresent() ? "both" : "neither"));
    }
  }
}
