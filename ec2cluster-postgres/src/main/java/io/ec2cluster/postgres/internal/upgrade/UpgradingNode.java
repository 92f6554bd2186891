package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.plan.NestedPlan;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.postgres.internal.orders.Agents;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This node during one run: its locks, and its way to the other members. */
final class UpgradingNode {
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(1);

  private final OperationContext context;
  private final RoleEngine engine;
  private final Supplier<Server> servers;
  private final Supplier<Agents> agents;
  private final Map<String, Member> seen = new TreeMap<>();
  private Optional<NodeLock> commandLock = Optional.empty();
  private Optional<NodeLock> nodeLock = Optional.empty();

  UpgradingNode(OperationContext context, RoleEngine engine, Supplier<Server> servers) {
    this.context = context;
    this.engine = engine;
    this.servers = servers;
    this.agents = Suppliers.memoize(() -> new Agents(servers.get()));
  }

  OperationContext context() {
    return context;
  }

  RoleEngine engine() {
    return engine;
  }

  /** Found anew for each call, because the version changes during the run. */
  Server server() {
    return servers.get();
  }

  /** Likewise. */
  EngineNode engineNode() {
    return engine.node(context);
  }

  String self() {
    return context.cloud().metadata().instanceId();
  }

  RoleView view() {
    return RoleSteps.roleStore(context).view();
  }

  RoleRecord record() {
    return RoleSteps.required(context, view(), ": run 'ec2cluster init'");
  }

  /**
   * The other members, in the order of their ids, without those whose instances are off. One that
   * this run has seen stays among them when it leaves the pool.
   */
  List<Member> others() {
    Map<String, Member> found =
        Membership.all(
            context,
            view(),
            Membership.pool(context),
            unknown -> {
              throw new EnvironmentException(unknown);
            });
    found.remove(self());
    if (!found.isEmpty()) {
      Map<String, InstanceState> states =
          context.cloud().instances(context.cluster(), found.keySet());
      found.values().stream()
          .filter(member -> !isOff(member, states.get(member.instanceId())))
          .forEach(member -> seen.put(member.instanceId(), member));
    }
    return List.copyOf(seen.values());
  }

  /** To the local back end, a node is off whenever its server is. */
  private boolean isOff(Member member, @Nullable InstanceState state) {
    return state != null
        && state.life() != OwnerLife.NOT_PROVEN
        && AgentClient.of(context, engine.id(), member).checkReachability().verdict()
            == AgentClient.Status.ABSENT;
  }

  void ask(Member member, Order order, StepContext step) throws InterruptedException {
    agents.get().ask(member, order, step);
  }

  /** Writes this node's data of another version into the role record, and returns the record. */
  RoleRecord changeVersion(RoleView view, String identity, Map<String, String> fields)
      throws InterruptedException {
    Candidate self =
        new LocalCandidate(context).of(engineNode(), () -> NodeData.empty("not asked"));
    return RoleSteps.transfer(context, self).changeVersion(view, identity, fields);
  }

  void init() throws InterruptedException {
    run(RoleOperations.init(engine, context, InitOptions.defaults()));
  }

  /** Runs a plan that could not be made before the steps ahead of it had run. */
  void run(Plan plan) throws InterruptedException {
    var _ = completed(plan);
  }

  /** The same for a part of the result: what the plan leaves undone, the step leaves undone. */
  void run(Plan plan, StepContext step) throws InterruptedException {
    completed(plan).left().forEach(step::notDone);
  }

  private Report completed(Plan plan) throws InterruptedException {
    Report report = context.run(plan);
    if (report.outcome() == Outcome.REFUSED) {
      throw new RefusedException(report.message());
    }
    NestedPlan.require(report);
    return report;
  }

  NodeLock lockCommand() {
    return lock(context.cluster() + ".upgrade");
  }

  void holdCommandLock() {
    commandLock = Optional.of(lockCommand());
  }

  private NodeLock lock(String name) {
    return NodeLock.acquire(
        context.stateDirectory(), name, self(), UpgradeOperation.ID, context.time());
  }

  Step locking() {
    return Step.named("lock the node")
        .description("Wait for other operations on this node")
        .action(step ->
            nodeLock =
                Optional.of(
                    NodeLock.await(
                        () -> lock(context.cluster()), LOCK_TIMEOUT, step.time(), step::progress)));
  }

  /** The agent ends a pause of the clients once the lock is free, so this comes after that. */
  Step unlocking() {
    return Step.named("unlock the node")
        .description("Let the agent act again")
        .action(step -> unlockNode());
  }

  private void unlockNode() {
    nodeLock.ifPresent(NodeLock::close);
    nodeLock = Optional.empty();
  }

  void unlockAll() {
    unlockNode();
    commandLock.ifPresent(NodeLock::close);
  }
}
