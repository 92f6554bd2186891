package io.ec2cluster.simulation.agent;

import io.ec2cluster.role.FailoverPauseOptions;
import io.ec2cluster.role.LeaseMoveOptions.Store;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.PoolLeaveOptions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;

/** What a {@link Fault} does. */
enum Harm {
  /** SIGKILL for the process at whose moment the fault strikes: a command, or the agent. */
  KILL_PROCESS,
  /** Ctrl-C or SIGTERM for that process. */
  INTERRUPT_PROCESS,
  KILL_AGENT,
  FREEZE_AGENT,
  KILL_SERVER,
  LOSE_POWER,
  REBOOT,
  TERMINATE,
  ISOLATE,
  PARTITION,
  TABLE_OUTAGE,
  ZONE_OUTAGE,
  /** Steps and starts take as long as bad luck can make them. Only tests name it. */
  SLOW_DISK,
  FREEZE_MACHINE,
  STOP_INSTANCE,
  /** Ends a freeze, or starts a stopped instance, before its time. */
  WAKE,
  /** A loss of power, after which the data is gone. */
  LOSE_DISK,
  CUT_FROM_TABLE,
  CUT_FROM_FIRST_HOST,
  STALL_STREAM,
  /** The host's next write to the zone times out, and arrives after the fault's length. */
  HOLD_WRITE,
  STALE_ZONE,
  /** A person runs {@code failover pause --for}. */
  PAUSE_FAILOVER,
  /** A person runs {@code pool leave}. */
  LEAVE_POOL,
  /** A person runs {@code lease move --to zone}, and moves the role back after the length. */
  MOVE_ROLE,
  /** A person stops the server in order. */
  STOP_SERVER,
  /** A loss of power, after which the server does not start as the primary. */
  TEAR_FILES;

  /** Whether it ends by itself, after the fault's length. */
  boolean lasts() {
    return !EnumSet.of(
            KILL_PROCESS,
            INTERRUPT_PROCESS,
            KILL_AGENT,
            KILL_SERVER,
            TERMINATE,
            WAKE,
            LEAVE_POOL,
            STOP_SERVER)
        .contains(this);
  }

  void strike(Host host, Optional<HostProcess> process, Duration length) {
    Cluster cluster = host.cluster;
    cluster.log(host, "*** " + this + " (" + length.toSeconds() + " s)");
    boolean hitsCommand =
        (this == KILL_PROCESS || this == INTERRUPT_PROCESS) && !process.equals(host.agent());
    if (!hitsCommand && this != STALL_STREAM && this != PAUSE_FAILOVER) {
      cluster.guarantees.allowTakeover();
    }
    switch (this) {
      case KILL_PROCESS -> process.ifPresent(HostProcess::kill);
      case INTERRUPT_PROCESS -> process.ifPresent(HostProcess::interrupt);
      case KILL_AGENT -> host.agent().ifPresent(HostProcess::kill);
      case FREEZE_AGENT ->
          host.agent().filter(any -> !host.isFrozen()).ifPresent(agent -> agent.freeze(length));
      case KILL_SERVER -> host.killServer();
      case STOP_SERVER -> host.stopServer();
      case LOSE_POWER -> {
        host.losePower();
        cluster.loop.after(length, host::boot);
      }
      case REBOOT -> host.reboot(length);
      case TERMINATE -> {
        host.losePower();
        host.setLife(OwnerLife.DEAD);
      }
      case FREEZE_MACHINE -> host.freeze(length);
      case STOP_INSTANCE -> {
        host.stopInstance();
        cluster.loop.after(length, host::boot);
      }
      case WAKE -> {
        if (host.isFrozen()) {
          host.wake();
        }
        host.boot();
      }
      case TEAR_FILES -> {
        host.losePower();
        host.server.torn = true;
        cluster.loop.after(length, host::boot);
      }
      case LOSE_DISK -> {
        host.losePower();
        host.server.loseData();
        cluster.loop.after(length, host::boot);
      }
      case CUT_FROM_TABLE -> host.tableCut.begin(length);
      case CUT_FROM_FIRST_HOST -> host.firstHostCut.begin(length);
      case STALL_STREAM -> host.stalledStream.begin(length);
      case HOLD_WRITE -> host.heldWrite = Optional.of(length);
      case STALE_ZONE -> host.staleZone.begin(length);
      case PAUSE_FAILOVER -> {
        cluster.guarantees.onPause();
        host.command("failover pause", new FailoverPauseOptions(Optional.of(length)));
      }
      case LEAVE_POOL -> host.command("pool leave", new PoolLeaveOptions(false));
      case MOVE_ROLE -> {
        Operator.move(host, Store.ZONE);
        cluster.loop.after(length, () -> Operator.move(host, Store.TABLE));
      }
      case SLOW_DISK -> host.slowDisk.begin(length);
      case ISOLATE -> host.isolation.begin(length);
      case PARTITION -> host.partition.begin(length);
      case TABLE_OUTAGE -> cluster.stores.tableOutage.begin(length);
      case ZONE_OUTAGE -> cluster.stores.zoneOutage.begin(length);
    }
  }
}
