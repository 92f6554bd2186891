package io.ec2cluster.internal.commands.role;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.RoleLease;
import io.ec2cluster.internal.primary.pool.ReaderPool;
import io.ec2cluster.internal.primary.steps.LastReplicas;
import io.ec2cluster.internal.primary.steps.ManualPoolExclusion;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.PublicationNote;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StrandedClients;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.PoolDeparture;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** The plan of {@code pool check}: when a replica leaves the pool, and when it comes back. */
final class PoolCheckPlan {
  /** Twice this is less than a command waits for the node's lock. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(4);

  private final OperationContext context;
  private final EngineNode node;
  private final ReaderPool pool;
  private final ManualPoolExclusion absence;
  private final String self;

  PoolCheckPlan(OperationContext context, EngineNode node) {
    this.context = context;
    this.node = node;
    this.pool = ReaderPool.get(context, node);
    this.absence = new ManualPoolExclusion(context);
    this.self = context.cloud().metadata().instanceId();
  }

  /**
   * The plan of the periodic check. In a settled cluster it makes at most two requests to the zone
   * and one to the back end, and writes nothing.
   */
  Plan plan(String engine, boolean allowEmpty) {
    RoleRecord record = record(viewSoon());
    ReaderPool.View view = pool.view();
    Optional<String> unfit = unfit(record);
    boolean member = view.of(self).isPresent();
    Plan.Builder plan = Plan.builder();
    boolean changes = false;
    if (member && unfit.isPresent()) {
      leave(plan, unfit.get(), record, view, allowEmpty);
      changes = true;
    } else if (unfit.isPresent()) {
      plan.step(
          FollowSteps.noteStep("out of the replica pool " + pool.name() + ": " + unfit.get()));
    } else if (!member && absence.isByHand()) {
      plan.step(FollowSteps.noteStep(ManualPoolExclusion.staysOutOf(pool.name())));
    } else if (!pool.isJoined(view)) {
      plan.step(pool.joining());
      changes = true;
    } else {
      // Somebody has put the node back, so the note about its removal by hand is obsolete.
      plan.step(returning());
      plan.step(FollowSteps.noteStep("in the replica pool " + pool.name() + " and healthy"));
    }
    evict(plan, view, changes, allowEmpty);
    follow(plan, record, unfit.isPresent());
    synchronise(plan, record);
    remember(plan, record, view);
    if (RolePhase.isPublishedAs(record, self)) {
      new PublicationNote(context, engine).addOwedSteps(plan);
    }
    return plan.build();
  }

  /** On the primary: updates which replicas commits wait for, after changes in the pool. */
  private void synchronise(Plan.Builder plan, RoleRecord record) {
    if (RolePhase.isPublishedAs(record, self)) {
      plan.steps(RoleSteps.synchronising(context, node, () -> pool.ids(pool.members())));
    }
  }

  /** Notes who has to be asked before this primary starts again, or this replica is promoted. */
  private void remember(Plan.Builder plan, RoleRecord record, ReaderPool.View view) {
    List<Member> replicas =
        LastReplicas.distinct(
            view.members().stream()
                .flatMap(set -> PoolMembers.member(set, node.port()).stream())
                .filter(member -> !member.instanceId().equals(self)));
    LastReplicas last = new LastReplicas(context, node.port());
    if (!record.isOwnedBy(self)) {
      List<Member> peers =
          replicas.stream().filter(one -> !record.isOwnedBy(one.instanceId())).toList();
      if (!last.peers().containsAll(peers)) {
        plan.step(Step.named("note the replicas").action(step -> last.notePeers(peers)));
      }
      return;
    }
    boolean samePool = last.pool().equals(replicas);
    List<Member> before = last.outsiders();
    if (samePool && !replicas.isEmpty() && before.isEmpty()) {
      // The engine may need a request to name its followers, which a settled pool is spared.
      return;
    }
    List<Member> outsiders = outsiders(last, replicas);
    boolean changed = !samePool || !outsiders.equals(before);
    if (changed && node.probe().running() == Probe.Running.YES) {
      plan.step(
          Step.named("note the replicas")
              .description(
                  "Remember the replicas in and outside of " + pool.name() + " for the next start")
              .action(step -> {
                last.noteOutsiders(outsiders);
                last.notePool(replicas);
              }));
    }
  }

  private List<Member> outsiders(LastReplicas last, List<Member> members) {
    try {
      return last.outsidersAmong(node.followers(), members);
    } catch (EnvironmentException notAsked) {
      // Then any replica that was noted may still be connected.
      return last.all().stream().filter(replica -> !members.contains(replica)).toList();
    }
  }

