package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.commands.backup.RoleReset;
import io.ec2cluster.internal.commands.role.InitialMoveToTable;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.postgres.StandbyStartOptions;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.backup.RestoredCopyIsolation;
import io.ec2cluster.postgres.internal.backup.SourceArchive;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.backup.TimelineNote;
import io.ec2cluster.postgres.internal.backup.WalReserve;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.data.Rewind;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.postgres.internal.replication.DivergenceCheck;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The plan of {@code standby start}: stop → make the data follow → take the role as a restore does
 * → {@code init}. The data is used as it is if it can be, else rewound, else replaced by a backup.
 */
final class StandbyStart {
  private final RoleEngine engine;
  private final Server server;
  private final OperationContext context;
  private final StandbySource source;
  private final StandbyStartOptions options;
  private final EngineNode node;
  private final RoleReset reset;

  /** Whether this cluster has taken writes, and its repository does not say that it has ended. */
  private boolean unmarked;

  StandbyStart(RoleEngine engine, Server server, StandbyStartOptions options) {
    this.engine = engine;
    this.server = server;
    this.context = server.context();
    this.source = StandbySource.of(server);
    this.options = options;
    this.node = engine.node(context);
    this.reset = new RoleReset(context, new LocalCandidate(context).of(node));
  }

  /**
   * Whether {@code init} has to do this: on a new node of a cluster that takes no writes, or after
   * a run that was cut off.
   */
  boolean isDue() throws InterruptedException {
    if (StandbySignal.find(server).isPresent()) {
      return !hasRole() && reset.isOpen();
    }
    return isEmpty()
        && reset.isOpen()
        && PoolMembers.read(context, node).others().isEmpty()
        && takesNoWrites(server);
  }

  /** Whether this cluster was never promoted, or has been replaced since. */
  static boolean takesNoWrites(Server server) throws InterruptedException {
    return SourceRepository.Past.find(server).map(past -> !past.mark().isBlank()).orElse(true);
  }

  private boolean isEmpty() {
    return node.data().kind() == NodeData.Kind.EMPTY;
  }

  private boolean hasRole() {
    return reset
        .record()
        .filter(record ->
            record.isOwnedBy(server.instanceId()) && !new DataEpoch(context).isOutdatedBy(record))
        .isPresent();
  }

  Plan plan() throws InterruptedException {
    new PgBackRest(server).require();
    var _ = reset.require();
    SourceRepository repository = readSource();
    requireNotUpgradedPastStandby();
    repository.requireSameVersion();
    requireSource(repository);
    Plan.Builder plan = Plan.builder();
    if (Departure.find(server).isPresent() || Mark.isOwn(server, repository.note(Site.REPLACED))) {
      plan.step(
          Step.named("call the promotion off")
              .description("Let the source start again")
              .action(step -> callOff(repository)));
    }
    Optional<Replay> running = running(repository);
    if (options.reclone()
        || running.isEmpty()
        || running.get().obstacle(server, repository).isPresent()) {
      plan.steps(node.stop())
          .step(
              Step.named("make the data follow the source")
                  .description(
                      "Use %s as it is, rewind it, or keep it aside for a backup from %s"
                          .formatted(server.data().path(), source.from()))
                  .action(step -> followOrResume(repository, running.isPresent(), step)))
          .step(
              Step.named("shut out older data")
                  .description("Disarm failover and raise the epoch in " + context.names().record())
                  .action(step -> new DataEpoch(context).write(reset.begin(false))))
          .steps(reset.record().isEmpty() ? new InitialMoveToTable(context).steps() : List.of());
    }
    new EnginePresence(context, node).reportAtEndOf(plan);
    return plan.step(
            Step.named("start the standby")
                .description("Start and publish this node as 'init' does")
                .action(step -> {
                  TimelineNote.admit(server, repository.history().timeline());
                  RoleReset.init(engine, context);
                  StandbyRewind.end(server);
                  context.conclude(() ->
                      Optional.of(
                          "%s is a read-only standby of %s, with that cluster's users and passwords. 'ec2cluster status' shows its lag"
                              .formatted(context.names().primary(), source.from())));
                }))
        .build();
  }

