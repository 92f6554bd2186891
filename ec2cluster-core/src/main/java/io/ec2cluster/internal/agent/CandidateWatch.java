package io.ec2cluster.internal.agent;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.Time;
import io.ec2cluster.internal.role.candidates.Successors;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds out, on the primary, which members could take over. This asks every member and the zone, so
 * it has a thread of its own and runs now and then only.
 */
final class CandidateWatch {
  /** The pause while a replica is connected that was not found fit yet. */
  private static final Duration NEW = Duration.ofSeconds(5);

  private final AgentPart part;
  private final RoleEngine engine;
  private final EngineState state;
  private final Bounds bounds;
  private final Duration pace;
  private final Supplier<Set<String>> connected;
  private final Time time;
  private Optional<Long> looked = Optional.empty();
  private volatile Map<String, Member> fit = Map.of();
  private volatile Optional<Map<String, Member>> alive = Optional.empty();

  /**
   * Creates a watch.
   *
   * @param pace how often the members are asked
   * @param connected the replicas that follow this node now, as far as that is known; a new one is
   *     asked soon
   */
  CandidateWatch(
      AgentPart part,
      RoleEngine engine,
      EngineState state,
      Bounds bounds,
      Duration pace,
      Supplier<Set<String>> connected,
      Time time) {
    this.part = part;
    this.engine = engine;
    this.state = state;
    this.bounds = bounds;
    this.pace = pace;
    this.connected = connected;
    this.time = time;
  }

  /** The members that could take over, by their ids, as last seen. */
  Map<String, Member> fit() {
    return fit;
  }

  /** The members that answered, fit or not; empty until they have been asked. */
  Optional<Map<String, Member>> alive() {
    return alive;
  }

  /** Asks the members if that is due. */
  void look() {
    Optional<RoleRecord> record = state.read().flatMap(EngineState.Read::record);
    if (record.filter(state::isPublished).isEmpty()) {
      fit = Map.of();
      alive = Optional.empty();
      looked = Optional.empty();
      return;
    }
    if (!state.isPrimaryWithin(bounds.look(), time.nanos())) {
      // The engine may have died, and one of those who were fit takes over.
      return;
    }
    long now = time.nanos();
    Duration pause = fit.keySet().containsAll(connected.get()) ? pace : least(pace, NEW);
    if (looked.filter(before -> now - before < pause.toNanos()).isPresent()) {
      return;
    }
    looked = Optional.of(now);
    OperationContext context = part.run("agent").context();
    EngineNode node = engine.node(context);
    List<Successors.Row> rows = Successors.of(context, node, record.get()).rows();
    // When a primary dies, its replicas become unfit for readers, and leave the pool. Those that
    // were fit until then are needed now.
    if (node.probe().running() == Probe.Running.YES) {
      alive = Optional.of(members(rows, Successors.Row::alive));
      fit = members(rows, row -> row.whyNot().isEmpty());
    }
  }

  private static Map<String, Member> members(
      List<Successors.Row> rows, Predicate<Successors.Row> chosen) {
    return rows.stream()
        .filter(chosen)
        .collect(ImmutableMap.toImmutableMap(Successors.Row::node, Successors.Row::member));
  }

  private static Duration least(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
