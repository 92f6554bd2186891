package io.ec2cluster.testing.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.primary.candidates.MissingMethod;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What every {@link RoleEngine} keeps: it describes before it acts, changes nothing until it is
 * told to, can be told twice, ends in the same state whichever step it died at or failed in,
 * reports its failures in messages, and stops for certain. One with a {@link
 * EngineNode#killCommand} offers failover, so it also has to report its role, die of that command,
 * and distinguish a crash from a stop. A method that needs another has to have it. Extend it with a
 * node on which the engine can really run.
 */
public abstract class RoleEngineContract extends EngineModuleContract {
  private static final Duration LONGEST_KILL = Duration.ofSeconds(20);
  private static final Duration KILL_PAUSE = Duration.ofMillis(100);

  @Override
  protected abstract RoleEngine module();

  /**
   * What this node works with, made anew for every call and always for the same node: the settings
   * under which the engine runs here.
   */
  protected abstract FakeOperationContext context();

  /** A role as it would be won or lost here; the primary founds the cluster. */
  protected abstract Assignment assignment(Role role);

  /** A directory that holds all that the engine keeps on this node, and nothing of others. */
  protected abstract Path kept();

  /** What must not be seen in names and descriptions: the passwords of {@link #context}. */
  protected List<String> secrets() {
    return List.of();
  }

  /** The files below {@link #kept} that a running engine changes by itself; none by default. */
  protected boolean isVolatile(String file) {
    return false;
  }

  /**
   * Puts this node back to where nothing was ever done on it. By default the engine is stopped and
   * {@link #kept} emptied.
   */
  protected void wipe() {
    Report stopped = context().run(plan(node().stop()));
    assertThat(stopped.outcome()).as(stopped.message()).isEqualTo(Outcome.DONE);
    DirectorySnapshot.empty(kept());
  }

  /**
   * What a run that was disturbed and run again must have in common with one that was not. By
   * default whether the engine runs, as what, and {@link #kept}, but for what is volatile; less
   * where an engine's data differ from run to run by chance.
   */
  protected Object reached() {
    Probe probe = node().probe();
    return List.of(probe.running(), probe.role(), snapshot());
  }

  /**
   * How many disturbances of each way into a role are tried, each with a run of its own before and
   * after. All by default; a server that takes long to start may have a slice of them tried,
   * another one each time.
   */
  protected int disturbances() {
    return Integer.MAX_VALUE;
  }

  /**
   * Makes this node, which runs as the primary, a stopped one that can follow the primary of {@code
   * assignment(Role.REPLICA)}. By default the engine is stopped; override it where that primary
   * must have taken this one's data over.
   */
  protected void resign() {
    stopTheEngine();
  }

  /** How long the server may take to die of {@link EngineNode#killCommand}; 20 s by default. */
  protected Duration longestKill() {
    return LONGEST_KILL;
  }

  @AfterEach
  void stopTheEngine() {
    context().run(plan(node().stop()));
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void stepsHaveNamesOfTheirOwnAndDescriptionsWithoutSecrets(Role role) {
    EngineNode node = node();
    Supplier<Assignment> assignment = RoleEngineContract::undecided;
    for (List<Step> steps :
        List.of(
            becoming(node, role, assignment),
            node.promote(assignment),
            node.demote(assignment),
            node.stop())) {
      assertThat(steps.stream().map(Step::name)).doesNotHaveDuplicates();
      for (Step step : steps) {
        assertThat(step.name()).isNotBlank();
        assertThat(step.description()).as(step.name()).isNotBlank();
        for (String secret : secrets()) {
          assertThat(step.name() + step.description()).doesNotContain(secret);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void askingAndPlanningChangeNothing(Role role) {
    DirectorySnapshot before = snapshot();

    EngineNode node = node();
    assertThat(node.data().description()).isNotBlank();
    assertThat(node.probe().description()).isNotBlank();
    Report report = context().dryRun(plan(becoming(node, role, () -> assignment(role))));

    assertThat(report.outcome()).isEqualTo(Outcome.DONE);
    assertThat(snapshot()).isEqualTo(before);
    assertThat(node().probe().running()).isNotEqualTo(Running.YES);
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void roleIsReachedAndTheSecondTimeThereIsNothingLeftToDo(Role role) {
    Report first = become(role);
    assertThat(first.outcome()).as(first.message()).isEqualTo(Outcome.DONE);
    assertThat(node().probe().running()).isEqualTo(Running.YES);
    DirectorySnapshot reached = snapshot();

    Report second = become(role);

    assertThat(second.outcome()).as(second.message()).isEqualTo(Outcome.DONE);
    boolean idle =
        second.steps().stream().allMatch(step -> step.outcome() == StepOutcome.ALREADY_SO);
    assertThat(idle || snapshot().equals(reached))
        .as("nothing to do, or the same state: " + second.steps())
        .isTrue();
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void stoppedIsProvenAndCanBeAskedForTwice(Role role) {
    Report started = become(role);
    assertThat(started.outcome()).as(started.message()).isEqualTo(Outcome.DONE);

    for (int i = 0; i < 2; i++) {
      Report stopped = context().run(plan(node().stop()));

      assertThat(stopped.outcome()).as(stopped.message()).isEqualTo(Outcome.DONE);
      assertThat(node().probe().running()).isEqualTo(Running.NO);
    }
  }

  @Test
  void forFailoverTheEngineReportsItsRole() {
    assumeFailover();
    reach(Role.REPLICA);
    assertThat(reportedRole()).as("the role of a replica, from probe()").contains(Role.REPLICA);

    Report promoted = context().run(plan(node().promote(this::promotion)));

    assertThat(promoted.outcome()).as(promoted.message()).isEqualTo(Outcome.DONE);
    assertThat(reportedRole()).as("the role after promote(), from probe()").contains(Role.PRIMARY);
  }

  @Test
  void forFailoverTheKillCommandKillsAndACrashDiffersFromAStop() throws Exception {
    assumeFailover();
    reach(Role.PRIMARY);
    assertThat(reportedRole()).as("the role of a primary, from probe()").contains(Role.PRIMARY);
    // The watchdog keeps its command, so that has to kill an engine that is started later.
    List<String> kill = node().killCommand();
    stopWithoutACrash();
    Listeners before = Listeners.on(node().port());
    reach(Role.PRIMARY);
    Listeners server = Listeners.on(node().port()).without(before).of(ownAddress());

    long end = System.nanoTime() + longestKill().toNanos();
    // The probe may believe a file that the command removes, and a frozen server obeys no request.
    server.signal("STOP");
    try {
      while (!findsNothingToKill(kill)) {
        assertThat(System.nanoTime() - end)
            .withFailMessage("killCommand() has to exit with 0 once nothing is left to kill")
            .isNegative();
        Thread.sleep(KILL_PAUSE.toMillis());
      }
      while (server.isAnyOpen()) {
        assertThat(System.nanoTime() - end)
            .withFailMessage("killCommand() has exited with 0, and the server still listens")
            .isNegative();
        Thread.sleep(KILL_PAUSE.toMillis());
      }
    } finally {
      server.signal("CONT");
    }
    assertThat(node().probe().running())
        .as("the probe after killCommand() has exited with 0")
        .isNotEqualTo(Running.YES);
    while (node().probe().running() != Running.NO) {
      assertThat(System.nanoTime() - end)
          .withFailMessage("probe() has to say NO after killCommand()")
          .isNegative();
      Thread.sleep(KILL_PAUSE.toMillis());
    }

    assertThat(node().hasCrashed()).as("hasCrashed() after killCommand()").isTrue();
    reach(Role.PRIMARY);
    stopWithoutACrash();
  }

  @Test
  void noMethodLacksAnotherThatItNeeds() {
    assertThat(MissingMethod.in(node()).stream().map(MissingMethod::text)).isEmpty();
  }

  /** A handover stops the primary first, and then finds out whether it can go on. */
  @Test
  void anEngineWithPositionsReportsThemWhileItRunsAndAfterItsStop() {
    assumeFalse(node().standing().answer() == Standing.Answer.UNTOLD, "no standing()");
    reach(Role.PRIMARY);
    Standing running = node().standing();
    assertThat(running.role()).as("the role of a primary, from standing()").contains(Role.PRIMARY);
    assertThat(running.position()).as("the position of a primary, from standing()").isPresent();

    stopWithoutACrash();

    assertThat(node().standing().position())
        .as("the final position, from standing() after stop()")
        .hasValueSatisfying(
            last -> assertThat(last).isGreaterThanOrEqualTo(running.position().orElseThrow()));
  }

  private String ownAddress() {
    return context().cloud().metadata().localIpv4().orElse("127.0.0.1");
  }

  private void assumeFailover() {
    assumeFalse(node().killCommand().isEmpty(), "no killCommand(): the engine offers no failover");
  }

  /** As the agent finds it out. */
  private Optional<Role> reportedRole() {
    EngineNode node = node();
    return node.probe().role().or(() -> node.standing().role()).or(() -> node.data().madeFor());
  }

  private void stopWithoutACrash() {
    Report stopped = context().run(plan(node().stop()));
    assertThat(stopped.outcome()).as(stopped.message()).isEqualTo(Outcome.DONE);
    assertThat(node().hasCrashed()).as("hasCrashed() after stop()").isFalse();
  }

  /** Runs the command as the watchdog does: in the root directory, and without the context. */
  private static boolean findsNothingToKill(List<String> kill)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(kill)
            .directory(new File("/"))
            .redirectErrorStream(true)
            .redirectInput(new File("/dev/null"))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertThat(process.waitFor(LONGEST_KILL.toSeconds(), TimeUnit.SECONDS))
          .withFailMessage("killCommand() has to end, and must not wait for the engine")
          .isTrue();
      return process.exitValue() == 0;
    } finally {
      process.destroyForcibly();
    }
  }

  /** Core calls the actions themselves when it takes a claim back. */
  @Test
  void stopActsAlsoWhenNobodyHasChecked() {
    FakeOperationContext context = context();
    List<Step> unchecked =
        module().node(context).stop().stream()
            .map(step -> Step.named(step.name()).action(step.action()))
            .toList();

    Report report = context.run(plan(unchecked));

    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void programsThatFailAreReportedInTheAgreedForm(Role role) {
    List<Function<Command, CommandResult>> failures =
        List.of(
            command -> FakeCommands.ended(1, "", "the contract lets it fail"),
            command -> FakeCommands.overdue(),
            command -> {
              throw new EnvironmentException("cannot start " + command.arguments().get(0));
            });
    for (Function<Command, CommandResult> failure : failures) {
      Report report = become(role, context().withCommands(new FakeCommands(failure)));

      AgreedForm.check(report, secrets());
    }
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void interruptionIsPassedOnAndTheNextRunGoesOn(Role role) {
    AtomicBoolean wasInterrupted = new AtomicBoolean();
    Commands interrupting =
        command -> {
          wasInterrupted.set(true);
          throw new InterruptedException("by the contract");
        };

    Report interrupted = become(role, context().withCommands(interrupting));
    boolean wasRestored = Thread.interrupted();
    Report again = become(role);

    assertThat(interrupted.outcome())
        .as(interrupted.message())
        .isEqualTo(wasInterrupted.get() ? Outcome.INTERRUPTED : Outcome.DONE);
    assertThat(wasRestored).isEqualTo(interrupted.outcome() == Outcome.INTERRUPTED);
    assertThat(again.outcome()).as(again.message()).isEqualTo(Outcome.DONE);
  }

  @TestFactory
  Stream<DynamicTest> aPrimaryIsMadeAlikeWhereverThatIsDisturbed() throws InterruptedException {
    return disturbed(
        () -> {}, node -> becoming(node, Role.PRIMARY, () -> assignment(Role.PRIMARY)));
  }

  @TestFactory
  Stream<DynamicTest> aReplicaIsMadeAlikeWhereverThatIsDisturbed() throws InterruptedException {
    return disturbed(
        () -> {}, node -> becoming(node, Role.REPLICA, () -> assignment(Role.REPLICA)));
  }

  @TestFactory
  Stream<DynamicTest> aReplicaIsPromotedAlikeWhereverThatIsDisturbed() throws InterruptedException {
    return disturbed(() -> reach(Role.REPLICA), node -> node.promote(this::promotion));
  }

  @TestFactory
  Stream<DynamicTest> aStoppedPrimaryBecomesAReplicaAlikeWhereverThatIsDisturbed()
      throws InterruptedException {
    Supplier<Assignment> replica = () -> assignment(Role.REPLICA);
    return disturbed(
        () -> {
          reach(Role.PRIMARY);
          resign();
        },
        node ->
            // As core plans it: given again, the engine may run as a replica by then.
            Stream.of(
                    node.stop(),
                    node.demote(replica),
                    node.start(Role.REPLICA, replica),
                    node.verify(Role.REPLICA, replica))
                .flatMap(List::stream)
                .toList());
  }

  @TestFactory
  Stream<DynamicTest> theEngineIsStoppedAlikeWhereverThatIsDisturbed() throws InterruptedException {
    return disturbed(() -> reach(Role.PRIMARY), EngineNode::stop);
  }

  private Stream<DynamicTest> disturbed(Runnable before, Function<EngineNode, List<Step>> steps)
      throws InterruptedException {
    Supplier<StepDeaths.Scene> scenes =
        () -> {
          wipe();
          before.run();
          return new NodeScene(steps);
        };
    return StepDeaths.slice(StepDeaths.of(scenes), disturbances());
  }

  /** Steps of this node, planned and run by a new process each time. */
  private final class NodeScene implements StepDeaths.Scene {
    private final Function<EngineNode, List<Step>> steps;

    NodeScene(Function<EngineNode, List<Step>> steps) {
      this.steps = steps;
    }

    @Override
    public Plan plan() {
      return RoleEngineContract.plan(steps.apply(node()));
    }

    @Override
    public Report run(Plan plan) {
      return context().run(plan);
    }

    @Override
    public Object state() {
      return reached();
    }
  }

  /** The assignment of a primary, won by a replica that founds nothing. */
  private Assignment promotion() {
    Assignment founder = assignment(Role.PRIMARY);
    return new Assignment(
        Role.PRIMARY, founder.epoch() + 1, false, founder.names(), founder.primary());
  }

  private void reach(Role role) {
    Report report = become(role);
    assertThat(report.outcome()).as(report.message()).isEqualTo(Outcome.DONE);
  }

  private Report become(Role role) {
    return become(role, context());
  }

  private Report become(Role role, FakeOperationContext context) {
    EngineNode node = module().node(context);
    return context.run(planned(() -> becoming(node, role, () -> assignment(role))));
  }

  /** Core reports a failure of planning as it reports one of a step. */
  private static Plan planned(Supplier<List<Step>> steps) {
    try {
      return plan(steps.get());
    } catch (Ec2ClusterException failure) {
      Step failed =
          Step.named("plan")
              .action(step -> {
                throw failure;
              });
      return plan(List.of(failed));
    }
  }

  private EngineNode node() {
    return module().node(context());
  }

  private static List<Step> becoming(EngineNode node, Role role, Supplier<Assignment> assignment) {
    List<Step> steps = new ArrayList<>();
    steps.addAll(node.prepare(role, assignment));
    steps.addAll(node.start(role, assignment));
    steps.addAll(node.verify(role, assignment));
    return steps;
  }

  private static Plan plan(List<Step> steps) {
    return Plan.builder().steps(steps).build();
  }

  private static Assignment undecided() {
    throw new IllegalStateException("steps are described before the role is decided");
  }

  private DirectorySnapshot snapshot() {
    return DirectorySnapshot.of(kept()).without(this::isVolatile);
  }
}
