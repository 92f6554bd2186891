package io.ec2cluster.internal.commands.role;

import static io.ec2cluster.Outcome.BAD_USAGE;
import static io.ec2cluster.Outcome.DONE;
import static io.ec2cluster.Outcome.ENVIRONMENT_FAILED;
import static io.ec2cluster.Outcome.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.internal.backup.TrialRestore;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaseReleaseOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RestoreOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.Backups.Span;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code restore} refuses with any engine. Each refusal leaves the zone, the servers and their
 * data as they were. i-1 is the primary, i-2 its replica, and i-3 a new node.
 */
class RestoreRefusalsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final RestoreOptions LATEST = cluster("latest", true, false);
  private static final RestoreOptions DISCARDING = cluster("latest", true, true);
  private static final RestoreOptions TABLE = table("latest");

  private final Path folder;
  private final MemoryCluster nodes;
  private final List<MemoryRepository> repositories;
  private final Instant backedUp;

  RestoreRefusalsTest(@TempDir Path folder) {
    this.folder = folder;
    nodes = new MemoryCluster(folder, 3);
    nodes.configured = "backup: {to: %s/backups}".formatted(folder);
    repositories = List.of(repository(1), repository(2), repository(3));
    done(1, "init", InitOptions.defaults());
    done(2, "init", InitOptions.defaults());
    backedUp = nodes.time.now();
    backUp(1);
    nodes.time.advance(HOUR.multipliedBy(10));
  }

  private MemoryRepository repository(int node) {
    MemoryRepository repository = new MemoryRepository(nodes.engine(node), nodes.time);
    nodes.engine(node).repository = Optional.of(repository);
    return repository;
  }

  /** Leaves one backup of this size in the repository. */
  private void backUp(long bytes) {
    for (MemoryRepository repository : repositories) {
      repository.taken.clear();
      repository.taken.add(new Backup("b", "full", backedUp, backedUp, bytes));
    }
  }

  private MemoryRepository primarys() {
    return repositories.getFirst();
  }

  @Test
  void eachKindOfRestoreWorksWhereNothingIsInItsWay() {
    done(1, "restore", into(folder.resolve("copy")));
    done(1, "restore", TABLE);
    done(1, "restore", LATEST);
    done(1, "restore", DISCARDING);

    assertThat(primarys().changes).containsExactly("into", "table", "install", "delete", "install");
    assertThat(nodes.engine(1).running).contains(Role.PRIMARY);
  }

  @Test
  void presentDataIsGivenUpOnlyIfTheLossIsAccepted() {
    assertRefused(1, cluster("latest", false, false), REFUSED, "add --accept-data-loss");
    assertRefused(1, cluster(backedUp.toString(), false, true), REFUSED, "i-1, i-2 is deleted");
  }

  @Test
  void theDataOfAReplicaThatOutlivesItsPrimaryCountsAsALoss() {
    nodes.terminate(1);

    assertRefused(3, cluster("latest", false, false), REFUSED, "the present data of i-2");
  }

  @Test
  void aReplicaThatOutlivesTheRestoredPrimaryIsToldToRestore() {
    done(1, "restore", LATEST);
    nodes.terminate(1);

    assertThat(nodes.run(2, "promote", PromoteOptions.plain()).message())
        .contains("If i-1 is lost", "'ec2cluster restore' here");
    assertThat(nodes.engine(2).running).contains(Role.REPLICA);

    done(2, "restore", LATEST);
    assertThat(nodes.engine(2).running).contains(Role.PRIMARY);
  }

  @Test
  void anotherNodeDoesNotRestoreBesideAPrimaryThatMayLive() {
    assertRefused(2, LATEST, REFUSED, "is not known to be terminated");
    assertRefused(3, LATEST, REFUSED, "is not known to be terminated");
  }

  @Test
  void aPrimaryNameWithoutARoleRecordIsNotTaken() {
    nodes.zone.contents().stream()
        .filter(set -> set.target().isEmpty())
        .toList()
        .forEach(set -> nodes.zone.apply(ChangeBatch.commented("by hand").delete(set).build()));

    assertRefused(3, LATEST, REFUSED, "a primary name without a role record");
  }

  @Test
  void anUnfinishedPromotionComesFirst() {
    nodes.terminate(1);
    nodes.engine(2).failingAct = Optional.of("promote");
    assertThat(nodes.run(2, "promote", PromoteOptions.plain()).outcome()).isNotEqualTo(DONE);
    nodes.engine(2).failingAct = Optional.empty();

    assertRefused(2, LATEST, REFUSED, "finish with 'ec2cluster promote' first");
  }

  @Test
  void aPrimaryThatWasPromotedDuringTheFetchIsNotReplacedEvenIfItHasStoppedAgain() {
    nodes.terminate(1);
    repositories.get(2).duringFetch =
        () -> {
          done(2, "promote", PromoteOptions.plain());
          nodes.engine(2).running = Optional.empty();
          done(2, "lease release", new LeaseReleaseOptions(false));
        };

    Report report = nodes.run(3, "restore", LATEST);

    assertThat(report.outcome()).as(report.message()).isEqualTo(REFUSED);
    assertThat(report.message()).contains("the primary has changed meanwhile");
    assertThat(nodes.view().record().orElseThrow().isOwnedBy("i-2")).isTrue();
    assertThat(repositories.get(2).changes).isEmpty();
  }

  @Test
  void aSecondRestoreOnTheNodeDoesNotDeleteWhatTheFirstHasFetched() {
    NodeLock first =
        NodeLock.acquire(
            folder.resolve("state"), "maindb." + TrialRestore.LOCK, "i-1", "restore", nodes.time);
    try (first) {
      assertRefused(1, LATEST, REFUSED, "another operation");
      assertRefused(1, TABLE, REFUSED, "another operation");
    }

    assertThat(primarys().discards).isZero();
  }

  @Test
  void theRepositoryOfAnotherClusterIsNotRestoredFromAsOnesOwn() {
    primarys().note("writer", "primary.other.example.com in Z2");

    assertRefused(1, LATEST, REFUSED, "is written by the cluster primary.other");
    assertRefused(1, TABLE, REFUSED, "is written by the cluster primary.other");
  }

  @Test
  void aClusterThatItsStandbyHasReplacedIsNotBroughtBack() {
    primarys().note(Site.REPLACED, "with the backups in /elsewhere\ntimeline 12\n");

    assertRefused(1, LATEST, REFUSED, "was replaced by its standby");
  }

  @Test
  void nothingIsRestoredWithoutABackup() {
    primarys().taken.clear();
    assertEveryKindRefused("latest", REFUSED, "there is no backup in");

    nodes.configured = "";
    assertEveryKindRefused("latest", BAD_USAGE, "backups are off");
  }

  @Test
  void aTimeOutsideOfTheBackupsIsBadUsage() {
    assertEveryKindRefused(backedUp.minus(HOUR).toString(), BAD_USAGE, "or a time from");
    assertEveryKindRefused(nodes.time.now().plus(HOUR).toString(), BAD_USAGE, "or a time from");
  }

  @Test
  void aTimeInAGapOfTheLogIsRefused() {
    Instant end = backedUp.plus(HOUR);
    primarys().spans =
        List.of(
            new Span("b", backedUp, end, false, Optional.of("a file is missing")),
            new Span("b", end.plus(HOUR), nodes.time.now(), true, Optional.empty()));

    assertEveryKindRefused(end.plusSeconds(1).toString(), REFUSED, "because a file is missing");
  }

  @Test
  void aBackupThatDoesNotFitOnTheDiskStopsNothing() {
    backUp(Long.MAX_VALUE / 4);

    assertEveryKindRefused("latest", REFUSED, "there is no room for backup b");
    assertRefused(1, DISCARDING, REFUSED, "already counted as free");
  }

  @Test
  void dataThatCannotBeKeptAsideIsDeletedOnlyOnRequest() {
    primarys().needsDiscard = Optional.of("it is a mount point");

    assertRefused(1, LATEST, REFUSED, "add --discard");
  }

  @Test
  void presentDataIsNotDeletedForADamagedBackup() {
    primarys().unreadable = true;

    assertRefused(1, DISCARDING, ENVIRONMENT_FAILED, "a wrong checksum");
  }

  @Test
  void whatAnEngineCannotDoIsBadUsage() {
    primarys().versatile = false;

    assertRefused(1, DISCARDING, BAD_USAGE, "always needs room for a second copy");
    assertRefused(1, TABLE, BAD_USAGE, "expected one with tables");
  }

  @Test
  void aTableComesBackOnlyOnTheRunningPrimary() {
    assertRefused(2, TABLE, REFUSED, "run this there");

    nodes.engine(1).running = Optional.empty();
    assertRefused(1, TABLE, REFUSED, "on the running primary");
  }

  @Test
  void aTableIsNotRestoredFromAnArchiveThatHasFallenBehind() {
    primarys().archiveProblem = Optional.of("the bucket is full");

    assertRefused(1, TABLE, ENVIRONMENT_FAILED, "not in the backups yet");
  }

  @Test
  void aSeparateCopyOverwritesNothing() throws IOException {
    Path used = Files.createDirectory(folder.resolve("used"));
    Path file = Files.writeString(used.resolve("file"), "mine");
    Path link =
        Files.createSymbolicLink(
            folder.resolve("link"), Files.createDirectory(folder.resolve("empty")));

    for (Path taken : List.of(used, file, link)) {
      assertRefused(1, into(taken), BAD_USAGE, "a folder that is new or empty");
    }
    assertRefused(1, into(folder.resolve("backups/copy")), BAD_USAGE, "outside of the backups");
    assertRefused(1, into(folder.resolve("a b")), BAD_USAGE, "at most 85 letters");
    assertThat(file).hasContent("mine");
    assertThat(link).isSymbolicLink();
  }

  @Test
  void aNewNodeFoundsNoEmptyClusterOverBackups() {
    nodes.zone.contents().stream()
        .toList()
        .forEach(set -> nodes.zone.apply(ChangeBatch.commented("by hand").delete(set).build()));

    assertRefused(3, "init", InitOptions.defaults(), REFUSED, "holds backups");
  }

  @Test
  void olderDataDoesNotGetTheRoleAfterARestoreEvenByForce() {
    done(1, "restore", LATEST);
    primarys().changes.clear();
    nodes.terminate(1);
    PromoteOptions forced =
        new PromoteOptions(Optional.empty(), Optional.empty(), true, true, Optional.empty());

    assertRefused(2, "promote", forced, REFUSED, "restore");
  }

  private void assertEveryKindRefused(String to, Outcome outcome, String why) {
    assertRefused(1, cluster(to, true, false), outcome, why);
    assertRefused(1, table(to), outcome, why);
    assertRefused(1, into(to, folder.resolve("copy")), outcome, why);
  }

  private void assertRefused(int node, RestoreOptions options, Outcome outcome, String why) {
    assertRefused(node, "restore", options, outcome, why);
  }

  private void assertRefused(
      int node, String command, Record options, Outcome outcome, String why) {
    List<Object> before = nodes.snapshot();
    nodes.engine(node).acts.clear();

    Report report = nodes.run(node, command, options);

    assertThat(nodes.snapshot()).isEqualTo(before);
    assertThat(nodes.engine(node).acts).isEmpty();
    assertThat(repositories).allSatisfy(repository -> assertThat(repository.changes).isEmpty());
    assertThat(report.outcome()).as(report.message()).isEqualTo(outcome);
    assertThat(report.message()).contains(why);
  }

  private void done(int node, String command, Record options) {
    Report report = nodes.run(node, command, options);
    assertThat(report.outcome()).as(report.message()).isEqualTo(DONE);
  }

  private static RestoreOptions cluster(String to, boolean acceptsLoss, boolean discard) {
    return new RestoreOptions(
        to, acceptsLoss, Optional.empty(), List.of(), false, Optional.empty(), false, discard);
  }

  private static RestoreOptions table(String to) {
    return new RestoreOptions(
        to, false, Optional.empty(), List.of("t"), false, Optional.empty(), true, false);
  }

  private static RestoreOptions into(Path copy) {
    return into("latest", copy);
  }

  private static RestoreOptions into(String to, Path copy) {
    return new RestoreOptions(
        to, false, Optional.of(copy), List.of(), false, Optional.empty(), false, false);
  }
}
