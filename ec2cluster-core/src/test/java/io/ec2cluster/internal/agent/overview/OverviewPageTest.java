package io.ec2cluster.internal.agent.overview;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import io.ec2cluster.Outcome;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.internal.agent.overview.LagHistory.Lag;
import io.ec2cluster.internal.commands.history.HistoryEntry;
import io.ec2cluster.internal.health.status.FailoverReport;
import io.ec2cluster.internal.health.status.StatusVerdict;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.spi.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the page says. */
class OverviewPageTest {
  private static final int DEGRADED = StatusVerdict.DEGRADED;

  private final OverviewPage overview = new OverviewPage(List.of(), new FakeTime());

  private String page(KnownCluster cluster) {
    return overview.page(List.of(cluster.known()));
  }

  @Test
  void healthyClusterIsShownAsTextAndAsAPicture() {
    KnownCluster cluster = new KnownCluster().replica("i-2", 0).replica("i-3", 5 << 20);
    cluster.lags.put("i-3", List.of(new Lag(59, 0), new Lag(1, 5 << 20), new Lag(0, 0)));

    assertThat(page(cluster))
        .contains("<title>Healthy – maindb</title>", "<h1>Healthy</h1>")
        .contains("i-1 has been the primary for 3 h, since 31 Dec 2025, 21:00 UTC.")
        .contains("2 replicas follow it.")
        .contains("aria-label=\"i-1: primary; i-2: replica; i-3: replica\"")
        .contains("<b>i-3</b> <small>10.0.0.3</small>", "5 MiB behind")
        .contains("<b>i-3</b> <span>at most 5 MiB, 1 min ago")
        .contains("d=\"M0 36V35h4V36M232 36V0h4V35h4V36\"")
        .doesNotContain("What to do");
  }

  @ParameterizedTest
  @CsvSource({"automatic, A replica takes over", "observe, No replica stands by"})
  void takeoverIsPromisedOnlyIfItWouldHappen(String mode, String answer) {
    KnownCluster cluster = new KnownCluster().replica("i-2", 0);
    cluster.failover =
        Optional.of(
            new FailoverReport(
                mode,
                Optional.of("i-1"),
                Optional.empty(),
                Optional.of("i-2"),
                List.of(),
                List.of(),
                "made up",
                List.of()));

    assertThat(page(cluster)).contains(">" + answer + "</p>");
  }

  @Test
  void healthChecksAreShownByTopicUnlessTheyCouldNotRun() {
    KnownCluster cluster = new KnownCluster();
    assertThat(page(cluster)).contains("\"good\">Disks <small>no findings<");
    cluster.problems.add("i-2 does not answer");

    assertThat(page(cluster))
        .contains(
            "\"bad\">Servers and writes <small>server-down<",
            "\"unknown\">Disks <small>none found, not all checked<",
            "\"unknown\">Backups <small>not set up<");

    cluster.failure = Optional.of("the zone does not answer");
    assertThat(page(cluster)).doesNotContain("Health checks");
  }

  @Test
  void whatUsersHaveNamedIsTextEverywhere() {
    String name = "<script>alert(\"x\")</script>'&{{title}}";
    KnownCluster cluster = new KnownCluster().replica(name, 1);
    cluster.name = name;
    cluster.exitCode = DEGRADED;
    cluster.problems.add(name + " is silent: run 'ec2cluster " + name + "'");
    cluster.lags.put(name, List.of(new Lag(0, 1)));
    cluster.history = history(name);

    String page = page(cluster);
    cluster.doubt = cluster.failure = Optional.of(name);

    assertThat(page(cluster)).doesNotContain("alert(\"x\")");

    assertThat(page.split("<script>", -1)).as("the page's own script").hasSize(2);
    assertThat(page)
        .doesNotContain("alert(\"x\")", "{{title}}</title>alert")
        .contains("&lt;script&gt;alert(&quot;x&quot;)&lt;/script&gt;&#39;&amp;{{title}}");
  }

  @ParameterizedTest
  @CsvSource({
    "yes, PUBLISHED, 0, good, Healthy",
    "yes, PUBLISHED, 10, warning, Needs attention",
    "no, PUBLISHED, 10, bad, The primary does not answer",
    "yes, PUBLISHED, 12, bad, The nodes or DNS disagree about the primary",
    "no, FREE, 11, bad, No primary",
    "no, HANDOVER, 11, warning, The primary is changing",
    "no, CLAIMED, 11, warning, The primary is changing"
  })
  void headlineSaysWhatIsWrong(
      String primary, RoleState state, int exitCode, String level, String headline) {
    KnownCluster cluster = new KnownCluster(primary).replica("i-2", 0);
    cluster.record = Optional.of(KnownCluster.record("i-1", 7, state));
    cluster.exitCode = exitCode;

    assertThat(page(cluster))
        .contains("<header class=\"" + level + "\">", "<h1>" + headline + "</h1>");
  }

