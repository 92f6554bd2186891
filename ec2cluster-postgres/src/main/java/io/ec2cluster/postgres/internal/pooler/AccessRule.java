package io.ec2cluster.postgres.internal.pooler;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * A line of the primary's pg_hba.conf, for one database and some of the users that it matches.
 *
 * @param line its number in the file
 * @param type host, hostssl or hostnossl
 * @param networks empty if only the server can tell which clients it matches
 * @param method trust, md5, scram-sha-256, reject, or {@link #UNSUPPORTED}
 */
record AccessRule(
    int line,
    String type,
    Optional<List<Network>> networks,
    String method,
    String database,
    List<String> users) {
  static final String CONSOLE = "pgbouncer";
  static final String REJECT = "reject";
  static final String TRUST = "trust";

  /** The server demands something that the pooler cannot check or pass on. */
  static final String UNSUPPORTED = "unsupported";

  boolean admits() {
    return !method.equals(REJECT) && !method.equals(UNSUPPORTED);
  }

  boolean isForConsole() {
    return database.equals(CONSOLE);
  }

  boolean mayMatch(InetAddress client) {
    return networks.orElse(Network.ALL).stream().anyMatch(network -> network.contains(client));
  }

  AccessRule with(List<Network> otherNetworks, String otherMethod) {
    return new AccessRule(line, type, Optional.of(otherNetworks), otherMethod, database, users);
  }
}
