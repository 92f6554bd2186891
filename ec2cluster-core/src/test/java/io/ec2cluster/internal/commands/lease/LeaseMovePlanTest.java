package io.ec2cluster.internal.commands.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.api.Node;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettingsBuilder;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.plan.context.BackEnds;
import io.ec2cluster.internal.plan.context.OperationInputs;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.SharedBackEnd;
import io.ec2cluster.internal.store.TableUse;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.LeaseMoveOptions;
import io.ec2cluster.role.LeaseMoveOptions.Store;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code lease move} and the commands after it, on the local back end. */
@Timeout(120)
class LeaseMovePlanTest {
  private final Path folder;
  private final Map<String, Topology> agents = new HashMap<>();

  LeaseMovePlanTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @BeforeEach
  void found() {
    RoleStorage storage = RoleStorage.of(context());
    for (int number : List.of(1, 2)) {
      on(number, node -> node.init().orThrow());
      agent(number, false, Optional.of(storage.use().get()));
    }
    context()
        .cloud()
        .records()
        .put(
            Optional.empty(),
            Heartbeat.none().renewed(Set.of(), "0123456789abcdef").stored(storage.items().key()));
  }

  @Test
  void aMoveHasADryRunAndCanBeRepeated() {
    for (Store to : Store.values()) {
      String before = zone();
      OperationContext context = context();
      FakeOperationContext.builder().build().dryRun(plan(context, to, false)).orThrow();
      assertThat(zone()).isEqualTo(before);

      move(to, false);
      assertThat(zone()).contains(to == Store.TABLE ? "v=2" : "v=1");
      assertThat(move(to, false).steps())
          .allMatch(step -> step.outcome() == Report.StepOutcome.ALREADY_SO);
      assertThat(LeaseQueries.show(context()).text())
          .contains(
              to == Store.TABLE
                  ? "the role record is in the folder that stands in for DynamoDB"
                  : "the role record is in the DNS zone");
    }
  }

  @Test
  void commandsKeepTheNamesCurrentWithoutAgents() {
    move(Store.TABLE, false);

    on(
        2,
        node ->
            node.promote(
                    new PromoteOptions(
                        Optional.empty(), Optional.empty(), true, false, Optional.empty()))
                .orThrow());
    assertThat(zone()).contains("v=2", "\"owner=i-2\"");
    on(1, node -> node.rejoin().orThrow());
    on(1, node -> node.leave(new LeaveOptions(false, false, true, Optional.empty())).orThrow());
    assertThat(LeaseQueries.show(context()).text()).contains("current");
    on(2, node -> node.leave(new LeaveOptions(true, false, true, Optional.empty())).orThrow());
    assertThat(zone()).contains("state=free").doesNotContain(" A ");

    move(Store.ZONE, false);
    assertRefused(Store.TABLE, false, "expected a published primary");
  }

  @Test
  void everyMemberHasToBeReady() {
    agents.remove("i-2");
    assertRefused(Store.TABLE, false, "i-2 at 127.0.0.2 does not answer");
    agent(2, false, Optional.empty());
    assertRefused(Store.TABLE, false, "cannot use a role record in DynamoDB");
    agent(2, false, Optional.of(new TableUse("table other", false)));
    assertRefused(Store.TABLE, false, "uses (table other)");
  }

  @Test
  void forceIsForATableThatNobodyHas() {
    move(Store.TABLE, false);
    RecordTable table = context().cloud().records();
    table.delete(table.read(RoleStorage.of(context()).items().key()).orElseThrow());

    assertThatThrownBy(() -> move(Store.ZONE, false)).hasMessageContaining("--force");
    agent(2, false, Optional.of(new TableUse("any", true)));
    assertRefused(Store.ZONE, true, "the DynamoDB table is not lost");
    agent(2, true, Optional.empty());
    assertRefused(Store.ZONE, true, "i-2 runs as the primary");
    agents.remove("i-2");
    agent(1, true, Optional.empty());
    move(Store.ZONE, true);
    move(Store.ZONE, true);

    on(1, node -> assertThat(node.status().record().owner()).contains("i-1"));
  }

  private void assertRefused(Store to, boolean force, String why) {
    assertThatThrownBy(() -> plan(context(), to, force))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(why);
  }

  private void agent(int number, boolean writers, Optional<TableUse> table) {
    agents.put(
        "i-" + number,
        new Topology(
            "maindb",
            "i-" + number,
            Optional.empty(),
            writers,
            false,
            List.of(),
            table,
            new Topology.Contact("primary.maindb.example.com", 8008, Optional.empty()),
            Optional.empty()));
  }

  private Plan plan(OperationContext context, Store to, boolean force) {
    return new LeaseMovePlan(
            context, member -> Optional.ofNullable(agents.get(member.instanceId())))
        .plan(new LeaseMoveOptions(to, force));
  }

  private Report move(Store to, boolean force) {
    return FakeOperationContext.builder().build().run(plan(context(), to, force)).orThrow();
  }

  private String zone() {
    return context().cloud().zone().list(DnsName.of("example.com")).toString();
  }

  private ClusterSettingsBuilder settings() {
    return ClusterSettings.builder("maindb")
        .local(folder.resolve("cloud"))
        .primaryName("db.example.com")
        .replicaName("ro.example.com")
        .ttl(Duration.ZERO)
        .agentListen("127.0.0.1:" + LoopbackPorts.free(), false);
  }

  /** That of a new process on a machine that is no member. */
  private OperationContext context() {
    ClusterSettings settings =
        settings()
            .stateDir(folder.resolve("none"))
            .failover(ClusterSettings.FailoverPolicy.AUTOMATIC)
            .build();
    OperationInputs inputs =
        new OperationInputs(
            Time.system(), new Random(), FakeCommands.none(), ProgressListener.none(), List.of());
    Cloud cloud = BackEnds.open(settings, Optional.empty(), Map.of(), inputs);
    return OperationRun.contextWithoutEngine(settings, new SharedBackEnd(() -> cloud), inputs);
  }

  private void on(int number, Consumer<Node> command) {
    String script =
        """
        script:
          primary: [touch, %1$s]
          replica: [touch, %1$s]
          check: [sh, -c, "test -f %1$s || exit 3"]
          stop: [rm, -f, %1$s]
        """
            .formatted(folder.resolve("runs-" + number));
    Path file = folder.resolve(number + ".yaml");
    assertThatCode(() -> Files.writeString(file, script)).doesNotThrowAnyException();
    try (Ec2Cluster member =
        Ec2Cluster.builder()
            .configuration(file)
            .settings(settings().engine("script").build())
            .metadata(() ->
                InstanceMetadata.of(
                    Map.of("instance-id", "i-" + number, "local-ipv4", "127.0.0." + number)))
            .build()) {
      command.accept(member.node());
    }
  }
}
