package io.ec2cluster.postgres.internal.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.spi.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files of real servers, of which version 11 keeps ids in another place. */
@Tag("ci")
class UserObjectsIT {
  private final TestCluster cluster = new TestCluster();
  private final Path home = cluster.ownedFolder("home");

  @AfterEach
  void removeFiles() {
    cluster.close();
  }

  @Test
  void statisticsAreNoObjectsAndEverythingThatUsersMakeIs() throws IOException {
    Path bin = TestCluster.bin("postgres").resolveSibling("");
    Path aged = aged(bin);

    assertThat(UserObjects.areIn(aged)).isFalse();
    for (String sql :
        List.of(
            "CREATE ROLE somebody",
            "CREATE DATABASE shop",
            "CREATE TABLE t ()",
            "CREATE VIEW v AS SELECT 1",
            "CREATE SCHEMA s",
            "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'",
            "SELECT lo_create(42)",
            "SELECT pg_create_physical_replication_slot('s')")) {
      assertThat(UserObjects.areIn(changed(bin, aged, sql))).as(sql).isTrue();
    }
    Files.writeString(aged.resolve("global/1260"), "x".repeat(8192));
    assertThat(UserObjects.areIn(aged)).as("a catalog that cannot be understood").isTrue();
  }

  @Test
  void sameHoldsForTheOldestVersion() throws IOException {
    Path bin = cluster.elevenBinaries();
    Path aged = aged(bin);

    assertThat(UserObjects.areIn(aged)).isFalse();
    assertThat(UserObjects.areIn(changed(bin, aged, "CREATE ROLE somebody"))).isTrue();
  }

  private Path aged(Path bin) {
    Path data = home.resolve("aged");
    run(bin.resolve("initdb").toString(), "--no-sync", "-D", data.toString());
    // A single-user server would go on with the ids of initdb.
    String script =
        """
        "$0/pg_ctl" start -w -D "$1" -l "$1.log" -o "-F -h '' -k $2"
        trap '"$0/pg_ctl" stop -w -D "$1"' EXIT
        test t = "$("$0/psql" -XqAt -h "$2" template1 -c ANALYZE -c CHECKPOINT \\
          -c 'SELECT next_oid > 16384 FROM pg_control_checkpoint()')"
        """;
    run("/bin/sh", "-ec", script, bin.toString(), data.toString(), home.toString());
    return data;
  }

  private Path changed(Path bin, Path original, String sql) {
    Path copy = home.resolve("copy");
    OwnedFiles.deleteTree(copy);
    run("cp", "-a", original.toString(), copy.toString());
    sql(bin, copy, sql);
    return copy;
  }

  /** Not in the database that ec2cluster connects to. */
  private void sql(Path bin, Path data, String sql) {
    String single = "echo \"$2\" | \"$0\" --single -F -c exit_on_error=on -D \"$1\" template1";
    run("/bin/sh", "-c", single, bin.resolve("postgres").toString(), data.toString(), sql);
  }

  private void run(String... vector) {
    CommandResult result = cluster.program(List.of(vector));
    assertThat(result.succeeded()).as(result.errors()).isTrue();
  }
}
