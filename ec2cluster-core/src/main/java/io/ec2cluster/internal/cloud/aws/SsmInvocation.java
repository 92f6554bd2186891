package io.ec2cluster.internal.cloud.aws;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.spi.CommandResult;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.services.ssm.model.GetCommandInvocationResponse;

/**
 * The state of a command on one node, as SSM reports it (User Guide, "Understanding command
 * statuses"). SSM keeps the first 24,000 characters of the output and the first 8,000 of the errors
 * (API reference, GetCommandInvocation); both are empty until the command has ended.
 *
 * @param status its status, for example {@code InProgress}
 * @param details a more precise status, for example {@code DeliveryTimedOut}
 * @param responseCode the exit code; -1 while there is none
 * @param output its standard output
 * @param errors its standard error
 */
record SsmInvocation(
    String status, String details, int responseCode, String output, String errors) {
  private static final Set<String> UNDER_WAY =
      Set.of("Pending", "InProgress", "Delayed", "Cancelling");

  private static final Set<String> UNDELIVERED = Set.of("Pending", "Delayed");

  /** The exit code of a program killed by signal 9, which is how the agent ends it. */
  private static final int KILLED = 128 + 9;

  private static final int KEPT_ERRORS = 8000;

  static SsmInvocation of(GetCommandInvocationResponse response) {
    String status = Strings.nullToEmpty(response.statusAsString());
    // The console and older answers write these with spaces.
    String details = Strings.nullToEmpty(response.statusDetails()).replace(" ", "");
    return new SsmInvocation(
        status,
        details.isEmpty() ? status : details,
        Optional.ofNullable(response.responseCode()).orElse(-1),
        Strings.nullToEmpty(response.standardOutputContent()),
        Strings.nullToEmpty(response.standardErrorContent()));
  }

  boolean hasEnded() {
    return !UNDER_WAY.contains(status);
  }

  /** Whether no agent has received it yet. */
  boolean isUndelivered() {
    return UNDELIVERED.contains(status);
  }

  /**
   * The result of a command that has ended.
   *
   * @param id the command's id, for messages
   * @throws EnvironmentException if it was not run, or was cancelled by somebody else
   */
  CommandResult result(SsmRequest order, String id, Duration elapsed) {
    return switch (Ascii.toLowerCase(details)) {
      case "success" -> ended(0, elapsed);
      case "executiontimedout", "timedout" ->
          overdue(elapsed, notice(order, id) + ": the agent ended it");
      case "failed" -> {
        if (responseCode <= 0) {
          throw failed(order, id, "failed before it ran: " + errors.strip());
        }
        yield ended(responseCode, elapsed);
      }
      case "deliverytimedout", "undeliverable" ->
          throw failed(
              order,
              id,
              "was not delivered ("
                  + details
                  + "): no SSM Agent answers there. Check whether the instance and its agent run"
                  + " (systemctl status amazon-ssm-agent), and whether it reaches SSM");
      case "accessdenied" ->
          throw failed(order, id, "was not allowed (AccessDenied): see the policy of this node");
      case "cancelled" -> throw failed(order, id, "was cancelled by somebody else");
      default ->
          throw failed(
              order, id, "ended as " + details + " (" + status + "): it may not have been run");
    };
  }

  /** The result of a command that was ended because it exceeded its time limit. */
  CommandResult overdue(Duration elapsed, String notice) {
    String message = errors.isBlank() ? notice : errors.stripTrailing() + "\n" + notice;
    return new CommandResult(KILLED, true, output, message, elapsed);
  }

  /** The message that a command exceeded its time limit. */
  static String notice(SsmRequest order, String id) {
    return "command " + id + " of SSM did not end within " + Durations.text(order.timeout());
  }

  private CommandResult ended(int exitCode, Duration elapsed) {
    return new CommandResult(exitCode, false, output, outputText(), elapsed);
  }

  /** The errors without the agent's own last line, which would hide what the output says. */
  private String outputText() {
    String own = errors.replaceFirst("(?:^|\\n)failed to run commands: exit status \\d+\\s*$", "");
    return errors.length() < KEPT_ERRORS
        ? own
        : own.stripTrailing() + "\n(SSM keeps no more than the first 8,000 characters)";
  }

  private static EnvironmentException failed(SsmRequest order, String id, String what) {
    return new EnvironmentException(order + " (command " + id + " of SSM) " + what);
  }
}
