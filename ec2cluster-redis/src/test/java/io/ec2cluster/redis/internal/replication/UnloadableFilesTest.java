package io.ec2cluster.redis.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnloadableFilesTest {
  private static final String START =
      "7:C 10 Jan 2027 08:00:00.000 # oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo\n";
  private static final String TORN =
      "7:M 10 Jan 2027 08:00:00.010 # Bad file format reading the append only file a.aof\n";

  @Test
  void onlyAFailureOfTheLastRunCounts() {
    assertThat(UnloadableFiles.inLastRun(START + TORN))
        .contains("Bad file format reading the append only file a.aof");
    assertThat(
            UnloadableFiles.inLastRun(
                START + TORN + START + "8:M # Failed listening on port 6379\n"))
        .isEmpty();
    assertThat(UnloadableFiles.inLastRun(START + TORN + "8:M * Ready to accept connections\n"))
        .isEmpty();
  }
}
