package io.ec2cluster.e2e.clients;

import static io.ec2cluster.e2e.clients.ServedPair.FIRST;
import static io.ec2cluster.e2e.clients.ServedPair.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.Closer;
import io.ec2cluster.e2e.support.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The recipes of docs/applications/connecting.md, as they stand there, against real clusters
 * without the members' names, so that a list falls back on the primary name. Each test has a thread
 * of its own, which it moves into a new network namespace.
 */
@Tag("ci")
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RecipesIT {
  private static final Duration PROMISED = Duration.ofSeconds(15);

  /** Long enough for a client's growing pause between two attempts to break the promise. */
  private static final Duration LATE_DNS = Duration.ofSeconds(55);

  /** Longer than any timeout of a recipe. */
  private static final Duration SLOW_QUERY = Duration.ofSeconds(25);

  private final Closer closer = Closer.create();
  private final Map<Client, ProcessBuilder> programs = new EnumMap<>(Client.class);
  private final List<ServedPair<?>> clusters = new ArrayList<>();
  private final Path folder;

  RecipesIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterEach
  void stopAll() throws IOException {
    closer.close();
  }

  /** Without Go, whose first build takes long. */
  @Test
  void theRecipesWrite() throws Exception {
    setUp(allBut(Client.PGX, Client.GO_REDIS));

    awaitWrites(start(resolver("prompt", FIRST)));
  }

  @Test
  void eachWritesSoonAfterItLearnsTheSuccessorOfASilentPrimary() throws Exception {
    setUp(allBut());
    HostsFile prompt = resolver("prompt", FIRST);
    HostsFile late = resolver("late", FIRST);
    Map<Client, RunningWriter> toldAtOnce = start(prompt);
    awaitWrites(toldAtOnce);
    Map<Client, RunningWriter> toldLate = start(late);
    awaitWrites(toldLate);
    clusters.forEach(ServedPair::awaitFailover);

    OwnNetwork.silence(FIRST);
    clusters.forEach(ServedPair::killFirst);
    clusters.forEach(ServedPair::awaitTakeover);
    Instant spread = Instant.now().plus(LATE_DNS);

    assertFollow(toldAtOnce, prompt, SECOND);
    TimeUnit.MILLISECONDS.sleep(Duration.between(Instant.now(), spread).toMillis());
    assertFollow(toldLate, late, SECOND);
  }

  /** Lettuce has no setting for it, and our driver does not go by the name. */
  @Test
  void theyDoNotStayWithAReplica() throws Exception {
    setUp(allBut(Client.LETTUCE, Client.OUR_DRIVER));
    HostsFile stale = resolver("stale", SECOND);

    Map<Client, RunningWriter> writers = start(stale);
    Eventually.holds(() ->
        assertThat(writers)
            .allSatisfy(
                (client, writer) -> assertThat(writer.failuresAfter(Instant.MIN)).isNotEmpty()));

    assertFollow(writers, stale, FIRST);
  }

  @Test
  void aSlowQueryFailsOnlyWithPgjdbc() throws Exception {
    setUp(Client.postgres());
    Map<Client, RunningWriter> writers = start(resolver("prompt", FIRST));
    awaitWrites(writers);
    Instant locked = Instant.now();

    sql("BEGIN; LOCK written; SELECT pg_sleep(%d); COMMIT".formatted(SLOW_QUERY.toSeconds()));

    awaitWrites(writers);
    writers.values().removeIf(writer -> writer.failuresAfter(locked).isEmpty());
    assertThat(writers).containsOnlyKeys(Client.PGJDBC);
  }

  @Test
  void noRedisClientRepeatsACommandWhoseAnswerIsLost() throws Exception {
    Map<Client, String> keys =
        Map.of(
            Client.REDIS_PY,
            "redis-py",
            Client.IOREDIS,
            "ioredis",
            Client.GO_REDIS,
            "go-redis",
            Client.LETTUCE,
            "lettuce");
    setUp(keys.keySet());
    LostAnswers link = closer.register(new LostAnswers(FIRST));

    Map<Client, RunningWriter> writers = start(resolver("lossy", LostAnswers.ADDRESS));

    // Each of a writer's two threads may still wait. A client that repeats only gets further ahead.
    Eventually.holds(() ->
        assertThat(writers)
            .allSatisfy((client, writer) ->
                assertThat(link.sent(Objects.requireNonNull(keys.get(client))))
                    .as("increments of %s:%s", client, writer)
                    .isGreaterThan(10)
                    .isLessThanOrEqualTo(writer.failuresAfter(Instant.MIN).size() + 2)));
  }

  private static Set<Client> allBut(Client... some) {
    Set<Client> all = EnumSet.complementOf(EnumSet.copyOf(Client.sentinel()));
    all.removeAll(List.of(some));
    return all;
  }

  private void setUp(Collection<Client> clients) throws IOException, SQLException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root may make namespaces");
    for (Client client : clients) {
      int port = Client.postgres().contains(client) ? 5432 : 6379;
      programs.put(
          client, client.writer(Client.Mode.RECIPE, HostsFile.PRIMARY, port, ServedPair.PASSWORD));
    }
    OwnNetwork.enter();
    clusters.add(ServedPair.postgres(closer));
    sql(Client.TABLE);
    if (!Client.postgres().containsAll(clients)) {
      clusters.add(ServedPair.redis(closer));
    }
  }

  private static void sql(String text) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(
                "jdbc:postgresql://" + FIRST + "/app", "app", ServedPair.PASSWORD);
        Statement statement = connection.createStatement()) {
      statement.execute(text);
    }
  }

  private HostsFile resolver(String name, String primary) throws IOException {
    HostsFile hosts = new HostsFile(folder.resolve(name));
    hosts.point(primary, SECOND);
    return hosts;
  }

  private Map<Client, RunningWriter> start(HostsFile hosts) {
    Map<Client, RunningWriter> writers = new EnumMap<>(Client.class);
    programs.forEach((client, program) -> {
      ProcessBuilder resolving = new ProcessBuilder(hosts.around(program.command()));
      resolving.environment().putAll(program.environment());
      RunningWriter writer = new RunningWriter(resolving);
      closer.register(writer::close);
      writers.put(client, writer);
    });
    return writers;
  }

  private static void assertFollow(
      Map<Client, RunningWriter> writers, HostsFile hosts, String primary) throws IOException {
    hosts.point(primary, SECOND);
    Map<Client, Duration> waits = awaitWrites(writers);
    System.out.println(hosts.file().getFileName() + " name, first writes after " + waits);
    assertThat(waits).allSatisfy((client, wait) -> assertThat(wait).isLessThan(PROMISED));
  }

  /** Returns how long each took for its next write. */
  private static Map<Client, Duration> awaitWrites(Map<Client, RunningWriter> writers) {
    Instant since = Instant.now();
    Map<Client, Duration> waits = new EnumMap<>(Client.class);
    writers.forEach((client, writer) ->
        waits.put(client, Duration.between(since, writer.awaitWriteAfter(since))));
    return waits;
  }
}
