package io.ec2cluster.postgres.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.doctor.HealthFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveBacklogCheckTest {
  private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "0, 0, 60,",
    "63, 9, 60,",
    "64, 9, 60, archive-behind",
    "1, 11, 60, archive-failing",
    "2, 120, 0,",
    "70, 120, 0, archive-failing"
  })
  void waitingFilesAreJudgedByNumberAndAge(
      int files, int minutesOld, int minutesUp, String check, @TempDir Path data)
      throws IOException {
    Path folder = Files.createDirectories(data.resolve("pg_wal/archive_status"));
    Files.setLastModifiedTime(
        Files.createFile(folder.resolve("0.done")), FileTime.fromMillis(1000));
    for (int i = 1; i <= files; i++) {
      Files.setLastModifiedTime(
          Files.createFile(folder.resolve("%024X.ready".formatted(i))),
          FileTime.from(i == 1 ? ago(minutesOld) : NOW));
    }

    assertThat(ArchiveBacklogCheck.check(data, ago(minutesUp), NOW).map(HealthFinding::check))
        .isEqualTo(Optional.ofNullable(check));
  }

  private static Instant ago(int minutes) {
    return NOW.minus(Duration.ofMinutes(minutes));
  }
}
