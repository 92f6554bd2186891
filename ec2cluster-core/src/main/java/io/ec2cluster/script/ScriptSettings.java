package io.ec2cluster.script;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import java.time.Duration;
import java.util.List;

/**
 * The {@code script} section: the programs that operate the software.
 *
 * <p>Each program is an argument vector that is run unchanged, without a shell or templates.
 * ec2cluster passes its values as environment variables ({@link ScriptEngine}), so that no value
 * can turn into an option or part of a command line. Do not put secrets into arguments, because
 * every user of the machine can see them.
 */
public record ScriptSettings(
    @Setting("program that makes this node the primary; without 'start' it starts the engine too")
        List<String> primary,
    @Setting("program that makes this node a replica; without 'start' it starts the engine too")
        List<String> replica,
    @Setting("program that turns a running replica into the primary; else the program 'primary'")
        List<String> promote,
    @Setting("program that turns a stopped primary into a replica; else the program 'replica'")
        List<String> demote,
    @Setting("program that starts the engine once its role is prepared") List<String> start,
    @Setting("program that stops the engine; its exit code 0 proves that the engine has stopped")
        List<String> stop,
    @Setting(
            "program that asks whether the engine runs: exit code 0 if so, 3 if it is proven stopped")
        List<String> check,
    @Setting(value = "how long each program may take", defaultValue = "5m") Duration timeout,
    @Setting(value = "port at which other nodes reach the engine; 0: none", defaultValue = "0")
        int port,
    @Setting(
            "program that kills the engine at once; exit code 0 once nothing of it runs. Only with it may a replica take over automatically")
        List<String> kill,
    @Setting(
            "program that asks about an engine that does not run: exit code 0 if it has crashed, 1 if it was stopped. Only with it is a crashed engine replaced or started again automatically")
        List<String> crashed) {

  /** Copies the argument vectors and refuses invalid ones. */
  public ScriptSettings {
    primary = vector("primary", primary);
    replica = vector("replica", replica);
    promote = vector("promote", promote);
    demote = vector("demote", demote);
    start = vector("start", start);
    stop = vector("stop", stop);
    check = vector("check", check);
    kill = vector("kill", kill);
    crashed = vector("crashed", crashed);
    required("primary", primary);
    required("replica", replica);
    if (timeout.isZero() || timeout.isNegative()) {
      throw new InvalidSettingException("timeout", timeout + " is no time: expected more than 0s");
    }
    if (port < 0 || port > 65535) {
      throw new InvalidSettingException("port", port + " is not a port: expected 0 to 65535");
    }
  }

  /**
   * Settings with the two required programs, a time limit of five minutes for each, and no port.
   */
  public static ScriptSettings of(List<String> primary, List<String> replica) {
    List<String> none = List.of();
    return new ScriptSettings(
        primary,
        replica,
        none,
        none,
        none,
        none,
        none,
        Duration.ofMinutes(5),
        0,
        List.of(),
        List.of());
  }

  /** A copy with a program that stops the engine. */
  public ScriptSettings withStop(List<String> program) {
    return new ScriptSettings(
        primary, replica, promote, demote, start, program, check, timeout, port, kill, crashed);
  }

  /** A copy with a program that checks whether the engine is running. */
  public ScriptSettings withCheck(List<String> program) {
    return new ScriptSettings(
        primary, replica, promote, demote, start, stop, program, timeout, port, kill, crashed);
  }

  private static List<String> vector(String key, List<String> arguments) {
    if (!arguments.isEmpty() && arguments.get(0).isBlank()) {
      throw new InvalidSettingException(
          key, "its program is blank: expected an argument vector such as [/opt/db/" + key + "]");
    }
    return List.copyOf(arguments);
  }

  private static void required(String key, List<String> arguments) {
    if (arguments.isEmpty()) {
      throw new InvalidSettingException(
          key, "is missing: expected an argument vector such as [/opt/db/become-" + key + "]");
    }
  }
}
