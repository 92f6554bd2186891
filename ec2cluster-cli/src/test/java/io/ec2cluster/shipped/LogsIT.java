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
  private static final String SYNC = "1:S 31 Jan 2026 12:00:00.123 * Full resync from master: ";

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
    machine.succeed("printf '%sone\"\\\\\\377\\n\\n' >redis/a.log".formatted(SYNC));
    assertThat(send()).containsExactly(SYNC + "one\"\\");
    assertThat(folder.resolve("calls"))
        .content()
        .contains(
            "put-retention-policy --retention-in-days 30 --log-group-name /ec2cluster/db",
            "--log-stream-name i-1/server");

    assertThat(send()).isEmpty();
    assertThat(folder.resolve("calls")).isEmptyFile();

    machine.succeed("echo '%ssecond' >>redis/a.log; touch outage".formatted(SYNC));
    assertThat(send()).isEmpty();

    machine.succeed("echo '%snew' >redis/a.log; rm outage".formatted(SYNC));
    assertThat(send()).containsExactly(SYNC + "second", SYNC + "new");
  }

  @Test
  void aStreamThatExistsNeedsNoAwsCli() throws Exception {
    machine.add("curl", "echo \"$*\" >arguments; cp request events");
    machine.succeed("echo '%sone' >redis/a.log".formatted(SYNC));

    assertThat(send()).containsExactly(SYNC + "one");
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
    machine.add("journalctl", "seq 300000");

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

    assertThat(String.join("\n", send()))
        .doesNotContain("secret")
        .contains("is ready", "syntax error", "1200.1 ms", "No space left", "[082]")
        .contains("2026-01-31 12:00:00.123 UTC [6] FATAL:  password authentication failed (hidden)")
        .contains("[7] ERROR:  (hidden)", "[8] ERROR:  role (hidden)");
  }

  @Test
  void ofRedisTooOnlyWhatIsKnownToBeHarmlessIsSent() throws Exception {
    Files.writeString(
        folder.resolve("redis/a.log"),
        """
        7:M 31 Jan 2026 12:00:00.123 * Ready to accept connections
        7:M 31 Jan 2026 12:00:00.123 # the card is secret
        7:S 31 Jan 2026 12:00:00.123 * REPLICAOF 10.0.0.1:6379 enabled (user request from 'id=3 name=secret user=secret')
        7:S 31 Jan 2026 12:00:00.123 # == CRITICAL == This replica is sending an error to its master: 'secret'
        7:M 31 Jan 2026 12:00:00.123 # Client id=9 name=secret cmd=psync scheduled to be closed ASAP for overcoming of output buffer limits.
        7:M 31 Jan 2026 12:00:00.123 # Write error saving DB on disk: No space left on device
        7:M 31 Jan 2026 12:00:00.123 # Redis 7.0.15 crashed by signal: 11, si_code: 1
        argv[1]: 'secret'
        7:M 31 Jan 2026 12:00:00.123 # key 'secret' found in DB containing the following object:
        7:signal-handler (1769860800) Received SIGTERM scheduling shutdown...
        """);

    assertThat(String.join("\n", send()))
        .doesNotContain("secret")
        .contains("7:M 31 Jan 2026 12:00:00.123 * Ready to accept connections", "# (hidden)")
        .contains("10.0.0.1:6379 enabled", "== CRITICAL == (hidden)", "output buffer limits")
        .contains("No space left", "crashed by signal: 11", "Received SIGTERM");
  }

  @Test
  void soIsWhatTheServersWriteToTheJournal() throws Exception {
    Files.writeString(
        folder.resolve("entries"),
        """
        T ec2cluster[1]: this member votes
        T ec2cluster[2]: {"level":"warn","ts":"T","msg":"apply request took too long","took":"1.2s","request":"key:\\"secret\\",\\"msg\\":\\"secret\\" "}
        T ec2cluster[2]: the rest of a long line: secret
        T ec2cluster[3]: 2026-01-31 12:00:00.123456 W | etcdserver: read-only range request "key:\\"secret\\"" took too long
        T ec2cluster[1]: a hook has printed redis://app:secret@host
                         and a second line
        T redis-server[4]: *** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***
        T redis-server[4]: >>> 'user app on >secret'
        T pgbouncer[5]: C-0x55d0: app/secret@10.0.0.1:4711 pooler error: password authentication failed
        T pgbouncer[5]: 2026-01-31 12:00:00.123 UTC [5] WARNING C-0x55d0: secret/app@10.0.0.1:4711 closing because: no such database: secret
                        secret
        T pgbouncer[5]: got SIGHUP, re-reading config
        T postgresql@17-main[6]: this node may not start as the primary
        T postgresql@17-main[6]: [7] app@app ERROR:  no customer lives at secret street
        """);
    machine.add("journalctl", "cat entries");

    assertThat(String.join("\n", send()))
        .doesNotContain("secret")
        .contains("member votes", "@host", "a second line", "may not start", "[7] ERROR:  (hidden)")
        .contains("\"msg\":\"apply request took too long\",\"took\":\"1.2s\"}", "W | etcdserver:")
        .contains("FATAL CONFIG FILE ERROR", "password authentication failed", "got SIGHUP");
  }
}
