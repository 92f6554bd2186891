package io.ec2cluster.rds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import io.ec2cluster.Outcome;
import io.ec2cluster.internal.health.Monitor;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.rds.standin.StandInInstance;
import io.ec2cluster.spi.Query;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Readers get the capacity and the access that they need, or {@code rds status} says why not. */
class CapacityIT {
  private static final String LARGE = "db.r6g.large";
  private static final String OTHER = "db.r6i.large";
  private static final String RANGE =
      "replicas: {max: 4, classes: [db.r6g.large, db.r6i.large], zones: [a, b]}";

  private Optional<RdsFixture> opened = Optional.empty();

  @AfterEach
  void close() {
    opened.ifPresent(RdsFixture::close);
  }

  @Test
  void rangeAloneFollowsTheLoad() {
    open("replicas: {min: 1, max: 8}");
    pass();
    assertThat(replicas()).containsExactly("m-r1");

    serving("m-r1", LARGE, 85);
    pass();

    assertThat(replicas()).containsExactly("m-r1", "m-r2");
    assertThat(status().exitCode()).isZero();
  }

  @Test
  void fullZoneIsPassedOverBeforeTheClassChanges() {
    open(RANGE).account().withoutCapacity("b", LARGE);
    serving("m-r1", LARGE, 85);

    assertThat(pass()).isEqualTo(Outcome.DONE);

    assertThat(asked("m-r2"))
        .containsEntry("AvailabilityZone", "a")
        .containsEntry("DBInstanceClass", LARGE);
  }

  @Test
  void secondClassStandsInAndIsNotChangedBack() {
    open(RANGE).account().withoutCapacity("a", LARGE).withoutCapacity("b", LARGE);
    serving("m-r1", LARGE, 85);
    pass();
    assertThat(asked("m-r2")).containsEntry("DBInstanceClass", OTHER);

    serving("m-r1", LARGE, 45);
    serving("m-r2", OTHER, 45);
    for (int i = 0; i < 10; i++) {
      pass();
    }

    assertThat(fixture().pool("r.example.com")).containsExactly("m-r1", "m-r2");
    assertThat(fixture().rds().calls("ModifyDBInstance")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "InvalidVPCNetworkStateFault, true",
    "InvalidParameterCombination, true",
    "InvalidSubnet, true",
    "StorageTypeNotSupported, true",
    "InstanceQuotaExceeded, false"
  })
  void everyRefusalOfAPlacementLeadsToTheNext(String code, boolean ofPlacement) {
    open(RANGE).account().refusing("a", LARGE, code).refusing("b", LARGE, code);
    serving("m-r1", LARGE, 85);

    pass();

    assertThat(replicas()).hasSize(ofPlacement ? 2 : 1);
  }

  @Test
  void listedIdOfAnotherZoneStandsIn() {
    open("autoscale: {cpu: 60}, replicas: [{id: s1, zone: a}, {id: s2, zone: b}, {id: s3, zone: b}, {id: s4, zone: a}]")
        .account()
        .withoutCapacity("b", LARGE);
    serving("s1", LARGE, 85);

    pass();

    assertThat(replicas()).containsExactly("s1", "s4");
    assertThat(status().exitCode()).isZero();
  }

  @Test
  void failedCreationIsAProblemUntilOneSucceeds() {
    open("replicas: {max: 2, zones: a}").account().withoutCapacity("a", LARGE);
    serving("m-r1", LARGE, 70);
    assertThat(status().exitCode()).isZero();

    pass();
    assertThat(status().text()).contains("problem (scaling-failed): 1 of 2 replicas");
    assertThat(status().exitCode()).isEqualTo(10);

    serving("m-r2", LARGE, 5);
    assertThat(status().exitCode()).isZero();
  }

  @Test
  void storedTagOfAFailedCreationIsRead() {
    open("replicas: {max: 2}")
        .account()
        .put(
            StandInInstance.standalone("m", LARGE)
                .withTag("ec2cluster:growth", "failed 2025-12-31T23:55:00.250Z"));
    serving("m-r1", LARGE, 70);

    assertThat(status().text()).contains("problem (scaling-failed)");
  }

  @ParameterizedTest
  @CsvSource({"70, notice (scaling-limited), 0", "99, problem (replica-overloaded), 10"})
  void loadAtTheLimitIsReported(int cpu, String finding, int exitCode) {
    open("autoscale: {cpu: 60}, replicas: {max: 1}");
    serving("m-r1", LARGE, cpu);

    assertThat(status().text()).contains(finding);
    assertThat(status().exitCode()).isEqualTo(exitCode);
  }

  @Test
  @Timeout(60)
  void monitorServesTheChecks() throws InterruptedException {
    open("replicas: {max: 2}");
    serving("m-r1", LARGE, 99);
    String address = "127.0.0.1:" + LoopbackPorts.free();
    String overloaded =
        "{cluster=\"c\",engine=\"rds\",check=\"replica-overloaded\",severity=\"problem\"} 1";
    try (ExecutorService monitor = Executors.newSingleThreadExecutor()) {
      Future<?> running =
          monitor.submit(() ->
              fixture().node().cluster().serve("rds", "monitor", new Monitor.Options(address)));
      try {
        while (!metrics(address).contains(overloaded)) {
          assertThat(running).isNotDone();
          Thread.sleep(20);
        }
      } finally {
        running.cancel(true);
      }
    }
  }