  private SourceRepository readSource() throws InterruptedException {
    if (StandbySignal.find(server)
        .filter(signal -> signal.from().equals(source.from()))
        .isEmpty()) {
      return source.read();
    }
    return source
        .readUnlessUpgraded()
        .orElseThrow(() ->
            new RefusedException(
                Departure.find(server)
                    .map(Departure::unfinished)
                    .orElseGet(() -> StandbyLag.upgradedSource(source))));
  }

  private void requireNotUpgradedPastStandby() throws InterruptedException {
    if (isEmpty() || StandbySignal.find(server).isPresent()) {
      return;
    }
    String mark = SourceRepository.Past.find(server).map(SourceRepository.Past::mark).orElse("");
    if (Mark.parse(mark).filter(Mark::otherData).isPresent()) {
      throw new RefusedException(Site.replacedBy(mark));
    }
  }

  private void requireSource(SourceRepository repository) throws InterruptedException {
    Optional<String> identity = node.data().identity();
    if (identity.isPresent() && !identity.get().equals(repository.identity())) {
      throw new RefusedException(
          "%s holds the backups of another cluster: their system identifier is %s, that of %s is %s. Correct postgres.standby.from, or move the data away"
              .formatted(
                  source.from(), repository.identity(), server.data().path(), identity.get()));
    }
    boolean standby = StandbySignal.find(server).isPresent() || StandbyRewind.isBegun(server);
    Optional<Departure> leaving = Departure.find(server);
    if (leaving.isPresent() && (!standby || leaving.get() == Departure.DETACHING)) {
      throw new RefusedException(leaving.get().unfinished());
    }
    String mark = repository.note(Site.REPLACED);
    if (Mark.isOwn(server, mark) && !standby) {
      throw new RefusedException(
          "this cluster has replaced %s, which has not been promoted since. Nothing overrides this: run 'ec2cluster standby start' there"
              .formatted(source.from()));
    }
    if (Mark.isForeign(server, mark)) {
      throw new RefusedException(StandbyLag.replacedSource(mark));
    }
    if (!standby) {
      requireReplaced(repository);
    }
  }

  /** Only the source's mark shows that this cluster's own changes are not wanted any more. */
  private void requireReplaced(SourceRepository repository) throws InterruptedException {
    Optional<SourceRepository.Past> past = SourceRepository.Past.find(server);
    Optional<Mark> mark = past.flatMap(found -> Mark.parse(found.mark()));
    if (mark.filter(one -> !one.isFinal()).isPresent()) {
      throw new RefusedException(Site.replacedBy(past.orElseThrow().mark()));
    }
    if (mark.isPresent() && repository.history().timeline() < mark.get().timeline()) {
      throw new RefusedException(
          "%s has nothing from after the promotion yet: let 'ec2cluster standby promote' finish there, then run this again"
              .formatted(source.from()));
    }
    boolean unused =
        past.isEmpty() && isEmpty() && PoolMembers.read(context, node).others().isEmpty();
    if (mark.isEmpty() && !unused && !options.acceptDataLoss()) {
      throw new RefusedException(
          "no standby has marked this cluster as replaced, so this discards every change that %s lacks. Nothing was changed; add --accept-data-loss if you mean that"
              .formatted(source.from()));
    }
    unmarked = past.isPresent() && mark.isEmpty();
  }

  private void callOff(SourceRepository repository) throws InterruptedException {
    if (Mark.isOwn(server, repository.note(Site.REPLACED))) {
      SourceArchive.mark(server, source.from(), repository.stanza(), "");
    }
    Departure.end(server);
  }

  /** Empty unless the server runs as the standby of this source. */
  private Optional<Replay> running(SourceRepository repository) throws InterruptedException {
    return isStandbyOf(repository) ? Replay.ask(server) : Optional.empty();
  }

  private boolean isStandbyOf(SourceRepository repository) {
    return hasRole() && StandbySignal.find(server).equals(Optional.of(signal(repository)));
  }

  /** A copy that is refused, as for want of room, must not cost the readers their standby. */
  private void followOrResume(SourceRepository repository, boolean wasRunning, StepContext step)
      throws InterruptedException {
    try {
      follow(repository, step);
    } catch (RefusedException refused) {
      if (wasRunning && isStandbyOf(repository)) {
        RoleReset.init(engine, context);
      }
      throw refused;
    }
  }

  private StandbySignal signal(SourceRepository repository) {
    return new StandbySignal(source.from(), repository.stanza());
  }

