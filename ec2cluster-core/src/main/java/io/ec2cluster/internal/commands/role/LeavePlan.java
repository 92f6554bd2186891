package io.ec2cluster.internal.commands.role;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.LastBackup;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.election.ClusterDissolution;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.pool.ReplicaDnsDrain;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.ManualPoolExclusion;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.primary.transfer.HandoverPlan;
import io.ec2cluster.internal.store.MemberNames;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.PoolDeparture;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plan of {@code leave}. A replica leaves the pool, waits until readers have gone, stops, and
 * is forgotten by the primary. The last member stops and dissolves the cluster. A primary with
 * replicas hands its role over first.
 */
final class LeavePlan {
  private static final Duration TRANSACTIONS = Duration.ofMinutes(1);

  private final OperationContext context;
  private final EngineNode node;
  private final Machine machine;
  private final LeaveOptions options;
  private final Optional<ReaderPool> pool;
  private final String self;
  private final Function<HandoverPlan.Afterwards, Plan> handover;

  /**
   * Creates the plan.
   *
   * @param handover makes the plan that hands this node's role over
   */
  LeavePlan(
      OperationContext context,
      EngineNode node,
      Machine machine,
      LeaveOptions options,
      Function<HandoverPlan.Afterwards, Plan> handover) {
    this.context = context;
    this.node = node;
    this.machine = machine;
    this.options = options;
    this.handover = handover;
    this.pool = ReaderPool.find(context, node);
    this.self = context.cloud().metadata().instanceId();
  }

  /**
   * The plan, based on the present state of the zone.
   *
   * @param isMember whether this machine is a member
   */
  Plan plan(Predicate<RoleView> isMember) {
    RoleView view = RoleSteps.roleStore(context).view();
    RoleRecord record =
        RoleSteps.required(context, view, ": this node is in no cluster that it could leave");
    if (options.last() && options.handover()) {
      throw new UsageException(
          "--last and --handover: the last member has nobody to hand over to; give one of"
              + " them");
    }
    Plan.Builder plan = Plan.builder();
    if (!record.isOwnedBy(self)) {
      if (options.last()) {
        throw new RefusedException(
            "--last is for the primary, but the role record names "
                + record.owner()
                + ": run 'ec2cluster leave' here without it");
      }
      if (!isMember.test(view) && !isAwaited(record)) {
        context.conclude(() ->
            Optional.of(
                "%s is no member of %s: nothing was changed".formatted(self, context.cluster())));
        return Plan.empty();
      }
      planReplica(plan, record);
      plan.step(noMember());
      context.conclude(() -> Optional.of(left(record)));
    } else if (options.last()) {
      planLastMember(plan, record);
      context.conclude(() -> Optional.of(shutDown()));
    } else {
      requireHandover(record);
      Plan handedOver = handover.apply(this::planForget);
      context.conclude(() -> RoleSteps.readRecord(context).map(this::left));
      return handedOver;
    }
    new EnginePresence(context, node).reportAtEndOf(plan);
    return plan.build();
  }

  /** Whether the primary keeps something for this node, which may have lost all its files. */
  private boolean isAwaited(RoleRecord record) {
    return node.absentFollowersOf(Members.of(record.owner())).contains(self);
  }

  private String shutDown() {
    return "%s is shut down, and its DNS names %s; %s keeps its data: 'ec2cluster init' there brings the cluster back"
        .formatted(
            context.cluster(),
            RoleStorage.of(context)
                .forwardsTo()
                .map(other -> "go on forwarding to " + other.primaryName())
                .orElse("are removed"),
            self);
  }

  private String left(RoleRecord record) {
    return "%s has left %s, whose primary is %s; its data is kept: 'ec2cluster init' brings it back"
        .formatted(self, context.cluster(), record.owner());
  }

  /** The steps for a replica, when the record names another node. */
  void planReplica(Plan.Builder plan, RoleRecord record) {
    context.reportRole(Role.REPLICA, record.epoch());
    if (pool.isPresent()) {
      planPoolLeave(plan, pool.get());
    }
    if (!RolePhase.isPublished(record)) {
      plan.steps(node.stop()).steps(drain(false));
      return;
    }
    Supplier<Assignment> following = () -> RoleSteps.following(context.names(), Leader.of(record));
    if (node.probe().running() != Probe.Running.NO) {
      plan.steps(node.detach(following));
    }
    plan.steps(node.stop()).steps(drain(record.isFormer(self))).steps(node.forget(self, following));
    if (record.isFormer(self)) {
      plan.step(forgottenByRecord());
    }
  }

