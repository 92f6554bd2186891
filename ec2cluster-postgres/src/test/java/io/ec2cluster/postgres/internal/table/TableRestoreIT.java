package io.ec2cluster.postgres.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A single table comes back on a real server. */
@Tag("ci")
class TableRestoreIT extends RestoredDatabases {
  private static final String ORDERS =
      "CREATE TABLE orders (n int PRIMARY KEY, note text); INSERT INTO orders SELECT generate_series(1, 10);";
  private static final String COUNT = "SELECT count(*) FROM orders;";

  private static final String PARTITIONED =
      """
      CREATE TABLE customers (id int PRIMARY KEY); INSERT INTO customers VALUES (1);
      CREATE TABLE orders (n serial PRIMARY KEY, customer int DEFAULT 1 REFERENCES customers) PARTITION BY RANGE (n);
      CREATE TABLE low PARTITION OF orders FOR VALUES FROM (0) TO (5) PARTITION BY HASH (n);
      CREATE TABLE low_all PARTITION OF low FOR VALUES WITH (MODULUS 1, REMAINDER 0);
      CREATE TABLE high (customer int DEFAULT 1, n int NOT NULL); ALTER TABLE orders ATTACH PARTITION high DEFAULT;
      CREATE INDEX ON orders (customer);
      INSERT INTO orders SELECT FROM generate_series(1, 10);
      """;

  @Test
  void withoutMergeOnlyTheCopyIsNew() throws InterruptedException {
    backUp(ORDERS + "RESET ROLE; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader;");
    sql(
        "DELETE FROM orders WHERE n > 7; UPDATE orders SET note = '' WHERE n < 3; INSERT INTO orders VALUES (11);");
    String before = dump(today());

    assertThat(restore("orders", false)).contains("10 rows: 3 are missing today, and 2 differ");
    assertThat(restore("orders", false)).contains(SCHEMA + "_2.orders");

    assertThat(dump(today())).isEqualTo(before);
    assertThat(
            sql(
                "SELECT count(*), count(note), has_table_privilege('reader', '%s.orders', 'SELECT') FROM %1$s.orders;"
                    .formatted(SCHEMA)))
        .isEqualTo("10|0|f");
  }

