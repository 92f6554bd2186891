package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StandbyRenameGuardTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"db-2", "\"DB-2\"", "*", "a,db-2", "FIRST 1 (a, \"db-2\")", "ANY 2(db-2,a)"})
  void nameIsFoundInEveryFormOfTheSetting(String setting) {
    assertThat(StandbyRenameGuard.isAwaited("db-2", setting)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "db-22", "ANY 1 (\"db-2 \", \"db\"\"-2\")"})
  void otherNamesAreNot(String setting) {
    assertThat(StandbyRenameGuard.isAwaited("db-2", setting)).isFalse();
  }
}
