package io.ec2cluster.rds.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.rds.RdsFixture;
import io.ec2cluster.rds.standin.RdsFault;
import io.ec2cluster.rds.standin.RdsStandIn.Call;
import io.ec2cluster.rds.standin.StandInInstance;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Draining over the strict stand-ins of RDS, CloudWatch and Route 53. */
@Tag("ci")
class ConnectionDrainIT {
  private static final String SMALL = "db.t3.micro";
  private static final String NAME = "replica.c.example.com";
  private static final String CONNECTIONS = "DatabaseConnections";
  private static final StandInInstance MASTER = StandInInstance.standalone("m1", SMALL);

  @Test
  void replicaIsDeletedOnceCloudWatchCountsNobody() {
    try (RdsFixture fixture = fixture("drain: {}")) {
      fixture.cloudWatch().always(CONNECTIONS, "s2", 3);
      fixture
          .time()
          .after(Duration.ofMinutes(4), () -> fixture.cloudWatch().set(CONNECTIONS, "s2", 0));

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      Call deletion = fixture.rds().calls("DeleteDBInstance").get(0);
      assertThat(deletion.at()).isBetween(Duration.ofMinutes(5), Duration.ofMinutes(7));
      assertThat(fixture.node().progress())
          .anyMatch(line -> line.startsWith("remove s2: s2: draining, and has 3 connections"));
      assertThat(report.notes())
          .anyMatch(note -> note.equals("delete s2: nobody is connected to it"));
    }
  }

  @Test
  void numberOfTheTimeBeforeTheWaitProvesNothing() {
    try (RdsFixture fixture = fixture("drain: {}, pool: {name: %s}".formatted(NAME))) {
      fixture.cloudWatch().always(CONNECTIONS, "s2", 0);

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      // Forgotten after 90 s, then the first whole minute, which is known 90 s later.
      assertThat(fixture.rds().calls("DeleteDBInstance").get(0).at())
          .isGreaterThanOrEqualTo(Duration.ofSeconds(210));
      assertThat(fixture.node().progress())
          .anyMatch(line -> line.contains("before this wait began"));
    }
  }

