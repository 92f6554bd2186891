package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.EngineCatalog;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the dependency brings is enough, without any library of AWS. */
class FirstClusterTest {
  @Test
  @Timeout(120)
  void theExampleRunsWithoutTheLibrariesOfAws() throws Exception {
    PrintStream console = System.out;
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream errors = System.err;
    ByteArrayOutputStream logged = new ByteArrayOutputStream();
    System.setErr(new PrintStream(logged, true));
    System.setOut(new PrintStream(said, true));
    try {
      FirstCluster.main(new String[0]);
    } finally {
      System.setOut(console);
      System.setErr(errors);
      errors.print(logged);
    }

    assertThat(said.toString()).isEqualToNormalizingNewlines(
        """
        i-1 is the primary
        i-2 is the replica
        after the crash of i-1, i-2 has: @daily root /opt/report
        after the handover, i-1 has: @daily root /opt/report
        """);
    assertThat(logged.toString()).contains("takes over").doesNotContain("could not be notified");
    assertThat(System.getProperty("java.class.path")).contains("jedis").doesNotContain("awssdk");
  }

  @Test
  void theEngineOfTheDependencyIsThere() {
    EngineCatalog catalog = EngineCatalog.discover(FirstClusterTest.class.getClassLoader());

    assertThat(catalog.problems()).isEmpty();
    assertThat(catalog.entries().stream().map(entry -> entry.module().id()))
        .containsExactly("redis", "script");
  }
}
