package io.ec2cluster.internal.os.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.primary.failover.Eventually;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A shell stands for the client of a database. */
@Timeout(60)
class InteractiveProcessesIT {
  private static final Command SHELL = Command.of(List.of("sh"));

  private final InteractiveProcesses programs =
      new InteractiveProcesses(new ProcessCommands(System.getenv()));

  @AfterEach
  void close() {
    programs.close();
  }

  @Test
  void oneProcessAnswersAllQuestionsAndEndsWithItsOwner() throws InterruptedException {
    ProcessHandle shell = process();
    assertThat(ask("echo ä; echo; echo b").output()).isEqualTo("ä\n\nb\n");
    assertThat(process()).isEqualTo(shell);

    programs.close();

    assertThat(shell.onExit()).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void anIdleProgramMayLogOutButNotLinger(@TempDir Path folder) throws InterruptedException {
    ProcessHandle shell = process();
    var _ = ask("trap ': >%s/out; exec sleep 600' EXIT".formatted(folder));

    programs.close();

    assertThat(shell.onExit()).succeedsWithin(Duration.ofSeconds(30));
    assertThat(folder.resolve("out")).exists();
  }

  @Test
  void aProgramThatHasEndedMeanwhileIsNoFailure() throws InterruptedException {
    ProcessHandle shell = process();
    shell.destroyForcibly();

    assertThat(shell.onExit()).succeedsWithin(Duration.ofSeconds(30));
    assertThat(ask("echo here").output()).isEqualTo("here\n");
  }

  @Test
  void aFailureIsReportedWithTheProgramsMessage() throws InterruptedException {
    CommandResult result = ask("echo refused >&2; exit 2");

    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.errors()).isEqualTo("refused\n");
    assertThatThrownBy(() -> programs.ask(Command.of(List.of("no-such-client")), "echo"))
        .isInstanceOf(EnvironmentException.class);
  }

  @Test
  void aLateAnswerIsNotTakenForTheNext() throws InterruptedException {
    Command hasty = SHELL.within(Duration.ofSeconds(2));

    assertThat(programs.ask(hasty.withInput("sleep 3; echo late"), "echo").timedOut()).isTrue();
    assertThat(programs.ask(hasty.withInput("echo next"), "echo").output()).doesNotContain("late");
  }

  @Test
  void theAnswerToAnInterruptedQuestionIsNotTakenForTheNext() throws InterruptedException {
    Thread asking = Thread.currentThread();
    CompletableFuture<Void> _ =
        CompletableFuture.runAsync(
            asking::interrupt,
            CompletableFuture.delayedExecutor(
                300, TimeUnit.MILLISECONDS, Thread.ofPlatform()::start));

    assertThatThrownBy(() -> ask("sleep 20; echo late")).isInstanceOf(InterruptedException.class);
    assertThat(ask("echo next").output()).isEqualTo("next\n");
  }

  @Test
  void eachThreadGetsItsOwnAnswer() {
    assertThat(IntStream.range(0, 200).parallel().mapToObj(this::echoed).toList())
        .isEqualTo(IntStream.range(0, 200).mapToObj(number -> number + "\n").toList());
  }

  @Test
  void aProgramThatIsRunOftenIsStartedByOneShellAndEndsAsAnyOther() throws InterruptedException {
    Command program =
        Command.of(
            List.of("sh", "-c", "printf %s \"$0\"; echo refused >&2; exit 2", "a 'b' $c\nä"));
    Command parent = Command.of(List.of("sh", "-c", "echo $PPID"));

    assertThat(programs.runOften(program))
        .usingRecursiveComparison()
        .ignoringFields("elapsed")
        .isEqualTo(programs.run(program));
    assertThat(programs.runOften(parent).output())
        .isEqualTo(programs.runOften(parent).output())
        .isNotEqualTo(programs.run(parent).output());
    assertThatThrownBy(() -> programs.runOften(Command.of(List.of("no-such-program"))))
        .isInstanceOf(EnvironmentException.class);
  }

  @Test
  void aProgramThatIsRunOftenIsEndedAtItsTimeLimit() throws InterruptedException {
    String unique = "600." + ProcessHandle.current().pid();

    CommandResult result =
        programs.runOften(Command.of(List.of("sleep", unique)).within(Duration.ofSeconds(2)));

    assertThat(result.timedOut()).isTrue();
    Eventually.holds(() ->
        ProcessHandle.allProcesses()
            .noneMatch(one -> Proc.read(one.pid(), "cmdline").contains(unique)));
  }

  private String echoed(int number) {
    return Interruptible.ask(() -> ask("echo " + number).output());
  }

  private ProcessHandle process() throws InterruptedException {
    return ProcessHandle.of(Long.parseLong(ask("echo $$").output().strip())).orElseThrow();
  }

  private CommandResult ask(String question) throws InterruptedException {
    return programs.ask(SHELL.withInput(question), "echo");
  }
}