  @Test
  void deadlineEndsTheWaitWithNothingDeletedAndAnotherRunGoesOn() {
    try (RdsFixture fixture = fixture("drain: {deadline: 5m}, pool: {name: %s}".formatted(NAME))) {
      fixture.cloudWatch().always(CONNECTIONS, "s2", 7);

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(report.message()).contains("after drain.deadline").contains("7 connections");
      assertThat(fixture.account().deleted()).isEmpty();
      assertThat(fixture.pool(NAME)).containsExactly("s1");
      assertThat(fixture.time().elapsed()).isLessThan(Duration.ofMinutes(8));
      fixture.cloudWatch().set(CONNECTIONS, "s2", 0);
      assertThat(fixture.create("c", 1).outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1");
    }
  }

  @Test
  void forceDeletesAtTheDeadline() {
    try (RdsFixture fixture = fixture("drain: {deadline: 5m, force: true}")) {
      fixture.cloudWatch().always(CONNECTIONS, "s2", 7);

      assertThat(fixture.create("c", 1).outcome()).isEqualTo(Outcome.DONE);

      assertThat(fixture.rds().calls("DeleteDBInstance").get(0).at())
          .isGreaterThanOrEqualTo(Duration.ofMinutes(5));
    }
  }

  @Test
  void missingNumbersAreNoZero() {
    try (RdsFixture fixture = fixture("drain: {deadline: 5m}")) {
      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(report.message()).contains("an unknown number of connections");
      assertThat(fixture.account().deleted()).isEmpty();
    }
  }

  @Test
  void missingPermissionIsNamedAndNothingIsDeleted() {
    try (RdsFixture fixture = fixture("drain: {}")) {
      fixture.cloudWatch().deny();

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
      assertThat(report.message()).contains("cloudwatch:GetMetricData");
      assertThat(fixture.account().deleted()).isEmpty();
    }
  }

  @Test
  void callsThatFailForAWhileAreRepeated() {
    try (RdsFixture fixture = fixture("drain: {}, max-lag: 0s")) {
      fixture.cloudWatch().always(CONNECTIONS, "s2", 0);
      fixture
          .cloudWatch()
          .next(List.of(RdsFault.THROTTLE, RdsFault.SERVER_ERROR, RdsFault.LOST_ANSWER));

      assertThat(fixture.create("c", 1).outcome()).isEqualTo(Outcome.DONE);
    }
  }

  @Test
  void withoutDrainNobodyIsCounted() {
    try (RdsFixture fixture = fixture("keep-at-least: 0")) {
      fixture.create("c", 1);

      assertThat(fixture.cloudWatch().calls().toString()).doesNotContain(CONNECTIONS);
      assertThat(fixture.rds().calls("DeleteDBInstance").get(0).at()).isZero();
    }
  }

  @Test
  void replicaInTroubleIsNotWaitedFor() {
    try (RdsFixture fixture = fixture("drain: {}")) {
      fixture.account().put(StandInInstance.replica("s2", "m1", SMALL).in("incompatible-network"));

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(report.notes()).anyMatch(note -> note.contains("nobody is waited for"));
    }
  }

  @Test
  void dryRunSaysWhoCounts(@TempDir Path folder) throws IOException {
    String account = "drain: {connections: {user: monitor, password: 'file:%s'}}";
    Path secret = Files.writeString(folder.resolve("password"), TestSecrets.MARK);
    try (RdsFixture fixture = fixture(account.formatted(secret))) {
      fixture
          .account()
          .put(StandInInstance.replica("s2", "m1", SMALL).of("postgres").at("db", 5432));
      assertThat(drainStep(fixture))
          .contains("by SQL as 'monitor' at db:5432")
          .contains("10 min at most");
    }
    try (RdsFixture fixture = fixture(account.formatted(secret))) {
      assertThat(drainStep(fixture))
          .contains("by CloudWatch's DatabaseConnections")
          .contains("drain.connections is for PostgreSQL, this is mysql");
    }
  }

  @Test
  void serverThatSqlCannotReachIsAClearError(@TempDir Path folder) throws IOException {
    Path secret = Files.writeString(folder.resolve("password"), TestSecrets.MARK);
    int nobody = LoopbackPorts.free();
    try (RdsFixture fixture =
        fixture("drain: {connections: {user: monitor, password: 'file:%s'}}".formatted(secret))) {
      fixture
          .account()
          .put(StandInInstance.replica("s2", "m1", SMALL).of("postgres").at("127.0.0.1", nobody));

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
      assertThat(report.message())
          .contains("cannot count the connections of s2 as 'monitor' at 127.0.0.1:" + nobody)
          .contains("s2 was not deleted")
          .doesNotContain(TestSecrets.MARK);
      assertThat(fixture.account().deleted()).isEmpty();
      assertThat(fixture.cloudWatch().calls().toString()).doesNotContain(CONNECTIONS);
    }
  }

  private static String drainStep(RdsFixture fixture) {
    Report report =
        fixture.plan(
            "create-cluster", Map.of("cluster", List.of("c"), "max-replicas", List.of("1")));
    return report.steps().stream()
        .filter(step -> step.name().equals("remove s2"))
        .map(Report.StepReport::description)
        .findFirst()
        .orElse("");
  }

  private static RdsFixture fixture(String more) {
    RdsFixture fixture =
        new RdsFixture(
            "{clusters: {c: {master: {instance-id: m1}, replicas: [{id: s1}, {id: s2}], %s}}}"
                .formatted(more));
    fixture.account().put(MASTER);
    fixture
        .account()
        .put(StandInInstance.replica("s1", "m1", SMALL))
        .put(StandInInstance.replica("s2", "m1", SMALL));
    return fixture;
  }
}
