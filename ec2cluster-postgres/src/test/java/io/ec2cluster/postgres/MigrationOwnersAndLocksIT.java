package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.MigrationServers.SHOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.NoSettings;
import io.ec2cluster.postgres.PostgresSettings.User;
import io.ec2cluster.postgres.TestCluster.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move keeps what no dump has, and needs no more locks than the servers have. */
@Tag("ci")
class MigrationOwnersAndLocksIT {
  private static final String OWNERS =
      """
      SELECT string_agg(line, E'\\n' ORDER BY line) FROM pg_shdepend, pg_identify_object(classid, objid, 0),
        concat_ws(' ', type, identity, refobjid::regrole) line
      WHERE deptype = 'o' AND dbid = (SELECT oid FROM pg_database WHERE datname = 'shop') AND identity !~ 'ec2cluster'
      """;

  private final MigrationServers servers = new MigrationServers();
  private final Node source = servers.source;
  private final Node target = servers.target;

  @BeforeEach
  void startServers() {
    servers.create();
  }

  @AfterEach
  void stopServers() {
    servers.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {SHOP, "--offline"})
  void applicationKeepsItsExtensionsAndItsRightsOnSettings(String flag) {
    boolean grantsSettings =
        Integer.parseInt(servers.sql(source, SHOP, "SHOW server_version_num")) >= 150000;
    servers.asApp(source, "CREATE EXTENSION pg_trgm");
    servers.sql(source, SHOP, "ALTER SCHEMA public OWNER TO app; CREATE EXTENSION hstore");
    if (grantsSettings) {
      servers.sql(
          source,
          SHOP,
          "GRANT SET ON PARAMETER session_replication_role, dynamic_library_path TO app");
    }
    List<String> notes = servers.start(0, flag).notes();
    servers.asApp(source, "CREATE EXTENSION citext");
    servers.start(0, flag, "--copy-again");
    String owners = servers.sql(source, SHOP, OWNERS);
    servers.setPasswordOfApp();

    servers.switchOver(0);

    assertThat(servers.sql(target, SHOP, OWNERS))
        .contains("extension citext app")
        .isEqualTo(owners);
    servers.asApp(target, "ALTER EXTENSION pg_trgm UPDATE; DROP EXTENSION citext");
    if (grantsSettings) {
      servers.asApp(target, "SET session_replication_role = replica");
      assertThat(notes).anyMatch(note -> note.matches(".*only the source.*dynamic_library_path.*"));
    }
  }

  @Test
  void administratorManagesTheMovedRolesAfterwards() {
    User boss = new User(Optional.empty(), Optional.empty(), true, false, List.of());
    Node managed =
        servers.newCluster.again(
            target, settings -> servers.targetSettings(settings).users(Map.of("boss", boss)));
    servers.newCluster.run(managed, "reload", new NoSettings(), 0);
    servers.sql(source, SHOP, "CREATE ROLE seer BYPASSRLS");
    servers.start(0);
    servers.switchOver(0);

    servers.end("finish", 0);

    servers.newCluster.run(managed, "reload", new NoSettings(), 0);
    assertThat(
            servers.sql(
                target,
                SHOP,
                "SELECT concat(pg_has_role('boss', 'app', 'USAGE WITH ADMIN OPTION'), pg_has_role('boss', 'seer', 'MEMBER'))"))
        .isEqualTo("tf");
  }

  @Test
  void moreIndexesSequencesAndViewsThanLocksMoveAndMoreTablesAreRefused() {
    servers.sql(target, "postgres", "ALTER SYSTEM SET max_locks_per_transaction = 10");
    servers.sql(target, "postgres", "ALTER SYSTEM SET max_connections = 20");
    servers.newCluster.stop(target, "fast");
    servers.newCluster.start(target);
    onSource(250, "CREATE TABLE t%s (id int PRIMARY KEY)");
    assertThat(servers.start(3).message())
        .contains("takes 251 locks", "this cluster has room for 220", "max_locks_per_transaction");
    onSource(250, "DROP TABLE t%s");
    onSource(80, "CREATE TABLE t%s (id int PRIMARY KEY)");
    onSource(80, "CREATE MATERIALIZED VIEW v%1$s AS TABLE t%1$s");
    for (int round = 0; round < 25; round++) {
      onSource(80, "CREATE INDEX ON t%s (id)");
    }
    onSource(2000, "CREATE SEQUENCE s%1$s; SELECT setval(''s%1$s'', 7)");

    servers.start(0);
    servers.switchOver(0);

    assertThat(servers.sql(target, SHOP, "SELECT nextval('s2000') + count(*) FROM v80"))
        .isEqualTo("8");
  }

  private void onSource(int count, String statement) {
    servers.asApp(
        source,
        "DO $$ BEGIN FOR n IN 1..%d LOOP EXECUTE format('%s', n); END LOOP; END $$"
            .formatted(count, statement));
  }
}
