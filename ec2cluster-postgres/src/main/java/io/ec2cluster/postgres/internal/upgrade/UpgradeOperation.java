package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.commands.maintenance.MajorVersions;
import io.ec2cluster.internal.os.tls.OneTimeKey;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.steps.ServerClaim;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.UpgradeMajorOptions;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.server.NotedPrograms;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import java.util.Optional;
import java.util.function.Function;

/**
 * The command {@code upgrade-major}. It chooses its plan by the role record and this node's files.
 */
public final class UpgradeOperation implements Change.Planner<UpgradeMajorOptions>, MajorVersions {
  static final String ID = "upgrade-major";
  static final String COMMAND = "ec2cluster postgres " + ID;

  private final RoleEngine engine;
  private final Function<OperationContext, Server> servers;

  private UpgradeOperation(RoleEngine engine, Function<OperationContext, Server> servers) {
    this.engine = engine;
    this.servers = servers;
  }

  /** It takes the node's lock only for the break, because the agent has to act during the rest. */
  public static Change<UpgradeMajorOptions> of(
      RoleEngine engine, Function<OperationContext, Server> servers) {
    return new Change<>(
            ID,
            "Upgrade the cluster to a later major version, in place",
            UpgradeMajorOptions.class,
            new UpgradeOperation(engine, servers))
        .onOtherNodes();
  }

  private UpgradingNode node(OperationContext context) {
    return new UpgradingNode(context, engine, () -> servers.apply(context));
  }

  @Override
  public Plan plan(OperationContext context, UpgradeMajorOptions options)
      throws InterruptedException {
    new ServerClaim(context, engine).requireNotForeign();
    UpgradingNode node = node(context);
    if (Site.isStandby(node.engineNode())) {
      throw new RefusedException(
          "this is a standby cluster, which has its source's version: upgrade the source, and create a new standby. If the source is lost, run 'ec2cluster standby promote --accept-data-loss' first");
    }
    Plan.Builder plan = Plan.builder();
    NodeLock planning = node.lockCommand();
    try (planning) {
      Plan work = choose(node, options);
      return plan.finalizer("release the locks", step -> node.unlockAll())
          .step(
              Step.named("begin")
                  .description("Refuse a second upgrade on this node")
                  .action(step -> node.holdCommandLock()))
          .add(work)
          .build();
    }
  }

  private static Plan choose(UpgradingNode node, UpgradeMajorOptions options)
      throws InterruptedException {
    RoleRecord record = node.record();
    Workspace work = new Workspace(node.server());
    if (options.finish()) {
      return new WayBack(node, record).finish();
    }
    if (work.isUncommitted(record) && !work.isOvertaken(record)) {
      Plan.Builder plan =
          Plan.builder().step(node.locking()).step(new Upgrade.Settling(node).back());
      if (!options.undo()) {
        plan.step(node.unlocking())
            .step(
                Step.named("upgrade anew")
                    .description("Check every node again, and upgrade")
                    .action(step -> node.run(choose(node, options), step)));
      }
      return plan.build();
    }
    if (options.undo()) {
      return new WayBack(node, record).take(options.acceptDataLoss());
    }
    int to = options.to().orElseThrow();
    Optional<Integer> current = new DataVersions(record).current();
    if (!record.isOwnedBy(node.self())) {
      if (!current.equals(Optional.of(to))) {
        throw new RefusedException(
            "an upgrade begins on the primary: run this on " + record.owner());
      }
      return new ReplicaUpgrade(node, record)
          .followByHand(options.binDirectory(), options.acceptDataLoss());
    }
    if (!current.equals(Optional.of(to))) {
      return new Upgrade(node, record, options).plan();
    }
    Plan.Builder plan = Plan.builder();
    if (work.exists()) {
      plan.step(node.locking()).step(new Upgrade.Settling(node).forward());
    }
    return plan.add(new Aftermath(node).plan()).build();
  }

  @Override
  public Plan requested(OperationContext context, String text) throws InterruptedException {
    UpgradingNode node = node(context);
    Order order = Order.parse(text);
    return switch (order.task()) {
      case CHECK, PREPARE -> {
        Server server = node.server();
        Server next = new OtherVersion(server).find(order.version(), order.binDirectory());
        if (order.task() == Order.Task.CHECK) {
          if (!ServerStatus.runsAsReplica(node.engineNode())) {
            throw new RefusedException(
                "expected a running replica: run 'ec2cluster init' there, or 'ec2cluster leave'");
          }
          new Preconditions(server, next).require(context.progress());
          // Fetching the catalogs needs openssl, and by then the primary has stopped.
          var _ = OneTimeKey.create(context.commands(), context.time().now());
          yield Plan.empty();
        }
        yield Plan.builder()
            .step(
                Step.named("note the programs")
                    .action(step -> NotedPrograms.of(server).write(server.layout(), next.layout())))
            .build();
      }
      case CATCH_UP -> new LinkingReplica(node.server()).catchUp(order);
      case FETCH -> new LinkingReplica(node.server()).fetch(order, node.record());
      case JOIN -> new ReplicaUpgrade(node, node.record()).join();
      case RETIRE -> new ReplicaUpgrade(node, node.record()).retire();
      case FOLLOW -> new ReplicaUpgrade(node, node.record()).follow(Optional.empty(), false);
      case RESIGN -> new WayBack(node, node.record()).resign();
    };
  }

  @Override
  public boolean isWithoutPrimary(String order) {
    return Order.taskOf(order)
        .filter(task -> task == Order.Task.FETCH || task == Order.Task.JOIN)
        .isPresent();
  }

  @Override
  public Optional<Plan> catchUp(OperationContext context, RoleRecord record)
      throws InterruptedException {
    return new DataVersions(record).current().isEmpty()
        ? Optional.empty()
        : new ReplicaUpgrade(node(context), record).catchUp();
  }
}
