package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.ServerKill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The shell's part of the write lease, with processes that stand for a server. */
@Timeout(60)
class WatchdogTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final MachineClock clock = new BootClock();
  private Path data;
  private WriteLeaseFile file;
  private Watchdog watchdog;
  private Process server;

  @BeforeEach
  void startServer(@TempDir Path folder) throws IOException {
    data = Files.createDirectory(folder.resolve("a folder"));
    Path program =
        Files.copy(
            Path.of("/bin/sleep"), folder.resolve("testdb"), StandardCopyOption.COPY_ATTRIBUTES);
    server = start(program, data);
    file = new WriteLeaseFile(folder.resolve("node.write-lease"), data);
    watchdog = new Watchdog(file, ServerKill.command(data, List.of("testdb")));
  }

  private static Process start(Path program, Path folder) throws IOException {
    return new ProcessBuilder(program.toString(), "600").directory(folder.toFile()).start();
  }

  @AfterEach
  void end() {
    server.destroyForcibly();
    watchdog.end();
  }

  @Test
  void serverEndsWithTheLeaseAndNothingElseDoes() throws Exception {
    Process shell = start(Path.of("/bin/sleep"), data);
    Process elsewhere = start(data.resolveSibling("testdb"), data.resolveSibling(""));
    WriteLease lease = file.open();
    lease.begin(clock.nanos(), Duration.ofSeconds(1));
    watchdog.start();

    assertThat(server.waitFor()).isNotZero();

    assertThat(lease.lasts(clock.nanos())).isFalse();
    assertThat(file.hasEnded(clock.nanos())).isTrue();
    assertThat(List.of(shell.isAlive(), elsewhere.isAlive())).containsOnly(true);
    shell.destroy();
    elsewhere.destroy();
  }

  @Test
  void aLeaseThatEndsEarlyEndsTheLongPause() throws Exception {
    WriteLease lease = file.open();
    lease.begin(clock.nanos(), LONG);
    watchdog.start();
    Optional<ProcessHandle> pause = Optional.empty();
    while (pause.isEmpty()) {
      pause =
          ProcessHandle.current()
              .descendants()
              .filter(child -> child.info().commandLine().orElse("").endsWith("/sleep 1"))
              .findAny();
    }
    // A stopped process ends only if it is killed.
    new ProcessBuilder("sh", "-c", "kill -STOP " + pause.get().pid()).start().waitFor();

    lease.end();

    assertThat(server.waitFor(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aServerThatIsStartedAgainIsKilledAgain() throws Exception {
    file.revoke();
    watchdog.start();
    server.waitFor();
    // Several rounds of the watchdog find nothing to kill.
    Thread.sleep(1000);

    server = start(data.resolveSibling("testdb"), data);

    assertThat(server.waitFor(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void itEndsWithItsNode() throws Exception {
    file.revoke();
    watchdog.start();
    server.waitFor();
    assertThat(watchdog.runs()).isTrue();

    Files.delete(data);

    awaitEnd();
  }

  @Test
  void aNewAgentFindsTheWatchdogAndTheLease() {
    file.open().begin(clock.nanos(), LONG);
    watchdog.start();

    Watchdog found = new Watchdog(file, List.of("unused"));

    assertThat(found.runs()).isTrue();
    assertThat(file.open().lasts(clock.nanos())).isTrue();
    assertThat(server.isAlive()).isTrue();
  }

  @Test
  void aReplicaIsLeftAlone() {
    file.open().makeEndless();
    watchdog.start();

    file.retire();

    awaitEnd();
    assertThat(server.isAlive()).isTrue();
    assertThat(file.hasEnded(clock.nanos())).isFalse();
    assertThat(file.lasts(clock.nanos())).isFalse();
  }

  @Test
  void anAgentThatHearsLateOfAHandoverKillsNoReplica() {
    WriteLease ofAgent = file.open();
    ofAgent.begin(clock.nanos(), LONG);
    file.retire();

    ofAgent.end();
    watchdog.start();

    awaitEnd();
    assertThat(server.isAlive()).isTrue();
    assertThat(file.hasEnded(clock.nanos())).isFalse();
  }

  @Test
  void aNodeThatHasTheRoleAgainIsGuardedAgain() throws Exception {
    WriteLease lease = file.open();
    lease.makeEndless();
    file.retire();

    file.reinstate();
    watchdog.start();
    lease.end();

    assertThat(server.waitFor()).isNotZero();
  }

  @Test
  void aLeaseThatIsGoneIsOver() throws Exception {
    file.open().makeEndless();
    watchdog.start();

    Files.delete(file.path());

    assertThat(server.waitFor()).isNotZero();
  }

  @Test
  void aLeaseOfAnEarlierBootIsOver() throws IOException {
    Files.writeString(file.path(), "4a5e4c1c-0000-0000-0000-000000000000 endless\n");

    assertThat(file.open().lasts(clock.nanos())).isFalse();
    assertThat(file.hasEnded(clock.nanos())).isTrue();
  }

  private void awaitEnd() {
    while (watchdog.runs()) {
      Thread.onSpinWait();
    }
  }
}
