package io.ec2cluster.postgres.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class ServerProcessesTest {
  /** Taken for a running primary without replicas, a killed one would lose its successors. */
  @Test
  void aKilledPostmasterCannotAnswerThoughNobodyHasWaitedForIt(@TempDir Path data)
      throws Exception {
    Files.createSymbolicLink(data.resolve("postgres"), Path.of("/bin/sleep"));
    Process parent =
        new ProcessBuilder("sh", "-c", "./postgres 30 & echo $!; exec sleep 30")
            .directory(data.toFile())
            .start();
    try {
      long pid =
          Long.parseLong(
              Objects.requireNonNull(parent.inputReader(StandardCharsets.UTF_8).readLine()));
      Files.writeString(
          data.resolve("postmaster.pid"),
          pid + "\n" + data + "\n1700000000\n5432\n/tmp\n127.0.0.1\n 1 2\nready   \n");
      awaitState(parent.pid(), "(sleep) S");
      awaitState(pid, "(postgres) S");
      ServerProcesses processes = new ServerProcesses(data.toRealPath());
      assertThat(processes.postmaster()).isPresent();

      parent.children().forEach(ProcessHandle::destroyForcibly);
      awaitState(pid, "(postgres) Z");

      assertThat(processes.postmaster()).isEmpty();
      assertThat(processes.all()).as("its id still keeps a new server from starting").contains(pid);
    } finally {
      parent.children().forEach(ProcessHandle::destroyForcibly);
      parent.destroyForcibly();
    }
  }

  /** The server overwrites its status in place, at times within one tick of the file's clock. */
  @Test
  void aNewStatusIsSeenWhetherTheFileWasOldOrNew(@TempDir Path data) throws Exception {
    Files.createSymbolicLink(data.resolve("postgres"), Path.of("/bin/sleep"));
    Process server = new ProcessBuilder("./postgres", "30").directory(data.toFile()).start();
    try {
      awaitState(server.pid(), "(postgres) S");
      ServerProcesses processes = new ServerProcesses(data.toRealPath());
      Path file = data.resolve("postmaster.pid");
      FileTime recent = FileTime.from(Instant.now().plusSeconds(60));
      List<String> seen = new ArrayList<>();

      for (String status : List.of("starting", "ready   ", "stopping")) {
        Files.writeString(file, server.pid() + "\n\n\n\n\n\n\n" + status + "\n");
        Files.setLastModifiedTime(file, seen.isEmpty() ? FileTime.from(Instant.EPOCH) : recent);
        seen.add(processes.postmaster().orElseThrow().status());
      }

      assertThat(seen).containsExactly("starting", "ready", "stopping");
    } finally {
      server.destroyForcibly();
    }
  }

  private static void awaitState(long pid, String state) throws IOException, InterruptedException {
    while (!Files.readString(Path.of("/proc/" + pid + "/stat")).contains(state)) {
      Thread.sleep(10);
    }
  }
}