  private static String metrics(String address) {
    try {
      return Resources.toString(
          URI.create("http://" + address + "/metrics").toURL(), StandardCharsets.UTF_8);
    } catch (IOException notYet) {
      return "";
    }
  }

  @ParameterizedTest
  @CsvSource({"db.r6g.4xlarge, 2", "db.r6g.large, 1"})
  void loadIsCountedInProcessors(String second, int wanted) {
    open("replicas: {max: 2}");
    serving("m-r1", LARGE, 50);
    serving("m-r2", second, 6);

    assertThat(status().text()).contains("'rds run' wants " + wanted);
  }

  @Test
  void smallMasterDoesNotGetTheReadersOfALargeReplica() {
    open("replicas: {min: 0, max: 2}").cloudWatch().always("CPUUtilization", "m", 10);
    serving("m-r1", "db.r6g.4xlarge", 20);

    assertThat(status().text()).contains("'rds run' wants 1");
  }

  @Test
  void replicaThatIsBegunAtNightGetsTheClassOfTheDay() {
    open("time-zone: UTC, replicas: [{id: s1}], schedule: [{calendar: '0 0 * * *', master-class: db.t3.medium}, {calendar: '0 8 * * *', master-class: db.r6g.large}]")
        .account()
        .put(StandInInstance.standalone("m", "db.t3.medium"));

    pass();

    assertThat(asked("s1")).containsEntry("DBInstanceClass", LARGE);
  }

  @ParameterizedTest
  @CsvSource({"100, 500", "480, 528"})
  void newReplicaInheritsWhatClientsNotice(String storage, String limit) {
    Map<String, String> same =
        Map.of(
            "EnableIAMDatabaseAuthentication", "true",
            "CACertificateIdentifier", "rds-ca-ecc384-g1",
            "NetworkType", "DUAL",
            "Domain", "d-1",
            "DomainIAMRoleName", "directory");
    Map<String, String> master = new HashMap<>(same);
    master.putAll(Map.of("AllocatedStorage", storage, "MaxAllocatedStorage", "500"));
    open("replicas: {max: 2}")
        .account()
        .put(StandInInstance.standalone("m", LARGE).askedWith(master));
    serving("m-r1", LARGE, 85);

    pass();

    assertThat(asked("m-r2"))
        .containsAllEntriesOf(same)
        .containsEntry("MaxAllocatedStorage", limit);
    assertThat(status().text()).contains("m-r1 lacks the master's IAM logins and Kerberos logins");
  }

  @Test
  void createClusterNeedsToBeToldHowManyOfARange() {
    open("replicas: {max: 8}");

    assertThatThrownBy(() -> fixture().create("c").orThrow())
        .hasMessageContaining("--max-replicas");
    assertThat(replicas()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas: {min: 3, max: 2}                   | found 3, expected 0 to 2
          replicas: {max: 16}                          | found 16, expected 15 at most
          replicas: {max: 0}                           | found 0, expected 1 or more
          replicas: {min: 1}                           | replicas.max
          replicas: {max: 2, zone: a}                  | zones
          replicas: {max: 2, classes: r6g.large}       | db.r6g.large
          keep-at-least: 2, replicas: {min: 1, max: 3} | expected only replicas.min
          """)
  void wrongRangeIsRefused(String keys, String message) {
    assertThatThrownBy(
            () -> {
              open(keys);
              status();
            })
        .hasMessageContaining(message);
  }

  private RdsFixture open(String keys) {
    opened =
        Optional.of(
            new RdsFixture(
                "{clusters: {c: {master: {instance-id: m}, pool: {name: r.example.com}, %s}}}"
                    .formatted(keys)));
    fixture().account().put(StandInInstance.standalone("m", LARGE));
    return fixture();
  }

  private RdsFixture fixture() {
    return opened.orElseThrow();
  }

  private void serving(String id, String instanceClass, int cpu) {
    fixture().account().remove(id);
    fixture().account().put(StandInInstance.replica(id, "m", instanceClass));
    fixture().cloudWatch().always("ReplicaLag", id, 0).always("CPUUtilization", id, cpu);
  }

  private Outcome pass() {
    Outcome outcome = Rds.of(fixture().node().cluster(), "c").runOnce().outcome();
    fixture().time().advance(Duration.ofMinutes(1));
    return outcome;
  }

  private Query.Answer status() {
    return fixture().status(Map.of());
  }

  private List<String> replicas() {
    return fixture().account().instances().keySet().stream()
        .filter(id -> !id.equals("m"))
        .sorted()
        .toList();
  }

  private Map<String, String> asked(String id) {
    return fixture().account().find(id).orElseThrow().asked();
  }
}
