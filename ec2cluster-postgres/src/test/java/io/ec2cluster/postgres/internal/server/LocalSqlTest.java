package io.ec2cluster.postgres.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.postgres.internal.format.ErrorText;
import org.junit.jupiter.api.Test;

class LocalSqlTest {
  @Test
  void aServerThatShutsDownIsNotBlamedOnItsSetUp() {
    assertThat(LocalSql.mayBeSetUpWrongly(2, "FATAL:  the database system is shutting down"))
        .isFalse();
    assertThat(LocalSql.mayBeSetUpWrongly(2, "FATAL:  no pg_hba.conf entry for host")).isTrue();
  }

  @Test
  void anErrorWithAHintIsOneLineOfTheLog() {
    assertThat(ErrorText.inOneLine("failed: Connection refused\n\tIs the server running?\n"))
        .isEqualTo("failed: Connection refused Is the server running?");
  }
}
