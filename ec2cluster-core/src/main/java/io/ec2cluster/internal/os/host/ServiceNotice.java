package io.ec2cluster.internal.os.host;

import com.google.common.base.Strings;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports a service's state to systemd (sd_notify(3)). Java has no Unix datagram sockets, so the
 * program {@code systemd-notify} sends the message. It also waits until systemd has received it,
 * because systemd cannot assign a message to the unit once its sender has ended. The unit needs
 * {@code NotifyAccess=all}. Sends nothing if {@code NOTIFY_SOCKET} is not set. Not thread-safe.
 */
public final class ServiceNotice {
  /**
   * The variable that names the socket. Remove it from the environment of child programs that use
   * the same protocol.
   */
  public static final String SOCKET = "NOTIFY_SOCKET";

  private static final String READY = "READY=1";

  private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(10);

  private final boolean wanted;
  private final Commands commands;
  private final Consumer<String> problems;
  private Optional<String> status = Optional.empty();
  private boolean complained;
  private boolean ready;

  /**
   * Creates it.
   *
   * @param environment the environment variables of this process
   * @param problems receives one message if systemd cannot be notified
   */
  public ServiceNotice(
      Map<String, String> environment, Commands commands, Consumer<String> problems) {
    this.wanted = !Strings.nullToEmpty(environment.get(SOCKET)).isBlank();
    this.commands = commands;
    this.problems = problems;
  }

  /**
   * Reports that the service is ready, which completes the start of a unit with {@code
   * Type=notify}.
   */
  public void ready() {
    ready = true;
    send(List.of(READY));
  }

  /** Sets the status that {@code systemctl status} shows. An unchanged status is not sent again. */
  public void status(String message) {
    String line = message.replace('\n', ' ');
    if (!status.equals(Optional.of(line))) {
      status = Optional.of(line);
      // READY is repeated because before systemd 246 a message could be lost if its sender had
      // already ended (systemd's NEWS).
      send(ready ? List.of(READY, "STATUS=" + line) : List.of("STATUS=" + line));
    }
  }

  /**
   * Reports that the service is stopping and asks systemd to wait for it.
   *
   * @param longest how long stopping may take from now, in case {@code TimeoutStopSec} is shorter
   */
  public void stopping(Duration longest) {
    send(List.of("STOPPING=1", extension(longest)));
  }

  /**
   * Asks systemd to wait, if it is stopping the service. Unlike after {@link #stopping}, the
   * process may also go on.
   */
  public void extendTimeout(Duration longest) {
    send(List.of(extension(longest)));
  }

  private static String extension(Duration longest) {
    return "EXTEND_TIMEOUT_USEC=" + longest.toNanos() / 1000;
  }

  private void send(List<String> assignments) {
    if (!wanted) {
      return;
    }
    List<String> arguments = new ArrayList<>(List.of("systemd-notify"));
    arguments.addAll(assignments);
    try {
      CommandResult result = commands.run(Command.of(arguments).within(NOTIFY_TIMEOUT));
      if (!result.succeeded()) {
        complain("systemd-notify " + ExitText.of(result, 2));
      }
    } catch (EnvironmentException absent) {
      complain(String.valueOf(absent.getMessage()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void complain(String reason) {
    if (!complained) {
      complained = true;
      problems.accept(
          "systemd cannot be notified of the state of this service: %s. A unit of Type=notify needs the program systemd-notify"
              .formatted(reason));
    }
  }
}
