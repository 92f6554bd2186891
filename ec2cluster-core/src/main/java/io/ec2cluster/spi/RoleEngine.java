package io.ec2cluster.spi;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.SharedKey;
import io.ec2cluster.config.Template;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An engine for software with one primary. The engine supplies the steps; core supplies the
 * operations ({@code init}, …), the election, the names, the replica pool and the reports.
 */
public interface RoleEngine extends EngineModule {
  /** The engine on this node, with its settings. Creating it reads and starts nothing. */
  EngineNode node(OperationContext context);

  /**
   * The engine's backups; empty if it has none, which is the default. Called only if {@code
   * backup.to} is set. Creating them reads and starts nothing.
   */
  default Optional<Backups> backups(OperationContext context) {
    return Optional.empty();
  }

  /**
   * Keys and values that earlier releases have stored, and that {@link #sharedKeys} now refuses.
   * Such versions still open, but no change may add one of them. None by default.
   */
  default List<SharedKey> formerSharedKeys() {
    return List.of();
  }

  /**
   * What {@code config apply} says about a change beside its difference; nothing by default. Asks
   * no server.
   *
   * @param before the engine's section in the current version
   * @param after that in the new one
   */
  default ChangeEffects effects(Record before, Record after) {
    return new ChangeEffects(List.of(), List.of());
  }

  /**
   * How clients connect, for the agent's page: strings without passwords, by a short label. Asks no
   * server. By default the hosts with the port.
   *
   * @param writers the host of the primary
   * @param readers that of the replicas, if there is one
   */
  default Map<String, String> connectionStrings(
      OperationContext context, String writers, Optional<String> readers, int port) {
    String suffix = port > 0 ? ":" + port : "";
    Map<String, String> strings = new LinkedHashMap<>();
    strings.put("Writers", writers + suffix);
    readers.ifPresent(host -> strings.put("Readers", host + suffix));
    return strings;
  }

  /**
   * The same for clients that take a list of hosts, if the cluster has {@code dns.member-name}. By
   * default there are none.
   *
   * @param members the members' names
   */
  default Map<String, String> listConnectionStrings(
      OperationContext context, List<String> members, int port) {
    return Map.of();
  }

  /**
   * Lets {@code config check} refuse what {@code init} would, beyond what the settings' constructor
   * can tell. Asks no server. Does nothing by default.
   *
   * @param own this engine's settings, as the record type that {@link #settings()} declares
   * @param templates checks a template that {@code init} will fill
   * @throws io.ec2cluster.UsageException with what is wrong
   */
  default void check(ClusterSettings cluster, Record own, Consumer<Template> templates) {}

  /**
   * Whether a handover always gives the former primary a new process. If not, {@code restart --all}
   * restarts it afterwards. True by default.
   */
  default boolean restartsInHandover() {
    return true;
  }

  /** True, because a node has one role at a time. */
  @Override
  default boolean worksOnNode() {
    return true;
  }
}
