package io.ec2cluster.internal.primary.election;

import static io.ec2cluster.internal.primary.election.FaultyZone.Fault.ANSWER_LOST;
import static io.ec2cluster.internal.primary.election.FaultyZone.Fault.ECHO;
import static io.ec2cluster.internal.primary.election.FaultyZone.Fault.LOST;
import static io.ec2cluster.internal.primary.election.Fixture.EMPTY;
import static io.ec2cluster.internal.primary.election.Fixture.NOT_ASKED;
import static io.ec2cluster.internal.primary.election.Fixture.NOT_PROVEN;
import static io.ec2cluster.internal.primary.election.Fixture.PRIMARY_DATA;
import static io.ec2cluster.internal.primary.election.Fixture.candidate;
import static io.ec2cluster.internal.primary.election.Fixture.host;
import static io.ec2cluster.internal.primary.election.Fixture.name;
import static io.ec2cluster.internal.primary.election.Fixture.owner;
import static io.ec2cluster.internal.primary.election.Fixture.record;
import static io.ec2cluster.internal.primary.election.Fixture.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.ClusterChange;
import io.ec2cluster.internal.store.ZoneStore;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.OwnerLiveness;
import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RoleElectionTest {
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  private final FaultyZone zone = new FaultyZone();
  private final FakeTime time = new FakeTime();
  private final List<String> progress = new ArrayList<>();

  @Test
  void firstNodeWinsAnEmptyZoneWithTwoRequests() throws InterruptedException {
    ElectionResult.Won won = win(election(1, EMPTY, NOT_ASKED));

    assertThat(won.grounds()).isEqualTo(RoleVerdict.Grounds.FOUND);
    assertThat(zone.record()).isEqualTo(won.tenure().record());
    assertThat(zone.primary()).isEmpty();
    assertThat(zone.requests()).isEqualTo(2);
  }

  @Test
  void viewToBeginWithSavesARequest() throws InterruptedException {
    RoleElection election = election(1, EMPTY, NOT_ASKED);

    election.decide(Optional.of(election.observe()), DEADLINE, progress::add);

    assertThat(zone.requests()).isEqualTo(2);
  }

  @Test
  void secondContenderBecomesReplicaWhenTheFirstHasPublished() throws InterruptedException {
    Tenure first = win(election(1, EMPTY, NOT_ASKED)).tenure();
    time.after(Duration.ofSeconds(20), () -> publish(first));

    ElectionResult decision = decide(election(2, EMPTY, NOT_PROVEN));

    assertThat(decision).isInstanceOf(ElectionResult.Lost.class);
    assertThat(((ElectionResult.Lost) decision).leader().owner()).isEqualTo(owner(1));
    assertThat(time.elapsed()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(30));
    assertThat(progress).allSatisfy(text -> assertThat(text).contains("i-1"));
  }

  @Test
  void contenderThatLosesTheClaimByAMomentWaits() throws InterruptedException {
    RoleElection second = election(2, EMPTY, NOT_PROVEN);
    RoleView before = second.observe();
    Tenure first = win(election(1, EMPTY, NOT_ASKED)).tenure();
    time.after(Duration.ofSeconds(1), () -> publish(first));

    ElectionResult decision = second.decide(Optional.of(before), DEADLINE, progress::add);

    assertThat(decision.role()).isEqualTo(Role.REPLICA);
    assertThat(zone.record().owner()).isEqualTo(owner(1));
  }

  @Test
  void claimantThatNeverPublishesIsNamedAtTheDeadline() throws InterruptedException {
    win(election(1, EMPTY, NOT_ASKED));

    assertThatThrownBy(() -> decide(election(2, EMPTY, NOT_PROVEN)))
        .isInstanceOf(DeadlineException.class)
        .hasMessageContaining("no role after 300 s")
        .hasMessageContaining("i-1 (host1.example.com:5432) began to create the cluster")
        .hasMessageContaining("Running again is safe");
    assertThat(time.elapsed()).isEqualTo(DEADLINE);
    // 5 s apart at most on average: 300 s cost about 70 requests, not thousands.
    assertThat(time.pauses()).hasSizeBetween(50, 120);
  }

  @Test
  void refusalIsThrownWithItsReason() {
    zone.put(stored(record(RoleState.PUBLISHED, true)));

    assertThatThrownBy(() -> decide(election(1, EMPTY, NOT_ASKED)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("its data is gone");
    assertThat(zone.sent()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(value = FaultyZone.Fault.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void claimIsSettledByItsNonceWhateverHappensToTheAnswer(FaultyZone.Fault fault)
      throws InterruptedException {
    zone.writing(fault);

    ElectionResult.Won won = win(election(1, EMPTY, NOT_ASKED));

    assertThat(won.grounds()).isEqualTo(RoleVerdict.Grounds.FOUND);
    assertThat(zone.record()).isEqualTo(won.tenure().record());
    assertThat(zone.sent().stream().distinct()).as("the same batch, the same nonce").hasSize(1);
  }

  @Test
  void failedReadBackIsRetried() throws InterruptedException {
    zone.writing(ANSWER_LOST);
    RoleElection election = election(1, EMPTY, NOT_ASKED);
    RoleView view = election.observe();
    zone.readFails();

    ElectionResult decision = election.decide(Optional.of(view), DEADLINE, progress::add);

    assertThat(decision.role()).isEqualTo(Role.PRIMARY);
    assertThat(zone.sent()).hasSize(2);
  }

  @Test
  void zoneThatGoesOnFailingEndsTheElectionSoon() {
    zone.writing(LOST, LOST, LOST, LOST, LOST, LOST);

    assertThatThrownBy(() -> decide(election(1, EMPTY, NOT_ASKED)))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("the write failed");
    assertThat(zone.sent()).hasSize(4);
    assertThat(time.elapsed()).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void outOfDateReadAfterACommitLeadsToTheSameRole() throws InterruptedException {
    zone.writing(ECHO);
    RoleElection election = election(1, EMPTY, NOT_ASKED);
    RoleView view = election.observe();
    zone.readsStale();

    ElectionResult.Won won =
        (ElectionResult.Won) election.decide(Optional.of(view), DEADLINE, progress::add);

    assertThat(zone.record()).isEqualTo(won.tenure().record());
    assertThat(won.grounds().founds(won.tenure().record())).isTrue();
  }

  @Test
  void ownWriteFromBeforeACrashCannotArriveAfterTheClaimIsResumed() throws InterruptedException {
    Tenure before = win(election(1, EMPTY, NOT_ASKED)).tenure();
    zone.writing(LOST, LOST, LOST, LOST);
    assertThatThrownBy(before::release).isInstanceOf(EnvironmentException.class);
    ChangeBatch late = zone.sent().get(1);

    ElectionResult.Won resumed = win(election(1, EMPTY, NOT_ASKED));

    assertThat(resumed.grounds()).isEqualTo(RoleVerdict.Grounds.RESUME);
    assertThatThrownBy(() -> zone.apply(late)).isInstanceOf(ChangeConflictException.class);
    assertThat(zone.record()).isEqualTo(resumed.tenure().record());
  }

  @Test
  void predecessorsNameIsAdoptedInOneBatchThatKeepsIt() throws InterruptedException {
    RecordSet old = RecordSet.pointing(Fixture.NAMES.primary(), Duration.ofMinutes(5), host(1));
    zone.put(old);

    ElectionResult.Won won = win(election(1, PRIMARY_DATA, NOT_ASKED));

    assertThat(won.grounds()).isEqualTo(RoleVerdict.Grounds.ADOPT);
    assertThat(zone.sent()).hasSize(1);
    assertThat(zone.primary()).containsExactly(old);
    assertThat(zone.record().state()).isEqualTo(RoleState.PUBLISHED);
  }

  @Test
  void adoptionFailsIfTheNameMovesMeanwhile() throws InterruptedException {
    zone.put(name(host(1)));
    zone.before(() -> zone.put(name(host(2))));

    ElectionResult decision = decide(election(1, PRIMARY_DATA, NOT_ASKED));

    assertThat(decision.role()).isEqualTo(Role.REPLICA);
    assertThat(zone.contents()).containsExactly(name(host(2)));
  }

  @Test
  void ttlChangedByHandIsCopiedFromWhatWasRead() throws InterruptedException {
    RoleRecord published = record(RoleState.PUBLISHED, true);
    zone.put(stored(published));
    zone.put(name(host(1)));
    zone.retime(Fixture.NAMES.record(), Duration.ofMinutes(5));

    ElectionResult.Won won = win(election(1, PRIMARY_DATA, NOT_ASKED));

    assertThat(won.grounds()).isEqualTo(RoleVerdict.Grounds.RETURN);
    assertThat(won.tenure().isPublished()).isTrue();
    assertThat(zone.record()).isEqualTo(won.tenure().record());
  }

  @Test
  void interruptedWaitEndsAtOnce() throws InterruptedException {
    win(election(1, EMPTY, NOT_ASKED));
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> decide(election(2, EMPTY, NOT_PROVEN)))
        .isInstanceOf(InterruptedException.class);
  }

  private RoleElection election(int number, NodeData data, OwnerLiveness liveness) {
    return new RoleElection(
        new ZoneStore(zone, Fixture.NAMES),
        Fixture.NAMES,
        candidate(number, data),
        liveness,
        time,
        new SplittableRandom(number + 31L * zone.requests()));
  }

  private ElectionResult decide(RoleElection election) throws InterruptedException {
    return election.decide(Optional.empty(), DEADLINE, progress::add);
  }

  private ElectionResult.Won win(RoleElection election) throws InterruptedException {
    return (ElectionResult.Won) decide(election);
  }

  private static void publish(Tenure tenure) {
    try {
      tenure.publish(Optional.of("sys-1"), () -> ClusterChange.Swap.NONE);
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }
}
