package io.ec2cluster.internal.primary.steps;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.internal.plan.context.ClusterDnsNames;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.ClusterStore;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Which cluster the server on this machine belongs to. Its data does not say: Redis's has no
 * identity, and a copy of Postgres's has that of the original.
 *
 * <p>So a cluster that starts or adopts a server writes a note that names it, and {@code leave}
 * empties that note. Notes count for one instance only, because a volume or an image that reaches
 * another instance may be meant for another cluster. For a node that an earlier version has set up
 * there is no note, and the zone is asked instead.
 *
 * <p>An object serves one operation. Not thread-safe.
 */
public final class ServerClaim {
  private static final String BY_SETTINGS = "settings ";

  private final OperationContext context;
  private final RoleEngine engine;
  private final Supplier<EngineNode> node;
  private final Supplier<Optional<String>> server = Suppliers.memoize(this::findServer);

  /** The clusters whose notes name a server that has been wiped since. */
  private final List<String> outdated = new ArrayList<>();

  public ServerClaim(OperationContext context, RoleEngine engine) {
    this.context = context;
    this.engine = engine;
    this.node = Suppliers.memoize(() -> engine.node(context));
  }

  /** Whether the named cluster has noted a server on this machine. */
  public boolean isNoted() {
    return !noted(context.cluster()).orElse("").isEmpty();
  }

  /**
   * The other cluster to which the configured server belongs. It makes no request unless this
   * machine has traces of another cluster that has left no note.
   *
   * @throws EnvironmentException if the zone is needed and cannot be read
   */
  public Optional<String> otherCluster() {
    if (Membership.instanceId(context).isEmpty()) {
      return Optional.empty();
    }
    Set<String> others = otherNames();
    Optional<String> own = noted(context.cluster());
    if (others.isEmpty()
        || server.get().isEmpty()
        || own.equals(server.get())
        || (own.isEmpty() && hasFollowed(context.cluster()))) {
      return Optional.empty();
    }
    List<String> owners = others.stream().filter(this::hasServer).toList();
    if (owners.isEmpty() || (own.isEmpty() && isMemberOf(context.cluster()))) {
      return Optional.empty();
    }
    if (isWiped()) {
      outdated.addAll(owners);
      return Optional.empty();
    }
    return Optional.of(owners.get(0));
  }

  /** Refuses if the configured server belongs to another cluster. */
  public void requireNotForeign() {
    Optional<String> other = otherCluster();
    if (other.isPresent()) {
      throw new RefusedException(explained(other.get()));
    }
  }

  /**
   * Whether the engine has neither a port nor a data directory. Its scripts are told the cluster's
   * name, so the same ones may run a server for each cluster.
   */
  public boolean mayServeSeveral() {
    return server.get().orElse("").startsWith(BY_SETTINGS);
  }

  /** Says that the server belongs to another cluster, and what to do. */
  public String explained(String other) {
    String otherwise =
        note(other).exists()
            ? "if that cluster no longer exists, delete " + note(other).path()
            : "if that cluster has another server here, run its 'ec2cluster init' once";
    return ("the server on this machine belongs to cluster '%1$s', not to '%2$s'. Correct --cluster"
            + " or 'cluster' in the configuration, or run this on a member of '%2$s'. To give the"
            + " server to another cluster, run 'ec2cluster --cluster %1$s leave' first; %3$s")
        .formatted(other, context.cluster(), otherwise);
  }

  /** Notes that the configured server belongs to the named cluster. */
  public void claim() {
    if (server.get().isPresent() && !noted(context.cluster()).equals(server.get())) {
      note(context.cluster()).write(server.get().get() + "\n");
    }
    outdated.forEach(other -> note(other).write(""));
  }

  /** Notes that the named cluster has no server here any more. */
  public void release() {
    if (isNoted()) {
      note(context.cluster()).write("");
    }
  }

