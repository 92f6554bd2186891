package io.ec2cluster.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The example project {@code spring} uses it as an extension, with Postgres. */
@Tag("ci")
@Timeout(400)
class LocalClusterIT {
  @Test
  void redisKeepsItsUrlThroughAHandoverAndACrashAndLeavesNothing() throws IOException {
    Path folder;
    try (LocalCluster cluster = LocalCluster.redis()) {
      folder = folderOf(cluster.configuration());
      assertThat(ask(cluster.url(), "INCR visits")).isEqualTo(":1");
      assertThat(ask(cluster.readerUrl(), "INCR visits")).startsWith("-READONLY");
      String first = primaryOf(cluster);

      cluster.handover();
      String second = primaryOf(cluster);
      cluster.killPrimary();

      assertThat(second).isNotEqualTo(first).isNotEqualTo(primaryOf(cluster));
      assertThat(ask(cluster.url(), "INCR visits")).isEqualTo(":2");
      assertThatThrownBy(cluster::jdbcUrl).hasMessageContaining("use url()");
    }

    assertThat(folder).doesNotExist();
    assertThat(processesOf(folder)).isEmpty();
  }

  @Test
  void aTestThatIsKilledLeavesNothing() throws Exception {
    Process test =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path", ""),
                Hanging.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Path folder = folderOf(Path.of(test.inputReader(UTF_8).readLine()));
    assertThat(processesOf(folder)).isNotEmpty();

    test.destroyForcibly();

    while (Files.exists(folder) || !processesOf(folder).isEmpty()) {
      Thread.sleep(200);
    }
  }

  static final class Hanging {
    private Hanging() {}

    public static void main(String[] arguments) throws IOException {
      System.out.println(LocalCluster.postgres().configuration());
      var _ = System.in.read();
    }
  }

  private static Path folderOf(Path configuration) {
    return configuration.resolveSibling("..").normalize();
  }

  private static List<Long> processesOf(Path folder) {
    return ProcessHandle.allProcesses()
        .map(ProcessHandle::pid)
        .filter(pid -> uses(pid, folder))
        .toList();
  }

  private static boolean uses(long pid, Path folder) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + pid + "/cwd")).startsWith(folder)
          || new String(Files.readAllBytes(Path.of("/proc/" + pid + "/cmdline")), UTF_8)
              .contains(folder.toString());
    } catch (IOException goneOrForeign) {
      return false;
    }
  }

  private static String primaryOf(LocalCluster cluster) throws IOException {
    return ask(
        cluster.url(), "EVAL \"return {ok=redis.call('INFO','server'):match('run_id:%w+')}\" 0");
  }

  private static String ask(String url, String command) throws IOException {
    URI server = URI.create(url);
    try (Socket socket = new Socket(server.getHost(), server.getPort())) {
      String login = "AUTH " + server.getUserInfo().replace(':', ' ');
      socket.getOutputStream().write((login + "\r\n" + command + "\r\n").getBytes(UTF_8));
      BufferedReader answers =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      assertThat(answers.readLine()).isEqualTo("+OK");
      return answers.readLine();
    }
  }
}
