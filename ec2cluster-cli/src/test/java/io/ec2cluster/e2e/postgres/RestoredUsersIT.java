package io.ec2cluster.e2e.postgres;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.ACCEPT;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.ROWS;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.testing.standin.Signals;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A restore brings back the rows of its time, and keeps today's users. */
@Tag("ci")
@Timeout(300)
class RestoredUsersIT {
  private static final String LEAKED = "leaked-" + TestSecrets.MARK;
  private static final String NEW = "new-" + TestSecrets.MARK;
  private static final String REPORTS = "reports: {password: 'ssm:/reports'}, ";
  private static final List<String> USERS = List.of("reports", "app", "shop", "shop_clone");

  private final BackedUpNodes backed = new BackedUpNodes("");
  private final PostgresNodes nodes = backed.nodes;
  private final Node node = nodes.node(11);

  RestoredUsersIT() throws IOException {}

  @AfterEach
  void stopCluster() throws IOException {
    backed.close();
  }

  @Test
  void noLoginThatWasTakenAwayComesBack() throws IOException {
    store("ssm/reports", LEAKED);
    Path file = store("app.password", LEAKED);
    store("secretsmanager/shop", secret("shop", LEAKED));
    configure(
        node,
        "  user:",
        """
          users: {%sapp: {password-file: %s, admin: true}, shop: {password: 'secretsmanager:shop'}}
          hba: ["host postgres reports,app,+shop 127.0.0.0/8 scram-sha-256"]
          user:\
        """
            .formatted(REPORTS, file));
    backed.found(node);
    store("secretsmanager/shop", secret("shop_clone", LEAKED));
    nodes.run(node, "reload").expect(0);
    assertThat(admittedWith(LEAKED)).isEqualTo(USERS);
    String time = backed.write(node, 2);
    backed.write(node, 3);

    nodes.sql(node, "ALTER ROLE app PASSWORD 'set in psql'");
    assertThat(backed.restore(node, time, ACCEPT).expect(3).errors()).contains("'app'", "touch");
    assertThat(nodes.sql(node, ROWS)).isEqualTo("1,2,3");

    configure(node, REPORTS, "");
    configure(node, ", admin: true", "");
    store("app.password", NEW);
    for (String owner : List.of("shop", "shop_clone")) {
      store("secretsmanager/shop", secret(owner, NEW));
      nodes.run(node, "reload").expect(0);
    }
    assertThat(admittedWith(LEAKED)).isEmpty();

    backed.restore(node, time, ACCEPT).expect(0);

    assertThat(nodes.sql(node, ROWS)).isEqualTo("1,2");
    assertThat(admittedWith(LEAKED)).isEmpty();
    assertThat(admittedWith(NEW)).containsExactly("app", "shop", "shop_clone");
    assertThat(nodes.sql(node, "SELECT rolcreatedb FROM pg_roles WHERE rolname = 'app'"))
        .isEqualTo("f");
  }

  @Test
  void aLoginThatIsTakenAwayDuringTheFetchDoesNotComeBack() throws Exception {
    store("ssm/reports", LEAKED);
    store("ssm/app", LEAKED);
    store("ssm/next", NEW);
    configure(
        node,
        "  user:",
        """
          users: {%sapp: {password: 'ssm:/app', admin: true}}
          hba: ["host postgres reports,app 127.0.0.0/8 scram-sha-256"]
          user:\
        """
            .formatted(REPORTS));
    backed.found(node);
    String time = backed.write(node, 2);
    backed.write(node, 3);

    for (List<String> edit :
        List.of(
            List.of(REPORTS, ""), List.of("ssm:/app", "ssm:/next"), List.of(", admin: true", ""))) {
      ToolRun restore =
          nodes.startWithText(node, "restore", "--to", time, ACCEPT).awaitOutput("fetch the data");
      Signals.send("STOP", restore.process().toHandle());
      try {
        configure(node, edit.getFirst(), edit.getLast());
        nodes.run(node, "reload").expect(0);
      } finally {
        Signals.send("CONT", restore.process().toHandle());
      }

      assertThat(restore.await().expect(3).errors()).contains("has changed meanwhile");
      assertThat(nodes.sql(node, ROWS)).isEqualTo("1,2,3");
    }
    backed.restore(node, time, ACCEPT).expect(0);

    assertThat(nodes.sql(node, ROWS)).isEqualTo("1,2");
    assertThat(admittedWith(LEAKED)).isEmpty();
    assertThat(admittedWith(NEW)).containsExactly("app");
  }

  private static String secret(String user, String password) {
    return "{\"username\": \"%s\", \"password\": \"%s\"}".formatted(user, password);
  }

  private Path store(String name, String text) throws IOException {
    Path file = nodes.folder().resolve("cloud").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
    BackedUpNodes.permit(file, "rw-------");
    return file;
  }

  private List<String> admittedWith(String password) {
    return USERS.stream().filter(user -> logsIn(user, password)).toList();
  }

  private boolean logsIn(String user, String password) {
    String url = "jdbc:postgresql://%s:%d/postgres".formatted(node.address(), nodes.port());
    try {
      DriverManager.getConnection(url, user, password).close();
      return true;
    } catch (SQLException refused) {
      assertThat(refused.getSQLState()).as(refused.getMessage()).startsWith("28");
      return false;
    }
  }
}
