package io.ec2cluster.internal.role.transfer;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.host.Interruptible;
import io.ec2cluster.host.OtherNode;
import io.ec2cluster.internal.role.phase.RolePhase;
import io.ec2cluster.internal.role.steps.PlannedLosses;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.internal.shared.JsonTree;
import io.ec2cluster.internal.shared.Warnings;
import io.ec2cluster.internal.shared.member.Members;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The plan of {@code handover} on a node that is not the primary. It makes the primary hand over.
 */
public final class RemoteHandoverPlan {
  private static final Duration DRY_RUN_TIMEOUT = Duration.ofSeconds(30);

  private final OperationContext context;
  private final NodeCommand command;
  private final HandoverOptions options;
  private final String self;
  private final Supplier<PromotePlan> promotion;

  /**
   * Creates the plan.
   *
   * @param promotion makes the plan of this node's own promotion, which waits for the offer
   */
  RemoteHandoverPlan(
      OperationContext context,
      String engine,
      HandoverOptions options,
      String self,
      Supplier<PromotePlan> promotion) {
    this.context = context;
    this.command = NodeCommand.of(context, engine);
    this.options = options;
    this.self = self;
    this.promotion = promotion;
  }

  /**
   * Whether an earlier run died after the role was offered to this node or taken by it. Then only
   * this node's promotion has to be finished.
   */
  boolean isTakenUpHere(RoleRecord record) {
    if (!options.to().orElse(self).equals(self)) {
      return false;
    }
    boolean promoting = RolePhase.PROMOTING.matches(record);
    boolean promoted = RolePhase.isPublished(record) && options.to().isPresent();
    return record.isOwnedBy(self) ? promoting || promoted : record.isOfferedTo(self);
  }

  /**
   * Adds the call to the primary. If the role is to go to this node, its own promotion runs at the
   * same time.
   */
  void add(Plan.Builder plan, RoleRecord record, EngineNode node) {
    if (record.isOwnedBy(self) || !RolePhase.isPublished(record)) {
      throw notPublished(record);
    }
    String to = options.to().orElse(self);
    requireWay(context, command, record, to);
    if (node.maintenance().isPresent()) {
      checkLosses(context, command, record, options.withSuccessor(Optional.of(to)));
    }
    if (!to.equals(self)) {
      plan.step(calling(context, command, record, options));
      return;
    }
    OtherNode primary = OtherNode.of(context, Members.of(record.owner()));
    Duration timeout = timeout(context, options);
    List<String> words = handover(options.withSuccessor(Optional.of(self)));
    words.add("--candidate-waits");
    RemoteCall call = new RemoteCall(primary, command, words, timeout);
    plan.step(call.step("let the primary hand over")).finalizer("end the call", call::end);
    plan.add(promotion.get().plan());
  }

  /** The plan on a machine that is no member, and so no candidate: the primary chooses one. */
  public static Plan fromOutside(
      OperationContext context, String engine, RoleView view, HandoverOptions options) {
    RoleRecord record = record(context, view);
    NodeCommand command = NodeCommand.of(context, engine);
    if (!RolePhase.isPublished(record)) {
      throw notPublished(record);
    }
    if (options.to().equals(Optional.of(context.cloud().metadata().instanceId()))) {
      throw new RefusedException(
          "--to names this machine, which is no member of cluster '%s': expected one of the replicas in 'ec2cluster status'"
              .formatted(context.cluster()));
    }
    if (options.to().isPresent()) {
      requireWay(context, command, record, options.to().get());
    } else if (!OtherNode.isReachable(context.settings())) {
      throw new RefusedException(
          "this machine is no member, and no 'remote' in the configuration says how to run a command on the primary: run %s on %s"
              .formatted(command.shown("handover"), record.owner()));
    }
    checkLosses(context, command, record, options);
    return Plan.builder().step(calling(context, command, record, options)).build();
  }

