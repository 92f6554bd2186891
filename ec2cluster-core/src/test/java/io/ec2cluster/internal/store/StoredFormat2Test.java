package io.ec2cluster.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.ProgressListener;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.plan.context.BackEnds;
import io.ec2cluster.internal.plan.context.OperationInputs;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.primary.election.RoleLease;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the item, the mirror and the note that commit 4cb0e1b5 wrote for three nodes with running
 * agents. The samples must never be changed.
 */
class StoredFormat2Test {
  private final Path folder;
  private final Path zone;

  StoredFormat2Test(@TempDir Path folder) throws IOException {
    this.folder = folder;
    zone = copy("example.com.zone", "zone/example.com.zone");
    copy("item.record", "records/failover+sample+97569006fafb.record");
  }

  @Test
  void theMirrorLeadsToRoleAndPoolInTheItem() {
    OperationContext context = process();

    RoleRecord record = RoleSteps.roleStore(context).view().record().orElseThrow();

    assertThat(record.state()).isEqualTo(RoleState.PUBLISHED);
    assertThat(record.owner().instanceId()).isEqualTo("i-1");
    assertThat(record.epoch()).isOne();
    assertThat(record.token()).hasValue(2);
    assertThat(RoleSteps.pool(context).members())
        .map(RecordSet::target)
        .containsExactly(Optional.of("127.0.9.2"), Optional.of("127.0.9.3"));
    assertThat(RoleStorage.of(context).report().table()).contains("local");
    assertThat(RoleStorage.of(context).report().changesBehind()).isZero();
  }

  @Test
  void theItemHoldsTheHeartbeat() {
    Heartbeat heartbeat = TableHeartbeatStore.of(process()).read().orElseThrow();

    assertThat(heartbeat.holder()).contains("i-1");
    assertThat(heartbeat.token()).isEqualTo(2);
    assertThat(heartbeat.candidates()).containsOnly("i-2", "i-3");
    assertThat(heartbeat.seconded()).isTrue();
  }

  @Test
  void aChangeOfTheRoleReachesTheMirror() {
    OperationContext context = process();
    RoleLease roleStore = RoleSteps.roleStore(context);
    RoleView view = roleStore.view();

    roleStore.swap(view, view.record().orElseThrow().rewritten("later", OptionalLong.empty()));
    assertThat(RoleStorage.of(context).finishCommand()).isEmpty();

    assertThat(zone).content().contains("nonce=later", "mirror=f3422c56d5e73a0f/7");
  }

  @Test
  void theNoteIsFoundAndSaysWhereToAskFirst() throws IOException {
    assertThat(RoleStorage.of(process()).items().holdsRole()).isFalse();

    Path note = copy("note.format", "state/sample.91bed6232596.format");

    assertThat(RoleStorage.of(process()).items().holdsRole()).isTrue();
    assertThat(RoleStoreLocationFile.read(note))
        .isEqualTo(
            new RoleStoreLocationFile(
                true,
                "local zone example.com (/srv/cloud/zone/example.com.zone)",
                "local",
                "",
                SeenEpoch.NONE));
  }

  private OperationContext process() {
    ClusterSettings settings =
        ClusterSettings.builder("sample")
            .local(folder)
            .stateDir(folder.resolve("state"))
            .zone("example.com")
            .primaryName("primary.sample.example.com")
            .replicaName("replica.sample.example.com")
            .failover(ClusterSettings.FailoverPolicy.AUTOMATIC)
            .build();
    OperationInputs inputs =
        new OperationInputs(
            new FakeTime(), new Random(1), FakeCommands.none(), ProgressListener.none(), List.of());
    Cloud cloud = BackEnds.open(settings, Optional.empty(), Map.of(), inputs);
    return OperationRun.contextWithoutEngine(settings, new SharedBackEnd(() -> cloud), inputs);
  }

  private Path copy(String sample, String place) throws IOException {
    Path file = folder.resolve(place);
    Files.createDirectories(file.resolveSibling(""));
    try (InputStream in = StoredFormat2Test.class.getResourceAsStream("format-2/" + sample)) {
      Files.copy(Objects.requireNonNull(in), file);
    }
    return file;
  }
}
