package io.ec2cluster.elb.internal.commands;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.Setting;
import io.ec2cluster.elb.internal.balancer.aws.RequestMetrics;
import io.ec2cluster.elb.internal.restart.Post;
import io.ec2cluster.elb.internal.roll.FleetRequests;
import io.ec2cluster.elb.internal.roll.ReleaseAlarms;
import io.ec2cluster.elb.internal.roll.ReleaseHealthWatch;
import io.ec2cluster.elb.internal.roll.RollBook;
import io.ec2cluster.elb.internal.roll.RollJournal;
import io.ec2cluster.elb.internal.roll.RollRecord;
import io.ec2cluster.elb.internal.roll.Rolling;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.settings.SettingProblems;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * {@code elb roll}: each instance runs {@code elb restart} on itself, first one alone, then several
 * at the same time. The instances keep the floor themselves, by the ledger. This class only decides
 * who begins when.
 */
public final class RollCommand {
  private final OperationContext context;
  private final Options options;

  /** The options of {@code elb roll}. */
  public record Options(
      @Setting(value = "the service, as its manager knows it on each instance", positional = true)
          String service,
      @Setting(
              "who is restarted first, alone: an instance; default: the first by name that is in service")
          Optional<String> canary,
      @Setting("how many at the same time; default: as many as the floor lets be out")
          Optional<Integer> parallel,
      @Setting(
              value = "after how many failures no more instances are restarted",
              defaultValue = "1")
          int maxFailures,
      @Setting(
              value = "continue a roll that was left unfinished: those that failed, then the rest",
              defaultValue = "false")
          boolean resume,
      @Setting(
              value = "forget a roll that was left unfinished, and begin with all",
              defaultValue = "false")
          boolean anew,
      @Setting(
              "how long the canary, and at the end all instances, must stay healthy; default: elb.watch")
          Optional<Duration> watch,
      @Setting(
              value =
                  "undo a roll that was left unfinished: run elb.rollback on the instances that it has changed",
              defaultValue = "false")
          boolean rollback,
      @Setting(
              "the release that elb.deploy installs on each instance, and elb.version has to report")
          Optional<String> release) {
    /** Refuses impossible values. */
    public Options {
      SettingProblems found = new SettingProblems();
      if (parallel.isPresent() && parallel.get() < 1) {
        found.add("parallel", "found " + parallel.get() + ", expected 1 or more");
      }
      if (maxFailures < 1) {
        found.add("max-failures", "found " + maxFailures + ", expected 1 or more");
      }
      if (resume && anew) {
        found.add("anew", "found beside --resume, expected one of the two");
      }
      if (rollback && (resume || anew)) {
        found.add("rollback", "found beside --resume or --anew, expected one of the three");
      }
      watch.ifPresent(given -> ElbSettings.checkWatch(given, found));
      found.throwIfAny();
    }
  }

  private RollCommand(OperationContext context, Options options) {
    this.context = context;
    this.options = options;
  }

  /** Plans {@code elb roll}. */
  public static Plan plan(OperationContext context, Options options) throws InterruptedException {
    OtherNode.requireReachable(
        context.settings(), "", "'elb restart %s' on each instance".formatted(options.service()));
    return new RollCommand(context, options).plan();
  }

