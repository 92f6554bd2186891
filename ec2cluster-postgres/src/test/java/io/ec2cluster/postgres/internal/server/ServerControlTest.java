package io.ec2cluster.postgres.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerControlTest {
  @ParameterizedTest
  @CsvSource({
    "true, walsender reader shop 10.0.0.9(40312) START_REPLICATION",
    "true, walsender reader 10.0.0.9(40312) idle",
    "true, walsender reader shop [local] START_REPLICATION",
    "false, walsender replicator 10.0.0.2(40310) streaming 0/3000148",
    "false, walsender replicator 10.0.0.2(40310)",
    "false, walsender replicator [local]",
    "false, checkpointer"
  })
  void onlyASenderWhoseTitleShowsThatItIsLogicalIsEnded(boolean logical, String title) {
    assertThat(ShutdownStallWatch.isLogicalSender("postgres: 15/main: " + title))
        .isEqualTo(logical);
  }
}
