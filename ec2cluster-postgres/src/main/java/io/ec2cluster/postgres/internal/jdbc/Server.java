package io.ec2cluster.postgres.internal.jdbc;

import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Replica;
import java.util.regex.Pattern;

/**
 * A server in the role for which it is chosen.
 *
 * @param epoch in which it is the primary; 0 for a replica
 */
record Server(String instanceId, String host, int port, long epoch) {
  private static final Pattern HOST = Pattern.compile("[\\w.:-]+");

  static Server of(Primary primary) {
    return new Server(primary.instanceId(), primary.host(), primary.port(), primary.epoch());
  }

  static Server of(Replica replica) {
    return new Server(replica.instanceId(), replica.host(), replica.port(), 0);
  }

  boolean isPrimary() {
    return epoch > 0;
  }

  /** An agent's text must not add parameters to pgjdbc's URL. */
  boolean hasPlainHost() {
    return HOST.matcher(host).matches();
  }

  String address() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  @Override
  public String toString() {
    return instanceId + " (" + address() + ")";
  }
}