  /**
   * The plan on a replica with an agent: only calls the primary. If this node is the candidate, its
   * agent takes the role, and needs the node's lock to do so.
   */
  public static Plan toAgent(
      OperationContext context, String engine, RoleRecord record, HandoverOptions options) {
    Step call = calling(context, NodeCommand.of(context, engine), record, options);
    return Plan.builder()
        .step(
            call.withAction(
                step -> {
                  call.action().run(step);
                  RoleSteps.readRecord(context)
                      .filter(now -> now.isOwnedBy(context.cloud().metadata().instanceId()))
                      .ifPresent(own -> context.reportRole(Role.PRIMARY, own.epoch()));
                }))
        .build();
  }

  /** The role record, without which there is no handover. */
  static RoleRecord record(OperationContext context, RoleView view) {
    return RoleSteps.required(context, view, ": nothing to hand over. Run 'ec2cluster init' first");
  }

  /** The step of a handover in which this machine has no part. */
  private static Step calling(
      OperationContext context, NodeCommand command, RoleRecord record, HandoverOptions options) {
    OtherNode primary = OtherNode.of(context, Members.of(record.owner()));
    List<String> words = command.arguments(handover(options));
    context.conclude(
        () ->
            options
                .to()
                .or(() -> RoleSteps.readRecord(context).map(now -> now.owner().instanceId()))
                .map(
                    to ->
                        "%s is the primary of %s, and %s its replica"
                            .formatted(to, context.cluster(), record.owner().instanceId())));
    return Step.named("let the primary hand over")
        .description("On " + record.owner() + ": " + primary.shown(words))
        .action(step -> primary.require(primary.run(words, timeout(context, options)), words));
  }

  private static List<String> handover(HandoverOptions options) {
    List<String> words = new ArrayList<>(List.of("handover"));
    options.to().ifPresent(id -> words.addAll(List.of("--to", id)));
    if (options.acceptDataLoss()) {
      words.add("--accept-data-loss");
    }
    return words;
  }

  /**
   * Passes on the warnings or the refusal of a dry run on the primary. Any other failure stops
   * nothing, because the primary checks again.
   */
  private static void checkLosses(
      OperationContext context, NodeCommand command, RoleRecord record, HandoverOptions options) {
    Member owner = Members.of(record.owner());
    OtherNode primary = OtherNode.of(context, owner);
    List<String> words = new ArrayList<>(command.arguments(handover(options)));
    words.addAll(List.of("--dry-run", "--output", "json"));
    try {
      CommandResult result = Interruptible.ask(() -> primary.run(words, DRY_RUN_TIMEOUT));
      primary.require(result, words);
      Warnings.among(notes(JsonTree.parse(result.output()))).forEach(context.progress()::note);
    } catch (DeadlineException | EnvironmentException | UsageException unasked) {
      context.progress().note(PlannedLosses.unasked(owner, unasked));
    }
  }

  private static List<String> notes(JsonTree report) {
    JsonTree notes = report.find("notes").orElse(report);
    if (notes.isArray()) {
      return notes.texts();
    }
    throw new EnvironmentException("the output of its dry run is no report");
  }

  private static Duration timeout(OperationContext context, HandoverOptions options) {
    return options.deadline().plus(context.settings().roleDeadline());
  }

  private static RefusedException notPublished(RoleRecord record) {
    return new RefusedException(
        "only an established primary can hand over, and the role record names %s, %s: see 'ec2cluster status'"
            .formatted(record.owner(), record.state().label()));
  }

  private static void requireWay(
      OperationContext context, NodeCommand command, RoleRecord record, String to) {
    if (!OtherNode.isReachable(context.settings())) {
      String candidate =
          context.settings().failover() == FailoverPolicy.AUTOMATIC
              ? ""
              : ", and on %s at the same time: %s"
                  .formatted(to, command.shown("promote", "--await-offer", "5m"));
      throw new RefusedException(
          "the primary is %s, and no 'remote' in the configuration says how to run a command there. Run there: %s%s"
              .formatted(record.owner(), command.shown("handover", "--to", to), candidate));
    }
  }
}
