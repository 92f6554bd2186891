package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.PostgresSettings.Database;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.access.RolesWithShellAccess;
import io.ec2cluster.postgres.internal.replication.WritablePrimaryCheck;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import io.ec2cluster.testing.standin.AgentStandIns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Our sessions depend neither on the defaults nor on the objects of users. */
@Tag("ci")
@Timeout(180)
class SessionsIT {
  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11, SessionsIT::withPrograms);
  private final Node replica = cluster.node(12, SessionsIT::withPrograms);

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void replicaJoinsAndTakesOverWhateverUsersHaveSetOrCreated() throws InterruptedException {
    cluster.init(primary).orThrow();
    cluster.sql(
        primary,
        UsersDefaults.TRIPWIRE
            + """
            CREATE ROLE app;
            CREATE FUNCTION to_json(name) RETURNS json LANGUAGE plpgsql AS $$ BEGIN RAISE 'called'; END $$;
            CREATE VIEW public.pg_stat_wal_receiver AS SELECT tripwire();
            ALTER ROLE ALL SET statement_timeout = 1;
            ALTER ROLE ALL SET local_preload_libraries = missing;
            ALTER ROLE CURRENT_USER SET session_preload_libraries = missing;
            ALTER DATABASE postgres SET default_transaction_read_only = on;
            """
            + UsersDefaults.of("postgres"));

    cluster.init(replica).orThrow();
    for (Node asking : List.of(primary, replica)) {
      assertThat(new WritablePrimaryCheck(cluster.server(asking)).of(member(primary)))
          .singleElement()
          .asString()
          .contains("is on for the database");
    }
    cluster.stop(primary, "immediate");
    RunResult promotion = promote();

    assertThat(promotion.outcome()).as(promotion.message()).isEqualTo(Outcome.DONE);
    String question =
        "SELECT pg_is_in_recovery(), current_user, to_timestamp(0), chr(92) = '\\', 'a'::bytea, quote_ident('a');";
    assertThat(cluster.server(replica).sql().row(question).orElseThrow())
        .containsExactly(
            "f", TestCluster.serverUser(), "1970-01-01 00:00:00+00", "t", "\\x61", "a");
  }

  @Test
  void promotionGivesUpOnAServerThatRefusesItsQuestions() throws IOException {
    cluster.init(primary).orThrow();
    cluster.init(replica).orThrow();
    cluster.stop(replica, "fast");
    Files.writeString(replica.data().resolve("pg_hba.conf"), "local all all reject\n");
    cluster.start(replica);

    RunResult promotion = promote();

    assertThat(promotion.message()).contains("has refused the questions", "pg_hba.conf rejects");
    assertThat(replica.data().resolve("standby.signal")).exists();
  }

  @Test
  void extensionsAreCreatedOutOfTheReachOfUsersFunctionsOrNotAtAll() throws InterruptedException {
    String name = "host=é 'a\" %41/?\\";
    cluster.init(primary).orThrow();
    LocalSql sql = cluster.server(primary).sql();
    sql.administer("CREATE ROLE app; CREATE DATABASE " + identifier(name) + " OWNER app;");
    sql.administerIn(
        name,
        "SET ROLE app;"
            + UsersDefaults.TRIPWIRE
            + """
            CREATE FUNCTION public.format(text, name) RETURNS int LANGUAGE sql AS 'SELECT public.tripwire()';
            CREATE FUNCTION public.audit() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM public.tripwire(); END';
            RESET ROLE;
            CREATE EVENT TRIGGER audit ON ddl_command_start EXECUTE FUNCTION public.audit();
            """
            + UsersDefaults.of(identifier(name)));

    reload(name, List.of("pg_buffercache", "pg_trgm"), 0);
    Report refused = reload(name, List.of("earthdistance"), 5);

    assertThat(refused.message()).contains("public.format(text,name)", "as the superuser");
    String inPublic =
        "SELECT extname FROM pg_extension WHERE extnamespace = 'public'::regnamespace ORDER BY 1;";
    assertThat(sql.rowsIn(name, sql.options(), inPublic))
        .containsExactly(List.of("pg_buffercache"), List.of("pg_trgm"));
  }

  @Test
  void everyWayToTheMachineIsKnown() {
    cluster.init(primary).orThrow();
    Server server = cluster.server(primary);
    cluster.sql(
        primary,
        """
        CREATE ROLE u_plain CREATEDB IN ROLE pg_monitor, pg_signal_backend;
        GRANT SET ON PARAMETER session_replication_role TO u_plain;
        CREATE ROLE u_copies REPLICATION;
        CREATE ROLE u_runs IN ROLE pg_execute_server_program;
        CREATE ROLE u_writes; GRANT EXECUTE ON FUNCTION lo_export TO u_writes;
        CREATE ROLE u_member NOINHERIT IN ROLE u_writes;
        CREATE ROLE u_sets; GRANT ALTER SYSTEM ON PARAMETER archive_command TO u_sets;
        """);

    String harmless =
        "SELECT rolname FROM pg_roles r WHERE rolname ~ '^u_' AND NOT "
            + RolesWithShellAccess.condition(server.layout().version());

    assertThat(cluster.sql(primary, harmless)).isEqualTo("u_plain");
  }

  /** Version 11 does not tell at the login whether it is a standby. */
  @Test
  void driverReachesAnOldStandbyAndLeavesTheSessionAsItIs() throws Exception {
    Path bin = cluster.elevenBinaries();
    Node old =
        cluster.node(11, s -> s.binDirectory(bin).hba(List.of("host all app 127.0.0.0/8 trust")));
    cluster.init(old).orThrow();
    cluster.sql(
        old, "CREATE USER app; ALTER ROLE app SET default_transaction_isolation = serializable");
    cluster.stop(old, "fast");
    cluster.program(
        List.of("sh", "-c", "echo standby_mode = on >\"$0\"/recovery.conf", old.data().toString()));
    String log = old.data().resolve("standby.log").toString();
    cluster.program(
        List.of(bin.resolve("pg_ctl").toString(), "start", "-D", old.data().toString(), "-l", log));

    try (AgentStandIns agents = new AgentStandIns()) {
      agents.agree(AgentStandIns.primary(member(replica), 1), member(replica), member(old));
      String url =
          "jdbc:ec2cluster:postgresql://%s/postgres?user=app&targetServerType=secondary"
              .formatted(agents.at(member(old)));
      try (Connection connection = DriverManager.getConnection(url)) {
        assertThat(connection.getTransactionIsolation())
            .isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
      }
    }
  }

  private Report reload(String database, List<String> extensions, int exitCode) {
    Map<String, Database> databases =
        Map.of(database, new Database(Optional.of("app"), extensions));
    Node changed = cluster.node(11, s -> withPrograms(s).databases(databases));
    return cluster.run(changed, "reload", new NoSettings(), exitCode);
  }

  private RunResult promote() {
    return cluster.run(
        cluster.engine(replica).promote(TestCluster.promoted(replica, List.of(member(primary)))));
  }

  private Member member(Node node) {
    return new Member(node.id(), node.address(), cluster.port());
  }

  private static PostgresSettingsBuilder withPrograms(PostgresSettingsBuilder settings) {
    String folder = System.getProperty("ec2cluster.test.postgres-bin");
    return folder == null ? settings : settings.binDirectory(Path.of(folder));
  }
}
