package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.postgres.internal.replication.DivergenceCheck;
import io.ec2cluster.postgres.internal.replication.FormerPrimarySlots;
import io.ec2cluster.postgres.internal.replication.HeldReplay;
import io.ec2cluster.postgres.internal.replication.MissingWalCheck;
import io.ec2cluster.postgres.internal.replication.ReplicationUser;
import io.ec2cluster.postgres.internal.replication.RewindPrivileges;
import io.ec2cluster.postgres.internal.replication.StandbyConfig;
import io.ec2cluster.postgres.internal.replication.WritablePrimaryCheck;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Proves a role on the running server. */
public final class VerifySteps {
  /** A commit that reaches the disk, waits for no replica and leaves nothing behind. */
  private static final String WRITE =
      """
      BEGIN;
      SET LOCAL synchronous_commit = local;
      SELECT pg_logical_emit_message(true, 'ec2cluster', 'writable');
      COMMIT;
      SELECT %s;
      """
          .formatted(WritablePrimaryCheck.READ_ONLY);

  /**
   * From version 15 on the checkpointer starts during recovery, and then sleeps until its first
   * checkpoint without regard to {@code archive_timeout}. A reload wakes it.
   */
  private static final String WAKE_CHECKPOINTER =
      """
      SELECT count(pg_reload_conf()) WHERE current_setting('archive_mode') <> 'off'
        AND pg_conf_load_time() <= pg_postmaster_start_time()
        AND now() - pg_postmaster_start_time() < current_setting('checkpoint_timeout')::interval;
      """;

  /** After that, it is worth asking whether the primary still has the WAL. */
  private static final Duration USUAL_WAIT = Duration.ofSeconds(5);

  private final Server server;
  private final Supplier<Assignment> assignment;

  public VerifySteps(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  public List<Step> steps(Role role) {
    return role == Role.PRIMARY ? primary() : replica();
  }

  private List<Step> primary() {
    List<Step> steps = new ArrayList<>();
    steps.add(writes());
    if (server.settings().manage()) {
      steps.add(new ReplicationUser(server).step());
      steps.add(new RewindPrivileges(server).step());
    }
    return List.copyOf(steps);
  }

  /** Proves that the server is a primary. */
  Step writes() {
    return Step.named("check that the primary takes writes")
        .description("Ask the server whether it is out of recovery, and commit")
        .action(this::requireWrites);
  }

  /** Proves a replica that is checked repeatedly. One that already follows has nothing to do. */
  List<Step> following() {
    return List.of(
        replicates().check(step -> streamsAlready()).action(this::awaitFollowing), followName());
  }

  private List<Step> replica() {
    return List.of(
        replicates().action(this::awaitFollowing),
        new FormerPrimarySlots(server, assignment).step(),
        followName());
  }

  private Step.Builder replicates() {
    return Step.named("check that the replica follows")
        .description(
            "Wait until the server is in recovery and "
                + (plan().streams() ? "streams from the primary" : "replays"));
  }

  private Step followName() {
    return Step.named("follow the primary's name")
        .description("Let primary_conninfo name the primary's name once DNS has spread it")
        .doneIf(() -> followsName())
        .action(new SwitchToPrimaryName(server, assignment)::follow);
  }

  private void requireWrites(StepContext step) throws InterruptedException {
    if (write(step).contains(List.of("t"))) {
      throw new EnvironmentException(
          "the server of "
              + server.data().path()
              + " has default_transaction_read_only = on, so that clients cannot write: set it to"
              + " off, then run init again");
    }
  }

  /**
   * Usually the server takes writes at once, so this tries first: every question starts a program.
   */
  private List<List<String>> write(StepContext step) throws InterruptedException {
    try {
      return server.sql().rows(WRITE + WAKE_CHECKPOINTER);
    } catch (EnvironmentException notYet) {
      PromotionLoginRefusals probe = new PromotionLoginRefusals(server, step);
      server.awaitStart(step, "the server to leave recovery", probe::hasLeftRecovery);
      return server.sql().rows(WRITE + WAKE_CHECKPOINTER);
    }
  }

  private void awaitFollowing(StepContext step) throws InterruptedException {
    TimeLimit usual = TimeLimit.of(step.time(), USUAL_WAIT, "");
    try {
      step.await(
          plan().streams() ? "the replica to stream from its primary" : "the replica to replay",
          server.startTimeout(),
          () -> Interruptible.ask(() -> followsNow(usual.isOver())));
    } catch (DeadlineException late) {
      throw new DeadlineException(
          late.getMessage()
              + (plan().streams()
                  ? ". Where the primary has removed the WAL that it needs, 'ec2cluster rejoin"
                      + " --reclone' here makes a fresh copy"
                  : "")
              + server.control().logOfStart(),
          late);
    }
    ServerState state =
        ask().orElseThrow(() -> new EnvironmentException("the server does not answer any more"));
    requireSame(state);
  }

  private boolean followsNow(boolean late) throws InterruptedException {
    boolean follows = ask().filter(this::follows).isPresent();
    if (late && !follows) {
      new MissingWalCheck(server).require(Members.of(assignment.get().primary()));
    }
    return follows;
  }

  private Check.State streamsAlready() throws InterruptedException {
    Optional<ServerState> state = ServerState.reply(server).answer().filter(this::follows);
    state.ifPresent(this::requireSame);
    return state.isPresent() ? Check.State.DONE : Check.State.NEEDED;
  }

  private void requireSame(ServerState state) {
    Optional<String> identity = assignment.get().primary().dataIdentity();
    if (identity.isPresent()) {
      DivergenceCheck.requireSame(
          server.data().path(),
          state.systemIdentifier(),
          identity.get(),
          assignment.get().primary().address());
    }
  }

  private boolean follows(ServerState state) {
    return state.inRecovery()
        && state.replayed().isPresent()
        && (!plan().streams()
            || state.streamAccepted()
            || Interruptible.ask(() -> HeldReplay.isWaiting(server)));
  }

  private boolean followsName() {
    if (!plan().ownsConnection()) {
      return true;
    }
    Optional<String> name = plan().safeName(assignment.get());
    return name.isPresent() && plan().writtenHost().equals(name);
  }

  private Optional<ServerState> ask() {
    return Interruptible.ask(() -> ServerState.reply(server).answer());
  }

  private StandbyConfig plan() {
    return new StandbyConfig(server);
  }
}
