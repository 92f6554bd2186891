package io.ec2cluster.elb.internal.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.elb.internal.balancer.Answers;
import io.ec2cluster.elb.internal.balancer.Membership;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.ledger.Ledger;
import io.ec2cluster.elb.internal.ledger.LedgerBook;
import io.ec2cluster.elb.internal.roll.BadReleaseException;
import io.ec2cluster.elb.internal.roll.FleetRequests;
import io.ec2cluster.elb.internal.roll.ReleaseAlarms;
import io.ec2cluster.elb.internal.roll.ReleaseHealthWatch;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.testing.FakeOperationContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class HealthWatchTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Membership CANARY = Membership.of("i-1", 80);
  private final FakeTime time = new FakeTime();
  private final FakeBalancer balancer = new FakeBalancer("web");
  private final LedgerBook book =
      new LedgerBook(
          new RecordStore(new FakeRecordTable(), time, new Random(1)),
          balancer.id().ledger(),
          1000);
  private List<FleetRequests> fleets = List.of();
  private ReleaseAlarms alarms = ReleaseAlarms.NONE;
  private ReleaseHealthWatch.Probe probe = instance -> Optional.empty();

  @Test
  void failureInTheLastSecondsCounts() throws InterruptedException {
    failsBetween(58, 60);

    assertThat(watch()).containsOnlyKeys("i-1");
  }

  @Test
  void answerFromBeforeTheRestartEndedDoesNotCountAndShortensNothing() throws InterruptedException {
    failsBetween(0, 11);

    assertThat(watch()).isEmpty();
    assertThat(time.elapsed()).isGreaterThanOrEqualTo(MINUTE.plusSeconds(10));
  }

  @Test
  void canaryThatSomebodyElseRestartsNeitherFailsNorPasses() throws InterruptedException {
    failsBetween(0, 1000);
    book.write(book.read(), Ledger.empty().takeTurn("i-1", 1, 1));

    assertThatThrownBy(this::watch).isInstanceOf(DeadlineException.class);
  }

  @Test
  void canaryThatCannotBeAskedNeitherFailsNorPasses() {
    balancer.add("i-1", 80);
    probe =
        instance -> {
          throw new EnvironmentException("no route");
        };

    assertThatThrownBy(this::watch)
        .isInstanceOf(DeadlineException.class)
        .hasMessageContaining("no route");
  }

  @Test
  void instanceThatCannotBeAskedHidesNoFailureOfAnother() throws InterruptedException {
    Set<String> fleet = Set.of("i-1", "i-2", "i-3", "i-4", "i-5");
    fleet.forEach(id -> balancer.add(id, 80));
    probe =
        instance -> {
          if (!instance.equals("i-5")) {
            throw new EnvironmentException("no route");
          }
          return Optional.of("sick");
        };

    assertThat(watch(fleet)).containsOnlyKeys("i-5");
  }

  @Test
  void instanceThatAnswersAgainPasses() throws InterruptedException {
    balancer.add("i-1", 80);
    probe =
        instance -> {
          if (time.elapsed().toSeconds() < 100) {
            throw new EnvironmentException("no route");
          }
          return Optional.empty();
        };

    assertThat(watch()).isEmpty();
    assertThat(time.elapsed().toSeconds()).isBetween(100L, 110L);
  }

  @Test
  void lastLookAsksManyInstancesAtOnceAndReportsEveryFailure() throws InterruptedException {
    Set<String> fleet = new TreeSet<>();
    for (int i = 0; i < 300; i++) {
      fleet.add("i-" + i);
      balancer.add("i-" + i, 80);
    }
    CountDownLatch together = new CountDownLatch(30);
    probe =
        instance -> {
          if (time.elapsed().compareTo(MINUTE) < 0) {
            return Optional.empty();
          }
          together.countDown();
          assertThat(together.await(10, TimeUnit.SECONDS)).isTrue();
          return Optional.of("sick").filter(_ -> instance.endsWith("99"));
        };

    assertThat(watch(fleet)).containsOnlyKeys("i-99", "i-199", "i-299");
  }

  @Test
  void alarmInTheLastSecondsCondemnsTheRelease() {
    balancer.add("i-1", 80);
    alarm(() -> Optional.of("too many").filter(_ -> time.elapsed().toSeconds() >= 58));

    assertThatThrownBy(this::watch)
        .isInstanceOf(BadReleaseException.class)
        .hasMessageContaining("too many");
  }

  @Test
  void alarmThatCannotBeReadNeitherFailsNorPasses() {
    balancer.add("i-1", 80);
    alarm(() -> {
      throw new EnvironmentException("throttled");
    });

    assertThatThrownBy(this::watch)
        .isInstanceOf(DeadlineException.class)
        .hasMessageContaining("throttled");
  }

  /** A fleet of 10 with 6,000 requests a minute, whose data points arrive 150 s late. */
  private void countByMinute(long failedBefore, long failedSince) {
    Instant begun = time.now();
    FleetRequests.Source source =
        (from, to) -> {
          NavigableMap<Instant, Answers> minutes = new TreeMap<>();
          for (Instant minute = from;
              minute.isBefore(to) && minute.plusSeconds(150).isBefore(time.now());
              minute = minute.plus(MINUTE)) {
            minutes.put(
                minute, new Answers(6000, minute.isBefore(begun) ? failedBefore : failedSince));
          }
          return minutes;
        };
    fleets = List.of(new FleetRequests("tg/web", source, begun, 0.01, 10, time));
  }

  @Test
  void failuresThatAreCountedOnlyAfterTheWatchStillCondemnTheRelease() {
    balancer.add("i-1", 80);
    countByMinute(0, 30);

    assertThatThrownBy(this::watch)
        .isInstanceOf(BadReleaseException.class)
        .hasMessageContaining("tg/web has failed 30 of 6000 requests");
  }

  @Test
  void aFleetThatFailsAsOftenAsBeforePassesOnceAWholeMinuteIsCounted() throws InterruptedException {
    balancer.add("i-1", 80);
    countByMinute(120, 130);

    assertThat(watch()).isEmpty();
    assertThat(time.elapsed()).isBetween(MINUTE.multipliedBy(3), MINUTE.multipliedBy(6));
  }

  @Test
  void anIdleFleetIsNotWaitedFor() throws InterruptedException {
    balancer.add("i-1", 80);
    fleets =
        List.of(new FleetRequests("tg/web", (_, _) -> new TreeMap<>(), time.now(), 0.01, 10, time));

    assertThat(watch()).isEmpty();
    assertThat(time.elapsed()).isLessThan(MINUTE.plusSeconds(5));
  }

  private void alarm(Supplier<Optional<String>> raised) {
    alarms =
        new ReleaseAlarms(
            List.of("5xx"),
            _ ->
                List.of(
                    new ReleaseAlarms.Alarm("5xx", raised.get(), Optional.of(MINUTE), List.of())));
  }

  private void failsBetween(int from, int to) {
    balancer.alsoListed =
        () -> {
          long now = time.elapsed().toSeconds();
          return List.of(
              new Target(
                  "i-1",
                  CANARY,
                  from <= now && now < to ? Target.State.OUT_OF_SERVICE : Target.State.IN_SERVICE,
                  ""));
        };
  }

  private Map<String, String> watch() throws InterruptedException {
    return watch(Set.of("i-1"));
  }

  private Map<String, String> watch(Set<String> instances) throws InterruptedException {
    return new ReleaseHealthWatch(
            List.of(new Post(balancer, book)),
            probe,
            0.01,
            alarms,
            fleets,
            Duration.ofSeconds(5),
            MINUTE.multipliedBy(5),
            time)
        .watch(instances, MINUTE, FakeOperationContext.builder().build().progress());
  }
}
