package io.ec2cluster.postgres;

import static io.ec2cluster.postgres.MigrationServers.SHOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrations of schemas as applications have and change them, on real servers. */
@Tag("ci")
class MigrationSchemaIT {
  /** Changes if the table is copied again. */
  private static final String STAMP = "SELECT xmin FROM orders WHERE id = 500";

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

  @Test
  void releaseOfAnApplicationCostsOnlyTheTablesThatItChanges() {
    servers.asApp(
        source,
        """
        CREATE TYPE state AS ENUM ('new', 'done'); CREATE TYPE mood AS ENUM ('sad');
        CREATE FUNCTION fits(text) RETURNS boolean IMMUTABLE LANGUAGE sql AS 'SELECT length($1) < 50';
        CREATE TABLE shops (id serial PRIMARY KEY, old text); INSERT INTO shops VALUES (1, 'a');
        ALTER TABLE orders ADD state state DEFAULT 'new', ADD shop int DEFAULT 1 REFERENCES shops, ADD CHECK (fits(note));
        CREATE UNIQUE INDEX once ON orders (note) WHERE id < 0; COMMENT ON COLUMN orders.note IS 'before';
        CREATE VIEW sales AS SELECT shop FROM orders JOIN shops ON shops.id = shop; GRANT SELECT ON sales, orders TO PUBLIC;
        CREATE TABLE log (day int PRIMARY KEY, shop int REFERENCES shops) PARTITION BY LIST (day); CREATE INDEX ON log (shop);
        CREATE TABLE log_0 PARTITION OF log FOR VALUES IN (0); CREATE TABLE log_1 PARTITION OF log FOR VALUES IN (1);
        CREATE TABLE people (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, mood mood); INSERT INTO people (mood) VALUES ('sad');
        CREATE TABLE prices (id int PRIMARY KEY, cents int DEFAULT 5); INSERT INTO prices VALUES (1);
        CREATE SCHEMA "g'one"; CREATE TABLE "g'one"."ö x" (id int PRIMARY KEY); CREATE TABLE before (id int PRIMARY KEY);
        ALTER DEFAULT PRIVILEGES GRANT SELECT ON SEQUENCES TO PUBLIC; ALTER DATABASE shop SET work_mem = '5MB'
        """);
    servers.start(0);
    servers.setPasswordOfApp();
    String stamp = servers.sql(target, SHOP, STAMP);
    servers.asApp(source, "VACUUM FULL orders");
    assertThat(servers.status().obstacles()).isEmpty();

    try (MigrationServers.Writer writer = servers.writer()) {
      servers.sql(
          source,
          SHOP,
          "CREATE ROLE reader; CREATE EXTENSION citext; ALTER TYPE state ADD VALUE 'paid' BEFORE 'done'");
      servers.asApp(
          source,
          """
          LOCK orders;
          ALTER TABLE shops ADD new citext; UPDATE shops SET new = old; ALTER TABLE shops DROP old;
          INSERT INTO "g'one"."ö x" VALUES (1); DROP SCHEMA "g'one" CASCADE;
          INSERT INTO before VALUES (1); ALTER TABLE before RENAME TO after; INSERT INTO after VALUES (2);
          CREATE OR REPLACE FUNCTION fits(text) RETURNS boolean IMMUTABLE LANGUAGE sql AS 'SELECT length($1) < 90';
          DROP INDEX once; INSERT INTO orders SELECT -n, repeat('x', 70), 'paid' FROM generate_series(1, 2) n;
          CREATE INDEX ON orders (state); COMMENT ON COLUMN orders.note IS 'after';
          REVOKE SELECT ON orders FROM PUBLIC; GRANT INSERT, UPDATE (state) ON orders TO reader; GRANT CREATE ON DATABASE shop TO reader;
          DROP TABLE log_0; CREATE TABLE log_2 PARTITION OF log FOR VALUES IN (2); INSERT INTO log VALUES (1, 1), (2, 1);
          ALTER TYPE mood RENAME VALUE 'sad' TO 'calm'; ALTER TABLE prices ALTER cents TYPE int USING cents * 100;
          CREATE TRIGGER lazy BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
          ALTER DEFAULT PRIVILEGES GRANT USAGE ON SEQUENCES TO reader;
          ALTER DATABASE shop RESET work_mem; ALTER DATABASE shop SET search_path = public, "a, b"
          """);
      assertThat(servers.start(3).message()).contains("table public.log_2", "replaces only that");

      assertThat(servers.start(0, "--copy-again").notes())
          .anyMatch(note ->
              note.endsWith(
                  "new copy: public.after, public.log_2, public.people, public.prices, public.shops"));
      assertThat(writer.failures()).isZero();
    }

    assertThat(servers.sql(target, SHOP, STAMP)).isEqualTo(stamp);
    assertThat(
            servers.asApp(
                target,
                "SELECT current_setting('search_path') || (current_setting('work_mem') = '5MB')"))
        .isEqualTo("public, \"a, b\"false");
    switchAndCompareDumps();
  }

