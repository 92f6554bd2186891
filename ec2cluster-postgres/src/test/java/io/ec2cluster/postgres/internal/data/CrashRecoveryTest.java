package io.ec2cluster.postgres.internal.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only damaged data may be replaced by a copy. */
class CrashRecoveryTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | PANIC:  could not locate a valid checkpoint record
          true  | FATAL:  required WAL directory "pg_wal" does not exist
          true  | FATAL:  invalid page in block 0 of relation base/5/16384
          false | PANIC:  could not write to file "pg_wal/xlogtemp.7": No space left on device
          false | FATAL:  configuration file "postgresql.conf" contains errors
          false | FATAL:  could not map anonymous shared memory: Cannot allocate memory
          false | LOG:  invalid record length at 0/3000148: wanted 24, got 0
          """)
  void messagesShowDamageOrNot(boolean damage, String message) {
    assertThat(CrashRecovery.showsDamage(message)).isEqualTo(damage);
  }
}