  private Plan plan() throws InterruptedException {
    RestartFactory factory = new RestartFactory(context, false);
    List<Post> posts = factory.posts(Optional.empty());
    RollBook book = factory.roll(posts.get(0).balancer().id());
    RollJournal journal = factory.journal(posts.get(0).balancer().id());
    ElbSettings settings = factory.settings();
    Optional<RollRecord> earlier = book.read();
    // An earlier version may have begun another roll and left the journal as it was.
    Optional<RollJournal.State> noted =
        journal
            .read()
            .filter(state -> earlier.isPresent() && earlier.get().begun() == state.begun());
    RollRecord record = record(earlier, noted, factory.now());
    RollJournal.State state =
        continues() ? continued(record, noted, factory.now()) : begun(record, earlier, noted);
    ReleaseAlarms alarms = state.rollsBack() ? ReleaseAlarms.NONE : factory.alarms();
    if (!state.rollsBack()) {
      requireRelease(record, settings);
      alarms.requireUsable(watch());
    }

    Set<String> unfinished = new LinkedHashSet<>();
    earlier.ifPresent(left -> unfinished.addAll(left.failed()));
    noted.ifPresent(left -> unfinished.addAll(left.pending()));
    RollFleet fleet =
        RollFleet.of(
            factory, posts, Sets.union(unfinished, record.done()), context.progress()::note);
    if (!record.failed().isEmpty()) {
      // What stopped the roll may have caught up with others since.
      for (String instance : Sets.intersection(record.done(), fleet.failing())) {
        record = record.withFailed(instance);
      }
    }
    int parallel = Math.min(options.parallel().orElse(fleet.maxConcurrent()), fleet.size());
    List<String> order = fleet.order(record, unfinished, options.canary());
    book.requireRoom(fleet.completed(record));
    factory.requireNoReplacement();
    factory.requireAllDrained(posts, factory.warnOfOthers(posts, false));

    RollRemote remote =
        new RollRemote(
            context,
            options.service(),
            state.id(),
            record.release(),
            fleet.members(state.rollsBack() ? List.of() : order),
            fleet.instanceTimeout());
    InstanceProbe probe = new InstanceProbe(context, remote, record, !watch().isZero());
    ReleaseHealthWatch health =
        new ReleaseHealthWatch(
            posts,
            probe,
            settings.errorShare(),
            alarms,
            state.rollsBack() ? List.of() : fleetRequests(posts, record, fleet.size()),
            settings.poll(),
            settings.registerTimeout(),
            context.time());
    Set<String> downBefore =
        Sets.difference(
            fleet.failing(), Sets.union(unfinished, FleetRollback.touched(record, state)));
    RollRun run =
        new RollRun(
            book,
            journal,
            record,
            state,
            remote,
            posts,
            settings.deploy().isEmpty(),
            health,
            downBefore,
            parallel,
            context.time());
    Plan.Builder plan = Plan.builder();
    plan.step(
        Step.named("write down the roll")
            .description(
                "Of %s on %d instances, %d of them done. %s"
                    .formatted(
                        options.service(),
                        fleet.size(),
                        record.done().size(),
                        state.id().isPresent()
                            ? "A bad release is rolled back"
                            : settings.rollsBack()
                                ? "A bad release is only stopped, because a rollback would return to the unfinished roll's release"
                                : "Without elb.rollback, a bad release is only stopped"))
            .action(step -> {
              factory.claim(posts);
              run.begin();
            }));
    if (state.rollsBack()) {
      return plan.step(rollback(run, FleetRollback.touched(record, state))).build();
    }
    // A roll that ended while it watched its canary needs no second one.
    boolean hasCanary =
        unfinished.isEmpty()
            && options.canary().isEmpty()
            && record.done().stream().anyMatch(fleet::serves);
    return plan.steps(restarts(run, remote, order, hasCanary, parallel))
        .step(
            Step.named("restart newcomers")
                .description("Restart and watch the instances that have joined meanwhile")
                .action(step ->
                    new Newcomers(factory, posts, run, remote, probe)
                        .restart(lastWatch(), options.maxFailures(), step)))
        .step(
            Step.named("end the roll")
                .description("Remove what was written down")
                .action(step -> run.end()))
        .build();
  }

  /** The user's alarms replace this judgement, and a roll without a watch has none. */
  private List<FleetRequests> fleetRequests(List<Post> posts, RollRecord record, int fleet) {
    ElbSettings settings = context.settings(ElbSettings.class);
    Optional<AwsCloud> cloud = context.cloud().as(AwsCloud.class);
    if (cloud.isEmpty() || !settings.alarms().isEmpty() || watch().isZero()) {
      return List.of();
    }
    try {
      return posts.stream()
          .flatMap(post ->
              RequestMetrics.of(cloud.get(), post.balancer())
                  .map(metrics ->
                      new FleetRequests(
                          post.balancer().id().toString(),
                          metrics::read,
                          Instant.ofEpochSecond(record.begun()),
                          settings.errorShare(),
                          fleet,
                          context.time()))
                  .stream())
          .toList();
    } catch (EnvironmentException unreadable) {
      throw new EnvironmentException(
          "%s. A roll needs these metrics to notice failing requests, unless elb.alarms names alarms or --watch is 0s. Nothing was changed"
              .formatted(unreadable.getMessage()),
          unreadable);
    }
  }

  private List<Step> restarts(
      RollRun run, RollRemote remote, List<String> order, boolean hasCanary, int parallel) {
    List<Step> steps = new ArrayList<>();
    List<String> others = order.stream().skip(hasCanary ? 0 : 1).toList();
    if (others.size() < order.size()) {
      steps.add(
          Step.named("restart " + order.get(0))
              .description(remote.describeRestart(order.get(0)))
              .action(step -> run.restartCanary(order, step)));
    }
    if (!others.isEmpty()) {
      watch("watch the canary", watch(), 1, run).ifPresent(steps::add);
      steps.add(
          Step.named("restart the others")
              .description(
                  "%d at the same time, until %d have failed: %s"
                      .formatted(parallel, options.maxFailures(), String.join(", ", others)))
              .action(step -> run.restartOthers(others, options.maxFailures(), step)));
    }
    watch("watch the fleet", lastWatch(), options.maxFailures(), run).ifPresent(steps::add);
    return steps;
  }

  private static void requireRelease(RollRecord record, ElbSettings settings) {
    if (record.release().isPresent()) {
      ReleaseCommands.requireCheckable(record.release().get(), settings);
    } else if (!settings.deploy().isEmpty()) {
      throw new UsageException(
          "--release: found nothing, expected the release that elb.deploy installs. To restart only, name the present one");
    }
  }

  private Duration watch() {
    return options.watch().orElse(context.settings(ElbSettings.class).watch());
  }