  /**
   * Removes this node from the record, because {@code status} would otherwise continue to look for
   * it.
   */
  private Step forgottenByRecord() {
    return Step.named("leave the role record")
        .description("Let the role record forget that this node was the primary before")
        .action(step -> {
          try {
            RoleSteps.roleStore(context).forget(self);
          } catch (EnvironmentException notNow) {
            step.notDone(
                "the role record still lists this node as the former primary, so 'ec2cluster status' will miss it: run 'ec2cluster leave' again ("
                    + notNow.getMessage()
                    + ")");
          }
        });
  }

  private void planPoolLeave(Plan.Builder plan, ReaderPool members) {
    ReaderPool.View view = members.view();
    if (members.departure(view, options.allowEmpty()) == PoolDeparture.Kind.LAST) {
      throw members.last();
    }
    Step leaving = members.leaving(view, options.allowEmpty());
    boolean member = view.of(self).isPresent();
    plan.step(leaving.withUndo(step -> takeBack(members, member, step)));
    Duration cached =
        view.of(self)
            .map(RecordSet::ttl)
            .map(new ReplicaDnsDrain(context)::afterRemoval)
            .orElseGet(() -> new ReplicaDnsDrain(context).cached(context.names().replicaTtl()));
    plan.step(readersGone(Comparators.min(cached, options.deadline().orElse(cached))));
  }

  /**
   * Puts the node back into the pool only if its engine is running. If it is stopped, the node
   * stays out, and the next run completes the departure.
   */
  private void takeBack(ReaderPool members, boolean member, StepContext step)
      throws InterruptedException {
    if (member && node.probe().running() == Probe.Running.YES) {
      members.rejoin();
      step.note("back in the replica pool " + members.name());
    } else {
      step.notDone("out of the replica pool: running 'ec2cluster leave' again ends what was begun");
    }
  }

  private Step readersGone(Duration wait) {
    return Step.named("wait for the readers")
        .description(
            wait.isZero()
                ? "No resolver knows this replica: nothing to wait for"
                : "Wait " + Durations.round(wait) + " until no client finds this replica")
        .doneIf(() -> wait.isZero() || node.probe().running() == Probe.Running.NO)
        .action(step -> {
          long end = step.time().nanos() + wait.toNanos();
          step.await(
              "clients to forget this replica, whose DNS record they may have cached",
              wait.plusSeconds(1),
              "--deadline",
              () -> step.time().nanos() - end >= 0);
        });
  }

  /** Makes the new primary release what it keeps for this node, a stopped former primary. */
  private void planForget(Plan.Builder plan, RoleSteps steps, Supplier<Assignment> replica) {
    plan.steps(drain(true)).steps(node.forget(self, replica)).step(forgottenByRecord());
    steps.become(plan, Role.REPLICA);
    plan.step(noMember());
  }

  /** The pooler's clients come by the primary name, which may still lead to a former primary. */
  private List<Step> drain(boolean wasPrimary) {
    Duration spreading =
        wasPrimary
            ? new ReplicaDnsDrain(context).afterRemoval(context.names().primaryTtl())
            : Duration.ZERO;
    return node.managedPooler()
        .map(pooler ->
            pooler.drain(
                Comparators.min(spreading, options.deadline().orElse(spreading)),
                options.deadline().orElse(TRANSACTIONS)))
        .orElse(List.of());
  }

  /** Without this the back end would still count this node as a member, and so as lost. */
  private Step noMember() {
    return Step.named("leave the members")
        .description("Let 'ec2cluster status' no longer expect this node")
        .action(step -> {
          new StoredRoleState(context).clear();
          new ManualPoolExclusion(context).end();
          context.cloud().leave(context.cluster());
          warnOfUnits(step);
        });
  }

  private void warnOfUnits(StepContext step) {
    List<String> enabled =
        Stream.of("ec2cluster-init.service", "ec2cluster-agent.service")
            .filter(unit -> machine.enabled(unit).isPresent())
            .toList();
    if (!enabled.isEmpty()) {
      step.note(
          "warning: enabled units can bring this node back. Unless you terminate it, run: systemctl disable --now "
              + String.join(" ", enabled));
    }
  }

