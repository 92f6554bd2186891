package io.ec2cluster.postgres.internal.standby;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.steps.RoleRecords;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.postgres.StandbyStartOptions;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.replication.ReplicationStatusReader;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What standby clusters add to a node, also to that of a source. Each operation makes its own. */
public final class StandbyNode {
  private final Server server;
  private final Supplier<Optional<StandbyLag>> lag;

  public StandbyNode(Server server) {
    this.server = server;
    this.lag =
        Suppliers.memoize(() ->
            StandbySignal.find(server)
                .flatMap(signal -> Interruptible.ask(() -> StandbyLag.measure(server, signal))));
  }

  /** Whether the data follows a source. */
  public boolean follows() {
    return StandbySignal.find(server).isPresent();
  }

  /** See {@link Site#whyReplaced}. */
  public Optional<String> whyReplaced(boolean clientsWait) throws InterruptedException {
    if (follows()) {
      return Optional.empty();
    }
    Optional<Departure> leaving = Departure.find(server).filter(one -> one != Departure.UNMARKED);
    if (leaving.isPresent() && !server.data().isEmpty()) {
      // Without its signal, a server that has not left recovery would write on the source's
      // timeline.
      boolean halfway = server.data().control().inRecovery();
      return leaving.filter(any -> halfway).map(Departure::unfinished);
    }
    return new MarkWatch(server).look(clientsWait);
  }

  /** See {@link Site#whyMustStop}. */
  public Optional<String> whyMustStop() throws InterruptedException {
    if (!mayWrite()) {
      return Optional.empty();
    }
    Optional<String> why = new MarkWatch(server).lookForFinal();
    // A command may have made the data a standby's while the repository was read.
    return why.filter(any -> mayWrite());
  }

  /** A cluster that is being promoted may still have the mark from when it was replaced. */
  private boolean mayWrite() {
    return server.processes().postmaster().isPresent()
        && server.data().preparedRole() == Role.PRIMARY
        && Departure.find(server).filter(one -> one != Departure.UNMARKED).isEmpty();
  }

  /** See {@link Site#announceTimeline}. */
  public List<Step> announceTimeline() throws InterruptedException {
    return follows() ? List.of() : new TimelineAnnouncement(server).steps();
  }

  /** See {@link Site#rewindStandby}. */
  public Optional<Plan> rewind(RoleEngine engine) throws InterruptedException {
    return server.settings().standby().isPresent()
        ? new StandbyRewind(engine, server).plan()
        : Optional.empty();
  }

  /** Reads the mark while no client waits. */
  public List<Step> preparePromotion() {
    return new PgBackRest(server).isOn()
        ? List.of(
            Step.named("look for a standby's mark")
                .action(step -> {
                  var _ = new MarkWatch(server).look(true);
                }))
        : List.of();
  }

  /** See {@link Site#foundStandby}. */
  public Optional<Plan> found(RoleEngine engine) throws InterruptedException {
    if (server.settings().standby().isEmpty()) {
      return Optional.empty();
    }
    StandbyStart start = new StandbyStart(engine, server, new StandbyStartOptions(false, false));
    return start.isDue() ? Optional.of(start.plan()) : Optional.empty();
  }

  /** See {@link Site#announceShutdown}. */
  public List<Step> announceShutdown() {
    return new PgBackRest(server).isOn() && !follows()
        ? List.of(ShutdownNote.writing(server))
        : List.of();
  }

  /** The steps before the server starts as the primary, or is promoted. */
  public List<Step> beforeWrites() {
    if (follows()) {
      throw new RefusedException(Site.NOT_PROMOTED);
    }
    return ShutdownNote.withdrawing(server);
  }

  /** Refuses a second node of a standby cluster. Returns the steps before another one joins. */
  public List<Step> beforeJoining() throws InterruptedException {
    if (server.settings().standby().isEmpty()) {
      return List.of();
    }
    requireWritingPrimary();
    return List.of(
        Step.named("check that the cluster is no standby")
            .action(step -> {
              requireWritingPrimary();
              new MarkWatch(server).forget();
              if (follows()) {
                StandbySignal.clear(server);
              }
            }));
  }

  /** A standby has its source's passwords, so it may refuse this node. */
  private void requireWritingPrimary() throws InterruptedException {
    Optional<Member> owner =
        RoleRecords.find(server.context())
            .filter(record -> !record.isOwnedBy(server.instanceId()))
            .map(record -> Members.of(record.owner()));
    if (owner.isPresent()
        && !new ReplicationStatusReader(server).of(owner.get()).isPrimary()
        && isStandbyCluster()) {
      throw new RefusedException(
          "%s is a standby cluster, which has one node: %s. This node can join after 'ec2cluster standby promote'"
              .formatted(server.context().cluster(), owner.get().instanceId()));
    }
  }

  private boolean isStandbyCluster() throws InterruptedException {
    try {
      return StandbyStart.takesNoWrites(server);
    } catch (EnvironmentException unknown) {
      // No replica joins a primary that does not answer as one.
      return false;
    }
  }

  /** For core, the node of a standby cluster is its primary. */
  public Probe probe(Probe found) {
    return found
        .role()
        .filter(Role.REPLICA::equals)
        .flatMap(any -> StandbySignal.find(server))
        .map(signal ->
            new Probe(
                found.running(),
                Optional.of(Role.PRIMARY),
                found.dataIdentity(),
                found.pid(),
                OptionalLong.empty(),
                "PostgreSQL %d runs as a read-only standby of %s"
                    .formatted(server.layout().version(), signal.from())))
        .orElse(found);
  }

  /** See {@link Site#withLag}. */
  public Probe withLag(Probe probe) {
    return lag.get()
        .map(found ->
            new Probe(
                probe.running(),
                probe.role(),
                probe.dataIdentity(),
                probe.pid(),
                found.bytes(),
                probe.description() + ", " + found.text()))
        .orElse(probe);
  }

  /** The standing of this node's server, without a login that only the source may know. */
  public Standing standing(ReplicationStatusReader reader) throws InterruptedException {
    if (!follows()) {
      Standing own = reader.own();
      return own.isPrimary()
          ? own
          : with(own, own.role(), own.unfit().or(() -> new MarkWatch(server).lately()));
    }
    Optional<ServerState> state = ServerState.reply(server).answer();
    if (state.isEmpty()) {
      Standing own = reader.own();
      return with(own, own.role().map(any -> Role.PRIMARY), Optional.empty());
    }
    return new Standing(
        Standing.Answer.YES,
        Optional.of(Role.PRIMARY),
        Optional.of(state.get().systemIdentifier()),
        state.get().replayed().map(at -> at.on(server.data().newestHistory())),
        Optional.empty(),
        Optional.empty(),
        "the server of " + server.data().path() + " is a read-only standby");
  }

  private static Standing with(Standing own, Optional<Role> role, Optional<String> unfit) {
    return new Standing(
        own.answer(),
        role,
        own.dataIdentity(),
        own.position(),
        own.delay(),
        unfit,
        own.description(),
        own.problem(),
        own.backlog());
  }

  /** The step that proves a standby. */
  public Step proof() {
    return Step.named("check that the standby answers")
        .description("Wait until the server is in recovery, and can be read")
        .action(step ->
            server.awaitStart(step, "the standby to replay", () -> Replay.ask(server).isPresent()));
  }

  /** The failed health checks. */
  public List<HealthFinding> findings() {
    return Stream.concat(
            Departure.find(server)
                .map(one -> HealthCheck.STANDBY_UNFINISHED.saying(one.unfinished()))
                .stream(),
            lag.get().stream().flatMap(found -> found.findings().stream()))
        .toList();
  }
}
