package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.role.BackupOptions;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RestoreOptions;
import io.ec2cluster.spi.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * What the {@code standby} commands refuse. The tests share a source and its standby, and after
 * each the source still writes, unmarked, and the standby still follows it. A third cluster has
 * data of its own.
 */
@Tag("ci")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StandbyRefusalsIT {
  private static final String OTHER = "with the backups in /elsewhere\ntimeline 12\n";
  private static final LeaveOptions LAST = new LeaveOptions(true, false, false, Optional.empty());

  private static final StandbyPromoteOptions PROMOTE = new StandbyPromoteOptions(true);
  private static final StandbyStartOptions START = new StandbyStartOptions(true, false);
  private static final StandbyDetachOptions DETACH = new StandbyDetachOptions(false);

  private final StandbySite east = new StandbySite("maindb", 11);
  private final StandbySite west = new StandbySite("drdb", 21);
  private final StandbySite stranger = new StandbySite("otherdb", 41);
  private int rows = 1;

  @BeforeAll
  void startClusters() {
    east.feed(west);
    stranger.init();
  }

  @AfterEach
  void nothingHasChanged() {
    west.follow(east, false);
    east.archiveRow(++rows);

    west.servers().awaitSql(west.node(), "SELECT max(x) FROM kept", Integer.toString(rows));
    assertThat(west.sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
    assertThat(east.mark()).isBlank();
    assertThat(east.whyMustStop()).isEmpty();
  }

  @AfterAll
  void stopClusters() {
    stranger.close();
    west.close();
    east.close();
  }

  private String promote(boolean acceptLoss) {
    return west.run("standby promote", new StandbyPromoteOptions(acceptLoss), 3);
  }

  private static String start(StandbySite site, boolean acceptLoss) {
    return site.run("standby start", new StandbyStartOptions(acceptLoss, false), 3);
  }

  /** Expects a refusal that leaves both this cluster and the source as they were. */
  private void assertRefused(
      StandbySite site, String operation, Record options, int exitCode, String why) {
    List<Object> before = List.of(site.snapshot(), east.snapshot());

    assertThat(site.run(operation, options, exitCode)).contains(why);

    assertThat(List.of(site.snapshot(), east.snapshot())).isEqualTo(before);
  }

  /** It archives nothing, and the standby does not stream, so only its answer tells. */
  @Test
  void idleSourceThatAnswersAsThePrimaryIsNotReplaced() {
    west.follow(east, true);

    assertThat(promote(true)).contains("still serves").doesNotContain("just archived");
  }

  @Test
  void sourceThatIsNotKnownToHaveStoppedIsReplacedOnlyIfTheLossIsAccepted() {
    assertThat(promote(false)).contains("not known to have stopped", "--accept-data-loss");
  }

  @Test
  void sourceThatStillArchivesIsNeitherReplacedNorStoppedByTheCheck() throws InterruptedException {
    east.archiveRow(++rows);
    CompletableFuture<String> refusal = CompletableFuture.supplyAsync(() -> promote(true));
    while (east.mark().isBlank() && !refusal.isDone()) {
      Thread.sleep(Duration.ofMillis(20));
    }

    assertThat(east.mark()).contains(west.repository(), "provisional");
    assertThat(east.whyMustStop()).isEmpty();
    east.archiveRow(++rows);
    assertThat(refusal.join()).contains("just archived");
  }

  @Test
  void unloggedRowsAreGivenUpOnlyIfTheLossIsAccepted() {
    east.sql("CREATE UNLOGGED TABLE sessions AS SELECT 1 AS x");
    east.run("leave", LAST, 0);

    assertThat(promote(false)).contains("unlogged tables");
    east.init();
    assertThat(east.sql("SELECT x FROM sessions")).isEqualTo("1");
    east.sql("DROP TABLE sessions");
  }

  @Test
  void markOfAnotherStandbyIsNeverReplaced() {
    east.mark(OTHER);

    assertThat(List.of(promote(true), start(west, true)))
        .allSatisfy(
            message -> assertThat(message).contains("replaced by its standby", "/elsewhere"));
    assertThat(east.mark()).isEqualTo(OTHER);
    east.mark("");
  }

  /** The text is also that of the versions that knew only one kind of mark. */
  @Test
  void finalMarkStopsARunningPrimaryAndKeepsItDown() {
    east.mark(OTHER);

    assertThat(east.whyMustStop().orElse("")).contains("was replaced by its standby");
    east.servers().stop(east.node(), "fast");
    assertThat(east.run("init", InitOptions.defaults(), 3)).contains("was replaced");
    assertThat(east.node().data().resolve("postmaster.pid")).doesNotExist();

    east.run("standby detach", new StandbyDetachOptions(true), 0);
    east.init();
  }

  @Test
  void provisionalMarkKeepsAPrimaryFromStartingAndFromGivingUpItsData() {
    east.servers().stop(east.node(), "fast");
    east.mark(OTHER + "provisional\n");

    assertThat(east.run("init", InitOptions.defaults(), 3)).contains("is checking whether");
    assertThat(east.node().data().resolve("postmaster.pid")).doesNotExist();

    east.mark("");
    east.init();
  }

  @Test
  void anInterruptedCommandIsNotOverriddenByTheOther() {
    west.noteDeparture(Optional.of(Departure.DETACHING));
    assertThat(List.of(promote(true), start(west, true)))
        .allSatisfy(message -> assertThat(message).contains("standby detach' is not finished"));

    west.noteDeparture(Optional.of(Departure.CATCHING_UP));
    assertThat(west.run("standby detach", new StandbyDetachOptions(true), 3))
        .contains("standby promote' is not finished");
    west.noteDeparture(Optional.empty());
  }

  @Test
  void clusterThatTakesWritesKeepsItsDataUnlessItIsMarkedAsReplaced() {
    try (StandbySite copy = new StandbySite("copydb", 31)) {
      copy.follow(east, false);
      copy.init();
      copy.run("standby detach", new StandbyDetachOptions(false), 0);
      copy.sql("INSERT INTO kept VALUES (-1)");

      assertThat(start(copy, false)).contains("no standby has marked", "--accept-data-loss");
      String own = "with the backups in %s\ntimeline 12\n".formatted(copy.repository());
      east.mark(own);
      assertRefused(copy, "standby start", START, 3, "this cluster has replaced");
      east.mark("");
      copy.mark(OTHER + "provisional\n");
      assertThat(start(copy, true)).contains("is checking whether");
      copy.mark(OTHER);
      assertThat(start(copy, true)).contains("nothing from after the promotion");
      copy.mark(OTHER + "other data\n");
      assertThat(start(copy, true)).contains("only a new standby cluster");

      assertThat(copy.sql("SELECT min(x), pg_is_in_recovery() FROM kept")).isEqualTo("-1|f");
    }
  }

  @Test
  void sourceFromWhichTheServerStillStreamsIsNotReplaced() {
    west.follow(east, true);
    west.init();
    west.servers().awaitSql(west.node(), "SELECT status FROM pg_stat_wal_receiver", "streaming");
    west.follow(east, false);

    assertRefused(west, "standby promote", PROMOTE, 3, "this node streams from");
    west.init();
  }

  @Test
  void standbyTakesNoWritesByTheCommandsOfAnOrdinaryCluster() {
    RestoreOptions restore =
        new RestoreOptions(
            "latest", true, Optional.empty(), List.of(), false, Optional.empty(), false, false);
    UpgradeMajorOptions upgrade =
        new UpgradeMajorOptions(
            Optional.of(51), Optional.empty(), Optional.empty(), false, false, true);

    assertRefused(west, "promote", PromoteOptions.plain(), 3, "this is a standby cluster");
    assertRefused(west, "restore", restore, 3, "has no backups of its own");
    assertRefused(west, "upgrade-major", upgrade, 3, "has its source's version");
  }

  @Test
  void secondNodeNeitherJoinsAStandbyClusterNorEndsIt() {
    Node second = west.servers().node(22);
    List<Object> before = west.snapshot(second);

    assertThat(west.run(second, "init", InitOptions.defaults(), 3)).contains("which has one node");
    assertThat(west.run(second, "standby promote", PROMOTE, 3)).contains("does not name this node");
    assertThat(west.run(second, "standby detach", DETACH, 3)).contains("does not name this node");
    assertThat(west.run(second, "standby start", START, 3)).contains("not known to be terminated");

    assertThat(west.snapshot(second)).isEqualTo(before);
  }

  @Test
  void standbyIsNotPromotedWithSettingsThatNameNoSourceOrAnother() {
    west.followNobody();
    assertRefused(west, "standby promote", PROMOTE, 2, "postgres.standby: found nothing");

    west.follow(stranger, false);
    assertRefused(west, "standby promote", PROMOTE, 2, "and the data follows");

    west.follow(west, false);
    assertRefused(west, "standby start", START, 2, "a location of this cluster's own");
  }

  @Test
  void dataIsNotGivenUpForASourceWithoutABackup() {
    west.follow(stranger, false);

    assertRefused(west, "standby start", START, 3, "found no usable backup");
  }

  @Test
  void dataOfAnotherClusterIsNotMadeToFollow() {
    stranger.follow(east, false);

    assertRefused(stranger, "standby start", START, 3, "holds the backups of another cluster");
  }

  @Test
  void lateMarkGoesOnlyToTheSourceOfTheData() {
    stranger.noteDeparture(Optional.of(Departure.UNMARKED));
    try {
      stranger.follow(east, false);
      assertRefused(stranger, "standby promote", PROMOTE, 3, "the backups of another cluster");

      stranger.follow(stranger.servers().ownedFolder("empty").toString(), "");
      assertRefused(stranger, "standby promote", PROMOTE, 3, "found no archive in");
    } finally {
      stranger.noteDeparture(Optional.empty());
    }
  }

  @Test
  void clusterWhoseRewindWasCutOffIsNotSaidToBePromoted() throws IOException {
    stranger.follow(east, false);
    Server server = stranger.servers().server(stranger.node());
    Path attempt = new PgBackRest(server).folder().resolve("rewinding");
    server.files().write(attempt, "1\n");
    try {
      assertRefused(stranger, "standby promote", PROMOTE, 3, "rewind is not finished");
      assertRefused(stranger, "standby detach", DETACH, 3, "rewind is not finished");
    } finally {
      Files.delete(attempt);
    }
  }

  @Test
  void neitherIsAClusterThatHasBeenReplaced() {
    east.follow(west, false);
    east.mark(OTHER);
    try {
      assertRefused(east, "standby promote", PROMOTE, 3, "was replaced by its standby");
      assertRefused(east, "standby detach", DETACH, 3, "was replaced by its standby");
    } finally {
      east.followNobody();
      east.run("standby detach", new StandbyDetachOptions(true), 0);
    }
  }

  @Test
  void standbyThatLacksAPartOfTheArchiveIsNotPromoted() throws IOException {
    west.sql("SELECT pg_wal_replay_pause()");
    // The server has fetched the first of these files, at most.
    east.archiveRow(++rows);
    east.archiveRow(++rows);
    String name = east.sql("SELECT last_archived_wal FROM pg_stat_archiver");
    east.archiveRow(++rows);
    east.run("backup now", new BackupOptions(false), 0);
    Path file = FileAccess.list(east.archived(name.substring(0, 16)), name + "-*").getFirst();
    Path aside = Files.move(file, east.servers().folder().resolve("aside"));
    try {
      assertRefused(west, "standby promote", PROMOTE, 3, "lacks the WAL file");
    } finally {
      Files.move(aside, file);
      west.sql("SELECT pg_wal_replay_resume()");
    }
  }

  @Test
  void promotionWaitsForTheSourcesWordOnANewTimeline() throws IOException {
    east.announceTimeline();
    String name = east.sql("SELECT last_archived_wal FROM pg_stat_archiver").substring(0, 24);
    Path own = FileAccess.list(east.archived(name.substring(0, 16)), name + "-*").getFirst();
    String stray = "00000002" + own.toFile().getName().substring(8);
    Path folder = east.archived(stray.substring(0, 16));
    east.servers().program(List.of("install", "-D", own.toString(), folder + "/" + stray));
    try {
      assertRefused(west, "standby promote", PROMOTE, 3, "has not said yet");
    } finally {
      OwnedFiles.deleteTree(folder);
    }
  }

  /** pgBackRest records other data in a repository as it records a major upgrade. */
  @Test
  void standbyOfAnUpgradedSourceKeepsItsDataAndIsPromotedOnlyIfTheLossIsAccepted() {
    String saved = east.servers().ownedFolder("saved").toString();
    onSource("cd \"$0\" && cp --parents */maindb/*.info* \"$1\"", saved);
    try {
      onSource(
          "pgbackrest --no-config --no-online --log-level-file=off --stanza=maindb --repo1-path=\"$0\" --pg1-path=\"$1\" --lock-path=\"$2\"/locks stanza-upgrade",
          stranger.node().data().toString(),
          east.servers().ownedFolder("upgrading").toString());

      assertRefused(
          west, "standby promote", new StandbyPromoteOptions(false), 3, "has other data now");
      assertRefused(
          west, "standby start", new StandbyStartOptions(true, true), 3, "has other data now");
    } finally {
      onSource("cp -r \"$1\"/. \"$0\"", saved);
    }
  }

  /** Runs a script as the server's user. Its $0 is the source's repository. */
  private void onSource(String script, String... arguments) {
    List<String> words = new ArrayList<>(List.of("sh", "-c", script, east.repository()));
    words.addAll(List.of(arguments));
    CommandResult result = east.servers().program(words);
    assertThat(result.succeeded()).as(result.output() + result.errors()).isTrue();
  }
}