  private void follow(SourceRepository repository, StepContext step) throws InterruptedException {
    if (unmarked) {
      // A node that replaces this one has to become a standby too, and must not restore.
      new PostgresBackups(() -> server)
          .note(
              Site.REPLACED,
              new Mark(source.from(), repository.history().timeline(), true, false).text());
    }
    StagedDataDirectory.Filling finish =
        data -> {
          RestoredCopyIsolation.applyToSettings(server, data, step);
          signal(repository).write(server, data);
        };
    if (!isEmpty()) {
      Optional<String> obstacle =
          options.reclone()
              ? Optional.of("--reclone asks for a fresh copy")
              : reuse(repository, step);
      if (obstacle.isEmpty()) {
        // Nobody reads a former primary's slots any more, and they would keep the WAL.
        FileAccess.list(server.data().path().resolve("pg_replslot"), "*")
            .forEach(OwnedFiles::deleteTree);
        forgetAbandoned(repository);
        finish.fill(server.data().path());
        return;
      }
      step.note(obstacle.get());
    }
    repository.install(source.settings().delay().isZero(), finish, step);
  }

  /** The server would aim at such a timeline again. Its files stay in the source's archive. */
  private void forgetAbandoned(SourceRepository repository) {
    FileAccess.list(server.data().path().resolve("pg_wal"), "[0-7]" + "[0-9A-F]".repeat(7) + "*")
        .stream()
        .filter(file ->
            repository.hasAbandoned(Integer.parseInt(String.valueOf(file.getFileName()), 0, 8, 16)))
        .forEach(OwnedFiles::deleteTree);
  }

  /** Why the data here cannot be used; empty once it can. */
  private Optional<String> reuse(SourceRepository repository, StepContext step)
      throws InterruptedException {
    String why = server.data().path() + " was being rewound";
    if (!server.data().isRewinding()) {
      Optional<String> diverged = divergence(repository);
      if (diverged.isEmpty()) {
        return repository.leadsOn(server.data().control().knownEnd())
                || server.data().isRestoredBackup()
            ? Optional.empty()
            : Optional.of(source.from() + " no longer has the WAL that this data needs");
      }
      why = server.data().path() + " " + diverged.get();
    }
    if (source.members().isEmpty()) {
      return Optional.of(why + ", and a rewind needs postgres.standby.stream");
    }
    new WalReserve(server).release(step).ifPresent(step::note);
    return new Rewind(
            server.towardsOtherCluster(),
            primary(),
            count -> step.note("commits that only this cluster had: " + count))
        .withArchive(name ->
            repository.endFrom(new Lsn(repository.number(name) * repository.segmentSize()))
                >= repository.end())
        .run(() -> divergence(repository), step)
        .map((why + ", and pg_rewind cannot bring it back: ")::concat);
  }

  private Optional<String> divergence(SourceRepository repository) throws InterruptedException {
    ControlFile control = server.data().control();
    TimelineHistory history = repository.history();
    Role madeFor = server.data().preparedRole();
    if (madeFor == Role.REPLICA
        && control.knownTimeline() >= history.timeline()
        && !repository.hasAbandoned(control.knownTimeline())
        && StandbySignal.find(server).isPresent()) {
      // A stream is ahead of the archive.
      return Optional.empty();
    }
    Lsn end = new Lsn((repository.end() + 1) * repository.segmentSize());
    return DivergenceCheck.divergence(
        control,
        madeFor,
        server.data().isRestoredBackup(),
        new ReplicationConnection.Identity(repository.identity(), history.timeline(), end),
        history);
  }

  private PrimaryLocation primary() throws InterruptedException {
    Map<Member, Standing> answers = source.ask();
    return answers.entrySet().stream()
        .filter(answer -> answer.getValue().isPrimary())
        .map(Map.Entry::getKey)
        .findFirst()
        .map(member ->
            new PrimaryLocation(
                member.instanceId(),
                member.host(),
                member.port(),
                Optional.empty(),
                Optional.empty()))
        .orElseThrow(() ->
            new EnvironmentException(
                "a rewind needs the source's primary (%s). Run this again, or add --reclone for a fresh copy from the repository"
                    .formatted(
                        answers.values().stream()
                            .map(Standing::description)
                            .collect(Collectors.joining("; ")))));
  }
}
