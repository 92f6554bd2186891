package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Getting data back beside a primary that goes on serving. */
@Tag("ci")
@Timeout(600)
class RestoreTableIT {
  private static final String LEFTOVER = "ec2cluster-restore";
  private static final String COUNTS = "SELECT (SELECT count(*) FROM orders), count(*) FROM bills";
  private static final String SESSIONS =
      "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'ec2cluster restore'";

  private static final String SHOP =
      """
      CREATE TABLE orders (n serial PRIMARY KEY); CREATE TABLE bills (n int REFERENCES orders ON DELETE CASCADE INITIALLY DEFERRED);
      CREATE FUNCTION bill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.bills VALUES (NEW.n); RETURN NEW; END';
      CREATE TRIGGER bill BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION bill();
      INSERT INTO orders SELECT FROM generate_series(1, 1000);
      """;

  private final BackedUpNodes backed = new BackedUpNodes("");
  private final PostgresNodes nodes = backed.nodes;
  private final Node primary;

  RestoreTableIT() throws IOException {
    primary = nodes.node(11);
  }

  @AfterEach
  void stopCluster() throws IOException {
    backed.close();
  }

  @Test
  void rowsThatWereJustDeletedComeBackAndNobodyIsBilledAgain() {
    String time = deleteOrders();

    assertThat(backed.restore(primary, time, "--table", "orders").expect(0).output())
        .contains("1000 rows: 100 are missing today, and 0 differ");
    assertThat(nodes.sql(primary, COUNTS)).isEqualTo("900|900");
    backed.restore(primary, time, "--table", "orders", "--with-dependents", "--merge").expect(0);

    assertThat(nodes.sql(primary, COUNTS)).isEqualTo("1000|1000");
    assertThat(nodes.sql(primary, "SELECT nextval('orders_n_seq')")).isEqualTo("1001");
    assertThat(BackedUpNodes.beside(primary, LEFTOVER)).isEmpty();
  }

  @Test
  void aMistakeOrADryRunChangesNothing() throws IOException {
    String time = deleteOrders();

    backed.restore(primary, time, "--table", "orders", "--merge", "--dry-run").expect(0);
    assertThat(backed.restore(primary, time, "--merge", BackedUpNodes.ACCEPT).expect(2).errors())
        .contains("without --table");
    assertThat(
            backed
                .restore(primary, time, "--with-dependents", BackedUpNodes.ACCEPT)
                .expect(2)
                .errors())
        .contains("--with-dependents", "without --table");
    assertThat(
            backed.restore(primary, time, "--table", "", BackedUpNodes.ACCEPT).expect(2).errors())
        .contains("--table");
    assertThat(
            backed
                .restore(primary, time, "--table", "orders", "--database", "shop")
                .expect(2)
                .errors())
        .contains("'shop'", "postgres");
    assertThat(backed.restore(primary, time, "--table", "ordres").expect(2).errors())
        .contains("Check its name");
    assertThat(backed.restore(nodes.node(12), time, "--table", "orders").expect(3).errors())
        .contains(primary.id());
    assertThat(
            backed.restore(primary, time, "--into", primary.data() + "/before").expect(2).errors())
        .contains("outside of the data directory");

    assertThat(nodes.sql(primary, "SELECT count(*) FROM pg_class WHERE relname = 'orders'"))
        .isEqualTo("1");
    assertThat(nodes.sql(primary, COUNTS)).isEqualTo("900|900");
    assertThat(BackedUpNodes.beside(primary, LEFTOVER)).isEmpty();
  }

