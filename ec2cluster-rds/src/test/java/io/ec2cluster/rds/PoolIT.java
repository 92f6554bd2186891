package io.ec2cluster.rds;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.rds.standin.RdsFault;
import io.ec2cluster.rds.standin.RdsStandIn.Call;
import io.ec2cluster.rds.standin.StandInInstance;
import io.ec2cluster.testing.standin.Route53Action;
import io.ec2cluster.testing.standin.Route53Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The reader pool over the strict stand-ins of RDS and Route 53. */
@Tag("ci")
class PoolIT {
  private static final String SMALL = "db.t3.micro";
  private static final String LARGE = "db.r6g.large";
  private static final String NAME = "replica.c.example.com";
  private static final Duration MEMORY = Duration.ofSeconds(90);
  private static final List<RdsFault> LOSSES =
      List.of(RdsFault.THROTTLE, RdsFault.LOST_ANSWER, RdsFault.SERVER_ERROR);
  private static final StandInInstance MASTER = StandInInstance.standalone("m1", SMALL);

  @Test
  void newReplicasJoinAsSoonAsEachIsAvailable() {
    try (RdsFixture fixture = new RdsFixture(cluster(2))) {
      fixture.account().put(MASTER).put(StandInInstance.replica("s2", "m1", SMALL).in("creating"));
      fixture
          .time()
          .after(
              Duration.ofMinutes(2),
              () -> fixture.account().put(StandInInstance.replica("s2", "m1", SMALL)));
      List<String> early = new ArrayList<>();
      fixture.time().after(Duration.ofMinutes(4), () -> early.addAll(fixture.pool(NAME)));

      Report report = fixture.create("c");

      assertThat(report.message()).startsWith("done");
      assertThat(early).containsExactly("s2");
      assertThat(fixture.records(NAME)).containsExactly(member("s1", 60, 10), member("s2", 60, 10));
      assertThat(fixture.create("c").message()).startsWith("already so");
    }
  }

  @Test
  void aReplicaWhoseReplicationHasEndedGetsNoReaders() {
    for (String status : List.of("terminated", "error", "stopped")) {
      try (RdsFixture fixture = pooled(cluster(3), 3)) {
        fixture.account().put(StandInInstance.replica("s2", "m1", SMALL).replication(status));

        assertThat(fixture.create("c").outcome()).isEqualTo(Outcome.DONE);

        assertThat(fixture.pool(NAME)).as(status).containsExactly("s1", "s3");
        assertThat(fixture.create("c").message()).startsWith("already so");
      }
    }
  }

  @Test
  void replicaLeavesThePoolAndIsForgottenBeforeItIsDeleted() {
    try (RdsFixture fixture = pooled(cluster(3), 3)) {
      List<List<String>> pools = new ArrayList<>();
      fixture.time().after(Duration.ofSeconds(80), () -> pools.add(fixture.pool(NAME)));

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(pools).containsExactly(List.of("s1"));
      List<Call> deletions = fixture.rds().calls("DeleteDBInstance");
      assertThat(deletions).hasSize(2);
      assertThat(fixture.rds().calls("AddTagsToResource")).isEmpty();
      assertThat(deletions.get(0).at()).isBetween(MEMORY, MEMORY.plusSeconds(30));
      assertThat(deletions.get(1).at()).isLessThan(MEMORY.plusSeconds(60));
      assertThat(fixture.pool(NAME)).containsExactly("s1");
    }
  }

  @Test
  void longerTtlOfTheRecordsIsWaitedFor() {
    try (RdsFixture fixture = fixture(cluster(2), 2)) {
      fixture.zone().put(member("s1", 300, 10));
      fixture.zone().put(member("s2", 300, 10));

      fixture.create("c", 1);

      assertThat(fixture.rds().calls("DeleteDBInstance").get(0).at())
          .isGreaterThanOrEqualTo(Duration.ofSeconds(330));
    }
  }