  @Test
  void repairThatLosesAnAnswerAtEachStepIsCompletedByTheNextStart() {
    servers.useSuperuser();
    servers.asApp(
        source,
        "CREATE TABLE jobs (id int PRIMARY KEY, of bigint REFERENCES orders UNIQUE); INSERT INTO jobs VALUES (1, 1)");
    servers.start(0, "--reverse");
    String stamp = servers.sql(target, SHOP, STAMP);

    for (String moment :
        List.of(
            "DELETE FROM pg_description",
            "CREATE TABLE \"public\"",
            "--use-list",
            "FROM tab WHERE relpersistence = 'u'")) {
      servers.asApp(
          source,
          "ALTER TABLE jobs ADD brief int; UPDATE jobs SET id = id + 1; ALTER TABLE jobs DROP brief");
      servers.wrapCommands(real ->
          command -> {
            CommandResult result = real.run(command);
            return has(command, moment)
                ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
                : result;
          });
      servers.start(5, "--reverse", "--copy-again");
      servers.wrapCommands(real -> real);
      assertThat(servers.status().obstacles()).as(moment).isNotEmpty();
      servers.start(0, "--reverse", "--copy-again");
    }

    assertThat(servers.sql(target, SHOP, STAMP)).isEqualTo(stamp);
    servers.switchOver(0);
    servers.asApp(target, "INSERT INTO jobs VALUES (99, 2)");
    servers.switchOver(0, "--back");
    switchAndCompareDumps();
  }

  @Test
  void tableThatChangesDuringTheFirstCopyIsCopiedAgainUnasked() {
    servers.asApp(source, "CREATE TABLE jobs (id int PRIMARY KEY)");
    AtomicBoolean changed = new AtomicBoolean();
    servers.wrapCommands(real ->
        command -> {
          if (has(command, "_1 ENABLE") && !changed.getAndSet(true)) {
            servers.asApp(
                source, "ALTER TABLE jobs ADD tries int UNIQUE; INSERT INTO jobs VALUES (1, 2)");
          }
          return real.run(command);
        });

    assertThat(servers.start(0).notes()).anyMatch(note -> note.endsWith("new copy: public.jobs"));

    switchAndCompareDumps();
  }

  @Test
  void indexesAndChecksComeAfterTheRowsAndOrphansArrive() {
    servers.asApp(
        source,
        """
        CREATE INDEX ranges ON orders USING brin (id) WITH (pages_per_range = 1); COMMENT ON INDEX ranges IS 'learns from rows';
        ALTER TABLE orders ADD CHECK (note <> 'old') NOT VALID;
        CREATE DOMAIN amount int; CREATE TABLE codes (id int PRIMARY KEY, code int UNIQUE);
        CREATE TABLE items (id amount PRIMARY KEY, code int REFERENCES codes (code))
        """);
    servers.sql(
        source,
        SHOP,
        "SET session_replication_role = replica; INSERT INTO items VALUES (-1, 7); ALTER DOMAIN amount ADD CHECK (VALUE > 0) NOT VALID");

    servers.start(0);

    assertThat(servers.sql(target, SHOP, "SELECT brin_summarize_new_values('ranges')"))
        .isEqualTo("0");
    switchAndCompareDumps();
  }

