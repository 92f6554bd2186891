package io.ec2cluster.cli.internal.relay;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.cli.internal.output.Colours;
import io.ec2cluster.cli.internal.output.CommandFailure;
import io.ec2cluster.cli.internal.output.CommandSubject;
import io.ec2cluster.cli.internal.output.GlobalOptions.OutputForm;
import io.ec2cluster.cli.internal.output.ResultPrinter;
import io.ec2cluster.cli.internal.output.Terminal;
import io.ec2cluster.cli.internal.parser.Arguments;
import io.ec2cluster.cli.internal.relay.Frame.Kind;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The command's side of the socket. It loads few classes, because that is most of a command's time.
 *
 * <p>The agent begins only after {@link Kind#START}, and a command that has sent this for a change
 * never runs that change by itself. So no change runs twice, whenever either side dies or stalls.
 *
 * <p>Time is counted in ticks, so that a command which was suspended does not blame the agent.
 */
public final class CommandClient {
  /** The ticks after which the agent counts as silent. */
  private static final int SILENT = 3;

  /** The ticks for which a change waits for a silent agent. */
  private static final int GIVEN_UP = 60;

  private static final String NO_AGENT = "no agent of this user answers for this configuration";

  private final Invocation invocation;
  private final Terminal terminal;
  private final Duration tick;
  private final BlockingQueue<Frame> received = new LinkedBlockingQueue<>();
  private final AtomicInteger ticksSinceFrame = new AtomicInteger();
  private final CountDownLatch ended = new CountDownLatch(1);
  private Optional<SocketChannel> started = Optional.empty();
  private volatile boolean signalled;

  public CommandClient(Invocation invocation, Terminal terminal) {
    this(invocation, terminal, Duration.ofSeconds(1));
  }

  CommandClient(Invocation invocation, Terminal terminal, Duration tick) {
    this.invocation = invocation;
    this.terminal = terminal;
    this.tick = tick;
  }

  /** Returns the exit code; empty if the command has to work by itself. */
  public OptionalInt run(SocketFile socket) {
    OptionalInt exitCode = OptionalInt.empty();
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      if (socket.isTrusted()) {
        DaemonThreads.start("agent", () -> receive(channel, socket));
        exitCode = converse(channel);
      } else {
        explain(NO_AGENT);
      }
    } catch (IOException unusable) {
      // Either nothing was sent, or only closing has failed and the exit code stands.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      exitCode = OptionalInt.of(Outcome.INTERRUPTED.exitCode());
    } finally {
      terminal.out().flush();
      terminal.err().flush();
      ended.countDown();
    }
    return exitCode;
  }

  /** The shutdown hook. It passes the signal on, and waits as long as the agent works on it. */
  public void onSignal() {
    synchronized (this) {
      signalled = true;
      if (started.isEmpty()) {
        return;
      }
      Frame.of(Kind.INTERRUPT).writeTo(started.get());
    }
    try {
      while (!ended.await(tick.toMillis(), TimeUnit.MILLISECONDS)) {
        if (ticksSinceFrame.incrementAndGet() > 2 * SILENT) {
          // Nobody reads the output, or run() would have ended.
          return;
        }
      }
    } catch (InterruptedException nobodyWaitsForTheHook) {
      Thread.currentThread().interrupt();
    }
  }

  /** Has its own thread, because connecting and sending block too while the agent is stalled. */
  private void receive(SocketChannel channel, SocketFile socket) {
    try {
      channel.connect(UnixDomainSocketAddress.of(socket.path()));
      invocation.toFrame().writeTo(channel);
      for (Frame next = Frame.read(channel);
          next.kind() != Kind.CLOSED;
          next = Frame.read(channel)) {
        ticksSinceFrame.set(0);
        received.add(next);
      }
    } catch (IOException stale) {
      // A killed agent has left the socket.
    } finally {
      received.add(Frame.of(Kind.CLOSED));
    }
  }

  private OptionalInt converse(SocketChannel channel) throws InterruptedException {
    Frame answer;
    do {
      answer = next(SILENT).orElse(Frame.of(Kind.DECLINE, "the agent is silent"));
    } while (answer.kind() == Kind.PING);
    if (answer.kind() != Kind.OFFER_QUERY && answer.kind() != Kind.OFFER_CHANGE) {
      explain(answer.kind() == Kind.DECLINE ? answer.text() : NO_AGENT);
      return OptionalInt.empty();
    }
    return start(channel) ? follow(answer) : OptionalInt.empty();
  }

  private void explain(String reason) {
    if (Arguments.askForMore(invocation.arguments())) {
      printAside("the command works by itself: " + reason);
    }
  }

  private synchronized boolean start(SocketChannel channel) {
    if (!signalled && Frame.of(Kind.START).writeTo(channel)) {
      started = Optional.of(channel);
    }
    return started.isPresent();
  }

  /** Standard output waits for the exit code, so that it never has half a result, or two. */
  private OptionalInt follow(Frame offer) throws InterruptedException {
    boolean changes = offer.kind() == Kind.OFFER_CHANGE;
    StringBuilder result = new StringBuilder();
    while (true) {
      Optional<Frame> next = changes ? nextOfChange() : next(SILENT);
      if (next.isEmpty() || next.get().kind() == Kind.CLOSED) {
        return changes ? OptionalInt.of(reportLoss(offer, next.isEmpty())) : OptionalInt.empty();
      }
      Frame frame = next.get();
      switch (frame.kind()) {
        case OUT -> result.append(frame.text());
        case ERR -> terminal.err().append(frame.text()).flush();
        case EXIT -> {
          terminal.out().print(result);
          return OptionalInt.of(Integer.parseInt(frame.text()));
        }
        default -> {}
      }
    }
  }

  private Optional<Frame> nextOfChange() throws InterruptedException {
    Optional<Frame> frame = next(SILENT);
    if (frame.isEmpty() && !signalled) {
      printAside("the agent, which runs this command, is silent; waiting up to " + GIVEN_UP + " s");
    }
    for (int waited = 0; frame.isEmpty() && !signalled && waited < GIVEN_UP; waited++) {
      frame = next(1);
    }
    return frame;
  }

  private Optional<Frame> next(int ticks) throws InterruptedException {
    Frame frame = null;
    for (int waited = 0; frame == null && waited < ticks; waited++) {
      frame = received.poll(tick.toMillis(), TimeUnit.MILLISECONDS);
    }
    return Optional.ofNullable(frame);
  }

  private int reportLoss(Frame offer, boolean silent) {
    String operation = offer.words().get(1);
    String message =
        "the agent has %s while it ran '%s', which may be done in part or in full. %sSee 'ec2cluster status' and the agent's log before you run this again"
            .formatted(
                silent ? "stopped answering" : "ended",
                operation,
                silent ? "If the agent wakes up, it ends the operation as after Ctrl-C. " : "");
    RuntimeException failure =
        signalled
            ? new InterruptedOperationException(message)
            : silent ? new DeadlineException(message) : new EnvironmentException(message);
    OutputForm form =
        Arguments.askForJson(invocation.arguments()) ? OutputForm.JSON : OutputForm.TEXT;
    endTransientLine();
    return new ResultPrinter(terminal, Colours.of(terminal, invocation.environment()), form, false)
        .failure(
            CommandSubject.operation(offer.words().get(0), operation), CommandFailure.of(failure));
  }

  private void printAside(String message) {
    endTransientLine();
    terminal.err().println("ec2cluster: " + message);
    terminal.err().flush();
  }

  private void endTransientLine() {
    if (terminal.interactive()) {
      terminal.err().print("\r\u001b[K");
    }
  }
}
