package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.role.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that refuses every login counts as damaged only if its files are the reason. */
@Tag("ci")
class DamageIT {
  private final TestCluster cluster = new TestCluster();
  private final Node primary = cluster.node(11);

  @BeforeEach
  void start() {
    assertThat(cluster.become(primary, Role.PRIMARY, TestCluster.founder(primary)).outcome())
        .isEqualTo(Outcome.DONE);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Optional<String> damage() {
    return cluster.engine(primary).damage();
  }

  @Test
  void aFileThatEveryLoginReadsIsDamageIfItIsWrongUnreadableOrMissing() throws IOException {
    Path map = primary.data().resolve("global/pg_filenode.map");
    assertThat(damage()).isEmpty();

    Files.write(map, new byte[Math.toIntExact(Files.size(map))]);
    assertThat(damage()).get().asString().contains("pg_filenode.map");

    Files.setPosixFilePermissions(map, PosixFilePermissions.fromString("---------"));
    assertThat(damage()).get().asString().contains("Permission denied");

    Files.delete(map);
    assertThat(damage()).get().asString().contains("No such file");
  }

  @Test
  void anEmptiedDataDirectoryIsDamageButALostPidFileIsNot() throws IOException {
    Path aside = Files.createDirectory(primary.data().resolveSibling("aside"));
    List<Path> files;
    try (Stream<Path> all = Files.list(primary.data())) {
      files = all.map(Path::getFileName).toList();
    }
    Path pid = Path.of("postmaster.pid");
    Files.move(primary.data().resolve(pid), aside.resolve(pid));
    Optional<String> withoutPid = damage();
    Files.move(aside.resolve(pid), primary.data().resolve(pid));

    move(files, primary.data(), aside);
    Optional<String> emptied = damage();
    move(files, aside, primary.data());

    assertThat(withoutPid).isEmpty();
    assertThat(emptied).get().asString().contains("No such file");
  }

  private static void move(List<Path> files, Path from, Path to) throws IOException {
    for (Path file : files) {
      Files.move(from.resolve(file), to.resolve(file));
    }
  }

  @Test
  void anApplicationsDatabaseIsDamagedIfItLosesAFileThatItHad() throws IOException {
    cluster.sql(primary, "CREATE DATABASE \"a=b|c\"");
    cluster.sql(primary, "CREATE DATABASE \"\\xz\"");
    cluster.sql(primary, "CREATE DATABASE forgotten");
    Files.delete(mapOf("forgotten"));
    assertThat(damage()).as("the replicas may lack it too").isEmpty();

    Files.delete(mapOf("a=b|c"));

    assertThat(damage()).get().asString().contains("'a=b|c' has lost");
  }

  @Test
  void soIsOneWhoseNameIsNotUtf8() throws IOException, InterruptedException {
    cluster.sql(primary, "CREATE DATABASE latin");
    Path map = mapOf("latin");
    cluster.sql(primary, "CREATE DATABASE bytes TEMPLATE template0 ENCODING SQL_ASCII LOCALE 'C'");
    LocalSql sql = cluster.server(primary).sql();
    sql.administerIn(
        "bytes", "UPDATE pg_database SET datname = E'caf\\xe9' WHERE datname = 'latin';");
    assertThat(damage()).isEmpty();

    Files.delete(map);

    assertThat(damage()).get().asString().contains("'caf", "has lost");
  }

  @Test
  void soIsOneWhoseTablespaceIsGone() throws IOException {
    Path disk = primary.data().resolveSibling("disk");
    cluster.server(primary).files().createDirectory(disk);
    cluster.sql(primary, "CREATE TABLESPACE disk LOCATION '" + disk + "'");
    cluster.sql(primary, "CREATE DATABASE app TABLESPACE disk");
    assertThat(damage()).isEmpty();

    Files.move(disk, disk.resolveSibling("unmounted"));

    assertThat(damage()).get().asString().contains("'app' has lost");
  }

  private Path mapOf(String database) {
    String oid =
        cluster.sql(primary, "SELECT oid FROM pg_database WHERE datname = '" + database + "'");
    return primary.data().resolve("base/" + oid + "/pg_filenode.map");
  }

  @Test
  void aDatabaseThatNoApplicationUsesIsNoReasonForATakeover() throws IOException {
    assertThat(damage()).isEmpty();

    Files.delete(mapOf("postgres"));

    assertThat(damage()).isEmpty();
  }

  @Test
  void neitherAccessRulesNorALibraryThatNoReplicaHasAreDamage()
      throws IOException, InterruptedException {
    cluster.sql(primary, "ALTER ROLE ALL SET session_preload_libraries = 'missing'");

    for (String forNetwork : List.of("reject", "trust")) {
      Files.writeString(
          primary.data().resolve("pg_hba.conf"),
          "local all all reject\nhost all all all " + forNetwork + "\n");
      cluster.stop(primary, "fast");
      cluster.start(primary);

      assertThat(cluster.server(primary).sql().refusesLogin("template1")).isTrue();
      assertThat(damage()).as(forNetwork).isEmpty();
    }
  }
}
