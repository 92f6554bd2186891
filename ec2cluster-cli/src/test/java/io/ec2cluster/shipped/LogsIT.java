package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code ec2cluster-logs} sends. Each run is stopped in its first pause. */
@Tag("ci")
@Timeout(60)
class LogsIT {
  private final Path folder;
  private final StandInPrograms machine;

  LogsIT(@TempDir Path folder) {
    this.folder = folder;
    String here = folder.toString();
    this.machine =
        new StandInPrograms(
            folder,
            Map.of(
                "GROUP",
                "db",
                "AWS_DEFAULT_REGION",
                "eu-west-1",
                "STATE_DIRECTORY",
                here,
                "LOGS",
                here,
                "TMPDIR",
                here));
  }

  @BeforeEach
  void prepare() throws IOException, InterruptedException {
    machine.add("ec2cluster-metadata", "read_metadata() { value=i-1; }");
    machine.add("curl", "exit 22");
    machine.add("journalctl", "");
    machine.add("sleep", "kill $PPID");
    machine.add(
        "aws",
        """
        echo "$*" >>calls
        [ ! -e outage ] || exit 255
        case $2 in
          create-log-stream) touch stream ;;
          put-log-events) [ -e stream ] && cp "${6#file://}" events ;;
        esac\
        """);
    Path deploy = Path.of("deploy").toAbsolutePath();
    machine.succeed(
        "mkdir postgresql redis; cp '%1$s/logs.sh' '%1$s'/systemd/ec2cluster-logs '%1$s'/systemd/ec2cluster-request bin"
            .formatted(deploy));
  }

  private List<String> send() throws IOException, InterruptedException {
    machine.succeed(">calls; echo [] >events; AWS_ENDPOINT_URL= \"$PWD/bin/ec2cluster-logs\"");
    return new JsonMapper()
        .readTree(folder.resolve("events").toFile()).findValues("message").stream()
            .map(JsonNode::asText)
            .toList();
  }

  @Test
  void eachLineIsSentOnceAndAnIdleNodeAsksNothing() throws Exception {
    machine.succeed("printf 'one \"\\\\\\377\\n\\n' >redis/a.log");
    assertThat(send()).containsExactly("one \"\\");
    assertThat(folder.resolve("calls"))
        .content()
        .contains(
            "put-retention-policy --retention-in-days 30 --log-group-name /ec2cluster/db",
            "--log-stream-name i-1/server");

    assertThat(send()).isEmpty();
    assertThat(folder.resolve("calls")).isEmptyFile();

    machine.succeed("echo two >>redis/a.log; touch outage");
    assertThat(send()).isEmpty();

    machine.succeed("echo new >redis/a.log; rm outage");
    assertThat(send()).containsExactly("two", "new");
  }

  @Test
  void aStreamThatExistsNeedsNoAwsCli() throws Exception {
    machine.add("curl", "echo \"$*\" >arguments; cp request events");
    machine.succeed("echo one >redis/a.log");

    assertThat(send()).containsExactly("one");
    assertThat(folder.resolve("calls")).isEmptyFile();
    assertThat(folder.resolve("events")).content().contains("\"/ec2cluster/db\"", "\"i-1/server\"");
    assertThat(folder.resolve("arguments"))
        .content()
        .contains(
            "aws:amz:eu-west-1:logs",
            "Logs_20140328.PutLogEvents",
            "https://logs.eu-west-1.amazonaws.com");
  }

  @Test
  void ofAFloodTheEndIsSent() throws Exception {
    machine.succeed("seq 300000 >redis/a.log");

    assertThat(send()).hasSize(10_000).endsWith("300000");
  }

  @Test
  void onlyWhatIsKnownToBeHarmlessIsSent() throws Exception {
    Files.writeString(
        folder.resolve("postgresql/a.log"),
        """
        [1] LOG:  database system is ready to accept connections
        [2] ERROR:  syntax error at or near "'secret'"
        [2] STATEMENT:  ALTER ROLE a /* LOG: */ PASSWORD $$secret$$
        \t'ERROR: secret'
        [3] DETAIL:  Failing row contains (secret).
        [4] LOG:  duration: 1200.1 ms  statement: SELECT crypt('secret')
        [4] LOG:  duration: 1200.1 ms  execute <unnamed>: SELECT crypt('secret')
        [5] LOG:  parameter "primary_conninfo" changed to "host=a password=secret"
        2026-01-31 12:00:00.123 UTC [6] secret@app FATAL:  password authentication failed for user "secret"
        [7] app@app ERROR:  no customer lives at secret street
        [7] app@app HINT:  try secret street
        [7] app@app WARNING:  database system has the card secret
        [7] app@app LOG:  the card is secret
        [8] ERROR:  role "secret" does not exist
        [8] ERROR:  could not extend file "secret": No space left on device
        ERROR: [082]: WAL segment was not archived
        """);
    Files.writeString(
        folder.resolve("redis/a.log"), ">>> 'requirepass secret'\nredis://app:secret@host\n");

    assertThat(String.join("\n", send()))
        .doesNotContain("secret")
        .contains("is ready", "syntax error", "1200.1 ms", "@host", "No space left", "[082]")
        .contains("2026-01-31 12:00:00.123 UTC [6] FATAL:  password authentication failed (hidden)")
        .contains("[7] ERROR:  (hidden)", "[8] ERROR:  role (hidden)");
  }
}
