package io.ec2cluster.postgres.internal.pooler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.ec2cluster.postgres.PostgresSettingsBuilder;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What nodes on loopback cannot show; PoolerIT compares the rest with a real server. */
class PoolerAccessTest {
  private static final InetAddress NODE = InetAddresses.forString("10.0.0.5");

  @Test
  void aClientOnLoopbackCountsAsComingFromTheNode() {
    PoolerAccess access =
        of(rule("127.0.0.1", "255.255.255.255", "trust"), rule("10.0.0.9", "255.0.0.0", "md5"));

    assertThat(access.hbaFile(Optional.of(NODE)).lines().filter(line -> !line.contains("::1")))
        .startsWith(
            "host \"shop\" \"app\" 127.0.0.0 255.0.0.0 md5",
            "host all all 127.0.0.0 255.0.0.0 reject")
        .contains("host \"shop\" \"app\" 10.0.0.0 255.0.0.0 md5");
  }

  @Test
  void aLoginNeedsALineForThePoolersAddressToo() {
    AccessRule clients = rule("10.1.0.0", "255.255.0.0", "md5");
    PoolerAccess.Login login = new PoolerAccess.Login("shop", "app");

    assertThat(of(clients).loginsFrom(NODE)).containsEntry(login, false);
    assertThat(of(clients, rule("all", "", "md5")).loginsFrom(NODE)).containsEntry(login, true);
    assertThat(of(rule("127.0.0.1", "255.255.255.255", "md5")).loginsFrom(NODE)).isEmpty();
  }

  @Test
  void settingsThatThePoolerCannotFollowAreRefused() {
    assertThatThrownBy(pooled().hba(List.of("host \"all\" app all md5"))::build)
        .hasMessageContaining("remove the quotes");
    assertThatThrownBy(pooled().poolerPort(5432)::build).hasMessageContaining("found 5432");
    assertThatThrownBy(pooled().poolerSize(0)::build).hasMessageContaining("expected 1 or more");
    assertThatThrownBy(pooled().manage(false)::build).hasMessageContaining("manage: false");
  }

  @Test
  void aRemovedUserIsLockedForAsLongAsRulesMayNameIt() {
    String before = "\"a\"\" \"\"b\" \"md5abc\"\n";

    assertThat(of().authFile(before)).isEqualTo(of().authLine("a\" \"b"));
    assertThat(of().authFile("")).isEmpty();
  }

  private static PostgresSettingsBuilder pooled() {
    return new PostgresSettingsBuilder().pooler(true);
  }

  private static AccessRule rule(String address, String mask, String method) {
    return new AccessRule(1, "host", Network.parse(address, mask), method, "shop", List.of("app"));
  }

  private static PoolerAccess of(AccessRule... rules) {
    return new PoolerAccess(List.of(rules), Map.of(), List.of("shop"), Set.of(), Set.of());
  }
}
