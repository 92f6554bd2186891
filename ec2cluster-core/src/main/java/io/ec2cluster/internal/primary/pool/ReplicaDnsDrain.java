package io.ec2cluster.internal.primary.pool;

import com.google.common.collect.Comparators;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** How long readers may still come after this node has left the replica pool, because of DNS. */
public final class ReplicaDnsDrain {
  /**
   * What Route 53 usually needs at most. A departing instance cannot wait for any length of time.
   */
  private static final Duration LONGEST_SPREAD = Duration.ofMinutes(1);

  private final OperationContext context;
  private final StateFile file;

  public ReplicaDnsDrain(OperationContext context) {
    this.context = context;
    this.file = NodeFile.LEFT_POOL.of(context);
  }

  /** Written before the record goes and again after it: a crash between them loses little. */
  void record() {
    // Staying in the pool would be worse than a restart that does not wait for the TTL.
    file.writeOrReport(context.time().now() + "\n", context.progress()::note);
  }

  /**
   * How long a resolver may still have the record of a node that is not in the pool: not at all
   * where it never was.
   */
  public Duration cached(Duration ttl) {
    return file.find()
        .flatMap(ReplicaDnsDrain::parsed)
        .map(left -> rest(left, afterRemoval(ttl)))
        .orElse(Duration.ZERO);
  }

  /** How long resolvers may give a record that is removed now. Only Route 53 has to spread that. */
  public Duration afterRemoval(Duration ttl) {
    return context.cloud().id().equals("aws")
        ? ttl.plus(Comparators.min(context.settings().dns().settle(), LONGEST_SPREAD))
        : ttl;
  }

  private Duration rest(Instant left, Duration whole) {
    Duration rest = whole.minus(Duration.between(left, context.time().now()));
    // A clock that was set back must not lengthen the wait.
    return rest.isNegative() ? Duration.ZERO : Comparators.min(rest, whole);
  }

  private static Optional<Instant> parsed(String text) {
    try {
      return Optional.of(Instant.parse(text.strip()));
    } catch (DateTimeParseException damaged) {
      return Optional.empty();
    }
  }
}
