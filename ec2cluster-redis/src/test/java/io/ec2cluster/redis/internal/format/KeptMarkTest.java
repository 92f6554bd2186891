package io.ec2cluster.redis.internal.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeptMarkTest {
  private static final Instant TIME = Instant.parse("2026-03-02T03:12:41.123Z");
  private static final ServerInfo REPLICA =
      ServerInfo.parse(
          "role:slave\nrun_id:a\nmaster_replid:b\nslave_repl_offset:1\nmaster_link_status:down");

  @Test
  void replacesAnEarlierMarkAndKeepsTheTitle() {
    String title = KeptMark.add(KeptMark.add("{title}", REPLICA, Instant.EPOCH), REPLICA, TIME);

    assertThat(title).startsWith("{title} ").containsOnlyOnce("ec2cluster-kept");
    assertThat(KeptMark.find(title, REPLICA)).contains(TIME);
  }

  @ParameterizedTest
  @CsvSource({"run_id, c", "master_replid, c", "slave_repl_offset, 15", "master_link_status, up"})
  void endsWhenTheDataMayHaveChanged(String field, String value) {
    String title = KeptMark.add("{title}", REPLICA, TIME);

    assertThat(KeptMark.find(title, REPLICA.with(field, value))).isEmpty();
  }
}
