package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.OwnerLiveness;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Proves by EC2 that an owner is dead. {@code terminated} proves it, because such an instance never
 * runs again (EC2 User Guide, "Instance lifecycle"). {@link Ec2InstanceLiveness} says what {@code
 * stopped} proves. EC2 forgets a terminated instance after about an hour, so "not found" also
 * counts, but only if other reasons are excluded: the record's account and region are this node's,
 * the claim is older than an hour (a new instance is not visible everywhere at once), and the same
 * client can see this node (so its credentials and region are right). Everything else proves
 * nothing.
 *
 * <p>During a disruption of an Availability Zone, EC2 may answer every request about its instances
 * with an error (EC2 API reference, DescribeInstances). A promotion asks several times, so requests
 * are not retried for a while after a failure.
 *
 * <p>Thread-safe.
 */
public final class Ec2Liveness implements OwnerLiveness {
  private static final Duration FORGOTTEN = Duration.ofHours(1);

  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration NO_RETRY_PERIOD = Duration.ofMinutes(1);

  private final Ec2Instances instances;
  private final Supplier<InstanceMetadata> self;
  private final Time time;

  /** The time from which requests are retried again, by the monotonic clock. */
  private volatile long retryFrom;

  public Ec2Liveness(Ec2Instances instances, Supplier<InstanceMetadata> self, Time time) {
    this.instances = instances.atMost(RETRY_TIMEOUT);
    this.self = self;
    this.time = time;
    this.retryFrom = time.nanos();
  }

  @Override
  public OwnerLife lifeOf(Claim claim) {
    Ec2Instances.Description answer = ask(claim.ownerId());
    if (answer instanceof Ec2Instances.Description.Known known) {
      return known.life();
    }
    boolean forgotten =
        answer instanceof Ec2Instances.Description.NotFound
            && isOld(claim)
            && isOurs(claim)
            && seesThisNode();
    return forgotten ? OwnerLife.DEAD : OwnerLife.NOT_PROVEN;
  }

  private Ec2Instances.Description ask(String instanceId) {
    boolean retries = time.nanos() - retryFrom >= 0;
    try {
      return (retries ? instances : instances.atMost(Duration.ZERO)).describe(instanceId);
    } catch (EnvironmentException failed) {
      retryFrom = time.nanos() + NO_RETRY_PERIOD.toNanos();
      throw failed;
    }
  }

  private boolean isOld(Claim claim) {
    return claim.claimedAt().plus(FORGOTTEN).isBefore(time.now());
  }

  private boolean isOurs(Claim claim) {
    InstanceMetadata node = self.get();
    return claim.account().isPresent()
        && claim.account().equals(node.account())
        && claim.region().isPresent()
        && claim.region().equals(node.region());
  }

  private boolean seesThisNode() {
    return ask(self.get().instanceId()) instanceof Ec2Instances.Description.Known;
  }
}
