package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two clusters, each with its own zone, port and repository. The west follows the east. */
final class TwoSites implements AutoCloseable {
  final Site east = new Site("maindb", 11);
  final Site west = new Site("drdb", 21);

  TwoSites() throws IOException {}

  /** A cluster and its first node. */
  static final class Site {
    final BackedUpNodes backed = new BackedUpNodes("");
    final PostgresNodes nodes = backed.nodes;
    final Node node;
    private final String name;

    private Site(String name, int number) throws IOException {
      this.name = name;
      this.node = node(number);
    }

    Node node(int number) throws IOException {
      Node made = nodes.node(number);
      configure(made, "engine: postgres\n", "engine: postgres\ncluster: " + name + "\n");
      configure(
          made,
          "jit: \"off\"",
          "jit: \"off\", archive_timeout: 2s, wal_retrieve_retry_interval: 200ms");
      return made;
    }

    /** Names the source. More keys each come after a comma. */
    void follow(Node member, Site source, String more) throws IOException {
      configure(
          member,
          "\npostgres:\n",
          "\npostgres:\n  standby: {from: %s%s}\n".formatted(source.backed.repository, more));
    }

    /** The key by which a standby streams from these members. */
    String stream(Node... members) {
      return Stream.of(members)
          .map(one -> "\"" + one.address() + ":" + nodes.port() + "\"")
          .collect(Collectors.joining(", ", ", stream: [", "]"));
    }

    ToolResult run(String... command) {
      return nodes.run(node, command);
    }

    String sql(String sql) {
      return nodes.sql(node, sql);
    }

    void insert(int row) {
      sql("INSERT INTO kept VALUES (%d)".formatted(row));
    }

    void awaitRows(String rows) {
      nodes.awaitSql(node, BackedUpNodes.ROWS, rows);
    }

    void assertStandby() {
      assertThat(sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
    }

    /** The names of the files in the repository. */
    List<String> files() throws IOException {
      return backed.files().stream()
          .filter(Files::isRegularFile)
          .map(file -> String.valueOf(file.getFileName()))
          .toList();
    }
  }

  /** Makes the east a primary with the row 1, and the west its standby. */
  void start(String more) throws IOException {
    east.backed.found(east.node);
    west.follow(west.node, east, more);
    west.run("init").expect(0);
  }

  @Override
  public void close() throws IOException {
    try {
      west.backed.close();
    } finally {
      east.backed.close();
    }
  }
}
