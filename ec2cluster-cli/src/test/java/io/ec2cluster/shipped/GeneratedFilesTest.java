package io.ec2cluster.shipped;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The templates and cloud-config files are what {@code deploy/generate} makes of their sources. */
class GeneratedFilesTest {
  @Test
  void generatedFilesAreUpToDate() throws IOException, InterruptedException {
    assertThat(run("sh", "deploy/generate", "--check")).isEqualTo(new ProcessResult(0, "", ""));
  }

  @Test
  void changeOfAScriptReachesOnlyTheFilesThatHoldIt(@TempDir Path folder)
      throws IOException, InterruptedException {
    run("cp", "-R", "deploy", folder.toString());
    Path deploy = folder.resolve("deploy");
    Path script = deploy.resolve("launch.sh");
    Files.writeString(script, Files.readString(script) + "echo \\& more\n");
    String generate = deploy.resolve("generate").toString();

    ProcessResult stale = run("sh", generate, "--check");

    assertThat(stale.exitCode()).isOne();
    assertThat(stale.err().lines())
        .map(line -> line.replaceAll("generate: | is out of date.*", ""))
        .containsExactly(
            "cloudformation/etcd.yaml",
            "cloudformation/postgres.yaml",
            "cloudformation/redis.yaml");

    assertThat(run("sh", generate).exitCode()).isZero();

    assertThat(deploy.resolve("cloudformation/redis.yaml")).content().contains("echo \\& more\n");
    assertThat(run("sh", generate, "--check").exitCode()).isZero();
  }

  private static ProcessResult run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(List.of(command)).start();
    String out = new String(process.getInputStream().readAllBytes(), UTF_8);
    String err = new String(process.getErrorStream().readAllBytes(), UTF_8);
    return new ProcessResult(process.waitFor(), out, err);
  }
}
