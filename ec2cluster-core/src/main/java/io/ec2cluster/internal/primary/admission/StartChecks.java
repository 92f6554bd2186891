package io.ec2cluster.internal.primary.admission;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.state.StartPermit;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.LastReplicas;
import io.ec2cluster.internal.primary.steps.MemberProbe;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.spi.EmptyReturn;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The objections to starting a server as the primary. Each is empty if it does not hold. */
public final class StartChecks {
  private StartChecks() {}

  /** A Redis that has never run is founded without any file, so a founder is asked too. */
  static Optional<EmptyReturn> judgeEmptyReturn(AdmissionFacts facts) {
    if (facts.data().kind() != NodeData.Kind.EMPTY) {
      return Optional.empty();
    }
    return facts
        .record()
        .filter(record -> record.isOwnedBy(facts.self()))
        .filter(record -> record.isReturnOf(facts.self()) || RolePhase.FOUNDING.matches(record))
        .flatMap(any -> facts.node().emptyReturn(lastReplicas(facts).with(facts.pool().others())));
  }

  static Optional<String> replaced(AdmissionFacts facts, boolean clientsWait) {
    return facts.site().flatMap(site -> site.whyReplaced(clientsWait));
  }

  static Optional<String> missingData(AdmissionFacts facts) {
    return facts
        .emptyReturn()
        .filter(verdict -> !verdict.harmless())
        .map(verdict ->
            verdict.reason()
                + ". 'ec2cluster init --accept-empty' starts it anyway, and its replicas lose what they have");
  }

  static Optional<String> unprepared(AdmissionFacts facts) {
    Optional<String> need =
        facts.data().kind() == NodeData.Kind.EMPTY && facts.emptyReturn().isEmpty()
            ? Optional.of("there is no data to start with (" + facts.data().description() + ")")
            : facts.node().startsByInitAlone();
    return need.map(why -> why + ": run 'ec2cluster init'");
  }

  /** The engine's advice is meant for the owner, so another node is told who the owner is. */
  public static Optional<String> outdatedFiles(AdmissionFacts facts) {
    return facts
        .node()
        .outdatedReturn(lastReplicas(facts).all())
        .map(why ->
            ownRecord(facts).isEmpty()
                ? ownership(facts)
                : why
                    + ". 'ec2cluster init --accept-data-loss' starts it anyway, and its replicas lose what it lacks");
  }

  /**
   * A restored or abandoned table may still name a former primary. This check fails instead of
   * objecting, so that the start is tried again once an agent has settled the matter.
   */
  static Optional<String> outdatedTable(AdmissionFacts facts) {
    RoleStorage.of(facts.context())
        .requireCurrentItem(() -> ownRecord(facts).flatMap(any -> otherPrimary(facts)));
    return Optional.empty();
  }

  static Optional<String> outdatedTableWithoutWriteLease(AdmissionFacts facts) {
    boolean automatic = facts.context().settings().failover() == FailoverPolicy.AUTOMATIC;
    return automatic && hasWriteLease(facts) ? Optional.empty() : outdatedTable(facts);
  }

  private static Optional<String> otherPrimary(AdmissionFacts facts) {
    Map<Member, Standing> standings =
        new MemberProbe(facts.node(), List.of()).all(facts.pool().others());
    return standings.entrySet().stream()
        .filter(other ->
            other.getValue().answer() == Standing.Answer.UNTOLD
                ? AgentClient.of(facts.context(), Optional.empty(), other.getKey()).servesWriters()
                : other.getValue().isPrimary())
        .map(other -> other.getKey().instanceId())
        .findFirst();
  }

  static Optional<String> notPublished(AdmissionFacts facts) {
    return ownRecord(facts).filter(RolePhase::isPublished).isPresent()
        ? Optional.empty()
        : Optional.of(
            "the role record no longer names this node as the primary: run 'ec2cluster init'");
  }

  public static Optional<String> notOwner(AdmissionFacts facts) {
    return facts.record().filter(record -> record.entitles(facts.self())).isPresent()
        ? Optional.empty()
        : Optional.of(ownership(facts));
  }

  /** Without a write lease, a candidate may have taken the role since the record was read. */
  static Optional<String> mayBeReplaced(AdmissionFacts facts) {
    return facts
        .record()
        .filter(record -> RolePhase.isArmed(record) && !hasWriteLease(facts))
        .map(any ->
            ownership(facts)
                + "; another node may take over from it automatically, so its record has to be written first: run 'ec2cluster init'");
  }

  /**
   * Only the promotion itself may start such a server, because it writes the record first. A
   * rival's claim keeps only the published owner in the record, so this server would run unnoticed.
   */
  static Optional<String> unfinishedPromotion(AdmissionFacts facts) {
    return facts
        .record()
        .filter(RolePhase.PROMOTING::matches)
        .filter(any -> !StartPermit.PROMOTION.isGiven(facts.context()))
        .map(any ->
            ownership(facts) + ", whose promotion is not finished: run 'ec2cluster promote'");
  }

  /** Says who this node is, and whom the role record names. */
  public static String ownership(AdmissionFacts facts) {
    String found =
        facts
            .record()
            .map(record ->
                record.owner() + ", " + record.state().label() + ", epoch " + record.epoch())
            .orElse("nobody: there is no record");
    return "this node is %s; the role record %s names %s"
        .formatted(facts.self(), facts.context().names().record(), found);
  }

  private static Optional<RoleRecord> ownRecord(AdmissionFacts facts) {
    return facts.record().filter(record -> record.isOwnedBy(facts.self()));
  }

  private static boolean hasWriteLease(AdmissionFacts facts) {
    return WriteLeaseFile.of(facts.context()).admitsStart(new BootClock().nanos());
  }

  private static LastReplicas lastReplicas(AdmissionFacts facts) {
    return new LastReplicas(facts.context(), facts.node().port());
  }
}