  /** The names under which commands have run here, and those that the instance was given. */
  private Set<String> otherNames() {
    InstanceMetadata metadata = context.cloud().metadata();
    Set<String> names = new TreeSet<>(lockedNames(metadata.instanceId()));
    Stream.of(Optional.ofNullable(metadata.userData().get("cluster")), metadata.findTag("cluster"))
        .flatMap(Optional::stream)
        .forEach(names::add);
    names.removeIf(name -> !DnsName.isLabel(name) || name.equals(context.cluster()));
    return names;
  }

  /** A node's locks are called CLUSTER-INSTANCE.lock, and are never deleted. */
  private List<String> lockedNames(String instanceId) {
    String end = FileNames.ofNode("", instanceId, NodeFile.LOCK.extension());
    try (Stream<Path> files = Files.list(context.stateDirectory().resolve("locks"))) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.endsWith(end))
          .map(name -> name.substring(0, name.length() - end.length()))
          .toList();
    } catch (IOException | UncheckedIOException none) {
      return List.of();
    }
  }

  private boolean hasServer(String cluster) {
    Optional<String> noted = noted(cluster);
    return noted.isPresent() ? noted.equals(server.get()) : isMemberOf(cluster);
  }

  /** Whether a cluster counts this instance as a member, at the port of the configured server. */
  private boolean isMemberOf(String cluster) {
    RoleNames names;
    try {
      names =
          ClusterDnsNames.of(
              context.settings().dns(), name -> context.render(name, Map.of("cluster", cluster)));
    } catch (UsageException cannotExist) {
      return false;
    }
    ClusterStore store = RoleStorage.open(context, cluster, names).store();
    return store
        .read()
        .record()
        .filter(record -> record.cluster().equals(cluster) && !RolePhase.RELEASED.matches(record))
        .filter(record -> record.owner().port() == node.get().port())
        .filter(record -> lists(record, store))
        .isPresent();
  }

  private boolean lists(RoleRecord record, ClusterStore store) {
    String self = context.cloud().metadata().instanceId();
    return record.isOwnedBy(self)
        || hasFollowed(record.cluster())
        || store.pool().stream()
            .flatMap(set -> set.weighted().stream())
            .anyMatch(member -> member.setIdentifier().equals(self))
        || Membership.follows(self, node.get(), record)
        || context.cloud().members(record.cluster()).containsKey(self);
  }

  /** Whether the agent of a cluster has seen its server at work here. */
  private boolean hasFollowed(String cluster) {
    return new StateFile(context, cluster, NodeFile.EPOCH.extension()).exists();
  }

  private boolean isWiped() {
    try {
      NodeData data = node.get().data();
      return data.kind() == NodeData.Kind.EMPTY && data.madeFor().isEmpty();
    } catch (UsageException | EnvironmentException | RefusedException unknown) {
      return false;
    }
  }

  /** What tells the configured server from others on this machine; empty if there is none. */
  private Optional<String> findServer() {
    try {
      List<Path> directories = node.get().dataDirectories();
      if (!directories.isEmpty()) {
        return Optional.of("directory " + real(directories.get(0)));
      }
      int port = node.get().port();
      String settings = context.settings(engine.settings()).toString();
      return Optional.of(port > 0 ? "port " + port : BY_SETTINGS + Sha256.of(settings));
    } catch (UsageException | EnvironmentException | RefusedException noEngineHere) {
      return Optional.empty();
    }
  }

  private static Path real(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException missing) {
      return directory.toAbsolutePath().normalize();
    }
  }

  private Optional<String> noted(String cluster) {
    try {
      return note(cluster).find().map(String::strip);
    } catch (EnvironmentException unreadable) {
      // Not every user may read the state directory. The zone decides then.
      return Optional.empty();
    }
  }

  private StateFile note(String cluster) {
    return new StateFile(context, cluster, engine.id() + "-" + NodeFile.SERVER.extension());
  }
}
