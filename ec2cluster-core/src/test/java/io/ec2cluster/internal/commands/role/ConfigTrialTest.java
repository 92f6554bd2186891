package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.commands.config.ApplyOptions;
import io.ec2cluster.role.InitOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code config apply} in a cluster whose agents do not run, so that no server tries anything. */
@Timeout(60)
class ConfigTrialTest {
  private final Path folder;
  private final MemoryCluster nodes;

  ConfigTrialTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    nodes = new MemoryCluster(folder, 3);
    nodes.configured = "cluster-config: " + Files.createDirectory(folder.resolve("store"));
    for (int node = 1; node <= 3; node++) {
      nodes.engine(node).upkeep = Optional.of(new MemoryMaintenance());
    }
    var _ = apply("failover-after: 11s").orThrow();
    var _ = nodes.run(1, "init", InitOptions.defaults()).orThrow();
    var _ = nodes.run(2, "init", InitOptions.defaults()).orThrow();
  }

  @Test
  void aVersionThatNoServerHasRunDoesNotReachANewNode() throws IOException {
    Report report = apply("failover-after: 12s");

    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.NOT_REACHED);
    assertThat(ofNewNode()).hasSeconds(11);
  }

  @Test
  void withoutAPublishedPrimaryNoVersionBecomesCurrent() throws IOException {
    nodes.offer(1, "i-2", "1/0");

    assertThat(apply("failover-after: 12s").message()).contains("--force makes it current");
    assertThat(ofNewNode()).hasSeconds(11);
  }

  private Duration ofNewNode() {
    return nodes.ask(3, context -> context.settings().failoverAfter());
  }

  private Report apply(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("next.yaml"), text + "\n");
    return nodes.run(
        1, "config apply", new ApplyOptions(Optional.of(file), Optional.empty(), List.of(), false));
  }
}
