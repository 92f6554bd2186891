package io.ec2cluster.e2e.postgres;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;

/** The handovers take as long as all the rest, so they have a cluster of their own. */
@Tag("ci")
class PostgresHandoverCrashIT extends PostgresLifeCrashIT {
  @Override
  public Stream<DynamicTest> operations() {
    return handovers();
  }
}
