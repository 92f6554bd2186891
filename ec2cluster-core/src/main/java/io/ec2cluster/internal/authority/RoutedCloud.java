package io.ec2cluster.internal.authority;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.shared.FileNames;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.OwnerLiveness;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.Fencing;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Presence;
import io.ec2cluster.spi.RemoteShell;
import io.ec2cluster.spi.SharedSecret;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A back end whose zone shows a cluster's records in either format. Its views for single operations
 * share what they learn. Thread-safe.
 */
public final class RoutedCloud implements Cloud {
  private final Cloud backEnd;
  private final Map<List<Object>, RoleStorage> storages;
  private final Optional<OperationContext> context;
  private volatile Optional<RoleStorage> used = Optional.empty();

  /** Routes nothing by itself: see {@link #forOperation}. */
  public RoutedCloud(Cloud backEnd) {
    this(backEnd, new ConcurrentHashMap<>(), Optional.empty());
  }

  private RoutedCloud(
      Cloud backEnd, Map<List<Object>, RoleStorage> storages, Optional<OperationContext> context) {
    this.backEnd = backEnd;
    this.storages = storages;
    this.context = context;
  }

  /** The view for an operation on a cluster with a primary. */
  public RoutedCloud forOperation(OperationContext operation) {
    return new RoutedCloud(backEnd, storages, Optional.of(operation));
  }

  /** The back end itself, whose zone is only a mirror in format 2. */
  public static Cloud backEndOf(Cloud cloud) {
    return cloud instanceof RoutedCloud routed ? routed.backEnd : cloud;
  }

  /**
   * Waits shortly for the mirror. Returns a note if the operation ends while the mirror is behind.
   */
  public Optional<String> finishCommand() {
    return used.flatMap(RoleStorage::finishCommand)
        .map(
            "the DNS names are behind the table, until an agent or the next command copies them: %s"
                ::formatted);
  }

  RoleStorage storage(OperationContext operation, String cluster, RoleNames names) {
    return storages.computeIfAbsent(
        List.of(cluster, names, operation.settings().failover()),
        any ->
            RoleStorage.open(
                backEnd, operation, cluster, names, Optional.of(note(operation, cluster, names))));
  }

  /**
   * The file of the {@link FormatNote}. Its name depends on the settings, because a note counts
   * only for those under which it was written.
   */
  private static Path note(OperationContext operation, String cluster, RoleNames names) {
    ClusterSettings.Dns dns = operation.settings().dns();
    String place =
        String.join(
            " ",
            dns.zoneId().orElse(""),
            dns.zone().orElse(""),
            dns.privateZone().map(String::valueOf).orElse(""),
            names.record().text(),
            operation.settings().coordination().table());
    return operation
        .stateDirectory()
        .resolve(FileNames.plain(cluster) + "." + ItemStore.hash(place) + ".format");
  }

  private Optional<RoleStorage> own() {
    if (used.isEmpty()) {
      try {
        used = context.map(operation -> storage(operation, operation.cluster(), operation.names()));
      } catch (UsageException noNames) {
        // Whoever needs the cluster's names gets this failure from the context.
        return Optional.empty();
      }
    }
    return used;
  }

  @Override
  public HostedZone zone() {
    return own().map(RoleStorage::zone).orElseGet(backEnd::zone);
  }

  @Override
  public Optional<String> hostFor(DnsName name, Optional<Instant> publishedAt) {
    Optional<RoleStorage> storage = own();
    return storage.isPresent()
        ? storage.get().hostFor(name, publishedAt)
        : backEnd.hostFor(name, publishedAt);
  }

  @Override
  public String id() {
    return backEnd.id();
  }

  @Override
  public InstanceMetadata metadata() {
    return backEnd.metadata();
  }

  @Override
  public OwnerLiveness liveness() {
    return backEnd.liveness();
  }

  @Override
  public Presence presence(String cluster) {
    return backEnd.presence(cluster);
  }

  @Override
  public void tagRole(Role role) {
    backEnd.tagRole(role);
  }

  @Override
  public void tagRole(String cluster, Role role) {
    backEnd.tagRole(cluster, role);
  }

  @Override
  public Map<String, String> members(String cluster) {
    return backEnd.members(cluster);
  }

  @Override
  public void leave(String cluster) {
    backEnd.leave(cluster);
  }

  @Override
  public Map<String, InstanceState> instances(String cluster, Set<String> instanceIds) {
    return backEnd.instances(cluster, instanceIds);
  }

  @Override
  public Optional<Fencing> fencing() {
    return backEnd.fencing();
  }

  @Override
  public Optional<RemoteShell> remoteShell() {
    return backEnd.remoteShell();
  }

  @Override
  public RecordTable records() {
    return backEnd.records();
  }

  @Override
  public Optional<Secret> secret(PasswordReference reference) {
    return backEnd.secret(reference);
  }

  @Override
  public List<Inspection> inspections() {
    return backEnd.inspections();
  }

  @Override
  public SharedSecret sharedSecret(PasswordReference reference) {
    return backEnd.sharedSecret(reference);
  }

  @Override
  public <T extends Cloud> Optional<T> as(Class<T> type) {
    return backEnd.as(type);
  }

  @Override
  public void close() {
    backEnd.close();
  }
}
