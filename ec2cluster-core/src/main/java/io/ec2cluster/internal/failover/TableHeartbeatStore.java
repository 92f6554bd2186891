package io.ec2cluster.internal.failover;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.spi.OperationContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Stores the heartbeat lease as a small record of the back end. Each call waits for the answer and
 * returns a completed future. Thread-safe.
 */
public final class TableHeartbeatStore implements HeartbeatStore {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
  private static final int HASH_LENGTH = 12;

  private final RecordTable table;
  private final RecordKey key;
  private volatile Optional<String> problem = Optional.empty();

  /** The lease that is stored under a key. */
  public TableHeartbeatStore(RecordTable table, RecordKey key) {
    this(key, table.answeringWithin(CALL_TIMEOUT));
  }

  private TableHeartbeatStore(RecordKey key, RecordTable table) {
    this.table = table;
    this.key = key;
  }

  /** The lease of the configured cluster for a command, whose calls are repeated like any other. */
  public static TableHeartbeatStore retrying(OperationContext context) {
    return new TableHeartbeatStore(
        key(context, kind(context.settings())), context.cloud().records());
  }

  /**
   * The lease of the configured cluster.
   *
   * @throws io.ec2cluster.UsageException if the back end cannot store records
   */
  public static TableHeartbeatStore of(OperationContext context) {
    return new TableHeartbeatStore(
        context.cloud().records(), key(context, kind(context.settings())));
  }

  /**
   * The key of what is stored for the failover of the configured cluster. Staging and production
   * may use the same cluster name and the same table, so the key also depends on the zone and the
   * name of the role record.
   */
  public static RecordKey key(OperationContext context, String kind) {
    // The id of a local zone names its file. It is not needed, because the records lie beside that
    // file.
    String zone = context.cloud().id().equals("local") ? "" : context.cloud().zone().id();
    String place =
        Hashing.sha256()
            .hashString(zone + " " + context.names().record(), StandardCharsets.UTF_8)
            .toString()
            .substring(0, HASH_LENGTH);
    return RecordKey.of(kind, Ascii.toLowerCase(context.cluster()), place);
  }

  /**
   * A node that only observes has a lease of its own kind: it does not stop when the lease is over,
   * so nobody may take over because of that.
   */
  private static String kind(ClusterSettings settings) {
    return settings.failover() == FailoverPolicy.OBSERVE ? "failover-observed" : "failover";
  }

  /** Why the last call was not answered; empty if it was. */
  public Optional<String> problem() {
    return problem;
  }

  @Override
  public CompletableFuture<Optional<Heartbeat>> read() {
    return answer(this::stored);
  }

  @Override
  public CompletableFuture<Optional<Heartbeat>> replace(Heartbeat seen, Heartbeat next) {
    return answer(
        () -> {
          Optional<StoredRecord> old =
              Optional.of(seen)
                  .filter(found -> found.version() > 0)
                  .map(found -> found.stored(key));
          try {
            table.put(old, next.stored(key));
            return next;
          } catch (ChangeConflictException other) {
            // Another node has written, or an earlier attempt of this call has arrived.
            return stored();
          }
        });
  }

  /**
   * Tries the permission to write the lease, under a condition that never holds. Nothing changes.
   *
   * @throws EnvironmentException if the write is refused for another reason
   */
  public static void tryWriting(OperationContext context) {
    StoredRecord never =
        new StoredRecord(key(context, kind(context.settings())), "{}", 1, "never-written");
    try {
      context.cloud().records().put(Optional.of(never), never);
    } catch (ChangeConflictException allowed) {
      // The condition is checked only for those who may write.
    }
  }

  private Heartbeat stored() {
    return table.read(key).map(Heartbeat::of).orElseGet(Heartbeat::none);
  }

  private CompletableFuture<Optional<Heartbeat>> answer(Supplier<Heartbeat> call) {
    Optional<Heartbeat> answer = Optional.empty();
    try {
      answer = Optional.of(call.get());
      problem = Optional.empty();
    } catch (EnvironmentException unanswered) {
      problem = Optional.of(String.valueOf(unanswered.getMessage()));
    }
    return CompletableFuture.completedFuture(answer);
  }
}
