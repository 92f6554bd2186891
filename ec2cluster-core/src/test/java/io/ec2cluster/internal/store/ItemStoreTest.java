package io.ec2cluster.internal.store;

import static io.ec2cluster.internal.store.TwoStores.joining;
import static io.ec2cluster.internal.store.TwoStores.member;
import static io.ec2cluster.internal.store.TwoStores.primary;
import static io.ec2cluster.internal.store.TwoStores.record;
import static io.ec2cluster.internal.store.TwoStores.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.TwoStores.Call;
import io.ec2cluster.spi.ClusterAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ItemStoreTest {
  private static final String STORED =
      "authority copied=3&form=active&later=1&move=m&named=0&pools=replica.maindb.example.com&revision=3&v=2"
          + ";primary.maindb.example.com,A,5,,,10.0.0.1"
          + ";_ec2cluster.primary.maindb.example.com,TXT,5,,,\"v=1\" \"owner=i-1\" \"nonce=0\" \"token=7/0\""
          + ";replica.maindb.example.com,A,5,i-2,10,10.0.0.2|4|abc|failover token=7";

  private final TwoStores stores = new TwoStores();
  private final Optional<StoredRecord> first = Optional.of(stores.item().heartbeat());
  private final StoredRecord second = stores.beat(2);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIdleHeartbeatIsOneRequest(boolean inTable) {
    ItemStore items = stores.move(stores.process(), inTable).items();
    stores.calls.clear();

    assertThat(items.replaceHeartbeat(first, second)).contains(second);
    assertThat(stores.calls).containsExactly(Call.PUT);
    assertThat(items.holdsRole()).isEqualTo(inTable);
  }

  @Test
  void aChangeOfThePoolIsNoHeartbeatAndHindersNone() {
    ItemStore items = stores.move(stores.process(), true).items();
    view(stores.process()).apply(joining(member(3)));

    assertThat(stores.process().items().heartbeat()).isEqualTo(first);
    assertThat(items.replaceHeartbeat(first, second)).contains(second);
    assertThat(view(stores.process()).pool()).contains(member(3));
    assertThat(stores.process().items().replaceHeartbeat(first, stores.beat(2))).contains(second);
  }

  @Test
  void aHeartbeatIsNotRepeatedAfterItsTime() {
    Duration limit = Duration.ofSeconds(1);
    stores.move(stores.process(), true);
    stores.before(Call.READ, () -> stores.time.advance(limit));

    assertThatThrownBy(
            () -> stores.process().items().answeringWithin(limit).replaceHeartbeat(first, second))
        .hasMessageContaining("in time");
  }

  @Test
  void theStoredFormStaysReadable() {
    TableItem item = parsed(STORED);

    assertThat(item.heartbeat())
        .isEqualTo(new StoredRecord(stores.key, "failover token=7", 4, "abc"));
    assertThat(item.names().orElseThrow().sets())
        .containsExactlyInAnyOrder(
            RecordSet.of(
                TwoStores.NAMES.record(),
                RecordType.TXT,
                TwoStores.TTL,
                "\"v=1\" \"owner=i-1\" \"nonce=0\" \"token=7/0\""),
            primary(1),
            member(2));
    assertThat(item.withHeartbeat(second).stored().value()).contains("later=1");
  }

  @Test
  void aStoredForwardingStaysReadable() {
    String fields =
        "&to=primary.newdb.example.com&to-host=10.0.0.9&to-pool=replica.newdb.example.com&to-port=8008&v=2";

    assertThat(parsed(STORED.replace("&v=2", fields)).names().orElseThrow().forwardsTo())
        .contains(
            new ClusterAddress(
                "primary.newdb.example.com",
                Optional.of("replica.newdb.example.com"),
                "10.0.0.9",
                8008));
  }

  @Test
  void separatorsInValuesSurvive() {
    StoredNames names =
        StoredNames.moving("m", record("a|b;c,d%e+f", 1), Set.of())
            .notCopied("é|;\n&=", FakeTime.START);

    assertThat(parsed(stores.item().withNames(names).stored().value()).names()).contains(names);
  }

  @ParameterizedTest
  @ValueSource(strings = {"&v=2", "active", "|4|abc", ",TXT", ",5,,", "revision=3"})
  void aDamagedItemIsRefused(String missing) {
    assertThatThrownBy(() -> parsed(STORED.replace(missing, "")))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("cannot read");
  }

  private TableItem parsed(String text) {
    return TableItem.of(new StoredRecord(stores.key, text, 9, "def"), Optional.empty());
  }
}
