package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.BackupOptions;
import io.ec2cluster.role.RestoreOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which of the timelines in its source's archive a standby follows. */
@Tag("ci")
@Timeout(180)
class StandbyTimelinesIT {
  private final StandbySite east = new StandbySite("maindb", 11);
  private final StandbySite west = new StandbySite("drdb", 21);

  @BeforeEach
  void startClusters() {
    east.feed(west);
  }

  @AfterEach
  void stopClusters() {
    west.close();
    east.close();
  }

  /** Promotes a copy of the source by hand, and lets it archive the row 99 there. */
  private void strayFromSource() {
    try (StandbySite stray = new StandbySite("stray", 31)) {
      stray.follow(east, false);
      stray.init();
      stray.awaitRows("1");
      stray.sql(
          "ALTER SYSTEM SET archive_command = '%s'"
              .formatted(
                  east.sql("SHOW archive_command")
                      .replace("'", "''")
                      .replace("%p", stray.node().data() + "/%p")));
      stray.sql("SELECT pg_reload_conf()");
      stray.sql("SELECT pg_promote()");
      stray.archiveRow(99);
    }
    assertThat(east.archived("00000002.history")).exists();
  }

  @Test
  void timelineThatThePrimaryHasNotNamedIsNeitherFollowedNorPromoted() {
    east.announceTimeline();
    strayFromSource();

    west.rewindIfDue();
    assertThat(west.run("standby promote", new StandbyPromoteOptions(true), 3))
        .contains("has not said yet");
    east.announceTimeline();
    east.archiveRow(2);
    west.awaitRows("1,2");
    west.servers().stop(west.node(), "fast");
    west.init();
    east.archiveRow(3);
    east.servers().stop(east.node(), "immediate");
    west.run("standby promote", new StandbyPromoteOptions(true), 0);

    west.awaitRows("1,2,3");
  }

  @Test
  void standbyThatHasTurnedToAnAbandonedTimelineReturns() {
    strayFromSource();
    west.awaitRows("1,99");
    east.archiveRow(2);

    east.announceTimeline();
    west.rewindIfDue();

    west.awaitRows("1,2");
    assertThat(west.node().data().resolveSibling("").toFile().list())
        .anyMatch(name -> name.contains("ec2cluster-old"));
  }

  @Test
  void freshCopyAdmitsNobodyUntilItHasReplayedALockout() {
    east.sql("CREATE ROLE intern LOGIN");
    east.run("backup now", new BackupOptions(false), 0);
    String lockedOut = east.sql("ALTER ROLE intern NOLOGIN; SELECT pg_current_wal_lsn()");
    east.archiveRow(2);
    east.archiveRow(3);

    west.run("standby start", new StandbyStartOptions(false, true), 0);

    String opened =
        Pattern.compile("consistent recovery state reached at (\\S+)")
            .matcher(StandbySite.read(west.servers().server(west.node()).layout().logFile()))
            .results()
            .toList()
            .getLast()
            .group(1);
    assertThat(west.sql("SELECT '%s'::pg_lsn > '%s'".formatted(opened, lockedOut))).isEqualTo("t");
    east.archiveRow(4);
    west.awaitRows("1,2,3,4");
  }

  @Test
  void stoppedStandbyStaysDownUnlessItsRewindWasCutOff() {
    east.announceTimeline();
    west.servers().stop(west.node(), "fast");

    west.rewindIfDue();
    assertThat(west.node().data().resolve("postmaster.pid")).doesNotExist();

    Server server = west.servers().server(west.node());
    Path attempt = new PgBackRest(server).folder().resolve("rewinding");
    server.files().write(attempt, "1\n");
    west.rewindIfDue();
    east.archiveRow(2);
    west.awaitRows("1,2");
    assertThat(attempt).doesNotExist();
  }

  @Test
  void whatARestoreOfTheSourceHasDiscardedIsNeverRewound() {
    east.announceTimeline();
    east.sql("INSERT INTO kept VALUES (2)");
    String time = east.sql("SELECT clock_timestamp() FROM pg_sleep(1)");
    east.archiveRow(3);
    west.awaitRows("1,2,3");
    String started = west.sql("SELECT pg_postmaster_start_time()");
    east.run(
        "restore",
        new RestoreOptions(
            time, true, Optional.empty(), List.of(), false, Optional.empty(), false, false),
        0);
    east.archiveRow(4);

    west.rewindIfDue();
    east.announceTimeline();
    west.rewindIfDue();

    assertThat(west.run("standby promote", new StandbyPromoteOptions(true), 3))
        .contains("cannot get the source's last changes");
    west.awaitRows("1,2,3");
    assertThat(west.sql("SELECT pg_postmaster_start_time()")).isEqualTo(started);
    assertThat(east.mark()).isBlank();
  }
}
