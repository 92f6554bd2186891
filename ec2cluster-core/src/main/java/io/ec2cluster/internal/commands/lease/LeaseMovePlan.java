package io.ec2cluster.internal.commands.lease;

import com.google.common.base.Ascii;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.RoleStoreMove;
import io.ec2cluster.internal.store.TableUse;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.LeaseMoveOptions;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.StorageReport;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The operation {@code lease move}. It runs on any machine, and touches no server. */
public final class LeaseMovePlan {
  private final OperationContext context;
  private final Function<Member, Optional<Topology>> agents;
  private final RoleStorage storage;
  private final RoleStoreMove move;

  LeaseMovePlan(OperationContext context, Function<Member, Optional<Topology>> agents) {
    this.context = context;
    this.agents = agents;
    this.storage = RoleStorage.of(context);
    this.move = storage.move();
  }

  public static Change<LeaseMoveOptions> operation(RoleEngine engine) {
    return new Change<>(
            "lease move",
            "Move the role record to DynamoDB, or back to Route 53",
            LeaseMoveOptions.class,
            (context, options) ->
                new LeaseMovePlan(
                        context, member -> AgentClient.of(context, engine.id(), member).topology())
                    .plan(options))
        .onOtherNodes();
  }

  Plan plan(LeaseMoveOptions options) {
    if (options.to() == LeaseMoveOptions.Store.TABLE) {
      conclude("in the DynamoDB table; the DNS zone keeps a copy");
      return toTable();
    }
    conclude("in the DNS zone");
    Optional<RoleStoreMove.Rescue> rescue =
        options.force() ? move.rescue(context.random()) : Optional.empty();
    return rescue.map(this::forced).orElseGet(() -> toZone(options.force()));
  }

  private void conclude(String where) {
    context.conclude(() -> Optional.of("the role record of " + context.cluster() + " is " + where));
  }

  private Plan toTable() {
    if (!isAutomatic()) {
      throw new UsageException(
          "the configuration has 'failover: %s'; a move to DynamoDB expects 'failover: automatic'. Set that here and on every member, and restart the agents"
              .formatted(Ascii.toLowerCase(context.settings().failover().name())));
    }
    RoleView view = view();
    StorageReport found = storage.readReport();
    boolean begun = found.format() == 2 && !found.movingTo().equals(Optional.of("zone"));
    if (!begun) {
      requireSettled(view, Set.of(RolePhase.SERVING));
      requireAgents(view);
      context
          .progress()
          .progress(
              "other machines that run ec2cluster or its library for this cluster will need this release, and dynamodb:GetItem on the DynamoDB table, which must not be a global table. 'ec2cluster lease move --to zone' goes back");
    }
    return Plan.builder()
        .step(
            Step.named("announce the move")
                .description("Copy the role record into the heartbeat lease: " + storage.place())
                .doneIf(() -> begun)
                .action(step -> announce()))
        .step(
            Step.named("let the table decide")
                .description(
                    "Move the role record %s and the DNS names to DynamoDB, and leave a copy in Route 53"
                        .formatted(context.names().record()))
                .doneIf(() -> begun && found.movingTo().isEmpty())
                .action(step -> finish(true)))
        .step(
            Step.named("update the mirror")
                .description("Copy the role record and the DNS names from DynamoDB to Route 53")
                .doneIf(() -> begun && found.movingTo().isEmpty() && found.behindSince().isEmpty())
                .action(step -> storage.mirror()))
        .build();
  }

  private void announce() {
    if (!move.finish()) {
      RoleView view = view();
      requireSettled(view, Set.of(RolePhase.SERVING));
      move.beginToTable(view.stored().orElseThrow(), context.random());
    }
  }

  /** Asks no agent: every release knows format 1, and a node that is off finds the way itself. */
  private Plan toZone(boolean force) {
    RoleView view = view();
    StorageReport found = isAutomatic() && !force ? storage.readReport() : storage.report();
    boolean begun = found.format() == 1 || found.movingTo().equals(Optional.of("zone"));
    if (!begun) {
      requireSettled(view, Set.of(RolePhase.SERVING, RolePhase.RELEASED));
      if (found.forwardsTo().isPresent()) {
        throw new RefusedException(
            "the clients of %s are forwarded to %s, which needs DynamoDB. Run 'ec2cluster lease reclaim' first, once no client uses this cluster's names"
                .formatted(context.cluster(), found.forwardsTo().get()));
      }
    }
    return Plan.builder()
        .step(
            Step.named("announce the move")
                .description("Bring Route 53 up to date, and stop further changes in DynamoDB")
                .doneIf(() -> begun)
                .action(step -> {
                  if (move.finish()) {
                    move.beginToZone();
                  }
                }))
        .step(
            Step.named("let the zone decide")
                .description(
                    "Make %s in Route 53 the role record, and leave only the heartbeat in DynamoDB"
                        .formatted(context.names().record()))
                .doneIf(() -> found.format() == 1)
                .action(step -> finish(false)))
        .build();
  }

