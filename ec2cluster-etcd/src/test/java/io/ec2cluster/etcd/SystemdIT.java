package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.OwnedFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a service tells systemd, and how long that waits for it. */
@Tag("ci")
@Timeout(120)
class SystemdIT {
  private static final Path UNIT =
      Path.of("../ec2cluster-cli/deploy/systemd/ec2cluster-etcd.service");
  private static final String NODE = "127.74.0.9";

  /** Says what it hears, a datagram a line. */
  private static final String RECEIVER =
      """
      import socket, sys
      s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
      s.bind(sys.argv[1])
      print('bound', flush=True)
      while True:
          text = s.recv(65536).decode().strip()
          if text != 'BARRIER=1':
              print(text.replace('\\n', ' '), flush=True)
      """;

  /** By its defaults a stop may take stop-timeout and etcd's own end. */
  @Test
  void systemdWaitsLongerThanAStopMayTake() throws IOException {
    Matcher seconds =
        Pattern.compile("(?m)^TimeoutStopSec=(\\d+)$").matcher(Files.readString(UNIT));

    assertThat(seconds.find()).isTrue();
    assertThat(Long.parseLong(seconds.group(1))).isGreaterThan(60 + 40);
  }

  @Test
  void systemdHearsOnceThatTheNodeVotesAndThatItEnds(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path socket = directory.resolve("notify");
    Process receiver =
        new ProcessBuilder("python3", "-c", RECEIVER, socket.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();

    List<String> heard = new ArrayList<>();
    try (BufferedReader lines = receiver.inputReader(StandardCharsets.UTF_8);
        NodeFixture fixture =
            new NodeFixture(
                directory,
                "cloud: local\nlocal-dir: %s\ndns: {zone: example.org}"
                    .formatted(directory.resolve("cloud")),
                "size: 1",
                Map.of("NOTIFY_SOCKET", socket.toString()))) {
      assertThat(lines.readLine()).isEqualTo("bound");

      fixture.run("i-1", NODE);
      readUntil("READY=1", lines, heard);
      fixture.api(NODE).put("key", "value");
      assertThat(fixture.terminate("i-1")).isEqualTo(143);
      readUntil("STOPPING=1", lines, heard);

      assertThat(heard.get(heard.size() - 1)).contains("EXTEND_TIMEOUT_USEC=100000000");
      // etcd speaks this protocol too, and would have said it while the cluster was founded.
      assertThat(heard.indexOf("READY=1"))
          .isGreaterThan(
              heard.indexOf("STATUS=the cluster is formed: restarting etcd for clients"));
      assertThat(heard.stream().filter("READY=1"::equals)).hasSize(1);
      assertThat(OwnedFiles.read(fixture.log("i-1"))).doesNotContain("systemd cannot be notified");
    } finally {
      receiver.destroyForcibly().waitFor();
    }
  }

  private static void readUntil(String word, BufferedReader lines, List<String> heard)
      throws IOException {
    String line;
    do {
      line = String.valueOf(lines.readLine());
      heard.add(line);
    } while (!line.contains(word) && !line.equals("null"));
  }
}
