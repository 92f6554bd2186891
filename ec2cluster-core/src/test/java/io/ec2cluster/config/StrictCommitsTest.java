package io.ec2cluster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Settings with which no commit could ever end are refused. */
class StrictCommitsTest {
  private static final String POOL = ", replica-name: replica.example.org";

  @Test
  void strictCommitsNeedReplicasAndTheirPool() {
    assertThat(parse("replicas: 1, strict: true", POOL))
        .isEqualTo(ClusterSettings.Synchronous.of(1, true));
    assertThat(parse("replicas: 1", "").strict()).isFalse();
    assertThatThrownBy(() -> parse("replicas: 0, strict: true", POOL))
        .hasMessageContainingAll("synchronous.strict", "expected replicas: 1 or more");
    assertThatThrownBy(() -> parse("replicas: 1, strict: true", ""))
        .hasMessageContaining("without dns.replica-name");
  }

  @Test
  void automaticFailoverMakesCommitsWaitUnlessThatIsTurnedOff() {
    ClusterSettingsBuilder cluster = ClusterSettings.builder("maindb");
    assertThat(cluster.build().synchronousReplicas()).isZero();
    assertThat(cluster.failover(FailoverPolicy.OBSERVE).build().synchronousReplicas()).isZero();
    assertThat(cluster.failover(FailoverPolicy.AUTOMATIC).build().synchronousReplicas()).isOne();
    assertThat(cluster.synchronous(0, false).build().synchronousReplicas()).isZero();
  }

  /** A departing node reads it from {@code config show}. */
  @Test
  void theNumberOfReplicasIsShownAlsoIfItIsNotSet() {
    String text =
        "failover: automatic\ndns: {zone-id: Z1, primary-name: primary.example.org%s}"
            .formatted(POOL);

    assertThat(
            Configuration.parse("config.yaml", text, ConfigurationScope.of(Map.of(), Map.of()))
                .effective())
        .contains(new EffectiveSetting("synchronous.replicas", "1", "default"));
  }

  private static ClusterSettings.Synchronous parse(String synchronous, String pool) {
    String text =
        "cluster: maindb\nsynchronous: {%s}\ndns: {zone-id: Z1, primary-name: primary.example.org%s}"
            .formatted(synchronous, pool);
    return Configuration.parse("config.yaml", text, ConfigurationScope.of(Map.of(), Map.of()))
        .cluster()
        .synchronous();
  }
}
