package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.redis.internal.connection.Credentials;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerConnection.Address;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.format.ServerVersion;
import io.ec2cluster.redis.internal.server.PasswordRotation;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;

/** Asks the primary before this node becomes its replica. */
public final class PrimaryLink {
  private final Server server;
  private final PrimaryLocation primary;

  public PrimaryLink(Server server, PrimaryLocation primary) {
    this.server = server;
    this.primary = primary;
  }

  /**
   * What the primary reports about itself. Waits while the primary loads its data or does not
   * answer yet.
   *
   * @throws RefusedException if it is a replica itself
   * @throws EnvironmentException if it does not let this node in
   */
  public ServerInfo require(StepContext step) throws InterruptedException {
    new PasswordRotation(server).awaitPrimary(step);
    LastReply asked = new LastReply();
    try {
      server.awaitStart(
          step,
          "the primary at " + primary.address() + ":" + primary.port() + " to answer",
          () -> asked.shouldRetry(server, primary));
    } catch (DeadlineException late) {
      throw new DeadlineException(
          late.getMessage()
              + " (redis.start-timeout"
              + (server.usesTls()
                  ? "; asked over TLS, which a server without it leaves unanswered: redis.tls"
                  : "")
              + "); "
              + asked.lastFailure,
          late);
    }
    ServerInfo info = asked.info.orElseThrow();
    ServerVersion.of(info).require();
    if (info.role() == Role.REPLICA) {
      throw new RefusedException(
          "the server at "
              + primary.address()
              + ":"
              + primary.port()
              + ", which should be the primary, is a replica of "
              + info.get("master_host")
              + ":"
              + info.get("master_port")
              + " itself: expected a primary. Run 'ec2cluster status'");
    }
    requireReplicationUser();
    return info;
  }

  /** With a wrong password the link would just never come up, so the user is tested here. */
  private void requireReplicationUser() {
    Address admin = server.address(primary.address(), primary.port());
    Address replication =
        new Address(
            admin.host(),
            admin.port(),
            server.access().replicationUser().orElse("default"),
            server.access().replicationPassword(),
            admin.tls());
    try (ServerConnection connection =
        ServerConnection.open(replication, server.settings().connectTimeout())) {
      connection.ask("REPLCONF", "capa", "eof");
    } catch (ServerException refused) {
      throw new EnvironmentException(
          ("the primary does not let the replication user '%s' in: %s (redis.replication-user "
                  + "needs: %s)")
              .formatted(replication.user(), refused.text(), Credentials.REPLICATION_RIGHTS),
          refused);
    }
  }

  /** The last answer or failure. */
  private static final class LastReply {
    private Optional<ServerInfo> info = Optional.empty();
    private String lastFailure = "it loads its data";

    boolean shouldRetry(Server server, PrimaryLocation primary) {
      try (ServerConnection connection = server.open(primary.address(), primary.port())) {
        info = Optional.of(connection.info()).filter(now -> !now.isLoading());
      } catch (ServerException failure) {
        if (failure.kind() == ServerException.Kind.DENIED
            && new PasswordRotation(server).regainLogin(primary.address())) {
          return false;
        }
        if (failure.isLasting()) {
          throw new EnvironmentException(failure.text(), failure);
        }
        lastFailure = failure.text();
      }
      return info.isPresent();
    }
  }
}