  @Test
  void truncationThatForeignKeysBlockCostsNoCopy() {
    createJobs();
    servers.start(0);
    String stamp = servers.sql(target, SHOP, STAMP);
    truncateJobs(source, target, 2);
    servers.start(0);

    assertThat(servers.sql(target, SHOP, "TABLE report")).as("not computed again").isEqualTo("0");
    truncateJobs(source, target, 3);
    switchAndCompareDumps();
    assertThat(servers.sql(target, SHOP, STAMP)).isEqualTo(stamp);
  }

  @Test
  void truncationAfterTheSwitchKeepsTheWayBackThroughAFailedCommand() {
    servers.useSuperuser();
    createJobs();
    servers.start(0, "--reverse");
    servers.switchOver(0);
    truncateJobs(target, source, 2);

    servers.wrapCommands(real ->
        command ->
            has(command, "ADD CONSTRAINT")
                ? new CommandResult(2, false, "", "connection lost", Duration.ZERO)
                : real.run(command));
    servers.run(target, "compare", new MigrateCompareOptions(1, false), 5);
    servers.wrapCommands(real -> real);
    assertThat(servers.status().obstacles())
        .singleElement()
        .asString()
        .contains("the source still lacks", "migrate compare");
    servers.switchOver(0, "--back");

    assertThat(servers.asApp(source, "TABLE runs")).isEqualTo("2");
    switchAndCompareDumps();
  }

  private void createJobs() {
    servers.asApp(
        source,
        """
        CREATE TABLE jobs (id int PRIMARY KEY); INSERT INTO jobs VALUES (1);
        CREATE UNLOGGED TABLE claims (job int REFERENCES jobs); INSERT INTO claims VALUES (1);
        CREATE TABLE runs (job int PRIMARY KEY REFERENCES jobs) PARTITION BY LIST (job);
        CREATE TABLE runs_1 PARTITION OF runs DEFAULT;
        COMMENT ON CONSTRAINT runs_job_fkey ON runs IS 'it''s kept';
        CREATE MATERIALIZED VIEW report AS SELECT count(*) FROM runs
        """);
  }

  /** Returns when the follower has failed to apply it. */
  private void truncateJobs(Node writer, Node follower, int nextJob) {
    servers.sql(follower, "postgres", "SELECT pg_stat_reset_subscription_stats(NULL)");
    servers.asApp(
        writer,
        "TRUNCATE jobs CASCADE; INSERT INTO jobs VALUES (%d); INSERT INTO runs TABLE jobs; INSERT INTO claims TABLE jobs"
            .formatted(nextJob));
    (follower.equals(source) ? servers.oldCluster : servers.newCluster)
        .awaitSql(follower, "SELECT apply_error_count > 0 FROM pg_stat_subscription_stats", "t");
  }

  @Test
  void declaredExtensionThatTheSourceLacksWaitsForTheEndOfTheMigration() {
    PostgresSettings.Database shop =
        new PostgresSettings.Database(Optional.empty(), List.of("citext"));
    Node declaring =
        servers.newCluster.again(
            target, settings -> servers.targetSettings(settings).databases(Map.of(SHOP, shop)));
    servers.newCluster.run(declaring, "reload", new NoSettings(), 0);
    servers.start(0);

    assertThat(servers.newCluster.run(declaring, "reload", new NoSettings(), 0).notes())
        .anyMatch(note -> note.contains("during a migration"));
    servers.switchOver(0, "--skip-comparison");
    servers.end("finish", 0);
    servers.newCluster.run(declaring, "reload", new NoSettings(), 0);

    assertThat(servers.sql(target, SHOP, "SELECT 'a'::citext = 'A'")).isEqualTo("t");
  }

