package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.spi.EngineCatalog;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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
    assertNoProcessStays();
    assertThat(System.getProperty("java.class.path")).contains("jedis").doesNotContain("awssdk");
  }

  @Test
  @Timeout(120)
  void nodesThatAreStoppedAndClosedLeaveNothingRunning(@TempDir Path folder) throws Exception {
    try (Ec2Cluster first = FirstCluster.start(folder, "i-1", "127.0.0.31");
        Ec2Cluster second = FirstCluster.start(folder, "i-2", "127.0.0.32")) {
      FirstCluster.awaitCandidate(first, "i-2");

      second.node().stop().orThrow();
      first.node().stop().orThrow();
    }

    assertThat(folder.resolve("i-1/crontab")).doesNotExist();
    assertThat(folder.resolve("i-2/crontab")).doesNotExist();
    assertNoProcessStays();
  }

  private static void assertNoProcessStays() {
    assertThat(ProcessHandle.current().children())
        .allSatisfy(child -> assertThat(child.onExit()).succeedsWithin(Duration.ofSeconds(10)));
  }

  @Test
  void theEngineOfTheDependencyIsThere() {
    EngineCatalog catalog = EngineCatalog.discover(FirstClusterTest.class.getClassLoader());

    assertThat(catalog.problems()).isEmpty();
    assertThat(catalog.entries().stream().map(entry -> entry.module().id()))
        .containsExactly("redis", "script");
  }
}
