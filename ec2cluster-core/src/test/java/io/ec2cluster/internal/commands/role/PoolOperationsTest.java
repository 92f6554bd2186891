package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.PoolCheckOptions;
import io.ec2cluster.role.PoolLeaveOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary {@code i-1} and two replicas, {@code i-2} and {@code i-3}, in the pool. */
class PoolOperationsTest {
  private static final PoolCheckOptions CHECK = new PoolCheckOptions(false);

  private final FakeHostedZone zone = FakeHostedZone.of("example.com");
  private final FakeTime time = new FakeTime();
  private final ClusterNode first;
  private final ClusterNode second;
  private final ClusterNode third;

  PoolOperationsTest(@TempDir Path state) {
    first = new ClusterNode(1, zone, time, state);
    second = new ClusterNode(2, zone, time, state);
    third = new ClusterNode(3, zone, time, state);
  }

  @BeforeEach
  void begin() throws InterruptedException {
    first.init();
    second.init();
    third.init();
    second.engine.following = Optional.of("i-1");
    second.engine.acts.clear();
    assertThat(second.pool()).containsExactly("i-2", "i-3");
  }

  @Test
  void aCheckOfAFitMemberReadsTwiceAsksTheBackEndOnceAndWritesNothing()
      throws InterruptedException {
    int listings = zone.listings();
    int batches = zone.batches();

    Report report = check(second);

    assertThat(report.message()).contains("already so");
    assertThat(report.notes())
        .containsExactly("in the replica pool replica.maindb.example.com and healthy");
    assertThat(report.role()).contains("replica");
    assertThat(zone.listings() - listings).isEqualTo(2);
    assertThat(zone.batches() - batches).isZero();
    assertThat(second.cloud.instanceRequests()).isEqualTo(1);
    assertThat(second.engine.acts).isEmpty();
    assertThat(second.engine.asked).isEmpty();
  }

  /** A promotion of this node needs the lock that the check holds. */
  @Test
  void aCheckDoesNotWaitForAPrimaryThatDoesNotAnswer() throws InterruptedException {
    second.engine.following = Optional.of("i-9");
    second.engine.unfit = Optional.of("it receives nothing from its primary");
    second.engine.answers.put("i-1", Standing.silent("no answer"));

    Report report = check(second);

    assertThat(report.outcome()).isEqualTo(Outcome.DONE);
    assertThat(report.notes()).anyMatch(note -> note.contains("the primary, does not answer"));
    assertThat(second.engine.acts).isEmpty();
  }

  /** A command waits 10 s for the lock. */
  @Test
  void aCheckDoesNotWaitForTheEndOfAnOutage() {
    long begun = time.nanos();

    assertThatThrownBy(() -> checkAfterLostRequests(Integer.MAX_VALUE))
        .isInstanceOf(EnvironmentException.class);

    assertThat(Duration.ofNanos(time.nanos() - begun)).isLessThan(Duration.ofSeconds(10));
  }

  @Test
  void aCheckOutlastsOneLateAnswer() throws InterruptedException {
    assertThat(checkAfterLostRequests(1).outcome()).isEqualTo(Outcome.DONE);
  }

  private Report checkAfterLostRequests(int count) throws InterruptedException {
    HostedZone silent = new SilentZone(zone, time, new AtomicInteger(count), Duration.ofMinutes(2));
    FakeOperationContext context =
        FakeOperationContext.builder()
            .cloud(new FakeCloud(second.cloud.metadata(), silent))
            .time(time)
            .stateDirectory(second.context().stateDirectory())
            .build();
    return context.run(second.plan(context, "pool check", CHECK));
  }