  private void finish(boolean inTable) {
    if (move.finish() != inTable) {
      throw new RefusedException(
          "the move was called off, because the role record changed meanwhile or somebody moved it back. Check 'ec2cluster status', and run this again");
    }
  }

  /** No agent that answers may still go by the table, or be a primary that the mirror lacks. */
  private Plan forced(RoleStoreMove.Rescue rescue) {
    Map<String, Member> members =
        Membership.all(
            context,
            new RoleView(Optional.empty(), Optional.empty(), List.of()),
            List.of(),
            context.progress()::note);
    rescue.hosts().forEach((id, host) -> members.putIfAbsent(id, new Member(id, host, 0)));
    for (Member member : members.values()) {
      Optional<Topology> answer = agents.apply(member);
      if (answer.isEmpty()
          && rescue.otherTable()
          && rescue.hosts().containsKey(member.instanceId())) {
        requireNotRunning(member.instanceId());
      }
      if (answer.flatMap(Topology::table).map(TableUse::readsRole).orElse(false)) {
        throw new RefusedException(
            "the DynamoDB table is not lost: the agent of %s reads the role record there, although this machine cannot (%s). Run this on that node, without --force"
                .formatted(member.instanceId(), rescue.why()));
      }
      if (!member.instanceId().equals(rescue.owner())
          && answer.map(Topology::servesWriters).orElse(false)) {
        throw new RefusedException(
            "%1$s runs as the primary, but the copy in Route 53 is behind and names %2$s. Stop agent and server on both, run this again, and then 'ec2cluster promote --force' on the node with the newest data"
                .formatted(member.instanceId(), rescue.owner()));
      }
    }
    return Plan.builder()
        .step(
            Step.named("let the zone decide")
                .description(
                    "Make the copy %s in Route 53 the role record, by force (%s): you vouch that no node reaches DynamoDB, and that none but %s runs as primary"
                        .formatted(context.names().record(), rescue.why(), rescue.owner()))
                .action(step -> move.force(rescue)))
        .build();
  }

  /** A second stack of the same name may reach neither table nor agents of a living cluster. */
  private void requireNotRunning(String id) {
    InstanceState state = context.cloud().instances(context.cluster(), Set.of(id)).get(id);
    if (state != null && state.life() == OwnerLife.NOT_PROVEN) {
      throw new RefusedException(
          "the instance %s is %s, its agent does not answer, and it may still use the other table. Stop that instance, or run this with that table as coordination.table"
              .formatted(id, state.word()));
    }
  }

  private void requireSettled(RoleView view, Set<RolePhase> allowed) {
    RoleRecord record =
        RoleSteps.required(
            context, view, ": nothing to move. The first 'ec2cluster init' writes it");
    if (!allowed.contains(RolePhase.of(record))) {
      throw new RefusedException(
          "the role record names %s, %s; expected a published primary and no handover or takeover under way. Run this again when 'ec2cluster status' shows that"
              .formatted(
                  record.owner(),
                  record.invitation().isPresent()
                      ? "which is handing over"
                      : record.state().label()));
    }
  }

  private void requireAgents(RoleView view) {
    List<String> obstacles = new ArrayList<>();
    for (Member member :
        Membership.all(context, view, Membership.pool(context), obstacles::add).values()) {
      obstacle(member)
          .ifPresent(why ->
              obstacles.add(
                  "the agent of %s at %s %s".formatted(member.instanceId(), member.host(), why)));
    }
    if (!obstacles.isEmpty()) {
      throw new RefusedException(
          "not every member is known to be ready for the move: " + String.join("; ", obstacles));
    }
  }

  private Optional<String> obstacle(Member member) {
    Optional<Topology> answer = agents.apply(member);
    if (answer.isEmpty()) {
      return Optional.of("does not answer: start it, or run 'ec2cluster leave' there");
    }
    if (answer.get().table().isEmpty()) {
      return Optional.of(
          "cannot use a role record in DynamoDB: upgrade it, set 'failover: automatic' and restart it");
    }
    String place = storage.place();
    return answer
        .get()
        .table()
        .map(TableUse::place)
        .filter(other -> !other.equals(place))
        .map(other ->
            "uses (%s), expected (%s): make the configurations agree".formatted(other, place));
  }

  private boolean isAutomatic() {
    return context.settings().failover() == ClusterSettings.FailoverPolicy.AUTOMATIC;
  }

  private RoleView view() {
    return RoleSteps.roleStore(context).view();
  }
}
