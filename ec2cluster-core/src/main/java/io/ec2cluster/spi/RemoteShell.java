package io.ec2cluster.spi;

import io.ec2cluster.config.ClusterSettings;
import java.time.Duration;
import java.util.List;

/**
 * Runs command lines on other nodes through a service of the back end, if the setting {@code
 * remote} names that service. Thread-safe.
 */
public interface RemoteShell {
  /**
   * Its name, such as {@code ssm}. The setting {@code remote} chooses it by containing this word
   * alone.
   */
  String id();

  /** Whether the setting {@code remote} chooses it. */
  default boolean isChosenBy(ClusterSettings settings) {
    return settings.remote().equals(List.of(id()));
  }

  /**
   * Checks that this shell can address a node; sends no request.
   *
   * @throws io.ec2cluster.UsageException if it cannot
   */
  void requireAddress(Member member);

  /**
   * Runs a command line on a node. A non-zero exit code is not an error.
   *
   * @param line words separated by spaces; a word with special characters is in single quotes
   * @param timeout the time after which the command is ended, on the node too
   * @return how the command ended; its output may be cut off after the beginning
   * @throws io.ec2cluster.EnvironmentException if the command cannot be run or followed
   */
  CommandResult run(Member member, String line, Duration timeout) throws InterruptedException;
}
