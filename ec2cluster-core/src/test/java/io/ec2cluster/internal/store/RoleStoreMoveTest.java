package io.ec2cluster.internal.store;

import static io.ec2cluster.internal.store.TwoStores.POOL;
import static io.ec2cluster.internal.store.TwoStores.TTL;
import static io.ec2cluster.internal.store.TwoStores.joining;
import static io.ec2cluster.internal.store.TwoStores.member;
import static io.ec2cluster.internal.store.TwoStores.primary;
import static io.ec2cluster.internal.store.TwoStores.record;
import static io.ec2cluster.internal.store.TwoStores.role;
import static io.ec2cluster.internal.store.TwoStores.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.internal.store.TwoStores.Call;
import io.ec2cluster.internal.store.TwoStores.Death;
import io.ec2cluster.internal.store.TwoStores.Fate;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RoleStoreMoveTest {
  private final TwoStores stores = new TwoStores();

  @ParameterizedTest
  @EnumSource(Fate.class)
  void aMoveCanBeRepeatedAfterAFaultAtAnyCall(Fate fate) {
    for (boolean toTable : List.of(true, false)) {
      int call = 1;
      while (disturbAndRepeat(toTable, call, fate)) {
        call++;
      }
      assertThat(call).isGreaterThan(10);
    }
  }

  private static boolean disturbAndRepeat(boolean toTable, int number, Fate fate) {
    TwoStores both = new TwoStores();
    StoredRecord beat = both.item().heartbeat();
    both.move(both.process(), !toTable);
    both.calls.clear();
    both.network = call -> both.calls.size() == number ? fate : Fate.ANSWERED;
    try {
      both.move(both.process(), toTable);
    } catch (EnvironmentException | Death cutOff) {
      // It is repeated below.
    }
    boolean reached = both.calls.size() >= number;
    both.heal();
    assertUnchanged(both, beat);
    both.move(both.process(), toTable);
    assertThat(both.shown().isMirror()).isEqualTo(toTable);
    assertThat(both.item().names().isPresent()).isEqualTo(toTable);

    both.move(both.process(), !toTable);
    both.deliverAll();
    new DnsMirror(both.process()).catchUp();
    assertThat(both.shown().isMirror()).isEqualTo(!toTable);
    assertUnchanged(both, beat);
    return reached;
  }

  private static void assertUnchanged(TwoStores both, StoredRecord beat) {
    both.calls.clear();
    assertThat(role(both.process()).values().get(0)).startsWith(record("i-1", 0).values().get(0));
    assertThat(view(both.process()).read().primary()).contains(primary(1));
    assertThat(view(both.process()).pool()).containsExactly(member(2));
    assertThat(both.process().items().heartbeat()).contains(beat);
    assertThat(both.calls).doesNotContain(Call.APPLY, Call.PUT);
  }

  private RoleStoreMove begun() {
    RoleStoreMove move = new RoleStoreMove(stores.process());
    move.beginToTable(record("i-1", 0), stores.random);
    return move;
  }

  @Test
  void aChangeOfTheRoleBeforeTheCommitCallsTheMoveOff() {
    RoleStoreMove move = begun();
    stores.before(Call.APPLY, () -> stores.promote(stores.process(), 2));

    assertThat(move.finish()).isFalse();
    assertThat(stores.item().names()).isEmpty();
    assertThat(role(stores.process())).isEqualTo(record("i-2", 2));
  }

  @Test
  void anOutdatedListingDoesNotCallACommittedMoveOff() {
    RoleStoreMove move = begun();
    stores.before(Call.APPLY, () -> stores.outdated.add(List.of(record("i-1", 99))));

    assertThat(move.finish()).isTrue();
  }

  @Test
  void aChangeOfThePoolBeforeTheCommitIsTakenAlong() {
    RoleStoreMove move = begun();
    stores.before(Call.APPLY, () -> stores.zone.put(member(3)));

    assertThat(move.finish()).isTrue();
    assertThat(view(stores.process()).pool()).containsExactly(member(2), member(3));
  }

  @Test
  void aJoinThatReachesTheMirrorIsRepeatedInTheTable() throws InterruptedException {
    stores.before(Call.APPLY, () -> stores.move(stores.process(), true));

    new ReplicaPool(view(stores.process()), POOL, TTL, 10, stores.time, stores.random)
        .join("i-3", "10.0.0.3");

    assertThat(stores.item().names().orElseThrow().sets()).contains(member(3));
  }

  @Test
  void aProcessThatHasJustSeenFormatOneDoesNotWriteTheMirror() {
    ZoneAndTable process = stores.process();
    assertThat(role(process)).isEqualTo(record("i-1", 0));
    stores.move(stores.process(), true);

    view(process).apply(joining(member(3)));

    assertThat(stores.zone.list(POOL)).containsExactly(member(2));
  }

  @Test
  void theItemIsNotFrozenByACallerWhoCannotWriteTheZone() {
    ZoneAndTable process = stores.move(stores.process(), true);
    stores.network = call -> call == Call.APPLY ? Fate.LOST : Fate.ANSWERED;

    assertThatThrownBy(() -> stores.move(process, false)).isInstanceOf(EnvironmentException.class);
    assertThat(stores.item().names().orElseThrow().isActive()).isTrue();
  }

  @Test
  void aTableThatComesBackAfterAForcedMoveDecidesNothing(@TempDir Path folder) {
    Optional<Path> note = Optional.of(folder.resolve("note"));
    ZoneAndTable agent = stores.move(stores.process(note), true);
    RoleStoreMove move = new RoleStoreMove(stores.process());
    assertThat(move.rescue(stores.random)).as("while the table answers").isEmpty();
    stores.tableDown();
    move.force(move.rescue(stores.random).orElseThrow());
    assertThat(role(agent).toString()).contains("v=1").doesNotContain("token", "mirror");
    stores.promote(agent, 2);
    stores.heal();

    ZoneAndTable restarted = stores.process(note);
    assertThat(restarted.items().heartbeat()).isPresent();
    assertThat(role(restarted)).isEqualTo(record("i-2", 2));
    new DnsMirror(restarted).catchUp();
    assertThat(stores.item().names()).isEmpty();
    assertThat(stores.shown().set()).isEqualTo(record("i-2", 2));
  }

  @Test
  void aPrimaryThatWasOffLearnsOfAForcedMoveBeforeItStarts(@TempDir Path folder) {
    Optional<Path> note = Optional.of(folder.resolve("note"));
    stores.move(stores.process(note), true);
    stores.tableDown();
    ZoneAndTable survivor = stores.process();
    RoleStoreMove move = new RoleStoreMove(survivor);
    move.force(move.rescue(stores.random).orElseThrow());
    stores.promote(survivor, 2);
    stores.heal();
    ZoneAndTable booted = stores.process(note);
    assertThat(role(booted).toString()).as("by the item").contains("i-1");

    RoleStorage storage = new RoleStorage(booted, true);

    assertThatThrownBy(() -> storage.requireCurrentItem(Optional::empty))
        .hasMessageContaining("is no copy");
    stores.zoneDown();
    assertThatThrownBy(() -> storage.requireCurrentItem(() -> Optional.of("i-2")))
        .hasMessageContaining("i-2 serves writers");
    storage.requireCurrentItem(Optional::empty);
    stores.heal();

    new DnsMirror(booted).compare();
    storage.requireCurrentItem(Optional::empty);

    assertThat(role(booted)).isEqualTo(record("i-2", 2));
  }
}
