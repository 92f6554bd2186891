package io.ec2cluster.redis.internal.format;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.HostAndPort;
import com.google.common.primitives.Longs;
import io.ec2cluster.role.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** The answer of a server to {@code INFO}: its fields by name. */
public record ServerInfo(Map<String, String> fields) {
  /** How many replicas a primary needs for writes. {@code INFO} itself lacks this field. */
  public static final String WRITE_QUORUM = "min-replicas-to-write";

  /** The primary of a server that a handover has demoted. Nothing can listen at port 0. */
  public static final HostAndPort NOBODY = HostAndPort.fromParts("127.0.0.1", 0);

  private static final String MODULE = "module ";

  public ServerInfo {
    fields = ImmutableMap.copyOf(fields);
  }

  /**
   * A replica as its primary sees it.
   *
   * @param offset the offset that it has acknowledged
   * @param silence seconds since its last acknowledgement; it sends one every second
   */
  public record Replica(String host, int port, String state, long offset, long silence) {
    private static final long SILENT = 3;

    public boolean isOnline() {
      return state.equals("online");
    }

    public boolean isSilent() {
      return silence > SILENT;
    }
  }

  public static ServerInfo parse(String text) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : Splitter.on('\n').trimResults().omitEmptyStrings().split(text)) {
      int colon = line.indexOf(':');
      if (colon > 0 && !line.startsWith("#")) {
        String name = line.substring(0, colon);
        String content = line.substring(colon + 1);
        // Each module has a line, and all of them have the same name.
        fields.put(name.equals("module") ? MODULE + value(content, "name") : name, content);
      }
    }
    return new ServerInfo(fields);
  }

  /** A copy with one more field. */
  public ServerInfo with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(fields);
    more.put(name, value);
    return new ServerInfo(more);
  }

  public Optional<String> find(String name) {
    return Optional.ofNullable(fields.get(name));
  }

  public String get(String name) {
    return find(name).orElse("");
  }

  public long number(String name) {
    Long value = Longs.tryParse(get(name));
    return value == null ? -1 : value;
  }

  public boolean is(String name) {
    return get(name).equals("1");
  }

  public Role role() {
    return get("role").equals("master") ? Role.PRIMARY : Role.REPLICA;
  }

  /** Whether the server is a replica of {@link #NOBODY}. */
  public boolean followsNobody() {
    return role() == Role.REPLICA && number("master_port") == NOBODY.getPort();
  }

  public boolean isLoading() {
    return is("loading");
  }

  /** Whether the server rewrites its append-only file, or is about to. */
  public boolean writesAppendOnlyFile() {
    return is("aof_rewrite_in_progress") || is("aof_rewrite_scheduled");
  }

  /** The id of the history of its data. */
  public String replicationId() {
    return get("master_replid");
  }

  /** Where the data ends; on a replica, what it has applied. */
  public long offset() {
    return role() == Role.REPLICA ? number("slave_repl_offset") : number("master_repl_offset");
  }

  /**
   * Whether the offset says anything. A replica that has started empty or from append-only files,
   * or has begun a full copy, reports 1, where no command ends (server.c, {@code
   * genRedisInfoString}).
   */
  public boolean knowsPosition() {
    return role() == Role.PRIMARY || offset() != 1;
  }

  /**
   * How many bytes of another server's data are missing here; empty if the two have no common
   * history.
   */
  public OptionalLong behind(ServerInfo primary) {
    boolean comparable =
        replicationId().equals(primary.replicationId()) && offset() >= 0 && primary.offset() >= 0;
    return comparable
        ? OptionalLong.of(Math.max(0, primary.offset() - offset()))
        : OptionalLong.empty();
  }

  /** Whether a replica has its primary's data and receives its changes. */
  public boolean isLinked() {
    return get("master_link_status").equals("up") && !is("master_sync_in_progress");
  }

  /** The server's role, and the primary of a replica. */
  public String rank() {
    return role() == Role.PRIMARY
        ? role().label()
        : role().label() + " of " + get("master_host") + ":" + get("master_port");
  }

  /**
   * Whether a replica has had no link since it started, and so holds only what its files held. The
   * time is then -1, or in early releases of 6.2 counted from 1970.
   */
  public boolean hasNeverLinked() {
    long down = number("master_link_down_since_seconds");
    return get("master_link_status").equals("down")
        && (down < 0 || down > number("uptime_in_seconds") + 1);
  }

  /** The replicas that count for {@link #WRITE_QUORUM}; -1 while that is not in force. */
  public long goodReplicas() {
    return number("min_slaves_good_slaves");
  }

  /** The names of the loaded modules. */
  public Set<String> modules() {
    return fields.keySet().stream()
        .filter(name -> name.startsWith(MODULE))
        .map(name -> name.substring(MODULE.length()))
        .collect(ImmutableSet.toImmutableSet());
  }

  /** The number of keys in all databases. */
  public long keys() {
    return count("keys");
  }

  /** The number of keys that have a time to live. */
  public long expiringKeys() {
    return count("expires");
  }

  private long count(String kind) {
    long keys = 0;
    for (Map.Entry<String, String> field : fields.entrySet()) {
      if (field.getKey().matches("db\\d+")) {
        Long count = Longs.tryParse(value(field.getValue(), kind));
        keys += count == null ? 0 : count;
      }
    }
    return keys;
  }

  /** The replicas that are connected to this server. */
  public List<Replica> replicas() {
    List<Replica> replicas = new ArrayList<>();
    for (Map.Entry<String, String> field : fields.entrySet()) {
      if (field.getKey().matches("slave\\d+")) {
        String text = field.getValue();
        Long port = Longs.tryParse(value(text, "port"));
        Long offset = Longs.tryParse(value(text, "offset"));
        Long lag = Longs.tryParse(value(text, "lag"));
        replicas.add(
            new Replica(
                value(text, "ip"),
                port == null ? 0 : port.intValue(),
                value(text, "state"),
                offset == null ? -1 : offset,
                lag == null ? 0 : lag));
      }
    }
    return replicas;
  }

  private static String value(String text, String name) {
    for (String part : Splitter.on(',').split(text)) {
      if (part.startsWith(name + "=")) {
        return part.substring(name.length() + 1);
      }
    }
    return "";
  }
}