  /** So many listings fail, each after the time that it is allowed. */
  private record SilentZone(HostedZone zone, FakeTime time, AtomicInteger failures, Duration limit)
      implements HostedZone {
    @Override
    public String id() {
      return zone.id();
    }

    @Override
    public Optional<DnsName> name() {
      return zone.name();
    }

    @Override
    public HostedZone answeringWithin(Duration longest) {
      return new SilentZone(zone, time, failures, longest);
    }

    @Override
    public List<RecordSet> list(DnsName top) {
      if (failures.getAndDecrement() > 0) {
        time.advance(limit);
        throw new EnvironmentException("no answer");
      }
      return zone.list(top);
    }

    @Override
    public void apply(ChangeBatch batch) {
      zone.apply(batch);
    }
  }

  @Test
  void anUnfitMemberIsTakenOutAndComesBackOnceItIsFit() throws InterruptedException {
    second.engine.unfit = Optional.of("20 MiB behind");

    Report unfit = check(second);

    assertThat(unfit.notes()).contains("out of the replica pool: 20 MiB behind");
    assertThat(second.pool()).containsExactly("i-3");
    assertThat(check(second).message()).contains("already so");

    second.engine.unfit = Optional.empty();
    check(second);
    assertThat(second.pool()).containsExactly("i-2", "i-3");
  }

  @Test
  void aMemberWhoseEngineDoesNotAnswerIsTakenOut() throws InterruptedException {
    second.engine.running = Optional.empty();

    assertThat(check(second).notes())
        .contains("out of the replica pool: its engine does not answer (in memory)");
    assertThat(second.pool()).containsExactly("i-3");
  }

  @Test
  void withoutAPrimaryTheLastMemberStaysHoweverUnfitUnlessTheEmptyPoolIsAllowed()
      throws InterruptedException {
    second.engine.unfit = Optional.of("20 MiB behind");
    second.engine.answers.put("i-3", Standing.silent("no answer"));
    int batches = zone.batches();

    Report stays = check(second);

    assertThat(stays.outcome()).isEqualTo(Outcome.DONE);
    assertThat(stays.notes())
        .contains(
            "goes on serving readers until the replica pool has a healthy member, although "
                + "20 MiB behind");
    assertThat(stays.steps())
        .filteredOn(step -> step.name().equals("leave the replica pool"))
        .extracting(Report.StepReport::outcome)
        .containsExactly(Report.StepOutcome.NOT_DONE);
    assertThat(zone.batches()).isEqualTo(batches);
    assertThat(second.engine.asked)
        .extracting(Object::toString)
        .containsOnly("i-3 (10.0.0.3:5432)", "i-1 (10.0.0.1:5432)");

    second.run("pool check", new PoolCheckOptions(true));
    assertThat(second.pool()).containsExactly("i-3");
  }

  @Test
  void anotherThatIsStoppedOrTerminatedIsNotFitWhateverItsEngineCannotSay()
      throws InterruptedException {
    second.engine.unfit = Optional.of("20 MiB behind");
    second.cloud.life("i-3", OwnerLife.STOPPED);

    check(second);

    assertThat(second.pool()).containsExactly("i-2", "i-3");
  }

  @Test
  void terminatedMembersAreRemovedAndNeverTheLast() throws InterruptedException {
    second.cloud.life("i-3", OwnerLife.DEAD);

    Report report = check(second);

    assertThat(report.notes()).contains("i-3 is terminated and out of replica.maindb.example.com");
    assertThat(second.pool()).containsExactly("i-2");

    // The primary sees the last replica terminated: nobody else is there.
    first.cloud.life("i-2", OwnerLife.DEAD);
    assertThat(check(first).notes())
        .contains(
            "i-2 is terminated and stays until another member joins "
                + "replica.maindb.example.com");
    assertThat(first.pool()).containsExactly("i-2");
  }

  @Test
  void aReplicaThatReturnsReplacesTheTerminatedLastMemberInOneCheck() throws InterruptedException {
    second.engine.unfit = Optional.of("20 MiB behind");
    check(second);
    second.engine.unfit = Optional.empty();
    second.cloud.life("i-3", OwnerLife.DEAD);

    check(second);

    assertThat(second.pool()).containsExactly("i-2");
  }