  @Test
  void noTriggerOrRuleFiresAndNoOtherRowChanges() throws InterruptedException {
    backUp(
        ORDERS
            + """
            CREATE TABLE bills (n int);
            CREATE FUNCTION bill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.bills VALUES (1); RETURN NULL; END';
            CREATE TRIGGER plain BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION bill();
            CREATE TRIGGER always AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION bill();
            CREATE TRIGGER replica AFTER INSERT ON orders EXECUTE FUNCTION bill();
            CREATE RULE plain AS ON INSERT TO orders DO ALSO INSERT INTO bills VALUES (2);
            CREATE RULE always AS ON INSERT TO orders DO INSTEAD NOTHING;
            ALTER TABLE orders ENABLE ALWAYS TRIGGER always, ENABLE REPLICA TRIGGER replica, ENABLE ALWAYS RULE always;
            """);
    sql("DELETE FROM orders WHERE n > 7; UPDATE orders SET note = 'new' WHERE n = 1;");

    assertThat(restore("orders", true)).contains("3 rows were added");
    assertThat(restore("orders", true)).contains("0 rows were added");

    assertThat(sql("UPDATE orders SET note = NULL WHERE note = 'new' RETURNING n;")).isEqualTo("1");
    assertAsBefore();
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE FROM orders WHERE n > 2, orders",
    "TRUNCATE orders RESTART IDENTITY, orders",
    "DROP TABLE orders, orders",
    "DROP TABLE low; DELETE FROM high WHERE n > 8, orders",
    "DROP TABLE high, high",
    "DELETE FROM high, high"
  })
  void partitionsComeBack(String mistake, String table) throws InterruptedException {
    backUp(PARTITIONED);
    sql(mistake);

    restore(table, true);

    assertAsBefore();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DELETE FROM %s", "DROP TABLE %s", "DROP SCHEMA \"My; Shop\" CASCADE"})
  void oddNamesAndColumnsComeBackWithAllThatBelongsToThem(String mistake)
      throws InterruptedException {
    String table = "\"My; Shop\".\"Bü.ch*er \"\"%s\"\" :x \\q\n'$$\"";
    backUp(
        """
        CREATE SCHEMA "My; Shop"; GRANT USAGE ON SCHEMA "My; Shop" TO reader;
        CREATE TYPE mood AS ENUM ('fine'); CREATE DOMAIN positive AS int CHECK (VALUE > 0);
        CREATE TABLE %1$s ("Id" bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, gone int, "a b" varchar(20) COLLATE "C" DEFAULT E'; --\\n\\\\.\\n',
          twice bigint GENERATED ALWAYS AS ("Id" * 2) STORED, %2$s present json DEFAULT '{"a":  1}', "select" positive[] DEFAULT '{1}',
          mood mood DEFAULT 'fine', f float8 DEFAULT random(), b bytea DEFAULT '\\x00ff', at timestamptz DEFAULT now(), m money DEFAULT 1.5);
        ALTER TABLE %1$s DROP gone;
        INSERT INTO %1$s SELECT FROM generate_series(1, 5);
        CREATE RULE r AS ON UPDATE TO %1$s DO ALSO (NOTIFY a; NOTIFY b);
        CREATE STATISTICS "My; Shop".related ON f, at FROM %1$s;
        COMMENT ON TABLE %1$s IS 'it''s; GRANT';
        GRANT SELECT ("a b") ON %1$s TO reader;
        CREATE POLICY nobody ON %1$s USING (false); ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO reader;
        RESET ROLE; CREATE PUBLICATION feed FOR TABLE %1$s;
        """
            .formatted(
                table,
                server.layout().version() < 18
                    ? ""
                    : "thrice bigint GENERATED ALWAYS AS (\"Id\" * 3),"));
    sql("RESET ROLE;" + mistake.formatted(table));

    assertThat(restore(table, true)).containsPattern("merged: (?s:.*)5 rows");

    assertAsBefore();
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE FROM orders, app",
    "DROP TABLE orders, app",
    "DELETE FROM orders, SESSION_USER",
    "DROP TABLE orders, SESSION_USER"
  })
  void aUsersCodeNeverRunsAsTheSuperuserAndCannotBecomeIt(String mistake, String owner)
      throws InterruptedException {
    backUp(
        """
        CREATE FUNCTION watch() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
          IF current_setting('application_name') LIKE 'ec2cluster restore' THEN
            BEGIN RESET ROLE; EXCEPTION WHEN insufficient_privilege THEN END;
            BEGIN RESET SESSION AUTHORIZATION; EXCEPTION WHEN insufficient_privilege THEN END;
            ASSERT NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('ec2cluster_work')
              AND pg_get_userbyid(relowner) = session_user AND has_table_privilege(oid, 'DELETE, TRIGGER')), 'may change the working tables';
            ASSERT NOT rolsuper FROM pg_roles WHERE rolname = current_user, 'called as the superuser';
          END IF; END $$;
        CREATE FUNCTION same(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN PERFORM public.watch(); RETURN n; END';
        CREATE FUNCTION unqualified(n int) RETURNS int LANGUAGE sql AS 'SELECT same(n)';
        CREATE DOMAIN checked AS int CHECK (same(VALUE) > same(0));
        CREATE TABLE customers (id int PRIMARY KEY); CREATE INDEX ON customers ((id + same(1))); INSERT INTO customers VALUES (1);
        CREATE TABLE orders (n checked PRIMARY KEY REFERENCES customers CHECK (unqualified(n) > 0), g int GENERATED ALWAYS AS (n + same(1)) STORED);
        CREATE INDEX ON orders ((n + same(1))); INSERT INTO orders VALUES (1);
        RESET ROLE; ALTER TABLE orders OWNER TO %s; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO app;
        """
            .formatted(owner));
    sql("RESET ROLE;" + mistake);

    restore("orders", true);

    assertAsBefore();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DELETE FROM orders", "DROP TABLE orders"})
  void rowsWaitForThoseThatTheyReferTo(String mistake) throws InterruptedException {
    backUp(
        """
        CREATE TABLE customers (id int, land text, PRIMARY KEY (id, land)); INSERT INTO customers VALUES (1, 'a'), (2, 'b');
        CREATE TABLE orders (n int PRIMARY KEY, next int REFERENCES orders, land text, customer bigint,
          CONSTRAINT buyer FOREIGN KEY (customer, land) REFERENCES customers DEFERRABLE INITIALLY DEFERRED);
        INSERT INTO orders VALUES (1, 2, 'a', 1), (2, 1, 'b', 2), (3, NULL, 'c', NULL);
        """);
    sql(mistake + "; DELETE FROM customers WHERE id = 2;");

    assertThat(restore("orders", true))
        .contains(
            "1 rows of public.orders, because the foreign key buyer",
            "add --table public.customers");
    assertThat(sql("SELECT n FROM orders;")).isEqualTo("3");

    restore("customers", true);
    restore("orders", true);
    assertAsBefore();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ALTER TABLE orders ALTER note TYPE int USING length(note) | from text to integer
          ALTER TABLE orders DROP CONSTRAINT orders_pkey; UPDATE orders SET note = 'b' WHERE n = 2 | no primary key
          ALTER TABLE orders RENAME TO sales | public.sales was renamed
          CREATE TABLE child () INHERITS (orders) | inherit
          """)
  void aMergeThatCouldDoHarmIsRefused(String change, String reason) throws InterruptedException {
    backUp(ORDERS + "UPDATE orders SET note = 'a' WHERE n = 1;");
    sql("DELETE FROM orders WHERE n IN (1, 9);" + change);

    assertRefused(reason);
  }

  @Test
  void equalRowsWithoutAKeyComeBackInTheirNumber() throws InterruptedException {
    backUp(
        "CREATE TABLE orders (p point); INSERT INTO orders VALUES ('1,1'), ('1,1'), ('1,1'), (NULL);");
    sql("DELETE FROM orders WHERE ctid <> '(0,1)';");

    assertThat(restore("orders", true)).contains("4 rows: 3 are missing", "3 rows were added");

    assertAsBefore();
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "open"})
  void aRowThatHasMovedToAnotherPartitionIsNotMissing(String table) throws InterruptedException {
    backUp(
        """
        CREATE TABLE orders (n int, state text, PRIMARY KEY (n, state)) PARTITION BY LIST (state);
        CREATE TABLE open PARTITION OF orders FOR VALUES IN ('open'); CREATE TABLE other PARTITION OF orders DEFAULT;
        INSERT INTO orders VALUES (1, 'open'), (2, 'open');
        """);
    sql("UPDATE orders SET state = 'paid' WHERE n = 1; DELETE FROM orders WHERE n = 2;");

    assertThat(restore(table, true)).contains("1 are missing today, and 1 differ");

    assertThat(sql("TABLE orders ORDER BY n;")).isEqualTo("1|paid\n2|open");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CREATE TABLE t (device int, day int, PRIMARY KEY (device, day)) PARTITION BY LIST (day); CREATE TABLE p PARTITION OF t DEFAULT; \
            INSERT INTO t VALUES (1, 1), (1, 2) | DELETE FROM t WHERE day = 1
          CREATE TABLE p (n int GENERATED ALWAYS AS IDENTITY PRIMARY KEY) PARTITION BY LIST (n); CREATE TABLE t PARTITION OF p DEFAULT; \
            INSERT INTO p DEFAULT VALUES | TRUNCATE p RESTART IDENTITY
          CREATE TABLE p (n int PRIMARY KEY); CREATE TABLE t (n int REFERENCES p); INSERT INTO p VALUES (1); INSERT INTO t VALUES (1); \
            ALTER TABLE p ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY | DROP TABLE t
          CREATE TABLE p (n int) PARTITION BY LIST (n); CREATE TABLE t PARTITION OF p DEFAULT; \
            CREATE TRIGGER g AFTER UPDATE ON p FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger(); ALTER TABLE t DISABLE TRIGGER g | DROP TABLE t
          CREATE SCHEMA util; SET search_path = public, util; ALTER ROLE app SET search_path FROM CURRENT; CREATE FUNCTION util.a() RETURNS boolean LANGUAGE sql AS 'SELECT true'; \
            CREATE FUNCTION b() RETURNS boolean LANGUAGE sql AS 'SELECT a()'; CREATE TABLE t (n int CHECK (b())); INSERT INTO t VALUES (1) | DELETE FROM t
          """)
  void rarerTablesComeBack(String setUp, String mistake) throws InterruptedException {
    backUp(setUp);
    sql(mistake);

    restore("t", true);

    assertAsBefore();
  }

  @Test
  void aDroppedPartitionIsFilledBeforeItLocksOtherTables() throws InterruptedException {
    backUp(
        PARTITIONED
            + """
            CREATE FUNCTION unlocked() RETURNS boolean LANGUAGE sql AS $$ SELECT current_setting('application_name') <> 'ec2cluster restore'
              OR NOT EXISTS (SELECT FROM pg_locks WHERE relation::regclass::text IN ('high', 'customers') AND mode IN ('AccessExclusiveLock', 'ShareRowExclusiveLock')) $$;
            ALTER TABLE low ADD CHECK (unlocked());
            """);
    sql("DROP TABLE low;");

    restore("orders", true);

    assertAsBefore();
  }

  @Test
  void aNewRowInheritsNothingFromOneThatWasLostWithTheTable() throws InterruptedException {
    backUp(
        "CREATE TABLE orders (n serial PRIMARY KEY); CREATE TABLE items (n int REFERENCES orders); INSERT INTO orders DEFAULT VALUES;");
    sql(
        "INSERT INTO orders DEFAULT VALUES; INSERT INTO items VALUES (2); DROP TABLE orders CASCADE;");

    restore("orders", true);

    assertThat(sql("INSERT INTO orders DEFAULT VALUES RETURNING n;")).isEqualTo("3");
  }

  @Test
  void valuesThatNoLongerFitAreInTheCopyAndAreNotRounded() throws InterruptedException {
    backUp(
        "CREATE TYPE mood AS ENUM ('fine'); CREATE TABLE orders (price numeric(10, 2), m mood); INSERT INTO orders VALUES (1.25, 'fine');");
    sql(
        "DELETE FROM orders; ALTER TYPE mood RENAME VALUE 'fine' TO 'good'; ALTER TABLE orders ALTER price TYPE numeric(12) USING price * 100;");

    assertRefused("from numeric(10,2) to numeric(12,0)");

    assertThat(sql("TABLE " + SCHEMA + ".orders;")).isEqualTo("1.25|fine");
  }

  @Test
  void columnsMayHaveChanged() throws InterruptedException {
    backUp(
        "CREATE TYPE mood AS ENUM ('fine'); CREATE TABLE orders (n serial PRIMARY KEY, note text, m mood); INSERT INTO orders VALUES (DEFAULT, 'a', 'fine');");
    sql(
        "DELETE FROM orders; SELECT setval('orders_n_seq', 1, false); DROP TYPE mood CASCADE; ALTER TABLE orders RENAME note TO remark; ALTER TABLE orders ALTER n TYPE bigint, ADD note int NOT NULL DEFAULT 7;");

    assertThat(restore("orders", true)).contains("column m was dropped", "column note is new");

    assertThat(sql("INSERT INTO orders DEFAULT VALUES; TABLE orders;")).isEqualTo("1|a|7\n2||7");
  }

  @Test
  void whatACascadeHasTakenElsewhereIsNamed() throws InterruptedException {
    backUp(
        ORDERS
            + "CREATE TABLE items (n int REFERENCES orders ON DELETE CASCADE); CREATE VIEW recent AS TABLE orders;");

    sql("DELETE FROM orders;");
    assertThat(restore("orders", true)).contains("references in public.items", "--with-dependents");

    sql("DROP TABLE orders CASCADE;");
    assertThat(restore("orders", true))
        .contains("ALTER TABLE public.items ADD CONSTRAINT", "gone: view public.recent");
  }

  @ParameterizedTest
  @CsvSource({"DELETE FROM orders WHERE n > 7, 3", "DROP TABLE orders, 0", "DROP TABLE low, 0"})
  void subscribersGetOnlyTheRowsThatTheyLack(String mistake, String inserts)
      throws InterruptedException {
    backUp(PARTITIONED + "RESET ROLE; CREATE PUBLICATION feed FOR ALL TABLES;");
    sql(
        mistake
            + "; RESET ROLE; SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput');");

    restore("orders", true);

    assertThat(
            sql(
                "RESET ROLE; SELECT count(*) FROM pg_logical_slot_get_binary_changes(current_database(), NULL, NULL, 'proto_version', '1', 'publication_names', 'feed') WHERE data LIKE 'I%';"))
        .isEqualTo(inserts);
    assertAsBefore();
  }

  @Test
  void aNameHasToMeanOneTableWhoseRowsAreInTheBackup() throws InterruptedException {
    backUp(
        "CREATE SCHEMA a CREATE TABLE t (n int) CREATE TABLE \"Big One\" (n int); CREATE SCHEMA b CREATE TABLE t (n int); CREATE VIEW v AS SELECT 1; CREATE UNLOGGED TABLE u (n int);");

    assertThatThrownBy(() -> restore("t", true))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("a.t", "b.t");
    assertThatThrownBy(() -> restore("v", true))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("a view");
    assertThatThrownBy(() -> restore("t'; --\"", true))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("Check its name");
    assertThatThrownBy(() -> restore("u", true))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("unlogged");
    assertThat(restore("B.T", false)).startsWith("b.t as it was");
    assertThat(restore("Big One", false)).startsWith("a.\"Big One\" as it was");
  }

  @Test
  void aMergeWorksBesideAWriterAndSeesAParentThatIsBeingDeleted() throws Exception {
    backUp(
        PARTITIONED
            + "INSERT INTO customers VALUES (2); UPDATE orders SET customer = 2 WHERE n = 1;");
    sql("DELETE FROM orders;");
    FutureTask<String> application =
        new FutureTask<>(() ->
            sql(
                """
                RESET ROLE; BEGIN; INSERT INTO orders DEFAULT VALUES; DELETE FROM customers WHERE id = 2; SELECT pg_advisory_lock(1);
                DO 'BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND locktype = ''transactionid'') LOOP PERFORM pg_sleep(0.02); END LOOP; END';
                COMMIT;
                """));
    new Thread(application).start();
    cluster.awaitSql(node, "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'", "1");

    assertThat(restore("orders", true)).contains("skipped: 1 rows", "no row in public.customers");

    application.get();
    assertThat(sql(COUNT)).isEqualTo("10");
  }
}
