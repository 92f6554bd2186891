package io.ec2cluster.internal.health.status;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.StatusReport.MemberStatus;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds problems for {@code status} and describes each one with the next command to run. */
final class RoleAndReplicaFindings {
  private final String follow;
  private final boolean automatic;
  private final boolean hasPool;
  private final long allowedLag;
  private final Set<String> hosts;
  private final RoleView view;
  private final Map<MemberStatus, Standing> members;
  private final String self;
  private final Probe probe;
  private final Optional<Role> madeFor;
  private final Predicate<String> following;

  /**
   * Creates the findings of one status.
   *
   * @param members every known member, with its answer
   * @param madeFor the role that this node's data was prepared for
   * @param following whether a replica follows the published primary, as far as known
   */
  RoleAndReplicaFindings(
      OperationContext context,
      RoleView view,
      Map<MemberStatus, Standing> members,
      String self,
      Probe probe,
      Optional<Role> madeFor,
      Predicate<String> following) {
    this.hasPool = context.names().replica().isPresent();
    this.allowedLag = context.settings().failoverLag().bytes();
    this.follow = hasPool ? "pool check" : "rejoin";
    this.automatic = context.settings().failover() == FailoverPolicy.AUTOMATIC;
    this.hosts = new LocalCandidate(context).hosts();
    this.view = view;
    this.members = ImmutableMap.copyOf(members);
    this.self = self;
    this.probe = probe;
    this.madeFor = madeFor;
    this.following = following;
  }

  List<HealthFinding> all() {
    return Stream.of(contradictions(), problems(), warnings()).flatMap(List::stream).toList();
  }

  private List<HealthFinding> warnings() {
    List<HealthFinding> found = new ArrayList<>();
    for (MemberStatus member : members.keySet()) {
      if (runsAsReplica(member) && !member.owner() && follows(member)) {
        member
            .lagBytes()
            .filter(lag -> lag > allowedLag)
            .map(lag -> member.instance() + " is " + Sizes.text(lag) + " behind")
            .map(HealthCheck.REPLICA_LAGGING::found)
            .ifPresent(found::add);
        if (hasPool && !member.inPool()) {
          found.add(
              HealthCheck.REPLICA_UNUSED.saying(
                  member.instance()
                      + " gets no readers: if that lasts, run 'ec2cluster pool join' there"));
        }
      }
    }
    if (hasPool && !automatic && members.size() == 1 && published().isPresent()) {
      found.add(
          HealthCheck.REPLICA_UNUSED.saying(
              "the primary has no replica: run 'ec2cluster init' on another node"));
    }
    return found;
  }

  /** Contradictions between the sources. */
  private List<HealthFinding> contradictions() {
    List<HealthFinding> found = new ArrayList<>();
    for (MemberStatus member : members.keySet()) {
      boolean entitled =
          view.record().isPresent() && view.record().get().entitles(member.instance());
      if (runsAsPrimary(member) && !entitled && view.record().isPresent()) {
        found.add(HealthCheck.UNEXPECTED_PRIMARY.saying(unentitled(member, view.record().get())));
      }
    }
    published()
        .flatMap(this::name)
        .map(HealthCheck.PRIMARY_NAME_WRONG::saying)
        .ifPresent(found::add);
    return found;
  }

  private static String unentitled(MemberStatus member, RoleRecord record) {
    String id = member.instance();
    String state = record.state().label() + ", epoch " + record.epoch();
    return member.owner()
        ? "%s runs as a primary, although it has resigned (%s): if that lasts, run 'ec2cluster init' there, which makes it the primary again"
            .formatted(id, state)
        : "%s runs as a primary, but the role record names %s (%s): stop the server on %s, then run 'ec2cluster rejoin' there"
            .formatted(id, record.owner().instanceId(), state, id);
  }

  /**
   * Another member has reported its role over the network. For this node, the role that its data
   * was prepared for does not count unless the engine is running.
   */
  private boolean runsAsPrimary(MemberStatus member) {
    boolean primary = member.role().equals(Optional.of(Role.PRIMARY.label()));
    return member.instance().equals(self)
        ? probe.running() != Probe.Running.NO
            && (primary || probe.role().equals(Optional.of(Role.PRIMARY)))
        : primary;
  }

  /**
   * The contradiction if the name points at another member than the record; empty if there is none.
   */
  private Optional<String> name(RoleRecord record) {
    List<String> targets =
        view.primary().stream().map(RecordSet::target).flatMap(Optional::stream).toList();
    String owner = record.owner().instanceId();
    if (targets.isEmpty()) {
      return Optional.of(
          "the primary name has no DNS record, although %s is the primary: run 'ec2cluster init' there"
              .formatted(owner));
    }
    if (isAtOwner(record.owner(), targets)) {
      return Optional.empty();
    }
    return members.keySet().stream()
        .filter(member -> !member.owner())
        .filter(member -> member.address().isPresent() && targets.contains(member.address().get()))
        .findFirst()
        .map(member ->
            "the primary name points at %s, but the primary is %s: run 'ec2cluster init' on %s"
                .formatted(member.instance(), owner, owner));
  }

  /**
   * Whether the name points at the owner. If several servers share the owner's machine, as in a
   * trial on one machine, any of its addresses counts.
   */
  private boolean isAtOwner(Owner owner, List<String> targets) {
    return targets.contains(owner.address())
        || (hosts.contains(owner.address()) && targets.stream().anyMatch(hosts::contains));
  }

