package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.StepContext;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** A replica's connection to its primary. */
public final class PrimaryConnectRetry {
  private static final String CONNECTION_CLASS = "08";
  private static final String CANNOT_CONNECT_NOW = "57P03";
  private static final String TOO_MANY_CONNECTIONS = "53300";

  /** A dead machine is silent, and only between two attempts is a new primary noticed. */
  private static final Duration TCP_TIMEOUT = Duration.ofSeconds(2);

  private final Server server;

  public PrimaryConnectRetry(Server server) {
    this.server = server;
  }

  /**
   * Connects to a primary. Retries while the primary does not answer or is still starting.
   *
   * @throws EnvironmentException if it does not answer in time, or refuses
   */
  public ReplicationConnection open(PrimaryLocation primary, StepContext step)
      throws InterruptedException {
    if (server.login().rotates() && server.login().isNew()) {
      new PasswordRotations(server.context()).awaitAnnouncement(this::newestPassword, step);
    }
    ReplicationConnection.Address address = server.address(primary.address(), primary.port());
    Attempts attempts = new Attempts(address);
    try {
      // Unlike a loop of our own, this ends when the primary is replaced.
      server.awaitAnswer(step, "the primary at " + address + " to answer", attempts::isAnswered);
    } catch (DeadlineException late) {
      throw explained(primary, address, attempts.failure.orElseThrow(() -> late));
    }
    if (attempts.connection.isPresent()) {
      return attempts.connection.get();
    }
    SQLException failure = attempts.failure.orElseThrow();
    if (isRefusal(failure) && server.login().rotates() && changesLogin(address, newestPassword())) {
      return open(primary, step);
    }
    throw explained(primary, address, failure);
  }

  /** What came of the last attempt to connect. */
  private final class Attempts {
    private final ReplicationConnection.Address address;
    private Optional<ReplicationConnection> connection = Optional.empty();
    private Optional<SQLException> failure = Optional.empty();

    Attempts(ReplicationConnection.Address address) {
      this.address = address;
    }

    /** Tries once more. A refusal is an answer too. */
    boolean isAnswered() {
      try {
        connection =
            Optional.of(
                ReplicationConnection.tryOpen(
                    address, server.settings().connectTimeout(), TCP_TIMEOUT));
        return true;
      } catch (SQLException failed) {
        failure = Optional.of(failed);
        return !isTransient(failed);
      }
    }
  }

  private Secret newestPassword() {
    return server.auth().currentPassword().or(server.auth()::password).orElseThrow();
  }

  /** Changes to a login with this password if the primary refuses the one in use. */
  void regainLogin(String host, Secret password) {
    ReplicationConnection.Address address = server.address(host, server.layout().port());
    if (failure(address).filter(PrimaryConnectRetry::isRefusal).isPresent()) {
      var _ = changesLogin(address, password);
    }
  }

  /** The password may have changed without this node, and either role may have it now. */
  private boolean changesLogin(ReplicationConnection.Address refused, Secret password) {
    for (String role : server.login().roles()) {
      PassFile.Login login = new PassFile.Login(role, password);
      ReplicationConnection.Address address =
          server.address(refused.host(), refused.port(), Optional.of(login));
      if (!address.equals(refused) && failure(address).isEmpty()) {
        server.login().change(login);
        return true;
      }
    }
    return false;
  }

  private Optional<SQLException> failure(ReplicationConnection.Address address) {
    try {
      server.tryOpen(address).close();
      return Optional.empty();
    } catch (SQLException failure) {
      return Optional.of(failure);
    }
  }

  /** Documentation, "PostgreSQL Error Codes", class 28. */
  static boolean isRefusal(SQLException failure) {
    return String.valueOf(failure.getSQLState()).startsWith("28");
  }

  private static boolean isTransient(SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    return state.startsWith(CONNECTION_CLASS)
        || state.equals(CANNOT_CONNECT_NOW)
        || state.equals(TOO_MANY_CONNECTIONS);
  }

  private EnvironmentException explained(
      PrimaryLocation primary, ReplicationConnection.Address address, SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    String advice =
        switch (state) {
          case "28P01" ->
              server.login().rotates()
                  ? "the primary does not have the password of postgres.password yet: run 'ec2cluster passwords refresh' there"
                  : "the password is wrong or missing: postgres.password-file must hold the same on every"
                      + " node, and the role '"
                      + address.user()
                      + "' of the primary that password";
          case "28000" ->
              "the primary's pg_hba.conf or its roles do not let '"
                  + address.user()
                  + "' replicate from here: see postgres.replication-user,"
                  + " postgres.replication-from and postgres.manage";
          case TOO_MANY_CONNECTIONS ->
              "the primary runs and has no connection left for replicas: raise its max_wal_senders";
          case String any when address.sslrootcert().isPresent() && SqlFailure.isOfTls(failure) ->
              "it shows no certificate of the cluster's authority: see that the role record names the right server, and give the primary the setting 'certificates' first";
          default ->
              "check that the primary runs and that its port is open to this node (security group,"
                  + " listen-addresses)";
        };
    return new EnvironmentException(
        "cannot connect to the primary %s at %s for replication as '%s': %s (SQL state %s); %s"
            .formatted(
                primary.instanceId(),
                address,
                address.user(),
                SqlFailure.cause(failure),
                state,
                advice),
        failure);
  }
}
