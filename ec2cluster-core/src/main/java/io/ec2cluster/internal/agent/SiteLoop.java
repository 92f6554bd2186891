package io.ec2cluster.internal.agent;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The agent's work for standby clusters and their sources. It is no action of the rules, because it
 * reads a repository, and no takeover may wait for one that hangs.
 */
final class SiteLoop {
  private static final Duration MARK_INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMELINE_INTERVAL = Duration.ofSeconds(20);

  private final ManagedEngine engine;
  private final Samples samples;
  private final AgentLog log;
  private final Time time;

  /** What {@link #servedEpoch} said when the last round of {@link #keepTimeline} began. */
  private Optional<Long> served = Optional.empty();

  SiteLoop(ManagedEngine engine, Samples samples, AgentLog log, Time time) {
    this.engine = engine;
    this.samples = samples;
    this.log = log;
    this.time = time;
  }

  void awaitMark() throws InterruptedException {
    time.sleep(MARK_INTERVAL);
  }

  /** Stops a primary that a standby has replaced. No command's lock delays that. */
  void stopIfReplaced() {
    ServerState state = samples.lastState();
    if (state.isDown() || state == ServerState.REPLICA) {
      return;
    }
    site(engine.context())
        .whyMustStop()
        .ifPresent(why -> {
          log.warn(why + ". The agent stops the server");
          Change<NoSettings> stop =
              change(
                  "stop the replaced primary",
                  context -> Plan.builder().steps(engine.engine().node(context).stop()).build());
          report("mark", engine.runBecause(why, stop.onOtherNodes()));
        });
  }

  /** Ends early when this node has become the primary, because standby clusters wait for that. */
  void awaitTimeline() throws InterruptedException {
    TimeLimit limit = TimeLimit.of(time, TIMELINE_INTERVAL, "");
    do {
      time.sleep(Duration.ofSeconds(1));
    } while (!limit.isOver() && servedEpoch().equals(served));
  }

  /** A source's primary notes its timeline, and a standby returns to that timeline. */
  void keepTimeline() {
    served = servedEpoch();
    Site site = site(engine.context());
    if (site.rewindStandby().isPresent()) {
      Change<NoSettings> rewind =
          change(
              "rewind the standby", context -> site(context).rewindStandby().orElse(Plan.empty()));
      Report report = engine.runBecause("the standby has left its source's timeline", rewind);
      report.notes().forEach(log::info);
      report("timeline", report);
    } else if (served.isPresent() && !site.isStandby()) {
      Change<NoSettings> announce =
          change(
              "note the timeline",
              context -> Plan.builder().steps(site(context).announceTimeline()).build());
      report("timeline", engine.run(announce.onOtherNodes()));
    }
  }

  /** The epoch in which this node runs as the published primary. */
  private Optional<Long> servedEpoch() {
    return samples
        .record()
        .filter(record -> samples.isPublished(record) && samples.lastState() == ServerState.PRIMARY)
        .map(RoleRecord::epoch);
  }

  private Site site(OperationContext context) {
    return Site.of(engine.engine().node(context)).orElseThrow();
  }

  private static Change<NoSettings> change(String id, Function<OperationContext, Plan> planner) {
    return new Change<>(id, id, NoSettings.class, (context, none) -> planner.apply(context));
  }

  private void report(String topic, Report report) {
    String subject = engine.id() + " " + topic;
    if (report.outcome() == Outcome.DONE) {
      log.clearWarning(subject);
    } else if (report.outcome() != Outcome.INTERRUPTED) {
      log.warn(subject, report.operation() + ": " + report.message());
    }
  }
}
