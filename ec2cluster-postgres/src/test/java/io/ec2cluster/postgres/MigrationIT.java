package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.MigrationServers.SHOP;
import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;
import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.migration.MigrationStatus;
import io.ec2cluster.testing.standin.TestSecrets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrations that succeed, on real servers. */
@Tag("ci")
class MigrationIT {
  private final MigrationServers servers = new MigrationServers();

  @BeforeEach
  void startServers() {
    servers.create();
  }

  @AfterEach
  void stopServers() {
    servers.close();
  }

  @Test
  void databaseMovesUnderWritesWithoutASuperuser() {
    try (MigrationServers.Writer writer = servers.writer()) {
      servers.start(0);
      servers.setPasswordOfApp();
      MigrationStatus status = servers.status();
      assertThat(status.obstacles()).isEmpty();
      assertThat(status.databases().get(0).copiedTables()).contains(1);
      assertThatThrownBy(() -> servers.asApp(servers.target, "DELETE FROM orders"))
          .hasMessageContaining("read-only");
      assertThat(writer.failures()).isZero();

      servers.switchOver(0);

      writer.assertAllOn(servers.target);
    }
    assertThatThrownBy(() -> servers.sql(servers.source, SHOP, "SELECT 1"))
        .hasMessageContaining("not currently accepting connections");
    assertThat(servers.switchOver(0).steps()).isEmpty();
    servers.end("abort", 3);
    servers.end("finish", 0);
    servers.assertNothingIsLeft();
    TestSecrets.assertNoneIn(OwnedFiles.read(servers.target.data().resolveSibling("data.log")));
    assertThat(servers.status().state()).isEqualTo(MigrationStatus.State.NONE);
  }

