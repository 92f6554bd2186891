package io.ec2cluster.rds;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.rds.standin.StandInInstance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scaling leaves the readers of the pool and of HAProxy on sound servers. */
@Tag("ci")
class UnsoundReplicaIT {
  private static final String SMALL = "db.t3.micro";
  private static final StandInInstance FIRST = StandInInstance.replica("s1", "m1", SMALL);

  private final Path file;
  private final RdsFixture fixture;

  UnsoundReplicaIT(@TempDir Path folder) {
    file = folder.resolve("c.cfg");
    fixture =
        new RdsFixture(
            "{wait: {deadline: 1h, poll: 3m}, clusters: {c: {master: {instance-id: m1}, replicas: [{id: s1}, {id: s2}, {id: s3}], keep-at-least: 0, pool: {name: r.example.com}, haproxy: {file: %s, reload: ['true']}}}}"
                .formatted(file));
    fixture.account().put(StandInInstance.standalone("m1", SMALL));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "10800", "terminated", "storage-full"})
  void scaleInKeepsASoundReplicaUntilTheFirstHasRecovered(String fault) throws IOException {
    serve(3);
    switch (fault) {
      case "terminated" -> fixture.account().put(FIRST.replication(fault));
      case "storage-full" -> fixture.account().put(FIRST.in(fault));
      default -> lag("s1", Integer.parseInt(fault));
    }

    Report report = fixture.create("c", 1);

    assertThat(report.outcome().exitCode()).isEqualTo(fault.equals("storage-full") ? 5 : 0);
    assertThat(report.notes()).anyMatch(note -> note.startsWith("s2 is kept for the readers"));
    assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1", "s2");
    assertReaders("s2");
    serve(1);
    assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1");
    assertReaders("s1");
  }

  @Test
  void silenceOfCloudWatchDoesNotMakeAReplicaSound() throws IOException {
    serve(2);
    lag("s1", -1);
    fixture.create("c", 2);
    fixture.cloudWatch().deny();

    fixture.create("c", 1);

    assertReaders("s2");
  }

  @Test
  void readersReturnIfTheReplicaThatStaysBreaksMeanwhile() throws IOException {
    serve(2);
    fixture.time().after(Duration.ofSeconds(45), () -> lag("s1", -1));

    assertThat(fixture.create("c", 1).outcome()).isEqualTo(Outcome.NOT_REACHED);

    assertThat(fixture.account().deleted()).isEmpty();
    assertReaders("s2");
  }

  @Test
  void brokenReplicaDoesNotStopAScaleOut() throws IOException {
    serve(1);
    fixture.account().put(FIRST.in("storage-full"));

    assertThat(fixture.create("c", 1).outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
    assertReaders();
    assertThat(fixture.create("c", 3).message()).contains("s1 is in the state 'storage-full'");
    assertReaders("s2", "s3");
  }

  @Test
  void masterServesUntilAReplicaHasCaughtUp() throws IOException {
    serve(1);

    serve(0);
    assertReaders();
    assertThat(fixture.create("c", 0).message()).startsWith("already so");
    assertThat(fixture.status(Map.of()).text()).doesNotContain("left alone");
    fixture.account().put(FIRST);
    lag("s1", 10_800);
    fixture.create("c", 1);
    assertReaders();
    serve(1);
    assertReaders("s1");
  }

  private void serve(int replicas) {
    List<String> ids = List.of("s1", "s2", "s3");
    ids.forEach(id -> lag(id, 0));
    ids.subList(0, replicas)
        .forEach(id -> fixture.account().put(StandInInstance.replica(id, "m1", SMALL)));
    fixture.create("c", replicas).orThrow();
  }

  private void lag(String id, int seconds) {
    fixture.cloudWatch().always("ReplicaLag", id, seconds);
  }

  private void assertReaders(String... replicas) throws IOException {
    fixture.assertReaders(file, replicas);
  }
}
