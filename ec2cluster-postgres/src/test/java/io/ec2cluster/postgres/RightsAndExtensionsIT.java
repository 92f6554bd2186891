package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.host.Machine;
import io.ec2cluster.postgres.PostgresSettings.Database;
import io.ec2cluster.postgres.PostgresSettings.User;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.testing.standin.PackagedServer;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Passwords by reference, administrators, extensions and shares of the memory, with real servers.
 */
@Tag("ci")
@Timeout(600)
class RightsAndExtensionsIT {
  private static final String FIRST = "first " + TestSecrets.MARK;
  private static final String SECOND = "second " + TestSecrets.MARK;
  private static final String SHOP = "dbname=a \"b' \\c";

  private final TestCluster cluster = new TestCluster();
  private final PasswordReference password = cluster.store("app", FIRST);

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void administratorWorksOnTheDataAndLosesItsRightsWithTheKey() {
    Node node = node(11, true, settings -> settings);
    init(node);
    assertThat(as(node, "app", "CREATE TABLE t AS SELECT similarity('a', 'a') AS x").errors())
        .isEmpty();

    for (String allowed :
        List.of(
            "UPDATE t SET x = 2",
            "CREATE DATABASE own",
            "CREATE EXTENSION hstore",
            "SHOW data_directory",
            "SELECT pg_terminate_backend(0)")) {
      assertThat(as(node, "boss", allowed).errors()).as(allowed).doesNotContain("ERROR", "FATAL");
    }
    assertThat(cluster.sql(node, "SELECT pg_has_role('boss', 'pg_signal_backend', 'USAGE')"))
        .isEqualTo("t");
    boolean createsUsers = Integer.parseInt(cluster.sql(node, "SHOW server_version_num")) >= 160000;
    assertThat(as(node, "boss", "CREATE USER u; ALTER DATABASE own OWNER TO u").succeeded())
        .isEqualTo(createsUsers);

    cluster.sql(node, "CREATE ROLE mighty SUPERUSER; GRANT mighty TO app");
    reload(node, 0);
    assertThat(as(node, "boss", "SET ROLE mighty").errors()).contains("permission denied");
    cluster.sql(node, "DROP ROLE mighty");
    reload(node, 0);
    for (String denied :
        List.of(
            "GRANT pg_execute_server_program TO boss",
            "GRANT replicator TO boss",
            "COPY t TO PROGRAM 'true'",
            "SELECT pg_read_file('PG_VERSION')",
            "TABLE pg_authid",
            "ALTER SYSTEM SET work_mem = '1MB'",
            "CREATE EXTENSION file_fdw")) {
      assertThat(as(node, "boss", denied).errors())
          .as(denied)
          .containsAnyOf("permission denied", "must ");
    }
    assertThat(reload(node, 0).notes()).noneMatch(note -> note.contains("administrators"));

    reload(node(11, false, settings -> settings), 0);
    assertThat(as(node, "boss", "TABLE t").errors()).contains("permission denied");
    assertThat(as(node, "boss", "CREATE DATABASE more").errors()).contains("permission denied");
  }

  @Test
  void reloadSetsAChangedPasswordButNeverAKeptOne() throws IOException {
    Node node = node(11, false, settings -> settings);
    init(node);

    cluster.store("app", SECOND);
    reload(node, 0);
    assertThat(cluster.asApplication(node, "app", SECOND, "app", "SELECT").errors()).isEmpty();
    assertThat(as(node, "app", "SELECT").errors()).contains("password authentication failed");

    // As if another primary had set a newer one, which this node cannot read.
    cluster.sql(node, "ALTER ROLE app PASSWORD '" + FIRST + "'");
    Path stored = cluster.folder().resolve("cloud/ssm/app");
    Files.delete(stored);
    assertThat(reload(node, 2).message()).contains("postgres.users.", "ssm:/app does not exist");
    Files.createDirectory(stored);
    assertThat(reload(node, 0).notes()).anyMatch(note -> note.contains("stay as they are"));
    cluster.stop(node, "immediate");
    init(node);
    assertThat(as(node, "app", "SELECT").errors()).isEmpty();
  }

