package io.ec2cluster.spi;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How clients and other clusters find a cluster.
 *
 * @param primaryName its primary name, which also tells it from other clusters
 * @param replicaName its replica name, if it has one
 * @param host one of its members, for whoever cannot resolve these names
 * @param agentPort where all its agents listen
 */
public record ClusterAddress(
    String primaryName, Optional<String> replicaName, String host, int agentPort) {
  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,254}");
  private static final Pattern HOST = Pattern.compile("[\\w.:%-]{1,254}");
  private static final int HIGHEST_PORT = 65535;

  /** Refuses what is no name, host or port, because another machine has sent it. */
  public ClusterAddress {
    if (!NAME.matcher(primaryName).matches()
        || !NAME.matcher(replicaName.orElse(primaryName)).matches()
        || !HOST.matcher(host).matches()
        || agentPort < 1
        || agentPort > HIGHEST_PORT) {
      throw new IllegalArgumentException("expected a cluster's names, a host and a port");
    }
  }
}
