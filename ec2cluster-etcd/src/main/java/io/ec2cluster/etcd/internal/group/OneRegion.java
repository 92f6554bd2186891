package io.ec2cluster.etcd.internal.group;

import io.ec2cluster.spi.InstanceState;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The instances of one region. Members reach each other by their private addresses. */
public final class OneRegion implements InstanceSource {
  private final ScalingQuery query;
  private final ScalingApi api;

  public OneRegion(ScalingQuery query, ScalingApi api) {
    this.query = query;
    this.api = api;
  }

  @Override
  public Optional<ScalingApi.State> find() {
    return api.find(query);
  }

  @Override
  public Map<String, String> hosts(Collection<String> instanceIds) {
    return api.addresses(instanceIds);
  }

  @Override
  public Map<String, InstanceState> states(Set<String> instanceIds) {
    return api.states(instanceIds);
  }

  @Override
  public LifecycleHooks hooks(Supplier<String> instance) {
    return api.hooks(query, instance);
  }

  @Override
  public String words() {
    return query.words() + " in this region and account";
  }
}
