package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.config.ClusterSettings.Synchronous;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Finding.Verdict;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.spi.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What keeps a real server from writing, as it and its replica find out. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WritablePrimaryCheckIT {
  private static final String SETTING = "default_transaction_read_only";

  private final TestCluster cluster = new TestCluster();
  private final Node primary =
      cluster.node(11, settings -> settings.settings(Map.of("fsync", "off", "autovacuum", "off")));
  private final Node replica = cluster.node(12);

  @BeforeAll
  void startServers() {
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
  }

  @AfterAll
  void stopServers() {
    cluster.close();
  }

  @Test
  void aReadOnlyPrimaryIsAProblem() {
    setReadOnly(primary, "on");
    try {
      assertFound(Verdict.PROBLEM, "i-11 refuses writes, because " + SETTING);
    } finally {
      setReadOnly(primary, "off");
    }
  }

  @Test
  void aReadOnlyDefaultWithAnExemptRoleIsNoFault() {
    cluster.sql(primary, "CREATE ROLE writer; ALTER ROLE writer SET " + SETTING + " = false;");
    cluster.awaitSql(replica, "SELECT count(*) FROM pg_db_role_setting;", "1");
    List.of(primary, replica).forEach(node -> setReadOnly(node, "on"));
    try {
      assertThat(findings(primary)).isEmpty();
      assertThat(cluster.engine(replica).standing().unfit()).isEmpty();
    } finally {
      List.of(primary, replica).forEach(node -> setReadOnly(node, "off"));
      cluster.sql(primary, "DROP ROLE writer;");
      cluster.awaitSql(replica, "SELECT count(*) FROM pg_db_role_setting;", "0");
    }
  }

  @Test
  void aReadOnlyDatabaseIsAWarningAndAReadOnlyRoleIsNothing() {
    cluster.sql(primary, "CREATE DATABASE \"old\tshop\";");
    cluster.sql(primary, "ALTER ROLE replicator SET " + SETTING + " = on;");
    assertThat(findings(replica)).isEmpty();
    cluster.sql(primary, "ALTER ROLE replicator RESET ALL;");

    cluster.sql(primary, "ALTER DATABASE \"old\tshop\" SET " + SETTING + " = true;");
    try {
      assertFound(Verdict.WARNING, "for the database \"old\\tshop\"");
    } finally {
      cluster.sql(primary, "DROP DATABASE \"old\tshop\";");
    }
  }

  @Test
  void aDatabaseThatAMigrationKeepsReadOnlyIsNothing() {
    cluster.sql(primary, "CREATE DATABASE shop;");
    cluster.sql(primary, "ALTER DATABASE shop SET " + SETTING + " = on;");
    try {
      for (String fence :
          List.of(
              "ALTER DATABASE shop CONNECTION LIMIT 0;",
              "ALTER DATABASE shop ALLOW_CONNECTIONS false CONNECTION LIMIT -1;",
              "ALTER DATABASE shop ALLOW_CONNECTIONS true; CREATE SCHEMA ec2cluster_migration;")) {
        cluster.sql(primary, fence);
        assertThat(findings(primary)).as(fence).isEmpty();
      }
    } finally {
      cluster.sql(primary, "DROP DATABASE shop;");
      cluster.sql(primary, "DROP SCHEMA IF EXISTS ec2cluster_migration;");
    }
  }

  @Test
  void strictCommitsThatWaitForAMissingReplicaAreAProblem() {
    try {
      setStandbys("ANY 1 (\"i-13\")");
      cluster.configure(Synchronous.of(1, true));
      assertFound(Verdict.PROBLEM, "hang, because synchronous.strict is on");
      setStandbys("ANY 1 (\"i-12\")");
      assertThat(findings(primary)).isEmpty();
    } finally {
      cluster.configure(Synchronous.defaults());
      setStandbys("");
    }
  }

  @Test
  void commitsThatWaitForNoConnectedReplicaAreAProblemAndAReplicaSaysSoBefore() {
    try {
      setStandbys("gone");
      assertFound(Verdict.PROBLEM, "commits on the primary i-11 hang");
      assertThat(cluster.engine(primary).maintenance().orElseThrow().caveatsOf(member(replica)))
          .anyMatch(caveat -> caveat.toString().contains("after a takeover commits would hang"));
      setStandbys("\"i-12\"");
      assertThat(findings(primary)).isEmpty();
      assertThat(findings(replica)).isEmpty();
    } finally {
      setStandbys("");
    }
  }

  @Test
  void aPrimaryThatHasLostItsFilesIsAProblem() {
    Path files = primary.data().resolve("base");
    Path elsewhere = primary.data().resolve("elsewhere");
    OwnedFiles.rename(files, elsewhere);
    try {
      assertFound(Verdict.PROBLEM, "i-11 cannot read its data");
    } finally {
      OwnedFiles.rename(elsewhere, files);
    }
  }

  @Test
  void theWraparoundIsAWarningAndThenAProblem() {
    try {
      setAge(1_700_000_000);
      assertFound(Verdict.WARNING, "runs out of transaction ids: the database \"template0\"");
      setAge(2_145_000_000);
      assertFound(Verdict.PROBLEM, "refuses writes, or is about to");
    } finally {
      setAge(0);
    }
  }

  @Test
  void aReplicaThatWouldBeReadOnlyAsThePrimaryIsUnfit() {
    setReadOnly(replica, "on");
    try {
      assertThat(cluster.engine(replica).standing().unfit().orElse("")).contains(SETTING);
      assertThat(cluster.engine(primary).standingOf(member(replica)).unfit().orElse(""))
          .contains(SETTING);
    } finally {
      setReadOnly(replica, "off");
    }
    assertThat(cluster.engine(replica).standing().unfit()).isEmpty();
  }

  @Test
  void tablespacesAreWatchedAndHoldUpNoPromotion() {
    Path folder = cluster.ownedFolder("space");
    Path link = primary.data().resolve("pg_tblspc").resolve("99999");
    assertThat(cluster.program(List.of("ln", "-s", folder + "", link + "")).succeeded()).isTrue();

    assertThat(cluster.engine(primary).dataDirectories())
        .containsExactly(primary.data(), primary.data().resolve("pg_wal"), folder);
    assertThat(cluster.engine(primary).promotionDirectories()).doesNotContain(folder);
  }

  private void setReadOnly(Node node, String value) {
    cluster.append(node, "postgresql.conf", SETTING + " = " + value + "\n");
    cluster.sql(node, "SELECT pg_reload_conf();");
    cluster.awaitSql(node, "SHOW " + SETTING + ";", value);
  }

  private void setStandbys(String names) {
    for (Node node : List.of(primary, replica)) {
      cluster.sql(node, "ALTER SYSTEM SET synchronous_standby_names = '" + names + "';");
      cluster.sql(node, "SELECT pg_reload_conf();");
      cluster.awaitSql(node, "SHOW synchronous_standby_names;", names);
    }
  }

  private void setAge(long age) {
    cluster.sql(
        primary,
        "UPDATE pg_database SET datfrozenxid = ((txid_current() - %s + 2 ^ 32)::bigint %% 4294967296)::text::xid WHERE datname = 'template0';"
            .formatted(age));
  }

  private void assertFound(Verdict verdict, String text) {
    for (Node asking : List.of(primary, replica)) {
      assertThat(findings(asking))
          .singleElement()
          .satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(verdict);
            assertThat(finding.found()).contains(text);
          });
    }
  }

  private List<Finding> findings(Node asking) {
    return cluster.engine(asking).writeFindings(member(primary));
  }

  private Member member(Node node) {
    return new Member(node.id(), node.address(), cluster.port());
  }
}
