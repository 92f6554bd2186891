package io.ec2cluster.e2e.operations;

import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An operator carries out three random operations, of which one meets a fault at a random step. The
 * {@link Clients} judge: one writer at most, every confirmed commit unless its loss was accepted,
 * no login of a user who is locked out, and the application's query works on every node. The
 * cluster has to heal by itself, or by the commands that its messages name.
 */
@Tag("ci")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class RandomOperationsIT {
  private static final int PLANS =
      Integer.getInteger("ec2cluster.test.plans", Sample.number(1, 30));

  static LongStream seeds() {
    return LongStream.range(0, PLANS).map(index -> Sample.seed() + index);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyGuaranteeHoldsAndTheClusterHeals(long seed) throws IOException, InterruptedException {
    Plan plan = Plan.of(seed);
    Journal.note("seed %d: %s", seed, plan);
    try (Stage stage = new Stage(Path.of("target", "operations", "seed-" + seed))) {
      new Procedures(plan, stage).run();
    }
  }
}
