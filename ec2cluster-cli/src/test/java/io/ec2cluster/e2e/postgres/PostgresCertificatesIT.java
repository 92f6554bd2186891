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

      nodes.run(second, "certificates", "renew").expect(0);
      nodes.run(second, "reload").expect(0);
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
