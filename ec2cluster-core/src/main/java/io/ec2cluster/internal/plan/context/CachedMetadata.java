package io.ec2cluster.internal.plan.context;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.metadata.MetadataSource;
import java.util.Optional;

/**
 * Reads the metadata once and remembers a failure too. Outside of EC2, each further attempt would
 * again take until the deadline. Thread-safe.
 */
final class CachedMetadata implements MetadataSource {
  private final MetadataSource source;
  private Optional<InstanceMetadata> found = Optional.empty();
  private Optional<Ec2ClusterException> failure = Optional.empty();

  CachedMetadata(MetadataSource source) {
    this.source = source;
  }

  @Override
  public synchronized InstanceMetadata read() {
    if (failure.isPresent()) {
      throw failure.get();
    }
    if (found.isEmpty()) {
      try {
        found = Optional.of(source.read());
      } catch (Ec2ClusterException e) {
        failure = Optional.of(e);
        throw e;
      }
    }
    return found.get();
  }
}
