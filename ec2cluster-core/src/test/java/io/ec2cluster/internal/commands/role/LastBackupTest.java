package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaveOptions;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code leave --last} with an engine whose backups have no log. */
class LastBackupTest {
  private final MemoryCluster nodes;
  private final MemoryEngine server;
  private final MemoryRepository repository;

  LastBackupTest(@TempDir Path folder) {
    nodes = new MemoryCluster(folder, 1);
    nodes.configured = "backup: {to: %s/backups}".formatted(folder);
    server = nodes.engine(1);
    repository = new MemoryRepository(server, nodes.time);
    repository.versatile = false;
    server.repository = Optional.of(repository);
    var _ = nodes.run(1, "init", InitOptions.defaults()).orThrow();
    server.acts.clear();
  }

  @Test
  void noWriteIsConfirmedBetweenTheLastBackupAndTheStop() {
    assertThat(leave().exitCode()).isZero();

    assertThat(server.acts).containsExactly("hold the writes", "back up", "stop");
  }

  @Test
  void aBackupThatFailsLeavesTheCommandPartlyDone() {
    repository.failures = 1;

    assertThat(leave().exitCode()).isEqualTo(10);
    assertThat(server.data.identity()).isPresent();
  }

  @Test
  void soDoesAServerThatHasStoppedAlready() {
    server.running = Optional.empty();

    assertThat(leave().exitCode()).isEqualTo(10);
    assertThat(repository.taken).isEmpty();
  }

  private Report leave() {
    return nodes.run(1, "leave", new LeaveOptions(true, false, false, Optional.empty()));
  }
}
