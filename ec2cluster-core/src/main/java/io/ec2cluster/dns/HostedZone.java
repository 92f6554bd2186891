package io.ec2cluster.dns;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One hosted zone. It is read and changed through its authoritative API, never through a resolver's
 * cache.
 *
 * <p>Implementations are safe for use by several threads and processes. They retry transient
 * failures (throttling, timeouts, server errors, an earlier change that is still being applied)
 * with jittered back-off until their own deadline. A retry sends exactly the same batch.
 */
public interface HostedZone {
  /** The zone's identifier and its provider, for messages. */
  String id();

  /** The zone's name, if it is known without a request. */
  Optional<DnsName> name();

  /**
   * The same zone for whoever would rather have no answer than a late one: each call ends within
   * about this time. A read that fails early may be repeated; a change is tried once. By default
   * the zone as it is.
   */
  default HostedZone answeringWithin(Duration limit) {
    return this;
  }

  /**
   * Every record set at a name or below it, in zone order. Usually one request.
   *
   * @throws io.ec2cluster.EnvironmentException if the zone cannot be read; never returns an empty
   *     list in that case
   */
  List<RecordSet> list(DnsName top);

  /**
   * Applies a whole batch or nothing.
   *
   * @throws ChangeConflictException if a record set to create already exists, or one to delete
   *     differs
   * @throws io.ec2cluster.EnvironmentException if the batch was refused for another reason, or it
   *     is unknown whether it was applied; the caller has to read the zone
   */
  void apply(ChangeBatch batch);
}
