package io.ec2cluster.e2e.postgres;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;

/** The primary's side of a handover. It takes long, and so has a cluster of its own. */
@Tag("ci")
class PostgresHandoverCrashIT extends PostgresLifeCrashIT {
  @Override
  public Stream<DynamicTest> operations() {
    return handovers();
  }
}
