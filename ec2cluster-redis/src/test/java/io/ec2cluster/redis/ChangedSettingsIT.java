package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.replication.WriteSafety;
import io.ec2cluster.redis.internal.steps.Reload;
import io.ec2cluster.role.RestartOptions;
import io.ec2cluster.spi.Member;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which settings a server gets when its configuration has changed, and what is said about them. */
@Tag("ci")
@Timeout(300)
class ChangedSettingsIT {
  private static final Map<String, String> CANNOT_START =
      Map.of("unixsocket", "/missing/redis.sock");

  private final RedisTestCluster cluster = new RedisTestCluster();
  private final Node first = cluster.node(11);
  private final Node second = cluster.node(12);

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void emergenciesUseTheSettingsThatLastWorked() {
    cluster.start(first, second);
    reload(with(second, CANNOT_START), 0);
    cluster.kill(second);
    expect(cluster.init(with(second, CANNOT_START)), 0);
    reload(with(second, Map.of("maxclients", "77")), 0);
    Node edited =
        cluster.again(
            second,
            settings ->
                settings
                    .settings(Map.of("maxmemory", "1"))
                    .users(
                        Map.of(
                            "app", new RedisSettings.User(cluster.folder().resolve("missing")))));
    cluster.kill(second);
    expect(cluster.init(edited), 0);

    cluster.kill(first);
    expect(cluster.promote(edited), 0);

    assertThat(cluster.ask(second, "SET", "a", "1")).isEqualTo("OK");
    assertThat(cluster.setting(second, "maxclients")).isEqualTo("77");
    assertThat(maintenance(with(second, Map.of("maxmemory", "1"))).unapplied())
        .contains("maxmemory");
  }

  @Test
  void aNewNodeRefusesAMistypedSettingBeforeItClaimsTheRole() {
    Report refused = expect(cluster.init(with(first, Map.of("maxclients", "many"))), 2);

    assertThat(refused.message()).contains("maxclients", "Correct redis.settings");
    expect(cluster.init(second), 0);
    assertThat(cluster.ask(second, "SET", "a", "1")).isEqualTo("OK");
  }

  @Test
  void initTakesBackWhatFails() {
    cluster.start(first);
    expect(cluster.init(with(first, Map.of("maxclients", "many"))), 5);
    assertThat(cluster.server(first, Files::isWritable).layout().includeFile())
        .content()
        .doesNotContain("maxclients");
    cluster.stop(first);

    Report failed = expect(cluster.init(with(first, CANNOT_START)), 5);

    assertThat(failed.message()).contains("runs again with its earlier", "unixsocket");
    assertThat(cluster.ask(first, "SET", "a", "1")).isEqualTo("OK");
  }

  @Test
  void aMemoryLimitFarBelowTheDataIsRefusedBeforeAKeyIsLost() {
    cluster.start(first, second);
    for (int key = 0; key < 40; key++) {
      cluster.ask(first, "SETRANGE", "key" + key, "250000", "x");
    }
    cluster.await(second, "40", "DBSIZE");

    for (Node node : List.of(first, second)) {
      Node mistyped = with(node, Map.of("maxmemory", "2mb", "maxmemory-policy", "allkeys-lru"));
      Report report = cluster.run(mistyped, "reload", new NoSettings());
      assertThat(cluster.ask(node, "DBSIZE")).isEqualTo("40");
      assertThat(expect(report, 2).message()).contains("found 2097152 bytes", "evict over half");
      reload(with(node, Map.of("maxmemory", "9mb")), 2);
      reload(with(node, Map.of("maxmemory", "32mb")), 0);
    }

    reload(with(first, Map.of("maxmemory", "9mb", "maxmemory-policy", "allkeys-lru")), 0);
    // A server that is full under its present limit still takes other changes.
    cluster.ask(second, "CONFIG", "SET", "maxmemory", "2mb");
    reload(with(second, Map.of("maxmemory", "2mb", "hz", "20")), 0);
  }

  @Test
  void whatVoidsReplicasExpectedIsNamedAndItCanBeTakenBack() {
    Node guarded = cluster.again(first, settings -> settings.replicasExpected(2));
    Member self = new Member(first.id(), first.address(), cluster.port());
    cluster.start(guarded);
    assertThat(maintenance(guarded).caveatsOf(self)).isEmpty();

    cluster.ask(first, "CONFIG", "SET", "min-slaves-max-lag", "0");
    cluster.ask(first, "CONFIG", "SET", "replica-read-only", "no");
    cluster.ask(first, "CONFIG", "SET", "replica-priority", "0");
    assertThat(maintenance(guarded).caveatsOf(self).toString())
        .contains("min-replicas-max-lag is 0", "replica-read-only is no", "replica-priority is 0");
    reload(guarded, 0);
    assertThat(cluster.refusal(first, "SET", "a", "1")).contains("NOREPLICAS");

    reload(first, 0);

    assertThat(cluster.ask(first, "SET", "a", "1")).isEqualTo("OK");
    assertThat(maintenance(first).state().pending()).isEmpty();
  }

  @Test
  void theConfigurationIsCheckedForFormerNamesToo() {
    RedisSettings settings =
        new RedisSettingsBuilder()
            .replicasExpected(2)
            .settings(Map.of("slave-read-only", "NO", "min-slaves-to-write", "0"))
            .build();

    assertThat(WriteSafety.warnings(settings)).hasSize(2);
  }

  @Test
  void aRestartNamesWhatOnlyConfigSetHasChanged() {
    Node node = with(first, Map.of("maxmemory", "100mb"));
    expect(cluster.init(node), 0);
    assertThat(maintenance(node).losses()).isEmpty();
    cluster.ask(node, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    assertThat(maintenance(with(node, Map.of("maxmemory-policy", "allkeys-lru"))).losses())
        .isEmpty();

    assertThat(cluster.run(node, "restart", new RestartOptions(false, false, false)).message())
        .contains("{maxmemory-policy: \"allkeys-lru\"}", "--accept-data-loss");
    expect(cluster.run(node, "restart", new RestartOptions(false, false, true)), 0);

    assertThat(maintenance(node).losses()).isEmpty();
  }

  private Node with(Node node, Map<String, String> more) {
    Map<String, String> values = new LinkedHashMap<>(node.settings().settings());
    values.putAll(more);
    return cluster.again(node, settings -> settings.settings(values));
  }

  private Reload maintenance(Node node) {
    return new Reload(cluster.server(node, Files::isWritable));
  }

  private void reload(Node node, int exitCode) {
    expect(cluster.run(node, "reload", new NoSettings()), exitCode);
  }
}