  @Test
  void nobodyIsSaidToFollowAPrimaryThatDoesNotAnswer() {
    KnownCluster cluster = new KnownCluster("no").replica("i-2", 0).replica("i-3", 0);
    cluster.exitCode = DEGRADED;

    assertThat(page(cluster))
        .doesNotContain("follow it", "0 B behind", "<path d=\"M172")
        .contains("aria-label=\"i-1: does not answer; i-2: replica; i-3: replica\"");
  }

  @Test
  void aNewPrimaryThatDiesAtOnceIsNotTakenForAChangeInProgress() {
    KnownCluster cluster = new KnownCluster("no");
    cluster.exitCode = DEGRADED;
    cluster.problems.add("the primary i-1 does not answer");
    cluster.record = Optional.of(KnownCluster.record("i-1", 7, KnownCluster.NOW.minusSeconds(20)));

    assertThat(page(cluster))
        .contains("<h1>The primary does not answer</h1>", "</b> the primary i-1 does not answer");
  }

  @Test
  void whatNeedsAttentionComesWithItsCommand() {
    KnownCluster cluster = new KnownCluster().member("i-2", "no", "replica", 0);
    cluster.exitCode = DEGRADED;
    cluster.problems.add("i-2 does not answer: run 'ec2cluster pool check' there");

    assertThat(page(cluster))
        .contains(
            "<li><b>server-down</b> i-2 does not answer: run <code>ec2cluster pool check</code> there</li>")
        .contains("<td class=\"bad\">does not answer");
  }

  /** As with the script engine. */
  @Test
  void engineThatCannotBeAskedHasTheRoleThatTheRecordSays() {
    assertThat(page(new KnownCluster("untold").member("i-2", "untold", "replica", 0)))
        .contains("aria-label=\"i-1: primary, not asked; i-2: replica, not asked\"");
  }

  /** An engine that is stopped for a handover is not to be started by hand. */
  @Test
  void nothingIsToBeDoneWhileTheRoleIsMoving() {
    KnownCluster cluster = new KnownCluster("no");
    cluster.exitCode = StatusVerdict.NO_PRIMARY;
    cluster.problems.add("the server on this node does not answer: run 'ec2cluster init'");
    cluster.record = Optional.of(KnownCluster.record("i-1", 7, RoleState.HANDOVER));
    assertThat(page(cluster)).contains("i-1 is handing over to i-2.").doesNotContain("<code>");

    KnownCluster fresh = new KnownCluster();
    fresh.exitCode = DEGRADED;
    fresh.problems.add("i-2 does not follow: run 'ec2cluster pool check' there");
    fresh.record = Optional.of(KnownCluster.record("i-1", 7, KnownCluster.NOW.minusSeconds(20)));
    assertThat(page(fresh))
        .contains("The primary is new", "i-1 has been the primary for 20 s")
        .doesNotContain("<code>");

    cluster.exitCode = StatusVerdict.NO_PRIMARY;
    cluster.record = Optional.of(KnownCluster.record("i-1", 7, RoleState.FREE));
    assertThat(page(cluster))
        .contains("<code>ec2cluster promote</code> on a replica", "<code>ec2cluster init</code>");
  }

  @Test
  void headlineSaysHowOldTheBackupAndItsTrialAre() {
    KnownCluster cluster = new KnownCluster();
    cluster.lastBackup = Optional.of(KnownCluster.NOW.minusSeconds(90));
    cluster.lastVerified = Optional.of(KnownCluster.NOW.minus(Duration.ofDays(3)));

    assertThat(page(cluster))
        .contains("The last backup ended 1 min ago, at 31 Dec 2025, 23:58 UTC.")
        .contains("A trial restore last worked 3 days ago, at 29 Dec 2025, 00:00 UTC.");
  }

  @Test
  void historySaysWhoDidWhatOrThatItIsNotKnown() {
    KnownCluster cluster = new KnownCluster();
    cluster.history = history("root@i-2");
    assertThat(page(cluster))
        .contains("<b>handover</b> <time datetime=\"2026-01-01T00:00:00Z\">00:00 UTC</time>")
        .contains("by root@i-2; done. Without writes: at most 1.3 s");

    cluster.history = Optional.of(new Reply.Silence<>("the table does not answer"));
    assertThat(page(cluster)).contains("Not known: the table does not answer");
  }

