package io.ec2cluster.internal.agent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.failover.MachineClock;
import io.ec2cluster.internal.failover.PrimaryEngine;
import io.ec2cluster.internal.role.RoleOperations;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Standing.Answer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * This node's engine for automatic failover. One thread looks at the engine, and another asks what
 * was seen, because it must never wait for the engine.
 */
final class PrimaryWatch implements PrimaryEngine {
  /** The init system may restart an engine that has crashed, which loses less than a takeover. */
  private static final Duration RESTART = Duration.ofMillis(2500);

  /**
   * How long the engine may keep what it has read elsewhere, such as who the members are: it is
   * looked at each second, and Route 53 bears few requests.
   */
  private static final Duration REMEMBERED = Duration.ofSeconds(30);

  /** How long a killed engine may take to end. */
  private static final Duration END = Duration.ofSeconds(10);

  private static final String REPLICAS = "replicas";
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final AgentPart part;
  private final RoleEngine engine;
  private final TakeoverPromotion promotion;
  private final BooleanSupplier shuttingDown;
  private final MachineClock clock;

  private final Duration silence;
  private final News news;
  private final Supplier<EngineNode> nodes;

  private volatile Term term = new Term();

  /** Whether the machine is being shut down, so that a candidate shall take over. */
  private volatile boolean leaving;

  /** What was seen since this node got the role. A probe that ends later changes no other term. */
  private static final class Term {
    /** Where the others reach the engine. */
    volatile Optional<Member> self = Optional.empty();

    /** Empty until the engine has told. */
    volatile Optional<ConnectedReplicas> replicas = Optional.empty();

    /** Whether the engine has no way to tell. */
    volatile boolean untold;

    /** Whether the last answer named no replica. */
    boolean alone;

    /** Since when the engine has not answered although it runs. */
    volatile Optional<Long> silent = Optional.empty();

    /** Since when the engine has been gone without having been stopped in order. */
    volatile Optional<Long> crashed = Optional.empty();
  }

  /**
   * Creates a watch.
   *
   * @param shuttingDown whether the machine is being shut down
   * @param silence how long the engine may leave a question unanswered
   */
  PrimaryWatch(
      AgentPart part,
      RoleEngine engine,
      TakeoverPromotion promotion,
      BooleanSupplier shuttingDown,
      MachineClock clock,
      Duration silence,
      News news) {
    this.part = part;
    this.engine = engine;
    this.promotion = promotion;
    this.shuttingDown = shuttingDown;
    this.clock = clock;

    this.silence = silence;
    this.news = news;
    this.nodes =
        Suppliers.memoizeWithExpiration(
            () -> engine.node(part.run("agent").context()), REMEMBERED.toNanos(), NANOSECONDS);
  }

  /** Looks at the engine while this node is the primary. */
  void look() {
    Term seen = term;
    EngineNode node = nodes.get();
    long begun = clock.nanos();
    seen.silent = seen.silent.or(() -> Optional.of(begun));
    boolean silent = false;
    try {
      silent = probe(node, seen, begun);
    } catch (EnvironmentException notAsked) {
      // The fault may be the agent's, so the engine is asked as other nodes ask it.
      silent = seen.self.filter(self -> node.standingOf(self).answer() == Answer.NO).isPresent();
      throw notAsked;
    } finally {
      if (!silent) {
        seen.silent = Optional.empty();
      }
    }
  }

  /** Returns whether the engine runs and does not answer. */
  private boolean probe(EngineNode node, Term seen, long begun) {
    // The probe of a replica asks its primary for the lag, and a dead machine is silent.
    if (promotion.isPending() && node.standing().role().equals(Optional.of(Role.REPLICA))) {
      return false;
    }
    Probe probe = node.probe();
    if (probe.running() == Running.UNKNOWN) {
      seen.crashed = Optional.empty();
      // One that refuses starts or stops, and is not frozen.
      return node.standing().answer() == Answer.NO;
    }
    seen.silent = Optional.empty();
    if (probe.running() == Running.YES) {
      seen.crashed = Optional.empty();
      follow(node, seen);
    } else {
      judgeEnd(node, seen, begun);
    }
    return false;
  }