  /**
   * Refuses to let a primary leave unless a replica takes over its role first, which must be asked
   * for.
   */
  private void requireHandover(RoleRecord record) {
    Set<String> others = others();
    if (others.isEmpty()) {
      throw new RefusedException(
          "this node is the primary ("
              + record.state().label()
              + ") and no other member is known:"
              + " give --last to shut the cluster down");
    }
    if (!options.handover()) {
      throw new RefusedException(
          ("this node is the primary (%s) and has replicas: %s. --handover hands over to "
                  + "the most advanced of them first; or run 'ec2cluster handover', then 'ec2cluster "
                  + "leave' again")
              .formatted(record.state().label(), named(others)));
    }
  }

  /** The steps for the last member, which dissolves the cluster. */
  private void planLastMember(Plan.Builder plan, RoleRecord record) {
    if (!RolePhase.isPublished(record) && !RolePhase.RELEASED.matches(record)) {
      throw new RefusedException(
          "the role record names this node as "
              + record.state().label()
              + "; expected published: end what was begun there ('ec2cluster init', or 'ec2cluster"
              + " lease release') first");
    }
    requireLast();
    plan.step(
            Step.named("see that no other member is left")
                .description(
                    "Check once more for replicas of this primary and members of the replica pool")
                .action(step -> requireLast()))
        .steps(lastBackup(record))
        .steps(drain(false))
        .steps(node.stop())
        // The agent starts the pooler again for as long as the server runs.
        .steps(drain(false))
        .step(dissolving());
    Site.of(node).map(Site::announceShutdown).ifPresent(plan::steps);
    if (!context.memberNames().isEmpty() && RoleStorage.of(context).forwardsTo().isEmpty()) {
      plan.step(
          Step.named("remove the members' names")
              .description(
                  "Delete " + context.memberNames().get(0) + " and the names that follow it")
              .action(step -> MemberNames.of(context).remove()));
    }
    plan.step(noMember());
  }

  private List<Step> lastBackup(RoleRecord record) {
    return BackupRepository.find(context)
        .filter(_ -> RolePhase.isPublished(record))
        .map(LastBackup::new)
        .map(last -> last.steps(node.probe().running() != Probe.Running.NO))
        .orElse(List.of());
  }

  private Step dissolving() {
    return Step.named("dissolve the cluster")
        .description(
            "Write the role record %s as free; remove %s and what is left in the replica pool"
                .formatted(context.names().record(), context.names().primary()))
        .action(step -> {
          Probe probe = node.probe();
          if (probe.running() != Probe.Running.NO) {
            throw new RefusedException(
                "this node's engine is not proven stopped ("
                    + probe.description()
                    + "): the role record is kept. Nothing overrides this");
          }
          context.cloud().presence(context.cluster()).engineStopped();
          RoleRecord free = dissolution().dissolve(self, deadMembers());
          step.note("the role record names no primary any more (epoch " + free.epoch() + ")");
        });
  }

  private ClusterDissolution dissolution() {
    return new ClusterDissolution(
        RoleStorage.of(context).store(), context.names(), context.time(), context.random());
  }

  private Set<String> deadMembers() {
    return pool.map(members -> members.view().dead()).orElse(Set.of());
  }

  private void requireLast() {
    Set<String> others = others();
    if (!others.isEmpty()) {
      throw new RefusedException(
          "--last shuts the cluster down, but it has other members: "
              + named(others)
              + ". Run 'ec2cluster leave' on each of them first; nothing overrides this");
    }
  }

  /**
   * The other known members that are not terminated: connected replicas, replicas that the engine
   * keeps something for, and members of the pool.
   */
  private Set<String> others() {
    Set<String> followers =
        node.followers().stream()
            .map(Follower::instanceId)
            .filter(id -> !id.equals(self))
            .collect(ImmutableSet.toImmutableSet());
    Set<String> pooled =
        pool.map(members -> members.ids(members.members())).orElse(ImmutableSet.of());
    Set<String> known = ImmutableSet.copyOf(Sets.union(followers, pooled));
    if (known.isEmpty()) {
      return known;
    }
    Map<String, InstanceState> states = context.cloud().instances(context.cluster(), known);
    return known.stream()
        .filter(id ->
            !Optional.ofNullable(states.get(id))
                .map(InstanceState::life)
                .equals(Optional.of(OwnerLife.DEAD)))
        .collect(ImmutableSet.toImmutableSet());
  }

  private static String named(Set<String> ids) {
    return ids.stream().sorted().collect(Collectors.joining(", "));
  }
}