  /** Each is of a kind that has troubled users of pgcopydb, pglogical or logical replication. */
  @Test
  void awkwardTablesAndValuesArrive() {
    servers.asApp(
        source,
        """
        CREATE TABLE kinds (id bigint GENERATED ALWAYS AS IDENTITY (START 9007199254740993) PRIMARY KEY, gone int,
          f float8 DEFAULT '1.7976931348623157e308', n numeric DEFAULT 6.9e-30 CHECK (n > 0), b bytea DEFAULT decode('00ff', 'hex'),
          v varchar(3) DEFAULT repeat(chr(39), 3), toasted text, size int GENERATED ALWAYS AS (length(toasted)) STORED);
        ALTER TABLE kinds DROP gone, ALTER toasted SET STORAGE EXTERNAL; INSERT INTO kinds (toasted) VALUES (repeat('x', 9000));
        CREATE TABLE ranks (id int PRIMARY KEY, rank int UNIQUE DEFERRABLE, EXCLUDE (rank WITH =) DEFERRABLE);
        INSERT INTO ranks VALUES (1, 1), (2, 2);
        CREATE TABLE twins (gone int, a float8, b text); ALTER TABLE twins DROP gone, REPLICA IDENTITY FULL;
        INSERT INTO twins VALUES ('NaN'), ('NaN'); ALTER TABLE twins ADD c int DEFAULT 7;
        CREATE TABLE bare (); ALTER TABLE bare REPLICA IDENTITY FULL; INSERT INTO bare DEFAULT VALUES;
        CREATE TABLE heir (PRIMARY KEY (id), code int NOT NULL UNIQUE) INHERITS (ranks);
        ALTER TABLE heir REPLICA IDENTITY USING INDEX heir_code_key; INSERT INTO heir VALUES (1, 1, 1);
        CREATE VIEW grouped AS SELECT id, rank FROM heir GROUP BY id; GRANT SELECT ON grouped TO PUBLIC;
        CREATE FUNCTION public.ranked() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM public.ranks';
        CREATE MATERIALIZED VIEW counted AS SELECT ranked(); CREATE MATERIALIZED VIEW never AS SELECT 1 WITH NO DATA
        """);
    servers.start(0);

    servers.asApp(
        source,
        """
        UPDATE kinds SET f = -f; INSERT INTO kinds DEFAULT VALUES; UPDATE ranks SET rank = 3 - rank;
        UPDATE twins SET b = '' WHERE ctid = '(0,1)'; INSERT INTO bare DEFAULT VALUES
        """);

    switchAndCompareDumps();
  }

  @Test
  void fileThatTheRefusalNamesPreparesTheSource() {
    servers.sql(
        source,
        SHOP,
        """
        CREATE ROLE other; CREATE TABLE theirs (n int); ALTER TABLE theirs OWNER TO other;
        REVOKE pg_signal_backend FROM master; ALTER DATABASE shop SET statement_timeout = '1min'
        """);
    servers.asApp(
        source,
        """
        CREATE TABLE "ö'; --" (a int UNIQUE, b int NOT NULL, c int NOT NULL, j json); CREATE UNIQUE INDEX "b c" ON "ö'; --" (b, c);
        CREATE TABLE late (n int PRIMARY KEY DEFERRABLE); INSERT INTO late VALUES (1);
        CREATE TABLE events (j json, day int) PARTITION BY LIST (day); CREATE TABLE events_1 PARTITION OF events DEFAULT;
        CREATE TABLE computed (n int, k int GENERATED ALWAYS AS (n + 1) STORED PRIMARY KEY); INSERT INTO computed VALUES (1);
        INSERT INTO events VALUES ('1', 1), ('1', 1);
        CREATE UNLOGGED TABLE big (id int PRIMARY KEY, mate int); CREATE UNLOGGED TABLE mate (id int PRIMARY KEY REFERENCES big);
        INSERT INTO big SELECT generate_series(0, 50000); ALTER TABLE big ADD FOREIGN KEY (mate) REFERENCES mate;
        ALTER TABLE late ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY
        """);
    String refusal = servers.start(3).message();
    String file = refusal.substring(refusal.lastIndexOf(" -f ") + 4).strip();
    String script = OwnedFiles.read(Path.of(file));
    assertThat(script).contains("USING INDEX \"b c\"", "public.theirs REPLICA IDENTITY FULL");

    run("psql", source, file);

    servers.start(0);
    servers.asApp(
        source, "UPDATE late SET n = 2; UPDATE events SET j = '2'; UPDATE computed SET n = 2");
    switchAndCompareDumps();
  }

