package io.ec2cluster.simulation.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation notices each rule that is broken on purpose, so what it lets pass means something.
 */
@Tag("ci")
@ExtendWith(InSimulation.class)
class SabotageSimulationTest {
  /** Some faults have to meet a race, whose winner changes with the product's timing. */
  private static final int SEEDS = 30;

  static Stream<String> rules() {
    return Sabotage.all().stream().map(Sabotage::rule);
  }

  @ParameterizedTest
  @MethodSource("rules")
  void aScenarioFailsWithoutTheRuleAndPassesWithIt(String rule) {
    Sabotage sabotage = Sabotage.of(rule);

    Optional<ScenarioRun.Result> noticed =
        LongStream.range(0, SEEDS)
            .mapToObj(sabotage::play)
            .filter(sabotage::isNoticedIn)
            .findFirst();

    assertThat(noticed).as("'%s' in %s", sabotage.symptom(), sabotage.scenario(0)).isPresent();
    ScenarioRun.play(noticed.orElseThrow().scenario()).requireSuccess();
  }
}