  @Test
  void replicaIsOutOfThePoolWhileItsClassChanges() {
    try (RdsFixture fixture =
        pooled(cluster(2).replace("{id: s2}", "{id: s2, instance-class: db.r6g.large}"), 2)) {
      List<List<String>> pools = new ArrayList<>();
      fixture.time().after(Duration.ofMinutes(4), () -> pools.add(fixture.pool(NAME)));

      Report report = fixture.create("c");

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(pools).containsExactly(List.of("s1"));
      assertThat(fixture.rds().calls("ModifyDBInstance").get(0).at())
          .isGreaterThanOrEqualTo(MEMORY);
      assertThat(fixture.pool(NAME)).containsExactly("s1", "s2");
    }
  }

  @Test
  void masterServesWhileTheOnlyMemberChangesItsClass() {
    try (RdsFixture fixture =
        pooled(cluster(1).replace("{id: s1}", "{id: s1, instance-class: db.r6g.large}"), 1)) {
      List<List<String>> pools = new ArrayList<>();
      fixture.time().after(Duration.ofMinutes(3), () -> pools.add(fixture.pool(NAME)));

      Report report = fixture.create("c");

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(report.notes()).anyMatch(note -> note.endsWith(NAME + " to the master m1"));
      assertThat(pools).containsExactly(List.of("m1:fallback"));
      assertThat(fixture.rds().calls("ModifyDBInstance").get(0).at())
          .isGreaterThanOrEqualTo(MEMORY);
      assertThat(fixture.pool(NAME)).containsExactly("s1");
    }
  }

  @Test
  void maintenanceWindowKeepsTheReaders() {
    try (RdsFixture fixture =
        pooled(cluster(2).replace("{id: s2}", "{id: s2, instance-class: db.r6g.large}"), 2)) {
      int before = fixture.route53().requests(Route53Action.CHANGE_RECORD_SETS);

      fixture.run(
          "create-cluster", Map.of("cluster", List.of("c"), "when", List.of("maintenance-window")));

      assertThat(fixture.route53().requests(Route53Action.CHANGE_RECORD_SETS)).isEqualTo(before);
    }
  }

  @Test
  void modifyInstanceLeadsReadersAwayToo() {
    try (RdsFixture fixture = pooled(cluster(2), 2)) {
      List<List<String>> pools = new ArrayList<>();
      fixture.time().after(Duration.ofMinutes(4), () -> pools.add(fixture.pool(NAME)));

      Report report = modify(fixture);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(pools).containsExactly(List.of("s1"));
      assertThat(fixture.pool(NAME)).containsExactly("s1", "s2");
    }
  }

  @Test
  void secondModifyInstanceBringsBackWhatAnInterruptedOneLeftOut() {
    try (RdsFixture fixture = fixture(cluster(2), 2)) {
      fixture.zone().put(member("s1", 60, 10));
      fixture
          .account()
          .put(StandInInstance.replica("s2", "m1", LARGE).withTag("ec2cluster:class", LARGE));

      modify(fixture);

      assertThat(fixture.pool(NAME)).containsExactly("s1", "s2");
    }
  }

  @Test
  void modifyInstanceGivesNoReadersToAReplicaThatAnotherCommandDrains() {
    try (RdsFixture fixture = pooled(cluster(3), 2)) {
      fixture.account().put(StandInInstance.replica("s3", "m1", SMALL));

      assertThat(modify(fixture).outcome()).isEqualTo(Outcome.DONE);

      assertThat(fixture.pool(NAME)).containsExactly("s1", "s2");
    }
  }

  @Test
  void classThatIsAskedForMeanwhileIsLeftToTheOtherCommand() {
    try (RdsFixture fixture = pooled(cluster(3), 2)) {
      fixture
          .cloudWatch()
          .always("ReplicaLag", "s1", 0)
          .always("ReplicaLag", "s2", -1)
          .always("ReplicaLag", "s3", 0);
      fixture
          .time()
          .after(
              Duration.ofMinutes(1),
              () -> {
                for (String id : List.of("m1", "s2")) {
                  fixture
                      .account()
                      .put(
                          fixture
                              .account()
                              .find(id)
                              .orElseThrow()
                              .withTag("ec2cluster:class", LARGE));
                }
                fixture.cloudWatch().always("ReplicaLag", "s2", 0);
              });

      assertThat(fixture.create("c").outcome()).isEqualTo(Outcome.DONE);

      assertThat(fixture.rds().calls("ModifyDBInstance")).isEmpty();
      assertThat(fixture.pool(NAME)).containsExactly("s1", "s3");
    }
  }

