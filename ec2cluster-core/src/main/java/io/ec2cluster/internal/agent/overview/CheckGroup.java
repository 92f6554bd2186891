package io.ec2cluster.internal.agent.overview;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.health.status.StatusSnapshot;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The health checks of one topic.
 *
 * @param result the names of those that fail, or that none does
 */
record CheckGroup(String topic, Severity level, String result) {
  private static final String BACKUPS = "Backups";
  private static final String OTHER = "Other";

  /** A check belongs to the first topic that has one of the words of its name. */
  private static final ImmutableListMultimap<String, String> WORDS =
      ImmutableListMultimap.<String, String>builder()
          .putAll("Servers and writes", "primary", "server", "writes", "transaction", "collation")
          .putAll("Connections", "connections", "login", "pooler")
          .putAll("Replication", "replica", "replication", "slot", "platform", "standby")
          .putAll("Failover and DNS", "failover", "dns", "role")
          .putAll("Disks", "disk")
          .putAll(BACKUPS, "backup", "archive", "restore")
          .putAll("Certificates and secrets", "certificate", "secret")
          .putAll("Configuration", "config", "setting")
          .build();

  /** None unless the checks have just run. */
  static List<CheckGroup> of(KnownState known) {
    if (known.status().isEmpty()) {
      return List.of();
    }
    StatusSnapshot status = known.status().get();
    ImmutableListMultimap<String, HealthFinding> found =
        Multimaps.index(status.report().findings(), CheckGroup::topicOf);
    return Sets.union(WORDS.keySet(), found.keySet()).stream()
        .map(topic -> of(topic, found.get(topic), known.backedUp(), status.isPartlyChecked()))
        .toList();
  }

  private static CheckGroup of(
      String topic, List<HealthFinding> findings, boolean backedUp, boolean partly) {
    if (findings.isEmpty() && topic.equals(BACKUPS) && !backedUp) {
      return new CheckGroup(topic, Severity.UNKNOWN, "not set up");
    }
    if (findings.isEmpty()) {
      return partly
          ? new CheckGroup(topic, Severity.UNKNOWN, "none found, not all checked")
          : new CheckGroup(topic, Severity.GOOD, "no findings");
    }
    return new CheckGroup(
        topic,
        findings.stream().anyMatch(HealthFinding::isProblem) ? Severity.BAD : Severity.WARNING,
        findings.stream().map(HealthFinding::check).distinct().collect(Collectors.joining(", ")));
  }

  private static String topicOf(HealthFinding finding) {
    List<String> words = Splitter.on('-').splitToList(finding.check());
    return WORDS.entries().stream()
        .filter(entry -> words.contains(entry.getValue()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(OTHER);
  }
}
