package io.ec2cluster.postgres.internal.server;

import com.google.common.base.Ascii;
import com.google.common.primitives.Ints;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.text.IpAddresses;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The server settings that a member of the cluster needs, in either role. */
public final class DefaultServerSettings {
  private static final int SLOTS_AND_SENDERS = 10;
  private static final int FIRST_WITH_SLOT_LIMIT = 13;

  /** sun_path holds 108 bytes with the NUL at its end (unix(7)). */
  private static final int LONGEST_SOCKET_PATH = 107;

  private final PostgresSettings settings;
  private final PostgresLayout layout;
  private final Machine machine;
  private final Optional<String> localAddress;

  public DefaultServerSettings(
      PostgresSettings settings,
      PostgresLayout layout,
      Machine machine,
      Optional<String> localAddress) {
    this.settings = settings;
    this.layout = layout;
    this.machine = machine;
    this.localAddress = localAddress;
  }

  /**
   * The settings of both roles.
   *
   * @param own what the user's own files set; no limit is lowered below it
   */
  public Map<String, String> of(Map<String, String> own) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("listen_addresses", String.join(",", listenAddresses()));
    values.put("port", String.valueOf(layout.port()));
    settings
        .socketDirectory()
        .or(() -> ownSocketDirectory(own))
        .ifPresent(path -> values.put("unix_socket_directories", path.toString()));
    if (!Ascii.equalsIgnoreCase(own.getOrDefault("wal_level", ""), "logical")) {
      values.put("wal_level", "replica");
    }
    values.put("max_wal_senders", atLeast(own, "max_wal_senders"));
    values.put("max_replication_slots", atLeast(own, "max_replication_slots"));
    values.put("hot_standby", "on");
    // To rewind a returned primary, pg_rewind needs hints in the log, or data check sums. It also
    // needs the log since the last checkpoint that both servers have, which a shutdown checkpoint
    // would remove.
    values.put("wal_log_hints", "on");
    if (layout.version() >= FIRST_WITH_SLOT_LIMIT) {
      // A slot that nobody reads must not fill the primary's disk.
      values.put("max_slot_wal_keep_size", own.getOrDefault("max_slot_wal_keep_size", "16GB"));
      values.put("wal_keep_size", own.getOrDefault("wal_keep_size", "1GB"));
    } else {
      values.put("wal_keep_segments", own.getOrDefault("wal_keep_segments", "64"));
    }
    if (settings.failoverSlots() && FailoverSlots.existIn(layout.version())) {
      values.putAll(FailoverSlots.SETTINGS);
    }
    values.putAll(settings.settings());
    return values;
  }

  /**
   * The addresses to listen at, the one for other nodes first. A node with a loopback address
   * shares the machine with other nodes, so it does not use localhost.
   */
  public List<String> listenAddresses() {
    if (!settings.listenAddresses().isEmpty()) {
      return settings.listenAddresses();
    }
    if (localAddress.isEmpty()) {
      return List.of("*");
    }
    List<String> addresses = new ArrayList<>(List.of(localAddress.get()));
    if (!isLoopback()) {
      addresses.add("localhost");
    }
    return List.copyOf(addresses);
  }

  /** The host by which this node reaches its own server. */
  public String ownHost() {
    return listenAddresses().stream()
        .filter(address -> !isAny(address))
        .findFirst()
        .or(() -> localAddress)
        .orElse("localhost");
  }

  /**
   * Whether the node's address is a loopback address. Then the whole cluster must be on this
   * machine.
   */
  public boolean isLoopback() {
    return localAddress.filter(IpAddresses::isLoopback).isPresent();
  }

  /**
   * A socket directory that has to be created. In the package's directory, a socket's name depends
   * on the port alone. A server outside the package's place gets its own directory, so that several
   * servers can use one port at different addresses. The directory is beside the data: inside, a
   * base backup would copy the socket's lock. Its path must not have a comma, which separates the
   * entries of this setting and of libpq's list of hosts; the latter does not know quotes.
   */
  public Optional<Path> ownSocketDirectory(Map<String, String> own) {
    Path data = layout.dataDirectory();
    Path beside = data.resolveSibling(data.getFileName() + ".socket");
    int length = (beside + "/.s.PGSQL." + layout.port()).getBytes(StandardCharsets.UTF_8).length;
    boolean suits =
        settings.socketDirectory().isEmpty()
            && layout.configIsInData()
            && !data.startsWith(machine.at("/var/lib"))
            && length <= LONGEST_SOCKET_PATH
            && !beside.toString().contains(",");
    return suits && !own.containsKey("unix_socket_directories")
        ? Optional.of(beside)
        : Optional.empty();
  }

  private static String atLeast(Map<String, String> own, String name) {
    Integer value = Ints.tryParse(own.getOrDefault(name, ""));
    return String.valueOf(Math.max(value == null ? 0 : value, SLOTS_AND_SENDERS));
  }

  /** Whether a server that listens at this address listens at all of the machine's. */
  public static boolean isAny(String address) {
    return address.equals("*") || IpAddresses.isWildcard(address);
  }
}
