package io.ec2cluster.internal.store;

import com.google.common.base.Suppliers;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * A back end that is opened on first use, with what all operations on it have learnt about where a
 * cluster's records are. Thread-safe.
 */
public final class SharedBackEnd {
  private final Supplier<Cloud> cloud;
  private final Map<List<Object>, RoleStorage> storages = new ConcurrentHashMap<>();

  /** The context of an operation on a shared back end. */
  public interface User {
    RoleStorage roleStorage();
  }

  public SharedBackEnd(Supplier<Cloud> opener) {
    this.cloud = Suppliers.memoize(opener::get);
  }

  public Cloud cloud() {
    return cloud.get();
  }

  public RoleStorage storage(OperationContext context) {
    return storages.computeIfAbsent(
        List.of(context.cluster(), context.names(), context.settings().failover()),
        any -> RoleStorage.open(context, context.cluster(), context.names()));
  }
}
