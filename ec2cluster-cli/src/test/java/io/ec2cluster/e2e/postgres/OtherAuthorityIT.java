package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.postgres.TwoSites.Site;
import io.ec2cluster.e2e.support.Authority;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two clusters whose members verify each other, each by an authority of its own. */
@Tag("ci")
@Timeout(400)
class OtherAuthorityIT {
  private static final String STREAM =
      "SELECT substring(conninfo, 'sslmode=([a-z-]+)') FROM pg_stat_wal_receiver WHERE status = 'streaming'";

  @Test
  void aStandbyStreamsAndRewindsAndVerifiesItsSourceOnRequest() throws IOException {
    try (TwoSites sites = new TwoSites()) {
      Site east = sites.east;
      Site west = sites.west;
      Authority.turnOn(east.node);
      Authority.turnOn(west.node);
      sites.start(east.stream(east.node));
      west.nodes.awaitSql(west.node, STREAM, "prefer");
      assertThat(west.run("status").output()).doesNotContain("tls-missing");

      trust(west, east);
      west.run("reload").expect(0);
      west.nodes.awaitSql(west.node, STREAM, "verify-ca");

      west.nodes.stop(west.node);
      east.sql("ALTER SYSTEM SET archive_timeout = 0");
      east.sql("SELECT pg_reload_conf()");
      east.insert(99);
      east.nodes.kill(east.node);
      west.run("standby", "promote", BackedUpNodes.ACCEPT).expect(0);
      west.insert(2);
      east.follow(east.node, west, west.stream(west.node));
      assertThat(east.run("standby", "start").expect(0).toString()).contains("rewound");
      east.awaitRows("1,2");
    }
  }

  private static void trust(Site standby, Site source) throws IOException {
    configure(
        standby.node,
        "\npostgres:\n",
        "\npostgres:\n  foreign-sslrootcert: %s\n".formatted(Authority.printed(source.nodes)));
  }

  @Test
  void thePoolerVerifiesItsPrimaryAndStillForwardsAfterAMigration() throws Exception {
    int agentPort = LoopbackPorts.free();
    int poolerPort = LoopbackPorts.free();
    BackEnd backEnd =
        BackEnd.local()
            .setting("wal_level", "logical")
            .failingOver(agentPort)
            .with("hba: [hostssl all all 127.0.0.0/8 scram-sha-256]", Authority.SETTING);
    try (PostgresNodes older =
            new PostgresNodes(backEnd.with("pooler: true\n  pooler-port: " + poolerPort, ""));
        PostgresNodes newer = new PostgresNodes(backEnd)) {
      Node from = older.node(11);
      Node to = newer.node(21);
      configure(to, "{{cluster}}", "newdb");
      older.init(from).expect(0);
      newer.init(to).expect(0);
      older.sql(
          from,
          "CREATE ROLE app LOGIN PASSWORD 'app'; CREATE ROLE migrator LOGIN SUPERUSER REPLICATION PASSWORD 'migrator'");
      older.sql(from, "CREATE DATABASE shop OWNER app");
      older.start(from, "agent");
      newer.start(to, "agent");
      Eventually.holds(() -> assertThat(serverBehind(from, poolerPort)).isEqualTo(from.address()));
      assertThat(from.folder().resolve("data.pooler/tls.ini"))
          .content()
          .contains("server_tls_sslmode = verify-ca");

      Path password = Files.writeString(newer.folder().resolve("password"), "migrator");
      Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
      String source = from.address() + ":" + agentPort;
      newer.awaitSuccess(
          to, "migrate", "start", "--from", source, "--password-file", password.toString());
      newer.awaitSuccess(to, "migrate", "switch");
      Eventually.holds(() -> assertThat(serverBehind(from, poolerPort)).isEqualTo(to.address()));

      newer.awaitSuccess(to, "migrate", "switch", "--back");
      Eventually.holds(() -> assertThat(serverBehind(from, poolerPort)).isEqualTo(from.address()));
      assertThat(from.folder().resolve("data.pooler/foreign-tls.ini")).isEmptyFile();
    }
  }

  /** Or why the pooler refuses. */
  private static String serverBehind(Node node, int port) {
    String url =
        "jdbc:postgresql://%s:%d/shop?user=app&password=app&sslmode=require&socketTimeout=10&preferQueryMode=simple";
    try (Connection client = DriverManager.getConnection(url.formatted(node.address(), port));
        ResultSet row = client.createStatement().executeQuery("SELECT host(inet_server_addr())")) {
      return row.next() ? row.getString(1) : "no row";
    } catch (SQLException refused) {
      return refused.toString();
    }
  }
}
