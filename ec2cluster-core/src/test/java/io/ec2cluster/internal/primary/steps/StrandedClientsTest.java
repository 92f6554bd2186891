package io.ec2cluster.internal.primary.steps;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.spi.ClientSessions;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the defaults, a client can have the old address for 150 s. Each look is a new process. */
class StrandedClientsTest {
  private final FakeTime time = new FakeTime();
  private final List<Long> sweeps = new ArrayList<>();
  private final FakeOperationContext context;
  private boolean busy;

  StrandedClientsTest(@TempDir Path state) {
    context = FakeOperationContext.builder().time(time).stateDirectory(state).build();
  }

  @Test
  void formerPrimaryDisconnectsEverybodyOnceWhenNoClientHasItsAddress()
      throws InterruptedException {
    RoleRecord record = published("i-2", 2);
    clients().expect();

    lookAfter(150, record);
    lookAfter(5, record);
    lookAfter(5, record);

    assertThat(sweeps).containsExactly(5L);
    assertThat(context.notes()).singleElement().asString().contains("'ec2cluster pool check'");
  }

  @Test
  void transactionIsAwaitedForAsLongAsItTakes() throws InterruptedException {
    RoleRecord record = published("i-2", 2);
    clients().expect();
    busy = true;

    lookAfter(155, record);
    busy = false;
    lookAfter(7200, record);

    assertThat(sweeps).containsExactly(5L, 7205L);
    assertThat(clients().areExpected(record)).isFalse();
  }

  @Test
  void otherReplicaKeepsItsReaders() throws InterruptedException {
    RoleRecord record = published("i-2", 2);

    lookAfter(155, record);

    assertThat(sweeps).isEmpty();
  }

  @Test
  void nobodyIsExpectedInANewClusterOrOnAPrimary() {
    assertThat(clients().areExpected(published("i-2", 1))).isFalse();
    clients().expect();
    assertThat(clients().areExpected(published("i-1", 3))).isFalse();
  }

  private void lookAfter(int seconds, RoleRecord record) throws InterruptedException {
    time.sleep(Duration.ofSeconds(seconds));
    assertThat(clients().areExpected(record)).isTrue();
    assertThat(clients().disconnect(record)).as("writers").isOne();
  }

  private StrandedClients clients() {
    return new StrandedClients(
        context,
        new ClientSessions() {
          @Override
          public int disconnectWriters() {
            return 1;
          }

          @Override
          public boolean disconnectOlderThan(Duration age) {
            sweeps.add(age.toSeconds());
            return !busy;
          }
        });
  }

  private RoleRecord published(String owner, long epoch) {
    return new RoleRecord(
        "maindb",
        Optional.empty(),
        Optional.empty(),
        new Owner(owner, "10.0.0.2", 5432),
        epoch,
        "nonce",
        RoleState.PUBLISHED,
        true,
        Optional.empty(),
        time.now(),
        Optional.of(time.now()),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        OptionalLong.empty());
  }
}
