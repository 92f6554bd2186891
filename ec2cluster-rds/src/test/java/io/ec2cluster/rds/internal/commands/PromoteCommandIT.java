package io.ec2cluster.rds.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.rds.RdsFixture;
import io.ec2cluster.rds.standin.RdsFault;
import io.ec2cluster.rds.standin.StandInInstance;
import io.ec2cluster.testing.standin.Route53Action;
import io.ec2cluster.testing.standin.Route53Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code promote} over the strict stand-ins. */
@Tag("ci")
class PromoteCommandIT {
  private static final String SMALL = "db.t3.micro";
  private static final String NAME = "replica.c.example.com";
  private static final String SECTION =
      "{clusters: {c: {master: {instance-id: m1}, replicas: [{id: s1}, {id: s2}], pool: {name: %s}}}}"
          .formatted(NAME);

  @Test
  void replicaIsPromotedOutOfThePoolAndItsSiblingsAreNamed() {
    try (RdsFixture fixture = fixture()) {
      List<List<String>> pools = new ArrayList<>();
      fixture.time().after(Duration.ofMinutes(1), () -> pools.add(fixture.pool(NAME)));

      Report report = promote(fixture, "S1");

      assertThat(report.message()).startsWith("done");
      StandInInstance promoted = fixture.account().find("s1").orElseThrow();
      assertThat(promoted.source()).isEmpty();
      assertThat(promoted.state()).isEqualTo("available");
      assertThat(pools).containsExactly(List.of("s2"));
      assertThat(fixture.pool(NAME)).containsExactly("s2");
      assertThat(report.notes())
          .anyMatch(note -> note.startsWith("s2 stay replicas of m1"))
          .anyMatch(note -> note.startsWith("take s1 out of the replicas of cluster 'c'"));
    }
  }

  @Test
  void withoutYesNothingIsChangedAndThePlanIsShownAllTheSame() {
    try (RdsFixture fixture = fixture()) {
      Report refused = fixture.run("promote", Map.of("id", List.of("s1")));
      Report plan = fixture.plan("promote", Map.of("id", List.of("s1")));

      assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(refused.message()).contains("--yes");
      assertThat(plan.outcome()).isEqualTo(Outcome.DONE);
      assertThat(plan.steps().stream().map(Report.StepReport::name))
          .containsExactly("confirm the promotion", "promote s1", "name what stays");
      assertThat(fixture.rds().calls()).allMatch(call -> call.action().startsWith("Describe"));
      assertThat(fixture.pool(NAME)).containsExactly("s1", "s2");
    }
  }

  @Test
  void promotedOneIsLeftAsItIs() {
    try (RdsFixture fixture = fixture()) {
      promote(fixture, "s1");

      Report again = fixture.run("promote", Map.of("id", List.of("s1")));

      assertThat(again.outcome()).isEqualTo(Outcome.DONE);
      assertThat(again.message()).startsWith("already so");
      assertThat(again.notes()).anyMatch(note -> note.contains("has been promoted already"));
      assertThat(fixture.rds().calls("PromoteReadReplica")).hasSize(1);
    }
  }

  @Test
  void lostAnswersAreTolerated() {
    for (RdsFault fault :
        List.of(
            RdsFault.LOST_ANSWER,
            RdsFault.LOST_REQUEST,
            RdsFault.SERVER_ERROR,
            RdsFault.THROTTLE)) {
      try (RdsFixture fixture = fixture()) {
        fixture.rds().next("PromoteReadReplica", List.of(fault, fault));
        fixture
            .route53()
            .faults()
            .next(Route53Action.CHANGE_RECORD_SETS, Route53Fault.ANSWER_LOST_AFTER_COMMIT);

        Report report = promote(fixture, "s1");

        assertThat(report.message()).as("%s", fault).startsWith("done");
        assertThat(fixture.account().find("s1").orElseThrow().source()).isEmpty();
        assertThat(fixture.pool(NAME)).containsExactly("s2");
      }
    }
  }

