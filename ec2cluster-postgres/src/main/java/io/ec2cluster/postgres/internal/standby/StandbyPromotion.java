package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.postgres.StandbyPromoteOptions;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.SourceArchive;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;

/**
 * The plan of {@code standby promote}: judge the source → mark it → judge it again → catch up →
 * make the mark final → promote → {@code init} → backup. A failure before the mark is final takes
 * it back.
 */
final class StandbyPromotion {
  /**
   * A source that has not stopped may have begun timelines of which the standby knows nothing. Two
   * of one number would keep the clusters from ever following each other.
   */
  private static final int UNSEEN_TIMELINES = 10;

  private final RoleEngine engine;
  private final Server server;
  private final StandbyEnd end;
  private final boolean acceptsLoss;
  private final boolean resumes;
  private Optional<SourceVerdict> verdict = Optional.empty();
  private boolean tried;
  private boolean requested;

  /** Whether the source has the final mark. */
  private boolean marked;

  private boolean otherData;

  StandbyPromotion(RoleEngine engine, Server server, StandbyPromoteOptions options) {
    this.engine = engine;
    this.server = server;
    this.end = new StandbyEnd(engine, server);
    this.acceptsLoss = options.acceptDataLoss();
    this.resumes = Departure.find(server).isPresent();
  }

  Plan plan() throws InterruptedException {
    Optional<StandbySignal> signal = StandbySignal.find(server);
    Optional<Departure> begun = Departure.find(server);
    if (begun.equals(Optional.of(Departure.DETACHING))) {
      throw new RefusedException(begun.get().unfinished());
    }
    StandbySource source =
        signal.isPresent() ? StandbySource.of(server, signal.get()) : StandbySource.of(server);
    Plan.Builder plan = Plan.builder();
    new EnginePresence(server.context(), engine.node(server.context())).reportAtEndOf(plan);
    if (signal.isPresent()) {
      prepare(plan, source, signal.get());
    } else if (begun.isEmpty()) {
      return StandbyOperations.noStandby(server);
    } else if (begun.get() == Departure.UNMARKED) {
      return plan.step(
              Step.named("mark the source")
                  .description("Keep the source from starting as a primary")
                  .action(step -> {
                    markLate(source);
                    Departure.end(server);
                  }))
          .build();
    } else if (server.data().control().inRecovery()) {
      // The server was killed between giving up its signal and beginning its timeline.
      var _ = end.chooseTimeline(0, UNSEEN_TIMELINES);
    }
    return plan.steps(end.promoting())
        .step(
            Step.named("see that the source is marked")
                .neededIf(() -> !marked)
                .action(step -> {
                  try {
                    markLate(source);
                  } catch (EnvironmentException | RefusedException failed) {
                    step.notDone(Departure.UNMARKED.unfinished() + ". " + failed.getMessage());
                  }
                }))
        .steps(
            end.finishing(
                this::finish,
                otherData
                    ? "Point the clients here. The old cluster has another major version, so only a new standby cluster can follow this one"
                    : "Point the clients here. In the old cluster, set postgres.standby.from to %s and run 'ec2cluster standby start'"
                        .formatted(own())))
        .build();
  }

  private void prepare(Plan.Builder plan, StandbySource source, StandbySignal signal)
      throws InterruptedException {
    SourceVerdict first = SourceVerdict.require(source, acceptsLoss);
    if (!acceptsLoss && first.shutdown().filter(ShutdownNote::unlogged).isPresent()) {
      throw new RefusedException(
          "the source has rows in unlogged tables, which no standby gets. Add --accept-data-loss to give them up. To keep them, run 'ec2cluster init' there, then ALTER TABLE with SET LOGGED, and 'ec2cluster leave --last' again");
    }
    otherData = first.isUpgraded(server);
    int timeline =
        end.chooseTimeline(
            first.repository().map(SourceRepository::highestTimeline).orElse(0),
            first.shutdown().isPresent() ? 1 : UNSEEN_TIMELINES);
    plan.step(
            Step.named("start the standby")
                .description("Start the server, which does not answer")
                .neededIf(() -> Replay.ask(server).isEmpty())
                .action(step -> end.init()))
        .step(
            Step.named("mark the source")
                .description(
                    "Keep the source from starting as a primary, by a note in " + source.from())
                .undo(step -> callOff(signal, step))
                .action(step -> {
                  StandbyRewind.end(server);
                  Departure.CATCHING_UP.note(server);
                  if (first.archive().isPresent()) {
                    markProvisionally(signal, timeline, step);
                  }
                }))
        .step(
            Step.named("check the source again")
                .description("Refuse a source that has started meanwhile, or still archives")
                .action(step -> {
                  first.requireQuiet(source, step);
                  // A loss that was not foreseen has not been accepted either.
                  verdict =
                      Optional.of(
                          SourceVerdict.require(source, acceptsLoss && first.shutdown().isEmpty()));
                  if (first.archive().isPresent() != verdict.get().archive().isPresent()
                      || first.repository().isPresent() != verdict.get().repository().isPresent()) {
                    throw new EnvironmentException(
                        source.from() + " answers only at times: run this again");
                  }
                }))
        .step(
            Step.named("catch up")
                .description(
                    first.shutdown().isPresent()
                        ? "Apply the source's WAL up to its shutdown"
                        : first.repository().isPresent()
                            ? "Apply all WAL that the source has archived"
                            : "Apply only the WAL that is here, because " + first.doubt())
                .action(step -> catchUp(source, step)))
        .step(
            Step.named("make the mark final")
                .description("Let a primary of the source stop, if one still runs")
                .action(step -> {
                  requested = true;
                  if (first.archive().isPresent()) {
                    markFinally(signal, timeline, step);
                  }
                }));
  }

