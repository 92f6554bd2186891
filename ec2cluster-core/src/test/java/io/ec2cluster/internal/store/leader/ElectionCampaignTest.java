package io.ec2cluster.internal.store.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.api.Election;
import io.ec2cluster.coordination.Coordination;
import io.ec2cluster.coordination.Lease;
import io.ec2cluster.coordination.Leases;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.FakeOperationContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Contenders in simulated time, over a table that fails and forgets. */
class ElectionCampaignTest {
  private static final RecordKey KEY = RecordKey.of("election", "svc", "jobs");
  private static final Duration LENGTH = Duration.ofSeconds(10);
  private static final DnsName NAME = DnsName.of("leader.example.com");

  @Test
  void oneLeadsSoonAgainWithAGreaterTokenWhateverTheTableDoes() {
    for (int seed = 0; seed < 60; seed++) {
      World world = new World(seed);
      SplittableRandom random = world.random;
      world.join();
      world.run(1);
      for (int round = 0; round < 4; round++) {
        world.join();
        world.join();
        world.run(1);
        world.failing = () -> world.time.elapsed().toSeconds() % 6 == 0 || random.nextInt(20) == 0;
        world.run(random.nextInt(8));
        // It is cut off, and believes in its term for as long as it may.
        List<ElectionCampaign> cutOff = world.leaders();
        world.connected.removeAll(cutOff);
        if (random.nextBoolean()) {
          world.deleteItem();
        }
        world.run(15);

        assertThat(world.leaders()).as("seed %d", seed).hasSize(1).noneMatch(cutOff::contains);
        world.failing = () -> false;
      }
    }
  }

  @Test
  void aLivingLeaderPutsItsDeletedItemBack() {
    World world = new World(1);
    ElectionCampaign leader = world.join();
    ElectionCampaign other = world.join();
    world.run(1);
    Election.Term term = leader.term().orElseThrow();

    world.deleteItem();
    world.run(30);

    assertThat(other.readLeader()).contains(leader.asLeader(term));
  }

  @Test
  void tokensGrowWhenNobodyRemembersTheLastOne() {
    World world = new World(1);
    ElectionCampaign first = world.join();
    first.contend();
    long token = first.term().orElseThrow().token();
    world.deleteItem();
    world.connected.remove(first);
    world.time.advance(LENGTH);

    ElectionCampaign second = world.join();
    second.contend();

    assertThat(second.term().orElseThrow().token()).isGreaterThan(token);
  }

  @Test
  void aFreeItemFromABackupDoesNotEndTheWait() {
    World world = new World(1);
    ElectionCampaign first = world.join();
    world.run(1);
    first.release();
    StoredRecord backup = world.table.read(KEY).orElseThrow();
    ElectionCampaign second = world.join();
    world.run(1);

    world.connected.remove(first);
    world.table.put(world.table.read(KEY), backup);
    world.run(11);

    assertThat(world.leaders()).containsExactly(second);
  }

  @Test
  void aNameWhoseTokenIsAheadOfTheClockIsTakenOver() {
    World world = new World(1);
    long ahead = world.time.now().plusSeconds(3600).toEpochMilli();
    new LeaderDnsName(world.zone, KEY, RecordSet.pointing(NAME, LENGTH, "10.9.9.9")).publish(ahead);

    ElectionCampaign leader = world.join();
    world.run(2);

    assertThat(leader.term()).contains(new Election.Term(ahead + 1));
    assertThat(world.zone.list(NAME)).contains(RecordSet.pointing(NAME, LENGTH, "10.0.0.0"));
  }

  @Test
  void aHeartbeatThatArrivedUnnoticedCostsNeitherTheTermNorTheRelease() {
    World world = new World(1);
    ElectionCampaign leader = world.join();
    world.run(1);
    Election.Term term = leader.term().orElseThrow();
    AtomicInteger moment = new AtomicInteger();
    world.failing = () -> List.of(2, 3).contains(moment.incrementAndGet());

    world.run(20);
    assertThat(leader.term()).contains(term);
    moment.set(0);
    leader.renew();

    assertThat(leader.release()).isTrue();
    assertThat(world.join().readLeader()).isEmpty();
  }

  @Test
  void aContenderThatNoLongerPollsStopsNamingADeadLeader() {
    World world = new World(1);
    ElectionCampaign leader = world.join();
    ElectionCampaign gone = world.join();
    world.run(1);
    world.connected.remove(gone);
    world.run(5);
    world.connected.remove(leader);
    assertThat(gone.readLeader()).contains(leader.asLeader(leader.term().orElseThrow()));

    world.time.advance(LENGTH);

    assertThat(gone.readLeader()).isEmpty();
  }

