package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.documents.ShownCommand;
import io.ec2cluster.e2e.manual.ShownLines;
import io.ec2cluster.e2e.manual.Terminal;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ServerFolder;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The page on moving, by the shipped command, from the installed Postgres to the newest one. */
@Tag("ci")
@Timeout(600)
public class MigrateIT {
  /** The page whose lines are run here. */
  public static final String PAGE = "docs/operate/migrate.md";

  private static final String SHOWN_URL = "postgresql://master@old.example.com:5432";
  private static final String SHOWN_FILE = "/root/old.password";
  private static final String START =
      "ec2cluster migrate start --from " + SHOWN_URL + " --password-file " + SHOWN_FILE;
  private static final String COUNT = "SELECT count(*) FROM written";
  private static final int KILLED = 137;

  private Path folder;
  private PostgresNodes oldNodes;
  private PostgresNodes newNodes;
  private Node source;
  private Node target;
  private String url;
  private Path passwordFile;

  @BeforeEach
  void startClusters() throws IOException, SQLException {
    folder = ServerFolder.create();
    BackEnd logical = BackEnd.local().setting("wal_level", "logical");
    oldNodes = new PostgresNodes(logical);
    newNodes =
        new PostgresNodes(
            logical.with(
                "bin-directory: " + PackagedPostgres.NEWEST.bin(folder).orElseThrow(), ""));
    source = oldNodes.node(11);
    target = newNodes.node(21);
    oldNodes.init(source).expect(0);
    newNodes.init(target).expect(0);
    oldNodes.sql(
        source,
        "CREATE ROLE writer LOGIN PASSWORD 'writer'; CREATE ROLE master LOGIN SUPERUSER PASSWORD 'master'");
    oldNodes.sql(source, "CREATE DATABASE shop OWNER writer");
    shop(
        source,
        "CREATE TABLE written (writer text, id bigint, n serial PRIMARY KEY); INSERT INTO written VALUES ('first', 0)");
    url = "postgresql://master@%s:%d".formatted(source.address(), oldNodes.port());
    passwordFile = write("password", "master", "rw-------");
  }

  @AfterEach
  void stopClusters() throws IOException {
    newNodes.close();
    oldNodes.close();
    ServerFolder.delete(folder);
  }

  @Test
  void linesOfThePageDoWhatItSays() throws IOException, SQLException {
    ShownLines shown = ShownLines.all();
    try (Tool tool = new Tool(folder, Map.of())) {
      Terminal terminal =
          Terminal.in(folder, tool, shown, Files.createDirectory(folder.resolve("programs")))
              .on(target.folder());
      Map<String, String> places = Map.of(SHOWN_URL, url, SHOWN_FILE, passwordFile.toString());

      terminal.type(PAGE, START + " --dry-run", places);
      migrate("status").await().expect(11);
      terminal.type(PAGE, START, places);
      assertThat(terminal.type(PAGE, "ec2cluster migrate status").output())
          .contains("takes the writes", "shop      1 of 1", "ready to switch");
      terminal.type(PAGE, "ec2cluster migrate abort");
      newNodes.sql(target, "DROP DATABASE shop");

      start("--reverse").await().expect(0);
      terminal.type(PAGE, "ec2cluster migrate compare");
      terminal.type(PAGE, "ec2cluster migrate switch");
      shop(target, "INSERT INTO written VALUES ('on the new one', 0)");
      terminal.type(PAGE, "ec2cluster migrate switch --back");
      shop(source, "INSERT INTO written VALUES ('on the old one', 0)");
      migrate("switch").await().expect(0);
      assertThat(terminal.type(PAGE, "ec2cluster migrate finish").errors())
          .contains("the migration is finished: take a backup");
    }

    assertThat(shop(target, COUNT)).isEqualTo("3");
    assertThat(shown.left())
        .as("shown, and run between two clusters")
        .filteredOn(line -> line.place().startsWith(PAGE))
        .extracting(ShownCommand::text)
        .containsExactly(ForwardingIT.START, ForwardingIT.RECLAIM);
  }

