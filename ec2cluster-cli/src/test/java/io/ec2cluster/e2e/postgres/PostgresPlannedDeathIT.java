package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.PlannedWorkDeaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deaths during planned work, with real Postgres servers. */
class PostgresPlannedDeathIT extends PlannedWorkDeaths<Node> {
  private final PostgresNodes nodes = new PostgresNodes(BackEnd.local().failingOver(agentPort));
  private String connectTimeout = "20s";

  PostgresPlannedDeathIT() throws IOException {}

  @Test
  void theOldPrimaryTakesOverFromItsPromotedSuccessor() throws IOException {
    Node primary = successorDies(2, "before-publish", "");

    assertThat(nodes.sql(primary, "SELECT pg_walfile_name(pg_current_wal_lsn())"))
        .as("timeline 2 was the successor's")
        .startsWith("00000003");
  }

  /** The waiting command holds the node's lock, which the takeover needs. */
  @Test
  @Tag("full")
  void theHandoverStopsWaitingForASuccessorThatIsReplaced() throws IOException {
    connectTimeout = "10m";

    successorDies(2, "after-publish", "");
  }

  @ParameterizedTest
  @CsvSource({"2, before-promote, false", "3, before-publish, true", "3, before-publish, false"})
  @Tag("full")
  void theSuccessorDiesWhileCommitsWaitForReplicas(int size, String phase, boolean strict)
      throws IOException {
    successorDies(size, phase, "synchronous: {replicas: 1, strict: %s}".formatted(strict));
  }

  @Test
  @Tag("full")
  void aStrictPrimaryDiesWhileItsOnlyReplicaRestarts() throws IOException {
    primaryDiesInRestartOf(1, "synchronous: {replicas: 1, strict: true}");
  }

  @Override
  protected PostgresNodes nodes() {
    return nodes;
  }

  @Override
  protected Node node(int number) throws IOException {
    Node node = nodes.node(number);
    Path file = node.folder().resolve("config.yaml");
    String settings = "  settings: {";
    Files.writeString(
        file,
        Files.readString(file)
            .replace(settings, "  connect-timeout: " + connectTimeout + "\n" + settings));
    return node;
  }

  @Override
  protected void write(Node primary) {
    nodes.sql(primary, "CREATE TABLE kept AS SELECT 7 AS n");
  }

  @Override
  protected void assertWritten(Node node) {
    assertThat(nodes.sql(node, "TABLE kept")).isEqualTo("7");
  }
}
