package io.ec2cluster.internal.primary.admission;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.disk.Disks;
import io.ec2cluster.internal.os.disk.Inodes;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.candidates.CandidateRow;
import io.ec2cluster.internal.primary.candidates.CandidateTable;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.failover.Waiver;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The objections to a promotion that need no heartbeat. Each is empty if it does not hold. */
public final class PromotionChecks {
  private static final Duration TABLE_TIMEOUT = Duration.ofSeconds(5);

  private PromotionChecks() {}

  static Optional<String> notRunningAsReplica(AdmissionFacts facts) {
    Probe probe = facts.node().probe();
    if (probe.running() == Probe.Running.NO) {
      return Optional.of(
          "the engine does not run here (%s): start it as a replica first, then promote it"
              .formatted(probe.description()));
    }
    return probe
        .role()
        .filter(Role.PRIMARY::equals)
        .map(any ->
            "the engine runs here as a primary (%s) although another node is the primary: stop it, and run 'ec2cluster rejoin'"
                .formatted(probe.description()));
  }

  static Optional<String> noRoom(AdmissionFacts facts) {
    OperationContext context = facts.context();
    return Disks.of(
            facts.node(), context.stateDirectory(), path -> Inodes.at(path, context.commands()))
        .whyNotPromotable()
        .map(why ->
            "%s cannot become the primary, because %s: make room there, or choose another replica"
                .formatted(facts.self(), why));
  }

  static Optional<String> missingSoftware(AdmissionFacts facts, boolean fresh) {
    return facts
        .missingSoftware(fresh)
        .map(why -> "%s cannot become the primary, because %s".formatted(facts.self(), why));
  }

  static Optional<String> unfitMember(AdmissionFacts facts) {
    return Optional.of(facts.members().row(facts.self()))
        .filter(own -> own.is(CandidateRow.Rank.UNFIT) || own.is(CandidateRow.Rank.FOREIGN))
        .map(own ->
            "this node must not be promoted: %s; nothing overrides this\n%s"
                .formatted(own.why(), facts.members().text()));
  }

  static Optional<String> notTheBest(AdmissionFacts facts) {
    CandidateTable table = facts.members();
    String advice =
        table
            .mostAdvanced()
            .map(best -> ". Run 'ec2cluster promote' on " + best + ", or --candidate " + best)
            .orElse("");
    return Optional.of(table.row(facts.self()))
        .filter(own -> !own.isEligible())
        .map(own ->
            "this node is not the one to promote: %s%s; --force promotes this one, and what it lacks is lost\n%s"
                .formatted(own.why(), advice, table.text()));
  }

  /** The init system may have restarted the claimant's server as a replica, from older files. */
  static Optional<String> overtakenByRestart(AdmissionFacts facts) {
    if (!facts.node().hasRestarted(Members.of(facts.record().orElseThrow().owner()))) {
      return Optional.empty();
    }
    return TakeoverChecks.belowFinalPosition(facts).or(() -> notTheBest(facts));
  }

  static Optional<String> incompleteData(AdmissionFacts facts) {
    CandidateTable table = facts.members();
    return table
        .missingData(facts.self())
        .map(problem ->
            "this node %s. Bring the old primary back, or restore a backup; --force promotes this node, and every other one then loses what it lacks\n%s"
                .formatted(problem, table.text()));
  }

