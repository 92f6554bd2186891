package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.config.Hooks;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.standin.SettingsCopies;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Metadata with which a node could not hold its role is found before it claims anything. */
class UnfitMetadataTest {
  private final FakeHostedZone zone = FakeHostedZone.of("example.com");
  private final MemoryEngine engine = new MemoryEngine();
  private final Path state;

  UnfitMetadataTest(@TempDir Path state) {
    this.state = state;
  }

  @ParameterizedTest
  @CsvSource({
    "i 1, 10.0.0.1, instance-id",
    "i-\u00fc, 10.0.0.1, instance-id",
    "i-1, 10.0.0.1 10.0.0.2, local-ipv4",
    "i-1, db one, local-ipv4",
  })
  void whatARoleRecordCannotHoldIsBadUsage(String id, String address, String key) {
    Report report =
        init(InstanceMetadata.of(Map.of("instance-id", id, "local-ipv4", address)), Hooks.none());

    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.BAD_USAGE);
    assertThat(report.message()).contains(key, "expected 1 to 200 printable");
    assertThat(zone.contents()).isEmpty();
  }

  @Test
  void userDataThatCannotBePassedToAConfiguredProgramIsBadUsage() {
    InstanceMetadata metadata =
        new InstanceMetadata(
            Map.of("instance-id", "i-1", "local-ipv4", "10.0.0.1"),
            Map.of(),
            Map.of("blob", "x".repeat(900_000)),
            List.of());

    Report hooked =
        init(
            metadata,
            SettingsCopies.hooks(Map.of("after-publish", SettingsCopies.hook("/bin/true"))));

    assertThat(hooked.outcome()).as(hooked.message()).isEqualTo(Outcome.BAD_USAGE);
    assertThat(hooked.message()).contains("'blob'", "900000 bytes");
    assertThat(zone.contents()).isEmpty();
    assertThat(init(metadata, Hooks.none()).outcome()).isEqualTo(Outcome.DONE);
  }

  private Report init(InstanceMetadata metadata, Hooks hooks) {
    try (Ec2Cluster cluster =
        Ec2Cluster.builder()
            .catalog(EngineCatalog.of(engine))
            .settings(
                SettingsCopies.with(
                    ClusterSettings.of(
                        "maindb",
                        CloudKind.LOCAL,
                        Optional.of(state),
                        ClusterSettings.Dns.of(
                            "Z1", MemoryCluster.PRIMARY.text(), Optional.empty())),
                    "hooks",
                    hooks))
            .cloud(new FakeCloud(metadata, zone))
            .environment(Map.of())
            .time(new FakeTime())
            .build()) {
      return cluster.run("memory", "init", InitOptions.defaults(), false);
    }
  }
}
