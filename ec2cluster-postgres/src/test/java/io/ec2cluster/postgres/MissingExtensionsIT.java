package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.postgres.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica has to have the files of the extensions that its primary has. */
@Tag("ci")
class MissingExtensionsIT {
  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11);
  private final Node replica = cluster.node(12);

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aReplicaIsUnfitWhileItLacksALibraryUnlessThePrimaryLacksTheExtensionToo()
      throws IOException, InterruptedException {
    assertThat(cluster.init(primary).outcome()).isEqualTo(Outcome.DONE);
    cluster.sql(primary, "CREATE DATABASE \"the app\"");
    inTheApp("CREATE EXTENSION pg_trgm; CREATE EXTENSION citext;");
    assertThat(cluster.init(replica).outcome()).isEqualTo(Outcome.DONE);
    assertThat(missing()).isEmpty();

    inTheApp("UPDATE pg_extension SET extname = 'removed' WHERE extname = 'citext';");
    awaitReplay();
    assertThat(missing()).as("no node has it").isEmpty();

    inTheApp("UPDATE pg_proc SET probin = 'elsewhere' WHERE probin = '$libdir/pg_trgm';");
    awaitReplay();
    assertThat(missing()).get().asString().contains("(pg_trgm)");
    assertThat(cluster.engine(replica).unfitForReaders()).get().asString().contains("(pg_trgm)");

    cluster.stop(primary, "fast");
    assertThat(missing()).as("without the primary").get().asString().contains("(pg_trgm)");

    Path libraries = cluster.ownedFolder("libraries");
    Files.createFile(libraries.resolve("elsewhere.so"));
    cluster.sql(replica, "ALTER SYSTEM SET dynamic_library_path = '$libdir:" + libraries + "'");
    cluster.sql(replica, "SELECT pg_reload_conf()");
    cluster.awaitSql(replica, "SELECT current_setting('dynamic_library_path') <> '$libdir'", "t");
    assertThat(missing()).isEmpty();
  }

  private void inTheApp(String sql) throws InterruptedException {
    cluster.server(primary).sql().administerIn("the app", sql);
  }

  private void awaitReplay() {
    String end = cluster.sql(primary, "SELECT pg_current_wal_flush_lsn()");
    cluster.awaitSql(replica, "SELECT pg_last_wal_replay_lsn() >= '" + end + "'", "t");
  }

  private Optional<String> missing() {
    return cluster.engine(replica).maintenance().orElseThrow().missingSoftware(true);
  }
}
