package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.TakeoverChecks;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.PromotionVerdict;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** A promotion whose claim the failover protocol has written: see {@link ByHeartbeats}. */
final class PromotionByHeartbeats extends Promotion {
  private final ByHeartbeats proof;

  PromotionByHeartbeats(
      LocalEngine local,
      Candidate candidate,
      ByHeartbeats proof,
      BiConsumer<Event, RoleRecord> agent) {
    super(local, candidate, Optional.of(agent));
    this.proof = proof;
  }

  @Override
  Cause cause(RoleView view, PromotionVerdict.Allowed verdict) {
    if (!verdict.resumed()) {
      throw new RefusedException(
          "the role record, as just read, does not name this node: the reading may be out of date");
    }
    String self = candidate.self().instanceId();
    Cause first = RolePhase.isBeingTaken(verdict.next(), self) ? Cause.HANDOVER : Cause.TAKEOVER;
    return proof.requested() ? Cause.RESUME : first;
  }

  @Override
  PoolMembers readMembers(RoleRecord claim) {
    return PoolMembers.read(context, node);
  }

  @Override
  void begin(Standing own, boolean promoted) {
    chosenAt = proof.chosenAt();
    requested = promoted || (proof.requested() && !TakeoverChecks.hasRestartedWithLess(facts()));
  }

  @Override
  String reason() {
    return RoleChange.TAKEOVER;
  }

  @Override
  AdmissionFacts facts() {
    return super.facts().withHeartbeat(proof.heartbeat());
  }

  @Override
  void claim(Plan.Builder plan) {
    plan.step(claimStep("Go on, because the role record names this node", this::adoptClaim));
    proof.synchronous().ifPresent(ids -> plan.steps(node.synchronise(() -> ids)));
  }

  private void adoptClaim(StepContext step) {
    // The command that held the node's lock until now may have retired the write lease.
    WriteLeaseFile.of(context).reinstate();
    hold(transfer.resume(admitted().view()), step);
  }

  /**
   * A stopped primary of an engine without positions is started instead, because such an engine may
   * only know how to promote a running replica.
   */
  @Override
  List<Step> engineSteps() {
    if (!requested || !ServerStatus.isStoppedPrimaryWithoutPosition(node)) {
      return super.engineSteps();
    }
    return Stream.of(
            node.prepare(Role.PRIMARY, this::assignment),
            node.start(Role.PRIMARY, this::assignment),
            node.verify(Role.PRIMARY, this::assignment))
        .flatMap(List::stream)
        .toList();
  }
}
