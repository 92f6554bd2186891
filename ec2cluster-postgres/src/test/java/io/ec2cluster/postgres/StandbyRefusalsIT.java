package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaveOptions;
import java.time.Duration;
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
 * each the source still writes, unmarked, and the standby still follows it.
 */
@Tag("ci")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StandbyRefusalsIT {
  private static final String OTHER = "with the backups in /elsewhere\ntimeline 12\n";
  private static final LeaveOptions LAST = new LeaveOptions(true, false, false, Optional.empty());

  private final StandbySite east = new StandbySite("maindb", 11);
  private final StandbySite west = new StandbySite("drdb", 21);
  private int rows = 1;

  @BeforeAll
  void startClusters() {
    east.feed(west);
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
    west.close();
    east.close();
  }

  private String promote(boolean acceptLoss) {
    return west.run("standby promote", new StandbyPromoteOptions(acceptLoss), 3);
  }

  private static String start(StandbySite site, boolean acceptLoss) {
    return site.run("standby start", new StandbyStartOptions(acceptLoss, false), 3);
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
      copy.mark(OTHER + "provisional\n");
      assertThat(start(copy, true)).contains("is checking whether");
      copy.mark(OTHER);
      assertThat(start(copy, true)).contains("nothing from after the promotion");
      copy.mark(OTHER + "other data\n");
      assertThat(start(copy, true)).contains("only a new standby cluster");

      assertThat(copy.sql("SELECT min(x), pg_is_in_recovery() FROM kept")).isEqualTo("-1|f");
    }
  }
}
