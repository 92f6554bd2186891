package io.ec2cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.Role;
import io.ec2cluster.script.ScriptSettings;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Ec2ClusterTest {
  /** Its operations give the node a role, leave something undone, and state no conclusion. */
  private static final class Untidy implements EngineModule {
    @Override
    public String id() {
      return "untidy";
    }

    @Override
    public String summary() {
      return "leaves something undone";
    }

    @Override
    public List<Operation<?>> operations() {
      return Stream.of("init", "tidy")
          .<Operation<?>>map(id ->
              new Change<>(
                  id,
                  id,
                  NoSettings.class,
                  (context, _) -> {
                    context.reportRole(Role.PRIMARY, 1);
                    return Plan.builder()
                        .step(Step.named("start").action(_ -> {}))
                        .step(Step.named("sweep").action(step -> step.notDone("no broom")))
                        .build();
                  }))
          .toList();
    }
  }

  @ParameterizedTest
  @CsvSource({"init, done, 0", "tidy, partly done, 10"})
  void theConclusionAgreesWithTheExitCode(
      String operation, String conclusion, int exitCode, @TempDir Path folder) {
    try (Ec2Cluster cluster =
        Ec2Cluster.builder()
            .settings(ClusterSettings.builder("maindb").local(folder).build())
            .catalog(EngineCatalog.of(new Untidy()))
            .build()) {
      Report report = cluster.run("untidy", operation, new NoSettings(), false);

      assertThat(report.conclusion()).contains(conclusion);
      assertThat(report.exitCode()).isEqualTo(exitCode);
    }
  }

  @Test
  @Timeout(60)
  void closingEndsTheAgentAndFreesItsPort(@TempDir Path folder) throws Exception {
    int port = LoopbackPorts.free();
    List<String> probe = List.of("touch", folder.resolve("probed").toString());
    Ec2Cluster cluster =
        Ec2Cluster.builder()
            .settings(
                ClusterSettings.builder("maindb")
                    .local(folder)
                    .primaryName("db.example.com")
                    .agentListen("127.0.0.1:" + port, false)
                    .build())
            .engineSettings("script", ScriptSettings.of(probe, probe).withCheck(probe))
            .metadata(
                () -> InstanceMetadata.of(Map.of("instance-id", "i-1", "local-ipv4", "127.0.0.1")))
            .build();
    FutureTask<Boolean> agent =
        new FutureTask<>(() -> {
          cluster.agent(List.of("script"));
          return Thread.interrupted();
        });
    new Thread(agent).start();
    try {
      while (Files.notExists(folder.resolve("probed"))) {
        Thread.sleep(20);
      }

      cluster.close();

      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      assertThat(agent.get(10, TimeUnit.SECONDS)).as("its thread is left interrupted").isFalse();
    } finally {
      agent.cancel(true);
    }
  }
}
