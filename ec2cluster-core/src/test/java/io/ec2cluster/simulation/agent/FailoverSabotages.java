package io.ec2cluster.simulation.agent;

import static io.ec2cluster.simulation.agent.Sabotage.LOSS;
import static io.ec2cluster.simulation.agent.Sabotage.NOT_HEALED;
import static io.ec2cluster.simulation.agent.Sabotage.NO_PRIMARY;
import static io.ec2cluster.simulation.agent.Sabotage.PRIMARY_STOPS;
import static io.ec2cluster.simulation.agent.Sabotage.TWO_WRITERS;
import static io.ec2cluster.simulation.agent.Sabotage.breaking;
import static io.ec2cluster.simulation.runtime.Interception.invoke;

import com.google.common.collect.Maps;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.PrimaryState;
import io.ec2cluster.internal.primary.failover.Waiver;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.simulation.agent.Setup.Storage;
import io.ec2cluster.simulation.runtime.Interception.Body;
import io.ec2cluster.simulation.runtime.Interception.Call;
import io.ec2cluster.spi.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** The rules that keep automatic failover from making a second primary, and from losing commits. */
final class FailoverSabotages {
  private static final Setup PAIR = new Setup(Storage.LOG, 2, false);
  private static final Setup THREE = new Setup(Storage.LOG, 3, false);
  private static final Setup SYNCHRONOUS = new Setup(Storage.SYNCHRONOUS, 3, false);
  private static final Body DONE = call -> true;

  private FailoverSabotages() {}

