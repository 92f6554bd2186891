package io.ec2cluster.internal.agent.monitor;

import com.google.common.collect.Comparators;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.primary.steps.LastReplicas;
import io.ec2cluster.internal.primary.transfer.RoleOffer;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the role record when that is due or wanted, and for each call. For use by one thread. */
public final class RecordSampler {
  private static final String RECORD = "role record";
  private static final Duration TICK = Duration.ofMillis(500);

  /**
   * The shortest pause between readings while record and server disagree. It is not shorter because
   * all nodes share the request limit of Route 53.
   */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

  /** An offer follows its invitation within this time. */
  private static final Duration OFFER = Duration.ofMinutes(2);

  private final ManagedEngine engine;
  private final Samples samples;
  private final ReadRequests requests;
  private final Time time;
  private final AgentLog log;
  private final Duration tick;
  private final RecordPollInterval interval;
  private Optional<Long> last = Optional.empty();

  /** The last invitation or offer to this node. */
  private Optional<RoleRecord> asked = Optional.empty();

  private Deadline offerExpected = Deadline.NONE;
  private ServerState state = ServerState.UNKNOWN;
  private volatile List<Member> replicas = List.of();

  public RecordSampler(ManagedEngine engine, Samples samples, Time time, AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.requests = new ReadRequests(time.nanos());
    this.time = time;
    this.log = log;
    ClusterSettings settings = engine.context().settings();
    Duration every = settings.agent().every();
    this.tick = Comparators.min(every, TICK);
    this.interval =
        new RecordPollInterval(
            settings.agent().recordEvery(settings.cloud()),
            settings.cloud() == ClusterSettings.CloudKind.LOCAL ? every : MIN_INTERVAL);
  }

  /** Waits until a reading may be due, or somebody calls. */
  public void awaitNextRound() throws InterruptedException {
    boolean calm = !samples.isReadingWanted() && !requests.isWaiting() && !isUnsettled();
    Duration left = last.map(at -> interval.calm().minusNanos(time.nanos() - at)).orElse(tick);
    samples
        .recordSampler()
        .await(calm ? Comparators.max(tick, Comparators.min(left, MIN_INTERVAL)) : tick);
  }

  /** Reads the record if that is due. A failed reading has no consequences. */
  public void round() {
    if (samples.lastState() != state) {
      state = samples.lastState();
      interval.onRoleChanged();
    }
    long now = time.nanos();
    Optional<String> call = requests.admit(now);
    if (call.equals(Optional.of(""))) {
      samples.probeWanted().raise();
    }
    boolean early =
        last.isPresent() && !interval.isDue(Duration.ofNanos(now - last.get()), isUnsettled());
    boolean rested = last.isEmpty() || now - last.get() >= tick.toNanos();
    boolean wanted = rested && samples.isReadingWanted();
    if (early && !wanted && call.isEmpty()) {
      return;
    }
    samples.clearReadingWanted();
    last = Optional.of(now);
    try {
      samples
          .readRecord(engine.context())
          .record()
          .ifPresent(record -> watchHandover(record, call));
      log.clearWarning(RECORD);
      noteReplicas();
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      log.warn(RECORD, "cannot be read, so nothing changes: " + failed.getMessage());
    } finally {
      interval.read(isUnsettled());
    }
  }

  /**
   * Has the record read now. Any thread may call this.
   *
   * @param call see {@link ReadRequests#add}
   * @return the invitation or offer that was found for this call, if one was
   */
  public Optional<RoleRecord> wake(String call) {
    Optional<RoleRecord> found = requests.add(call);
    samples.recordSampler().raise();
    return found;
  }

  /** On the primary, the pool as its last check noted it. Any thread may ask. */
  public List<Member> replicas() {
    return replicas;
  }

  private void watchHandover(RoleRecord record, Optional<String> call) {
    boolean awaits = RoleOffer.awaitsAgent(record, samples.self());
    if (awaits && !asked.map(RoleRecord::nonce).equals(Optional.of(record.nonce()))) {
      asked = Optional.of(record);
      offerExpected = Deadline.at(time.nanos()).plus(OFFER);
    }
    if (asked.isEmpty()) {
      return;
    }
    // The agent may have taken the role before the call came.
    if (call.isPresent() && (awaits || RolePhase.isBeingTaken(record, samples.self()))) {
      requests.settle(call.get(), asked.get());
    }
    if (record.invitation().isPresent()
        && offerExpected.isAhead(time.nanos())
        && !requests.hasFound(record)) {
      // A primary that has not called for its invitation will not call for its offer.
      samples.wantReading();
    }
  }

  private void noteReplicas() {
    try {
      replicas =
          samples
              .record()
              .filter(samples::isPublished)
              .map(own -> new LastReplicas(engine.context(), own.owner().port()).pool())
              .orElse(List.of());
    } catch (EnvironmentException unreadable) {
      // The server's sampler reports the state directory.
      replicas = List.of();
    }
  }

  /** Whether the record is likely to change soon, or to be acted on. */
  private boolean isUnsettled() {
    return (state == ServerState.PRIMARY) != samples.isPublished()
        || samples
            .server()
            .filter(server -> server.unfit() || server.fenced() || server.notes().demoted())
            .isPresent();
  }
}
