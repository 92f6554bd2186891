package io.ec2cluster.simulation.agent;

import static io.ec2cluster.simulation.agent.Sabotage.NOT_HEALED;
import static io.ec2cluster.simulation.agent.Sabotage.NO_PRIMARY;
import static io.ec2cluster.simulation.agent.Sabotage.breaking;
import static io.ec2cluster.simulation.runtime.Interception.invoke;

import io.ec2cluster.internal.agent.rules.NodeAction;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.simulation.agent.Setup.Storage;
import io.ec2cluster.simulation.runtime.Interception.Body;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The rules by which the agents heal a cluster without a person. */
final class HealingSabotages {
  private static final Setup PAIR = new Setup(Storage.LOG, 2, false);
  private static final Setup THREE = new Setup(Storage.LOG, 3, false);

  private HealingSabotages() {}

  static List<Sabotage> all() {
    return Stream.of(ofRepairs(), ofPlannedWork()).flatMap(List::stream).toList();
  }

  private static List<Sabotage> ofRepairs() {
    return List.of(
        breaking("a crashed server that nobody has replaced is started again")
            .by("RuleState.mayTry", never(NodeAction.START))
            .shows(
                NO_PRIMARY,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.TERMINATE, 2),
                Fault.of(Harm.KILL_SERVER, 1).after(20)),
        breaking("a takeover that a reboot has cut off is finished")
            .by("RuleState.mayTry", never(NodeAction.RESUME))
            .shows(
                NO_PRIMARY,
                PAIR,
                Opening.PRIMARY_IS_TERMINATED,
                Fault.of(Harm.LOSE_POWER, 2, 5).at("has managed to promote the server")),
        breaking("a primary that was terminated during a pause is replaced after it")
            .by("Heartbeat.isAbandoned", call -> false)
            .shows(
                NO_PRIMARY,
                PAIR,
                Opening.NOTHING,
                Fault.of(Harm.PAUSE_FAILOVER, 2, 30),
                Fault.of(Harm.TERMINATE, 1).after(10)),
        breaking("a primary that does not start lets a replica take over")
            .by("RuleState.mayTry", never(NodeAction.RESIGN))
            .shows(
                NO_PRIMARY,
                new Setup(Storage.SYNCHRONOUS, 2, false),
                Opening.NOTHING,
                Fault.of(Harm.LOSE_POWER, 2, 20),
                Fault.of(Harm.TEAR_FILES, 1, 5)),
        breaking("a replica turns to each new primary")
            .by("RoleSteps.follow", call -> List.of())
            .shows(NOT_HEALED, THREE, Opening.PRIMARY_IS_TERMINATED));
  }

  private static List<Sabotage> ofPlannedWork() {
    Fault lostSuccessor = Fault.of(Harm.TERMINATE, 2).at("record: claimed i-2");
    return List.of(
        breaking("an invitation does not outlive its handover")
            .by("RuleState.mayTry", never(NodeAction.WITHDRAW))
            .shows(
                NOT_HEALED, PAIR, Opening.HANDOVER, Fault.of(Harm.KILL_PROCESS, 1).at("inviting")),
        breaking("the stop of the server does not outlive its handover")
            .by("RuleState.mayTry", never(NodeAction.BRING_BACK))
            .shows(
                NO_PRIMARY,
                PAIR,
                Opening.HANDOVER,
                Fault.of(Harm.KILL_PROCESS, 1).at("has managed to stop the server")),
        breaking("a candidate finishes a handover although nobody calls it any more")
            .by(
                "RoleOffer.isToBeTaken",
                call ->
                    call.proceed().equals(true)
                        && HostProcess.calling().host.cluster.hosts.get(0).isUp())
            .shows(
                NO_PRIMARY,
                new Setup(Storage.SYNCHRONOUS, 2, false),
                Opening.HANDOVER,
                Fault.of(Harm.PAUSE_FAILOVER, 2, 30),
                Fault.of(Harm.TERMINATE, 1).at("record: handover")),
        breaking("an offer keeps the token")
            .by(
                "RoleTransfer.offerArmed",
                call ->
                    call.argument(0, RoleTransfer.class)
                        .offer(call.argument(1, RoleView.class), call.argument(2, Handover.class)))
            .shows(NO_PRIMARY, THREE, Opening.HANDOVER, lostSuccessor),
        breaking("the successor names the others in its first write")
            .by("Heartbeat.handedTo", call -> invoke(call.proceed(), "among", Set.of()))
            .shows(NO_PRIMARY, THREE, Opening.HANDOVER, lostSuccessor),
        breaking("candidates stay named while servers stop and turn")
            .by("AbsentCandidates.kept", call -> Set.of())
            .shows(
                NO_PRIMARY,
                PAIR,
                Opening.RESTART,
                Fault.of(Harm.TERMINATE, 1).at("still waits for the start").after(4)),
        breaking("the old primary can take over before it is a replica")
            .by("FailoverLoop.standsBy", call -> false)
            .shows(NO_PRIMARY, PAIR, Opening.HANDOVER, lostSuccessor));
  }

  private static Body never(NodeAction action) {
    return call -> call.argument(1, NodeAction.class) != action && call.proceed().equals(true);
  }
}
