package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.RemoteShell;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs commands on other nodes through AWS Systems Manager (SSM) Run Command, with the document
 * AWS-RunShellScript, whose shell runs as root. It needs an SSM Agent on the node but no open port.
 * The state is checked after 0.2 s, then at growing intervals of up to 7.5 s.
 *
 * <p>If a command exceeds its time limit or its caller is interrupted, it is cancelled, and the
 * agent kills its processes. The agent also does this by itself after the same time limit. SSM
 * keeps only the beginning of the output ({@link SsmInvocation}). Thread-safe.
 */
public final class SsmShell implements RemoteShell {
  private static final Logger LOG = LoggerFactory.getLogger(SsmShell.class);

  /** Ids of EC2 instances, and of other machines that are registered with SSM. */
  private static final Pattern ID = Pattern.compile("m?i-[0-9a-zA-Z]+");

  /** How long SSM may fail to show a command that it has accepted. */
  private static final Duration VISIBILITY_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(10);

  /** How long to wait for a cancelled command to end. */
  private static final Duration CANCEL_WAIT = Duration.ofSeconds(10);

  private final SsmCommands commands;
  private final Time time;
  private final RandomGenerator random;

  public SsmShell(SsmCommands commands, Time time, RandomGenerator random) {
    this.commands = commands;
    this.time = time;
    this.random = random;
  }

  @Override
  public String id() {
    return "ssm";
  }

  @Override
  public void requireAddress(Member member) {
    if (!ID.matcher(member.instanceId()).matches()) {
      throw new UsageException(
          "remote: ssm: found the node "
              + member
              + ", expected an instance id, i-… or mi-…: SSM reaches instances by their ids alone."
              + " Use another way, such as remote: [ssh, -oBatchMode=yes]");
    }
  }

  @Override
  public CommandResult run(Member member, String line, Duration timeout)
      throws InterruptedException {
    requireAddress(member);
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before '" + line + "' on " + member);
    }
    SsmRequest order = new SsmRequest(member, line, Nonces.fresh(random), time.now(), timeout);
    Run run = new Run(order);
    try {
      return run.result();
    } catch (InterruptedException | InterruptedOperationException interrupted) {
      run.abandon();
      throw interrupted;
    }
  }

  /** The state of one command while waiting for it. */
  private final class Run {
    private final SsmRequest order;
    private final long start = time.nanos();
    private Optional<String> id = Optional.empty();
    private Optional<SsmInvocation> last = Optional.empty();
    private long lastSeen;

    Run(SsmRequest order) {
      this.order = order;
    }

    CommandResult result() throws InterruptedException {
      String sent = commands.send(order);
      id = Optional.of(sent);
      lastSeen = time.nanos();
      LOG.debug("{} is command {} of SSM", order, sent);
      if (hasEndedWithin(order.timeout().minus(elapsed()), sent)) {
        return ending(sent);
      }
      boolean undelivered = last.map(SsmInvocation::isUndelivered).orElse(true);
      Optional<String> refused = cancel(sent);
      if (hasEndedWithin(CANCEL_WAIT, sent) && !isCancelled()) {
        return ending(sent);
      }
      return last.orElse(new SsmInvocation("Pending", "Pending", -1, "", ""))
          .overdue(elapsed(), notice(sent, undelivered, refused));
    }

    private CommandResult ending(String sent) {
      return last.orElseThrow().result(order, sent, elapsed());
    }

    private boolean isCancelled() {
      return last.isPresent() && last.get().details().equals("Cancelled");
    }

    /** Checks repeatedly, the last time when the time is over. */
    private boolean hasEndedWithin(Duration timeout, String sent) throws InterruptedException {
      Backoff backoff = Backoff.betweenRequests(time, random, timeout);
      while (backoff.pause()) {
        if (hasEnded(sent)) {
          return true;
        }
      }
      return false;
    }

    /** SSM shows a command a little after accepting it, and not everywhere at once. */
    private boolean hasEnded(String sent) {
      Optional<SsmInvocation> seen = poll(sent);
      if (seen.isPresent()) {
        last = seen;
        lastSeen = time.nanos();
      } else if (Duration.ofNanos(time.nanos() - lastSeen).compareTo(VISIBILITY_TIMEOUT) > 0) {
        abandon();
        throw new EnvironmentException(
            ("SSM took %s as command %s, and does not show it after %s: it was cancelled, but "
                    + "may have run. Check there before running it again")
                .formatted(order, sent, Durations.text(VISIBILITY_TIMEOUT)));
      }
      return seen.isPresent() && seen.get().hasEnded();
    }

    private Optional<SsmInvocation> poll(String sent) {
      try {
        return commands.find(sent, order);
      } catch (EnvironmentException failed) {
        throw new EnvironmentException(
            order
                + " was started by SSM and may go on there: check there how it ended. It cannot be"
                + " followed from here: "
                + failed.getMessage(),
            failed);
      }
    }

    private String notice(String sent, boolean undelivered, Optional<String> refused) {
      String what =
          undelivered
              ? "command "
                  + sent
                  + " of SSM was not delivered: check whether the instance and its SSM Agent run"
              : SsmInvocation.notice(order, sent);
      return what
          + refused
              .map(why -> "; it could not be cancelled, and may go on there: " + why)
              .orElse("; it was cancelled");
    }

    /** Cancels the command. Returns the reason if that failed. */
    private Optional<String> cancel(String sent) {
      try {
        commands.cancel(sent, order, CANCEL_TIMEOUT);
        return Optional.empty();
      } catch (EnvironmentException failed) {
        return Optional.of(String.valueOf(failed.getMessage()));
      }
    }

    /**
     * Tries to cancel the command, even if the caller was interrupted before its id was known.
     * Clears the interrupt flag meanwhile, because the SDK sends no requests on an interrupted
     * thread.
     */
    void abandon() {
      boolean interrupted = Thread.interrupted();
      try {
        id.or(() -> commands.findSent(order, CANCEL_TIMEOUT))
            .ifPresent(sent -> commands.cancel(sent, order, CANCEL_TIMEOUT));
      } catch (EnvironmentException | InterruptedOperationException failed) {
        LOG.warn("{} was left, and may go on there: {}", order, failed.getMessage());
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    private Duration elapsed() {
      return Duration.ofNanos(time.nanos() - start);
    }
  }
}