  private void evict(Plan.Builder plan, ReaderPool.View view, boolean changes, boolean allowEmpty) {
    if (!view.dead().isEmpty()) {
      plan.step(pool.evicting(view, changes ? pool::members : view::members, allowEmpty));
    }
  }

  /** Makes a replica follow the record's primary. The steps do nothing if it already does. */
  private void follow(Plan.Builder plan, RoleRecord record, boolean unfit) {
    if (unfit && RolePhase.isClaimed(record) && !record.isOwnedBy(self)) {
      plan.steps(new FollowSteps(context, node).prepareForReturnOf(record));
    }
    if (!RolePhase.isPublishedBeside(record, self) || !ServerStatus.runsAsReplica(node)) {
      return;
    }
    StrandedClients.find(context, node)
        .flatMap(clients -> clients.step(record))
        .ifPresent(plan::step);
    if (new FollowSteps(context, node).addTo(plan, record, unfit) && unfit && !absence.isByHand()) {
      plan.step(comingBack(record));
    }
  }

  /**
   * Every replica is unfit while its primary is gone. If it now follows a new primary, it returns
   * to the pool without waiting for the next check.
   */
  private Step comingBack(RoleRecord record) {
    Step joining = pool.joining();
    return Step.named("come back to the replica pool")
        .description(joining.description() + " if this node is healthy now")
        .doneIf(() -> unfit(record).isPresent())
        .action(joining.action());
  }

  /**
   * The last member stays, and passes its readers to the primary. That comes at the very end,
   * because a replica that only has to follow a new primary is fit again by then. Old data is
   * better than none, so it keeps its readers while there is no primary.
   */
  private void leave(
      Plan.Builder plan, String why, RoleRecord record, ReaderPool.View view, boolean allowEmpty) {
    AtomicBoolean passesReaders = new AtomicBoolean();
    plan.step(
        Step.named("leave the replica pool")
            .description("Take " + self + " out of " + pool.name() + ": " + why)
            .action(step -> {
              boolean stays = onlyAppliesLate(record);
              if (stays && pool.passReadersToOthers(view)) {
                step.note("gets no readers, and can still take over: " + why);
              } else if (!stays && pool.leave(view, allowEmpty) != PoolDeparture.Kind.LAST) {
                step.note("out of the replica pool: " + why);
              } else if (!context.settings().staleReads() && isServedByAnother(record)) {
                passesReaders.set(true);
              } else {
                step.skipped(
                    "goes on serving readers until the replica pool has a healthy member, although "
                        + why);
              }
            }));
    plan.finalizer(
        "pass the last readers to the primary",
        step -> {
          if (passesReaders.get() && unfit(record).isPresent()) {
            pool.passReadersTo(Members.of(record.owner()), view);
            step.note("the primary serves the readers: " + why);
          }
        });
  }

  /**
   * Whether this replica receives the primary's changes, and is only slow to apply them. It would
   * lose nothing in a takeover, and only members of the pool are candidates.
   */
  private boolean onlyAppliesLate(RoleRecord record) {
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC
        || context.settings().dns().weight() == 0) {
      return false;
    }
    Standing own = node.standing();
    return own.backlog() > 0
        && own.unfit().isEmpty()
        && own.problem().isEmpty()
        && node.followersOf(Members.of(record.owner())).orElse(Set.of()).contains(self);
  }

  private boolean isServedByAnother(RoleRecord record) {
    return RolePhase.isPublishedBeside(record, self)
        && node.standingOf(Members.of(record.owner())).isPrimary();
  }

  Step returning() {
    return Step.named("no longer stay out of the replica pool")
        .description("Let the pool check manage this node")
        .neededIf(() -> absence.isByHand())
        .action(step -> absence.end());
  }

  /** Why this node does not belong in the pool now; empty if it does. */
  Optional<String> unfit(RoleRecord record) {
    return record.isOwnedBy(self)
        ? Optional.of("the role record names this node as the primary")
        : pool.unfit();
  }

  /**
   * The check holds the node's lock and runs again soon, so it does not sit out an outage. The
   * first request of a process also loads the SDK, and may be late because of that alone.
   */
  private RoleView viewSoon() {
    RoleLease roleStore = RoleSteps.roleStore(context, CHECK_TIMEOUT);
    try {
      return roleStore.view();
    } catch (EnvironmentException first) {
      return roleStore.view();
    }
  }

  RoleRecord record(RoleView view) {
    return RoleSteps.required(
        context, view, ", so there is no replica yet. The first 'ec2cluster init' writes it");
  }
}
