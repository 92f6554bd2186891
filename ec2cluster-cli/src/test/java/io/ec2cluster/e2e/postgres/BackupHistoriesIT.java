package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ACCEPT;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Range;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets a cluster live through seeded events. Then a new node restores times that {@code backup
 * list} offers, and the rows are compared with the test's own record. The system property {@code
 * ec2cluster.test.histories} sets the number of seeds.
 */
@Tag("ci")
@Timeout(900)
class BackupHistoriesIT {
  private static final int EVENTS = 6;
  private static final int TIMES_TRIED = 3;
  private static final Pattern PERIOD =
      Pattern.compile("\"from\" : \"(.*)\",\\s+\"until\" : \"(.*)\"\\s+}");

  private enum Event {
    BACKUP,
    KEPT_BACKUP,
    HANDOVER,
    TAKEOVER,
    LOST_PRIMARY,
    OUTAGE,
    RESTORE
  }

  /** The rows that the primary had from some moment between two times on. */
  private record State(Instant earliest, Instant latest, String rows) {}

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("ec2cluster.test.histories", Sample.number(1, 6)))
        .map(index -> Sample.seed() + index);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void whatIsOfferedRestoresTheRowsOfThatTime(long seed) throws IOException {
    // Backups expire within the test: by pgBackRest's count, or by backup.keep once one is kept.
    String retention =
        seed % 2 == 0
            ? ", options: {repo1-retention-full-type: count, repo1-retention-full: 2}"
            : "";
    try (BackedUpNodes backed = new BackedUpNodes(", every: 20s, keep: 20s" + retention)) {
      History history = new History(backed, seed);
      history.live();
      history.compare();
    }
  }

  private static final class History {
    private final BackedUpNodes backed;
    private final PostgresNodes nodes;
    private final SplittableRandom random;
    private final List<State> states = new ArrayList<>();
    private final StringBuilder story;
    private Node primary;
    private Node replica;
    private int number = 11;
    private boolean outage;

    /** Whether log may be gone with its machine, and no backup has followed. */
    private boolean broken;

    History(BackedUpNodes backed, long seed) throws IOException {
      this.backed = backed;
      this.nodes = backed.nodes;
      this.random = new SplittableRandom(seed);
      this.story = new StringBuilder("seed " + seed + ":");
      this.primary = nodes.node(number++);
      this.replica = nodes.node(number++);
    }

    void live() throws IOException {
      Instant began = Instant.now();
      backed.found(primary);
      nodes.init(replica).expect(0);
      states.add(new State(began, began, "1"));
      for (int count = 0; count < EVENTS; count++) {
        write();
        Event event = List.of(Event.values()).get(random.nextInt(Event.values().length));
        story.append(' ').append(event);
        System.out.println(story);
        happen(event);
      }
      write();
      endOutage();
    }

    private void write() {
      Instant before = Instant.now();
      nodes.sql(primary, "INSERT INTO kept VALUES (%d)".formatted(states.size() + 1));
      states.add(new State(before, Instant.now(), nodes.sql(primary, ROWS)));
      if (outage || random.nextBoolean()) {
        nodes.sql(primary, "SELECT pg_switch_wal()");
      }
      nodes.awaitSql(replica, ROWS, Iterables.getLast(states).rows());
    }

    private void happen(Event event) throws IOException {
      switch (event) {
        case BACKUP -> backUp("backup", "now");
        case KEPT_BACKUP -> backUp("backup", "now", "--keep");
        case HANDOVER -> {
          ToolRun successor = nodes.start(replica, "promote", "--await-offer", "2m");
          nodes.run(primary, "handover", "--to", replica.id(), "--candidate-waits").expect(0);
          successor.await().expect(0);
          swap(primary);
        }
        case TAKEOVER -> {
          nodes.kill(primary);
          nodes.run(replica, "promote").expect(0);
          nodes.run(primary, "rejoin").expect(0);
          swap(primary);
        }
        case LOST_PRIMARY -> {
          nodes.kill(primary);
          nodes.run(replica, "promote").expect(0);
          swap(nodes.node(number++));
          nodes.init(replica).expect(0);
          broken = true;
        }
        case OUTAGE -> {
          outage = true;
          backed.reachArchive(false);
        }
        case RESTORE -> restore();
      }
    }

    private void swap(Node next) {
      primary = replica;
      replica = next;
    }

    private void backUp(String... command) throws IOException {
      endOutage();
      nodes.run(primary, command).expect(0);
      broken = false;
    }

    private void endOutage() throws IOException {
      backed.reachArchive(true);
      if (outage) {
        // As its agent would, a former primary sends what it has kept.
        nodes.init(replica).expect(0);
      }
      outage = false;
      backed.archive(primary);
    }

    private void restore() throws IOException {
      endOutage();
      List<Instant> times = offered();
      Instant time = times.get(random.nextInt(times.size()));
      Instant before = Instant.now();
      backed.restore(primary, time.toString(), ACCEPT).expect(0);
      String rows = nodes.sql(primary, ROWS);
      assertThat(rows).as("%s, at %s", story, time).isIn(rowsAt(time));
      states.add(new State(before, Instant.now(), rows));
      nodes.run(replica, "rejoin").expect(0);
      broken = false;
    }

    /** The ends of the periods that {@code backup list} offers, and the recorded times in them. */
    private List<Instant> offered() {
      List<Instant> times = new ArrayList<>();
      for (MatchResult period :
          PERIOD.matcher(nodes.run(primary, "backup", "list").output()).results().toList()) {
        Range<Instant> range =
            Range.closed(Instant.parse(period.group(1)), Instant.parse(period.group(2)));
        times.addAll(List.of(range.lowerEndpoint(), range.upperEndpoint()));
        states.stream().map(State::latest).filter(range).forEach(times::add);
      }
      assertThat(times).as(story.toString()).isNotEmpty();
      return times;
    }

    /** One answer, or two while the rows were changing. */
    private List<String> rowsAt(Instant time) {
      List<String> rows = new ArrayList<>();
      for (State state : states) {
        if (!state.latest().isAfter(time)) {
          rows.clear();
        }
        if (!state.earliest().isAfter(time)) {
          rows.add(state.rows());
        }
      }
      return rows;
    }

    void compare() throws IOException {
      Node stranger = nodes.node(number++);
      List<Instant> times = offered();
      for (int count = 0; count < TIMES_TRIED && !times.isEmpty(); count++) {
        Instant time = times.remove(random.nextInt(times.size()));
        assertThat(backed.rowsAt(stranger, time.toString()))
            .as("%s, at %s of %s", story, time, states)
            .isIn(rowsAt(time));
      }
      ToolResult listed = nodes.run(stranger, "backup", "list");
      if (!broken || listed.exitCode() == 0) {
        listed.expect(0);
        assertThat(backed.rowsAt(stranger, "latest"))
            .as(story.toString())
            .isEqualTo(Iterables.getLast(states).rows());
      }
    }
  }
}
