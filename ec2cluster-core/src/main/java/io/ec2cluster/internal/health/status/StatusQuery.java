package io.ec2cluster.internal.health.status;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Streams;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.LeaseReport;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.StatusReport;
import io.ec2cluster.role.StatusReport.MemberStatus;
import io.ec2cluster.role.StatusReport.Node;
import io.ec2cluster.role.StatusReport.Pooled;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Makes the health checks: where the role record, the names, the back end and the members
 * contradict each other, and what else they report.
 */
public final class StatusQuery {
  private final ClusterFacts facts;
  private final OperationContext context;
  private final EngineNode node;
  private final String self;

  StatusQuery(ClusterFacts facts) {
    this.facts = facts;
    this.context = facts.context();
    this.node = facts.node();
    this.self = facts.self();
  }

  StatusSnapshot snapshot() {
    try (Prefetch prefetch = new Prefetch()) {
      return snapshot(facts.role(), prefetch);
    }
  }

  private StatusSnapshot snapshot(RoleView view, Prefetch prefetch) {
    Supplier<BackupHealth> repository =
        prefetch.start(() ->
            BackupRepository.find(context)
                .map(found -> BackupHealth.of(found, view.record(), false))
                .orElse(BackupHealth.NONE));
    Probe probe = facts.probe();
    boolean standby = Site.isStandby(node);
    Map<MemberStatus, Standing> received = facts.answers().members();
    List<MemberStatus> asked = List.copyOf(received.keySet());
    Supplier<List<HealthFinding>> ofServers =
        prefetch.start(() -> new ServerFindings(context, node).of(asked, view.record()));
    Supplier<List<HealthFinding>> ofMembers =
        prefetch.start(() -> new DiskAndNodeFindings(facts, repository).of(asked));
    Supplier<Optional<HealthFinding>> ofFailover =
        prefetch.start(() -> standby ? Optional.empty() : FailoverReadiness.problem(facts));
    SettingsFindings settings = new SettingsFindings(context, asked);
    List<MemberStatus> members = settings.membersWithVersions();
    Supplier<List<HealthFinding>> ofSettings = prefetch.start(() -> settings.onMember(node));
    LocalData data = data();
    Predicate<String> following = following(view, members, facts.followers());
    BackupHealth backups = repository.get();
    LeaseReport lease = RoleStoreAndDnsStatus.lease(context, view);
    StatusVerdict health =
        new StatusVerdict(
            Streams.concat(
                    StatusVerdict.noPrimary(view).stream(),
                    new RoleAndReplicaFindings(
                            context, view, received, self, probe, data.madeFor(), following)
                        .all().stream()
                            // A standby cluster has one node.
                            .filter(one -> !(standby && one.is(HealthCheck.REPLICA_UNUSED))),
                    ofServers.get().stream(),
                    ofMembers.get().stream(),
                    obstacle(probe, view).map(HealthCheck.SERVER_DOWN::saying).stream(),
                    backups.findings().stream(),
                    ofSettings.get().stream(),
                    RoleStoreAndDnsStatus.problem(lease, context.time().now())
                        .map(HealthCheck.DNS_OUTDATED::saying)
                        .stream(),
                    ofFailover.get().stream())
                .toList());
    int code = health.exitCode();
    StatusReport report =
        new StatusReport(
            context.cluster(),
            self,
            lease,
            facts.pool().stream().map(StatusQuery::pooled).toList(),
            here(probe, standby, data.description()),
            members,
            health.contradictions(),
            health.problems(),
            StatusVerdict.verdict(code, view.record(), members),
            backups.last(),
            health.notices(),
            backups.verified(),
            health.findings());
    return new StatusSnapshot(
        report,
        code,
        view.record(),
        members.stream()
            .filter(RoleAndReplicaFindings::runsAsReplica)
            .map(MemberStatus::instance)
            .filter(following)
            .collect(ImmutableSet.toImmutableSet()),
        health.findings().stream().anyMatch(one -> one.is(HealthCheck.FAILOVER_UNAVAILABLE))
            && facts.heartbeat().answer().stream()
                .anyMatch(last -> last.isPaused(context.time().now())));
  }

  /** Why the agent has not brought this node's server back. */
  private Optional<String> obstacle(Probe probe, RoleView view) {
    boolean claimed =
        view.record().filter(now -> now.isOwnedBy(self) && RolePhase.isClaimed(now)).isPresent();
    try {
      return claimed || probe.running() != Probe.Running.YES
          ? new StoredRoleState(context)
              .obstacle()
              .map("the agent cannot bring back the server on this node: %s"::formatted)
          : Optional.empty();
    } catch (EnvironmentException unreadable) {
      // Not every user may read the state directory.
      return Optional.empty();
    }
  }

  static boolean isOwnerSilent(List<MemberStatus> members) {
    return members.stream().anyMatch(member -> member.owner() && member.answers().equals("no"));
  }

  private Node here(Probe asked, boolean standby, String data) {
    Probe probe = standby ? Site.of(node).orElseThrow().withLag(asked) : asked;
    return new Node(
        Ascii.toLowerCase(probe.running().name()),
        probe.role().map(role -> standby ? StatusText.STANDBY : role.label()),
        data,
        boxed(probe.lagBytes()),
        probe.description());
  }

  /** The data on this node, as far as known. */
  private record LocalData(String description, Optional<Role> madeFor) {}

  private LocalData data() {
    try {
      NodeData data = node.data();
      return new LocalData(data.description(), data.madeFor());
    } catch (Ec2ClusterException unknown) {
      return new LocalData("not known: " + unknown.getMessage(), Optional.empty());
    }
  }

  /** Reports which replicas follow the published primary. The result is the same on every node. */
  private Predicate<String> following(
      RoleView view, List<MemberStatus> members, List<Follower> followers) {
    Optional<Set<String>> connected =
        members.stream().anyMatch(StatusQuery::isRunningOwner)
            ? view.record()
                .filter(RolePhase::isPublished)
                .flatMap(record -> node.followersOf(Members.of(record.owner())))
            : Optional.empty();
    // An outdated primary has lost its replicas to the published one.
    boolean published =
        view.record().filter(record -> RolePhase.isPublishedAs(record, self)).isPresent();
    Set<String> lost =
        followers.stream()
            .filter(follower -> published && !follower.connected())
            .map(Follower::instanceId)
            .collect(ImmutableSet.toImmutableSet());
    return id -> connected.map(ids -> ids.contains(id)).orElse(!lost.contains(id));
  }

  static boolean isRunningOwner(MemberStatus member) {
    return member.owner() && runsAs(member, Role.PRIMARY);
  }

  /** Whether a member's server answers, and has this role. */
  public static boolean runsAs(MemberStatus member, Role role) {
    return member.answers().equals("yes") && member.role().equals(Optional.of(role.label()));
  }

  static Pooled pooled(RecordSet set) {
    return new Pooled(
        set.weighted().orElseThrow().setIdentifier(),
        set.weighted().orElseThrow().weight(),
        set.target().orElseGet(set::toString));
  }

  private static Optional<Long> boxed(OptionalLong value) {
    return value.isPresent() ? Optional.of(value.getAsLong()) : Optional.empty();
  }
}
