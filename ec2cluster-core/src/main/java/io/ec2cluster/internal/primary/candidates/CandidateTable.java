package io.ec2cluster.internal.primary.candidates;

import io.ec2cluster.internal.os.text.TextTable;
import io.ec2cluster.internal.primary.candidates.CandidateRow.Rank;
import io.ec2cluster.internal.primary.failover.TakeoverPriority;
import io.ec2cluster.internal.primary.steps.MemberProbe;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * Compares the nodes that could become the primary. All members are asked for their positions at
 * the same time, and the back end for the marks of all instances in one request.
 */
public final class CandidateTable {
  private final Map<String, Standing> standings;
  private final Map<String, InstanceState> instances;
  private final Optional<String> dataIdentity;
  private final Optional<Position> best;

  CandidateTable(
      Map<String, Standing> standings,
      Map<String, InstanceState> instances,
      Optional<String> dataIdentity) {
    this.standings = standings;
    this.instances = instances;
    this.dataIdentity = dataIdentity;
    this.best =
        standings.values().stream()
            .filter(this::isOurReplica)
            .flatMap(standing -> standing.position().stream())
            .max(Position::compareTo);
  }

  /**
   * Asks all members and creates the table.
   *
   * @param instances supplies what the back end knows of these instances
   * @param self this node's id, if it is a candidate itself
   * @param members the members of the pool
   * @param dataIdentity the identity of the cluster's data, if known
   */
  public static CandidateTable of(
      EngineNode node,
      Function<Set<String>, Map<String, InstanceState>> instances,
      Optional<String> self,
      PoolMembers members,
      Optional<String> dataIdentity) {
    Map<String, Standing> standings = new LinkedHashMap<>();
    self.ifPresent(id -> standings.put(id, node.standing()));
    new MemberProbe(node, members.places())
        .all(members.others())
        .forEach((member, standing) -> standings.put(member.instanceId(), standing));
    return new CandidateTable(
        standings, instances.apply(Set.copyOf(standings.keySet())), dataIdentity);
  }

  /** The rows, with this node first. */
  List<CandidateRow> table() {
    return standings.keySet().stream().map(this::row).toList();
  }

  /** The row of a node. A node that was not asked counts as silent. */
  public CandidateRow row(String id) {
    Standing standing = standing(id);
    Rank rank = rank(id, standing);
    OptionalLong lag = lag(standing);
    return new CandidateRow(
        id,
        standing.position().map(Position::text),
        lag.isPresent() ? Optional.of(lag.getAsLong()) : Optional.empty(),
        standing.delay().map(Duration::toSeconds),
        standing.answer() == Standing.Answer.YES,
        isMarked(id),
        rank,
        why(standing, rank));
  }

  /** Whether a node was asked and was not silent. */
  boolean isAlive(String id) {
    return standings.containsKey(id) && standings.get(id).answer() != Standing.Answer.NO;
  }

