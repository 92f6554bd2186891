package io.ec2cluster.spi;

import java.util.List;
import java.util.Optional;

/** The certificate that this node's server has from the cluster's authority. */
public interface ServerCertificate {
  /**
   * The step that gives the node a certificate before it takes a role. It fails only if the server
   * could not start.
   */
  Step provision();

  /** Reads this node's files, and asks nobody. */
  Health health();

  /**
   * What {@code status} has to know.
   *
   * @param issuer names the authority that has signed the certificate; empty if there is none
   * @param trusted names the authorities that this node trusts, each in one word
   * @param problem what is wrong and what to do, without naming the node
   */
  record Health(Optional<String> issuer, List<String> trusted, Optional<String> problem) {
    /** That of a node without the setting {@code certificates}. */
    public static final Health NONE = new Health(Optional.empty(), List.of(), Optional.empty());

    /** Copies the list. */
    public Health {
      trusted = List.copyOf(trusted);
    }
  }
}
