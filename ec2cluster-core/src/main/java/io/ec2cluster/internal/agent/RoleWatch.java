package io.ec2cluster.internal.agent;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.ClusterSettings.RejoinPolicy;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.EngineState.Read;
import io.ec2cluster.internal.role.Demotion;
import io.ec2cluster.internal.role.steps.NodeLook;
import io.ec2cluster.internal.role.steps.RoleMemory;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Reads the role record, and demotes a primary that has lost its role. A failed reading has no
 * consequences. Not thread-safe.
 */
final class RoleWatch {
  private static final String RECORD = "role record";
  private static final String DEMOTION = "demotion";
  private static final String REJOIN = "rejoin";
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  private final AgentPart part;
  private final RoleEngine engine;
  private final EngineState state;
  private final Bounds bounds;
  private final Time time;
  private final News news;
  private final Runnable moved;
  private final BooleanSupplier fenced;
  private final RecordPace pace;
  private final LostRole lost;
  private final Retry demotions;
  private final Retry rejoins;
  private OptionalLong epoch = OptionalLong.empty();
  private Optional<Long> last = Optional.empty();
  private volatile boolean soon;
  private Optional<Role> role = Optional.empty();

  /** Whether the last rejoin was refused, because the data does not fit or another one worked. */
  private boolean refused;

  /** The epoch of the published primary on another node, as last read. */
  private Optional<Long> followed = Optional.empty();

  RoleWatch(
      AgentPart part,
      RoleEngine engine,
      EngineState state,
      Bounds bounds,
      RecordPace pace,
      Time time,
      News news,
      Runnable moved,
      BooleanSupplier fenced) {
    this.part = part;
    this.engine = engine;
    this.state = state;
    this.bounds = bounds;
    this.pace = pace;
    this.time = time;
    this.news = news;
    this.moved = moved;
    this.fenced = fenced;
    this.lost = new LostRole(state.self());
    this.demotions = new Retry(time, FIRST_PAUSE, LONGEST_PAUSE);
    this.rejoins = new Retry(time, FIRST_PAUSE, LONGEST_PAUSE);
  }

  /** Makes a reading due now. Any thread may call this. */
  void soon() {
    soon = true;
  }

  /** Reads the record if that is due, and acts on it. */
  void round() {
    if (!state.lastRole().equals(role)) {
      role = state.lastRole();
      pace.changed();
    }
    long now = time.nanos();
    boolean changed = soon;
    soon = false;
    if (!changed
        && last.isPresent()
        && !pace.isDue(Duration.ofNanos(now - last.get()), isUnsettled())) {
      return;
    }
    last = Optional.of(now);
    OperationContext context = part.run("agent").context();
    boolean read = false;
    try {
      RoleView unused = state.readRecord(context, now);
      read = true;
      news.isWell(RECORD);
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      news.say(RECORD, "cannot be read, nothing follows from that: " + failed.getMessage());
    } finally {
      pace.read(isUnsettled());
      if (!read) {
        lost.unread();
      }
    }
    if (read) {
      act(context);
    }
  }

  /** Whether the record is likely to change soon, or to be acted on again. */
  private boolean isUnsettled() {
    return state.differs() || state.isCutOff() || rejoins.isFailing();
  }

  /**
   * Starts a check at once when there is a new primary, so that a replica follows it without
   * waiting for its next scheduled check.
   */
  private void follow(Optional<RoleRecord> record) {
    Optional<Long> now =
        record
            .filter(found -> found.state() == RoleState.PUBLISHED && !state.isPublished(found))
            .map(RoleRecord::epoch);
    if (now.isPresent() && followed.isPresent() && !now.equals(followed)) {
      moved.run();
    }
    followed = now.or(() -> followed);
  }

