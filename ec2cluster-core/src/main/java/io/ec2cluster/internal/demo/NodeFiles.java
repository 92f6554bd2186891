package io.ec2cluster.internal.demo;

import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.internal.settings.syntax.YamlWriter;
import java.nio.file.Path;
import java.util.Map;

/** Writes the files that tell a node its identity and its cluster. */
final class NodeFiles {
  private static final String HEADING =
      "# Configuration of one node of a demonstration: everything is on this machine.\n";

  private NodeFiles() {}

  /** The content of a metadata file, with what the metadata service would return on EC2. */
  static String metadata(DemoNode node) {
    return "{\"instance-id\": \"" + node.id() + "\", \"local-ipv4\": \"" + node.address() + "\"}\n";
  }

  /** The content of a configuration file. */
  static String configuration(
      String engine, Path localDirectory, Map<String, Object> section, Map<String, Object> more) {
    Map<String, Object> values =
        ImmutableMap.<String, Object>builder()
            .put("cluster", DemoCluster.NAME)
            .put("engine", engine)
            .put("cloud", "local")
            .put("local-dir", localDirectory.toString())
            .put("dns", names())
            .put(engine, section)
            .putAll(more)
            .buildOrThrow();
    return HEADING
        + YamlWriter.text(values, YAMLGenerator.Feature.MINIMIZE_QUOTES, Object::toString);
  }

  /** The configuration of an application that takes part in elections, or views the cluster. */
  static String application(Path localDirectory) {
    return YamlWriter.text(
        ImmutableMap.of(
            "cluster",
            DemoCluster.NAME,
            "cloud",
            "local",
            "local-dir",
            localDirectory.toString(),
            "dns",
            names()),
        YAMLGenerator.Feature.MINIMIZE_QUOTES,
        Object::toString);
  }

  private static Map<String, Object> names() {
    return ImmutableMap.<String, Object>builder()
        .put("zone", DemoCluster.ZONE.text())
        .put("primary-name", DemoCluster.PRIMARY_NAME.text())
        .put("replica-name", DemoCluster.REPLICA_NAME.text())
        // No resolver caches these names, so a restart need not wait for one.
        .put("replica-ttl", "1s")
        .put("target", "local-ipv4")
        .buildOrThrow();
  }
}
