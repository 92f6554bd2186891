package io.ec2cluster.rds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.rds.internal.settings.RdsSettings;
import io.ec2cluster.rds.internal.settings.WaitSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code config check} finds in the file that {@code rds.clusters-file} names. */
class ClustersFileCheckTest {
  private final Path file;

  ClustersFileCheckTest(@TempDir Path folder) {
    this.file = folder.resolve("clusters.yaml");
  }

  private List<String> check() {
    return new RdsModule()
        .warnings(
            ClusterSettings.of(
                "maindb",
                ClusterSettings.CloudKind.AWS,
                Optional.empty(),
                ClusterSettings.Dns.of("Z1", "primary.example.com", Optional.empty())),
            new RdsSettings(
                Optional.of(file),
                new WaitSettings(Duration.ofMinutes(1), Duration.ofMinutes(1)),
                Map.of()));
  }

  @Test
  void missingOrBrokenFileIsAProblem() throws IOException {
    assertThatThrownBy(this::check)
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("rds.clusters-file");

    Files.writeString(file, "one: {master: {instance-idd: m}}");
    assertThatThrownBy(this::check)
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("instance-idd");
  }

  @Test
  void soundFilePasses() throws IOException {
    Files.writeString(file, "one: {master: {instance-id: m}, replicas: [{id: s1}]}");

    assertThat(check()).isEmpty();
  }
}
