package io.ec2cluster.etcd.internal.cluster;

import java.time.Duration;

/**
 * A recovery from a lost quorum that is under way. It is part of the founding record, so that it is
 * either called off or names the new cluster, but never both.
 *
 * @param token the token of the new cluster, which also tells recoveries apart
 * @param source the node that rebuilds the cluster; empty before that phase
 * @param heartbeat counted up by the source while it works
 */
public record Recovery(String token, Phase phase, String source, long heartbeat) {
  /** Whoever sees a recovery unchanged for this long calls it off. */
  public static final Duration ABANDONED_AFTER = Duration.ofSeconds(60);

  /** What the record of the new cluster gives as the reason. */
  public static final String REASON = "recovered from a lost quorum";

  /** What the nodes do. */
  public enum Phase {
    /** They report what they have, and go on as usual. */
    ASKING,
    /** They stop etcd, so that their logs are final, and report again. */
    STOPPING,
    /** The source makes the new cluster's data, and the others keep etcd stopped. */
    REBUILDING
  }

  public static Recovery asking(String token) {
    return new Recovery(token, Phase.ASKING, "", 0);
  }

  public Recovery stopping() {
    return new Recovery(token, Phase.STOPPING, "", 0);
  }

  public Recovery rebuildingOn(String node) {
    return new Recovery(token, Phase.REBUILDING, node, heartbeat + 1);
  }

  public boolean stopsEtcd() {
    return phase != Phase.ASKING;
  }

  /** What a report has to answer to count now. */
  public String question() {
    return token + (stopsEtcd() ? "/stopped" : "/asked");
  }
}
