package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Authority;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Postgres with the cluster's own authority, as its clients see it. */
@Tag("ci")
@Timeout(300)
class PostgresCertificatesIT {
  private static final String UNVERIFIED = "Postgres takes any server for a member";

  @Test
  void runningServerGetsACertificateAndRenewsItUnderAnOpenSession() throws Exception {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local())) {
      Node first = nodes.node(11);
      nodes.init(first).expect(0);
      try (Connection plain = connect(nodes, first, "disable")) {
        Authority.turnOn(first);
        nodes.run(first, "reload").expect(0);
        Path authority = Authority.printed(nodes);
        String before = shown(nodes, first, authority);

        try (Connection verified = connect(nodes, first, "verify-full&sslrootcert=" + authority)) {
          nodes.run(first, "certificates", "renew", "--force").expect(0);
          Eventually.holds(() -> assertThat(shown(nodes, first, authority)).isNotEqualTo(before));
          assertThat(List.of(plain.isValid(10), verified.isValid(10))).containsOnly(true);
        }
      }

      Node second = verifying(nodes.node(12));
      nodes.init(second).expect(0);
      nodes.assertReplicates(first, List.of(second));
    }
  }

  @Test
  void lostSecretShowsInStatusAndCostsNoFailover() throws Exception {
    try (PostgresNodes nodes =
        new PostgresNodes(BackEnd.local().failingOver(LoopbackPorts.free()))) {
      Node first = verifying(nodes.node(11));
      Node second = verifying(nodes.node(12));
      nodes.init(first).expect(0);
      nodes.init(second).expect(0);
      Path authority = Authority.printed(nodes);
      nodes.run(first, "certificates", "renew").expect(0);
      Files.delete(Authority.secret(nodes));
      nodes.run(second, "certificates", "renew").expect(2);
      ToolRun agent = nodes.start(first, "agent");
      nodes.start(second, "agent");
      Eventually.holds(() ->
          assertThat(nodes.status(first).expect(10).output())
              .contains("i-12: its certificate", "holds no authority"));
      nodes.awaitSuccess(first, "failover", "show");

      nodes.die(first, agent);
      Eventually.holds(() -> assertThat(nodes.primaryAddress()).contains(second.address()));
      nodes.awaitSuccess(first, "init");

      nodes.assertReplicates(second, List.of(first));
      assertThat(shown(nodes, first, authority)).isNotEqualTo(shown(nodes, second, authority));
    }
  }

  @Test
  void crashedPrimaryReturnsThoughItsNewSettingCannotBeMet() throws Exception {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local())) {
      Node first = nodes.node(11);
      nodes.init(first).expect(0);
      Authority.turnOn(first);
      Files.createDirectories(Authority.secret(nodes));
      assertThat(nodes.run(first, "reload").exitCode()).isNotZero();

      nodes.kill(first);
      nodes.awaitSuccess(first, "init");

      assertThat(nodes.isPrimary(first)).isTrue();
    }
  }

  @Test
  void runningReplicaIsToldHowToBeginVerifying() throws Exception {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local())) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      Authority.turnOn(first);
      nodes.init(first).expect(0);
      nodes.init(second).expect(0);

      assertThat(nodes.run(verifying(second), "reload").expect(2).text("message"))
          .contains("certificates renew");
      assertThat(nodes.sql(second, "SHOW primary_conninfo")).doesNotContain("verify-full");

      nodes.run(second, "certificates", "renew").expect(0);
      nodes.run(second, "reload").expect(0);

      nodes.awaitSql(
          second,
          "SELECT status FROM pg_stat_wal_receiver WHERE conninfo LIKE '%sslmode=verify-full%'",
          "streaming");
      nodes.assertReplicates(first, List.of(second));
    }
  }

  @Test
  void membersRefuseAServerWithAnotherCertificate() throws Exception {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local().with("", Authority.SETTING))) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      nodes.init(first).expect(0);
      nodes.init(second).expect(0);
      assertThat(nodes.status(second).output()).doesNotContain(UNVERIFIED);
      assertThat(
              nodes.sql(
                  first,
                  "SELECT DISTINCT type FROM pg_hba_file_rules WHERE 'replicator' = ANY (user_name)"))
          .isEqualTo("hostssl");

      showOtherCertificate(nodes, first);
      nodes.sql(first, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication");

      Eventually.holds(() ->
          assertThat(second.folder().resolve("data.log"))
              .content()
              .contains("certificate verify failed"));
      assertThat(nodes.sql(first, "SELECT count(*) FROM pg_stat_replication")).isEqualTo("0");
      assertThat(nodes.run(second, "reload").exitCode()).as("a reload does not end it").isNotZero();
      Node third = nodes.node(13);
      BackedUpNodes.configure(third, "\npostgres:\n", "\npostgres:\n  connect-timeout: 2s\n");
      assertThat(nodes.init(third).text("message"))
          .contains("no certificate of the cluster's authority");
      assertThat(third.data()).doesNotExist();
    }
  }

  @Test
  void aNewNodeThatRestoresTheClusterVerifiesToo() throws IOException {
    try (BackedUpNodes backed = new BackedUpNodes("")) {
      Node lost = backed.nodes.node(11);
      Node restored = backed.nodes.node(12);
      Authority.turnOn(lost);
      Authority.turnOn(restored);
      backed.found(lost);
      backed.nodes.kill(lost);

      backed.restore(restored, "latest", BackedUpNodes.ACCEPT).expect(0);

      assertThat(restored.folder().resolve("data.ec2cluster-tls/verify-members")).exists();
      assertThat(backed.nodes.status(restored).output()).doesNotContain(UNVERIFIED);
    }
  }

  private static void showOtherCertificate(PostgresNodes nodes, Node node) {
    String other = nodes.folder().resolve("other.pem").toString();
    Authority.run(
        List.of(
            "sh",
            "-ec",
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout \"$0\" >\"$0.crt\"; cat \"$0.crt\" >>\"$0\"; chown \"$1\" \"$0\"",
            other,
            nodes.user()));
    for (String setting : List.of("ssl_cert_file", "ssl_key_file")) {
      nodes.sql(node, "ALTER SYSTEM SET %s = '%s'".formatted(setting, other));
    }
    nodes.sql(node, "SELECT pg_reload_conf()");
    nodes.awaitSql(node, "SHOW ssl_key_file", other);
  }

  @Test
  void aRunningClusterVerifiesOnceAllItsNodesHaveCertificates() throws Exception {
    try (PostgresNodes nodes =
        new PostgresNodes(BackEnd.local().failingOver(LoopbackPorts.free()))) {
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      Node added = nodes.node(13);
      nodes.init(first).expect(0);
      nodes.init(second).expect(0);
      nodes.run(first, "reload").expect(0);

      Authority.turnOn(second);
      assertThat(nodes.run(second, "reload").expect(0).toString())
          .contains("i-11 could not be verified");
      Authority.turnOn(added);
      assertThat(nodes.init(added).expect(0).toString()).contains("i-11 has no certificate");
      nodes.assertReplicates(first, List.of(second, added));
      Authority.turnOn(first);
      nodes.run(first, "reload").expect(0);
      assertThat(nodes.status(second).output()).contains("on i-12 " + UNVERIFIED, "reload");

      for (Node replica : List.of(second, added)) {
        nodes.run(replica, "reload").expect(0);
        nodes.awaitSql(
            replica,
            "SELECT conninfo ~ 'sslmode=verify-ca' FROM pg_stat_wal_receiver WHERE status = 'streaming'",
            "t");
        assertThat(nodes.status(replica).output()).doesNotContain(UNVERIFIED);
      }
    }
  }

  @Test
  void onlyANewClusterHasToChoosePlainText() throws Exception {
    // The second address is reserved for documentation, so the server only warns of it.
    try (PostgresNodes nodes =
        new PostgresNodes(
            BackEnd.local().with("listen-addresses: [127.0.0.NUMBER, 192.0.2.1]", ""))) {
      Node first = nodes.node(11);
      assertThat(nodes.init(first).expect(2).text("message"))
          .contains("plain text", "certificates");
      assertThat(first.data()).doesNotExist();
      assertThat(nodes.zoneFile()).doesNotExist();

      BackedUpNodes.configure(first, "\npostgres:\n", "\npostgres:\n  sslmode: prefer\n");
      nodes.init(first).expect(0);
      assertThat(nodes.status(first).output()).doesNotContain("plain text");

      BackedUpNodes.configure(first, "  sslmode: prefer\n", "");
      nodes.stop(first);
      nodes.init(first).expect(0);
      nodes.init(nodes.node(12)).expect(0);
      assertThat(nodes.status(first).expect(0).output()).contains("tls-missing", "plain text");
    }
  }

  private static Node verifying(Node node) throws IOException {
    Files.writeString(
        node.folder().resolve("config.yaml"),
        "  sslmode: verify-full\n",
        StandardOpenOption.APPEND);
    Authority.turnOn(node);
    return node;
  }

  private static String shown(PostgresNodes nodes, Node node, Path authority) {
    return Authority.shown(authority, node.address(), nodes.port(), "-starttls", "postgres");
  }

  private static Connection connect(PostgresNodes nodes, Node node, String sslmode)
      throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/postgres?user=replicator&sslmode=%s"
            .formatted(node.address(), nodes.port(), sslmode));
  }
}
