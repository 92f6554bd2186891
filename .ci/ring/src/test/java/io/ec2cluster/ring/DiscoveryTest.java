package io.ec2cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherFactory;

@Tag("ci")
class DiscoveryTest {
  @Test
  void aClassWithLongTestsIsListedWithItsTags() {
    var plan =
        LauncherFactory.create().discover(request().selectors(selectClass(getClass())).build());

    assertThat(Discovery.lines(plan)).containsExactly("ring.DiscoveryTest 2 ci");
  }

  @Test
  void aClassThatNothingWouldRunIsRefused() {
    assertThatThrownBy(() -> Discovery.requireRun("io.ec2cluster.e2e.PoolerTests"))
        .hasMessageContaining("PoolerTests");
  }
}