  @Test
  void clientsGoForthAndBackAndForthAgain() {
    servers.useSuperuser();
    servers.sql(
        servers.source,
        "postgres",
        "ALTER DATABASE shop CONNECTION LIMIT 40; REVOKE CONNECT ON DATABASE shop FROM PUBLIC");
    try (MigrationServers.Writer writer = servers.writer()) {
      servers.start(0, "--reverse");
      servers.switchOver(0);
      writer.awaitProgress();
      assertThatThrownBy(() -> servers.asApp(servers.source, "SELECT 1"))
          .hasMessageContaining("too many connections");
      assertThat(servers.status().obstacles()).isEmpty();

      servers.switchOver(0, "--back");
      writer.awaitProgress();
      assertThat(servers.asApp(servers.source, "SHOW transaction_read_only")).isEqualTo("off");
      assertThatThrownBy(() -> servers.asApp(servers.target, "SELECT 1"))
          .as("a client that an outdated name leads to the former writer")
          .hasMessageContaining("too many connections");

      servers.switchOver(0);
      writer.assertAllOn(servers.target);
    }
    servers.end("finish", 0);

    assertThat(
            servers.asApp(
                servers.target, "SELECT datconnlimit FROM pg_database WHERE datname = 'shop'"))
        .isEqualTo("40");
    assertThatThrownBy(() -> servers.sql(servers.source, SHOP, "SELECT 1"))
        .hasMessageContaining("not currently accepting connections");
    servers.assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--reverse", "--offline"})
  void defaultsOfTheOwnerChangeNoValue(String method) {
    servers.useSuperuser();
    servers.asApp(
        servers.source,
        """
        CREATE TABLE kinds AS SELECT 1 AS id, '€' AS sign, pi(), interval '-1 day -2 hours' AS span,
          to_timestamp(86000) AS moment, ARRAY[NULL] AS nulls, 'part'::xml;
        ALTER TABLE kinds ADD PRIMARY KEY (id);
        CREATE MATERIALIZED VIEW days AS SELECT extract(day FROM moment) FROM kinds;
        """
            + UsersDefaults.of(SHOP));

    if (!method.equals("--offline")) {
      assertThat(servers.start(3, method).message()).contains("role=app", "RESET role");
      servers.asApp(servers.source, "ALTER DATABASE shop RESET role");
    }
    servers.start(0, method);
    servers.switchOver(0);

    servers.sql(servers.target, "postgres", "ALTER DATABASE shop RESET ALL");
    assertThat(
            servers.asApp(
                servers.target,
                "SELECT concat_ws(' ', sign, pi = pi(), span, (TABLE days)) FROM kinds"))
        .isEqualTo("€ t -1 days -02:00:00 2");
    assertThat(servers.asApp(servers.target, "SELECT count(*) FROM pg_db_role_setting"))
        .isEqualTo("0");
  }

  @Test
  void superuserRunsNoFunctionOfAUserOnTheSourceAndThoseOfTheCopyAreNamed() {
    servers.useSuperuser();
    servers.asApp(
        servers.source,
        UsersDefaults.TRIPWIRE
            + """
            CREATE FUNCTION on_source() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
              IF inet_server_addr() = '%s' AND current_setting('application_name') ~ 'ec2cluster migrate' THEN
                PERFORM public.tripwire();
              END IF;
              RETURN 0;
            END $$;
            CREATE FUNCTION audit() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM public.on_source(); END';
            CREATE TABLE keyless (n int);
            ALTER TABLE keyless REPLICA IDENTITY FULL;
            CREATE INDEX ON keyless ((n + on_source()));
            REVOKE SELECT ON keyless FROM app;
            """
                .formatted(servers.source.address()));
    servers.sql(
        servers.source,
        SHOP,
        "CREATE EVENT TRIGGER audit ON ddl_command_start EXECUTE FUNCTION audit()");

    assertThat(servers.run(servers.target, "start", servers.startOptions(), true).toString())
        .contains("public.on_source() of app");
    assertThat(servers.start(0).notes())
        .anyMatch(note -> note.contains("public.on_source() of app"));
    assertThat(
            servers.sql(
                servers.target,
                SHOP,
                "SELECT tableowner FROM pg_tables WHERE tablename = 'marker'"))
        .isEqualTo(TestCluster.serverUser());
    servers.switchOver(0);

    assertThat(servers.asApp(servers.target, "SELECT has_table_privilege('keyless', 'SELECT')"))
        .isEqualTo("f");
  }

  @Test
  void recordIsNotKeptInASchemaOfAUser() {
    servers.sql(
        servers.target,
        "postgres",
        "CREATE ROLE app; CREATE SCHEMA ec2cluster_migration AUTHORIZATION app");

    assertThat(servers.start(3).message()).contains("belongs to 'app', expected a superuser");
  }

  @Test
  void offlineMoveTakesWhatReplicationRefuses() {
    servers.asApp(
        servers.source,
        """
        CREATE UNLOGGED TABLE cache AS SELECT '{}'::json AS entry;
        SELECT lo_from_bytea(4711, convert_to(repeat('x', 1500000), 'UTF8'))
        """);
    assertThat(servers.start(3).message()).contains("--offline");
    try (MigrationServers.Writer writer = servers.writer()) {
      servers.start(0, "--offline");
      servers.setPasswordOfApp();
      servers.asApp(servers.source, "CREATE TABLE later AS SELECT 7 AS n");
      assertThat(writer.failures()).isZero();

      servers.switchOver(0);

      writer.assertAllOn(servers.target);
    }
    assertThat(servers.switchOver(3, "--back").message()).contains("offline move");
    assertThat(
            servers.asApp(
                servers.target, "SELECT concat(entry, n, length(lo_get(4711))) FROM cache, later"))
        .isEqualTo("{}71500000");
    servers.end("finish", 0);
    servers.assertNothingIsLeft();
  }

  @Test
  void oddNamesAndEveryKindOfRelationArrive() {
    String database = "it's \"ö\" a=b\\ :c/?%s";
    servers.sql(
        servers.source, "postgres", "CREATE DATABASE " + identifier(database) + " OWNER app");
    servers.sql(
        servers.source,
        database,
        """
        CREATE EXTENSION citext;
        SET ROLE app;
        CREATE SCHEMA "s'; --";
        ALTER DATABASE %s SET search_path = "s'; --", public;
        SET search_path = "s'; --", public;
        CREATE TABLE "a\t\\b :x %%s" ("k""ey" int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, t citext,
          at timestamptz DEFAULT now(), f float8 DEFAULT pi(), two int GENERATED ALWAYS AS (2) STORED);
        INSERT INTO "a\t\\b :x %%s" (t) VALUES ('x'), (NULL);
        CREATE TABLE parted (id int PRIMARY KEY) PARTITION BY HASH (id);
        CREATE TABLE even PARTITION OF parted FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE odd PARTITION OF parted FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        CREATE TABLE keyless (n int);
        ALTER TABLE keyless REPLICA IDENTITY FULL;
        CREATE SEQUENCE "un'used";
        CREATE MATERIALIZED VIEW z_first AS SELECT count(*) AS n FROM parted;
        CREATE VIEW between_them AS TABLE z_first;
        CREATE MATERIALIZED VIEW a_second AS TABLE between_them;
        """
            .formatted(identifier(database)));
    servers.start(0);
    servers.sql(
        servers.source,
        database,
        """
        INSERT INTO parted SELECT generate_series(1, 9);
        INSERT INTO keyless VALUES (1), (1), (2);
        DELETE FROM keyless WHERE n = 2;
        SELECT setval('"un''used"', 500, false)
        """);

    servers.switchOver(0);

    assertThat(
            servers.sql(
                servers.target,
                database,
                """
                SELECT concat_ws(' ', (TABLE a_second), (SELECT sum(n) FROM keyless), nextval('"un''used"'))
                """))
        .isEqualTo("9 2 500");
    assertThat(
            servers.sql(
                servers.target,
                database,
                "INSERT INTO \"a\t\\b :x %s\" DEFAULT VALUES RETURNING *"))
        .isEqualTo("3");
  }

  /** Some systems create a role for each user who logs in, which must not spoil the copy. */
  @Test
  void rolesAreBroughtUpToDateAtTheSwitchAndGainNoPowerOverTheNode() {
    servers.useSuperuser();
    servers.sql(
        servers.source,
        "postgres",
        "CREATE ROLE leaver LOGIN; CREATE ROLE team; GRANT team, pg_execute_server_program, pg_monitor TO app");
    servers.start(0);
    servers.sql(
        servers.source,
        "postgres",
        """
        DROP ROLE leaver; REVOKE team FROM app; CREATE ROLE "new'comer" LOGIN IN ROLE team;
        ALTER ROLE app SET search_path = "a, b", public; ALTER ROLE app SET work_mem = '7MB'
        """);

    servers.switchOver(0);

    assertThat(
            servers.asApp(
                servers.target,
                """
                SELECT concat_ws('|', current_setting('search_path'), current_setting('work_mem'),
                  pg_has_role('team', 'MEMBER'), pg_has_role('pg_monitor', 'MEMBER'),
                  pg_has_role('pg_execute_server_program', 'MEMBER'), pg_has_role('new''comer', 'team', 'USAGE'),
                  (SELECT rolcanlogin FROM pg_roles WHERE rolname = 'leaver'),
                  (SELECT rolsuper OR rolreplication FROM pg_roles WHERE rolname = 'master'))
                """))
        .isEqualTo("\"a, b\", public|7MB|f|t|f|t|f|f");
  }

  @Test
  void chosenDatabaseReplacesAnEmptyOneOverTlsWithAPasswordThatChanges() {
    Path certificate = servers.source.data().resolve("server.crt");
    String request =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=%1$s -addext subjectAltName=IP:%1$s -keyout %2$s -out %3$s"
            .formatted(
                servers.source.address(), certificate.resolveSibling("server.key"), certificate);
    assertThat(servers.oldCluster.program(Splitter.on(' ').splitToList(request)).succeeded())
        .isTrue();
    servers.sql(servers.source, "postgres", "ALTER SYSTEM SET ssl = on");
    servers.sql(servers.source, "postgres", "SELECT pg_reload_conf()");
    servers.sql(servers.source, "postgres", "CREATE DATABASE other");
    servers.sql(servers.target, "postgres", "CREATE DATABASE shop");
    servers.oldCluster.awaitSql(servers.source, "SHOW ssl", "on");

    for (String password : List.of(TestSecrets.MARK + "-first", TestSecrets.MARK + "-second")) {
      servers.oldCluster.sql(
          servers.source,
          "SET log_statement = none;\nSET password_encryption = 'scram-sha-256';\nALTER ROLE master PASSWORD "
              + literal(password));
      MigrateStartOptions options =
          new MigrateStartOptions(
              servers.url() + "?sslmode=verify-full&sslrootcert=" + certificate,
              Optional.empty(),
              Optional.of(servers.newCluster.store("old", password)),
              List.of(SHOP),
              false,
              false,
              false,
              Duration.ofMinutes(2));
      servers.run(servers.target, "start", options, 0);
    }
    servers.switchOver(0);

    assertThat(servers.sql(servers.target, SHOP, "SELECT count(*) FROM orders")).isEqualTo("1000");
    assertThat(
            servers.sql(servers.target, SHOP, "SELECT 1 FROM pg_database WHERE datname = 'other'"))
        .isEmpty();
    servers.sql(servers.source, "other", "CREATE TABLE still_open ()");
  }

  @Test
  void dryRunsChangeNothingAndAnAbortLeavesTheSourceAsItWas() {
    MigrateEndOptions plain = new MigrateEndOptions(Optional.empty(), false);
    servers.run(servers.target, "start", servers.startOptions(), true).orThrow();
    servers.assertNothingIsLeft();
    servers.start(0);
    servers
        .run(
            servers.target,
            "switch",
            MigrationServers.switchOptions(Duration.ofSeconds(9), Optional.empty()),
            true)
        .orThrow();
    servers.run(servers.target, "abort", plain, true).orThrow();
    assertThat(servers.status().state()).isEqualTo(MigrationStatus.State.STARTED);
    servers.end("finish", 3);
    servers.switchOver(3, "--back");

    servers.end("abort", 0);

    servers.asApp(servers.source, "DELETE FROM orders");
    servers.assertNothingIsLeft();
    assertThat(servers.sql(servers.target, SHOP, "SELECT count(*) FROM orders")).isEqualTo("1000");
    assertThat(servers.end("abort", 0).steps()).isEmpty();
    assertThat(servers.start(3).message()).contains("which is not empty: public.orders");
  }
}
