package io.ec2cluster.internal.health.status;

import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.primary.steps.MemberProbe;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.ReplicaPool;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.StatusReport.MemberStatus;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All members of the cluster, whoever names them: the role record, the replica pool, the back end,
 * or the primary. The pool alone is not enough, because a replica that is lost is taken out of it.
 */
final class MemberStatusCollector {
  private final OperationContext context;
  private final EngineNode node;
  private final String self;
  private final Optional<RoleRecord> record;
  private final List<RecordSet> pool;
  private final Set<String> pooled;
  private final Probe probe;
  private final boolean hangs;
  private final List<Follower> followers;
  private final Consumer<String> notes;
  private final Map<String, Optional<Member>> known = new LinkedHashMap<>();
  private final Set<String> described = new HashSet<>();
  private final Set<String> undescribed = new HashSet<>();
  private final Map<String, InstanceState> instances = new HashMap<>();

  /**
   * What the members' servers have answered.
   *
   * @param members every known member. The owner comes first, then the pool's members, this node,
   *     the former primary, and the others
   * @param others those that were asked over the network
   */
  record Answers(Map<MemberStatus, Standing> members, Standing own, Map<Member, Standing> others) {}

  MemberStatusCollector(ClusterFacts facts) {
    this.context = facts.context();
    this.node = facts.node();
    this.self = facts.self();
    this.record = facts.record();
    this.pool = facts.pool();
    this.pooled =
        pool.stream()
            .map(set -> set.weighted().orElseThrow().setIdentifier())
            .collect(ImmutableSet.toImmutableSet());
    this.probe = facts.probe();
    this.hangs = facts.hangs();
    this.followers = facts.followers();
    this.notes = context.progress()::note;
  }

  Answers ask() {
    collect();
    // A primary is asked first and a replica last, or what is written while a silent member is
    // waited for would count as lag.
    Supplier<Standing> own =
        Suppliers.memoize(() -> hangs ? Standing.silent(probe.description()) : node.standing());
    if (probe.role().equals(Optional.of(Role.PRIMARY))) {
      var _ = own.get();
    }
    Map<Member, Standing> responses = standings();
    Set<String> absent = absent(responses);
    absent.forEach(id -> known.putIfAbsent(id, Optional.empty()));
    fetchStates(absent);
    known.keySet().removeIf(this::isOnlyASlot);
    Map<String, Standing> standings = new LinkedHashMap<>();
    known.forEach((id, member) ->
        standings.put(
            id,
            id.equals(self)
                ? own.get()
                : decided(
                    id,
                    absent,
                    member
                        .map(responses::get)
                        .orElseGet(() ->
                            Standing.untold("only the primary knows it, without its address")))));
    Map<MemberStatus, Standing> members = new LinkedHashMap<>();
    standings.forEach((id, standing) -> members.put(status(id, standings), standing));
    return new Answers(members, own.get(), responses);
  }

  /** A slot may be that of another program, or of an instance that is gone. */
  private boolean isOnlyASlot(String id) {
    return !id.equals(self)
        && !pooled.contains(id)
        && known.getOrDefault(id, Optional.empty()).isEmpty()
        && follower(id).filter(Follower::connected).isEmpty()
        && (instances.containsKey(id) ? isOfThePast(id) : !undescribed.contains(id));
  }

  private void collect() {
    record.ifPresent(
        found -> known.put(found.owner().instanceId(), Optional.of(Members.of(found.owner()))));
    for (RecordSet set : pool) {
      known.putIfAbsent(
          set.weighted().orElseThrow().setIdentifier(), PoolMembers.member(set, node.port()));
    }
    known.putIfAbsent(self, Optional.empty());
    Optional<Owner> former = record.flatMap(RoleRecord::former);
    former.ifPresent(
        owner -> known.putIfAbsent(owner.instanceId(), Optional.of(Members.of(owner))));
    enrolled().forEach(member -> known.putIfAbsent(member.instanceId(), Optional.of(member)));
    followers.forEach(follower -> known.putIfAbsent(follower.instanceId(), Optional.empty()));
    fetchStates(known.keySet());
    // A former primary that no longer exists is left out. It is of no interest, and connecting to
    // it would take until the timeout.
    former.map(Owner::instanceId).filter(this::isOfThePast).ifPresent(known::remove);
  }

  /** The members that the back end knows, also a former primary that the record does not name. */
  private List<Member> enrolled() {
    try {
      return context.cloud().members(context.cluster()).entrySet().stream()
          .map(member -> new Member(member.getKey(), member.getValue(), node.port()))
          .toList();
    } catch (EnvironmentException notAsked) {
      notes.accept(
          "members that are not in the replica pool may be missing here: " + notAsked.getMessage());
      return List.of();
    }
  }

