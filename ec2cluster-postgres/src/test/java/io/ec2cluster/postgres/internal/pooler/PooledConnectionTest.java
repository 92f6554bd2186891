package io.ec2cluster.postgres.internal.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.Member;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PooledConnectionTest {
  @Test
  void connectionsInUseAreReadWithAndWithoutTheColumnReplication() {
    String times = "2026-01-01 10:00:00 UTC|2026-01-01 10:00:01 UTC|0|0";
    String rows =
        """
        S|app|shop|active|10.0.0.1|5432|10.0.0.9|40001|%1$s|1|0x1|0x2|71||a|b
        S|app|shop|idle|10.0.0.1|5432|10.0.0.9|40002|%1$s|0|0x3||72||
        S|app|active|none|tested|10.0.0.2|5433|10.0.0.9|40003|%1$s|0|0x4||73|||0|9
        S|app|shop|none|used|10.0.0.2|5433|10.0.0.9|40004|%1$s|0|0x5||74|||0|10
        cut|off
        """
            .formatted(times);

    assertThat(PooledConnection.inUse(rows))
        .containsExactly(
            new PooledConnection("shop", "10.0.0.1", "5432", "2026-01-01 10:00:00 UTC", true, "71"),
            new PooledConnection(
                "active", "10.0.0.2", "5433", "2026-01-01 10:00:00 UTC", false, "73"));
  }

  @Test
  void aConnectionIsStaleIfThePrimaryLacksItsBackendAndCannotHaveHadIt() {
    String before = "2026-01-01 09:59:59 UTC";
    String since = "2026-01-01 10:00:00 UTC";

    assertThat(isStale("10.0.0.1", since, "72")).as("a former primary").isTrue();
    assertThat(isStale("10.0.0.2", before, "72")).as("before a reboot").isTrue();
    assertThat(isStale("10.0.0.2", "2026-01-01 10:59:59 CET", "72")).isTrue();
    assertThat(isStale("10.0.0.2", "2026-01-01 12:59:59 +03", "72")).isTrue();
    assertThat(isStale("unix", since, "71")).as("another way to the primary").isFalse();
    assertThat(isStale("10.0.0.2", before, "71")).as("a wrong clock").isFalse();
    assertThat(isStale("10.0.0.2", since, "72")).as("a backend that has just ended").isFalse();
    assertThat(isStale("10.0.0.2", "at some time", "72")).isFalse();
  }

  private static boolean isStale(String address, String opened, String pid) {
    return new Backends(
            new Member("i-2", "10.0.0.2", 5432),
            Instant.parse("2026-01-01T10:00:00Z"),
            Set.of("71"))
        .isStale(new PooledConnection("shop", address, "5432", opened, false, pid));
  }
}
