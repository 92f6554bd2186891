package io.ec2cluster.postgres.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.spi.Backups.TableRequest;
import io.ec2cluster.testing.FakeOperationContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A DELETE that has reached several tables is undone on a real server. */
@Tag("ci")
class UndoneDeleteIT extends RestoredDatabases {
  /** Customer n has the orders n and n + 10, each with one item, and the picture n. */
  private static final String SHOP =
      """
      CREATE TABLE customers (id int PRIMARY KEY, address text UNIQUE);
      CREATE TABLE orders (id int PRIMARY KEY, customer int REFERENCES customers ON DELETE CASCADE);
      CREATE TABLE items (id int PRIMARY KEY REFERENCES orders ON DELETE CASCADE);
      CREATE TABLE pictures (id int PRIMARY KEY, customer int REFERENCES customers ON DELETE SET NULL, title text);
      INSERT INTO customers SELECT n, 'a' || n FROM generate_series(1, 3) n;
      INSERT INTO orders SELECT id + more, id FROM customers, (VALUES (0), (10)) two (more);
      INSERT INTO items SELECT id FROM orders; INSERT INTO pictures SELECT id, id FROM customers;
      """;

  @Test
  void aCustomerComesBackWithAllThatWentAlongAndNoTriggerFires() throws InterruptedException {
    backUp(
        """
        CREATE SCHEMA "Old; %s";
        CREATE TABLE customers (land text, id int GENERATED ALWAYS AS IDENTITY, boss int, PRIMARY KEY (land, id),
          FOREIGN KEY (land, boss) REFERENCES customers ON DELETE CASCADE);
        CREATE TABLE orders ("Id" serial PRIMARY KEY, "la'nd" text, "customer, :x" int, latest int, twice int GENERATED ALWAYS AS ("Id" * 2) STORED UNIQUE,
          FOREIGN KEY ("la'nd", "customer, :x") REFERENCES customers MATCH FULL ON DELETE CASCADE);
        CREATE TABLE "Old; %s".orders (id int PRIMARY KEY, parent int NOT NULL REFERENCES orders ON DELETE CASCADE) PARTITION BY HASH (id);
        CREATE TABLE even PARTITION OF "Old; %s".orders FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE odd PARTITION OF "Old; %s".orders FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        CREATE TABLE tags (id int REFERENCES orders ON DELETE CASCADE, depth point);
        CREATE TABLE tickets (id int PRIMARY KEY, "a%b" int NOT NULL DEFAULT 1 REFERENCES orders ON DELETE SET DEFAULT, child int REFERENCES "Old; %s".orders ON DELETE SET NULL);
        INSERT INTO customers (land, boss) VALUES ('a', NULL), ('a', 4), ('a', 2), ('a', 3);
        INSERT INTO orders ("la'nd", "customer, :x", latest) SELECT land, id, id FROM customers ORDER BY id;
        INSERT INTO "Old; %s".orders SELECT "Id", "Id" FROM orders; INSERT INTO tickets SELECT "Id", "Id", "Id" FROM orders;
        INSERT INTO tags SELECT "Id", '1,1' FROM orders, generate_series(1, 2);
        ALTER TABLE orders ADD FOREIGN KEY (latest) REFERENCES "Old; %s".orders ON DELETE SET NULL;
        CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          ASSERT current_setting('application_name') <> 'ec2cluster restore'; RETURN NEW; END $$;
        CREATE TRIGGER always BEFORE UPDATE ON tickets FOR EACH ROW EXECUTE FUNCTION refuse();
        CREATE TRIGGER plain BEFORE INSERT OR UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION refuse();
        ALTER TABLE tickets ENABLE ALWAYS TRIGGER always;
        """
            .transform(this::forThisVersion));
    sql("DELETE FROM customers WHERE id = 2;");

    assertThat(undo("customers"))
        .contains(
            "3 rows were added to public.customers",
            "6 rows were added to public.tags",
            "3 emptied references were set again")
        .doesNotContain("skipped", "not merged");

    assertAsBefore();
  }

  /** Version 11 has no generated columns, and no keys to a partitioned table. */
  private String forThisVersion(String schema) {
    return server.layout().version() > 11
        ? schema
        : schema.replaceAll(
            "GENERATED ALWAYS AS \\(.*STORED| PARTITION BY HASH \\(id\\)|CREATE TABLE \\w+ PARTITION OF.*",
            "");
  }