  /**
   * Fetches the states of instances. Without permission to describe them, their states are left
   * out, because the rest is still useful.
   */
  private void fetchStates(Set<String> ids) {
    Set<String> unseen =
        ids.stream()
            .filter(id -> !id.equals(self) && described.add(id))
            .collect(ImmutableSet.toImmutableSet());
    if (unseen.isEmpty()) {
      return;
    }
    try {
      instances.putAll(context.cloud().instances(context.cluster(), unseen));
    } catch (EnvironmentException notAsked) {
      undescribed.addAll(unseen);
      notes.accept("the states of the instances are not known: " + notAsked.getMessage());
    }
  }

  /**
   * Whether an instance is gone for good and nothing names it any more that should be corrected.
   */
  private boolean isOfThePast(String id) {
    return !pooled.contains(id)
        && (record.isEmpty() || !record.get().isOwnedBy(id))
        // In the local back end, a node whose engine has ended counts as dead, but can come back.
        && context.settings().cloud() != CloudKind.LOCAL
        && instances.containsKey(id)
        && instances.get(id).life() == OwnerLife.DEAD;
  }

  /**
   * Asks all members at the same time. Only the ports of the owner and of this node are known for
   * certain.
   */
  private Map<Member, Standing> standings() {
    List<Member> certain =
        Stream.concat(
                record.stream().map(found -> Members.of(found.owner())),
                Stream.concat(
                        context.cloud().metadata().address().stream(),
                        ReplicaPool.of(pool, self).stream().flatMap(set -> set.target().stream()))
                    .map(host -> new Member(self, host, node.port())))
            .toList();
    return new MemberProbe(node, certain)
        .all(
            known.values().stream()
                .flatMap(Optional::stream)
                .filter(member -> !member.instanceId().equals(self))
                .toList());
  }

  /** The replicas that the primary keeps something for and that are not connected. */
  private Set<String> absent(Map<Member, Standing> standings) {
    return record
        .map(found -> Members.of(found.owner()))
        .filter(owner ->
            owner.instanceId().equals(self)
                ? probe.role().equals(Optional.of(Role.PRIMARY))
                : standings.containsKey(owner) && standings.get(owner).isPrimary())
        .map(node::absentFollowersOf)
        .orElse(Set.of());
  }

  /** What the others know about a member whose engine cannot be asked. */
  private Standing decided(String id, Set<String> absent, Standing standing) {
    if (standing.answer() != Standing.Answer.UNTOLD || isOfThePast(id)) {
      return standing;
    }
    InstanceState instance = instances.get(id);
    if (instance != null && instance.life() != OwnerLife.NOT_PROVEN) {
      return Standing.silent("its instance is " + instance.word());
    }
    return instance != null && absent.contains(id)
        ? Standing.silent("it is not connected to the primary, which still expects it")
        : standing;
  }

  private MemberStatus status(String id, Map<String, Standing> standings) {
    Standing standing = Optional.ofNullable(standings.get(id)).orElseThrow();
    return new MemberStatus(
        id,
        known.getOrDefault(id, Optional.empty()).map(Member::host),
        (id.equals(self) ? probe.role() : standing.role()).map(Role::label),
        id.equals(self)
            ? Optional.of("running")
            : Optional.ofNullable(instances.get(id)).map(InstanceState::word),
        answers(id, standing),
        standing.position().map(Position::text),
        lag(id, standings),
        follower(id).flatMap(Follower::slot),
        pooled.contains(id),
        record.isPresent() && record.get().isOwnedBy(id),
        standing.description(),
        Optional.empty());
  }

  /**
   * If this node's engine is stopped, its state comes from its files, and it counts as not
   * answering.
   */
  private String answers(String id, Standing standing) {
    return id.equals(self) && probe.running() != Probe.Running.YES
        ? "no"
        : Ascii.toLowerCase(standing.answer().name());
  }

  /**
   * How much of the primary's data a member has not applied, as the primary or this replica reports
   * it, or else by their positions. Without a primary it is the distance to the most advanced
   * member.
   */
  private Optional<Long> lag(String id, Map<String, Standing> standings) {
    OptionalLong reported =
        id.equals(self)
            ? probe.lagBytes()
            : follower(id).map(Follower::lagBytes).orElse(OptionalLong.empty());
    if (reported.isPresent()) {
      return Optional.of(reported.getAsLong());
    }
    Optional<Position> primary =
        record
            .map(found -> standings.get(found.owner().instanceId()))
            .filter(Standing::isPrimary)
            .flatMap(Standing::position);
    Optional<Position> own =
        Optional.ofNullable(standings.get(id))
            .flatMap(standing -> primary.isPresent() ? standing.applied() : standing.position());
    Stream<Position> ends =
        primary.isPresent()
            ? primary.stream()
            : standings.values().stream().flatMap(other -> other.position().stream());
    // The members are not asked at the same instant, so a replica can seem ahead of its primary.
    Optional<Position> best = Stream.concat(ends, own.stream()).max(Position::compareTo);
    OptionalLong behind =
        own.isPresent() ? own.get().bytesBehind(best.orElseThrow()) : OptionalLong.empty();
    return behind.isPresent() ? Optional.of(behind.getAsLong()) : Optional.empty();
  }

  private Optional<Follower> follower(String id) {
    return followers.stream().filter(follower -> follower.instanceId().equals(id)).findFirst();
  }
}
