package io.ec2cluster.postgres.internal.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.server.Platform;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CopyCheckIT {
  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11);
  private final Node replica =
      cluster.node(12, node -> node.binDirectory(cluster.binWith("pg_basebackup", "exit 1")));

  @BeforeAll
  void startThePrimary() {
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  @Test
  void aCopyThatCannotFitIsNotBegun() throws IOException {
    createHuge("UNLOGGED TABLE");
    assertThat(cluster.init(replica).message()).contains("copying the data of the primary");

    createHuge("TABLE");
    Report refused = cluster.init(replica);

    assertThat(refused.message()).contains("there is no room for a copy of the primary i-11");
    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(cluster.sql(primary, "SELECT count(*) FROM pg_replication_slots;")).isEqualTo("0");
  }

  @Test
  void aCopyThatIsUnderWayIsNoReplicaForCommitsToWaitFor() {
    try (TestCluster own = new TestCluster()) {
      Node first = own.node(11);
      String slow = "exec %s --max-rate=32k \"$@\"".formatted(TestCluster.bin("pg_basebackup"));
      Node copying = own.node(12, node -> node.binDirectory(own.binWith("pg_basebackup", slow)));
      assertThat(own.init(first).outcome()).isEqualTo(Outcome.DONE);
      CompletableFuture<Report> copy = CompletableFuture.supplyAsync(() -> own.init(copying));
      own.awaitSql(
          first, "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming';", "1");

      List<Follower> followers = own.engine(first).followers();

      own.stop(first, "immediate");
      assertThat(copy.join().outcome()).isNotEqualTo(Outcome.DONE);
      assertThat(followers).noneMatch(Follower::connected);
    }
  }

  @Test
  void anotherIcuIsRefusedOnlyOnceAnIndexOfAnyDatabaseUsesIt() throws InterruptedException {
    try (TestCluster own = new TestCluster()) {
      Node first = own.node(11);
      Node early = own.node(12);
      Node late = own.node(13);
      assertThat(own.init(first).outcome()).isEqualTo(Outcome.DONE);
      own.sql(
          first,
          """
          ALTER FUNCTION pg_collation_actual_version RENAME TO real_version;
          CREATE FUNCTION pg_catalog.pg_collation_actual_version(oid) RETURNS text LANGUAGE sql AS $$
            SELECT real_version($1) || CASE WHEN pg_is_in_recovery() THEN '.other' ELSE '' END $$;
          """);
      own.sql(first, "CREATE DATABASE shop;");
      assertThat(own.init(early).outcome()).isEqualTo(Outcome.DONE);
      own.server(first)
          .sql()
          .administerIn("shop", "CREATE TABLE public.t (name text COLLATE \"en-x-icu\" UNIQUE);");

      Report refused = own.init(late);

      assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(refused.message()).containsPattern("version of ICU is [\\d.]+other,");
      assertThat(late.data()).doesNotExist();
      assertThat(own.sql(first, "SELECT count(*) FROM pg_replication_slots;")).isEqualTo("1");
      assertThat(own.engine(first).clusterFindings(member(own, first), List.of(member(own, early))))
          .anyMatch(found -> found.message().contains("on i-12 the collation version of ICU"));
    }
  }

  private static Member member(TestCluster cluster, Node node) {
    return new Member(node.id(), node.address(), cluster.port());
  }

  @Test
  void ownArgumentsOfInitdbKeepTheChecksums() {
    assertThat(primary.settings().initdbArgs()).isNotEmpty();
    assertThat(cluster.sql(primary, "SHOW data_checksums;")).isEqualTo("on");
  }

  @Test
  void architectureAndCLibraryAreKnownWithoutAServer() throws InterruptedException {
    Platform real =
        Platform.parse(cluster.sql(primary, Platform.question(Platform.DATABASE_VERSIONS) + ";"));
    Platform old = new Platform(Map.of("collation version", "2.1"));

    assertThat(real.on(cluster.server(replica))).isEqualTo(real);
    assertThat(old.on(cluster.server(replica)).differenceFrom(old))
        .get()
        .asString()
        .matches("the collation version is 2.\\d+, and on the primary 2.1");
  }

  @Test
  void anotherVersionOfIcuIsRefused() {
    Path otherIcu =
        cluster.binWith(
            "postgres",
            """
            case "$*" in *--exit_on_error*) %1$s "$@" | sed 's/collversion = "/&9/' ;; *) exec %1$s "$@" ;; esac
            """
                .formatted(cluster.server(primary).layout().binDirectory().resolve("postgres")));
    cluster.sql(primary, "DROP TABLE IF EXISTS huge;");
    cluster.sql(
        primary, "CREATE DATABASE shop TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'sv';");

    Report refused = cluster.init(cluster.node(13, node -> node.binDirectory(otherIcu)));

    assertThat(refused.message())
        .containsPattern("ICU locale sv is 9([\\d.]+), and on the primary \\1,");
    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(cluster.init(replica).message()).contains("copying the data of the primary");
  }

  /** A sparse file as large as the disk. */
  private void createHuge(String kind) throws IOException {
    cluster.sql(primary, "DROP TABLE IF EXISTS huge; CREATE " + kind + " huge ();");
    String path = cluster.sql(primary, "SELECT pg_relation_filepath('huge');");
    try (var file = new RandomAccessFile(primary.data().resolve(path).toFile(), "rw")) {
      file.setLength(primary.data().toFile().getTotalSpace());
    }
  }
}