  @Test
  void anInterruptedMergeIsRolledBackAndAKilledOneIsRepeated() throws InterruptedException {
    String time = deleteOrders();
    nodes.sql(
        primary,
        "ALTER TABLE orders ADD CONSTRAINT slow CHECK (n < 950 OR pg_sleep(current_setting('test.pause')::int) IS NOT NULL); ALTER DATABASE postgres SET test.pause = 500");

    ToolRun interrupted = startMerge(time);
    interrupted.process().destroy();
    ToolResult result = interrupted.await();
    assertThat(result.exitCode()).isNotZero();
    assertThat(result.output() + result.errors()).contains("DROP SCHEMA restored_");
    nodes.awaitSql(primary, SESSIONS, "0");
    assertThat(nodes.sql(primary, COUNTS)).isEqualTo("900|900");
    assertThat(BackedUpNodes.beside(primary, LEFTOVER)).isEmpty();

    startMerge(time).process().destroyForcibly().onExit().join();
    nodes.sql(primary, "ALTER DATABASE postgres SET test.pause = 0");
    backed.restore(primary, time, "--table", "orders", "--table", "bills", "--merge").expect(0);
    assertThat(nodes.sql(primary, COUNTS)).isEqualTo("1000|1000");
    assertThat(BackedUpNodes.beside(primary, LEFTOVER)).isEmpty();
  }

  @Test
  void aUsersOwnCronJobIsNotRead() throws IOException {
    backed.found(primary);
    nodes.sql(
        primary,
        """
        CREATE ROLE app; CREATE SCHEMA cron AUTHORIZATION app; SET ROLE app;
        CREATE FUNCTION cron.active() RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RAISE ''called by %'', current_user; END';
        CREATE VIEW cron.job AS SELECT 1 AS jobid, cron.active();
        """);
    backed.archive(primary);

    assertThat(backed.rowsAt(primary, "latest")).isEqualTo("1");
  }

  @Test
  void noRestoreFillsThePrimarysDiskWithWhatTheLogAdds() throws Exception {
    assumeTrue(SmallDisk.mount(primary, 600), "only root may mount a small disk");
    try {
      backed.found(primary);
      // Nearly empty pages take much room and little log.
      nodes.sql(
          primary,
          "CREATE TABLE imported WITH (fillfactor = 10) AS SELECT repeat('x', 420) FROM generate_series(1, 34000)");
      String time = backed.write(primary, 2);
      backed.write(primary, 3);
      backed.archive(primary);

      for (List<String> way :
          List.of(
              List.of("--into", primary.folder() + "/before"),
              List.of("--table", "imported"),
              List.of(BackedUpNodes.ACCEPT))) {
        ToolRun run =
            nodes.start(
                primary,
                Stream.concat(Stream.of("restore", "--to", time), way.stream())
                    .toArray(String[]::new));
        while (!run.process().waitFor(5, TimeUnit.MILLISECONDS)) {
          assertThat(primary.folder().toFile().getUsableSpace())
              .as("room for a WAL segment")
              .isGreaterThan(16 << 20);
        }
        assertThat(run.await().expect(3).errors()).contains("before it filled the disk");
      }

      assertThat(nodes.sql(primary, BackedUpNodes.ROWS)).isEqualTo("1,2,3");
      assertThat(BackedUpNodes.beside(primary, LEFTOVER)).isEmpty();
      assertThat(primary.folder().resolve("before")).doesNotExist();
    } finally {
      SmallDisk.unmount(nodes, primary);
    }
  }

  /** Returns a time before the mistake, which is not archived yet. */
  private String deleteOrders() {
    backed.found(primary);
    nodes.sql(primary, SHOP);
    String time = backed.write(primary, 2);
    nodes.sql(primary, "DELETE FROM orders WHERE n > 900");
    return time;
  }

  private ToolRun startMerge(String time) throws InterruptedException {
    ToolRun run =
        nodes.start(
            primary, "restore", "--to", time, "--table", "orders", "--with-dependents", "--merge");
    while (nodes.sql(primary, SESSIONS + " AND wait_event = 'PgSleep'").equals("0")) {
      assertThat(run.process().waitFor(500, TimeUnit.MILLISECONDS))
          .as("ended before its merge")
          .isFalse();
    }
    return run;
  }
}
