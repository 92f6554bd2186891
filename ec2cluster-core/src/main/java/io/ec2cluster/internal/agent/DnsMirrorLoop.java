package io.ec2cluster.internal.agent;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.WakeUpSignal;
import io.ec2cluster.internal.store.DnsMirrorSchedule;
import io.ec2cluster.internal.store.DnsPermission;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;

/**
 * Keeps the zone current for a cluster in format 2. In both formats it tests now and then that it
 * may.
 */
final class DnsMirrorLoop {
  private static final String SUBJECT = "DNS names";

  private final Time time;
  private final DnsPermission permission;
  private final RoleStorage storage;
  private final AgentLog log;

  private final WakeUpSignal changed = new WakeUpSignal();
  private final DnsMirrorSchedule schedule;
  private long permissionChecked;

  DnsMirrorLoop(OperationContext context, AgentLog log) {
    this.storage = RoleStorage.of(context);
    this.log = log;
    this.time = context.time();
    this.permission = new DnsPermission(context);
    this.permissionChecked = time.nanos();
    this.schedule = storage.schedule(context.cloud().metadata().instanceId(), changed::raise);
  }

  void round() {
    try {
      schedule.runDue();

      if (!schedule.isBehind()) {
        log.clearWarning(SUBJECT);
        checkPermission();
      }
    } catch (EnvironmentException | UsageException failed) {
      log.warn(
          SUBJECT,
          "Route 53 may not show the latest change yet, will be retried: " + failed.getMessage());
    }
  }

  private void checkPermission() {
    if (time.nanos() - permissionChecked >= DnsPermission.CHECK_INTERVAL.toNanos()) {
      permissionChecked = time.nanos();
      permission.check();
    }
  }

  void awaitNextRound() throws InterruptedException {
    changed.await(Comparators.min(schedule.idleFor(), Duration.ofMinutes(1)));
  }

  void end() {
    storage.endSchedule();
  }
}