  /** Problems that are not contradictions. */
  private List<HealthFinding> problems() {
    List<HealthFinding> found = new ArrayList<>();
    Optional<String> kept =
        view.record()
            .flatMap(record -> new DataVersions(record).wayBack())
            .map(DataVersions.WayBack::instanceId);
    kept.map(id ->
            HealthCheck.REPLICA_KEPT.found(id + " stays stopped as the way back of an upgrade"))
        .ifPresent(found::add);
    if (probe.running() != Probe.Running.YES
        && !isHandingOver()
        && !kept.equals(Optional.of(self))) {
      found.add(
          HealthCheck.SERVER_DOWN.saying(
              "the server on this node does not answer (%s): %srun 'ec2cluster %s' on this node"
                  .formatted(
                      probe.description(),
                      probe.running() == Probe.Running.NO ? "" : "if that lasts, read its log and ",
                      isFormerPrimary() ? "rejoin" : "init")));
    }
    for (MemberStatus member : members.keySet()) {
      if (!member.instance().equals(self) && !kept.equals(Optional.of(member.instance()))) {
        silence(member).map(HealthCheck.SERVER_DOWN::saying).ifPresent(found::add);
      }
      refusal(member).map(HealthCheck.LOGIN_REFUSED::saying).ifPresent(found::add);
      if (isDemotedOwner(member)) {
        found.add(
            HealthCheck.WRITES_REFUSED.saying(
                "%s should be the primary, but runs as a replica, so no node accepts writes: if that lasts, undo the change that made it a replica (Redis: run REPLICAOF NO ONE there)"
                    .formatted(member.instance())));
      } else if (!follows(member)) {
        found.add(
            HealthCheck.REPLICA_DETACHED
                .saying(
                    "%s runs as a replica and does not follow the published primary %s: run 'ec2cluster %s' there"
                        .formatted(
                            member.instance(),
                            view.record().orElseThrow().owner().instanceId(),
                            follow))
                .about(member.instance()));
      }
      HealthCheck hindered =
          runsAsReplica(member) ? HealthCheck.REPLICA_UNFIT : HealthCheck.WRITES_REFUSED;
      hindrance(member)
          .map(why -> hindered.saying(why).about(member.instance()))
          .ifPresent(found::add);
    }
    return found;
  }

  /** Its server is then stopped on purpose, and {@code init} would cancel the handover. */
  private boolean isHandingOver() {
    return view.record()
        .filter(record -> record.isOwnedBy(self) && RolePhase.OFFERED.matches(record))
        .isPresent();
  }

  /** As after Redis's REPLICAOF, typed on the primary. */
  private boolean isDemotedOwner(MemberStatus member) {
    return member.owner() && runsAsReplica(member) && published().isPresent();
  }

  private boolean isFormerPrimary() {
    return madeFor.equals(Optional.of(Role.PRIMARY))
        && published().filter(record -> !record.isOwnedBy(self)).isPresent();
  }

  private Optional<RoleRecord> published() {
    return view.record().filter(RolePhase::isPublished);
  }

  private boolean follows(MemberStatus member) {
    return !runsAsReplica(member) || following.test(member.instance());
  }

  static boolean runsAsReplica(MemberStatus member) {
    return StatusQuery.runsAs(member, Role.REPLICA);
  }

  private Optional<String> hindrance(MemberStatus member) {
    if (!member.answers().equals("yes")) {
      return Optional.empty();
    }
    return Optional.ofNullable(members.get(member))
        .flatMap(Standing::problem)
        .flatMap(why ->
            member.role().map(role -> member.instance() + " runs as a " + role + ", and " + why));
  }

  private static Optional<String> refusal(MemberStatus member) {
    return member.answers().equals("denied")
        ? Optional.of(
            "%s runs, and refuses this node (%s): if that lasts, see that both have the same password, and that it has room for another connection"
                .formatted(member.instance(), member.description()))
        : Optional.empty();
  }

  private Optional<String> silence(MemberStatus member) {
    boolean silent = member.answers().equals("no");
    if (member.owner() && silent) {
      // An owner that has resigned has stopped its server. The verdict says what to do.
      return view.record()
          .filter(record -> record.entitles(member.instance()))
          .map(record ->
              "the primary %s does not answer (%s): if it is gone%s, run 'ec2cluster promote' on the most advanced replica"
                  .formatted(
                      member.instance(),
                      member.description(),
                      automatic ? " and no replica takes over" : ""));
    }
    if (member.inPool() && silent) {
      return Optional.of(
          member.instance()
              + " is in the replica pool and does not answer ("
              + member.description()
              + "): run 'ec2cluster init' there to start it. If its instance is terminated, 'ec2cluster pool check' on any node takes it out of the replica pool");
    }
    boolean former = view.record().isPresent() && view.record().get().isFormer(member.instance());
    return silent
        ? Optional.of(
            "%s, %s, does not answer (%s): start its machine. If its agent does not bring the server back, run 'ec2cluster %s' there. To give the node up%s, terminate its instance or run 'ec2cluster leave' there"
                .formatted(
                    member.instance(),
                    former ? "the former primary" : "which has not left the cluster",
                    member.description(),
                    former ? "rejoin" : "init",
                    former ? ", with any writes that only it has" : ""))
        : Optional.empty();
  }
}