  /** Even a roll without a watch asks every instance for its release. */
  private Duration lastWatch() {
    return context.settings(ElbSettings.class).version().isEmpty()
        ? watch()
        : Comparators.max(watch(), Rolling.ONE_FULL_LOOK);
  }

  private Optional<Step> watch(String name, Duration duration, int failures, RollRun run) {
    return duration.isZero()
        ? Optional.empty()
        : Optional.of(
            Step.named(name)
                .description(
                    "Stop unless every restarted instance stays healthy for "
                        + TimeLimit.rounded(duration))
                .action(step -> run.watchRestarted(duration, failures, step)));
  }

  private Step rollback(RollRun run, Set<String> touched) {
    return Step.named("roll back")
        .description(
            "Run 'elb rollback %s' where the roll has changed something, among %s"
                .formatted(options.service(), touched))
        .action(step -> {
          String summary = run.rollBack(step);
          // Whoever asked for the release must not take it for deployed.
          if (options.resume()) {
            throw new EnvironmentException(
                "the release had been stopped, and its rollback is now complete; " + summary);
          }
        });
  }

  private boolean continues() {
    return options.resume() || options.rollback();
  }

  /**
   * The state of a new roll. If an unfinished one has changed instances, a rollback has to undo
   * both. Under the earlier id the instances keep their note of the release before that one. A
   * rollback command could only return to the unfinished release, so it is not used.
   */
  private RollJournal.State begun(
      RollRecord record, Optional<RollRecord> earlier, Optional<RollJournal.State> noted) {
    ElbSettings settings = context.settings(ElbSettings.class);
    RollJournal.State plain = RollJournal.State.begin(record.begun(), Optional.empty());
    Set<String> changed =
        earlier
            .filter(left -> left.service().equals(record.service()))
            .map(left -> FleetRollback.touched(left, noted.orElse(plain)))
            .orElse(Set.of());
    if (!settings.rollsBack()) {
      return plain;
    }
    if (changed.isEmpty()) {
      return RollJournal.State.begin(
          record.begun(), Optional.of(HexFormat.of().toHexDigits(context.random().nextLong())));
    }
    return noted
        .filter(left -> left.id().isPresent() && settings.rollback().isEmpty())
        .map(left -> new RollJournal.State(record.begun(), left.id(), 0, false, changed))
        .orElse(plain);
  }

  private RollJournal.State continued(
      RollRecord record, Optional<RollJournal.State> noted, long now) {
    RollJournal.State state =
        noted.orElse(RollJournal.State.begin(record.begun(), Optional.empty()));
    if (options.rollback() && state.id().isEmpty()) {
      throw new UsageException(
          "--rollback: this roll was begun without elb.rollback, or over an unfinished one. Bring back the previous release on %s yourself, then roll with --anew"
              .formatted(FleetRollback.touched(record, state)));
    }
    return options.rollback() || state.rollsBack() ? state.rollingBack(now) : state.stoppedAt(0);
  }

  /** The record with which this roll begins: a new one, or the unfinished one that it continues. */
  private RollRecord record(
      Optional<RollRecord> earlier, Optional<RollJournal.State> noted, long now) {
    String self = context.cloud().metadata().instanceId();
    if (continues()) {
      return taken(earlier).takenOverBy(self);
    }
    if (earlier.isPresent() && !options.anew()) {
      RollRecord left = earlier.get();
      throw new RefusedException(
          "a roll of '%s', begun on %s at %s, is under way or was left unfinished: %d done, failed: %s. If it is no longer running, %s and --anew forgets it"
              .formatted(
                  left.service(),
                  left.by(),
                  Instant.ofEpochSecond(left.begun()),
                  left.done().size(),
                  left.failed().isEmpty() ? "none" : String.join(", ", left.failed()),
                  noted
                      .filter(state -> state.id().isPresent())
                      .map(state ->
                          state.rollsBack()
                              ? "--rollback completes its rollback"
                              : "--resume continues it, --rollback undoes it")
                      .orElse("--resume continues it")));
    }
    return RollRecord.begin(options.service(), options.release(), self, now);
  }

  private RollRecord taken(Optional<RollRecord> earlier) {
    String option = options.resume() ? "--resume" : "--rollback";
    RollRecord left =
        earlier.orElseThrow(() ->
            new UsageException(
                option
                    + ": no roll was left unfinished; "
                    + (options.resume()
                        ? "run it without --resume"
                        : "to undo a finished one, run 'ec2cluster elb rollback %s' on each instance"
                            .formatted(options.service()))));
    if (!left.service().equals(options.service())) {
      throw new UsageException(
          "%s: the roll that was left unfinished is of '%s', not of '%s'"
              .formatted(option, left.service(), options.service()));
    }
    if (options.release().isPresent() && !options.release().equals(left.release())) {
      throw new UsageException(
          "--release: found '%s', and the unfinished roll has %s. Leave it out, or begin again with --anew"
              .formatted(
                  options.release().get(),
                  left.release().map(name -> "'" + name + "'").orElse("none")));
    }
    return left;
  }
}
