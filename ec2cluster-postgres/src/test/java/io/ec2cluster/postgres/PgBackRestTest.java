package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.BackupSettings;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.host.Machine;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.standin.SettingsCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The configuration that is written for pgBackRest, which does not run here. */
class PgBackRestTest {
  private final Path folder;

  PgBackRestTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void aBucketIsReachedWithTheInstancesRole() throws IOException {
    PgBackRest program = program(CloudKind.AWS);

    program.configure();

    assertThat(Files.readAllLines(program.folder().resolve("pgbackrest.conf")))
        .contains(
            "repo1-s3-key-type=auto",
            "repo1-s3-bucket=backups",
            "repo1-path=/a/maindb",
            "repo1-s3-region=eu-west-1",
            "repo1-s3-endpoint=s3.eu-west-1.amazonaws.com",
            "repo1-retention-full-type=time",
            "repo1-retention-full=7",
            "[maindb]")
        .noneMatch(line -> line.startsWith("repo1-s3-key="));
  }

  @Test
  void aStandbyReadsItsSourceInThatRegionAndArchivesToItsOwn() throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("data")).resolve("standby.signal"),
        "ec2cluster standby of old in s3://east/old\n");
    PgBackRest program = program(CloudKind.AWS);

    program.configure();

    assertThat(Files.readAllLines(program.folder().resolve("source.conf")))
        .contains("repo1-s3-bucket=east", "repo1-s3-endpoint=s3.us-east-1.amazonaws.com", "[old]");
    assertThat(Files.readAllLines(program.folder().resolve("pgbackrest.conf")))
        .contains("repo1-s3-bucket=backups", "repo1-s3-region=eu-west-1");
  }

  @Test
  void aMachineOutsideOfEc2NeedsKeys() {
    assertThatExceptionOfType(UsageException.class)
        .isThrownBy(program(CloudKind.LOCAL)::configure)
        .withMessageContaining("backup.secret-options");
  }

  /** The archive command and the clean-up of the spool would look in the wrong folder. */
  @ParameterizedTest
  @ValueSource(strings = {"spool-path", "lock-path"})
  void noBatchIsArchivedThroughAFolderOfTheUsers(String option) {
    assertThat(archiveCommand(Map.of())).contains("--archive-async");
    assertThat(archiveCommand(Map.of(option, "/var/spool/pgbackrest")))
        .contains("archive-push")
        .doesNotContain("--archive-async");
  }

  private String archiveCommand(Map<String, String> options) {
    return new ArchiveCommands(server(CloudKind.AWS, options))
        .serverSettings()
        .getOrDefault("archive_command", "");
  }

  private PgBackRest program(CloudKind cloud) {
    return new PgBackRest(server(cloud, Map.of()));
  }

  private Server server(CloudKind cloud, Map<String, String> options) {
    BackupSettings usual = SettingsCopies.backupsTo("s3://backups/a/maindb/");
    ClusterSettings settings =
        SettingsCopies.with(
            ClusterSettings.of(
                "maindb",
                cloud,
                Optional.of(folder),
                ClusterSettings.Dns.of("Z1", "primary.example.com", Optional.empty())),
            "backup",
            new BackupSettings(
                usual.to(),
                usual.from(),
                usual.every(),
                usual.keep(),
                options,
                Map.of(),
                Optional.empty(),
                Optional.empty()));
    FakeOperationContext context =
        FakeOperationContext.builder()
            .cluster("maindb")
            .settings(settings)
            .metadata(Map.of("instance-id", "i-1", "placement/region", "eu-west-1"))
            .build();
    Path data = folder.resolve("data");
    return new Server(
        context,
        new PostgresSettingsBuilder()
            .standby(
                new PostgresSettings.Standby(
                    "s3://east/old/",
                    Optional.of("us-east-1"),
                    List.of(),
                    Duration.ZERO,
                    Duration.ofMinutes(5)))
            .build(),
        new Machine(folder, List.of(), "postgres", false),
        new PostgresLayout(
            15, folder, data, data, Optional.empty(), "postgres", 5432, folder.resolve("log")));
  }
}
