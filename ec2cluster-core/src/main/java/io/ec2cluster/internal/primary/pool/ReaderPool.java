package io.ec2cluster.internal.primary.pool;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.PoolEntry;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.ClusterChange.Swap;
import io.ec2cluster.internal.store.PoolDeparture;
import io.ec2cluster.internal.store.ReplicaPool;
import io.ec2cluster.internal.store.config.NodeCopy;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The replica pool from this node's point of view, with the steps to join and to leave it. */
public final class ReaderPool {
  private final OperationContext context;
  private final EngineNode node;
  private final ReplicaPool records;
  private final DnsName name;
  private final String self;

  private ReaderPool(OperationContext context, EngineNode node, DnsName name) {
    this.context = context;
    this.node = node;
    this.name = name;
    this.self = context.cloud().metadata().instanceId();
    this.records = RoleSteps.pool(context);
  }

  /** The cluster's pool, if it has one. */
  public static Optional<ReaderPool> find(OperationContext context, EngineNode node) {
    return context.names().replica().map(name -> new ReaderPool(context, node, name));
  }

  /** The cluster's pool, for operations that need one. */
  public static ReaderPool get(OperationContext context, EngineNode node) {
    return find(context, node)
        .orElseThrow(() ->
            new UsageException(
                "cluster " + context.cluster() + " has no replica pool: set dns.replica-name"));
  }

  /** One reading of the pool, with what the back end knows about the other members. */
  public record View(List<RecordSet> members, Map<String, InstanceState> instances) {
    /** The members whose instances are terminated. */
    public Set<String> dead() {
      return instances.entrySet().stream()
          .filter(entry -> entry.getValue().life() == OwnerLife.DEAD)
          .map(Map.Entry::getKey)
          .collect(ImmutableSet.toImmutableSet());
    }

    public Optional<RecordSet> of(String instanceId) {
      return ReplicaPool.of(members, instanceId);
    }
  }

  /**
   * Reads the pool: one request to the store and, if there are other members, one to the back end.
   */
  public View view() {
    List<RecordSet> members = records.members();
    return new View(members, instances(members));
  }

  private Map<String, InstanceState> instances(List<RecordSet> members) {
    Set<String> others = ids(members);
    return others.isEmpty() ? Map.of() : context.cloud().instances(context.cluster(), others);
  }

  /** The instance ids of the other members. */
  public Set<String> ids(List<RecordSet> members) {
    return members.stream()
        .flatMap(set -> set.weighted().stream())
        .map(weighted -> weighted.setIdentifier())
        .filter(id -> !id.equals(self))
        .collect(ImmutableSet.toImmutableSet());
  }

  /** Why this node is not fit for readers; empty if it is. */
  public Optional<String> unfit() {
    return ServerStatus.unfitNow(node).or(() -> NodeCopy.whyBehind(context));
  }

  public DnsName name() {
    return name;
  }

  public String target() {
    return new LocalCandidate(context).target();
  }

  /** Whether this node is in the pool with its present target. */
  public boolean isJoined(View view) {
    return records.isMember(view.members(), self, target());
  }

  public Step joining() {
    String target = target();
    return Step.named("join the replica pool")
        .description("Add " + target + " to " + name)
        .action(step -> {
          step.note(PoolEntry.join(context, node, target));
        });
  }

  /** What would happen if this node left the pool now. */
  public PoolDeparture.Kind departure(View view, boolean allowEmpty) {
    FitMemberFinder others = others(view);
    return PoolDeparture.of(others.members(), Set.of(self), others, allowEmpty).kind();
  }

  /**
   * What takes this node out of the pool, by a new reading. Nothing does if no other member is fit,
   * so that the only member stays until another one joins. It is part of a primary's publication,
   * so it does without the back end if that cannot be asked.
   */
  public Swap departing() {
    View view = viewToPublish();
    FitMemberFinder others = others(view);
    return PoolDeparture.of(others.members(), Set.of(self), others, false).swap();
  }

  /** The same as a change of its own. */
  public void leaveAsPrimary() throws InterruptedException {
    var _ = leave(viewToPublish(), false);
  }

  private View viewToPublish() {
    List<RecordSet> members = records.members();
    try {
      return new View(members, instances(members));
    } catch (EnvironmentException notAsked) {
      return new View(members, Map.of());
    }
  }

  /** Takes this node out of the pool. */
  public PoolDeparture.Kind leave(View view, boolean allowEmpty) throws InterruptedException {
    FitMemberFinder others = others(view);
    ReplicaDnsDrain departure = new ReplicaDnsDrain(context);
    if (view.of(self).isPresent()) {
      departure.record();
    }
    PoolDeparture.Kind kind = records.leave(others.members(), Set.of(self), others, allowEmpty);
    if (kind == PoolDeparture.Kind.LEAVES) {
      departure.record();
    }
    return kind;
  }

  private FitMemberFinder others(View view) {
    return FitMemberFinder.of(node, self, view);
  }

  /** The step that takes this node out of the pool. It fails if the node has to stay. */
  public Step leaving(View view, boolean allowEmpty) {
    return Step.named("leave the replica pool")
        .description("Take " + self + " out of " + name)
        .action(step -> report(leave(view, allowEmpty), step));
  }

  private void report(PoolDeparture.Kind kind, StepContext step) {
    switch (kind) {
      case LEAVES -> step.note("out of the replica pool " + name);
      case ABSENT -> step.note("was not in the replica pool " + name);
      case LAST -> throw last();
    }
  }

  public RefusedException last() {
    return new RefusedException(
        ("no other healthy replica would be left in the replica pool %s: %s stays in it. Give "
                + "--allow-empty to take it out anyway")
            .formatted(name, self));
  }

  /**
   * Gives this member a weight of 0 if another replica serves readers. Returns whether one does.
   */
  public boolean passReadersToOthers(View view) {
    FitMemberFinder fit = others(view);
    boolean served = fit.members().stream().filter(ReplicaPool.servesBeside(self)).anyMatch(fit);
    if (served) {
      records.idle(view.of(self).stream().toList());
    }
    return served;
  }

  /** Lets the primary serve the readers of this node, which stays a member. */
  public void passReadersTo(Member primary, View view) throws InterruptedException {
    new PrimaryInPool(context)
        .serve(
            primary.instanceId(), primary.host(), view.members(), view.of(self).stream().toList());
  }

  /** Puts this node back into the pool. */
  public void rejoin() throws InterruptedException {
    var _ = PoolEntry.join(context, node, target());
  }

  /**
   * The step that removes members whose instances are terminated.
   *
   * @param view the reading on which the plan is based
   * @param members supplies the present members
   */
  public Step evicting(View view, Supplier<List<RecordSet>> members, boolean allowEmpty) {
    Set<String> dead = view.dead();
    String named = dead.stream().sorted().collect(Collectors.joining(", "));
    boolean one = dead.size() == 1;
    String gone = named + (one ? " is" : " are") + " terminated and ";
    return Step.named("remove terminated members")
        .description("Take " + named + " out of " + name + ": their instances are terminated")
        .action(step -> {
          PoolDeparture.Kind kind =
              records.leave(
                  members.get(),
                  dead,
                  set -> !dead.contains(set.weighted().orElseThrow().setIdentifier()),
                  allowEmpty);
          if (kind == PoolDeparture.Kind.LAST) {
            step.skipped(gone + (one ? "stays" : "stay") + " until another member joins " + name);
          } else {
            step.note(gone + "out of " + name);
          }
        });
  }

  public List<RecordSet> members() {
    return records.members();
  }
}
