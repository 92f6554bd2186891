package io.ec2cluster.internal.agent.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.dns.Weighted;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.ReplicaPool;
import io.ec2cluster.spi.Member;
import io.ec2cluster.testing.FakeOperationContext;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReaderReroutingTest {
  private static final Member SECOND = new Member("i-2", "127.0.0.2", 1);
  private static final Member THIRD = new Member("i-3", "127.0.0.3", 1);

  private final FakeOperationContext context = FakeOperationContext.builder().build();
  private final ReplicaPool pool = RoleSteps.pool(context);

  @BeforeEach
  void join() throws InterruptedException {
    pool.join("i-2", SECOND.host());
    pool.join("i-3", THIRD.host());
  }

  @Test
  void theLastReplicaStaysAMemberWithoutReadersUntilItJoinsAgain() throws InterruptedException {
    new ReaderRerouting(context).of(List.of(THIRD));
    assertThat(pool.members()).hasSize(1);

    new ReaderRerouting(context).of(List.of(SECOND));
    assertThat(serving()).containsExactly("i-1");
    assertThat(ReplicaPool.of(pool.members(), "i-2")).isPresent();

    pool.join("i-2", SECOND.host());
    assertThat(serving()).contains("i-2");
  }

  @Test
  void aMemberThatIsBackAtAnotherAddressStays() throws InterruptedException {
    pool.join("i-3", "127.0.0.33");

    assertThat(new ReaderRerouting(context).of(List.of(THIRD))).isEmpty();
    assertThat(serving()).containsExactly("i-2", "i-3");
  }

  private List<String> serving() {
    return pool.members().stream()
        .flatMap(set -> set.weighted().stream())
        .filter(member -> member.weight() > 0)
        .map(Weighted::setIdentifier)
        .toList();
  }
}
