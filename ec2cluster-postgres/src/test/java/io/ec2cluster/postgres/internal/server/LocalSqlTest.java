package io.ec2cluster.postgres.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalSqlTest {
  @Test
  void aServerThatShutsDownIsNotBlamedOnItsSetUp() {
    assertThat(LocalSql.mayBeSetUpWrongly(2, "FATAL:  the database system is shutting down"))
        .isFalse();
    assertThat(LocalSql.mayBeSetUpWrongly(2, "FATAL:  no pg_hba.conf entry for host")).isTrue();
  }
}
