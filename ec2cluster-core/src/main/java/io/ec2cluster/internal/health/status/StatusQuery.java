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
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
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
import io.ec2cluster.spi.Query.Answer;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The query {@code status}. It collects what the role record, the names, the back end and every
 * known member say, and where they contradict each other. It makes two requests to the zone, at
 * most three to the back end, and one to each member.
 */
public final class StatusQuery {

  private final OperationContext context;
  private final String engine;
  private final EngineNode node;
  private final String self;

  public StatusQuery(OperationContext context, String engine, EngineNode node) {
    this.context = context;
    this.engine = engine;
    this.node = node;
    this.self = context.cloud().metadata().instanceId();
  }

  public Answer answer() {
    return answer(RoleSteps.roleStore(context).view());
  }

  Answer answer(RoleView view) {
    StatusSnapshot status = snapshot(view, context.progress()::note);
    String text =
        StatusText.of(
            status.report(), status.record().flatMap(RoleRecord::lastChange), context.time().now());
    return new Answer(status.report(), text, status.exitCode());
  }

  /**
   * Asks all of them once.
   *
   * @param notes receives what could not be found out and changes nothing about the answer
   */
  public StatusSnapshot snapshot(Consumer<String> notes) {
    return snapshot(RoleSteps.roleStore(context).view(), notes);
  }

  private StatusSnapshot snapshot(RoleView view, Consumer<String> notes) {
    try (Prefetch prefetch = new Prefetch()) {
      return snapshot(view, notes, prefetch);
    }
  }

  private StatusSnapshot snapshot(RoleView view, Consumer<String> notes, Prefetch prefetch) {
    Supplier<BackupHealth> repository =
        prefetch.start(
            () ->
                BackupRepository.find(context)
                    .map(found -> BackupHealth.of(found, view.record(), false))
                    .orElse(BackupHealth.NONE));
    Probe probe = probe();
    List<RecordSet> pool = Membership.pool(context);
    List<Follower> followers = followers(probe);
    Map<MemberStatus, Standing> received =
        new MemberStatusCollector(context, node, view, pool, probe, followers, notes).ask();
    List<MemberStatus> asked = List.copyOf(received.keySet());
    Supplier<List<HealthFinding>> ofServers =
        prefetch.start(() -> new ServerFindings(context, node).of(asked, view.record()));
    Supplier<List<HealthFinding>> ofMembers =
        prefetch.start(() -> new DiskAndNodeFindings(context, engine, node, repository).of(asked));
    SettingsFindings settings = new SettingsFindings(context, asked);
    List<MemberStatus> members = settings.membersWithVersions();
    Supplier<List<HealthFinding>> ofSettings = prefetch.start(() -> settings.onMember(node));
    LocalData data = data();
    Predicate<String> following = following(view, members, followers);
    BackupHealth backups = repository.get();
    LeaseReport lease = RoleStoreAndDnsStatus.lease(context, view);
    StatusVerdict health =
        new StatusVerdict(
            Streams.concat(
                    StatusVerdict.noPrimary(view).stream(),
                    new RoleAndReplicaFindings(
                            context, view, received, self, probe, data.madeFor(), following)
                        .all().stream(),
                    ofServers.get().stream(),
                    ofMembers.get().stream(),
                    obstacle(probe, view).map(HealthCheck.SERVER_DOWN::saying).stream(),
                    backups.findings().stream(),
                    ofSettings.get().stream(),
                    RoleStoreAndDnsStatus.problem(lease, context.time().now())
                        .map(HealthCheck.DNS_OUTDATED::saying)
                        .stream(),
                    FailoverReadiness.problem(context, view.record()).stream())
                .toList());
    int code = health.exitCode();
    StatusReport report =
        new StatusReport(
            context.cluster(),
            self,
            lease,
            pool.stream().map(StatusQuery::pooled).toList(),
            here(probe, data.description()),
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
            .collect(ImmutableSet.toImmutableSet()));
  }

  /**
   * A replica's lag is the difference of two readings, and what the primary writes between them
   * counts as lag: a whole WAL segment, if it switches to the next one, as it does for a backup.
   * The readings of a process's first probe lie far apart, so a replica that has found a lag, or
   * could not measure it, measures again.
   */
  private Probe probe() {
    Probe first = node.probe();
    boolean replica =
        first.running() == Probe.Running.YES && first.role().equals(Optional.of(Role.REPLICA));
    return replica && !first.lagBytes().equals(OptionalLong.of(0)) ? node.probe() : first;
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

  private Node here(Probe probe, String data) {
    return new Node(
        Ascii.toLowerCase(probe.running().name()),
        probe.role().map(Role::label),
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

  /** Only a running primary knows its followers. */
  private List<Follower> followers(Probe probe) {
    try {
      return probe.running() == Probe.Running.YES && !probe.role().equals(Optional.of(Role.REPLICA))
          ? node.followers()
          : List.of();
    } catch (EnvironmentException refused) {
      // The probe reports that the engine cannot be asked.
      return List.of();
    }
  }

  private static Optional<Long> boxed(OptionalLong value) {
    return value.isPresent() ? Optional.of(value.getAsLong()) : Optional.empty();
  }
}
