package io.ec2cluster.internal.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.ec2cluster.internal.commands.stack.NodeArrival.Verdict;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts that take minutes on a real machine. */
class NodeArrivalTest {
  private final FakeTime time = new FakeTime();
  private final Deque<String> states = new ArrayDeque<>();
  private final Deque<String> searches = new ArrayDeque<>();
  private String status = "2";
  private String size = "40\ttotal\n";

  /** The unit goes through the states, one each time it is asked, and stays in the last. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          init, auto-restart exited, 0,    0,  is up
          init, start,               0,    0,  is still at work
          init, start,               11,   11, has no primary
          init, start,               5,    0,  is still at work
          init, start,               12,   0,  still copies the source
          init, auto-restart,        12,   10, fails again and again
          init, auto-restart,        0,    10, fails again and again
          init, auto-restart,        5,    10, fails again and again
          init, start failed,        11,   10, has failed
          init, auto-restart,        11,   11, has no primary
          init, auto-restart,        10,   0,  waits for the data
          init, auto-restart,        11 0, 0,  only just found
          init, dead,                11,   0,  waits for the data
          init, dead,                0,    0,  was stopped by hand
          etcd, start,               11,   0,  is still at work
          """)
  void verdictFollowsTheUnitAndTheCluster(
      String unit, String unitStates, String found, int exitCode, String reason)
      throws InterruptedException {
    Verdict verdict = await(unit, unitStates, found);

    assertThat(verdict.reason()).contains(reason);
    assertThat(verdict.exitCode()).isEqualTo(exitCode);
    assertThat(time.elapsed()).isLessThan(Duration.ofMinutes(18));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 40, empty",
    "0, 100, failed",
    "0, '', failed",
    "11, 40, failed",
    "13, 40, failed",
    "5, 40, failed"
  })
  void volumeIsGivenUpOnlyIfItIsEmptyAndAnotherNodeIsThePrimary(
      String found, String megabytes, String state) throws InterruptedException {
    size = "1\t/var/lib/redis\n" + megabytes + "\ttotal\n";

    assertThat(await("init", "failed", found))
        .extracting(Verdict::state, Verdict::exitCode)
        .containsExactly(state, 10);
  }

  @Test
  void startThatWasCutOffByHandIsNoFailure() throws InterruptedException {
    status = "143";

    assertThat(await("init", "failed", "11").reason()).contains("waits for the data");
  }

  private Verdict await(String unit, String unitStates, String found) throws InterruptedException {
    states.addAll(Splitter.on(' ').splitToList(unitStates));
    searches.addAll(Splitter.on(' ').splitToList(found));
    return new NodeArrival(
            "ec2cluster-" + unit + ".service",
            Duration.ofMinutes(6),
            new FakeCommands(this::answer),
            time)
        .await();
  }

  private CommandResult answer(Command command) {
    return switch (command.arguments().get(0)) {
      case "ec2cluster" ->
          FakeCommands.ended(Integer.parseInt(next(searches)), "has no primary", "");
      case "du" -> FakeCommands.ended(1, size, "");
      default ->
          FakeCommands.succeeded(command.arguments().contains("SubState") ? next(states) : status);
    };
  }

  private static String next(Deque<String> answers) {
    return answers.size() > 1 ? answers.remove() : answers.element();
  }
}
