package io.ec2cluster.postgres;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The options of {@code migrate switch}.
 *
 * @param back whether the clients return to the source
 * @param deadline how long writes may be blocked; by default 30 s, or an hour if the move is
 *     offline
 * @param skipComparison whether the tables' contents are not compared first
 * @param jobs how many processes compare, or dump and restore in an offline move
 * @param clientCommand a program that holds and redirects the clients
 * @param accept the differences that do not stop the switch, as {@code migrate status} names them
 */
public record MigrateSwitchOptions(
    @Setting(value = "return to the source; needs a start with --reverse", defaultValue = "false")
        boolean back,
    @Setting(
            "how long writes may be blocked before the switch is called off; by default 30s, offline 1h")
        Optional<Duration> deadline,
    @Setting(value = "do not compare the contents of the tables first", defaultValue = "false")
        boolean skipComparison,
    @Setting(
            value = "how many processes compare, or dump and restore in an offline move",
            defaultValue = "4")
        int jobs,
    @Setting(
            value =
                "program that is run with 'pause' before writes stop, and with 'resume HOST PORT' afterwards",
            program = true)
        Optional<Path> clientCommand,
    @Setting("a difference that shall not stop the switch, as migrate status names it")
        List<String> accept) {
  /** Refuses a deadline or a number of jobs with which no switch can succeed. */
  public MigrateSwitchOptions {
    accept = List.copyOf(accept);
    if (deadline.filter(time -> time.isNegative() || time.isZero()).isPresent()) {
      throw new InvalidSettingException("deadline", "found no time at all, expected more than 0s");
    }
    if (jobs < 1) {
      throw new InvalidSettingException("jobs", "found " + jobs + ", expected 1 or more");
    }
  }
}