  @Test
  void thePrimarysOwnLeftOverRecordGoesOnceAnotherFitMemberIsThere() throws InterruptedException {
    RecordSet left =
        RecordSet.pointing(first.context().names().replica().orElseThrow(), minute(), "10.0.0.1")
            .weighted("i-1", 10);
    zone.put(left);
    first.engine.answers.put("i-2", Standing.silent("no answer"));
    first.engine.answers.put("i-3", Standing.silent("no answer"));

    check(first);
    assertThat(first.pool()).containsExactly("i-1", "i-2", "i-3");

    first.engine.answers.remove("i-3");
    Report report = check(first);
    assertThat(first.pool()).containsExactly("i-2", "i-3");
    assertThat(report.notes())
        .anySatisfy(note -> assertThat(note).contains("names this node as the primary"));
  }

  @Test
  void thePrimaryNeverJoins() throws InterruptedException {
    check(first);

    assertThat(first.pool()).containsExactly("i-2", "i-3");
    assertThatThrownBy(() -> first.run("pool join", new NoSettings()))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("names this node as the primary");
  }

  @Test
  void anEngineThatRunsAsPrimaryWithoutTheRecordIsNoReplica() throws InterruptedException {
    second.engine.running = Optional.of(Role.PRIMARY);

    check(second);

    assertThat(second.pool()).containsExactly("i-3");
    assertThat(second.engine.acts).isEmpty();
  }

  @Test
  void aReplicaThatFollowsAnotherThanTheRecordsPrimaryFollowsIt() throws InterruptedException {
    second.engine.following = Optional.of("i-9");

    check(second);
    check(second);

    assertThat(second.engine.acts).containsExactly("follow i-1");
    assertThat(second.cloud.presence("maindb").told()).contains("starting engine");
    assertThat(second.cloud.presence("maindb").told()).endsWith("engine runs");
  }

  @Test
  void aReplicaWithANewAddressChangesItsRecord() throws InterruptedException {
    RecordSet mine =
        zone.contents().stream()
            .filter(set -> set.weighted().filter(w -> w.setIdentifier().equals("i-2")).isPresent())
            .findFirst()
            .orElseThrow();
    zone.apply(
        ChangeBatch.commented("as before the reboot")
            .replace(
                mine, RecordSet.pointing(mine.name(), mine.ttl(), "10.0.0.99").weighted("i-2", 10))
            .build());

    check(second);

    assertThat(zone.contents()).contains(mine);
  }

  @Test
  void aNodeTakenOutByHandStaysOutUntilItJoinsAgain() throws InterruptedException {
    second.run("pool leave", new PoolLeaveOptions(false));

    assertThat(check(second).notes())
        .anySatisfy(note -> assertThat(note).contains("taken out by hand", "pool join"));
    assertThat(second.pool()).containsExactly("i-3");
    assertThat(second.run("pool leave", new PoolLeaveOptions(false)).outcome())
        .isEqualTo(Outcome.DONE);

    second.run("pool join", new NoSettings());
    assertThat(second.pool()).containsExactly("i-2", "i-3");
    check(second);
    assertThat(second.pool()).containsExactly("i-2", "i-3");
  }

  @Test
  void theInitOfABootKeepsADepartureByHand() throws InterruptedException {
    second.run("pool leave", new PoolLeaveOptions(false));

    second.init();
    check(second);
    assertThat(second.pool()).containsExactly("i-3");

    second.run("pool join", new NoSettings());
    assertThat(second.pool()).containsExactly("i-2", "i-3");
  }

  @Test
  void thePrimaryServesTheReadersOfALastReplicaUntilThatHasCaughtUp() throws InterruptedException {
    third.run("pool leave", new PoolLeaveOptions(false));
    second.engine.unfit = Optional.of("20 MiB behind");
    second.engine.answers.put("i-1", Standings.primaryAt(100));
    first.engine.answers.put("i-2", Standings.replicaAt(50));

    assertThat(check(second).notes()).contains("the primary serves the readers: 20 MiB behind");
    int batches = zone.batches();
    check(first);
    check(second);

    assertThat(serving()).containsExactly("i-1");
    assertThat(second.pool()).as("it may still take over").contains("i-2");
    assertThat(zone.batches()).isEqualTo(batches);

    second.engine.unfit = Optional.empty();
    check(second);
    check(first);
    assertThat(serving()).containsExactly("i-2");
  }

