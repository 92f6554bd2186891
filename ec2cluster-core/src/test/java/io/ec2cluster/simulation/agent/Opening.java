package io.ec2cluster.simulation.agent;

import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.PromoteOptions;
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
  PROMOTE;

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
      case HANDOVER ->
          primary
              .command(
                  "handover",
                  new HandoverOptions(Optional.of(replica.id), Duration.ofMinutes(1), false, false))
              .succeeds();
      case RESTART -> restartSlowly(primary);
      case REPLICA_RESTART -> restartSlowly(replica);
      case ROLLING_RESTART ->
          replica.command("restart", new RestartOptions(true, false, false)).succeeds();
      case PROMOTE -> {
        cluster.servers().forEach(Server::replicate);
        yield strike(Harm.TERMINATE, primary)
            && replica
                .command(
                    "promote",
                    new PromoteOptions(
                        Optional.empty(), Optional.empty(), false, true, Optional.empty()))
                .succeeds();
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
