package io.ec2cluster.internal.commands.maintenance;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.Outcome;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.RestartOptions;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.PlanItem;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plan of {@code restart --all}, and the restarts of {@code config apply}. It only gives
 * requests, one at a time, and each agent does its part under its own node's lock. The object
 * serves one run.
 */
public final class RollingRestart {
  /** How long after its last step a roll is continued instead of begun anew. */
  private static final Duration CONTINUED = Duration.ofHours(1);

  /** An agent starts again within this time if its file was changed just before this command. */
  private static final Duration RELOADING = Duration.ofSeconds(3);

  private static final Duration RECOVERY = Duration.ofSeconds(30);
  private static final String USUAL = "replicas first";
  private static final String NONE = "no restart";
  private static final String IN_PLACE = "primary in place";
  private static final String AS_REPLICA = " as a replica";

  private final OperationContext context;
  private final String engine;
  private final boolean restartsInHandover;
  private final boolean pendingOnly;
  private final Predicate<String> counts;
  private final WorkRequests requests;

  /** Where {@code restart --all} notes how far it has come. */
  private final Optional<RecordKey> progress;

  private final Member primary;
  private final SlotsLostByHandover slots;
  private final List<Member> replicas = new ArrayList<>();
  private final Map<String, MemberFacts> facts = new HashMap<>();
  private final Set<String> done = new TreeSet<>();

  /** What each member has left undone when it last took its settings. */
  private final Map<String, List<String>> left = new TreeMap<>();

  private long epoch;

