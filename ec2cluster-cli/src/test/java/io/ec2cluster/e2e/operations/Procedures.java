package io.ec2cluster.e2e.operations;

import static io.ec2cluster.e2e.operations.Operator.ACCEPT;

import com.google.common.collect.ObjectArrays;
import io.ec2cluster.e2e.operations.Clients.Writer;
import io.ec2cluster.e2e.postgres.CondaPostgres;
import io.ec2cluster.e2e.postgres.PostgresNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Carries a plan's operations out as the manual describes them, with a verdict after each. */
final class Procedures {
  private static final String NEW = PostgresNodes.bin("postgres").toString().replaceAll("\\D", "");

  /** The manual's 10 s until a replaced source stops, with room for a busy machine. */
  private static final int SEES_MARK_SECONDS = 25;

  private final Plan plan;
  private final Stage stage;
  private final Clients clients;
  private final Operator operator;
  private final Verdict verdict;
  private final RandomGenerator random;

  /** The times to which the serving site can be restored. */
  private final List<Instant> times = new ArrayList<>();

  private Application application = Application.FIRST;
  private Site serving;
  private Optional<Site> standby = Optional.empty();

  /** The standby was last seen to have every commit up to then. */
  private Instant followedUntil = Instant.MIN;

  Procedures(Plan plan, Stage stage) throws IOException {
    this.plan = plan;
    this.stage = stage;
    this.clients = stage.clients;
    this.operator = new Operator(stage);
    this.verdict = new Verdict(stage, operator);
    this.random = new SplittableRandom(plan.choices());
    this.serving = stage.addSite(application);
  }

  void run() throws IOException, InterruptedException {
    found();
    for (Operation operation : plan.operations()) {
      // Only a disaster comes before the operator has replaced a standby of another version.
      if (plan.hasStandby() && operation != Operation.DISASTER) {
        renewStandby();
      }
      Journal.note("OPERATION %s", operation);
      if (operation == plan.faulty()) {
        stage.expect(plan.fault());
        operator.mayLoseSince(Optional.of(Instant.now()).filter(_ -> plan.mayLose()));
      }
      switch (operation) {
        case RESTART -> restart();
        case RESTART_AGENTS -> restartAgents();
        case APPLY_CONFIG -> applyConfig(random.nextInt(4) > 0);
        case RESTORE -> restore();
        case UPGRADE -> upgrade();
        case SWITCH -> switchSites();
        case DISASTER -> surviveDisaster();
        case REPLACE_NODE -> replaceNode();
      }
      stage.strikeIfDue(serving.primary());
      judge(operation == Operation.RESTORE);
      operator.mayLoseSince(Optional.empty());
    }
  }

  /** A user is locked out after the first time, so that a restore can bring that user back. */
  private void found() throws IOException, InterruptedException {
    boolean upgrades = plan.operations().contains(Operation.UPGRADE);
    Machine first = stage.addMachine(serving, upgrades ? CondaPostgres.EARLIER.version() : NEW);
    stage.run(first, List.of("init")).expect(0);
    Application.ask(first, Application.SCHEMA);
    stage.run(first, List.of("backup", "now")).expect(0);
    // pgBackRest compares a target with the backup's end in whole seconds.
    stage.pass(1);
    times.add(Instant.now());
    first.enableUnits();
    operator.await(60, () -> Verdict.candidatesOf(first));
    applyConfig(false);
    serving.size = plan.nodes();
    judge(false);
    if (plan.hasStandby()) {
      renewStandby();
    }
  }

  private void judge(boolean isRestored) throws IOException, InterruptedException {
    stage.awaitCalm();
    verdict.onServing(serving, application);
    if (standby.isPresent() && canFollow(standby.get())) {
      followedUntil = verdict.onStandby(standby.get(), application, isRestored);
    }
    Application.FIRST.guests().stream()
        .filter(guest -> !application.guests().contains(guest))
        .forEach(clients::lockOut);
    times.add(Instant.now());
  }

  private boolean canFollow(Site site) throws IOException {
    return site.primary().version().equals(serving.primary().version());
  }

  /** A standby of another major version cannot follow, and is made anew. */
  private void renewStandby() throws IOException, InterruptedException {
    if (standby.isPresent()) {
      if (canFollow(standby.get())) {
        return;
      }
      stage.remove(standby.get());
    }
    Site site = stage.addSite(application);
    site.isStandby = true;
    Machine machine = stage.addMachine(site, serving.primary().version());
    site.nameSource(machine, serving);
    stage.run(machine, List.of("init")).expect(0);
    machine.enableUnits();
    standby = Optional.of(site);
    followedUntil = verdict.onStandby(site, application, false);
  }

  /** Gives a command on a random member, and on another one if that is gone. */
  private void onAnyMember(Site site, String... command) throws IOException, InterruptedException {
    Machine chosen = site.machines().get(random.nextInt(site.machines().size()));
    operator.carryOut(
        () -> site.has(chosen) ? chosen : site.machines().getFirst(), () -> false, command);
  }

  private void onPrimary(String... command) throws IOException, InterruptedException {
    operator.carryOut(serving::primary, () -> false, command);
  }

