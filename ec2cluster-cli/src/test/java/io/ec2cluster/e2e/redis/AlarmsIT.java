package io.ec2cluster.e2e.redis;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.os.text.KebabCase;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Prometheus rules fit real agents and the manual. {@code .ci/alarms} tests when they fire. */
@Tag("ci")
@Timeout(240)
class AlarmsIT {
  private static final Path RULES = Path.of("deploy", "alarms", "rules.yaml");
  private static final String PROMETHEUS =
      "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1";

  private final HttpClient client = HttpClient.newHttpClient();
  private final int port = LoopbackPorts.free();

  @Test
  void everyAlarmLinksToAHeadingOfTheInstalledManual() throws IOException {
    String rules = Files.readString(RULES);
    List<String> headings =
        all("(?m)^## (.*)", Files.readString(Path.of("..", "docs", "on-call/troubleshooting.md")))
            .stream()
            .map(heading -> heading.toLowerCase(Locale.ROOT).replace(' ', '-'))
            .map(anchor -> "/usr/share/doc/ec2cluster/manual/on-call/troubleshooting.md#" + anchor)
            .toList();

    assertThat(all("runbook: (\\S+)", rules))
        .isNotEmpty()
        .hasSameSizeAs(all("- alert: (\\S+)", rules))
        .isSubsetOf(headings);
  }

  @Test
  void theManualListsEveryCheckWithItsSeverity() throws IOException {
    assertThat(
            all(
                "(?m)^\\| `([a-z-]+` \\| \\w+) \\|",
                Files.readString(Path.of("..", "docs", "on-call/troubleshooting.md"))))
        .containsExactlyElementsOf(
            Stream.of(HealthCheck.values())
                .map(check -> check.id() + "` | " + KebabCase.ofConstant(check.severity()))
                .toList());
  }

  @Test
  void agentsEmitEveryMetricAndLabelOfTheRules() throws Exception {
    String rules = Files.readString(RULES);
    List<String> metrics = all("(ec2cluster_\\w+)", rules);
    List<String> labels =
        all("(?:by \\(|\\$labels\\.)(\\w+(?:, \\w+)*)", rules).stream()
            .flatMap(Splitter.on(", ")::splitToStream)
            // Prometheus adds this one.
            .filter(label -> !label.equals("instance"))
            // Only one metric has this one, and is tested below.
            .filter(label -> !label.equals("check"))
            .distinct()
            .toList();
    assertThat(metrics).isNotEmpty();
    assertThat(labels).isNotEmpty();
    assertThat(all("\\w\\{(.*?)}", rules))
        .containsOnly("severity=\"problem\"", "severity=\"warning\"");

    try (RedisNodes nodes = new RedisNodes()) {
      Node primary = start(nodes, 11);
      Node replica = start(nodes, 12);
      Supplier<String> both =
          () -> scrape(primary, PROMETHEUS).body() + scrape(replica, PROMETHEUS).body();
      Eventually.holds(
          () -> assertThat(both.get()).contains("\nec2cluster_backup_last_timestamp_seconds"));
      Eventually.holds(() -> assertThat(all("(?m)^(\\w+)\\{", both.get())).containsAll(metrics));
      String text = both.get();

      for (String metric : metrics) {
        assertThat(all("(?m)^" + metric + "(\\{.*})", text))
            .as(metric)
            .isNotEmpty()
            .allSatisfy(found -> assertThat(all("(\\w+)=\"", found)).containsAll(labels));
      }
      assertThat(text).containsPattern("(?m)^ec2cluster_backup_interval_seconds\\S+ 86400\\.0+$");
      aProblemOfThePrimaryIsShownAlikeOnTheReplica(nodes, primary, replica);
      olderFormatIsOnlyForThoseWhoAsk(primary);
    }
  }

  private void aProblemOfThePrimaryIsShownAlikeOnTheReplica(
      RedisNodes nodes, Node primary, Node replica) throws IOException, InterruptedException {
    String message = "on i-11 the last backup has failed: no room";
    nodes.awaitSuccess(replica, "status");

    Path note =
        Files.writeString(primary.folder().resolve("state/maindb-i-11.backup-failure"), "no room");
    // The primary's agent repeats its last checks for 300 ms, and a command can be faster.
    Thread.sleep(1000);

    for (String command : List.of("status", "doctor")) {
      assertThat(nodes.run(replica, command).expect(10).output())
          .contains("backup-failed", message);
    }
    Eventually.holds(
        () -> assertThat(get(replica, "/status", "*/*").body()).contains("backup-failed", message));
    assertThat(scrape(replica, PROMETHEUS).body())
        .containsPattern("check_failing\\{check=\"backup-failed\".*severity=\"problem\"} 1")
        .containsPattern("check_failing\\{check=\"backup-gap\".*severity=\"warning\"} 0");
    Eventually.holds(() ->
        assertThat(get(replica, "/overview", "*/*").body()).contains("backup-failed", message));
    Files.delete(note);
    nodes.awaitSuccess(replica, "status");
  }

  private void olderFormatIsOnlyForThoseWhoAsk(Node node) throws Exception {
    assertThat(scrape(node, PROMETHEUS).body()).endsWith("# EOF\n");
    assertThat(scrape(node, "*/*").body()).endsWith("# EOF\n");
    HttpResponse<String> plain = scrape(node, "text/plain");
    assertThat(plain.headers().firstValue("Content-Type"))
        .contains("text/plain; version=0.0.4; charset=utf-8");
    assertThat(plain.body())
        .contains("# TYPE ec2cluster_demotions_total counter\n")
        .doesNotContain("# EOF", "# UNIT");
    // For promtool, in .ci/alarms.
    Files.writeString(Path.of("target", "metrics.txt"), plain.body());
  }

  private Node start(RedisNodes nodes, int number) throws IOException {
    Node node = nodes.failingOver(nodes.node(number), port);
    Path backups = Files.createDirectories(nodes.folder().resolve("backups"));
    Path store = Files.createDirectories(nodes.folder().resolve("store"));
    Files.writeString(
        node.folder().resolve("config.yaml"),
        "backup: {to: \"%s\"}\ncluster-config: %s\n".formatted(backups, store),
        APPEND);
    nodes.run(node, "init").expect(0);
    var _ = nodes.start(node, "agent");
    new AgentHttpClient(node.address(), port).await("/health", 200);
    return node;
  }

  private HttpResponse<String> scrape(Node node, String accept) {
    return get(node, "/metrics", accept);
  }

  private HttpResponse<String> get(Node node, String path, String accept) {
    URI uri = URI.create("http://" + node.address() + ":" + port + path);
    return client
        .sendAsync(
            HttpRequest.newBuilder(uri).header("Accept", accept).build(),
            HttpResponse.BodyHandlers.ofString())
        .join();
  }

  private static List<String> all(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }
}