  @Test
  void aLeaderYieldsAtItsNextHeartbeatToOneThatFoundNoItem() {
    World world = new World(1);
    ElectionCampaign old = world.join();
    world.run(5);
    long token = old.term().orElseThrow().token();
    world.deleteItem();
    ElectionCampaign newcomer = world.join();
    newcomer.contend();

    old.renew();

    assertThat(world.leaders()).containsExactly(newcomer);
    assertThat(newcomer.term().orElseThrow().token()).isGreaterThan(token);
  }

  @Test
  void aClaimThatIsAnsweredTooLateBeginsNoTerm() {
    World world = new World(1);
    ElectionCampaign slow = world.join();
    world.connected.remove(slow);
    world.failing =
        () -> {
          if (world.table.writes() == 1) {
            world.time.advance(LENGTH);
          }
          return false;
        };

    slow.contend();

    assertThat(world.table.read(KEY)).isPresent();
    assertThat(slow.term()).isEmpty();
  }

  @Test
  void anUnreadableTableIsNotTakenForNoLeader() {
    World world = new World(1);
    world.failing = () -> true;

    assertThatThrownBy(world.join()::readLeader).isInstanceOf(EnvironmentException.class);
  }

  @Test
  void takesTurnsWithThePlainLeaseOfEarlierReleases() throws InterruptedException {
    World world = new World(1);
    Leases earlier = new Coordination(world.table, world.time, world.random).leases();
    ElectionCampaign campaign = world.join();
    try (Lease held = earlier.acquire(KEY, "old", LENGTH, Duration.ZERO).orElseThrow()) {
      world.run(5);
      assertThat(campaign.readLeader())
          .contains(new Election.Leader("old", new Election.Term(held.token())));
    }
    world.run(1);
    long token = campaign.term().orElseThrow().token();
    assertThat(earlier.acquire(KEY, "old", LENGTH, Duration.ZERO)).isEmpty();

    campaign.release();

    assertThat(earlier.acquire(KEY, "old", LENGTH, Duration.ZERO).map(Lease::token))
        .contains(token + 1);
  }

  /** Checks after each step that at most one leads, and that tokens grow. */
  private static final class World {
    final FakeTime time = new FakeTime();
    final FakeRecordTable table = new FakeRecordTable();
    final FakeHostedZone zone = FakeHostedZone.of("example.com");
    final List<ElectionCampaign> all = new ArrayList<>();
    final List<ElectionCampaign> connected = new ArrayList<>();
    final SplittableRandom random;
    final int seed;
    BooleanSupplier failing = () -> false;
    long lastToken;

    World(int seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
    }

    ElectionCampaign join() {
      String host = "10.0.0." + all.size();
      Cloud cloud =
          new FakeCloud(InstanceMetadata.of(Map.of("instance-id", "i-1")), zone)
              .records(new HookedTable(table, this::mayFail));
      ElectionCampaign campaign =
          new ElectionCampaign(
              FakeOperationContext.builder().cloud(cloud).time(time).seed(random.nextInt()).build(),
              KEY,
              host,
              LENGTH,
              Optional.of(RecordSet.pointing(NAME, LENGTH, host)));
      all.add(campaign);
      connected.add(campaign);
      time.after(Duration.ZERO, () -> step(campaign));
      return campaign;
    }

    void mayFail() {
      if (failing.getAsBoolean()) {
        throw new EnvironmentException("the table fails");
      }
    }

    void step(ElectionCampaign campaign) {
      if (!connected.contains(campaign)) {
        return;
      }
      if (campaign.term().isPresent()) {
        campaign.renew();
      } else {
        campaign.contend();
        campaign.term().ifPresent(this::begun);
      }
      campaign.publish();
      time.after(campaign.interval(), () -> step(campaign));
    }

    void begun(Election.Term term) {
      assertThat(leaders()).as("seed %d", seed).hasSize(1);
      assertThat(term.token()).as("seed %d", seed).isGreaterThan(lastToken);
      lastToken = term.token();
    }

    List<ElectionCampaign> leaders() {
      return all.stream().filter(one -> one.term().isPresent()).toList();
    }

    void deleteItem() {
      table.delete(table.read(KEY).orElseThrow());
    }

    void run(int seconds) {
      time.advance(Duration.ofSeconds(seconds));
    }
  }
}
