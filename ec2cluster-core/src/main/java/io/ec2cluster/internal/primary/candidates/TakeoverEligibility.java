package io.ec2cluster.internal.primary.candidates;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.ec2cluster.config.ClusterSettings.AcceptedLoss;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.primary.candidates.CandidateRow.Rank;
import io.ec2cluster.internal.primary.steps.MemberProbe;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.SlotCopies;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Who could take over from a primary that dies now, and why the other members of the replica pool
 * could not.
 *
 * @param rows every member of the pool but the primary
 * @param first who would go first: the one with most data; empty if nobody could
 */
public record TakeoverEligibility(List<Row> rows, Optional<String> first) {
  private static final Set<Rank> NEVER =
      Set.of(Rank.UNREACHABLE, Rank.FOREIGN, Rank.PRIMARY, Rank.UNFIT, Rank.NO_PROMOTE);

  /** Copies the rows. */
  public TakeoverEligibility {
    rows = List.copyOf(rows);
  }

  /**
   * A member.
   *
   * @param whyNot what keeps it from taking over; empty if nothing does
   * @param lag how many bytes it is behind the primary, if known
   * @param alive whether its engine answered, if only with a refusal
   */
  public record Row(Member member, Optional<String> whyNot, OptionalLong lag, boolean alive) {
    /** Its instance id. */
    public String node() {
      return member.instanceId();
    }
  }

  /** The pool, and what the back end knows of its members. Reading it asks no engine. */
  public record Roster(PoolMembers pool, Map<String, InstanceState> instances) {

    public static Roster read(OperationContext context, EngineNode node) {
      return of(context, PoolMembers.read(context, node));
    }

    public static Roster of(OperationContext context, PoolMembers pool) {
      Set<String> ids =
          pool.pool().stream().map(Member::instanceId).collect(ImmutableSet.toImmutableSet());
      return new Roster(pool, context.cloud().instances(context.cluster(), ids));
    }
  }

  /** Asks every member, and the zone for who they are. */
  public static TakeoverEligibility of(
      OperationContext context, EngineNode node, RoleRecord record) {
    return of(context, node, record, Roster.read(context, node));
  }

  /** Asks every member of a roster. */
  public static TakeoverEligibility of(
      OperationContext context, EngineNode node, RoleRecord record, Roster roster) {
    PoolMembers pool = roster.pool();
    // First, or what is written while a silent member is waited for would count as lag.
    Optional<Position> primary = position(pool, node, record.owner());
    CandidateTable table =
        CandidateTable.of(
            node,
            ids -> roster.instances(),
            Optional.of(pool.self()).filter(self -> pool.find(self).isPresent()),
            pool,
            record.dataIdentity());
    return of(context, node, record, pool, table, primary);
  }

  /** The same from what the members and the primary have answered, by their instance ids. */
  public static TakeoverEligibility of(
      OperationContext context,
      EngineNode node,
      RoleRecord record,
      Roster roster,
      Map<String, Standing> standings) {
    CandidateTable table =
        new CandidateTable(
            Maps.filterKeys(standings, id -> roster.pool().find(id).isPresent()),
            roster.instances(),
            record.dataIdentity());
    Optional<Position> primary =
        Optional.ofNullable(standings.get(record.owner().instanceId())).flatMap(Standing::position);
    return of(context, node, record, roster.pool(), table, primary);
  }

  private static TakeoverEligibility of(
      OperationContext context,
      EngineNode node,
      RoleRecord record,
      PoolMembers pool,
      CandidateTable table,
      Optional<Position> primary) {
    DataSize bound = context.settings().failoverLag();
    List<Row> byData =
        pool.pool().stream()
            .filter(member -> !record.isOwnedBy(member.instanceId()))
            .sorted(Comparator.comparing(Member::instanceId))
            .map(member -> row(member, table, primary, bound))
            .toList();
    List<Row> rows =
        node.maintenance()
            .map(engine -> bySlots(byData, lackedSlots(context, engine, record, byData)))
            .orElse(byData);
    List<String> fit = rows.stream().filter(row -> row.whyNot().isEmpty()).map(Row::node).toList();
    return new TakeoverEligibility(
        rows, table.mostAdvanced().filter(fit::contains).or(() -> fit.stream().findFirst()));
  }

  /** If the loss of slots is accepted, a replica stays out only while another has all of them. */
  private static Map<Member, Set<String>> lackedSlots(
      OperationContext context, Maintenance engine, RoleRecord record, List<Row> rows) {
    List<Member> able =
        rows.stream().filter(row -> row.whyNot().isEmpty()).map(Row::member).toList();
    SlotCopies copies = new SlotCopies(engine);
    return context.settings().acceptLoss().contains(AcceptedLoss.SLOTS)
        ? copies.lackedAmong(able)
        : copies.lacking(engine.failoverSlotsOf(Members.of(record.owner())), able);
  }

  private static List<Row> bySlots(List<Row> rows, Map<Member, Set<String>> lacked) {
    return rows.stream()
        .map(row ->
            lacked.containsKey(row.member())
                ? new Row(
                    row.member(),
                    Optional.of(
                        "lacks these replication slots: "
                            + String.join(", ", new TreeSet<>(lacked.get(row.member())))
                            + ". It gets them when their readers read on"),
                    row.lag(),
                    row.alive())
                : row)
        .toList();
  }

  /** How far the primary is; what it does not report limits nobody. */
  private static Optional<Position> position(PoolMembers pool, EngineNode node, Owner primary) {
    return primary.instanceId().equals(pool.self())
        ? node.standing().position()
        : new MemberProbe(node, pool.places()).of(Members.of(primary)).position();
  }

  private static Row row(
      Member member, CandidateTable table, Optional<Position> primary, DataSize bound) {
    OptionalLong lag =
        table
            .position(member.instanceId())
            .flatMap(own -> primary.map(own::bytesBehind))
            .orElse(OptionalLong.empty());
    return new Row(
        member,
        whyNot(table, member.instanceId(), primary, bound),
        lag,
        table.isAlive(member.instanceId()));
  }

  private static Optional<String> whyNot(
      CandidateTable table, String id, Optional<Position> primary, DataSize bound) {
    CandidateRow row = table.row(id);
    if (NEVER.contains(row.verdict())) {
      return Optional.of(row.why());
    }
    if (primary.isEmpty() || table.position(id).isEmpty()) {
      return Optional.empty();
    }
    OptionalLong lag = table.position(id).get().behind(primary.get());
    if (lag.isEmpty()) {
      return Optional.of(table.missingData(id).orElse("follows another timeline than the primary"));
    }
    // Of counted changes only the primary's agent knows the size, and it names the candidates.
    return !primary.get().inBytes() || lag.getAsLong() <= bound.bytes()
        ? Optional.empty()
        : Optional.of(
            "%s behind the primary, more than failover-lag (%s)"
                .formatted(Sizes.text(lag.getAsLong()), bound));
  }
}