  /** The promotion goes on without it, and tries again once it is done. */
  private void markFinally(StandbySignal signal, int timeline, StepContext step)
      throws InterruptedException {
    try {
      SourceArchive.mark(
          server,
          signal.from(),
          signal.stanza(),
          new Mark(own(), timeline, true, otherData).text());
      marked = true;
    } catch (EnvironmentException failed) {
      step.progress(String.valueOf(failed.getMessage()));
    }
  }

  private void markProvisionally(StandbySignal signal, int timeline, StepContext step)
      throws InterruptedException {
    tried = true;
    try {
      SourceArchive.mark(
          server,
          signal.from(),
          signal.stanza(),
          new Mark(own(), timeline, false, otherData).text());
    } catch (EnvironmentException failed) {
      if (!acceptsLoss) {
        throw new EnvironmentException(
            failed.getMessage()
                + ". Let this cluster write the mark there (iam/standby.json), or add --accept-data-loss to go on without",
            failed);
      }
      step.progress(String.valueOf(failed.getMessage()));
    }
  }

  /** Never replaces the mark of another standby. */
  private void markLate(StandbySource source) throws InterruptedException {
    SourceArchive archive = source.archive();
    String identity = server.data().control().systemIdentifier();
    boolean upgraded = !archive.identity().equals(identity);
    if (upgraded && !SourceArchive.hasHad(server, source.from(), identity)) {
      throw new RefusedException(
          "postgres.standby.from: found the backups of another cluster in %s, expected the source's. Correct it, or run 'ec2cluster standby detach --force' if the source is gone for good"
              .formatted(source.from()));
    }
    if (!Mark.isForeign(server, archive.mark())) {
      Mark mark = new Mark(own(), server.data().newestHistory(), true, upgraded);
      SourceArchive.mark(server, source.from(), archive.stanza(), mark.text());
    }
    marked = true;
  }

  private void catchUp(StandbySource source, StepContext step) throws InterruptedException {
    SourceVerdict now = verdict.orElseThrow();
    if (now.repository().isEmpty()) {
      // Only a stop ends a fetch that hangs.
      Departure.CUT_OFF.note(server);
      end.cutOff(step);
      end.init();
      step.note("WAL that is only in the source's repository is lost: " + now.doubt());
      return;
    }
    if (resumes || !source.settings().delay().isZero()) {
      end.init();
    }
    new CatchUp(engine, server, now.repository().get()).run(now.shutdown(), step);
    step.note(
        now.shutdown().isPresent()
            ? "the source has stopped cleanly, and all its WAL is applied"
            : "all archived WAL is applied"
                + Replay.ask(server)
                    .flatMap(Replay::lastCommit)
                    .map("; commits after %s are lost"::formatted)
                    .orElse(""));
  }

  private void callOff(StandbySignal signal, StepContext step) throws InterruptedException {
    if (requested) {
      step.notDone("the source stays marked: run the same command again");
      return;
    }
    if (tried && Mark.isOwn(server, SourceArchive.read(server, signal.from()).mark())) {
      SourceArchive.mark(server, signal.from(), signal.stanza(), "");
    }
    Departure.end(server);
    end.init();
  }

  private void finish() {
    if (marked) {
      Departure.end(server);
    } else {
      Departure.UNMARKED.note(server);
    }
  }

  private String own() {
    return new PgBackRest(server).to();
  }
}