  @Test
  void runThatWasCutShortIsFinishedByTheNext() {
    for (int seconds : List.of(1, 30, 200, 355, 365)) {
      try (RdsFixture fixture = fixture()) {
        Thread operator = Thread.currentThread();
        fixture.time().after(Duration.ofSeconds(seconds), operator::interrupt);

        promote(fixture, "s1");
        Thread.interrupted();
        Report report = promote(fixture, "s1");

        assertThat(report.outcome()).as("%d: %s", seconds, report).isEqualTo(Outcome.DONE);
        assertThat(fixture.account().find("s1").orElseThrow().source()).isEmpty();
        assertThat(fixture.pool(NAME)).containsExactly("s2");
        assertThat(fixture.rds().calls("PromoteReadReplica")).hasSizeLessThanOrEqualTo(30);
      }
    }
  }

  @Test
  void onlyReplicaLeavesThePoolOnceItIsPromotedAndThatIsReported() {
    try (RdsFixture fixture = fixture()) {
      fixture.account().remove("s2");
      List<List<String>> pools = new ArrayList<>();
      fixture.time().after(Duration.ofMinutes(1), () -> pools.add(fixture.pool(NAME)));

      Report report = promote(fixture, "s1");

      assertThat(report.message()).startsWith("done");
      assertThat(pools).containsExactly(List.of("m1:fallback"));
      assertThat(fixture.pool(NAME)).doesNotContain("s1");
      assertThat(report.notes()).anyMatch(note -> note.endsWith(NAME + " to the master m1"));
    }
  }

  @Test
  void deadMasterIsNotAnObstacle() {
    try (RdsFixture fixture = fixture()) {
      fixture.account().remove("m1");

      Report report = promote(fixture, "s1");

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.pool(NAME)).containsExactly("s2");
    }
  }

  @Test
  void promotedOneLeavesThePoolEvenIfNobodyElseCanServe() {
    try (RdsFixture fixture = fixture()) {
      fixture.account().put(StandInInstance.standalone("m1", SMALL).in("stopped"));
      fixture.account().put(StandInInstance.replica("s2", "m1", SMALL).in("stopped"));

      assertThat(promote(fixture, "s1").outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.pool(NAME)).doesNotContain("s1");
    }
  }

  @Test
  void foreignInstanceIsRefused() {
    try (RdsFixture fixture = fixture()) {
      fixture
          .account()
          .put(StandInInstance.replica("theirs", "m1", SMALL))
          .put(StandInInstance.replica("s2", "another", SMALL))
          .put(StandInInstance.replica("left", "m1", SMALL).withTag("ec2cluster:cluster", "c"));

      assertThat(promote(fixture, "theirs").outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(promote(fixture, "s2").outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(promote(fixture, "m1").outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(promote(fixture, "nobody").outcome()).isEqualTo(Outcome.BAD_USAGE);
      assertThat(fixture.rds().calls("PromoteReadReplica")).isEmpty();
      assertThat(promote(fixture, "left").outcome()).isEqualTo(Outcome.DONE);
    }
  }

  @Test
  void replicaInTroubleIsReportedWithItsEvents() {
    try (RdsFixture fixture = fixture()) {
      fixture.account().put(StandInInstance.replica("s1", "m1", SMALL).in("storage-full"));

      Report report = promote(fixture, "s1");

      assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
      assertThat(report.message()).contains("The storage of s1 is damaged");
    }
  }

  private static Report promote(RdsFixture fixture, String id) {
    return fixture.run("promote", Map.of("id", List.of(id), "yes", List.of()));
  }

  private static RdsFixture fixture() {
    RdsFixture fixture = new RdsFixture(SECTION);
    fixture.account().put(StandInInstance.standalone("m1", SMALL));
    for (String id : List.of("s1", "s2")) {
      fixture.account().put(StandInInstance.replica(id, "m1", SMALL));
      fixture
          .zone()
          .put(
              RecordSet.of(
                      DnsName.of(NAME),
                      RecordType.CNAME,
                      Duration.ofSeconds(60),
                      id + ".abc.eu-west-1.rds.amazonaws.com.")
                  .weighted(id, 10));
    }
    return fixture;
  }
}