  private void follow(EngineNode node, Term seen) {
    Standing own = node.standing();
    seen.untold = own.answer() == Answer.UNTOLD;
    if (own.answer() != Answer.YES) {
      return;
    }
    long most = part.run("agent").context().settings().failoverLag().bytes();
    ConnectedReplicas now;
    try {
      now =
          own.isPrimary()
              ? ConnectedReplicas.of(own.position(), node.followers(), most)
              : ConnectedReplicas.NONE;
      news.isWell(REPLICAS);
    } catch (EnvironmentException notAsked) {
      seen.replicas = seen.replicas.map(known -> known.behind(own.position(), most));
      news.say(REPLICAS, "not known, so nothing changes for them: " + notAsked.getMessage());
      return;
    }
    // An engine that is dying has no followers either: the next look shows which it is.
    if (!now.near().isEmpty() || (seen.alone && !leaving)) {
      seen.replicas = Optional.of(now);
    }
    seen.alone = now.near().isEmpty();
  }

  private void judgeEnd(EngineNode node, Term seen, long begun) {
    if (hasCrashed(node)) {
      seen.crashed = seen.crashed.or(() -> Optional.of(begun));
      return;
    }
    seen.crashed = Optional.empty();
    if (!leaving && !shuttingDown.getAsBoolean()) {
      // Somebody has stopped it, and nobody shall take over because of that.
      seen.untold = false;
      seen.replicas = Optional.of(ConnectedReplicas.NONE);
    }
  }

  /**
   * An engine that is gone, and whose data cannot be read, is not known to be stopped on purpose.
   */
  private static boolean hasCrashed(EngineNode node) {
    try {
      return node.hasCrashed();
    } catch (EnvironmentException | RefusedException unreadable) {
      return true;
    }
  }

  /** The replicas that are connected and near; empty if the engine has no way to tell. */
  Optional<Set<String>> near() {
    return term.untold
        ? Optional.empty()
        : Optional.of(replicas().orElse(ConnectedReplicas.NONE).near());
  }

  /** The replicas; empty until the engine has told. */
  Optional<ConnectedReplicas> replicas() {
    return term.replicas;
  }

  @Override
  public boolean isIll() {
    long now = clock.nanos();
    boolean down = isOlder(term.crashed, RESTART, now) || isOlder(term.silent, silence, now);
    return promotion.hasFailed() || (down && !leaving && !promotion.isLastResort());
  }

  private static boolean isOlder(Optional<Long> since, Duration age, long now) {
    return since.filter(moment -> now - moment >= age.toNanos()).isPresent();
  }

  @Override
  public void run(RoleRecord record) {
    term.self = Optional.of(PoolMembers.of(record.owner()));
    promotion.order(record);
  }

  /** Whether this node has taken the role, and its engine does not have it yet. */
  boolean isToBePromoted() {
    return promotion.isPending();
  }

  /** Stops the engine in order, because the machine is shut down. */
  boolean leave() {
    leaving = true;
    Report report = part.run("stop").change(RoleOperations.stop(engine), new NoSettings(), false);
    if (report.outcome() != Outcome.DONE) {
      news.say("stop", "not done: " + report.message());
    }
    return report.outcome() == Outcome.DONE;
  }

  /** This node has given the role up, or lost it. */
  void rests() {
    term = new Term();
    promotion.cancel();
  }

  @Override
  public CompletableFuture<Boolean> stopped() {
    boolean untouched = promotion.hasFailed() && !promotion.isRequested();
    promotion.cancel();
    if (untouched) {
      return CompletableFuture.completedFuture(true);
    }
    EngineNode node = engine.node(part.run("agent").context());
    long begun = clock.nanos();
    boolean stopped = false;
    try {
      while (!stopped && clock.nanos() - begun < END.toNanos()) {
        Thread.sleep(PAUSE.toMillis());
        stopped = node.probe().running() == Running.NO;
      }
      return CompletableFuture.completedFuture(stopped);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("interrupted while the engine ended", interrupted);
    }
  }
}