  @Test
  void whatWasDeletedOrChangedOnPurposeStaysSo() throws InterruptedException {
    backUp(SHOP + "INSERT INTO pictures VALUES (4, 1), (5, 1);");
    sql(
        """
        DELETE FROM customers WHERE id = 1; DELETE FROM orders WHERE id = 2; DELETE FROM items WHERE id = 3; DELETE FROM pictures WHERE id = 5;
        UPDATE pictures SET customer = NULL WHERE id = 2; UPDATE pictures SET customer = 3 WHERE id = 4; UPDATE pictures SET title = 'new' WHERE id = 1;
        """);

    assertThat(undo("customers")).contains("not merged: 2 missing rows of public.items");

    assertThat(ids("orders")).isEqualTo("1 3 11 12 13");
    assertThat(ids("items")).isEqualTo("1 11 12 13");
    assertThat(sql("TABLE pictures ORDER BY id;")).isEqualTo("1|1|new\n2||\n3|3|\n4|3|");

    sql("DELETE FROM orders WHERE id = 1; UPDATE pictures SET customer = NULL WHERE id = 1;");
    String before = dump(today());
    undo("customers");
    assertThat(dump(today())).isEqualTo(before);
  }

  @Test
  void dependentsThatWereForgottenComeBackInASecondRun() throws InterruptedException {
    backUp(
        SHOP
            + "CREATE TABLE tags (customer int REFERENCES customers ON DELETE CASCADE); INSERT INTO tags VALUES (1);");
    sql("DELETE FROM customers WHERE id = 1;");

    assertThat(restore("customers", true))
        .contains("public.orders, public.pictures", "--with-dependents");
    undo("customers");

    assertAsBefore();
  }

  @Test
  void theChildrenOfASkippedRowGoToNobodyElseAndComeBackOnceItDoes() throws InterruptedException {
    backUp(
        SHOP
            + "CREATE TABLE letters (id int PRIMARY KEY, address text REFERENCES customers (address) ON DELETE CASCADE); INSERT INTO letters TABLE customers;");
    sql("DELETE FROM customers WHERE id < 3; INSERT INTO customers VALUES (4, 'a1');");

    assertThat(undo("customers"))
        .contains(
            "skipped: 1 rows of public.customers, because they clash with today's rows in public.customers_address_key",
            "skipped: 2 rows of public.items",
            SCHEMA + ".ec2cluster_skipped_1");

    assertThat(List.of(ids("customers"), ids("items"), ids("letters")))
        .containsExactly("2 3 4", "2 3 12 13", "2 3");
    assertThat(sql("SELECT id FROM pictures WHERE customer IS NULL;")).isEqualTo("1");
    assertThat(sql("TABLE " + SCHEMA + ".ec2cluster_skipped_1;"))
        .endsWith("customers_address_key|1|a1");

    sql("DELETE FROM customers WHERE id = 4;");
    undo("customers");
    assertAsBefore();
  }

  @Test
  void everyKindOfConstraintSkipsOnlyTheRowsThatItRefuses() throws InterruptedException {
    backUp(
        """
        CREATE TABLE t (id int PRIMARY KEY, plain int UNIQUE, late int UNIQUE INITIALLY DEFERRED, mail varchar(9), active boolean,
          stay int4range, twin int, price int DEFAULT 1, EXCLUDE USING gist (stay WITH &&) DEFERRABLE);
        CREATE UNIQUE INDEX ON t (lower(mail) text_pattern_ops) INCLUDE (id) WHERE active;
        INSERT INTO t SELECT n, n, n, 'M' || n, n <> 4, int4range(10 * n, 10 * n + 5) FROM generate_series(1, 10) n;
        UPDATE t SET twin = 1 WHERE id IN (6, 7); UPDATE t SET price = NULL WHERE id = 8; UPDATE t SET price = -1 WHERE id = 9;
        """);
    sql(
        """
        DELETE FROM t; ALTER TABLE t ADD UNIQUE (twin), ALTER price SET NOT NULL, ADD CHECK (price > 0) NOT VALID, ADD fresh serial UNIQUE;
        INSERT INTO t VALUES (21, 1, 2, 'm3', true, '[51,52)'), (22, NULL, NULL, 'm4', true, NULL), (23, NULL, NULL, 'm10', false, NULL);
        """);

    assertThat(restore("t", true)).contains("the 7 skipped rows");

    assertThat(ids("t")).matches("4 [67] 10 21 22 23");
  }

