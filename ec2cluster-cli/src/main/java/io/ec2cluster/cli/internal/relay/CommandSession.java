package io.ec2cluster.cli.internal.relay;

import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.cli.internal.output.Terminal;
import io.ec2cluster.cli.internal.relay.Frame.Kind;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The agent's side of one connection. The operation's thread leaves the socket to two others while
 * it works, because an interruption closes a channel that the thread uses (InterruptibleChannel).
 */
final class CommandSession {
  /** The time for an offer and its answer. After that the command works by itself. */
  private static final long START_SECONDS = 10;

  private final SocketChannel channel;
  private final Outbox outbox = new Outbox();
  private Optional<Relayed> running = Optional.empty();
  private final Thread sender;

  CommandSession(SocketChannel channel) {
    this.channel = channel;
    this.sender = DaemonThreads.start("command-output", this::send);
  }

  /** Returns when the operation has ended, even if its output has not been read. */
  void serve(Relayed.Admission admission) {
    CompletableFuture.delayedExecutor(START_SECONDS, TimeUnit.SECONDS, Runnable::run)
        .execute(this::closeUnlessStarted);
    Relayed command;
    try {
      Invocation invocation = Invocation.of(Frame.read(channel));
      command = admission.admit(invocation, terminal(invocation));
    } catch (RefusedException unfit) {
      decline(String.valueOf(unfit.getMessage()));
      return;
    } catch (RuntimeException | LinkageError wrong) {
      // The command finds a mistake by itself, and has the words for it.
      decline("the agent cannot read its arguments or its configuration");
      return;
    }
    Kind offer = command.changes() ? Kind.OFFER_CHANGE : Kind.OFFER_QUERY;
    outbox.add(Frame.of(offer, command.engine(), command.operation()));
    if (Frame.read(channel).kind() == Kind.START && start(command)) {
      run(command);
    } else {
      close();
    }
  }

  void decline(String reason) {
    outbox.add(Frame.of(Kind.DECLINE, reason));
    outbox.add(Frame.of(Kind.CLOSED));
  }

  private Terminal terminal(Invocation invocation) {
    return new Terminal(
        outbox.writer(Kind.OUT),
        outbox.writer(Kind.ERR),
        invocation.interactive(),
        invocation.utf8());
  }

  private synchronized boolean start(Relayed command) {
    running = Optional.of(command).filter(any -> channel.isOpen());
    return running.isPresent();
  }

  private void run(Relayed command) {
    try {
      DaemonThreads.start("command-signal", () -> awaitSignal(command));
      exit(command.run());
    } finally {
      outbox.add(Frame.of(Kind.CLOSED));
    }
  }

  private void send() throws InterruptedException {
    try {
      outbox.sendTo(channel);
    } finally {
      close();
    }
  }

  /** A command that was killed is treated like one that has passed on a signal. */
  private void awaitSignal(Relayed command) {
    Frame.read(channel);
    command.interrupt();
    exit(Outcome.INTERRUPTED.exitCode());
  }

  private void exit(int code) {
    outbox.add(Frame.of(Kind.EXIT, Integer.toString(code)));
  }

  private synchronized void closeUnlessStarted() {
    if (running.isEmpty()) {
      close();
    }
  }

  /** Leaves the work to the command, unless a change has begun. Returns that change. */
  synchronized Optional<Relayed> dismiss() {
    Optional<Relayed> change = running.filter(Relayed::changes);
    if (change.isEmpty()) {
      close();
    }
    return change;
  }

  /** Shows a line that does not come from the operation. */
  void tell(String message) {
    outbox.add(Frame.of(Kind.ERR, "ec2cluster: " + message + "\n"));
  }

  /** Gives the command some seconds to take the rest of its output. */
  void awaitDelivery() {
    DaemonThreads.join(sender);
  }

  private void close() {
    try {
      channel.close();
    } catch (IOException closedAnyway) {
      // Linux releases the descriptor even then (close(2)).
    }
  }
}
