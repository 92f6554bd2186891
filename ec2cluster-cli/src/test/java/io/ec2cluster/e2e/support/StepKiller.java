package io.ec2cluster.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Kills commands after the steps that change a server or its files, and gives them again. Deaths
 * after core's own steps need no real server: see {@code AgentSimulationTest}, {@code
 * RoleStepDeathsTest} and {@code ScriptLifeCrashIT}.
 *
 * <p>By default an operation dies once, at a step that {@code ec2cluster.test.seed} chooses. In the
 * exhaustive run it dies after each of them.
 */
final class StepKiller {
  private static final int KILLED = 137;
  private static final int LIMIT = 50;

  /** The name of each such step contains one of these. */
  private static final List<String> ENGINE_WORDS =
      List.of("postgres", "redis", "settings", "the data", "slot", "the log", "turn to");

  private final long seed = Sample.seed();
  private final Random random = new Random(seed);
  private final List<String> deaths = new ArrayList<>();
  private final Place place;
  private int round;

  /** Where operations happen. */
  interface Place {
    /** What is left of it after a failure is no place to begin the next operation at. */
    void abandon() throws IOException;
  }

  /** An operation from a healthy cluster to a healthy cluster. */
  interface Operation {
    /** Whether a death was there to die. */
    boolean dies() throws IOException;
  }

  /** A node, by its commands. */
  interface Commands {
    ToolResult run(String... command);

    ToolResult killed(Moment moment, int step, String... command);
  }

  StepKiller(String test, Place place) {
    this.place = place;
    System.out.println(test + ": -Dec2cluster.test.seed=" + seed);
  }

  /** The operation again and again, each time with another death. */
  DynamicTest test(String name, Operation operation) {
    return DynamicTest.dynamicTest(
        name,
        () -> {
          deaths.clear();
          round = 0;
          boolean healthy = false;
          try {
            while (operation.dies() && Sample.EXHAUSTIVE) {
              round++;
            }
            healthy = true;
            assertThat(deaths).as("the steps of the engine").isNotEmpty();
          } finally {
            System.out.println(name + ": " + deaths);
            if (!healthy) {
              place.abandon();
            }
          }
        });
  }

  /**
   * Kills a command after one of its steps and gives it again, which does what it was to do.
   *
   * @return whether it had that step, and died
   */
  boolean dies(String node, Commands commands, String... command) {
    List<String> plan = planned(commands, command);
    List<Integer> steps =
        IntStream.range(0, plan.size())
            .filter(step -> ENGINE_WORDS.stream().anyMatch(plan.get(step)::contains))
            .boxed()
            .toList();
    if (round >= steps.size()) {
      onceUnlocked(() -> commands.run(command)).expect(0);
      return false;
    }
    int step = steps.get(Sample.EXHAUSTIVE ? round : random.nextInt(steps.size()));
    deaths.add("%s %s after '%s'".formatted(node, String.join(" ", command), plan.get(step)));

    ToolResult killed = commands.killed(Moment.AFTER, step, command);
    ToolResult again = onceUnlocked(() -> commands.run(command));

    assertThat(killed.exitCode()).as(deaths + ": " + killed).isEqualTo(KILLED);
    assertThat(again.exitCode()).as(deaths + ": " + killed + again).isZero();
    return true;
  }

  /**
   * What a killed process had called on another node goes on there, and holds that node's lock for
   * a moment: the command is given again as its refusal says.
   */
  static ToolResult onceUnlocked(Supplier<ToolResult> command) {
    ToolResult result = command.get();
    for (int i = 0; i < LIMIT && result.output().contains("another operation on"); i++) {
      Eventually.pause();
      result = command.get();
    }
    return result;
  }

  /** What a dry run shows of the way that it goes here. */
  private static List<String> planned(Commands commands, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.add("--dry-run");
    return commands.run(words.toArray(String[]::new)).expect(0).stepsOn("taken-up");
  }

  /** The deaths of the operation up to now, for messages. */
  @Override
  public String toString() {
    return deaths.toString();
  }
}
