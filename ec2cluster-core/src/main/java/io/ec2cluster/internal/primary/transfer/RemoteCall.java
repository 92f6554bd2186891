package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A command on another node that runs in parallel with this node's steps. */
final class RemoteCall implements CandidateCall {
  private static final Duration REACH = Duration.ofSeconds(30);
  private static final Duration RESULT_TIMEOUT = Duration.ofSeconds(30);

  /** The time limit for ending a call, which kills a process here or cancels a command there. */
  private static final Duration ENDING = Duration.ofSeconds(15);

  /**
   * The exit codes of {@code lease check} if ec2cluster is working there and can read the record.
   */
  private static final List<Integer> REACHED = List.of(0, 10);

  private final OtherNode other;
  private final List<String> question;
  private final List<String> arguments;
  private final Duration timeout;
  private Optional<FutureTask<CommandResult>> call = Optional.empty();
  private Optional<Thread> caller = Optional.empty();

  RemoteCall(OtherNode other, NodeCommand command, List<String> operation, Duration timeout) {
    this.other = other;
    this.question = command.arguments(List.of("lease", "check"));
    this.arguments = command.arguments(operation);
    this.timeout = timeout;
  }

  /** Adds the step that starts the command and proves that the other node can be reached. */
  void addStart(Plan.Builder plan, String name) {
    plan.step(
            Step.named(name)
                .description("Run there: " + other.shown(arguments))
                .action(this::begin))
        .finalizer("end the call", this::end);
  }

  @Override
  public void addTo(Plan.Builder plan, boolean offered) {
    if (offered) {
      addStart(plan, "call the candidate");
    } else {
      plan.finalizer("end the call", this::end);
    }
  }

  @Override
  public void onInvited(StepContext step) {
    begin();
  }

  /** Starts the command, for callers that find out in another way whether it works. */
  void begin() {
    FutureTask<CommandResult> task = new FutureTask<>(() -> other.run(arguments, timeout));
    call = Optional.of(task);
    caller = Optional.of(DaemonThreads.start("remote-call", task::run));
  }

  /**
   * Starts the command and runs a test command at the same time. When that has answered, the first
   * one has had time to start too.
   */
  private void begin(StepContext step) throws InterruptedException {
    begin();
    CommandResult answer = other.run(question, REACH);
    if (!REACHED.contains(answer.exitCode())) {
      cancel(call.orElseThrow());
      call = Optional.empty();
      other.require(answer, question);
    }
    requireNotFailed();
  }

  @Override
  public String described() {
    return "It runs: '" + other.shown(arguments) + "'";
  }

  /** Whether the command has ended with a failure. */
  @Override
  public boolean hasFailed() {
    return call.filter(FutureTask::isDone).map(done -> !result(done).succeeded()).orElse(false);
  }

  /** Throws the command's failure, if it has failed. */
  @Override
  public void requireNotFailed() {
    call.filter(FutureTask::isDone).ifPresent(done -> other.require(result(done), arguments));
  }

  /**
   * Gives the command some time to finish, then ends it. A failure is noted with its last lines of
   * output.
   */
  void end(StepContext step) throws InterruptedException {
    if (call.isEmpty()) {
      return;
    }
    try {
      CommandResult result = call.get().get(RESULT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      if (!result.succeeded()) {
        step.note("'%s' %s".formatted(other.shown(arguments), ExitText.of(result, 3)));
      }
    } catch (TimeoutException late) {
      cancel(call.get());
      step.note("'" + other.shown(arguments) + "' was ended");
    } catch (ExecutionException failed) {
      step.note("'" + other.shown(arguments) + "' failed: " + failed.getCause());
    }
  }

  /**
   * Cancels the call and waits for it to end, because this process may exit soon, which would stop
   * its threads.
   */
  private void cancel(FutureTask<CommandResult> task) throws InterruptedException {
    task.cancel(true);
    if (caller.isPresent()) {
      caller.get().join(ENDING.toMillis());
    }
  }

  private static CommandResult result(FutureTask<CommandResult> done) {
    try {
      return done.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new EnvironmentException("interrupted", interrupted);
    } catch (ExecutionException failed) {
      throw new EnvironmentException("the call failed: " + failed.getCause(), failed);
    }
  }
}
