package io.ec2cluster.internal.commands.stack;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.health.status.FailoverReadiness;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import java.util.List;

/** Declares the {@code node} queries. */
public final class StackQueries {
  private StackQueries() {}

  public static List<Operation<?>> of(RoleEngine engine) {
    return List.of(
        new Query<>(
            "node may-leave",
            "For a stack's scripts: exit 0 if this replica may leave, 13 if its volume is also a mere copy, 11 if this node may just end, 12 after a handover, 10 if it is needed, 14 if it is needed as a replica of the node that is printed",
            GroupDeparture.Options.class,
            (context, options) -> new GroupDeparture(context, engine).judge(options).answer()),
        new Query<>(
            "node is-oldest",
            "For a stack's scripts: exit 0 if this is the oldest of the instances, which restores, and 10 if not",
            FirstRestore.Instances.class,
            (context, options) ->
                FirstRestore.oldest(context.cloud().metadata().instanceId(), options).answer()),
        new Query<>(
            "node find-primary",
            "For a stack's scripts: exit 0 if another node is a running primary, 13 if this one is, 10 if there is only a backup, 12 if only a source to follow, 11 if nothing",
            NoSettings.class,
            (context, options) -> PrimarySearch.run(context, engine).answer()),
        new Query<>(
            "node connect",
            "For a stack's scripts: exit 0 if a connection to the primary name reaches a primary or this standby, and 10 if not",
            NoSettings.class,
            (context, options) -> connect(context, engine).answer()),
        new Query<>(
            "node restore-due",
            "For a stack's scripts: exit 0 if a new stack still has to restore its data, 10 if not, 11 if an earlier stack's table is lost",
            FirstRestore.Options.class,
            (context, options) -> FirstRestore.judge(context, options).answer()),
        new Query<>(
            "node may-upgrade",
            "For the package: exit 0 if this version's agent may replace the running one, 10 if automatic failover would end",
            NoSettings.class,
            (context, options) -> mayUpgrade(context).answer()),
        new Query<>(
            "node restore-size",
            "For a stack's scripts: print how many GiB a volume needs for a restore",
            NoSettings.class,
            (context, options) -> FirstRestore.size(context, engine).answer()),
        new Query<>(
            "node major-version",
            "For a stack's scripts: print the major version that an upgrade has given the cluster, or exit 10 if there was none",
            NoSettings.class,
            (context, options) -> majorVersion(context).answer()));
  }

  /** Needs no engine, because the answer says which one to install. */
  private static NodeQueryAnswer majorVersion(OperationContext context) {
    return RoleSteps.readRecord(context)
        .flatMap(record -> new DataVersions(record).current())
        .map(version -> new NodeQueryAnswer(0, version.toString()))
        .orElseGet(() -> new NodeQueryAnswer(10, "the cluster has the version that it began with"));
  }

  private static NodeQueryAnswer connect(OperationContext context, RoleEngine engine) {
    EngineNode node = engine.node(context);
    String name = context.names().primary().text();
    Standing standing = node.standingOf(new Member("primary", name, node.port()));
    // A standby is in recovery, and may refuse this node because it has its source's passwords.
    boolean reached =
        Site.isStandby(node) ? standing.answer() != Standing.Answer.NO : standing.isPrimary();
    return new NodeQueryAnswer(reached ? 0 : 10, name + ": " + standing.description());
  }

  /** Earlier agents take over with the role record in the zone too. */
  private static NodeQueryAnswer mayUpgrade(OperationContext context) {
    boolean ends =
        context.settings().failover() == FailoverPolicy.AUTOMATIC
            && RoleSteps.readRecord(context).isPresent()
            && FailoverReadiness.isInZone(context);
    return ends
        ? new NodeQueryAnswer(10, FailoverReadiness.IN_ZONE)
        : new NodeQueryAnswer(0, "the agent may be restarted");
  }
}
