package io.ec2cluster.postgres.internal.pooler;

import static org.assertj.core.api.Assertions.assertThat;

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
            new PooledConnection("shop", "10.0.0.1", "5432", true, "71"),
            new PooledConnection("active", "10.0.0.2", "5433", false, "73"));
  }
}
