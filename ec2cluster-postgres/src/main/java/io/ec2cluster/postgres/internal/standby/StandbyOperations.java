package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.RefusedException;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.commands.backup.RoleReset;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.postgres.StandbyDetachOptions;
import io.ec2cluster.postgres.StandbyPromoteOptions;
import io.ec2cluster.postgres.StandbyStartOptions;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The {@code standby} commands. */
public final class StandbyOperations {
  /** Long enough for a task of the agent to end. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final String CHECK = "standby check";

  private StandbyOperations() {}

  public static List<Operation<?>> all(
      RoleEngine engine, Function<OperationContext, Server> servers) {
    return List.of(
        new Change<>(
            "standby promote",
            "Let this standby cluster replace its source, and keep that from starting again",
            StandbyPromoteOptions.class,
            (context, options) ->
                new StandbyPromotion(engine, servers.apply(context), options).plan(),
            any -> PATIENCE),
        new Change<>(
            "standby detach",
            "Make this standby cluster an independent copy; its source is not touched",
            StandbyDetachOptions.class,
            (context, options) ->
                new StandbyDetachment(engine, servers.apply(context), options).plan(),
            any -> PATIENCE),
        new Change<>(
            "standby start",
            "Make this cluster a read-only standby of postgres.standby.from",
            StandbyStartOptions.class,
            (context, options) -> new StandbyStart(engine, servers.apply(context), options).plan(),
            any -> PATIENCE),
        new Change<>(
            CHECK,
            "Restart this standby if it waits because its source has raised a limit",
            NoSettings.class,
            (context, none) -> check(engine, servers.apply(context))));
  }

  /** The agent's task. An ordinary replica gets its restart when it falls out of the pool. */
  public static Task task() {
    return Task.of(CHECK, new NoSettings(), Duration.ofMinutes(1));
  }

  private static Plan check(RoleEngine engine, Server server) throws InterruptedException {
    boolean waits =
        StandbySignal.find(server).isPresent()
            && Replay.ask(server).filter(Replay::paused).isPresent()
            && StandbyLimits.lacking(server).isPresent();
    return waits
        ? Plan.builder()
            .step(
                Step.named("raise the limits")
                    .description("Restart the server with its source's limits, as 'init' does")
                    .action(step -> {
                      // If this is cut off after the stop, the agent starts the server.
                      StopNote stop = new StopNote(server.context());
                      stop.writeRestart(step.time().now(), Map.of());
                      RoleReset.init(engine, server.context());
                      stop.delete();
                    }))
            .build()
        : Plan.empty();
  }

  /** The answer to a command that has done its work before, or has none here. */
  static Plan noStandby(Server server) throws InterruptedException {
    if (StandbyRewind.isBegun(server)) {
      throw new RefusedException(
          "the standby's rewind is not finished: run 'ec2cluster standby start' first, with --reclone if the source is down");
    }
    Optional<String> replaced = new MarkWatch(server).look(false);
    if (replaced.isPresent() || server.data().isEmpty()) {
      throw new RefusedException(replaced.orElse("this node has no data: run 'ec2cluster init'"));
    }
    var _ = StandbySource.of(server);
    server
        .context()
        .conclude(() ->
            Optional.of(
                server.context().cluster() + " is no standby any more: nothing was changed"));
    return Plan.empty();
  }
}
