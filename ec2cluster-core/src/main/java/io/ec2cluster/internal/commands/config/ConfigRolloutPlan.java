package io.ec2cluster.internal.commands.config;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.internal.commands.history.Author;
import io.ec2cluster.internal.commands.maintenance.RollingRestart;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.settings.ConfigChange;
import io.ec2cluster.internal.store.config.ConfigPointer;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.ChangeEffects;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plan of {@code config apply}. It only moves forward: whenever it ends early, the agents take
 * the current version again by themselves. The object serves one run.
 */
final class ConfigRolloutPlan {
  /** Within the time that a command has after Ctrl-C. */
  private static final Duration RETURN_TIMEOUT = Duration.ofSeconds(20);

  private static final Optional<List<String>> AUTOMATIC = Optional.of(List.of("automatic"));

  private final OperationContext context;
  private final SharedConfig config;
  private final EngineModule engine;
  private final ApplyOptions options;
  private final Optional<ConfigVersion> stored;
  private final ConfigVersion current;
  private final Optional<PartialOrStaleFileGuard> file;
  private final String text;
  private final Optional<Configuration> before;
  private final Configuration next;
  private final List<ConfigChange> changes;
  private final ChangeEffects effects;
  private final ConfigRolloutLock reservation;
  private final List<String> asked = new ArrayList<>();
  private Optional<RollingRestart> rollout = Optional.empty();

  ConfigRolloutPlan(OperationContext context, SharedConfig config, ApplyOptions options)
      throws InterruptedException {
    this.context = context;
    this.config = config;
    this.engine = config.engine();
    this.options = options;
    this.file = options.file().map(path -> new PartialOrStaleFileGuard(path, context.cluster()));
    String name =
        options.file().map(Object::toString).orElse("version " + options.version().orElse(0L));
    String written =
        file.map(PartialOrStaleFileGuard::text)
            .orElseGet(
                () -> ConfigQueries.onceCurrent(config, options.version().orElseThrow()).text());
    this.text = VersionLine.removeFrom(written);
    this.next = config.bind(name, written);
    this.stored = config.store().read().pointer().current();
    if (stored.isPresent()) {
      this.current = stored.get();
    } else if (options.force()) {
      this.current = ConfigQueries.initial(context, config);
    } else {
      this.current = ConfigQueries.knownInitial(context, config);
    }
    this.changes = config.changes(current.text(), text);
    if (file.isPresent()) {
      stored.ifPresent(version -> file.get().refuseOutdated(config, version));
      file.get().refusePartial(current);
      config.requireAllowed(name, written, changes);
    }
    this.before = bindCurrent();
    this.effects =
        engine instanceof RoleEngine role
            ? role.effects(section(before.orElse(next)), section(next))
            : new ChangeEffects(List.of(), List.of());
    this.reservation = new ConfigRolloutLock(config.store(), context.time());
  }

  /** A version that does not fit this machine must not keep another from replacing it. */
  private Optional<Configuration> bindCurrent() {
    try {
      return Optional.of(config.bind(current));
    } catch (UsageException unfit) {
      return Optional.empty();
    }
  }

  private Record section(Configuration version) {
    return version.section(engine.id(), engine.settings());
  }

  /**
   * The plan.
   *
   * @param contexts makes a context with the settings of a configuration
   */
  Plan plan(Function<Configuration, OperationContext> contexts) throws InterruptedException {
    if (stored.isPresent() && VersionLine.removeFrom(current.text()).equals(text)) {
      context.conclude(
          () -> Optional.of("version " + current.number() + " is current, and has this content"));
      return Plan.empty();
    }
    showChanges();
    Plan.Builder plan = Plan.builder().step(reserving());
    List<Step> ofEngine = engine instanceof RoleEngine ? List.of() : stepsOfEngine(contexts);
    if (!ofEngine.isEmpty()) {
      ofEngine.forEach(step -> plan.step(guarded(step)));
      context.conclude(() -> Optional.of(conclusion("")));
    } else if (engine instanceof RoleEngine role && needsTrial()) {
      if (!before
          .map(old -> new ServerValueCheck(config, contexts).require(old, next))
          .orElse(false)) {
        context
            .progress()
            .progress("no server here can check the values; the first member of the rollout does");
      }
      rollOut(plan, role, contexts.apply(next));
    } else {
      context.progress().note("no server has tried this version");
      context.conclude(() -> Optional.of(conclusion("; each node takes it when it can")));
    }
    return plan.step(committing()).build();
  }

