package io.ec2cluster.postgres.internal.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three poolers on a primary with 97 connections, which all decide at the same moment. */
class ConnectionBudgetTest {
  private static final int CAPACITY = 97;

  private final List<List<Pool>> poolers = new ArrayList<>(Collections.nCopies(3, List.of()));
  private int direct;
  private int wanted = 20;

  @Test
  void aBusyPoolGetsWhatQuietPoolsAndMembersLeave() {
    load(0, Stream.concat(pools(1, 50).stream(), pools(40, 1).stream()).toList());

    settle();

    assertThat(poolers.get(0).get(0).busy()).isEqualTo(20);
    assertThat(poolers.get(0)).allMatch(pool -> pool.busy() > 0);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 77", "1, 30, 47", "3, 0, 75", "20, 0, 60", "60, 0, 60", "85, 0, 85"})
  void oneMemberMayUseAllThatIsFree(int pools, int directly, int expected) {
    wanted = 100;
    direct = directly;
    load(0, pools(pools, 100));

    settle();

    assertThat(held(0)).isEqualTo(expected);
    assertThat(poolers.get(0)).allMatch(pool -> pool.busy() > 0);
  }

  @Test
  void membersThatGetBusyLaterGetTheirPart() {
    load(0, pools(4, 50));
    settle();
    load(1, pools(4, 50));
    load(2, pools(4, 50));

    settle();

    assertThat(List.of(held(0), held(1), held(2))).allMatch(held -> held >= 20 && held <= 28);
  }

  @Test
  void manyUsersAreServedBesideAnotherMembersBusyPool() {
    load(1, pools(1, 50));
    settle();
    load(0, pools(60, 3));

    settle();

    assertThat(poolers.get(0)).allMatch(pool -> pool.busy() == 1);
    assertThat(held(1)).isEqualTo(20);
  }

  @Test
  void morePoolsThanConnectionsKeepNoIdleOnes() {
    ConnectionBudget budget = new ConnectionBudget(CAPACITY, 3, 0);

    assertThat(budget.limits(pools(60, 1), wanted, 60).crowded()).isFalse();
    assertThat(budget.limits(pools(150, 1), wanted, 150).crowded()).isTrue();
  }

  @Test
  void aNewPoolGetsAConnectionWhileLongTransactionsHoldTheWholeShare() {
    List<Pool> pools = new ArrayList<>(Collections.nCopies(7, pool(11, 0)));
    pools.add(pool(0, 1));

    assertThat(new ConnectionBudget(CAPACITY, 3, 77).limits(pools, wanted, 8).total())
        .isEqualTo(78);
  }

  @Test
  void anUnusedPoolerIsReadyForAllItsPoolsAtOnce() {
    assertThat(new ConnectionBudget(CAPACITY, 3, 0).limits(List.of(), wanted, 5))
        .isEqualTo(new PoolLimits(5, 25, false));
  }

  @Test
  void aForwardingPoolerKeepsToItsPart() {
    assertThat(
            new ConnectionBudget(CAPACITY, 3, 0).forwarded().limits(List.of(pool(25, 50)), 99, 1))
        .isEqualTo(new PoolLimits(25, 25, false));
  }

  private static Pool pool(int busy, int waiting) {
    return new Pool("shop", "app", busy, 0, waiting, Duration.ZERO);
  }

  private static List<Pool> pools(int count, int clients) {
    return Collections.nCopies(count, pool(0, clients));
  }

  private void load(int member, List<Pool> pools) {
    poolers.set(member, pools);
  }

  private int held(int member) {
    return poolers.get(member).stream().mapToInt(Pool::busy).sum();
  }

  private int sessions() {
    return direct + held(0) + held(1) + held(2);
  }

  /** Runs the rounds of twelve seconds, in none of which the primary may be full. */
  private void settle() {
    for (int round = 0; round < 12; round++) {
      ConnectionBudget budget = new ConnectionBudget(CAPACITY, poolers.size(), sessions());
      poolers.replaceAll(pools -> within(budget.limits(pools, wanted, pools.size()), pools));
      assertThat(sessions()).as("round %s", round).isLessThanOrEqualTo(CAPACITY - 3);
    }
  }

  /** As in PgBouncer, the first pools of a database take what its limit allows. */
  private static List<Pool> within(PoolLimits limits, List<Pool> pools) {
    int free =
        limits.total() - pools.stream().mapToInt(one -> Math.min(one.busy(), limits.size())).sum();
    List<Pool> next = new ArrayList<>();
    for (Pool pool : pools) {
      int kept = Math.min(pool.busy(), limits.size());
      int more = Math.max(0, Math.min(free, Math.min(pool.demand(), limits.size()) - kept));
      free -= more;
      next.add(pool(kept + more, pool.demand() - kept - more));
    }
    return next;
  }
}