  /** The replicas that cannot report yet how much data they have, though others can. */
  public List<String> undecided() {
    return standings.entrySet().stream()
        .filter(node -> best.isPresent() && isOurReplica(node.getValue()))
        .filter(node -> node.getValue().position().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** What keeps a node's server from working as it should; empty if it reported nothing. */
  public Optional<String> problem(String id) {
    return Optional.ofNullable(standings.get(id)).flatMap(Standing::problem);
  }

  /** The problem of a node that has no data, or gaps in it. */
  public Optional<String> missingData(String id) {
    return position(id).map(Position::timeline).orElse(0L) < 0 ? problem(id) : Optional.empty();
  }

  /** The position that a node reported. */
  public Optional<Position> position(String id) {
    return Optional.ofNullable(standings.get(id)).flatMap(Standing::position);
  }

  /** How far a node has applied its data. */
  public Optional<Position> applied(String id) {
    return standing(id).applied();
  }

  /**
   * The candidate that can be promoted without data loss; of several, the one that is ready first.
   */
  public Optional<String> mostAdvanced() {
    return table().stream()
        .filter(CandidateRow::isEligible)
        .map(CandidateRow::node)
        .sorted()
        .min(Comparator.comparingLong(id -> TakeoverPriority.backlogClass(standing(id))));
  }

  /**
   * The replica that has applied most, of those without a problem if there are any. It may be
   * behind, because a primary that hands over waits for it.
   */
  public Optional<String> bestForHandover() {
    return table().stream()
        .filter(row -> row.isEligible() || row.is(Rank.BEHIND))
        .map(CandidateRow::node)
        .filter(id -> position(id).isPresent() && problem(id).isEmpty())
        .sorted()
        .max(Comparator.comparing(id -> applied(id).orElseThrow()))
        .or(this::mostAdvanced);
  }

  private Standing standing(String id) {
    return standings.getOrDefault(id, Standing.silent("not a member of the replica pool"));
  }

  /** The nodes that did not answer. They may have more data than those that did. */
  public List<String> silent() {
    return table().stream()
        .filter(row -> row.is(Rank.UNREACHABLE))
        .map(CandidateRow::node)
        .toList();
  }

  /** Why nodes refused to answer although they are running. They may have more data. */
  public List<String> denied() {
    return standings.values().stream()
        .filter(CandidateTable::isDenied)
        .map(Standing::description)
        .toList();
  }

  private static boolean isDenied(Standing standing) {
    return standing.answer() == Standing.Answer.DENIED;
  }

  private Rank rank(String id, Standing standing) {
    if (standing.answer() == Standing.Answer.NO || isDenied(standing)) {
      return Rank.UNREACHABLE;
    }
    if (isForeign(standing)) {
      return Rank.FOREIGN;
    }
    if (standing.isPrimary()) {
      return Rank.PRIMARY;
    }
    if (standing.unfit().isPresent()) {
      return Rank.UNFIT;
    }
    return isMarked(id) ? Rank.NO_PROMOTE : byPosition(standing);
  }

  private Rank byPosition(Standing standing) {
    if (standing.position().isEmpty()) {
      return Rank.UNKNOWN;
    }
    if (!standing.position().equals(best)) {
      return Rank.BEHIND;
    }
    return standings.values().stream().filter(this::hasBest).count() > 1 ? Rank.EQUAL : Rank.BEST;
  }

  private boolean hasBest(Standing standing) {
    return isOurReplica(standing) && standing.position().equals(best);
  }

  private boolean isOurReplica(Standing standing) {
    return standing.answer() == Standing.Answer.YES
        && !standing.isPrimary()
        && !isForeign(standing);
  }

  private boolean isForeign(Standing standing) {
    return dataIdentity.isPresent()
        && standing.dataIdentity().isPresent()
        && !standing.dataIdentity().equals(dataIdentity);
  }

  private boolean isMarked(String id) {
    return Optional.ofNullable(instances.get(id)).map(InstanceState::noPromote).orElse(false);
  }

  private OptionalLong lag(Standing standing) {
    return standing.position().isPresent() && best.isPresent()
        ? standing.position().get().bytesBehind(best.get())
        : OptionalLong.empty();
  }

  private String why(Standing standing, Rank rank) {
    return switch (rank) {
      case BEHIND -> "another one has more" + best.map(most -> ": " + most.text()).orElse("");
      case NO_PROMOTE -> "marked ec2cluster:no-promote";
      case FOREIGN -> "holds other data, " + standing.dataIdentity().orElse("?");
      case UNFIT -> standing.unfit().orElse("");
      default -> standing.description();
    };
  }

  /** The table as text, for people. */
  public String text() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NODE", "POSITION", "LAG", "DELAY", "VERDICT", "WHY"));
    for (CandidateRow row : table()) {
      rows.add(
          List.of(
              row.node(),
              row.position().orElse("-"),
              row.lagBytes().map(bytes -> bytes + " B").orElse("-"),
              row.lagSeconds().map(seconds -> seconds + " s").orElse("-"),
              row.verdict().label(),
              row.why()));
    }
    return TextTable.of(rows);
  }
}
