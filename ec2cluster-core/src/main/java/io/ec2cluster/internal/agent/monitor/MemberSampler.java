package io.ec2cluster.internal.agent.monitor;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.primary.candidates.TakeoverEligibility;
import io.ec2cluster.internal.primary.candidates.TakeoverEligibility.Roster;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds out, on the primary, which members could take over. This asks every member and the zone, so
 * it has a thread of its own and runs now and then only.
 */
public final class MemberSampler {
  /** The pauses while a replica is connected that was not found fit yet: at first, and later. */
  private static final Duration NEW = Duration.ofMillis(500);

  private static final Duration UNFIT = Duration.ofSeconds(5);

  /**
   * Replicas that are fit and keep up are asked in one of so many rounds, because a login costs
   * more than all the rest. Before it takes over, a replica checks itself.
   */
  private static final int SETTLED_ROUNDS = 10;

  private final ManagedEngine engine;

  /** For the roster, which needs only the server's port. */
  private final Supplier<EngineNode> remembered;

  private final Samples samples;
  private final SampleMaxAges maxAges;
  private final Duration pace;
  private final Time time;
  private Set<String> connected = Set.of();
  private long connectedSince;
  private volatile boolean doubtful;
  private Optional<Long> sampledAt = Optional.empty();
  private Optional<Roster> asked = Optional.empty();
  private long askedAt;
  private volatile Map<String, Member> fit = Map.of();
  private volatile Map<String, String> unfit = Map.of();
  private volatile Optional<Map<String, Member>> alive = Optional.empty();
  private volatile Optional<Map<String, Member>> inherited = Optional.empty();

  public MemberSampler(ManagedEngine engine, Samples samples, SampleMaxAges maxAges, Time time) {
    ClusterSettings settings = engine.context().settings();
    this.engine = engine;
    this.remembered = Suppliers.memoizeWithExpiration(engine::node, 5, TimeUnit.MINUTES);
    this.samples = samples;
    this.maxAges = maxAges;
    this.pace = settings.agent().recordEvery(settings.cloud());
    this.time = time;
  }

  /** The members that could take over, by their ids, as last seen. */
  public Map<String, Member> fit() {
    return fit;
  }

  /** Why the other members of the pool could not take over, by their ids, as last seen. */
  public Map<String, String> unfit() {
    return unfit;
  }

  /** The members that answered, fit or not; empty until they have been asked. */
  public Optional<Map<String, Member>> alive() {
    return samples.reading().isPresent() ? alive : inherited;
  }

  /** Sets the last agent's members, which count as alive until the role record can be read. */
  public void inherit(Map<String, Member> members) {
    inherited = Optional.of(members);
  }

  /** While in doubt, the members are asked often. Any thread may call this. */
  public void setDoubtful(boolean now) {
    doubtful = now;
    if (now) {
      samples.memberSampler().raise();
    }
  }

  /** Waits until the next round may be due. */
  public void awaitNextRound() throws InterruptedException {
    long now = time.nanos();
    Duration left =
        samples.isPublished()
            ? sampledAt.map(last -> interval(now).minusNanos(now - last)).orElse(NEW)
            : pace;
    samples.memberSampler().await(Comparators.max(NEW, left));
  }

  /** Asks the members if that is due. */
  public void round() {
    Optional<RoleRecord> record = samples.record();
    if (record.isEmpty() || !samples.isPublished(record.get())) {
      unfit = Map.of();
      fit = Map.of();
      alive = Optional.empty();
      sampledAt = Optional.empty();
      asked = Optional.empty();
      return;
    }
    if (!samples.isPrimaryWithin(maxAges.probe(), time.nanos())) {
      // The engine may have died, and one of those who were fit takes over.
      return;
    }
    long now = time.nanos();
    Duration pause = interval(now);
    if (sampledAt.isPresent() && now - sampledAt.get() < pause.toNanos()) {
      return;
    }
    sampledAt = Optional.of(now);
    OperationContext context = engine.context();
    Roster roster = Roster.read(context, remembered.get());
    if (isSettled(roster, now)) {
      return;
    }
    EngineNode node = engine.engine().node(context);
    List<TakeoverEligibility.Row> rows =
        TakeoverEligibility.of(context, node, record.get(), roster).rows();
    // When a primary dies, its replicas become unfit for readers, and leave the pool. Those that
    // were fit until then are needed now.
    if (node.probe().running() == Probe.Running.YES) {
      asked = Optional.of(roster);
      askedAt = now;
      alive = Optional.of(members(rows, TakeoverEligibility.Row::alive));
      Set<String> before = fit.keySet();
      fit = members(rows, row -> row.whyNot().isEmpty());
      unfit =
          rows.stream()
              .filter(row -> row.whyNot().isPresent())
              .collect(
                  ImmutableMap.toImmutableMap(
                      TakeoverEligibility.Row::node, row -> row.whyNot().orElseThrow()));
      if (!before.containsAll(fit.keySet())) {
        samples.leaseWanted().raise();
      }
    }
  }

  /** Whether every member was fit when it was last asked, and nothing has changed since. */
  private boolean isSettled(Roster roster, long now) {
    return !doubtful
        && asked.equals(Optional.of(roster))
        && askedAt - connectedSince >= 0
        && now - askedAt < pace.multipliedBy(SETTLED_ROUNDS).toNanos()
        && connected.containsAll(fit.keySet())
        && fit.values().containsAll(roster.pool().others());
  }

  private static Map<String, Member> members(
      List<TakeoverEligibility.Row> rows, Predicate<TakeoverEligibility.Row> chosen) {
    return rows.stream()
        .filter(chosen)
        .collect(
            ImmutableMap.toImmutableMap(
                TakeoverEligibility.Row::node, TakeoverEligibility.Row::member));
  }

  /**
   * The time between two samples. It is short while a connected replica is not yet known to be fit,
   * because a replica joins the pool soon after it has connected.
   */
  private Duration interval(long now) {
    Set<String> caughtUp = samples.term().flatMap(PrimaryTerm::caughtUp).orElse(Set.of());
    if (!caughtUp.equals(connected)) {
      connected = caughtUp;
      connectedSince = now;
    }
    if (fit.keySet().containsAll(connected) && !doubtful) {
      return pace;
    }
    return Comparators.min(pace, now - connectedSince < UNFIT.toNanos() ? NEW : UNFIT);
  }
}