  @Test
  void noTransactionFailsBehindPgBouncerOnTheWayForthAndBack() throws Exception {
    start("--reverse").await().expect(0);
    Path home = Files.createDirectory(folder.resolve("pooler"));
    int port = LoopbackPorts.free();
    String program = write("clients", shownScript(home, port), "rwx------").toString();
    try (LoopbackPooler pooler = new LoopbackPooler(oldNodes, home, "127.0.0.1", port)) {
      Eventually.holds(() -> assertThat(pooler.console("SHOW VERSION")).contains("PgBouncer"));
      assertThat(
              new ProcessBuilder(
                      program, "resume", source.address(), String.valueOf(oldNodes.port()))
                  .start()
                  .waitFor())
          .isZero();
      Process load = pooler.load();

      migrate("switch", "--client-command", program).await().expect(0);
      migrate("switch", "--back", "--client-command", program).await().expect(0);
      migrate("switch", "--client-command", program).await().expect(0);

      pooler.awaitServing(target);
      pooler.assertUnharmed(load, query -> shopOrFail(target, query));
    }
  }

  /** The page's script, for a pooler that calls the database {@code postgres}. */
  private static String shownScript(Path home, int port) throws IOException {
    String page = Files.readString(Path.of("..", PAGE));
    int begin = page.indexOf("#!/bin/sh");
    return page.substring(begin, page.indexOf("```", begin))
        .replace("psql ", "PGPASSWORD=of-the-console " + PostgresNodes.bin("psql") + " ")
        .replace("6432", String.valueOf(port))
        .replace("shop = ", "postgres = dbname=shop ")
        .replace("/etc/pgbouncer", home.toString());
  }

  @Test
  void eachCommandGoesOnAfterItWasKilled() throws SQLException {
    try (Connection slow = connect(source);
        Statement statement = slow.createStatement()) {
      statement.execute("BEGIN; SELECT txid_current()");
      // The slot waits for that transaction, and so does the session that the command leaves.
      ToolRun waiting = start();
      oldNodes.awaitSql(source, "SELECT count(*) FROM pg_replication_slots", "1");
      assertThat(migrate("abort").await().expect(3).text("message"))
          .contains("another migrate command");
      waiting.process().destroyForcibly().onExit().join();
      ToolRun repeated = start();
      statement.execute("COMMIT");
      repeated.await().expect(0);
    }

    // Behind the fence, before the decision.
    killSwitchAfter(3);
    assertThatThrownBy(() -> shop(source, COUNT)).hasMessageContaining("not currently accepting");
    assertThat(migrate("status").await().expect(10).output())
        .contains("switching", "unable to write");
    // The repeat has lifted the fence.
    killSwitchAfter(1);
    shop(source, "INSERT INTO written VALUES ('between the attempts', 0)");
    // After the decision.
    killSwitchAfter(4);
    migrate("abort").await().expect(3);
    migrate("finish").await().expect(3);
    // The clients are in.
    killSwitchAfter(1);
    shop(target, "INSERT INTO written VALUES ('on the new one', 0)");
    newNodes.killed(target, Moment.AFTER, 1, "migrate", "finish").expect(KILLED);
    migrate("finish").await().expect(0);

    assertThat(shop(target, COUNT)).isEqualTo("3");
    assertThatThrownBy(() -> shop(source, COUNT)).hasMessageContaining("not currently accepting");
    assertThat(oldNodes.sql(source, "SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
    assertThat(target.folder()).isDirectoryNotContaining("glob:**dump*");
  }

  private void killSwitchAfter(int step) {
    newNodes.killed(target, Moment.AFTER, step, "migrate", "switch").expect(KILLED);
  }

  private ToolRun start(String... more) {
    return migrate(
        Stream.concat(
                Stream.of("start", "--from", url, "--password-file", passwordFile.toString()),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private ToolRun migrate(String... words) {
    return newNodes.start(
        target, Stream.concat(Stream.of("migrate"), Stream.of(words)).toArray(String[]::new));
  }

  private Path write(String name, String text, String mode) throws IOException {
    return Files.setPosixFilePermissions(
        Files.writeString(folder.resolve(name), text), PosixFilePermissions.fromString(mode));
  }

  private Connection connect(Node node) throws SQLException {
    int port = (node.equals(source) ? oldNodes : newNodes).port();
    return DriverManager.getConnection(
        "jdbc:postgresql://%s:%d/shop".formatted(node.address(), port), "writer", "writer");
  }

  private String shop(Node node, String sql) throws SQLException {
    try (Connection connection = connect(node);
        Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : "";
    }
  }

  private String shopOrFail(Node node, String sql) {
    try {
      return shop(node, sql);
    } catch (SQLException failure) {
      throw new AssertionError(failure);
    }
  }
}