  /** Core's shared keys are all about a primary and its backups. */
  private List<Step> stepsOfEngine(Function<Configuration, OperationContext> contexts)
      throws InterruptedException {
    for (ConfigChange change : config.changes("", text)) {
      if (!change.path().getFirst().equals(engine.id())) {
        throw new UsageException(
            "%s: found a key that has no effect on %s, expected only keys below '%2$s': remove it"
                .formatted(change.key(), engine.id()));
      }
    }
    return options.force()
        ? List.of()
        : engine.rollout(
            contexts.apply(next),
            () -> reservation.version().orElseThrow().number(),
            options.skip());
  }

  private void showChanges() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "compared with version %d:%s"
            .formatted(current.number(), changes.isEmpty() ? " only comments or layout" : ""));
    changes.forEach(change -> change.lines().forEach(line -> lines.add("  " + line)));
    lines.add(restarts());
    lines.forEach(context.progress()::progress);
    if (next.cluster().failover() != FailoverPolicy.AUTOMATIC
        && changes.stream()
            .anyMatch(one -> one.name().equals("failover") && one.before().equals(AUTOMATIC))) {
      context
          .progress()
          .note("warning: with this version no replica takes over from a dead primary");
    }
    Stream.concat(
            effects.warnings().stream(), engine.warnings(next.cluster(), section(next)).stream())
        .forEach(warning -> context.progress().note("warning: " + warning));
  }

  private List<String> needRestart() {
    return changes.stream()
        .filter(one -> one.needsRestart() || effects.restarts().contains(one.name()))
        .map(ConfigChange::name)
        .toList();
  }

  private String restarts() {
    List<String> names = needRestart();
    return names.isEmpty()
        ? "no server has to restart"
        : "every server has to restart for " + String.join(", ", names);
  }

  /** A cluster that is not founded yet has nobody who could try it. */
  private boolean needsTrial() {
    if (options.force()) {
      return false;
    }
    Optional<RoleRecord> record = RoleSteps.readRecord(context);
    if (record.filter(found -> !RolePhase.isPublished(found)).isPresent()) {
      throw new RefusedException(
          "the cluster has no published primary to try the version with: see 'ec2cluster status'. --force makes it current without a trial");
    }
    return record.isPresent();
  }

  private Step reserving() {
    return Step.named("begin the rollout")
        .description(
            "Store the new version in %s, and keep other changes out; %s"
                .formatted(config.store().location(), restarts()))
        .undo(this::goBack)
        .action(step -> {
          reservation.take(stored, this::store, step);
          reservation.keep();
        });
  }

  private ConfigVersion store() {
    if (stored.isEmpty()) {
      // So that it can be compared with, and gone back to.
      var _ = config.store().create(current);
    }
    return config
        .store()
        .add(current.number(), context.time().now(), Author.name(System.getenv()), text);
  }

  private void rollOut(Plan.Builder plan, RoleEngine role, OperationContext withNext) {
    Set<String> names = changes.stream().map(ConfigChange::name).collect(Collectors.toSet());
    RollingRestart roll = RollingRestart.forSettings(withNext, role, names, options.skip());
    rollout = Optional.of(roll);
    List<Member> members = roll.members();
    Member first = members.get(0);
    if (!needRestart().isEmpty()) {
      roll.expectRestarts();
      roll.warnings().forEach(context.progress()::note);
    }
    if (members.size() == 1) {
      context.progress().note("there is no replica, so the primary itself tries the version");
    } else {
      plan.step(
              giving(
                  roll,
                  first,
                  "try it on ",
                  "Let the replica %s check it, reload and accept a login. A replica cannot try new users, databases and extensions, nor a lower limit"))
          .step(guarded(roll.restartingFirst(first)));
      members
          .subList(1, members.size() - 1)
          .forEach(one -> plan.step(giving(roll, one, "give it to ", "Let the replica %s reload")));
    }
    plan.add(
        roll.after(
            giving(
                roll,
                members.get(members.size() - 1),
                "give it to ",
                "Let the primary %s reload, and create what is missing"),
            this::guarded));
    context.conclude(() ->
        Optional.of(
            conclusion(
                " on "
                    + members.stream()
                        .map(Member::instanceId)
                        .sorted()
                        .collect(Collectors.joining(", ")))));
  }

  private String conclusion(String where) {
    return "version " + reservation.version().orElseThrow().number() + " is current" + where;
  }

  /** No member is restarted for a version that it may have given up. */
  private Step guarded(Step step) {
    return RoleSteps.before(List.of(step), reservation::require).get(0);
  }

  private Step giving(RollingRestart roll, Member member, String name, String description) {
    return guarded(
        Step.named(name + member.instanceId())
            .description(description.formatted(member.instanceId()))
            .action(step -> give(roll, member, step)));
  }

  private void give(RollingRestart roll, Member member, StepContext step)
      throws InterruptedException {
    asked.add(member.instanceId());
    try {
      roll.request(WorkRequest.Kind.CONFIGURE, member, step);
    } catch (DeadlineException silent) {
      throw new DeadlineException(
          "%s. If it is a replica, --skip %s leaves it out"
              .formatted(silent.getMessage(), member.instanceId()),
          silent);
    }
    boolean agentChanges = changes.stream().anyMatch(one -> !one.path().get(0).equals(engine.id()));
    if (agentChanges || !hasCandidate(roll, member)) {
      // The agent that has started again answers this.
      roll.request(WorkRequest.Kind.RELOAD, member, step);
    }
    if (!hasCandidate(roll, member)) {
      throw new RefusedException(
          "%s does not report the new version%s: see its agent's log"
              .formatted(
                  member.instanceId(),
                  roll.known(member)
                      .flatMap(MemberFacts::configFailure)
                      .map(" (%s)"::formatted)
                      .orElse("")));
    }
  }

  private boolean hasCandidate(RollingRestart roll, Member member) {
    return roll.known(member)
        .filter(facts -> facts.configFailure().isEmpty())
        .flatMap(MemberFacts::configVersion)
        .equals(reservation.version().map(ConfigVersion::number));
  }

  private Step committing() {
    return Step.named("make it current")
        .description(
            "Let it count for every node, also for those to come: "
                + changes.stream()
                    .flatMap(change -> change.lines().stream())
                    .collect(Collectors.joining("; ")))
        .action(step -> {
          reservation.commit();
          reservation.stopRenewing();
          rollout.ifPresent(roll -> roll.reportLeft(step));
          file.ifPresent(
              one -> one.markApplied(reservation.version().orElseThrow().number(), step));
        });
  }

  private void goBack(StepContext step) throws InterruptedException {
    if (reservation.version().isEmpty()) {
      return;
    }
    ConfigPointer now;
    try {
      now = reservation.release();
    } catch (RuntimeException unanswered) {
      step.note(
          "once the stored configuration can be read, the members take its current version by themselves; 'ec2cluster config history' shows which that is");
      throw unanswered;
    }
    long number = now.current().map(ConfigVersion::number).orElse(0L);
    if (now.current().equals(reservation.version())) {
      step.notDone("version " + number + " has become current after all");
      return;
    }
    if (!(engine instanceof RoleEngine)) {
      step.note("version " + number + " stays current; each node goes back to it by itself");
      return;
    }
    TimeLimit limit = TimeLimit.of(step.time(), RETURN_TIMEOUT, "");
    List<String> away = notAt(number);
    while (!away.isEmpty() && !limit.isOver()) {
      step.progress(limit.words("waiting for " + String.join(", ", away) + " to go back"));
      step.time().sleep(Duration.ofMillis(500));
      away = notAt(number);
    }
    step.note(
        "version "
            + number
            + " stays current"
            + (away.isEmpty()
                ? ""
                : "; %s will go back to it without this command: see 'ec2cluster status'"
                    .formatted(String.join(", ", away))));
  }

  private List<String> notAt(long number) {
    Map<String, MemberFacts> all = MemberFacts.read(context, asked);
    Set<String> names = changes.stream().map(ConfigChange::name).collect(Collectors.toSet());
    return all.entrySet().stream()
        .filter(member ->
            member.getValue().configVersion().filter(own -> own != number).isPresent()
                || member.getValue().pending().stream().anyMatch(names::contains))
        .map(Map.Entry::getKey)
        .toList();
  }
}
