package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.commands.backup.BackupOperations;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.server.EveryDatabase;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** What the primary does once it serves with another version. Each step is safe to repeat. */
record Aftermath(UpgradingNode node) {
  /**
   * Takes a moment for each table, like the first stage of {@code vacuumdb --analyze-in-stages}.
   */
  private static final String ROUGH = "SET default_statistics_target = 1;\n";

  /**
   * One table that fails must not stop the others, or the upgrade. A function in an index is enough
   * for that, if it relies on the search path.
   */
  private static final String EACH_TABLE =
      """
      \\set ON_ERROR_STOP off
      SELECT format('ANALYZE %s', oid::regclass) FROM pg_class
      WHERE relkind IN ('r', 'm', 'p') AND relpersistence <> 't' ORDER BY relkind = 'p' \\gexec
      \\set ON_ERROR_STOP on
      """;

  /** From this version on pg_upgrade keeps all statistics but the extended ones. */
  private static final int KEEPS_STATISTICS = 18;

  private static final String OUTDATED_EXTENSIONS =
      "SELECT name FROM pg_available_extensions WHERE installed_version <> default_version;\n";

  private static final Duration ARMING = Duration.ofSeconds(10);

  Plan plan() {
    return Plan.builder()
        .step(node.unlocking())
        .step(arming())
        .step(analysing("gather rough statistics", ROUGH))
        .step(
            Step.named("stop the old replicas")
                .description("Take the replicas of the other version out of service")
                .action(step -> askAll(Order.Task.RETIRE, step)))
        .step(analysing("gather full statistics", ""))
        .step(
            Step.named("finish on the replicas")
                .description("Copy to each replica that lacks this version, except the way back")
                .action(step -> askAll(Order.Task.FOLLOW, step)))
        .step(
            Step.named("take a backup")
                .description("Back this version up, unless the agent has done that")
                .neededIf(() -> node.context().backups().isPresent())
                .action(step ->
                    node.run(
                        BackupOperations.scheduled(node.engine(), node.record())
                            .planner()
                            .plan(node.context(), new NoSettings()),
                        step)))
        .step(Step.named("tidy up").description("Delete the old catalogs").action(this::end))
        .build();
  }

  /** The agent needs several rounds for this, and would pause between them. */
  private Step arming() {
    OperationContext context = node.context();
    return Step.named("arm failover")
        .description("Wait until a replica can take over")
        .neededIf(() ->
            context.settings().failover() == FailoverPolicy.AUTOMATIC
                && node.engineNode().followers().stream().anyMatch(Follower::connected))
        .action(step -> {
          AgentClient agent = AgentClient.own(context, Server.ENGINE);
          TableHeartbeatStore heartbeats = TableHeartbeatStore.of(context);
          BooleanSupplier armed =
              () -> {
                agent.wake();
                return heartbeats.read().filter(this::letsReplicaTakeOver).isPresent();
              };
          if (!node.server().await(armed, ARMING, Duration.ofMillis(100))) {
            step.skipped("no replica can take over yet: 'ec2cluster failover' says why");
          }
        });
  }

  private boolean letsReplicaTakeOver(Heartbeat last) {
    return !last.candidates().isEmpty() && RolePhase.isArmedBy(node.record(), last.token());
  }

  private void askAll(Order.Task task, StepContext step) throws InterruptedException {
    DataVersions versions = new DataVersions(node.record());
    // The way back goes first: its agent may be the only one that is not busy with a copy.
    List<Member> members =
        node.others().stream()
            .filter(member -> task == Order.Task.RETIRE || !versions.isWayBack(member.instanceId()))
            .sorted(Comparator.comparing(member -> !versions.isWayBack(member.instanceId())))
            .toList();
    for (Member member : members) {
      step.progress("asking " + member.instanceId());
      node.ask(member, new Order(task), step);
    }
  }

  /**
   * Only an unfinished upgrade has a workspace, also on a follower that has taken over. The way
   * back has kept its statistics.
   */
  private Step analysing(String name, String preamble) {
    return Step.named(name)
        .description("Run ANALYZE in every database")
        .action(step -> {
          Server server = node.server();
          boolean kept = preamble.equals(ROUGH) && server.layout().version() >= KEEPS_STATISTICS;
          if (new Workspace(server).exists() && !kept) {
            analyse(server, preamble + EACH_TABLE, step);
          }
        });
  }

  private static void analyse(Server server, String script, StepContext step)
      throws InterruptedException {
    LocalSql sql = server.sql(server.settings().cloneTimeout());
    Command psql =
        sql.client("psql", ServerConnection.DATABASE, List.of("-q", "--set=VERBOSITY=terse"))
            .withEnvironment(
                sql.options()
                    .with("synchronous_commit", "local")
                    .with("client_min_messages", "error")
                    .environment())
            .withInput(EveryDatabase.script(server, script));
    CommandResult result = server.programs().require(psql, "gathering statistics");
    if (!result.errors().isBlank()) {
      step.notDone("ANALYZE has failed for at least one table: " + result.lastWords(1));
    }
  }

  private void end(StepContext step) throws InterruptedException {
    Server server = node.server();
    Set<String> outdated = new TreeSet<>();
    server
        .sql(EveryDatabase.TIMEOUT)
        .rows(EveryDatabase.script(server, OUTDATED_EXTENSIONS))
        .forEach(outdated::addAll);
    if (!outdated.isEmpty()) {
      step.note(
          "ALTER EXTENSION ... UPDATE, in each database, brings these up to date: "
              + String.join(", ", outdated));
    }
    new Staging(server).clear();
    String wayBack =
        new DataVersions(node.record())
            .wayBack()
            .map(kept ->
                ". %s stays stopped with the data of version %d: '%s --finish' ends that, and --undo there goes back to it"
                    .formatted(kept.instanceId(), kept.version(), UpgradeOperation.COMMAND))
            .orElse("");
    node.context()
        .conclude(() ->
            Optional.of("the cluster runs PostgreSQL " + server.layout().version() + wayBack));
  }
}