  private void restart() throws IOException, InterruptedException {
    onAnyMember(serving, "restart", "--all");
  }

  private void restartAgents() throws IOException, InterruptedException {
    for (Machine machine : serving.machines()) {
      stage.step(machine);
      Optional<Process> agent = machine.agent().filter(_ -> machine.isOn());
      agent.ifPresent(process -> {
        process.destroy();
        process.onExit().join();
      });
      stage.step(machine);
      stage.pass(2);
    }
  }

  private void applyConfig(boolean needsRestart) throws IOException, InterruptedException {
    application = application.changed(needsRestart);
    Path file =
        Files.writeString(serving.nodes.folder().resolve("next.yaml"), application.configuration());
    onAnyMember(serving, "config", "apply", file.toString());
    if (standby.isPresent()) {
      operator.carryOut(standby.get().primary(), "config", "apply", file.toString());
    }
  }

  private void restore() throws IOException, InterruptedException {
    int chosen = random.nextInt(times.size());
    Instant time = times.get(chosen);
    times.subList(chosen + 1, times.size()).clear();
    stage.pass(1);
    Application.ask(serving.primary(), "INSERT INTO customer VALUES ('a mistake')");

    // Each attempt discards what the servers before it have confirmed, but not its own result's.
    Set<Writer> discarded = new HashSet<>();
    clients.acceptLoss(
        commit -> discarded.contains(commit.writer()) && commit.confirmed().isAfter(time));
    operator.carryOut(
        () -> {
          discarded.addAll(clients.writers());
          return serving.primary();
        },
        () -> false,
        "restore",
        "--to",
        time.toString(),
        ACCEPT);
    verdict.expectNoCustomer("a mistake");
  }

  private void upgrade() throws IOException, InterruptedException {
    onPrimary("postgres", "upgrade-major", "--to", NEW);
    onPrimary("postgres", "upgrade-major", "--finish");
  }

  private void switchSites() throws IOException, InterruptedException {
    Site old = serving;
    Site next = standby.orElseThrow();
    while (old.machines().size() > 1) {
      remove(old.replicas().getFirst(), "--allow-empty");
    }
    old.size = 1;
    Machine last = old.primary();
    // A boot brings the cluster back until its standby has replaced it.
    do {
      operator.carryOut(last, "leave", "--last");
      stage.awaitCalm();
    } while (old.nodes.isRunning(last.node));
    operator.carryOut(next.primary(), "standby", "promote");
    serveFrom(next);
    makeStandby(old);
  }

  private void surviveDisaster() throws IOException, InterruptedException {
    Site old = serving;
    Site next = standby.orElseThrow();
    boolean canFollow = canFollow(next);
    old.machines().forEach(Machine::powerOff);
    Instant safe = followedUntil;
    Set<Writer> gone = clients.writers();
    clients.acceptLoss(
        commit -> gone.contains(commit.writer()) && commit.confirmed().isAfter(safe));
    operator.carryOut(next.primary(), "standby", "promote", ACCEPT);
    serveFrom(next);

    // The machines boot before their bucket answers.
    Instant back = Instant.now();
    old.reachBucket(false);
    old.machines().forEach(Machine::boot);
    stage.await(30, () -> clients.hasConfirmedSince(old, back));
    stage.awaitCalm();
    operator.await(60, () -> Verdict.candidatesOf(old.primary()));
    old.reachBucket(true);
    Instant limit = Journal.in(SEES_MARK_SECONDS);
    clients.ignore(commit ->
        commit.writer().machine().site.equals(old)
            && commit.sent().isAfter(back)
            && commit.sent().isBefore(limit));
    stage.pass(SEES_MARK_SECONDS + 5);
    clients.assertOneWriter();

    old.replicas().forEach(old::terminate);
    old.size = 1;
    if (canFollow) {
      makeStandby(old);
    } else {
      stage.remove(old);
      standby = Optional.empty();
      renewStandby();
    }
  }

  private void serveFrom(Site site) {
    serving.isStandby = true;
    site.isStandby = false;
    serving = site;
    serving.size = plan.nodes();
    times.clear();
  }

  private void makeStandby(Site old) throws IOException, InterruptedException {
    old.nameSource(old.primary(), serving);
    operator.carryOut(old.primary(), "standby", "start");
    standby = Optional.of(old);
  }

  private void replaceNode() throws IOException, InterruptedException {
    Machine old = random.nextBoolean() ? serving.primary() : serving.replicas().getFirst();
    Machine fresh = stage.addMachine(serving, old.version());
    operator.carryOut(fresh, "init");
    fresh.enableUnits();
    stage.awaitCalm();
    verdict.onServing(serving, application);
    operator.carryOut(
        () -> old, () -> !serving.has(old) || !serving.primary().equals(old), "handover");
    remove(old);
  }

  private void remove(Machine replica, String... options) throws IOException, InterruptedException {
    stage.awaitCalm();
    if (replica.equals(replica.site.primary())) {
      // It has taken over meanwhile.
      return;
    }
    replica.disableUnits();
    operator.carryOut(replica, ObjectArrays.concat("leave", options));
    stage.awaitCalm();
    replica.site.terminate(replica);
  }
}