  @Test
  void withStaleReadsALastReplicaKeepsItsReaders() throws InterruptedException {
    third.run("pool leave", new PoolLeaveOptions(false));
    second.engine.unfit = Optional.of("20 MiB behind");
    second.engine.answers.put("i-1", Standings.primaryAt(100));
    second.settings =
        Optional.of(
            Configuration.parse(
                    "config.yaml", "stale-reads: true", ConfigurationScope.of(Map.of(), Map.of()))
                .cluster());

    assertThat(check(second).notes().toString()).contains("goes on serving readers");
    assertThat(serving()).containsExactly("i-2");
  }

  @Test
  void aReplicaThatOnlyAppliesLateLosesItsReadersAndStaysACandidate() throws InterruptedException {
    first.engine.connected = Optional.of(Set.of("i-2", "i-3"));
    for (ClusterNode replica : List.of(second, third)) {
      replica.engine.others = Map.of("i-1", first.engine);
      replica.engine.answers.put("i-1", Standings.primaryAt(100));
      replica.engine.following = Optional.of("i-1");
      replica.engine.backlog = 20_000_000;
      replica.settings =
          Optional.of(
              Configuration.parse(
                      "config.yaml",
                      "failover: automatic\nagent: {listen: '0.0.0.0:8008', open-to-network: true}",
                      ConfigurationScope.of(Map.of(), Map.of()))
                  .cluster());
    }

    check(second);
    assertThat(serving()).containsExactly("i-3");
    check(third);
    assertThat(serving()).containsExactly("i-1");
    assertThat(second.pool()).containsExactly("i-1", "i-2", "i-3");

    second.engine.backlog = 0;
    check(second);
    assertThat(serving()).contains("i-2");
  }

  /** The members to which DNS sends readers. */
  private List<String> serving() {
    return RoleSteps.pool(first.context()).members().stream()
        .filter(set -> set.weighted().orElseThrow().weight() > 0)
        .map(set -> set.key().setIdentifier())
        .toList();
  }

  @Test
  void theLastMemberLeavesByHandOnlyIfTheEmptyPoolIsAllowed() throws InterruptedException {
    third.run("pool leave", new PoolLeaveOptions(false));

    assertThatThrownBy(() -> second.run("pool leave", new PoolLeaveOptions(false)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("--allow-empty");
    assertThat(second.pool()).containsExactly("i-2");

    second.run("pool leave", new PoolLeaveOptions(true));
    assertThat(second.pool()).isEmpty();
  }

  @Test
  void anUnfitReplicaIsRefusedWithTheReason() throws InterruptedException {
    second.run("pool leave", new PoolLeaveOptions(false));
    second.engine.unfit = Optional.of("20 MiB behind");

    assertThatThrownBy(() -> second.run("pool join", new NoSettings()))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("20 MiB behind");
    assertThat(second.pool()).containsExactly("i-3");
  }

  @Test
  void outsideAClusterNothingBelongsInThePool(@TempDir Path state) {
    ClusterNode lonely =
        new ClusterNode(1, FakeHostedZone.of("example.com"), new FakeTime(), state);

    assertThatThrownBy(() -> lonely.run("pool check", CHECK))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("there is no role record");
  }

  @Test
  void anEngineThatCannotBeAskedIsNotFit() throws InterruptedException {
    second.engine.unfitFails = Optional.of(new EnvironmentException("too many connections"));

    assertThat(check(second).notes())
        .contains("out of the replica pool: its engine cannot be asked: too many connections");
  }

  private static Duration minute() {
    return Duration.ofSeconds(60);
  }

  private static Report check(ClusterNode node) throws InterruptedException {
    Report report = node.run("pool check", CHECK);
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
    return report;
  }
}
