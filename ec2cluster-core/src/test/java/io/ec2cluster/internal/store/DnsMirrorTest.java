package io.ec2cluster.internal.store;

import static io.ec2cluster.internal.store.TwoStores.NAMES;
import static io.ec2cluster.internal.store.TwoStores.POOL;
import static io.ec2cluster.internal.store.TwoStores.batch;
import static io.ec2cluster.internal.store.TwoStores.joining;
import static io.ec2cluster.internal.store.TwoStores.leaving;
import static io.ec2cluster.internal.store.TwoStores.member;
import static io.ec2cluster.internal.store.TwoStores.primary;
import static io.ec2cluster.internal.store.TwoStores.record;
import static io.ec2cluster.internal.store.TwoStores.replacing;
import static io.ec2cluster.internal.store.TwoStores.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.TwoStores.Call;
import io.ec2cluster.role.StorageReport;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.ClusterAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DnsMirrorTest {
  private static final ClusterAddress OTHER =
      new ClusterAddress(
          "primary.new.example.org", Optional.of("replica.new.example.org"), "10.0.0.9", 8008);

  private final TwoStores stores = new TwoStores();
  private final ZoneAndTable process = stores.move(stores.process(), true);
  private final DnsMirror mirror = new DnsMirror(process);
  private final RoleStorage storage = new RoleStorage(process, true);

  @Test
  void aSlowCopyDoesNotUndoALaterOne() {
    stores.promote(process, 2);
    stores.before(
        Call.APPLY,
        () -> {
          stores.promote(stores.process(), 3);
          new DnsMirror(stores.process()).catchUp();
        });

    mirror.catchUp();

    assertThat(stores.zone.contents()).contains(primary(3));
    assertThat(storage.readReport().changesBehind()).isZero();
  }

  @Test
  void aPoolThatTheZoneRefusesDoesNotHoldThePrimaryNameBack() {
    RecordSet foreign = RecordSet.pointing(TwoStores.POOL, TwoStores.TTL, "other.example.org");
    stores.zone.apply(TwoStores.batch().delete(TwoStores.member(2)).create(foreign).build());
    stores.promote(process, 2);

    assertThat(storage.tryMirror()).isFalse();

    assertThat(stores.zone.contents()).contains(primary(2), foreign);
    assertThat(storage.readReport().problem()).isPresent();
    stores.zone.apply(TwoStores.batch().delete(foreign).build());
    assertThat(storage.tryMirror()).isTrue();
    assertThat(stores.zone.contents()).contains(TwoStores.member(2));
  }

  @Test
  void aRestoredTableDoesNotTakeTheNamesBack() {
    StoredRecord old = stores.item().stored();
    stores.promote(process, 2);
    mirror.catchUp();
    stores.table.put(Optional.of(stores.item().stored()), old);

    assertThatThrownBy(mirror::compare).hasMessageContaining("restored");
    assertThat(stores.zone.contents()).contains(primary(2));
  }

  @Test
  void anEmptyPoolShowsThePrimaryInTheMirrorAlone() {
    view(process).apply(leaving(member(2)));
    mirror.catchUp();
    assertThat(stores.zone.list(POOL))
        .extracting(RecordSet::target)
        .containsExactly(primary(1).target());
    assertThat(view(process).pool()).isEmpty();

    stores.move(process, false);
    assertThat(stores.zone.list(POOL)).isEmpty();
  }

  @Test
  void forwardedNamesAreAliasesInTheMirrorAlone() {
    storage.forward(Optional.of(OTHER));
    stores.promote(stores.process(), 2);
    mirror.catchUp();

    assertThat(
            Stream.of(NAMES.primary(), POOL)
                .flatMap(name -> stores.zone.list(name).stream())
                .flatMap(set -> set.target().stream()))
        .containsExactly("primary.new.example.org", "replica.new.example.org");
    assertThat(view(process).pool()).containsExactly(member(2));
    assertThat(storage.primaryHost(Optional.empty())).isEqualTo(primary(2).target());
    assertThat(new RoleStorage(stores.process(), true).readReport().forwardsTo())
        .contains(OTHER.primaryName());

    storage.forward(Optional.empty());
    mirror.catchUp();

    assertThat(stores.zone.contents()).containsOnly(stores.shown().set(), primary(2), member(2));
  }

  @Test
  void aNameWithAnotherRecordCannotBeForwarded() {
    storage.requireRoomForAliases();
    RecordSet text = RecordSet.of(NAMES.primary(), RecordType.TXT, TwoStores.TTL, "\"ours\"");
    stores.zone.apply(batch().create(text).build());

    assertThatThrownBy(storage::requireRoomForAliases).hasMessageContaining("ours");
  }

  @Test
  void aDissolvedClusterHasNoNames() {
    view(process).apply(leaving(member(2)).withPrimary(List.of(primary(1)), List.of()));
    mirror.catchUp();

    assertThat(stores.zone.contents()).containsExactly(stores.shown().set());
  }

  @Test
  void theNameIsUsedOnlyAfterItsCopy() {
    Optional<Instant> published = Optional.of(stores.time.now());
    stores.promote(process, 2);
    assertThat(storage.primaryHost(published)).isEqualTo(primary(2).target());

    stores.time.advance(Duration.ofHours(1));
    mirror.catchUp();
    ClusterSettings settings = ClusterSettings.builder("maindb").build();
    try (Cloud aws =
        AwsCloud.builder(settings)
            .metadata(process.backEnd()::metadata)
            .time(stores.time)
            .build()) {
      RoleStorage onAws =
          new RoleStorage(
              new ZoneAndTable(
                  aws,
                  "maindb",
                  NAMES,
                  "beats",
                  false,
                  process.cache(),
                  stores.time,
                  Optional.empty()),
              true);
      assertThat(onAws.primaryHost(published)).isEmpty();
      stores.time.advance(settings.dns().settle());
      assertThat(onAws.primaryHost(published)).contains(NAMES.primary().text());
    }
  }

  @Test
  void theOwnerCopiesAtOnceAndOthersLater() {
    AtomicInteger woken = new AtomicInteger();
    DnsMirrorSchedule owner = storage.schedule("i-2", woken::incrementAndGet);
    DnsMirrorSchedule other = new DnsMirrorSchedule(process, "i-3");
    stores.promote(stores.process(), 2);
    assertThat(process.items().heartbeat()).isPresent();

    assertThat(woken).hasValue(1);
    assertThat(owner.idleFor()).isZero();
    run(other, 5);
    assertThat(stores.zone.contents()).contains(primary(1));
    run(other, 1);
    assertThat(stores.zone.contents()).contains(primary(2));
  }

  @Test
  void aClaimWaitsForItsPublicationWhichIsCopiedAtOnce() {
    DnsMirrorSchedule owner = new DnsMirrorSchedule(process, "i-2");
    RecordSet old = TwoStores.role(process);
    RecordSet claim =
        RecordSet.of(
            old.name(),
            old.type(),
            old.ttl(),
            record("i-2", 1).values().get(0).replace("=published", "=claimed"));

    TwoStores.view(process).apply(replacing(old, claim));
    assertThat(owner.idleFor()).isEqualTo(DnsMirrorSchedule.PROMOTION);

    stores.promote(process, 2);
    assertThat(owner.idleFor()).isZero();
  }

  @Test
  void anIdleClusterComparesOnceAnHour() {
    DnsMirrorSchedule owner = new DnsMirrorSchedule(process, "i-1");
    stores.calls.clear();
    run(new DnsMirrorSchedule(process, "i-2"), 3601);
    assertThat(stores.calls).isEmpty();

    run(owner, 3600);
    assertThat(stores.calls)
        .filteredOn(call -> call != Call.READ)
        .containsExactly(Call.LIST, Call.LIST);
    stores.zone.put(member(9));
    run(owner, 1);
    assertThat(stores.zone.list(POOL)).containsExactly(member(2));
  }

  @Test
  void anOutageIsReportedAndMadeUpFor() {
    DnsMirrorSchedule owner = new DnsMirrorSchedule(process, "i-2");
    stores.zoneDown();
    stores.promote(process, 2);

    assertThatThrownBy(owner::runDue).isInstanceOf(EnvironmentException.class);
    assertThat(owner.idleFor()).isPositive();
    assertThat(storage.readReport())
        .isEqualTo(
            new StorageReport(
                2,
                Optional.of("beats"),
                Optional.empty(),
                1,
                Optional.of(FakeTime.START),
                Optional.of("no answer to LIST"),
                Optional.empty()));
    stores.heal();
    run(owner, 2);
    assertThat(storage.readReport().problem()).isEmpty();
    assertThat(stores.zone.contents()).contains(primary(2));
  }

  @Test
  void aCommandTriesOnceAndTheNextOneAgain() {
    stores.zoneDown();
    storage.store().apply(joining(member(3)));
    assertThat(storage.finishCommand().orElseThrow()).endsWith("no answer to LIST");

    stores.heal();
    stores.time.advance(Duration.ofMinutes(1));
    assertThat(storage.finishCommand()).isEmpty();
    assertThat(stores.zone.contents()).contains(member(3));
  }

  private void run(DnsMirrorSchedule schedule, int seconds) {
    for (int i = 0; i < seconds; i++) {
      schedule.runDue();
      stores.time.advance(Duration.ofSeconds(1));
    }
  }
}
