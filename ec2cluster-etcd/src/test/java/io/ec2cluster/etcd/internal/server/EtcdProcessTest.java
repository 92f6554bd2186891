package io.ec2cluster.etcd.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.etcd.Eventually;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class EtcdProcessTest {
  @Test
  void theNoteOfTheServiceNamesNoProcessOfAnotherUser(@TempDir Path folder) throws IOException {
    assumeTrue(Machine.current().privileged(), "needs root");
    ProcessHandle own = ProcessHandle.current();
    Path note =
        Files.writeString(
            folder.resolve("note"),
            own.pid() + " " + own.info().startInstant().orElseThrow() + " http://127.0.0.1:1 own");

    assertThat(notedBy("root", note).runs()).isTrue();
    assertThat(notedBy("nobody", note).runs()).isFalse();
  }

  @Test
  void aKilledEtcdThatNobodyCollectsHasEnded(@TempDir Path folder)
      throws IOException, InterruptedException {
    Process parent = new ProcessBuilder("sh", "-c", "sleep 60 & exec sleep 60").start();
    try {
      Eventually.holds(
          "the shell is replaced",
          Duration.ofSeconds(30),
          () -> parent.info().command().orElse("").endsWith("sleep"));
      ProcessHandle child = parent.children().findFirst().orElseThrow();
      Path note =
          Files.writeString(
              folder.resolve("note"),
              child.pid()
                  + " "
                  + child.info().startInstant().orElseThrow()
                  + " http://127.0.0.1:1 own");

      notedBy(Machine.current().user(), note).kill();

      assertThat(child.isAlive()).as("a zombie").isTrue();
      assertThat(notedBy(Machine.current().user(), note).runs()).isFalse();
    } finally {
      parent.destroyForcibly();
    }
  }

  private static EtcdProcess notedBy(String user, Path note) {

    EtcdCommand command =
        new EtcdCommand(
            note.resolveSibling("data"),
            InetAddress.getLoopbackAddress(),
            new EtcdSettings.Ports(1, 2, 3),
            Optional.empty(),
            List.of());
    return new EtcdProcess(
        command,
        launch -> Path.of("etcd"),
        note,
        new OwnedFiles(Machine.current().findUser(user), new Random(1)));
  }
}
