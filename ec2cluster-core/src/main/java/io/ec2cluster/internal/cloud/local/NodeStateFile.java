package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.cloud.local.ProcessTable.Epoch;
import io.ec2cluster.internal.cloud.local.ProcessTable.ProcessIdentity;
import io.ec2cluster.internal.os.text.JsonMaps;
import io.ec2cluster.internal.os.text.JsonTree;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The file in which a node records its state for one cluster: {@code INSTANCE.CLUSTER.json}. */
final class NodeStateFile {

  /** Missing until the engine has run, and after the node has left. */
  private static final String ADDRESS = "address";

  private final LocalDirectory directory;
  private final String name;

  NodeStateFile(LocalDirectory directory, String instanceId, String cluster) {
    this.directory = directory;
    this.name = fileName(instanceId) + "." + fileName(cluster) + ".json";
  }

  /**
   * Encodes an instance id or a cluster name as part of a file name that cannot lead out of the
   * directory.
   */
  static String fileName(String identity) {
    return URLEncoder.encode(identity, StandardCharsets.UTF_8).replace(".", "%2E");
  }

  /** The instances that have recorded a state for a cluster. */
  static List<String> instances(LocalDirectory directory, String cluster) {
    String end = "." + fileName(cluster) + ".json";
    return directory.names().stream()
        .filter(name -> name.endsWith(end))
        .map(name -> name.substring(0, name.length() - end.length()))
        .filter(id -> !id.contains("."))
        .map(id -> URLDecoder.decode(id, StandardCharsets.UTF_8))
        .sorted()
        .toList();
  }

  /**
   * The recorded state; empty if the node has never recorded any.
   *
   * @throws EnvironmentException if the file is damaged
   */
  Optional<NodeState> find() {
    return directory.find(name).map(this::parsed);
  }

  void write(NodeState life) {
    directory.replace(name, json(life));
  }

  private static String json(NodeState life) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("boot-id", life.epoch().bootId());
    json.put("machine-id", life.epoch().machineId());
    json.put("pid-namespace", life.epoch().pidNamespace());
    json.put("phase", life.phase().label());
    write(json, "tool", life.tool());
    write(json, "engine", life.engine());
    life.address().ifPresent(address -> json.put(ADDRESS, address));
    return JsonMaps.compact(json) + "\n";
  }

  private static void write(
      Map<String, Object> json, String key, Optional<ProcessIdentity> process) {
    if (process.isPresent()) {
      json.put(key + "-pid", process.get().pid());
      json.put(key + "-start", process.get().start());
    }
  }

  private NodeState parsed(String text) {
    try {
      JsonTree object = JsonTree.parse(text);
      if (!object.isObject()) {
        throw new IllegalArgumentException("expected a JSON object");
      }
      Map<String, JsonTree> members = object.members();
      Epoch epoch =
          new Epoch(
              required(members, "boot-id"),
              required(members, "machine-id"),
              required(members, "pid-namespace"));
      return new NodeState(
          epoch,
          phase(required(members, "phase")),
          process(members, "tool"),
          process(members, "engine"),
          object.find(ADDRESS).flatMap(JsonTree::scalar));
    } catch (UsageException | IllegalArgumentException e) {
      throw new EnvironmentException(
          directory.file(name)
              + " is damaged: "
              + e.getMessage()
              + "; if nothing of the node runs, remove the file (nothing is proven by its absence)",
          e);
    }
  }

  private static NodeState.Phase phase(String label) {
    for (NodeState.Phase phase : NodeState.Phase.values()) {
      if (phase.label().equals(label)) {
        return phase;
      }
    }
    throw new IllegalArgumentException("unknown phase '" + label + "'");
  }

  private static Optional<ProcessIdentity> process(Map<String, JsonTree> members, String key) {
    return members.containsKey(key + "-pid")
        ? Optional.of(
            new ProcessIdentity(
                Long.parseLong(required(members, key + "-pid")),
                Long.parseLong(required(members, key + "-start"))))
        : Optional.empty();
  }

  private static String required(Map<String, JsonTree> members, String key) {
    JsonTree value = members.get(key);
    if (value == null) {
      throw new IllegalArgumentException("'" + key + "' is missing");
    }
    return value
        .scalar()
        .orElseThrow(
            () -> new IllegalArgumentException("'" + key + "' should be a text or a number"));
  }
}
