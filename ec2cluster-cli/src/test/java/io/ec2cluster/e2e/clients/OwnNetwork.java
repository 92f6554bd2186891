package io.ec2cluster.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.Function;

/** A network namespace for the calling thread, and for the processes that it starts. */
public final class OwnNetwork {
  private static final int CLONE_NEWNET = 0x40000000;

  private OwnNetwork() {}

  /** There is no way back, so the thread must be the test's own. */
  public static void enter() {
    assertThat(Function.getFunction("c", "unshare").invokeInt(new Object[] {CLONE_NEWNET}))
        .isZero();
    Programs.shell(
        "ip link set lo up; nft 'add table ip t; add chain ip t c { type filter hook input priority 0; }'");
  }

  /** Like a machine without power: no connection is closed or refused. */
  public static void silence(String address) {
    Programs.shell(
        "nft 'add rule ip t c ip daddr %1$s drop; add rule ip t c ip saddr %1$s drop'"
            .formatted(address));
  }
}
