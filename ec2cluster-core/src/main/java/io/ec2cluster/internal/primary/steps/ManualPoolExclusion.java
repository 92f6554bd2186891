package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.spi.OperationContext;

/**
 * Remembers that this node was taken out of the replica pool by hand, so that neither the periodic
 * check nor a boot puts it back.
 */
public final class ManualPoolExclusion {
  private final OperationContext context;
  private final StateFile file;

  public ManualPoolExclusion(OperationContext context) {
    this.context = context;
    this.file = NodeFile.OUT_OF_POOL.of(context);
  }

  /** The note of an operation that leaves the node out. */
  public static String staysOutOf(DnsName pool) {
    return "out of the replica pool %s, taken out by hand: 'ec2cluster pool join' brings it back"
        .formatted(pool);
  }

  public boolean isByHand() {
    return file.find().isPresent();
  }

  public void begin() {
    file.write(
        "taken out by 'ec2cluster pool leave' at "
            + context.time().now()
            + "; 'ec2cluster pool join' brings it back\n");
  }

  public void end() {
    file.delete();
  }
}