  private void act(OperationContext context) {
    RoleMemory memory = new RoleMemory(context);
    Optional<RoleRecord> record = state.read().flatMap(Read::record);
    Optional<NodeLook> look = state.lookWithin(bounds.look(), time.nanos());
    record.ifPresent(found -> remember(memory, found, look));
    follow(record);
    boolean primary = look.filter(seen -> seen.runsAs(Role.PRIMARY)).isPresent();
    if (lost.read(primary, record, epoch)) {
      demote(memory, record.orElseThrow());
    } else if (mayComeBack(memory, record, look)) {
      comeBack(memory);
    }
  }

  /**
   * Remembers the epoch that the engine follows. A record with that epoch cannot later prove that
   * the role was lost.
   */
  private void remember(RoleMemory memory, RoleRecord record, Optional<NodeLook> look) {
    try {
      boolean replica = look.filter(seen -> seen.runsAs(Role.REPLICA)).isPresent();
      if (state.isPublished(record) || (replica && !record.isOwnedBy(state.self()))) {
        epoch = OptionalLong.of(Math.max(record.epoch(), epoch.orElse(0)));
        memory.lives(record.epoch());
        // An unfit replica may be one that is being stopped, because it cannot follow.
        if (look.flatMap(NodeLook::unfit).isEmpty()) {
          memory.isBack();
        }
      }
      epoch = epoch.isPresent() ? epoch : memory.epoch();
      news.isWell("memory");
    } catch (EnvironmentException disk) {
      news.say("memory", String.valueOf(disk.getMessage()));
    }
  }

  private void demote(RoleMemory memory, RoleRecord record) {
    if (!demotions.isDue()) {
      return;
    }
    news.say(
        "the role moved on to %s (%s, epoch %d), and %s runs as the primary here: it is stopped"
            .formatted(record.owner(), record.state().label(), record.epoch(), part.id()));
    Report report = part.run(DEMOTION).change(Demotion.of(engine, epoch), new NoSettings(), false);
    if (report.outcome() != Outcome.DONE) {
      demotions.failed();
      news.say(DEMOTION, "not done, tried again: " + report.message());
      return;
    }
    demotions.succeeded();
    lost.unread();
    state.demotions.incrementAndGet();
    boolean automatic = isAutomatic();
    news.say(
        part.id()
            + " is stopped: "
            + (automatic
                ? "'rejoin' follows"
                : "'ec2cluster rejoin' brings this node back as a replica"));
    if (automatic) {
      comeBack(memory);
    }
  }

  private boolean isAutomatic() {
    return part.run(REJOIN).context().settings().rejoin() == RejoinPolicy.AUTOMATIC;
  }

  /**
   * Whether the engine may rejoin automatically: only if the agent itself or automatic failover
   * stopped it and it has not been started since.
   */
  private boolean mayComeBack(
      RoleMemory memory, Optional<RoleRecord> record, Optional<NodeLook> look) {
    boolean published =
        record
            .filter(found -> found.state() == RoleState.PUBLISHED)
            .filter(found -> !found.isOwnedBy(state.self()))
            .isPresent();
    boolean stopped = look.filter(seen -> seen.probe().running() == Running.NO).isPresent();
    return published && stopped && isAutomatic() && (memory.isDemoted() || fenced.getAsBoolean());
  }

  private void comeBack(RoleMemory memory) {
    if (!rejoins.isDue()) {
      return;
    }
    // A rejoin retires the write lease before it starts the engine, and may fail after that.
    if (!memory.isDemoted()) {
      memory.demotes("its write lease is over");
    }
    // Automatic failover needs this node again. What only it has is kept aside.
    boolean reclone =
        refused && part.run(REJOIN).context().settings().failover() == FailoverPolicy.AUTOMATIC;
    Report report =
        Changes.run(part.run(REJOIN), part.operations(), REJOIN, new RejoinOptions(reclone, false));
    refused = report.outcome() == Outcome.REFUSED;
    if (report.outcome() == Outcome.DONE) {
      rejoins.succeeded();
      memory.isBack();
      news.isWell(REJOIN);
      news.say(part.id() + " is a replica again");
    } else {
      rejoins.failed();
      news.say(REJOIN, "not done, tried again: " + report.message());
    }
  }
}
