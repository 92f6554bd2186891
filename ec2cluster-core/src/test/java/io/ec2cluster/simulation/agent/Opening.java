package io.ec2cluster.simulation.agent;

import io.ec2cluster.role.RestartOptions;
import java.time.Duration;
import java.util.Optional;

/** What sets a change of primary going, in a healthy cluster whose primary is the first host. */
enum Opening {
  PRIMARY_CRASHES,
  PRIMARY_LOSES_POWER,
  PRIMARY_IS_TERMINATED,
  PRIMARY_IS_ISOLATED,
  PRIMARY_REBOOTS,
  HANDOVER,
  /** The start takes longer than {@code failover-after}. */
  RESTART,
  /** The same for a replica. */
  REPLICA_RESTART,
  ROLLING_RESTART,
  /** A person promotes a replica before the agents have noticed that the primary is gone. */
  PROMOTE,
  /** The same while the primary's instance is only stopped. */
  PROMOTE_WHILE_STOPPED,
  PRIMARY_FREEZES,
  /** There is no cluster yet, and all machines boot together. */
  FOUNDING,
  /** Only the faults happen. */
  NOTHING,
  /** The same, and they are no reason for the primary to stop. */
  NOTHING_SERIOUS;

  private static final Duration DOWNTIME = Duration.ofSeconds(30);

  /** Returns when its command has ended, if it has one: whether that has succeeded. */
  boolean play(Cluster cluster) {
    Host primary = cluster.hosts.get(0);
    Host replica = cluster.hosts.get(1);
    return switch (this) {
      case PRIMARY_CRASHES -> strike(Harm.KILL_SERVER, primary);
      case PRIMARY_LOSES_POWER -> strike(Harm.LOSE_POWER, primary);
      case PRIMARY_IS_TERMINATED -> strike(Harm.TERMINATE, primary);
      case PRIMARY_IS_ISOLATED -> strike(Harm.ISOLATE, primary);
      case PRIMARY_REBOOTS -> strike(Harm.REBOOT, primary);
      case PRIMARY_FREEZES -> strike(Harm.FREEZE_MACHINE, primary);
      case FOUNDING -> {
        cluster.hosts.forEach(Host::boot);
        yield true;
      }
      case NOTHING -> true;
      case NOTHING_SERIOUS -> {
        cluster.guarantees.expectPrimaryToStay();
        yield true;
      }
      case HANDOVER -> Operator.handOver(primary, replica);
      case RESTART -> restartSlowly(primary);
      case REPLICA_RESTART -> restartSlowly(replica);
      case ROLLING_RESTART ->
          replica.command("restart", new RestartOptions(true, false, false)).succeeds();
      case PROMOTE -> {
        cluster.servers().forEach(Server::replicate);
        yield strike(Harm.TERMINATE, primary) && Operator.promote(replica);
      }
      case PROMOTE_WHILE_STOPPED -> {
        cluster.servers().forEach(Server::replicate);
        yield strike(Harm.STOP_INSTANCE, primary) && Operator.promote(replica);
      }
    };
  }

  private static boolean restartSlowly(Host host) {
    host.slowStart.begin(Duration.ofSeconds(15));
    return host.command("restart", new RestartOptions(false, false, false)).succeeds();
  }

  private static boolean strike(Harm harm, Host host) {
    harm.strike(host, Optional.empty(), DOWNTIME);
    return true;
  }
}