  @Test
  void readersAreBackOnTheReplicasAfterTheMasterHasChangedItsClass() {
    try (RdsFixture fixture = pooled(cluster(1), 1)) {
      fixture.account().put(MASTER.withTag("ec2cluster:class", LARGE));
      fixture.cloudWatch().always("ReplicaLag", "s1", 0);
      fixture
          .time()
          .after(Duration.ofMinutes(2), () -> fixture.cloudWatch().set("ReplicaLag", "s1", -1));
      fixture
          .time()
          .after(Duration.ofMinutes(7), () -> fixture.cloudWatch().set("ReplicaLag", "s1", 0));

      assertThat(fixture.create("c").outcome()).isEqualTo(Outcome.DONE);

      assertThat(fixture.pool(NAME)).containsExactly("s1");
    }
  }

  private static Report modify(RdsFixture fixture) {
    return fixture.run(
        "modify-instance", Map.of("id", List.of("s2"), "instance-class", List.of(LARGE)));
  }

  @Test
  void secondRunRepairsWhatACrashLeft() {
    try (RdsFixture fixture = fixture(cluster(4), 2)) {
      fixture.account().put(StandInInstance.replica("s4", "m1", SMALL).in("deleting"));
      fixture.zone().put(member("s2", 60, 10));
      fixture.zone().put(member("s3", 60, 10));
      fixture.zone().put(member("s4", 60, 10));
      fixture.zone().put(member("theirs", 60, 10));
      fixture.time().after(Duration.ofMinutes(3), () -> fixture.account().remove("s4"));

      Report report = fixture.create("c", 2);

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.pool(NAME)).containsExactly("s1", "s2", "theirs");
      assertThat(report.notes()).anyMatch(note -> note.contains("'theirs'"));
      assertThat(fixture.account().deleted()).isEmpty();
    }
  }

  @Test
  void memberThatADescriptionLeavesOutByMistakeStays() {
    try (RdsFixture fixture = fixture(cluster(2), 1)) {
      fixture.zone().put(member("s1", 60, 10));
      fixture.zone().put(member("s2", 60, 10));
      fixture
          .account()
          .put(StandInInstance.replica("s2", "m1", SMALL))
          .put(StandInInstance.standalone("other", SMALL))
          .put(StandInInstance.standalone("another", SMALL));
      fixture.rds().next(List.of(RdsFault.STALE, RdsFault.STALE));

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.rds().calls()).hasSize(3);
      assertThat(fixture.pool(NAME)).containsExactly("s1", "s2");
    }
  }

  @Test
  void deadMemberStaysWhileNobodyElseIsAvailable() {
    try (RdsFixture fixture = fixture(cluster(1), 0)) {
      fixture.account().put(MASTER.in("rebooting"));
      fixture.account().put(StandInInstance.replica("s1", "m1", SMALL).in("storage-full"));
      fixture.zone().put(member("s1", 60, 10));

      Report report = fixture.create("c");

      assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
      assertThat(fixture.pool(NAME)).containsExactly("s1");
    }
  }

  @Test
  void lastReplicasLeaveWhereNoneAreWanted() {
    try (RdsFixture fixture = pooled(cluster(2).replace("pool:", "keep-at-least: 0, pool:"), 2)) {
      fixture.create("c", 0);

      assertThat(fixture.records(NAME))
          .containsExactly(member("m1", 60, 10).weighted("m1:fallback", 10));
      assertThat(fixture.account().instances()).containsOnlyKeys("m1");
    }
  }

  @Test
  void removalWaitsUntilAnotherReplicaIsInThePool() {
    try (RdsFixture fixture = fixture(cluster(2).replace("pool:", "keep-at-least: 0, pool:"), 2)) {
      fixture.zone().put(member("s2", 60, 10));
      fixture.account().put(StandInInstance.replica("s1", "m1", SMALL).in("rebooting"));
      fixture
          .time()
          .after(
              Duration.ofMinutes(3),
              () -> fixture.account().put(StandInInstance.replica("s1", "m1", SMALL)));
      List<List<String>> pools = new ArrayList<>();
      fixture.time().after(Duration.ofMinutes(2), () -> pools.add(fixture.pool(NAME)));

      Report report = fixture.create("c", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(pools).containsExactly(List.of("s2"));
      assertThat(fixture.pool(NAME)).containsExactly("s1");
    }
  }

  @Test
  void nameOfSomethingElseIsRefusedBeforeAnythingStarts() {
    try (RdsFixture fixture = fixture(cluster(2), 1)) {
      RecordSet theirs =
          RecordSet.of(
              DnsName.of(NAME), RecordType.CNAME, Duration.ofSeconds(60), "www.example.com.");
      fixture.zone().put(theirs);

      Report report = fixture.create("c");

      assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(report.message()).contains(NAME).contains("pool: name");
      assertThat(fixture.records(NAME)).containsExactly(theirs);
      assertThat(fixture.rds().calls()).allMatch(call -> call.action().startsWith("Describe"));
    }
  }

  @Test
  void changesWhoseAnswersAreLostAreReadBack() {
    for (Route53Fault fault :
        List.of(
            Route53Fault.ANSWER_LOST_AFTER_COMMIT,
            Route53Fault.LOST_BEFORE_COMMIT,
            Route53Fault.INTERNAL_FAILURE_AFTER_COMMIT,
            Route53Fault.PRIOR_REQUEST_NOT_COMPLETE)) {
      try (RdsFixture fixture = pooled(cluster(3), 2)) {
        fixture.route53().faults().next(Route53Action.CHANGE_RECORD_SETS, fault, fault);
        fixture.route53().faults().next(Route53Action.LIST_RECORD_SETS, Route53Fault.THROTTLING);

        assertThat(fixture.create("c", 3).message()).as("%s", fault).startsWith("done");
        assertThat(fixture.pool(NAME)).containsExactly("s1", "s2", "s3");
        fixture.route53().faults().next(Route53Action.CHANGE_RECORD_SETS, fault, fault);
        assertThat(fixture.create("c", 1).message()).as("%s", fault).startsWith("done");
        assertThat(fixture.records(NAME)).containsExactly(member("s1", 60, 10));
      }
    }
  }

  @Test
  void zoneThatCannotBeReadEndsTheOperationBeforeAnythingStarts() {
    try (RdsFixture fixture = fixture(cluster(2), 1)) {
      fixture.route53().faults().deny(Route53Action.LIST_RECORD_SETS);

      Report report = fixture.create("c");

      assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
      assertThat(report.message()).contains("route53:ListResourceRecordSets");
      assertThat(fixture.rds().calls()).allMatch(call -> call.action().startsWith("Describe"));
    }
  }

  @Test
  void poolNeedsAHostedZoneThatHoldsItsName() {
    try (RdsFixture fixture = fixture(cluster(1), 1);
        RdsNode without = node(fixture, "");
        RdsNode elsewhere = node(fixture, "dns: {zone: example.com}\n", "replica.example.net")) {
      Map<String, List<String>> options = Map.of("cluster", List.of("c"));

      Report none = without.run("create-cluster", options);
      Report other = elsewhere.run("create-cluster", options);

      assertThat(none.outcome()).isEqualTo(Outcome.BAD_USAGE);
      assertThat(none.message())
          .contains("cluster 'c': pool: found a pool, and no hosted zone for it")
          .contains("dns.zone-id or dns.zone");
      assertThat(other.outcome()).isEqualTo(Outcome.BAD_USAGE);
      assertThat(other.message()).contains("pool.name: found 'replica.example.net'");
      assertThat(fixture.rds().calls()).isEmpty();
    }
  }

  private static RdsNode node(RdsFixture fixture, String dns) {
    return node(fixture, dns, NAME);
  }

  private static RdsNode node(RdsFixture fixture, String dns, String name) {
    return new RdsNode(
        cluster(1).replace(NAME, name), dns, fixture.environment(), fixture.time(), 1);
  }

  @Test
  void dryRunShowsEveryStepAndChangesNothing() {
    try (RdsFixture fixture = pooled(cluster(3), 2)) {
      int before = fixture.route53().requests(Route53Action.CHANGE_RECORD_SETS);

      Report report =
          fixture.plan(
              "create-cluster", Map.of("cluster", List.of("c"), "max-replicas", List.of("1")));

      assertThat(report.steps().stream().map(Report.StepReport::name))
          .containsExactly("remove s2", "look again");
      assertThat(report.steps().get(0).description()).contains("readers are led away first");
      assertThat(fixture.route53().requests(Route53Action.CHANGE_RECORD_SETS)).isEqualTo(before);
    }
  }

  /** What is asked for, interrupted anywhere and asked for again. */
  @Test
  void readersAlwaysFindAReplicaWhileOneIsAvailable() {
    for (int seed = 0; seed < 12; seed++) {
      Random random = new Random(seed);
      int existing = 1 + random.nextInt(4);
      int wanted = 1 + random.nextInt(4);
      String section =
          random.nextBoolean()
              ? cluster(4)
              : cluster(4)
                  .replace("{id: s1}", "{id: s1, instance-class: db.r6g.large}")
                  .replace("{id: s3}", "{id: s3, instance-class: db.r6g.large}");
      try (RdsFixture fixture = pooled(section, existing)) {
        fixture
            .route53()
            .faults()
            .random(
                new Random(seed),
                15,
                Route53Fault.THROTTLING,
                Route53Fault.LOST_BEFORE_COMMIT,
                Route53Fault.ANSWER_LOST_AFTER_COMMIT,
                Route53Fault.INTERNAL_FAILURE_AFTER_COMMIT);
        fixture.rds().next(random.ints(30, 0, LOSSES.size()).mapToObj(LOSSES::get).toList());
        PoolMonitor readers = new PoolMonitor(fixture, NAME, wanted).begin();
        Thread operator = Thread.currentThread();
        for (int crash = 0; crash < 3; crash++) {
          fixture.time().after(Duration.ofSeconds(random.nextInt(900)), operator::interrupt);
        }
        Report report = fixture.create("c", wanted);
        for (int run = 0; run < 4; run++) {
          Thread.interrupted();
          report = fixture.create("c", wanted);
        }

        assertThat(report.outcome()).as("seed %d: %s", seed, report).isEqualTo(Outcome.DONE);
        assertThat(readers.unreadable()).as("seed %d", seed).isEmpty();
        assertThat(fixture.pool(NAME))
            .containsExactlyElementsOf(
                IntStream.rangeClosed(1, wanted).mapToObj(i -> "s" + i).toList());
      }
    }
  }

  private static RdsFixture fixture(String section, int replicas) {
    RdsFixture fixture = new RdsFixture(section);
    fixture.account().put(MASTER);
    IntStream.rangeClosed(1, replicas)
        .forEach(i -> fixture.account().put(StandInInstance.replica("s" + i, "m1", SMALL)));
    return fixture;
  }

  /** The same with all of them in the pool. */
  private static RdsFixture pooled(String section, int replicas) {
    RdsFixture fixture = fixture(section, replicas);
    IntStream.rangeClosed(1, replicas).forEach(i -> fixture.zone().put(member("s" + i, 60, 10)));
    return fixture;
  }

  private static RecordSet member(String id, int ttl, int weight) {
    return RecordSet.of(
            DnsName.of(NAME),
            RecordType.CNAME,
            Duration.ofSeconds(ttl),
            id + ".abc.eu-west-1.rds.amazonaws.com.")
        .weighted(id, weight);
  }

  private static String cluster(int replicas) {
    String list =
        IntStream.rangeClosed(1, replicas)
            .mapToObj(i -> "{id: s%d}".formatted(i))
            .collect(Collectors.joining(", "));
    return "{wait: {deadline: 3h}, clusters: {c: {master: {instance-id: m1}, replicas: [%s], pool: {name: %s}}}}"
        .formatted(list, NAME);
  }
}
