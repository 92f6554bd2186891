package io.ec2cluster.postgres.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.postgres.PostgresSettingsBuilder;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.standin.SettingsCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A quick look saves calls of pgBackRest, and still shows what the repository holds now. */
class ArchiveTest {
  private final FakeTime time = new FakeTime();
  private final FakeCommands commands =
      new FakeCommands(call -> FakeCommands.succeeded(answer(call)));
  private final Path folder;
  private final Server server;
  private String newest = "000000020000000100000001";
  private String note = "";
  private long written;

  ArchiveTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    assertThat(Files.createFile(folder.resolve("pgbackrest")).toFile().setExecutable(true))
        .isTrue();
    ClusterSettings settings =
        SettingsCopies.with(
            ClusterSettings.of(
                "maindb",
                ClusterSettings.CloudKind.LOCAL,
                Optional.of(folder),
                ClusterSettings.Dns.of("Z1", "primary.example.com", Optional.empty())),
            "backup",
            SettingsCopies.backupsTo(folder.toString()));
    server =
        new Server(
            FakeOperationContext.builder()
                .cluster("maindb")
                .settings(settings)
                .time(time)
                .commands(commands)
                .build(),
            new PostgresSettingsBuilder().build(),
            new Machine(folder, List.of(folder), "postgres", false),
            new PostgresLayout(
                15,
                folder,
                folder,
                folder,
                Optional.empty(),
                "postgres",
                5432,
                folder.resolve("log")));
  }

  @Test
  void anUnchangedNoteIsFetchedOnceUnlessTheLookIsExact() throws InterruptedException {
    write("a");
    time.advance(Duration.ofMinutes(1));

    assertThat(List.of(read(false), read(false))).containsOnly("a");
    assertThat(calls("repo-get")).isOne();
    assertThat(read(true)).isEqualTo("a");
    assertThat(calls("repo-get")).isEqualTo(2);
  }

  @Test
  void aChangeShowsAtOnceEvenWithinTheSameSecond() throws InterruptedException {
    write("a");
    time.advance(Duration.ofMinutes(1));
    assertThat(read(false)).isEqualTo("a");

    write("b");
    assertThat(read(false)).isEqualTo("b");
    write("c");
    assertThat(read(false)).isEqualTo("c");
  }

  @Test
  void onlyAShortArchiveIsListedWhole() throws InterruptedException {
    read(false);
    assertThat(calls("--recurse")).isOne();

    newest = "00000002000000F000000001";
    read(false);
    assertThat(calls("--recurse")).isOne();
  }

  private void write(String text) {
    note = text;
    written = time.now().getEpochSecond();
  }

  private String read(boolean exact) throws InterruptedException {
    return Stanza.read(server, folder.toString()).archive(exact).read("writer").orElseThrow();
  }

  private long calls(String word) {
    return commands.commands().stream().filter(call -> call.arguments().contains(word)).count();
  }

  private String answer(Command call) {
    if (call.arguments().contains("info")) {
      return """
      [{"name":"maindb","status":{"code":0},"backup":[],"db":[{"id":1}],
        "archive":[{"id":"15-1","database":{"id":1},"min":"000000010000000000000001","max":"%s"}]}]
      """
          .formatted(newest);
    }
    return call.arguments().contains("repo-get")
        ? note
        : "{\"ec2cluster.writer\":{\"type\":\"file\",\"size\":1,\"time\":%d}}".formatted(written);
  }
}