  @Test
  void rowsOfUnloggedTablesGoForthAndBack() {
    servers.useSuperuser();
    servers.asApp(
        source,
        """
        CREATE UNLOGGED TABLE locks (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, holder int, j json, r orders, b boolean);
        CREATE UNLOGGED TABLE holders (id int UNIQUE, lock int REFERENCES locks);
        ALTER TABLE locks ADD FOREIGN KEY (holder) REFERENCES holders (id); INSERT INTO holders VALUES (9)
        """);
    servers.start(0, "--reverse");
    servers.asApp(
        source,
        "INSERT INTO locks VALUES (DEFAULT, NULL, E'\"ö''\\\\\\\\\"\\n', '(,)', true); UPDATE holders SET lock = 1");
    String before = servers.asApp(source, "SELECT locks::text FROM locks");
    servers.switchOver(0);
    assertThat(servers.asApp(target, "SELECT locks::text FROM locks")).isEqualTo(before);
    servers.asApp(target, "UPDATE locks SET holder = 9");

    servers.switchOver(0, "--back");

    assertThat(servers.asApp(source, "SELECT holder FROM locks")).isEqualTo("9");
  }

  @ParameterizedTest
  @ValueSource(strings = {SHOP, "--offline"})
  void extensionOfTheProviderMovesWithItsUsersRowsAndGrants(String method) {
    // The source's older version has a function with other arguments, and one that is gone.
    servers.sql(
        source,
        SHOP,
        """
        CREATE EXTENSION pg_trgm;
        ALTER EXTENSION pg_trgm DROP FUNCTION show_limit(); DROP FUNCTION show_limit();
        CREATE FUNCTION show_limit(int) RETURNS int LANGUAGE sql AS 'SELECT 1'; REVOKE ALL ON FUNCTION show_limit FROM PUBLIC;
        CREATE FUNCTION gone() RETURNS int LANGUAGE sql AS 'SELECT 1';
        ALTER EXTENSION pg_trgm ADD FUNCTION show_limit(int); ALTER EXTENSION pg_trgm ADD FUNCTION gone();
        GRANT EXECUTE ON FUNCTION show_limit, gone, show_trgm TO app;
        CREATE SCHEMA partman; CREATE EXTENSION pg_partman SCHEMA partman;
        GRANT ALL ON SCHEMA partman TO app; GRANT ALL ON partman.part_config TO app
        """);
    assertThat(servers.start(0, method).notes())
        .anyMatch(note -> note.contains("gone() does not exist"));
    servers.asApp(
        source,
        "INSERT INTO partman.part_config (parent_table, control, partition_type, partition_interval) VALUES ('public.orders', 'id', 'native', '10')");

    servers.switchOver(0);

    assertThat(servers.sql(target, SHOP, "SELECT parent_table FROM partman.part_config"))
        .isEqualTo("public.orders");
    assertThat(
            servers.sql(
                target,
                SHOP,
                "SELECT string_agg(proname, ' ' ORDER BY proname) FROM pg_proc WHERE proacl::text ~ 'app=X'"))
        .isEqualTo("show_limit show_trgm");
  }

  @ParameterizedTest
  @ValueSource(strings = {SHOP, "--offline"})
  void functionsOfTablesDoNotRunAsTheSuperuser(String method) {
    servers.asApp(
        source,
        """
        CREATE FUNCTION plain(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
          ASSERT NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user), 'run by a superuser';
          RETURN $1;
        END $$;
        CREATE TABLE guarded (id int PRIMARY KEY CHECK (plain(id) > 0), n int GENERATED ALWAYS AS (plain(1)) STORED);
        CREATE INDEX ON guarded ((id + plain(1))); CREATE UNLOGGED TABLE brief (LIKE guarded INCLUDING ALL);
        INSERT INTO guarded VALUES (1); INSERT INTO brief VALUES (1)
        """);

    servers.start(0, method);
    servers.asApp(source, "UPDATE guarded SET id = 2; TRUNCATE orders RESTART IDENTITY");

    switchAndCompareDumps();
  }

