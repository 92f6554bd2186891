package io.ec2cluster.rds;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.rds.standin.StandInInstance;
import io.ec2cluster.spi.Query;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The same rules for lag hold in the reader pool and in HAProxy's file. */
@Tag("ci")
class ReplicaLagIT {
  private static final String SMALL = "db.t3.micro";
  private static final int HOURS = 10_800;

  @Nested
  class InThePool extends Rules {
    InThePool() {
      super("pool: {name: r.example.com}");
    }

    @Override
    List<String> readers() {
      return fixture.pool("r.example.com");
    }
  }

  @Nested
  class InHaproxy extends Rules {
    private final Path file;

    InHaproxy(@TempDir Path folder) {
      super("haproxy: {file: %s/c.cfg, reload: ['true']}".formatted(folder));
      file = folder.resolve("c.cfg");
    }

    @Override
    List<String> readers() {
      try {
        return Files.readAllLines(file).stream()
            .map(String::strip)
            .filter(line -> line.startsWith("server s"))
            .map(line -> line.split(" ", -1)[1])
            .toList();
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  abstract static class Rules {
    private final String place;
    RdsFixture fixture;

    Rules(String place) {
      this.place = place;
      fixture = fixture(place);
    }

    private void allowStaleReads() {
      fixture.close();
      fixture = fixture(place + ", stale-reads: true");
    }

    private static RdsFixture fixture(String place) {
      RdsFixture fixture =
          new RdsFixture(
              "{wait: {deadline: 2h, poll: 1m}, clusters: {c: {master: {instance-id: m1}, replicas: [{id: s1}, {id: s2}, {id: s3}], %s}}}"
                  .formatted(place));
      fixture
          .account()
          .put(StandInInstance.standalone("m1", SMALL))
          .put(StandInInstance.replica("s1", "m1", SMALL))
          .put(StandInInstance.replica("s2", "m1", SMALL));
      return fixture;
    }

    abstract List<String> readers();

    @AfterEach
    void close() {
      fixture.close();
    }

    private void lag(String id, double seconds) {
      fixture.cloudWatch().always("ReplicaLag", id, seconds);
    }

    private List<String> readersWith(double first, double second) {
      lag("s1", first);
      lag("s2", second);
      assertThat(fixture.create("c", 2).outcome()).isEqualTo(Outcome.DONE);
      return readers();
    }

    @Test
    void theMasterServesWhileNoReplicaKeepsUp() {
      assertThat(readersWith(0, 0)).containsExactly("s1", "s2");
      assertThat(readersWith(HOURS, HOURS)).noneMatch(id -> id.startsWith("s"));
      assertThat(readersWith(0, HOURS)).containsExactly("s1");
      assertThat(readersWith(-1, HOURS)).noneMatch(id -> id.startsWith("s"));
      fixture.cloudWatch().deny();
      assertThat(readersWith(HOURS, HOURS)).noneMatch(id -> id.startsWith("s"));
    }

    @Test
    void withStaleReadsReadersAlwaysHaveAReplica() {
      allowStaleReads();
      assertThat(readersWith(0, HOURS)).containsExactly("s1");
      assertThat(readersWith(300, 600)).containsExactly("s1", "s2");
      assertThat(readersWith(HOURS, HOURS)).containsExactly("s1", "s2");
      assertThat(readersWith(-1, 0)).containsExactly("s2");
      assertThat(readersWith(HOURS, HOURS)).containsExactly("s2");
      assertThat(readersWith(0, 601)).containsExactly("s1");
    }

    @Test
    void withStaleReadsOneThatStillReplicatesServes() {
      allowStaleReads();
      assertThat(readersWith(-1, HOURS)).containsExactly("s2");
    }

    @Test
    void aReplicaWithoutAValueDoesNotEnter() {
      lag("s1", 0);

      Report report = fixture.create("c", 2);

      assertThat(readers()).containsExactly("s1");
      assertThat(report.notes()).anyMatch(note -> note.contains("the lag of s2 is not known"));
      assertThat(fixture.status(Map.of()).text()).contains("note: the lag of s2 is not known");
    }

    @Test
    void aCloudWatchThatCannotBeAskedChangesNothingButNewReplicasServe() {
      assertThat(readersWith(0, HOURS)).containsExactly("s1");
      fixture.cloudWatch().deny();

      assertThat(readersWith(HOURS, 0)).containsExactly("s1");
      Report grown = fixture.create("c", 3);

      assertThat(readers()).containsExactly("s1", "s3");
      assertThat(grown.notes()).anyMatch(note -> note.contains("the lag of s3 is not known"));
    }

    @Test
    void aNewReplicaIsWaitedForAndThenRelievesThoseThatLag() {
      allowStaleReads();
      assertThat(readersWith(HOURS, HOURS)).containsExactly("s1", "s2");
      lag("s3", HOURS);
      List<String> meanwhile = new ArrayList<>();
      catchUpLater("s3", meanwhile);

      Report report = fixture.create("c", 3);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(meanwhile).containsExactly("s1", "s2");
      assertThat(readers()).containsExactly("s3");
    }

    @Test
    void afterAChangeOfClassAReplicaReturnsOnceItHasCaughtUp() {
      assertThat(readersWith(0, 0)).containsExactly("s1", "s2");
      lag("s2", HOURS);
      List<String> meanwhile = new ArrayList<>();
      catchUpLater("s2", meanwhile);

      fixture.run(
          "modify-instance",
          Map.of("id", List.of("s2"), "instance-class", List.of("db.r6g.large")));

      assertThat(meanwhile).containsExactly("s1");
      assertThat(readers()).containsExactly("s1", "s2");
    }

    private void catchUpLater(String id, List<String> readersBefore) {
      fixture
          .time()
          .after(
              Duration.ofMinutes(40),
              () -> {
                readersBefore.addAll(readers());
                lag(id, 0);
              });
    }

    @Test
    void statusIsDegradedByLag() {
      lag("s1", 0);
      lag("s2", 600);
      assertThat(fixture.status(Map.of()).exitCode()).isZero();
      lag("s2", HOURS);

      Query.Answer answer = fixture.status(Map.of());

      assertThat(answer.exitCode()).isEqualTo(10);
      assertThat(answer.text()).contains("note: s2 is ", " behind (max-lag: 10");
    }
  }
}
