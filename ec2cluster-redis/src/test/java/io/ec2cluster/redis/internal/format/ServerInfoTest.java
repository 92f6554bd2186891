package io.ec2cluster.redis.internal.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServerInfoTest {
  private final ServerInfo primary =
      ServerInfo.parse("role:master\r\nmaster_replid:a\r\nmaster_repl_offset:100\r\n");

  /** What it has read and not applied yet, its readers do not see. */
  @Test
  void replicaIsBehindByWhatItHasNotApplied() {
    ServerInfo replica =
        ServerInfo.parse(
            """
            role:slave
            master_replid:a
            slave_read_repl_offset:98
            slave_repl_offset:58
            master_repl_offset:58
            """);

    assertThat(replica.behind(primary)).hasValue(42);
    assertThat(primary.behind(replica)).hasValue(0);
  }

  @Test
  void howFarOneIsBehindAnotherHistoryIsNotKnown() {
    ServerInfo replica = ServerInfo.parse("role:slave\nmaster_replid:b\nslave_repl_offset:58\n");

    assertThat(replica.behind(primary)).isEmpty();
    assertThat(ServerInfo.parse("role:slave\nmaster_replid:a\n").behind(primary)).isEmpty();
  }

  @Test
  void eachModuleIsKnownByItsName() {
    ServerInfo info =
        ServerInfo.parse(
            "# Modules\r\nmodule:name=ReJSON,ver=20609,api=1\r\nmodule:name=bf,ver=20612,api=1\r\n");

    assertThat(info.modules()).containsExactly("ReJSON", "bf");
  }
}