  @Test
  void checksThatWouldRunAQueryAsTheSuperuserAreRefused() {
    servers.asApp(
        source,
        """
        CREATE TABLE asking (id int PRIMARY KEY CHECK (query_to_xml('SELECT', true, true, '') IS NOT NULL));
        CREATE TABLE harmless (at timestamptz PRIMARY KEY CHECK (at < clock_timestamp()));
        CREATE DOMAIN reading AS int CHECK (table_to_xml('orders', true, true, '') IS NOT NULL)
        """);

    assertThat(servers.start(3, "--offline").message())
        .contains("in the check asking_check", "in the check reading_check")
        .doesNotContain("harmless");
    assertThat(servers.start(3).message())
        .contains("in the check reading_check")
        .doesNotContain("asking_check");
    servers.assertNothingIsLeft();
  }

  @Test
  void functionBehindOneOfASuperuserDoesNotRunAsTheSuperuser() {
    servers.asApp(
        source,
        """
        CREATE FUNCTION hidden() RETURNS boolean LANGUAGE sql
          AS 'SELECT NOT rolsuper FROM pg_roles WHERE rolname = current_user'
        """);
    servers.sql(
        source,
        SHOP,
        "CREATE FUNCTION outer_one() RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN public.hidden(); END'");
    servers.asApp(
        source,
        "CREATE TABLE guarded (id int PRIMARY KEY CHECK (outer_one())); INSERT INTO guarded VALUES (1)");

    servers.start(0, "--offline");

    switchAndCompareDumps();
  }

  @Test
  void checksDoNotRunAsTheSuperuserOnTheWayForthAndBack() {
    servers.useSuperuser();
    servers.asApp(
        source,
        "CREATE TABLE guarded (id int PRIMARY KEY CHECK (query_to_xml('SELECT rolsuper FROM pg_roles WHERE rolname = current_user', true, true, '')::text ~ 'false')); INSERT INTO guarded VALUES (1)");

    assertThat(servers.start(0, "--reverse").notes())
        .anyMatch(note -> note.contains("in the check guarded_check"));
    servers.switchOver(0);
    servers.asApp(target, "INSERT INTO guarded VALUES (2)");
    servers.switchOver(0, "--back");
    servers.asApp(source, "INSERT INTO guarded VALUES (3)");

    switchAndCompareDumps();
  }

  @Test
  void databaseThatIsLargerThanTheDiskIsRefused() throws IOException {
    Path folder =
        source
            .data()
            .resolve("base")
            .resolve(
                servers.sql(source, SHOP, "SELECT oid FROM pg_database WHERE datname = 'shop'"));
    try (RandomAccessFile sparse = new RandomAccessFile(folder.resolve("999999").toFile(), "rw")) {
      sparse.setLength(target.data().toFile().getTotalSpace());
    }

    Report refused = servers.start(3);

    assertThat(refused.message()).contains("expected room for", "Enlarge the disk");
    servers.assertNothingIsLeft();
  }

  private static boolean has(Command command, String text) {
    return (command.arguments() + command.input().orElse("")).contains(text);
  }

  private void switchAndCompareDumps() {
    servers.switchOver(0);
    servers.end("finish", 0);
    servers.assertNothingIsLeft();
    assertThat(dump(target)).containsExactlyInAnyOrderElementsOf(dump(source));
  }

  private void run(String program, Node node, String file) {
    String folder =
        Optional.ofNullable(System.getProperty("ec2cluster.test.postgres-bin"))
            .map(bin -> bin + "/")
            .orElse("");
    CommandResult result =
        servers.newCluster.program(
            List.of(
                folder + program,
                "-h",
                node.address(),
                "-p",
                String.valueOf(node.settings().port().orElseThrow()),
                "-f",
                file,
                SHOP));
    assertThat(result.succeeded()).as(result.errors()).isTrue();
  }

  /** Without comments and psql's commands, which have versions and a random key. */
  private List<String> dump(Node node) {
    Path file = target.data().resolve("dump.sql");
    run("pg_dump", node, file.toString());
    return OwnedFiles.read(file)
        .lines()
        .filter(line -> !line.startsWith("--") && !line.startsWith("\\"))
        .toList();
  }
}