  @Test
  void extensionsAreCheckedOnEveryMemberAndWaitForTheirLibraries() {
    Node node = node(11, false, settings -> settings);
    Node replica = node(12, false, settings -> settings);
    init(node);
    init(replica);

    Node wrong = node(12, false, settings -> settings.databases(shop("pg_trgm", "nowhere")));
    assertThat(reload(wrong, 2).message()).contains("'nowhere'", "i-12", "install its package");

    // No extension of the server's own package needs a library at its creation, so this one
    // clashes.
    reload(node(11, false, settings -> settings.databases(shop("earthdistance"))), 0);
    assertThat(
            inShop(node, "SELECT earth() > 0; CREATE VIEW pg_stat_statements AS SELECT").output())
        .contains("t");
    Map<String, Database> more = shop("pg_stat_statements");
    assertThat(reload(node(11, false, settings -> settings.databases(more)), 5).message())
        .contains("pg_stat_statements", "was not created");
    Node loading =
        node(
            11,
            false,
            settings ->
                settings
                    .databases(more)
                    .settings(Map.of("shared_preload_libraries", "pg_stat_statements")));
    assertThat(reload(loading, 0).left())
        .anyMatch(note -> note.contains("was not created") && note.contains("waits for a restart"));
    inShop(node, "DROP VIEW pg_stat_statements");
    cluster.stop(node, "fast");
    cluster.start(node);
    reload(loading, 0);
    assertThat(inShop(node, "SELECT count(*) >= 0, earth() > 0 FROM pg_stat_statements").output())
        .contains("t|t");
  }

  @Test
  void sharesFollowTheMachineEvenAfterACrashAndAreComparedAsWritten() throws Exception {
    Node node =
        cluster.node(
            11,
            settings ->
                settings.settings(Map.of("shared_buffers", "25%", "effective_cache_size", "50%")));
    Machine here = PackagedServer.machine();
    Path root = cluster.ownedFolder("root");
    Path memory = Files.createDirectory(root.resolve("proc")).resolve("meminfo");
    Path bin = TestCluster.bin("psql").resolveSibling("");
    Machine machine =
        new Machine(
            root,
            List.of(bin, Path.of("/usr/bin"), Path.of("/usr/sbin")),
            here.user(),
            here.privileged());
    List<String> sizes = new ArrayList<>();

    for (int kilobytes : List.of(131072, 131000, 262144)) {
      Files.writeString(memory, "MemTotal:  " + kilobytes + " kB\n");
      EngineNode engine = cluster.engine(node, machine);
      assertThat(cluster.become(engine, Role.PRIMARY, TestCluster.founder(node)).outcome())
          .isEqualTo(Outcome.DONE);
      sizes.add(cluster.sql(node, "SHOW shared_buffers"));
      Maintenance maintenance = engine.maintenance().orElseThrow();
      assertThat(maintenance.state().pending()).isEmpty();
      assertThat(maintenance.unapplied()).isEmpty();
      assertThat(maintenance.state().settings())
          .containsEntry("shared_buffers", "25%")
          .containsKeys("users", "databases", "hba");
      cluster.stop(node, "immediate");
    }

    assertThat(sizes).containsExactly("32MB", "32MB", "64MB");
  }

  private static Map<String, Database> shop(String... extensions) {
    return Map.of(SHOP, new Database(Optional.of("app"), List.of(extensions)));
  }

  private CommandResult inShop(Node node, String sql) {
    return cluster.asApplication(node, "app", FIRST, SHOP, sql);
  }

  private Node node(int number, boolean admin, UnaryOperator<PostgresSettingsBuilder> change) {
    return cluster.node(
        number,
        settings ->
            change.apply(
                withPrograms(settings)
                    .users(
                        Map.of(
                            "app",
                                new User(
                                    Optional.empty(),
                                    Optional.of(password),
                                    false,
                                    false,
                                    List.of()),
                            "boss",
                                new User(
                                    Optional.empty(),
                                    Optional.of(password),
                                    admin,
                                    false,
                                    List.of())))
                    .databases(Map.of("app", new Database(Optional.empty(), List.of("pg_trgm"))))
                    .hba(
                        List.of(
                            "host all app,boss 127.0.0.0/8 scram-sha-256",
                            "local all all reject"))));
  }

  /** An administrator's rights depend on the version. */
  private static PostgresSettingsBuilder withPrograms(PostgresSettingsBuilder settings) {
    String folder = System.getProperty("ec2cluster.test.postgres-bin");
    return folder == null ? settings : settings.binDirectory(Path.of(folder));
  }

  private CommandResult as(Node node, String user, String sql) {
    return cluster.asApplication(node, user, FIRST, "app", sql);
  }

  private void init(Node node) {
    cluster.run(node, "init", InitOptions.defaults(), 0);
  }

  private Report reload(Node node, int exitCode) {
    return cluster.run(node, "reload", new NoSettings(), exitCode);
  }
}