  private static Optional<Reply<List<HistoryEntry>>> history(String by) {
    HistoryEntry entry =
        new HistoryEntry(
            "id",
            KnownCluster.NOW,
            by,
            Optional.empty(),
            Optional.empty(),
            "handover",
            "",
            Optional.empty(),
            Outcome.DONE,
            "",
            true,
            Optional.of(Duration.ofMillis(1201)),
            1,
            KnownCluster.NOW);
    return Optional.of(new Reply.Answer<>(List.of(entry)));
  }

  @Test
  void withoutAnAnswerThePageSaysSo() {
    KnownCluster cluster = new KnownCluster();
    cluster.answered = false;
    assertThat(page(cluster)).contains("Asking the members", "data-refresh=\"1\"");

    cluster.failure = Optional.of("the zone does not answer");
    assertThat(page(cluster))
        .contains(
            "The cluster&#39;s state is not known",
            "<li><b>state-unknown</b> the zone does not answer</li>");
  }

  @Test
  void aViewThatIsInDoubtNamesNoPrimaryAndShowsNothingAsGood() {
    KnownCluster cluster = new KnownCluster().replica("i-2", 0);
    assertThat(page(cluster)).contains("answered 1 s ago, and the rest was asked 7 s ago");

    cluster.doubt = Optional.of("the role record has changed");

    assertThat(page(cluster))
        .contains("<title>The cluster&#39;s state is not known", "the role record has changed.")
        .contains("<b>i-2</b>")
        .doesNotContain("class=\"good", "has been the primary", "0 B behind");
  }

  @Test
  void badNewsKeepsItsHeadlineWithItsAgeWhileTheMembersAreAskedAgain() {
    KnownCluster cluster = new KnownCluster("no");
    cluster.exitCode = DEGRADED;
    assertThat(page(cluster)).contains("<article>");

    cluster.doubt = Optional.of("the role record has changed");

    assertThat(page(cluster))
        .contains(
            "<article data-asking>",
            "<header class=\"bad\">",
            "<h1>The primary does not answer</h1>")
        .contains("That was found 7 s ago.", "the role record has changed.")
        .doesNotContain("class=\"good", "has been the primary");

    cluster.age = Duration.ofSeconds(30);

    assertThat(page(cluster)).contains("<h1>The cluster&#39;s state is not known</h1>");
  }

  @Test
  void whatCouldNotBeCheckedIsNotHealthy() {
    KnownCluster cluster = new KnownCluster();
    cluster.others.add(HealthCheck.NOT_CHECKED.saying("the disks of i-2 are not known"));

    assertThat(page(cluster))
        .contains("<h1>Serving, but not all is known</h1>")
        .doesNotContain("no findings");
  }

  @Test
  void aChangeOfPrimaryHidesOnlyWhatItCauses() {
    KnownCluster cluster = new KnownCluster();
    cluster.exitCode = DEGRADED;
    cluster.record = Optional.of(KnownCluster.record("i-1", 7, KnownCluster.NOW.minusSeconds(5)));
    cluster.others.add(HealthCheck.DISK_FULL.saying("no room"));
    cluster.others.add(HealthCheck.FAILOVER_UNAVAILABLE.saying("nobody stands by"));
    assertThat(page(cluster)).contains("no room").doesNotContain("nobody stands by");

    cluster.paused = true;

    assertThat(page(cluster)).contains("nobody stands by");
  }

  @Test
  void severalClustersShareThePageAndTheWorstNamesIt() {
    KnownCluster cache = new KnownCluster();
    cache.name = "cache";
    cache.exitCode = DEGRADED;

    assertThat(overview.page(List.of(new KnownCluster().known(), cache.known())))
        .contains("<title>Needs attention – cache</title>", "<h1>Healthy</h1>");
    assertThat(overview.page(List.of())).contains("no engine with a primary");
  }

  @Test
  void browserLoadsNothingElseAndRunsNothingElse() {
    String page = page(new KnownCluster().replica("i-2", 0));
    String policy = OverviewPage.HEADERS.get(0);

    assertThat(policy).contains("default-src 'none'").doesNotContain("unsafe");
    assertThat(policy).contains(hash(page, "style"), hash(page, "script"));
    assertThat(page.replace("http://www.w3.org/2000/svg", "")).doesNotContain("http:", "https:");
    assertThat(page).doesNotContain("style=", "onclick");
  }

  /** As CSP 3 allows an element: by the hash of its text. */
  private static String hash(String page, String element) {
    Matcher text = Pattern.compile("(?s)<%1$s>(.*?)</%1$s>".formatted(element)).matcher(page);
    assertThat(text.find()).isTrue();
    return "'sha256-"
        + BaseEncoding.base64()
            .encode(Hashing.sha256().hashString(text.group(1), StandardCharsets.UTF_8).asBytes())
        + "'";
  }
}
