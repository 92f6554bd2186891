package io.ec2cluster.rds.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.rds.RdsFixture;
import io.ec2cluster.rds.standin.Durations;
import io.ec2cluster.rds.standin.RdsFault;
import io.ec2cluster.rds.standin.RdsStandIn.Call;
import io.ec2cluster.rds.standin.StandInInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code create-cluster} over the strict stand-in with the real SDK. */
@Tag("ci")
class CreateClusterCommandIT {
  private static final String SMALL = "db.t3.micro";
  private static final String LARGE = "db.r6g.large";
  private static final StandInInstance MASTER = StandInInstance.standalone("m1", SMALL);

  /** A new instance serves while its first backup is made. */
  private static final List<String> READY = List.of("available", "backing-up");

  @Test
  void missingReplicasAreCreatedTogetherAndOwned() {
    try (RdsFixture fixture = new RdsFixture(cluster(3, ""))) {
      fixture.account().put(MASTER);

      Report report = fixture.create("cluster1");

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1", "s2", "s3");
      assertThat(fixture.account().instances().values())
          .allMatch(instance -> READY.contains(instance.state()));
      assertThat(fixture.account().find("s3").orElseThrow().tags())
          .containsEntry("ec2cluster:cluster", "cluster1");
      assertThat(fixture.time().elapsed()).isLessThan(Duration.ofMinutes(13));
    }
  }