  /** Wrong credentials must not cost data that only other nodes have. */
  static Optional<String> deniedByMembers(AdmissionFacts facts) {
    CandidateTable table = facts.members();
    return table.denied().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "some running nodes could not be asked how much data they have: %s. Correct this node's credentials, or give --force and lose the data that only they have\n%s"
                .formatted(String.join("; ", table.denied()), table.text()));
  }

  /** The silent members could be the only ones with the last commit. */
  static Optional<String> silentMembers(AdmissionFacts facts) {
    CandidateTable table = facts.members();
    int replicas = new SynchronousCommitPolicy(facts.context(), facts.node()).replicas();
    List<String> unknown =
        Stream.concat(table.silent().stream(), table.undecided().stream()).toList();
    return replicas == 0 || unknown.size() < replicas
        ? Optional.empty()
        : Optional.of(
            "commits wait for %s of the replicas, and as many do not answer: %s. Bring them back, or give --force and lose the data that only they have\n%s"
                .formatted(replicas, String.join(", ", unknown), table.text()));
  }

  /**
   * Commits that are not strict go on alone, but only after a heartbeat or a waiver has said so.
   */
  static Optional<String> confirmedWithoutIt(AdmissionFacts facts) {
    SynchronousCommitPolicy commits = new SynchronousCommitPolicy(facts.context(), facts.node());
    if (!commits.fallsBack() || commits.isKeptByOperations()) {
      return Optional.empty();
    }
    TableHeartbeatStore heartbeats = TableHeartbeatStore.of(facts.context(), TABLE_TIMEOUT);
    Optional<Heartbeat> last = heartbeats.read();
    Optional<String> doubt =
        last.isEmpty()
            ? Optional.of("cannot be read")
            : doubtAbout(last.get(), heartbeats.holdsRole(), facts);
    return doubt.map(
        "the old primary may have confirmed commits that this replica lacks: its last heartbeat %s. Bring it back, or give --accept-data-loss and lose them"
            ::formatted);
  }

  private static Optional<String> doubtAbout(
      Heartbeat last, boolean holdsRole, AdmissionFacts facts) {
    if (!last.names(facts.self()) && !last.hasLastCommitAmong(notAhead(facts))) {
      return Optional.of(
          holdsRole
              ? "does not name " + facts.self()
              : "cannot tell, because the role record is in Route 53");
    }
    if (facts.record().filter(record -> isOfEarlierPrimary(last, record)).isPresent()) {
      return Optional.of("is missing, because its agent has written none");
    }
    return Waiver.isGivenFor(last, facts.context())
        ? Optional.of("is out of date, because it went on without the DynamoDB table")
        : Optional.empty();
  }

  /** The members that have answered, and have nothing that this node lacks. */
  private static Set<String> notAhead(AdmissionFacts facts) {
    CandidateTable table = facts.members();
    return facts.pool().others().stream()
        .map(Member::instanceId)
        .filter(id -> table.position(id).filter(facts::reaches).isPresent())
        .collect(Collectors.toSet());
  }

  private static boolean isOfEarlierPrimary(Heartbeat last, RoleRecord record) {
    return RolePhase.isPublished(record)
        && !RolePhase.isArmed(record)
        && last.holder().filter(holder -> !record.isOwnedBy(holder)).isPresent();
  }

  static Optional<String> belowChosenPosition(AdmissionFacts facts) {
    return facts
        .chosenAt()
        .filter(had -> !facts.reaches(had))
        .map(had ->
            "this node was chosen at %s, and no longer shows that it has that much: %s"
                .formatted(had.text(), facts.standing().description()));
  }

  /** Tells the user which members have, or may have, more data than the admitted node. */
  public static void warn(AdmissionFacts facts, StepContext step) {
    CandidateTable table = facts.members();
    CandidateRow own = table.row(facts.self());
    if (!own.isEligible()) {
      Optional<String> loss =
          table
              .mostAdvanced()
              .map(
                  ": what only %s has is lost, and it comes back with 'ec2cluster rejoin --reclone'"
                      ::formatted);
      step.note("promoted by force though " + own.why() + loss.orElse(""));
    }
    if (!table.undecided().isEmpty()) {
      step.note("reported no position, and may have more: " + String.join(", ", table.undecided()));
    }
    if (!table.silent().isEmpty()) {
      step.note("did not answer, and may have more: " + String.join(", ", table.silent()));
    }
  }

  static CandidateTable compareMembers(AdmissionFacts facts) {
    return CandidateTable.of(
        facts.node(),
        ids -> instances(facts, ids),
        Optional.of(facts.self()),
        facts.pool(),
        facts.record().flatMap(RoleRecord::dataIdentity));
  }

  /** {@code --force} overrides the instances' tags, so it works even if they cannot be read. */
  private static Map<String, InstanceState> instances(AdmissionFacts facts, Set<String> ids) {
    OperationContext context = facts.context();
    try {
      return context.cloud().instances(context.cluster(), ids);
    } catch (EnvironmentException notAsked) {
      if (!facts.isGiven(PrimaryAdmission.Option.FORCE)) {
        throw notAsked;
      }
      context
          .progress()
          .note(
              "forced: whether an instance is marked ec2cluster:no-promote is not known: "
                  + notAsked.getMessage());
      return Map.of();
    }
  }
}