  static List<Sabotage> all() {
    return Stream.of(
            ofRecord(), ofWriteLease(), ofTakeover(), ofOutage(), ofCommits(), ofDeferred())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Sabotage> ofRecord() {
    return List.of(
        breaking("nobody starts as the primary unless the record names it")
            .by(
                "ReplicaProtocol.isPrimaryBy",
                call ->
                    call.proceed().equals(true)
                        || Objects.equals(invoke(call.field("state"), "hasRecord"), true))
            .by("ReplicaProtocol.begin", FailoverSabotages::beginWithoutWrite)
            .shows(NOT_HEALED, PAIR, Opening.PRIMARY_IS_ISOLATED),
        breaking("nobody starts as the primary until it has rewritten the record")
            .by("ReplicaProtocol.begin", FailoverSabotages::beginWithoutWrite)
            .shows(
                TWO_WRITERS,
                THREE,
                Opening.HANDOVER,
                Fault.of(Harm.KILL_AGENT, 2).at("record: published i-2"),
                Fault.of(Harm.ISOLATE, 2, 40).at("written the record")),
        breaking("the record is taken only if it bears a lower token")
            .by("Takeover.mayTake", call -> true)
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.PRIMARY_LOSES_POWER,
                Fault.of(Harm.FREEZE_AGENT, 2, 40).at("lease: i-2"),
                Fault.of(Harm.CUT_FROM_TABLE, 2, 10).at("record: claimed i-2").afterMillis(60)),
        breaking("waivers do not keep the candidates from replacing a failed successor")
            .by("PrimaryProtocol.isUnpublished", call -> false)
            .by("PrimaryProtocol.releaseWaivers", call -> null)
            .shows(
                NO_PRIMARY,
                new Setup(Storage.SNAPSHOT, 3, true),
                Opening.HANDOVER,
                Fault.of(Harm.LOSE_POWER, 3, 2).at("record: claimed"),
                Fault.of(Harm.TABLE_OUTAGE, 1, 10).at("has ended 'promote the server'")),
        breaking("a handover that is called off leaves failover armed")
            .by("ArmedTakeBack.attempt", call -> Optional.empty())
            .shows(
                NO_PRIMARY,
                THREE,
                Opening.HANDOVER,
                Fault.of(Harm.INTERRUPT_PROCESS, 1).at("has managed to stop the server"),
                Fault.of(Harm.TERMINATE, 1).at("begins to start the server")),
        breaking("an offer is taken back only under a new grant")
            .by("Takeover.takeBack", FailoverSabotages::takeBackUnderOldGrant)
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.HANDOVER,
                Fault.of(Harm.FREEZE_AGENT, 2, 3).at("record: handover").afterMillis(35),
                Fault.of(Harm.INTERRUPT_PROCESS, 1)),
        breaking("every other write of the record leaves the token out")
            .by("RoleRecordBuilder.build", FailoverSabotages::buildWithToken)
            .shows(
                TWO_WRITERS,
                THREE,
                Opening.HANDOVER,
                Fault.of(Harm.KILL_AGENT, 2).at("record: published i-2"),
                Fault.of(Harm.ISOLATE, 2, 40).at("record: published i-2").afterMillis(50)));
  }

  private static List<Sabotage> ofWriteLease() {
    return List.of(
        breaking("the primary stops when its write lease ends")
            .by(
                "BootClock.inTicks",
                call -> call.argument(0, Long.class) > 0 ? Integer.MAX_VALUE : call.proceed())
            .shows(TWO_WRITERS, PAIR, Opening.PRIMARY_IS_ISOLATED),
        breaking("the watchdog is a process of its own")
            .by(
                "ModelWatchdog.leaseLasts",
                call ->
                    call.proceed().equals(true)
                        || ((Host) call.field("host"))
                            .agent()
                            .filter(HostProcess::isFrozen)
                            .isPresent())
            .shows(
                TWO_WRITERS, PAIR, Opening.PRIMARY_IS_ISOLATED, Fault.of(Harm.FREEZE_AGENT, 1, 30)),
        breaking("an extension counts from before the request was sent")
            .by(
                "WriteLease.extend",
                call -> call.with(1, HostProcess.calling().host.cluster.loop.nanos()).proceed())
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.FREEZE_AGENT, 1, 6).at(Cluster.HEARTBEAT),
                Fault.of(Harm.ISOLATE, 1, 30)),
        breaking("a write lease that has ended is not extended")
            .by("WriteLease.lasts", call -> !call.field("end").equals(Long.MIN_VALUE))
            .shows(
                TWO_WRITERS,
                THREE.inOwnZones(),
                Opening.NOTHING,
                Fault.of(Harm.CUT_FROM_TABLE, 1, 60),
                Fault.of(Harm.FREEZE_MACHINE, 1, 30).after(6),
                Fault.of(Harm.WAKE, 1).at("record: published")),
        breaking("the write lease gets an end before candidates are named")
            .by("WriteLease.limit", call -> null)
            .by(
                "WriteLease.extend",
                call ->
                    invoke(
                        call.argument(0, Object.class),
                        "begin",
                        call.argument(1, Long.class),
                        call.argument(2, Duration.class)))
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.LOSE_POWER, 2, 15),
                Fault.of(Harm.FREEZE_AGENT, 1, 30).at("candidates [i-2]"),
                Fault.of(Harm.PARTITION, 1, 30)),
        breaking("a promotion ends with the write lease, and the watchdog outlasts it")
            .by("WriteLease.begin", call -> invoke(call.argument(0, Object.class), "makeEndless"))
            .shows(
                TWO_WRITERS,
                THREE,
                Opening.PRIMARY_IS_TERMINATED,
                Fault.of(Harm.FREEZE_AGENT, 2, 20).at("record: claimed i-2"),
                Fault.of(Harm.ISOLATE, 2, 40)));
  }

  private static List<Sabotage> ofTakeover() {
    return List.of(
        breaking("only a named candidate takes the heartbeat lease")
            .by("ReplicaProtocol.isNamed", call -> true)
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.PAUSE_FAILOVER, 2, 60),
                Fault.of(Harm.ISOLATE, 1, 30).after(6)),
        breaking("the heartbeat lease is taken after it stood unchanged for failover-after")
            .by(
                "LeaseExpiryTimer.hasStoodFor",
                call -> call.with(1, call.argument(1, Duration.class).dividedBy(2)).proceed())
            .shows(TWO_WRITERS, PAIR, Opening.PRIMARY_IS_ISOLATED),
        breaking("a candidate waits for the end of its own last promise")
            .by("ReplicaProtocol.isFreeOfPromises", call -> true)
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.CUT_FROM_TABLE, 1, 60),
                Fault.of(Harm.PARTITION, 1, 30).after(9)),
        breaking("the heartbeat lease is given back only after the server has stopped")
            .by("PrimaryProtocol.stopEngine", DONE)
            .shows(
                TWO_WRITERS,
                new Setup(Storage.LOG, 2, true),
                Opening.NOTHING,
                Fault.of(Harm.SLOW_DISK, 1, 10),
                Fault.of(Harm.KILL_SERVER, 1),
                Fault.of(Harm.FREEZE_AGENT, 1, 20).at("lease: free"),
                Fault.of(Harm.PARTITION, 1, 20)));
  }

  private static List<Sabotage> ofOutage() {
    Fault cut = Fault.of(Harm.CUT_FROM_TABLE, 1, 90);
    return List.of(
        breaking("without the table every candidate has to promise")
            .by(
                "PrimaryProtocol.areEnough",
                call -> call.proceed().equals(true) || !call.argument(1, Set.class).isEmpty())
            .shows(TWO_WRITERS, THREE, Opening.NOTHING, cut, Fault.of(Harm.PARTITION, 3, 40)),
        breaking("those have to promise too whom only an unanswered heartbeat has named")
            .by("PrimaryState.onSending", call -> null)
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.LOSE_POWER, 2, 15),
                cut.at("candidates [i-2]"),
                Fault.of(Harm.PARTITION, 1, 30)),
        breaking("promises do not count while a candidate falls behind")
            .by("PeerAgents.areCaughtUp", call -> true)
            .shows(
                LOSS,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.STALL_STREAM, 2, 80),
                cut.after(24),
                Fault.of(Harm.LOSE_POWER, 1, 30).after(28)),
        breaking("waivers keep the primary going in an outage of the table")
            .by("ReplicaProtocol.waive", call -> false)
            .shows(
                PRIMARY_STOPS,
                PAIR,
                Opening.NOTHING_SERIOUS,
                Fault.of(Harm.TABLE_OUTAGE, 1, 90),
                Fault.of(Harm.LOSE_POWER, 2, 30).after(45)),
        breaking("a waiver outlasts a reboot")
            .by(
                "MemoryFiles.isVolatile",
                call ->
                    call.proceed().equals(true)
                        || call.argument(0, String.class).endsWith("waivers"))
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.NOTHING,
                cut,
                Fault.of(Harm.LOSE_POWER, 2, 2).after(45),
                Fault.of(Harm.PARTITION, 1, 40).after(8)),
        breaking("a waiver covers the heartbeat that had no answer")
            .by(
                "Waiver.after",
                call -> {
                  Waiver right = (Waiver) call.proceed();
                  return new Waiver(right.token(), right.since(), right.version() - 1);
                })
            .shows(
                TWO_WRITERS,
                PAIR,
                Opening.NOTHING,
                cut.at(Cluster.HEARTBEAT),
                Fault.of(Harm.PARTITION, 1, 40).after(40)),
        breaking("where a takeover has to be seconded, one candidate's promise may be missing")
            .by(
                "PrimaryProtocol.areEnough",
                call ->
                    call.with(
                            2,
                            new PrimaryState.Electorate(
                                call.argument(2, PrimaryState.Electorate.class).candidates(),
                                false))
                        .proceed())
            .shows(
                PRIMARY_STOPS,
                THREE.inOwnZones(),
                Opening.NOTHING_SERIOUS,
                Fault.of(Harm.TABLE_OUTAGE, 1, 60),
                Fault.of(Harm.LOSE_POWER, 3, 40)),
        breaking("such a takeover needs another candidate's agreement")
            .by("ReplicaProtocol.isSeconded", DONE)
            .shows(
                TWO_WRITERS,
                THREE.inOwnZones(),
                Opening.NOTHING,
                cut,
                Fault.of(Harm.PARTITION, 2, 40)),
        breaking("no candidate agrees against its own promise or waiver")
            .by("ReplicaProtocol.approvesTakeover", call -> true)
            .shows(
                TWO_WRITERS,
                THREE.inOwnZones(),
                Opening.NOTHING,
                cut,
                Fault.of(Harm.CUT_FROM_FIRST_HOST, 2, 40)));
  }

  private static List<Sabotage> ofDeferred() {
    Fault agentEnds = Fault.of(Harm.INTERRUPT_PROCESS, 1);
    Fault death = Fault.of(Harm.TERMINATE, 1);
    return List.of(
        breaking("an agent that ends says who has the commits")
            .by("Heartbeat.deferring", call -> call.with(1, call.field("deferred")).proceed())
            .shows(NO_PRIMARY, SYNCHRONOUS, Opening.NOTHING, agentEnds, death.at("candidates []")),
        breaking("the next agent knows who has the commits")
            .by("PrimaryProtocol.recall", call -> null)
            .shows(NO_PRIMARY, SYNCHRONOUS, Opening.NOTHING, agentEnds, death.at("epoch 1, armed")),
        breaking("a clean stop does not forget who has the commits")
            .by("CommitQuorum.isDormant", call -> false)
            .shows(
                NO_PRIMARY,
                SYNCHRONOUS,
                Opening.NOTHING,
                Fault.of(Harm.STOP_SERVER, 1),
                death.after(20)),
        breaking("commits wait for deferred replicas until a heartbeat has withdrawn them")
            .by("PrimaryProtocol.defers", call -> false)
            .shows(
                LOSS,
                SYNCHRONOUS,
                Opening.NOTHING,
                agentEnds,
                Fault.of(Harm.CUT_FROM_TABLE, 1, 60).at("candidates []").afterMillis(500),
                Fault.of(Harm.PARTITION, 1, 60).after(10),
                death.after(30)));
  }

  private static List<Sabotage> ofCommits() {
    Fault lag = Fault.of(Harm.STALL_STREAM, 2, 25);
    return List.of(
        breaking("enough candidates say how much data they have")
            .by(
                "TakeoverChecks.mayLackCommits",
                call ->
                    ((Optional<?>) call.proceed())
                        .filter(objection -> !objection.toString().contains("does not answer")))
            .shows(
                LOSS,
                SYNCHRONOUS,
                Opening.NOTHING,
                lag,
                Fault.of(Harm.KILL_SERVER, 1).after(1),
                Fault.of(Harm.PARTITION, 3, 20)),
        breaking("none of them has more than the one that takes over")
            .by(
                "TakeoverPriority.positions",
                call ->
                    Maps.transformValues(
                        (Map<?, ?>) call.proceed(), any -> new Position(0, 0, "nothing")))
            .shows(LOSS, SYNCHRONOUS, Opening.NOTHING, lag, Fault.of(Harm.KILL_SERVER, 1).after(1)),
        breaking("heartbeats name the replicas before commits wait for others")
            .by("CommitQuorum.either", call -> call.argument(1, Object.class))
            .shows(
                LOSS,
                SYNCHRONOUS,
                Opening.NOTHING,
                Fault.of(Harm.LOSE_POWER, 3, 20),
                Fault.of(Harm.WAKE, 3).after(20),
                lag.at("begins to name the synchronous replicas"),
                Fault.of(Harm.LOSE_POWER, 1, 30).afterMillis(1200)),
        breaking("heartbeats leave former replicas out only once the others have every commit")
            .by("SynchronousReplicas.haveAll", call -> true)
            .shows(
                LOSS,
                SYNCHRONOUS,
                Opening.NOTHING,
                lag,
                Fault.of(Harm.LOSE_POWER, 3, 30).after(1),
                Fault.of(Harm.LOSE_POWER, 1, 30).at("candidates [i-2]")),
        breaking("the first commit of a new primary waits already")
            .by("Promotion$ByHeartbeats.synchronous", call -> Optional.empty())
            .shows(
                LOSS,
                SYNCHRONOUS,
                Opening.HANDOVER,
                Fault.of(Harm.LOSE_POWER, 2, 30)
                    .at("has managed to promote the server")
                    .afterMillis(500)),
        breaking("no candidate agrees before it has stopped streaming from the old primary")
            .by("CandidatePoll.stopStreaming", call -> true)
            .shows(
                LOSS,
                SYNCHRONOUS,
                Opening.PRIMARY_FREEZES,
                Fault.of(Harm.WAKE, 1).at("has managed to promote the server")));
  }

  private static Object beginWithoutWrite(Call call) throws Throwable {
    Object state = call.field("state");
    invoke(state, "markDisarmed", Objects.requireNonNull(invoke(state, "record")));
    HostProcess.calling().host.cluster.moment("acts as if it had written the record");
    return true;
  }

  private static Object takeBackUnderOldGrant(Call call) {
    Heartbeat stored = call.argument(1, Heartbeat.class);
    RoleRecord offer = call.argument(3, RoleRecord.class);
    RoleRecord next = offer.takenBack(Instant.EPOCH, "back", stored.token());
    Heartbeat same = stored.renewed(stored.candidates(), "back");
    return Objects.requireNonNull(
        invoke(call.argument(0, Object.class), "replace", stored, same, offer, next));
  }

  private static Object buildWithToken(Call call) throws Throwable {
    if (call.field("token").equals(OptionalLong.empty())) {
      invoke(call.argument(0, Object.class), "token", ((RoleRecord) call.field("base")).token());
    }
    return call.proceed();
  }
}
