package io.ec2cluster.redis.internal.connection;

import com.google.common.collect.Comparators;
import io.ec2cluster.redis.internal.connection.ServerConnection.Address;
import io.ec2cluster.redis.internal.connection.ServerException.Kind;
import java.time.Duration;

/** The port at which the members reach a former primary while that is closed to clients. */
public final class SidePort {
  private static final int DISTANCE = 1000;
  private static final int HIGHEST = 65535;

  /** The host has just refused a connection, so only a firewall lets this one take longer. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);

  private SidePort() {}

  /** The side port that belongs to a server's usual port. */
  public static int of(int port) {
    return port + DISTANCE <= HIGHEST ? port + DISTANCE : port - DISTANCE;
  }

  /** Connects to a member's server, at its side port if nothing listens at the usual one. */
  public static ServerConnection connect(Address usual, Duration timeout) throws ServerException {
    try {
      return ServerConnection.open(usual, timeout);
    } catch (ServerException failure) {
      if (!failure.isConnectionRefused()) {
        throw failure;
      }
      try {
        return connectAside(usual, timeout);
      } catch (ServerException aside) {
        throw aside.kind() == Kind.SILENT || aside.kind() == Kind.FOREIGN ? failure : aside;
      }
    }
  }

  /** A server that is at home at this port announces it, or announces none. */
  private static ServerConnection connectAside(Address usual, Duration timeout)
      throws ServerException {
    Address aside =
        new Address(usual.host(), of(usual.port()), usual.user(), usual.password(), usual.tls());
    ServerConnection connection =
        ServerConnection.open(aside, Comparators.min(timeout, CONNECT_TIMEOUT), timeout);
    try {
      String announced = connection.setting("replica-announce-port").orElse("0");
      if (announced.equals("0") || announced.equals(String.valueOf(aside.port()))) {
        throw new ServerException(Kind.FOREIGN, "another server listens at " + aside);
      }
      return connection;
    } catch (ServerException failure) {
      connection.close();
      throw failure;
    }
  }
}
