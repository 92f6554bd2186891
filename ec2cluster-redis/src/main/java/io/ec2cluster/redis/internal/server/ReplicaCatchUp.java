package io.ec2cluster.redis.internal.server;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerConnection.Address;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.connection.SidePort;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.format.ServerInfo.Replica;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Waits until the connected replicas of a primary that holds back writes have everything. A replica
 * acknowledges only once a second, but answers at once when it is asked directly. Replicas that
 * have been silent for some seconds are skipped: every second of waiting is one without a writable
 * primary.
 */
final class ReplicaCatchUp {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private final Server server;
  private final ServerConnection primary;
  private final List<String> given = new ArrayList<>();

  ReplicaCatchUp(Server server, ServerConnection primary) {
    this.server = server;
    this.primary = primary;
  }

  void await(StepContext step) throws ServerException, InterruptedException {
    ServerInfo paused = primary.info();
    Duration timeout = server.settings().drainTimeout();
    if (timeout.isZero()) {
      return;
    }
    try {
      step.await(
          "the replicas to have everything up to " + paused.offset(),
          timeout,
          "redis.drain-timeout",
          () -> behind(paused).isEmpty());
    } catch (DeadlineException late) {
      behind(paused).forEach(replica -> giveUp(replica, "within " + timeout.toSeconds() + " s"));
    }
    if (!given.isEmpty()) {
      step.note("did not get everything: " + String.join(", ", given));
    }
  }

  /** The replicas that still lack data, as the primary sees them now. */
  private List<Replica> behind(ServerInfo paused) {
    List<Replica> behind = new ArrayList<>();
    for (Replica replica : now(paused).replicas()) {
      if (!replica.isOnline() || replica.offset() >= paused.offset()) {
        continue;
      }
      if (replica.isSilent()) {
        giveUp(replica, "silent");
      } else if (!hasReached(replica, paused)) {
        behind.add(replica);
      }
    }
    return behind;
  }

  private ServerInfo now(ServerInfo paused) {
    try {
      return primary.info();
    } catch (ServerException notNow) {
      return paused;
    }
  }

  private void giveUp(Replica replica, String why) {
    String text = replica.host() + ":" + replica.port() + " (" + why + ")";
    if (!given.contains(text)) {
      given.add(text);
    }
  }

  private boolean hasReached(Replica replica, ServerInfo paused) {
    Address address = server.address(replica.host(), replica.port());
    try (ServerConnection connection = SidePort.connect(address, PROBE_TIMEOUT)) {
      ServerInfo now = connection.info();
      return now.replicationId().equals(paused.replicationId()) && now.offset() >= paused.offset();
    } catch (ServerException notReached) {
      return false;
    }
  }
}