  @Test
  void theKeysOfNewerVersionsAreUnderstood() throws InterruptedException {
    assumeTrue(server.layout().version() >= 15);
    backUp(
        """
        CREATE TABLE t (tenant int, id int, code int UNIQUE NULLS NOT DISTINCT, PRIMARY KEY (tenant, id));
        CREATE TABLE posts (id int PRIMARY KEY, tenant int NOT NULL, author int, FOREIGN KEY (tenant, author) REFERENCES t ON DELETE SET NULL (author));
        INSERT INTO t VALUES (1, 1, 1), (1, 2, NULL); INSERT INTO posts VALUES (1, 1, 1), (2, 1, 2);
        """);
    sql("DELETE FROM t; INSERT INTO t VALUES (1, 3, NULL);");

    undo("t");

    assertThat(sql("TABLE posts ORDER BY id;")).isEqualTo("1|1|1\n2|1|");
  }

  @Test
  void aRowWhoseOtherParentIsGoneGetsWhatThatDeleteWouldHaveDone() throws InterruptedException {
    backUp(
        SHOP
            + """
            CREATE TABLE products (id int PRIMARY KEY); INSERT INTO products VALUES (0), (1), (2);
            ALTER TABLE items ADD product int REFERENCES products; UPDATE items SET product = 1 WHERE id = 1;
            ALTER TABLE orders ADD gift int REFERENCES products ON DELETE SET NULL, ADD box int DEFAULT 0 REFERENCES products ON DELETE SET DEFAULT;
            UPDATE orders SET gift = 2, box = 2 WHERE id = 1;
            """);
    sql("DELETE FROM customers WHERE id = 1; DELETE FROM products WHERE id > 0;");

    assertThat(undo("customers")).contains("emptied: 1 references", "add --table public.products");
    assertThat(sql("TABLE orders ORDER BY id LIMIT 1;")).isEqualTo("1|1||0");
    assertThat(ids("items")).isEqualTo("2 3 11 12 13");

    undo("customers", "products");
    assertAsBefore();
  }

  @ParameterizedTest
  @CsvSource({"DELETE FROM a", "'DROP TABLE a, b'"})
  void tablesThatReferToEachOtherComeBackTogether(String mistake) throws InterruptedException {
    backUp(
        """
        CREATE TABLE a (id int PRIMARY KEY, b int NOT NULL); CREATE TABLE b (id int PRIMARY KEY, a int NOT NULL REFERENCES a ON DELETE CASCADE);
        INSERT INTO a VALUES (1, 2); INSERT INTO b VALUES (2, 1); ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b;
        """);
    sql(mistake);

    restore(List.of("b", "a", "public.b"), false, true);

    assertAsBefore();
  }

  @Test
  void anApplicationsOwnCascadeIsUndoneToo() throws InterruptedException {
    backUp(SHOP.replaceAll("ON DELETE (CASCADE|SET NULL)", ""));
    sql(
        "DELETE FROM items; DELETE FROM orders; UPDATE pictures SET customer = NULL; DELETE FROM customers;");

    undo("customers");

    assertAsBefore();
  }