  /** That of {@code restart --all}. */
  public static RollingRestart ofAll(
      OperationContext context, RoleEngine engine, RestartOptions options) {
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC) {
      throw new UsageException(
          "--all needs agents with 'failover: automatic'. Without them run 'ec2cluster restart' on each replica, then 'ec2cluster handover' on the primary"
              + (engine.restartsInHandover() ? "" : ", and 'ec2cluster restart' there"));
    }
    return new RollingRestart(
        context,
        engine,
        options,
        any -> true,
        Optional.of(TableHeartbeatStore.key(context, "roll")));
  }

  /**
   * One that restarts only for some settings.
   *
   * @param skipped the instance ids of replicas that are not asked
   */
  public static RollingRestart forSettings(
      OperationContext context, RoleEngine engine, Set<String> names, List<String> skipped) {
    RollingRestart roll =
        new RollingRestart(
            context,
            engine,
            new RestartOptions(true, true, false),
            names::contains,
            Optional.empty());
    for (String id : skipped) {
      if (!roll.replicas.removeIf(replica -> replica.instanceId().equals(id))) {
        throw new UsageException(
            "--skip: found %s, expected one of the running replicas: %s"
                .formatted(
                    SafeText.of(id), roll.replicas.stream().map(Member::instanceId).toList()));
      }
    }
    return roll;
  }

  /** Finds the members, and how far an earlier run has come. */
  private RollingRestart(
      OperationContext context,
      RoleEngine engine,
      RestartOptions options,
      Predicate<String> counts,
      Optional<RecordKey> progress) {
    this.context = context;
    this.engine = engine.id();
    this.restartsInHandover = engine.restartsInHandover();
    this.pendingOnly = options.pending();
    this.requests = new WorkRequests(context, context.cloud().records(), options.acceptDataLoss());
    this.counts = counts;
    this.progress = progress;
    RoleView view = RoleSteps.roleStore(context).view();
    RoleRecord record = NodeRestart.published(view);
    this.primary = Members.of(record.owner());
    this.slots = new SlotsLostByHandover(context, engine, primary);
    this.epoch = record.epoch();
    findReplicas(view);
    progress
        .flatMap(key -> context.coordination().records().read(key))
        .map(stored -> QueryString.parse(stored.value()))
        .filter(last ->
            Instant.ofEpochSecond(QueryString.number(last, "at"))
                .plus(CONTINUED)
                .isAfter(context.time().now()))
        .ifPresent(last -> done.addAll(QueryString.words(last, "done")));
    facts.putAll(MemberFacts.read(context, members().stream().map(Member::instanceId).toList()));
  }

  private void findReplicas(RoleView view) {
    List<RecordSet> pool = Membership.pool(context);
    Map<String, Member> others =
        new TreeMap<>(Membership.all(context, view, pool, context.progress()::note));
    others.remove(primary.instanceId());
    view.record()
        .flatMap(record -> new DataVersions(record).wayBack())
        .map(kept -> others.remove(kept.instanceId()))
        .ifPresent(kept ->
            context
                .progress()
                .note(kept.instanceId() + " is left out: it is the way back of an upgrade"));
    Map<String, InstanceState> instances =
        others.isEmpty() ? Map.of() : context.cloud().instances(context.cluster(), others.keySet());
    for (Member other : others.values()) {
      InstanceState state = instances.get(other.instanceId());
      if (state != null && state.life() != OwnerLife.NOT_PROVEN) {
        context
            .progress()
            .note(other.instanceId() + " is left out: its instance is " + state.word());
      } else {
        replicas.add(other);
      }
    }
  }

  /** The replicas, then the primary. */
  public List<Member> members() {
    return Stream.concat(replicas.stream(), Stream.of(primary)).toList();
  }

  /** What the restarts cost where commits wait for replicas, or where the primary has slots. */
  public List<String> warnings() {
    return Stream.concat(
            replicas.stream()
                .filter(replica -> hold(replica).isEmpty())
                .flatMap(replica ->
                    NodeRestart.warning(
                        context, commitsWait(), successorsBesides(replica), replica.instanceId())
                        .stream()),
            slots.noticesOfRestart().stream())
        .toList();
  }

  /** A machine that is no node has no engine to ask, so the heartbeat lease tells. */
  private boolean commitsWait() {
    ClusterSettings settings = context.settings();
    return settings.synchronous().strict()
        || (settings.failover() == FailoverPolicy.AUTOMATIC
            && TableHeartbeatStore.of(context)
                .read()
                .filter(last -> last.quorum() > 0)
                .isPresent());
  }

  /** The plan of {@code restart --all}. */
  public Plan plan() {
    warnings().forEach(context.progress()::note);
    context.conclude(() ->
        Optional.of(
            members().stream()
                .filter(member -> !isPending(member))
                .map(Member::instanceId)
                .sorted()
                .collect(Collectors.joining(", ", "no restart is pending on ", ""))));
    return Plan.builder()
        .step(
            Step.named("let the agents read their files")
                .action(step -> step.time().sleep(RELOADING)))
        .choice(checking("check every member", WorkRequest.Kind.CHECK), this::order, orders())
        .add(finishing())
        .build();
  }

  /**
   * A step, and after it the restarts that the members then wait for.
   *
   * @param guard is put around each of these
   */
  public Plan after(Step step, UnaryOperator<Step> guard) {
    ImmutableMap.Builder<String, Plan> branches = ImmutableMap.builder();
    orders()
        .forEach((label, restarts) ->
            branches.put(
                label,
                Plan.builder()
                    .steps(restarts.items().stream().map(PlanItem::step).map(guard).toList())
                    .add(finishing())
                    .build()));
    return Plan.builder()
        .choice(
            step,
            () -> !done.isEmpty() || members().stream().anyMatch(this::isPending) ? order() : NONE,
            branches.put(NONE, Plan.empty()).buildOrThrow())
        .build();
  }

  /** Known once the agents have answered. */
  private String order() {
    return successorsBesides(primary) == 0
            || context.settings().failover() != FailoverPolicy.AUTOMATIC
            || known(primary).filter(MemberFacts::primaryFirst).isPresent()
            || slots.mayExist(known(primary))
        ? IN_PLACE
        : USUAL;
  }

  private Map<String, Plan> orders() {
    Plan.Builder usual = Plan.builder();
    replicas.forEach(replica -> usual.step(restarting(replica, "", () -> isDue(replica))));
    usual.step(
        Step.named("hand over")
            .description(
                "Hand over from "
                    + primary
                    + " to a replica, and start the old primary as its replica")
            .check(step -> isDue(primary) ? Check.State.NEEDED : Check.State.DONE)
            .action(this::handOver));
    if (!restartsInHandover) {
      usual.step(restarting(primary, AS_REPLICA, () -> isDue(primary)));
    }
    // Replicas go first here too with what they can take: a limit may be raised as well.
    Plan.Builder inPlace = Plan.builder();
    replicas.forEach(
        replica -> inPlace.step(restarting(replica, " beforehand", () -> isPending(replica))));
    inPlace
        .step(restarting(primary, " in place", () -> isDue(primary)))
        .step(checking("wait for the replicas", WorkRequest.Kind.REPORT));
    replicas.forEach(replica -> inPlace.step(restarting(replica, "", () -> isDue(replica))));
    return ImmutableMap.of(USUAL, usual.build(), IN_PLACE, inPlace.build());
  }

  private Plan finishing() {
    return Plan.builder()
        .step(
            Step.named("reload every member")
                .description("Apply the settings that need no restart")
                .action(this::reload))
        .step(checking("check every member again", WorkRequest.Kind.REPORT))
        .step(
            Step.named("close the roll")
                .description("Forget who was restarted")
                .action(this::close))
        .build();
  }

  /** Lets every member count as waiting for a restart until it is asked, as a dry run must. */
  public void expectRestarts() {
    facts.clear();
  }

  /** What a member has said last. */
  public Optional<MemberFacts> known(Member member) {
    return Optional.ofNullable(facts.get(member.instanceId()));
  }

  private Optional<Maintenance.Hold> hold(Member member) {
    return known(member).flatMap(MemberFacts::hold);
  }

  private boolean isPaused(Member member) {
    return hold(member).equals(Optional.of(Maintenance.Hold.PAUSED));
  }

  static String staysPaused(String instanceId) {
    return instanceId
        + " is not restarted, because that would resume its paused replay: run 'ec2cluster restart' there when the pause may end";
  }

  /** The number of other replicas that do not stay behind on purpose. */
  private int successorsBesides(Member member) {
    return (int)
        replicas.stream().filter(one -> !one.equals(member) && hold(one).isEmpty()).count();
  }

  private boolean isPending(Member member) {
    return known(member).map(found -> found.pending().stream().anyMatch(counts)).orElse(true);
  }

  private boolean isDue(Member member) {
    return isPending(member) || !(pendingOnly || done.contains(member.instanceId()));
  }

  private Step checking(String name, WorkRequest.Kind kind) {
    return Step.named(name)
        .description("Ask each agent whether its server is healthy, and what waits for a restart")
        .action(step -> {
          for (Member member : members()) {
            check(member, kind, step);
          }
        });
  }

  /** A replica may need some seconds to find a primary that has just started. */
  private void check(Member member, WorkRequest.Kind kind, StepContext step)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), RECOVERY, "");
    WorkRequest answer = ask(kind, member, step);
    while (answer.outcome().equals(Optional.of(Outcome.NOT_REACHED)) && !limit.isOver()) {
      step.time().sleep(Duration.ofSeconds(1));
      answer = ask(kind, member, step);
    }
    WorkRequests.require(answer);
    facts.put(member.instanceId(), MemberFacts.parse(answer.message()));
  }

  /** Has a member's agent carry a request out, and learns what it then says of its server. */
  public void request(WorkRequest.Kind kind, Member member, StepContext step)
      throws InterruptedException {
    WorkRequests.require(ask(kind, member, step));
    facts.remove(member.instanceId());
    MemberFacts.readRetrying(context, member.instanceId())
        .ifPresent(found -> facts.put(member.instanceId(), found));
  }

  /** The step that restarts a replica ahead of the others, if it waits for that. */
  public Step restartingFirst(Member replica) {
    return restarting(replica, " as a trial", () -> isPending(replica));
  }

  private Step restarting(Member member, String how, BooleanSupplier due) {
    return Step.named("restart " + member.instanceId() + how)
        .description(
            member.equals(primary) && !how.equals(AS_REPLICA)
                ? "Restart the primary with its clients paused; it stays the primary"
                : "Let "
                    + member
                    + " leave the replica pool unless it is the last in it, restart, catch up and come back")
        .check(
            step -> due.getAsBoolean() && !isPaused(member) ? Check.State.NEEDED : Check.State.DONE)
        .action(step -> {
          known(member)
              .map(MemberFacts::pending)
              .filter(pending -> !pending.isEmpty())
              .ifPresent(pending -> step.progress("needed for " + String.join(", ", pending)));
          if (!member.equals(primary)) {
            awaitCandidate(member, step);
          }
          boolean anyway = !pendingOnly && !done.contains(member.instanceId());
          request(
              anyway ? WorkRequest.Kind.RESTART : WorkRequest.Kind.RESTART_PENDING, member, step);
          markDone(member, step);
        });
  }

  /** The replica that was restarted last should be able to take over before the next one stops. */
  private void awaitCandidate(Member next, StepContext step) throws InterruptedException {
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC) {
      return;
    }
    TableHeartbeatStore heartbeats = TableHeartbeatStore.of(context);
    try {
      step.await(
          "another replica that could take over",
          RECOVERY,
          () ->
              successorsBesides(next) == 0
                  || heartbeats
                      .read()
                      .filter(last ->
                          last.isPaused(step.time().now())
                              || !heartbeats.holdsRole()
                              || last.candidates().stream()
                                  .anyMatch(id -> !id.equals(next.instanceId())))
                      .isPresent());
    } catch (DeadlineException none) {
      step.note("no replica can take over while " + next.instanceId() + " restarts");
    }
  }

  private void handOver(StepContext step) throws InterruptedException {
    WorkRequests.require(ask(WorkRequest.Kind.HANDOVER, primary, step));
    if (restartsInHandover) {
      markDone(primary, step);
    }
    RoleRecord now = NodeRestart.published(context);
    epoch = now.epoch();
    step.note(now.owner().instanceId() + " is the primary");
  }

  private void reload(StepContext step) throws InterruptedException {
    for (Member member : members()) {
      WorkRequests.require(ask(WorkRequest.Kind.RELOAD, member, step));
    }
  }

  private WorkRequest ask(WorkRequest.Kind kind, Member member, StepContext step)
      throws InterruptedException {
    WorkRequest answer = requests.ask(engine, kind, member, epoch, Optional.empty(), step);
    if (kind == WorkRequest.Kind.CONFIGURE || kind == WorkRequest.Kind.RELOAD) {
      // A later reload may do it, for example create an extension that has waited for a restart.
      left.put(member.instanceId(), answer.left());
    } else {
      answer.left().forEach(step::note);
    }
    return answer;
  }

  /** Says what the members have left undone of their settings. */
  public void reportLeft(StepContext step) {
    left.values().stream().flatMap(List::stream).forEach(step::notDone);
    left.clear();
  }

  private void markDone(Member member, StepContext step) throws InterruptedException {
    done.add(member.instanceId());
    String now = Long.toString(step.time().now().getEpochSecond());
    note(QueryString.text(Map.of("at", now, "done", String.join(" ", done))));
  }

  private void note(String text) throws InterruptedException {
    if (progress.isPresent()) {
      WorkRequests.put(context, progress.get(), text);
    }
  }

  private void close(StepContext step) throws InterruptedException {
    replicas.stream()
        .filter(replica -> isPaused(replica) && isDue(replica))
        .forEach(replica -> step.notDone(staysPaused(replica.instanceId())));
    reportLeft(step);
    List<String> waiting =
        members().stream()
            .filter(member -> isPending(member) && !isPaused(member))
            .map(Member::instanceId)
            .toList();
    if (!waiting.isEmpty()) {
      throw new DeadlineException(
          String.join(", ", waiting)
              + " still waits for a restart: see 'ec2cluster status', then run this again");
    }
    note("at=0");
  }
}