  @Test
  void aReplicaThatIsBackingUpKeepsNobodyWaiting() {
    for (String state :
        List.of(
            "backing-up",
            "configuring-associated-roles",
            "configuring-enhanced-monitoring",
            "configuring-iam-database-auth",
            "configuring-log-exports",
            "resetting-master-credentials",
            "storage-initialization")) {
      try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
        fixture.account().put(MASTER).put(StandInInstance.replica("s1", "m1", SMALL).in(state));

        Report report = fixture.create("cluster1");

        assertThat(report.outcome()).as(state).isEqualTo(Outcome.DONE);
        assertThat(fixture.account().find("s2").orElseThrow().state()).isIn(READY);
      }
    }
  }

  @Test
  void replicasAreInTheMastersSecurityGroupsOrTheirOwn() {
    String replicas = "[{id: s1}, {id: s2, security-groups: [sg-2], parameter-group: readers}]";
    try (RdsFixture fixture =
        new RdsFixture(
            "{clusters: {cluster1: {master: {instance-id: m1}, replicas: %s}}}"
                .formatted(replicas))) {
      fixture.account().put(MASTER.inGroup("sg-1"));

      fixture.create("cluster1");

      assertThat(fixture.account().find("s1").orElseThrow().securityGroups())
          .containsExactly("sg-1");
      assertThat(fixture.account().find("s2").orElseThrow().securityGroups())
          .containsExactly("sg-2");
      assertThat(fixture.account().find("s2").orElseThrow().asked())
          .containsEntry("DBParameterGroupName", "readers");
    }
  }

  @Test
  void secondRunHasNothingToDo() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      fixture.account().put(MASTER);
      fixture.create("cluster1");

      Report again = fixture.create("cluster1");

      assertThat(again.message()).startsWith("already so");
      assertThat(fixture.rds().calls("CreateDBInstanceReadReplica")).hasSize(2);
    }
  }

  @ParameterizedTest
  @CsvSource({"equal, 12, 12", "one slow, 8, 25", "all different, 5, 20"})
  void fifteenReplicasTakeTheTimeOfTheSlowest(String kind, int least, int most) {
    Map<String, Duration> durations = new HashMap<>();
    IntStream.rangeClosed(1, 15)
        .forEach(i ->
            durations.put(
                "s" + i,
                Duration.ofMinutes(
                    kind.equals("one slow")
                        ? (i == 8 ? most : least)
                        : least + (i * 7L) % (most - least + 1))));
    Duration slowest = Collections.max(durations.values());
    Duration serial = durations.values().stream().reduce(Duration.ZERO, Duration::plus);
    try (RdsFixture fixture =
        new RdsFixture(cluster(15, ""), Durations.usual().withCreations(durations), 7)) {
      fixture.account().put(MASTER);

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.time().elapsed())
          .isLessThanOrEqualTo(slowest.multipliedBy(12).dividedBy(10))
          .isLessThan(serial.dividedBy(5));
    }
  }

  @Test
  void callsOfAPollDependOnNeitherReplicasNorTheAccount() {
    try (RdsFixture fixture = new RdsFixture(cluster(15, ""))) {
      fixture.account().put(MASTER);
      IntStream.range(0, 200)
          .forEach(i -> fixture.account().put(StandInInstance.standalone("x" + i, SMALL)));

      fixture.create("cluster1");

      List<Call> pollCalls = fixture.rds().calls("DescribeDBInstances");
      assertThat(pollCalls).allMatch(Call::isNarrow);
      long polls = fixture.time().pauses().size();
      assertThat(pollCalls.size()).isLessThanOrEqualTo(Math.toIntExact(polls) + 3);
    }
  }

  @Test
  void filterThatIsAnsweredWithNotFoundIsFollowedByRequestsForEachId() {
    try (RdsFixture fixture = new RdsFixture(cluster(3, ""))) {
      putReplicas(fixture, 1);
      fixture.account().strictFilters().put(StandInInstance.standalone("other", SMALL));

      Report report = fixture.create("cluster1");
      Report fewer = fixture.create("cluster1", 1);

      assertThat(report.message()).startsWith("done");
      assertThat(fewer.message()).startsWith("done");
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1", "other");
      assertThat(fixture.rds().calls("DescribeDBInstances")).allMatch(Call::isNarrow);
    }
  }

  @Test
  void masterThatIsMissingIsFoundOutWhereFiltersAreStrict() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      fixture.account().strictFilters().snapshot("snap");

      assertThat(fixture.create("cluster1").outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(
              fixture
                  .run(
                      "create-cluster",
                      Map.of("cluster", List.of("cluster1"), "restore", List.of()))
                  .message())
          .startsWith("done");
    }
  }

  @Test
  void replicaThatSomebodyElseRemovesIsNotWaitedForToTheEnd() {
    try (RdsFixture fixture = new RdsFixture(cluster(3, ""))) {
      putReplicas(fixture, 2);
      fixture.time().after(Duration.ofMinutes(1), () -> fixture.account().remove("s2"));

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(report.message())
          .contains("s2 is not there in 6 polls in a row")
          .contains("somebody else changes the fleet");
      assertThat(fixture.time().elapsed()).isLessThan(Duration.ofMinutes(5));
    }
  }

  @Test
  void masterThatSomebodyDeletesMeanwhileIsNotRestored() {
    try (RdsFixture fixture =
        new RdsFixture(
            cluster(1, "keep-at-least: 0")
                .replace("snapshot: snap", "snapshot: snap, restore: if-missing"))) {
      putReplicas(fixture, 1);
      fixture.account().snapshot("snap");
      fixture
          .time()
          .after(
              Duration.ofMinutes(1), () -> List.of("s1", "m1").forEach(fixture.account()::remove));

      assertThat(fixture.create("cluster1", 0).outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(fixture.account().instances()).isEmpty();
    }
  }

  @Test
  void replicaThatSomebodyElseCreatesAgainIsNotWaitedForToTheEnd() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      putReplicas(fixture, 2);
      fixture
          .time()
          .after(
              Duration.ofMinutes(1),
              () -> fixture.account().put(StandInInstance.replica("s2", "m1", SMALL)));

      Report report = fixture.create("cluster1", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(report.message()).contains("s2, which is above what is asked for here");
    }
  }

  @Test
  void nothingIsDeletedOnceSomebodyElseHasAskedForMore() {
    try (RdsFixture fixture = new RdsFixture(cluster(4, ""))) {
      putReplicas(fixture, 3);
      fixture.account().put(StandInInstance.replica("s1", "m1", SMALL).in("rebooting"));
      fixture
          .time()
          .after(
              Duration.ofMinutes(1),
              () -> fixture.account().put(StandInInstance.replica("s4", "m1", SMALL)));
      fixture
          .time()
          .after(
              Duration.ofMinutes(2),
              () -> fixture.account().put(StandInInstance.replica("s1", "m1", SMALL)));

      Report report = fixture.create("cluster1", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(report.message()).contains("s4, which is above what is asked for here");
      assertThat(fixture.account().deleted()).isEmpty();
    }
  }

  @Test
  void lastSurplusGoesFirstAndTheFloorStays() {
    try (RdsFixture fixture = new RdsFixture(cluster(3, ""))) {
      putReplicas(fixture, 3);

      Report report = fixture.create("cluster1", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().deleted()).containsExactly("s3", "s2");
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1");
      assertThat(fixture.create("cluster1", 0).outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(fixture.create("cluster1", 99).outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1", "s2", "s3");
    }
  }

  @Test
  void noneAreLeftWhereThatIsAllowed() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, "keep-at-least: 0"))) {
      putReplicas(fixture, 2);

      fixture.create("cluster1", 0);

      assertThat(fixture.account().instances()).containsOnlyKeys("m1");
    }
  }

  @Test
  void foreignReplicasAreLeftAloneAndLeftOversGoWithPrune() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      putReplicas(fixture, 1);
      fixture.account().put(StandInInstance.replica("theirs", "m1", SMALL));
      fixture
          .account()
          .put(
              StandInInstance.replica("old", "m1", SMALL)
                  .withTag("ec2cluster:cluster", "cluster1"));

      Report report = fixture.create("cluster1");
      assertThat(report.notes()).anyMatch(note -> note.contains("--prune removes it"));
      Report pruned =
          fixture.run("create-cluster", Map.of("cluster", List.of("cluster1"), "prune", List.of()));

      assertThat(pruned.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().deleted()).containsExactly("old");
    }
  }

  @Test
  void promotedReplicaIsNeverDeleted() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      putReplicas(fixture, 1);
      fixture
          .account()
          .put(StandInInstance.standalone("s2", SMALL).withTag("ec2cluster:cluster", "cluster1"));

      Report fewer = fixture.create("cluster1", 1);
      Report more = fixture.create("cluster1", 2);

      assertThat(fewer.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().deleted()).isEmpty();
      assertThat(more.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(more.message()).contains("'s2'").contains("is taken");
    }
  }

  @Test
  void missingMasterIsRestoredOnlyWhereThatIsAllowed() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      fixture.account().snapshot("snap");

      Report refused = fixture.create("cluster1");
      Report restored =
          fixture.run(
              "create-cluster", Map.of("cluster", List.of("cluster1"), "restore", List.of()));

      assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(refused.message()).contains("rds create-cluster cluster1 --restore");
      assertThat(restored.message()).startsWith("done");
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1");
      assertThat(fixture.account().find("m1").orElseThrow().asked())
          .containsEntry("DBSnapshotIdentifier", "snap");
    }
  }

  @Test
  void aRestoredMasterIsInItsSecurityGroupsWithItsParametersAndItsReplicasToo() {
    String more =
        "snapshot: snap, security-groups: [sg-1, sg-2], parameter-group: p, option-group: o";
    try (RdsFixture fixture = new RdsFixture(cluster(1, "").replace("snapshot: snap", more))) {
      fixture.account().snapshot("snap");

      fixture.run("create-cluster", Map.of("cluster", List.of("cluster1"), "restore", List.of()));

      StandInInstance master = fixture.account().find("m1").orElseThrow();
      assertThat(master.securityGroups()).containsExactly("sg-1", "sg-2");
      assertThat(master.asked())
          .containsEntry("DBParameterGroupName", "p")
          .containsEntry("OptionGroupName", "o");
      assertThat(fixture.account().find("s1").orElseThrow().securityGroups())
          .containsExactly("sg-1", "sg-2");
    }
  }

  @Test
  void aFourthReplicaOfDb2IsRefusedBeforeAnythingIsAskedFor() {
    try (RdsFixture fixture = new RdsFixture(cluster(4, ""))) {
      fixture.account().put(MASTER.of("db2-se"));

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(report.message()).contains("over the 3 that db2-se allows");
      assertThat(fixture.rds().calls("CreateDBInstanceReadReplica")).isEmpty();
    }
  }

  @Test
  void masterThatAPollLeavesOutIsNotRestored() {
    try (RdsFixture fixture =
        new RdsFixture(
            cluster(1, "").replace("snapshot: snap", "snapshot: snap, restore: if-missing"))) {
      fixture.account().snapshot("snap").put(MASTER);
      fixture.rds().next(List.of(RdsFault.STALE));

      Report report = fixture.create("cluster1");

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.rds().calls("RestoreDBInstanceFromDBSnapshot")).isEmpty();
    }
  }

  @Test
  void errorsAreNeverTakenForAMissingMaster() {
    for (RdsFault fault :
        List.of(RdsFault.THROTTLE, RdsFault.SERVER_ERROR, RdsFault.LOST_REQUEST, RdsFault.EMPTY)) {
      try (RdsFixture fixture =
          new RdsFixture(
              cluster(1, "").replace("snapshot: snap", "snapshot: snap, restore: if-missing"))) {
        fixture.account().snapshot("snap").put(MASTER);
        fixture.rds().next(Collections.nCopies(5000, fault));

        Report report = fixture.create("cluster1");

        assertThat(report.outcome()).as("%s", fault).isEqualTo(Outcome.ENVIRONMENT_FAILED);
        assertThat(fixture.rds().calls())
            .allMatch(call -> call.action().equals("DescribeDBInstances"));
      }
    }
  }

  @Test
  void createsWhoseAnswersWereLostAreFoundAgain() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      fixture.account().put(MASTER);
      fixture
          .rds()
          .next(
              "CreateDBInstanceReadReplica", List.of(RdsFault.LOST_ANSWER, RdsFault.LOST_REQUEST));

      Report report = fixture.create("cluster1");

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.rds().calls("CreateDBInstanceReadReplica")).hasSizeGreaterThan(2);
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1", "s2");
    }
  }

  @Test
  void replicaThatAPollDoesNotShowYetIsWaitedFor() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      putReplicas(fixture, 1);
      fixture
          .time()
          .after(
              Duration.ofMinutes(1),
              () -> fixture.rds().next(List.of(RdsFault.STALE, RdsFault.STALE, RdsFault.STALE)));

      Report report = fixture.create("cluster1");

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.account().instances()).containsOnlyKeys("m1", "s1", "s2");
    }
  }

  @Test
  void terminalStateEndsTheWaitAtOnceWithTheEvents() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      fixture.account().put(MASTER).fate("s2", "incompatible-network");

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.ENVIRONMENT_FAILED);
      assertThat(report.message())
          .contains("s2 is in the state 'incompatible-network'")
          .contains("The storage of s2 is damaged");
      assertThat(fixture.time().elapsed()).isLessThan(Duration.ofMinutes(13));
    }
  }

  @Test
  void throttledCallsBackOffUntilTheGoalIsReached() {
    try (RdsFixture fixture = new RdsFixture(cluster(15, ""))) {
      fixture.account().put(MASTER);
      fixture.rds().limited(2);

      Report report = fixture.create("cluster1");

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.account().instances()).hasSize(16);
      assertThat(fixture.node().progress()).anyMatch(line -> line.contains("throttled"));
    }
  }

  @Test
  void everyInstanceHasALineWhenItsStateChangesAndEveryMinute() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      fixture.account().put(MASTER);
      fixture
          .time()
          .after(
              Duration.ofMinutes(5),
              () ->
                  fixture
                      .account()
                      .put(StandInInstance.replica("s2", "m1", SMALL).in("rebooting")));

      fixture.create("cluster1");

      List<String> lines =
          fixture.node().progress().stream().filter(line -> line.contains(" s2: ")).toList();
      assertThat(lines).hasSizeBetween(9, 15);
      assertThat(lines.get(0))
          .isEqualTo(
              "wait for the replicas: s2: creating (0 s of 40 min; limit: rds.wait.deadline)");
      assertThat(lines).anyMatch(line -> line.contains("s2: rebooting ("));
    }
  }

  @Test
  void oneDeadlineForTheWholeOperation() {
    try (RdsFixture fixture =
        new RdsFixture(cluster(1, "").replace("{clusters", "{wait: {deadline: 5m}, clusters"))) {
      fixture.account().put(MASTER);

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(report.message()).contains("s1 is creating, not available");
      assertThat(fixture.time().elapsed()).isBetween(Duration.ofMinutes(5), Duration.ofMinutes(6));
    }
  }

  @Test
  void interruptionLeavesThingsGoingAndSaysSo() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      fixture.account().put(MASTER);
      Thread operator = Thread.currentThread();
      fixture.time().after(Duration.ofMinutes(2), operator::interrupt);

      Report report = fixture.create("cluster1");

      assertThat(Thread.interrupted()).isTrue();
      assertThat(report.outcome()).isEqualTo(Outcome.INTERRUPTED);
      assertThat(report.message()).contains("s1 is creating").contains("the same command again");
      assertThat(fixture.create("cluster1").outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.rds().calls("CreateDBInstanceReadReplica")).hasSize(1);
    }
  }

  @Test
  void classesChangeOneReplicaAtATimeAndTheWaitSeesTheChange() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, "").replace(SMALL, LARGE))) {
      putReplicas(fixture, 2);

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().instances().values())
          .allMatch(instance -> instance.instanceClass().equals(LARGE));
      List<Duration> asked =
          fixture.rds().calls("ModifyDBInstance").stream().map(Call::at).toList();
      assertThat(asked).hasSize(3);
      assertThat(asked.get(1).minus(asked.get(0))).isGreaterThan(Duration.ofMinutes(6));
      assertThat(asked.get(2).minus(asked.get(1))).isGreaterThan(Duration.ofMinutes(6));
    }
  }

  @Test
  void maintenanceWindowIsEnoughWhereItIsAskedFor() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, "").replace(SMALL, LARGE))) {
      putReplicas(fixture, 1);
      Map<String, List<String>> options =
          Map.of("cluster", List.of("cluster1"), "when", List.of("maintenance-window"));

      Report report = fixture.run("create-cluster", options);
      Report again = fixture.run("create-cluster", options);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(again.message()).startsWith("already so");
      assertThat(fixture.account().find("s1").orElseThrow().pendingClass()).contains(LARGE);
    }
  }

  @Test
  void masterWithoutBackupsIsRefusedBeforeAnythingStarts() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      fixture.account().put(MASTER.withBackupDays(0));

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(report.message()).contains("keeps no backups");
      assertThat(fixture.rds().calls("CreateDBInstanceReadReplica")).isEmpty();
    }
  }

  @Test
  void snapshotThatIsNotThereIsReported() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      Report report =
          fixture.run(
              "create-cluster", Map.of("cluster", List.of("cluster1"), "restore", List.of()));

      assertThat(report.outcome()).isEqualTo(Outcome.BAD_USAGE);
      assertThat(report.message()).contains("the snapshot 'snap' of m1 is not there");
    }
  }

  @Test
  void mistypedClusterIsAnsweredWithTheOneThatWasMeant() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      Report report = fixture.create("clutser1");

      assertThat(report.outcome()).isEqualTo(Outcome.BAD_USAGE);
      assertThat(report.message()).contains("did you mean 'cluster1'");
    }
  }

  @Test
  void twoAtOnceEndInOneFleet() throws InterruptedException {
    try (RdsFixture fixture = new RdsFixture(cluster(5, ""))) {
      fixture.account().put(MASTER);
      Thread other = new Thread(() -> fixture.create("cluster1"));
      other.start();

      Report report = fixture.create("cluster1");
      other.join();

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().instances()).hasSize(6);
    }
  }

  @Test
  void replicaThatIsPromotedWhileThePlanRunsIsNotDeleted() {
    try (RdsFixture fixture = new RdsFixture(cluster(3, ""))) {
      putReplicas(fixture, 3);
      fixture.account().remove("s1");
      fixture
          .time()
          .after(
              Duration.ofMinutes(5),
              () -> fixture.account().put(StandInInstance.standalone("s3", SMALL)));

      Report report = fixture.create("cluster1", 2);

      assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(report.message()).contains("s3 is no replica of m1 that is ours any more");
      assertThat(fixture.account().deleted()).isEmpty();
    }
  }

  @Test
  void removalWaitsUntilEnoughReadersAreLeft() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      putReplicas(fixture, 2);
      fixture.account().put(StandInInstance.replica("s1", "m1", SMALL).in("rebooting"));
      fixture
          .time()
          .after(
              Duration.ofMinutes(3),
              () -> fixture.account().put(StandInInstance.replica("s1", "m1", SMALL)));

      Report report = fixture.create("cluster1", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.DONE);
      assertThat(fixture.account().readersLeftByDeletions()).containsExactly(1);
    }
  }

  @Test
  void concurrentChangeOfTheFleetIsNoticedAtTheEnd() {
    try (RdsFixture fixture = new RdsFixture(cluster(3, ""))) {
      putReplicas(fixture, 1);
      fixture
          .time()
          .after(
              Duration.ofMinutes(5),
              () -> fixture.account().put(StandInInstance.replica("s3", "m1", SMALL)));

      Report report = fixture.create("cluster1", 2);

      assertThat(report.outcome()).isEqualTo(Outcome.NOT_REACHED);
      assertThat(report.message()).contains("s3").contains("somebody else changes the fleet");
      assertThat(fixture.create("cluster1", 2).outcome()).isEqualTo(Outcome.DONE);
    }
  }

  @Test
  void missingMasterThatSomethingFollowsIsNeverRestored() {
    try (RdsFixture fixture = new RdsFixture(cluster(1, ""))) {
      fixture.account().snapshot("snap").put(StandInInstance.replica("s1", "m1", SMALL));

      Report report =
          fixture.run(
              "create-cluster", Map.of("cluster", List.of("cluster1"), "restore", List.of()));

      assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(report.message()).contains("one of the two is out of date");
    }
  }

  @Test
  void engineWithFewReplicasIsRefusedOneMore() {
    try (RdsFixture fixture = new RdsFixture(cluster(6, ""))) {
      fixture.account().put(MASTER.of("oracle-ee"));
      IntStream.rangeClosed(1, 5)
          .forEach(i -> fixture.account().put(StandInInstance.replica("s" + i, "m1", SMALL)));

      Report report = fixture.create("cluster1");

      assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(report.message()).contains("over the 5 that oracle-ee allows");
    }
  }

  @Test
  void protectedReplicaIsRefusedBeforeAnythingStarts() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      putReplicas(fixture, 1);
      fixture.account().put(StandInInstance.replica("s2", "m1", SMALL).protectedFromDeletion());

      Report report = fixture.create("cluster1", 1);

      assertThat(report.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(report.message()).contains("deletion protection");
    }
  }

  @Test
  void replicaOfAnIdThatIsStillBeingDeletedIsCreatedOnceThatIsGone() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      putReplicas(fixture, 2);
      fixture.account().put(StandInInstance.replica("s2", "m1", SMALL).in("deleting"));
      fixture.time().after(Duration.ofMinutes(3), () -> fixture.account().remove("s2"));

      Report report = fixture.create("cluster1");

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.account().find("s2").orElseThrow().state()).isIn(READY);
    }
  }

  @Test
  void fileOfThePredecessorIsAllThatIsNeeded(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("rds_cluster_conf.json");
    Files.writeString(
        file,
        """
        {"cluster1": { //cluster name
            "master_node": {"identifier": "snap", "instance_id": "m1", "instance_class": "db.t3.micro"},
            "replica_nodes": [{"id": "s1", "instance_class": "db.t3.micro", "port": 3307, "auto_minor_version_upgrade": false}]
        }}
        """);
    try (RdsFixture fixture = new RdsFixture("{}")) {
      fixture.account().put(MASTER);

      Report report =
          fixture.run(
              "apply",
              Map.of(
                  "cluster", List.of("cluster1"),
                  "clusters", List.of(file.toString()),
                  "max_replica_num", List.of("4")));

      assertThat(report.message()).startsWith("done");
      assertThat(fixture.account().find("s1").orElseThrow().asked())
          .containsEntry("Port", "3307")
          .containsEntry("AutoMinorVersionUpgrade", "false");
    }
  }

  @Test
  void dryRunShowsThePlanAndChangesNothing() {
    try (RdsFixture fixture = new RdsFixture(cluster(2, ""))) {
      fixture.account().put(MASTER);

      Report report = fixture.plan("create-cluster", Map.of("cluster", List.of("cluster1")));

      assertThat(report.steps().stream().map(Report.StepReport::name))
          .containsExactly("create s1", "create s2", "wait for the replicas", "look again");
      assertThat(fixture.rds().calls()).allMatch(call -> call.action().startsWith("Describe"));
    }
  }

  private static void putReplicas(RdsFixture fixture, int count) {
    fixture.account().put(MASTER);
    IntStream.rangeClosed(1, count)
        .forEach(i -> fixture.account().put(StandInInstance.replica("s" + i, "m1", SMALL)));
  }

  private static String cluster(int replicas, String more) {
    String list =
        IntStream.rangeClosed(1, replicas)
            .mapToObj(i -> "{id: s%d, instance-class: %s}".formatted(i, SMALL))
            .collect(Collectors.joining(", "));
    return "{clusters: {cluster1: {master: {instance-id: m1, instance-class: %s, snapshot: snap}, replicas: [%s]%s}}}"
        .formatted(SMALL, list, more.isEmpty() ? "" : ", " + more);
  }
}