  @Test
  void oneTableThatFailsLeavesAllAsTheyWere() throws InterruptedException {
    backUp(SHOP);
    sql("DELETE FROM customers; ALTER TABLE items ADD price int NOT NULL;");
    String before = dump(today());

    assertThatThrownBy(() -> undo("customers"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("no table was changed", "price");

    assertThat(dump(today())).isEqualTo(before);
  }

  @Test
  void dependentsThatCannotBeMergedAreNamedAndStopNothing() throws InterruptedException {
    backUp(
        """
        CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1);
        CREATE UNLOGGED TABLE sessions (id int REFERENCES t ON DELETE CASCADE); CREATE TABLE gone (id int REFERENCES t ON DELETE CASCADE);
        CREATE TABLE log (id int REFERENCES t ON DELETE SET NULL); INSERT INTO log VALUES (1);
        CREATE TABLE events (id int, t int REFERENCES t ON DELETE CASCADE) PARTITION BY LIST (id);
        CREATE TABLE expired PARTITION OF events FOR VALUES IN (1); CREATE TABLE recent PARTITION OF events FOR VALUES IN (2);
        INSERT INTO events VALUES (1, 1), (2, 1);
        """);
    sql("DELETE FROM t; DROP TABLE gone, expired; INSERT INTO events VALUES (2, NULL);");

    assertThat(undo("t"))
        .contains(
            "public.sessions is left out",
            "public.gone: it was dropped",
            "1 references in public.log (id) stay empty",
            "their partition is gone");

    assertThat(
            sql(
                "SELECT count(*), count(t), to_regclass('gone'), (SELECT count(*) FROM log) FROM events;"))
        .isEqualTo("2|1||1");
  }

  @Test
  void aRowWithoutAKeyIsNotDoubledByASecondRun() throws InterruptedException {
    backUp(
        SHOP
            + "CREATE TABLE notes (id int REFERENCES customers ON DELETE CASCADE, note text); INSERT INTO notes VALUES (1, 'old');");
    sql("DELETE FROM customers WHERE id = 1;");
    restore(List.of("customers", "notes"), false, true);
    sql("UPDATE notes SET note = 'new';");

    undo("customers");

    assertThat(sql("TABLE notes;")).isEqualTo("1|new");
  }

  @Test
  void constraintsOfOnePartitionHoldOnlyThere() throws InterruptedException {
    backUp(
        """
        CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p VALUES (1);
        CREATE TABLE t (id int PRIMARY KEY, p int, code int) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10); CREATE TABLE high PARTITION OF t DEFAULT;
        ALTER TABLE low ADD FOREIGN KEY (p) REFERENCES p, ADD UNIQUE (code), ADD CHECK (code < 5);
        INSERT INTO t VALUES (1, 1, 1), (2, NULL, 2), (3, NULL, 3), (11, 1, 2), (12, NULL, 9);
        """);
    sql("DELETE FROM t; DELETE FROM p; INSERT INTO t VALUES (4, NULL, 2), (13, NULL, 3);");

    restore("t", true);

    assertThat(ids("t")).isEqualTo("3 4 11 12 13");
  }

  @Test
  void eachTablesCodeRunsAsItsOwnerWhoReadsOnlyItsOwnRows() throws InterruptedException {
    backUp(
        SHOP
            + """
            CREATE FUNCTION watch(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
              IF current_setting('application_name') = 'ec2cluster restore' THEN
                ASSERT current_user = 'reader', current_user;
                ASSERT NOT EXISTS (SELECT FROM pg_attribute WHERE attname = 'address' AND has_column_privilege(attrelid, attnum, 'SELECT'));
              END IF; RETURN n; END $$;
            CREATE UNIQUE INDEX ON orders ((watch(id) + watch(1))); ALTER TABLE orders ADD CHECK (watch(id) > 0);
            RESET ROLE; ALTER TABLE orders OWNER TO reader;
            """);
    sql("DELETE FROM customers;");

    assertThat(undo("customers")).contains("DROP SCHEMA %1$s, %1$s_2 CASCADE".formatted(SCHEMA));

    assertAsBefore();
    assertThat(sql("SET ROLE reader; SELECT count(*) FROM " + SCHEMA + "_2.orders;"))
        .isEqualTo("6");
  }

  @Test
  void whatTheApplicationWritesDuringTheMergeWins() throws Exception {
    backUp(SHOP);
    sql("DELETE FROM customers WHERE id < 3;");
    FutureTask<String> application =
        new FutureTask<>(() ->
            sql(
                """
                RESET ROLE; BEGIN; UPDATE pictures SET customer = 3 WHERE id = 1; SELECT pg_advisory_lock(1);
                DO 'BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND locktype = ''transactionid'') LOOP PERFORM pg_sleep(0.02); END LOOP; END';
                COMMIT;
                """));
    new Thread(application).start();
    cluster.awaitSql(node, "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'", "1");

    undo("customers");

    application.get();
    assertThat(sql("SELECT customer FROM pictures ORDER BY id;")).isEqualTo("3\n2\n3");
  }

  @Test
  void extensionsLargeValuesAndAKeyThatWasAddedSinceAreNoObstacle() throws InterruptedException {
    String key =
        "ALTER TABLE files ADD FOREIGN KEY (owner) REFERENCES auth.users (mail) ON DELETE CASCADE;";
    backUp(
        """
        RESET ROLE; CREATE SCHEMA ext; GRANT USAGE ON SCHEMA ext TO PUBLIC;
        CREATE EXTENSION citext SCHEMA ext; CREATE EXTENSION ltree SCHEMA ext; CREATE EXTENSION btree_gist SCHEMA ext;
        SET ROLE app; CREATE SCHEMA auth; CREATE TYPE kind AS ENUM ('a'); CREATE DOMAIN sort AS kind;
        CREATE TABLE auth.users (id int PRIMARY KEY, mail ext.citext UNIQUE, path ext.ltree UNIQUE, stay int4range, kind kind UNIQUE, sort sort UNIQUE, tags text[] UNIQUE,
          EXCLUDE USING gist (id WITH =, stay WITH &&));
        CREATE TABLE files (gone int, id int PRIMARY KEY, owner ext.citext, body jsonb); ALTER TABLE files DROP gone;
        INSERT INTO auth.users VALUES (1, 'Ann', 'a.b', '[1,2)', 'a', 'a', '{a}'); INSERT INTO auth.users VALUES (2, 'Bob');
        INSERT INTO files SELECT id, upper(mail::text), (SELECT jsonb_agg(md5(n::text)) FROM generate_series(1, 9000) n) FROM auth.users;
        RESET ROLE; ALTER TABLE auth.users OWNER TO reader; GRANT USAGE ON SCHEMA auth TO reader; GRANT ALL ON auth.users TO app;
        """);
    sql(key + "DELETE FROM auth.users; INSERT INTO auth.users VALUES (3, 'BOB');");

    undo("auth.users");

    assertThat(sql("SELECT id, jsonb_array_length(body) FROM files;")).isEqualTo("1|9000");
    assertThat(ids("auth.users")).isEqualTo("1 3");
  }

  @Test
  void aCheckThatReadsAnotherRestoredTableHoldsNoRowBack() throws InterruptedException {
    backUp(
        SHOP
            + """
            CREATE FUNCTION known(n int) RETURNS boolean STABLE LANGUAGE sql AS 'SELECT EXISTS (SELECT FROM customers WHERE id = n)';
            ALTER TABLE orders ADD CHECK (known(customer));
            """);
    sql("DELETE FROM customers WHERE id = 1;");

    assertThat(undo("customers")).contains("skipped: 2 rows of public.orders");
    undo("customers");

    assertAsBefore();
  }

  @Test
  void aDroppedTableComesBackWithoutTheRowsThatNeverHadAParent() throws InterruptedException {
    backUp(
        SHOP
            + "RESET ROLE; SET session_replication_role = replica; INSERT INTO items VALUES (99);");
    sql("DROP TABLE items;");

    assertThat(restore("items", true)).contains("is back, with 6 rows", "the 1 skipped rows");
  }

  @Test
  void aTruncateIsUndoneAndSubscribersGetWhatWasWritten() throws InterruptedException {
    backUp(
        SHOP
            + "CREATE TABLE log (id int REFERENCES customers); RESET ROLE; CREATE PUBLICATION feed FOR ALL TABLES;");
    sql(
        "TRUNCATE customers CASCADE; INSERT INTO customers VALUES (4, 'a1'); RESET ROLE; SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput');");

    assertThat(undo("customers")).contains("add --table public.pictures");

    assertThat(
            sql(
                "RESET ROLE; SELECT count(*) FROM pg_logical_slot_get_binary_changes(current_database(), NULL, NULL, 'proto_version', '1', 'publication_names', 'feed') WHERE get_byte(data, 0) IN (ascii('I'), ascii('U'), ascii('D'));"))
        .isEqualTo("10");
  }

  @Test
  void tablesOfTwoDatabasesAreRefusedBeforeTheRestore() throws InterruptedException {
    backUp("CREATE TABLE here ();");
    sql("ALTER TABLE here RENAME TO there;");
    var request =
        new TableRequest(
            "", Optional.empty(), List.of("here", "there"), false, Optional.empty(), true);

    assertThatThrownBy(
            new TableRestore(server, request, FakeOperationContext.builder().build().progress())
                ::check)
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll(then(), today(), "one database");
  }

  private String undo(String... tables) throws InterruptedException {
    return restore(List.of(tables), true, true);
  }

  private String ids(String table) throws InterruptedException {
    return sql("SELECT id FROM " + table + " ORDER BY id;").replace('\n', ' ');
  }
}
