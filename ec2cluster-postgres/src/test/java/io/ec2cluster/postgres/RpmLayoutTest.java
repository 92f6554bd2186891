package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.host.Machine;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.LayoutFinder;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.steps.BootGuardSteps;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packages of Amazon Linux, RHEL and PGDG, in a file tree that the test makes. */
class RpmLayoutTest {
  private static final String VERSION = "postgres (PostgreSQL) 15.18";
  private static final String OVERRIDE = "etc/systemd/system/postgresql.service.d/override.conf";

  private final TestCluster cluster = new TestCluster();
  private final Path root = cluster.folder();
  private final Machine machine =
      new Machine(root, List.of(root.resolve("usr/sbin")), "root", true);

  @AfterEach
  void removeFiles() {
    cluster.close();
  }

  @Test
  void distributionsServerIsFoundWhileItsDataDirectoryIsMissing() throws Exception {
    distribution();
    program("usr/pgsql-17/bin/postgres");

    PostgresLayout layout = find(settings());

    assertThat(layout.unit()).contains("postgresql.service");
    assertThat(layout.dataDirectory()).isEqualTo(root.resolve("var/lib/pgsql/data"));
    assertThat(layout.binDirectory()).isEqualTo(root.resolve("usr/bin"));
  }

  @Test
  void newestPgdgPackageIsUsedUntilAnotherHoldsData() throws Exception {
    distribution();
    pgdg(16);
    pgdg(17);
    assertThat(find(settings()).unit()).contains("postgresql-17.service");

    write("var/lib/pgsql/16/data/PG_VERSION", "16\n");
    PostgresLayout layout = find(settings());

    assertThat(layout.unit()).contains("postgresql-16.service");
    assertThat(layout.dataDirectory()).isEqualTo(root.resolve("var/lib/pgsql/16/data"));
    assertThat(layout.binDirectory()).isEqualTo(root.resolve("usr/pgsql-16/bin"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Environment=PGDATA=/srv/pg/data\n#Environment=PGDATA=/old",
        "Environment = A=\"b c\" \\\n  \"PGDATA=/srv/pg/data/\"",
        "EnvironmentFile=-/etc/sysconfig/pg\nEnvironment=PGDATA=/loses",
        "ExecStart=\nExecStart=/usr/bin/postgres -D /srv/pg/data"
      })
  void dropInMovesTheDataDirectory(String lines) throws Exception {
    distribution();
    write("etc/sysconfig/pg", "PGDATA='/srv/pg/data'\n");
    write(OVERRIDE, "[Service]\n" + lines + "\n");

    assertThat(find(settings()).dataDirectory()).isEqualTo(root.resolve("srv/pg/data"));
    assertThat(find(settings()).unit()).contains("postgresql.service");
    assertThat(find(settings().dataDirectory(root.resolve("var/lib/pgsql/data"))).unit()).isEmpty();
  }

  @Test
  void instanceOfALinkedTemplateIsFoundByItsDropIn() throws Exception {
    distribution();
    Files.createSymbolicLink(
        root.resolve("usr/lib/systemd/system/postgresql@.service"), Path.of("postgresql.service"));
    write("etc/systemd/system/postgresql@b.service.d/30.conf", "Environment=PGDATA=/srv/b\n");

    assertThat(find(settings().dataDirectory(root.resolve("srv/b"))).unit())
        .contains("postgresql@b.service");
  }

  @Test
  void enabledUnitWinsAmongThoseOfOneDirectory() throws Exception {
    distribution();
    pgdg(16);
    write(OVERRIDE, "Environment=PGDATA=/var/lib/pgsql/16/data\n");
    write("etc/systemd/system/multi-user.target.wants/postgresql.service", "");

    assertThat(find(settings()).unit()).contains("postgresql.service");
  }

  @Test
  void emptyDirectoryOfTheEnabledUnitWinsOverAnOlderVersionsData() throws Exception {
    pgdg(15);
    pgdg(16);
    write("var/lib/pgsql/15/data/PG_VERSION", "15\n");
    write("etc/systemd/system/multi-user.target.wants/postgresql-16.service", "");

    assertThat(find(settings()).dataDirectory()).isEqualTo(root.resolve("var/lib/pgsql/16/data"));
  }

  @Test
  void unitIsNotUsedForAServerThatItWouldNotStart() throws Exception {
    pgdg(16);
    program("usr/pgsql-15/bin/postgres");
    assertThat(find(settings().start(List.of("systemctl", "start", "postgresql-16"))).unit())
        .isPresent();
    assertThat(find(settings().start(List.of("systemctl", "start", "own"))).unit()).isEmpty();
    assertThat(find(settings().binDirectory(root.resolve("usr/pgsql-15/bin"))).unit()).isEmpty();

    write("var/lib/pgsql/16/data/PG_VERSION", "15\n");

    assertThat(find(settings()).unit()).isEmpty();
    assertThat(find(settings()).binDirectory()).isEqualTo(root.resolve("usr/pgsql-15/bin"));
  }

  @Test
  void maskedUnitIsNotUsed() throws Exception {
    pgdg(16);
    Files.createSymbolicLink(
        Files.createDirectories(root.resolve("etc/systemd/system"))
            .resolve("postgresql-16.service"),
        Path.of("/dev/null"));

    assertThat(find(settings()).unit()).isEmpty();
  }

  @Test
  void unitIsGuarded() throws Exception {
    pgdg(16);

    Server server = server(new ScriptedCommands(Map.of("systemctl", "")));

    assertThat(cluster.run(List.of(new BootGuardSteps(server).step())).outcome())
        .isEqualTo(Outcome.DONE);
    assertThat(root.resolve("etc/systemd/system/postgresql-16.service.d/ec2cluster.conf"))
        .content()
        .contains("ExecCondition=+", "\"postgres\" \"lease\" \"check\" \"--start\"");
  }

  @Test
  void labelsAreRestoredBeforeTheUnitStartsOnlyIfThePolicyWantsThoseOfPostgres() throws Exception {
    pgdg(16);
    program("usr/sbin/restorecon");
    List<String> restart = List.of("systemctl", "restart", "postgresql-16.service");
    List<String> relabel =
        List.of(root + "/usr/sbin/restorecon", "-R", root + "/var/lib/pgsql/16/data");
    String change = "Would relabel /data from u:object_r:%s:s0 to u:object_r:%s:s0\n";

    assertThat(start(change.formatted("var_t", "postgresql_db_t"))).endsWith(relabel, restart);
    assertThat(start(change.formatted("postgresql_db_t", "var_t")))
        .contains(restart)
        .doesNotContain(relabel);
    assertThat(start("")).contains(restart).doesNotContain(relabel);
  }

  @Test
  void failedStartPointsToTheJournal() throws Exception {
    pgdg(16);
    Server server = server(new ScriptedCommands(Map.of()));

    assertThatExceptionOfType(EnvironmentException.class)
        .isThrownBy(() -> start(server))
        .withMessageContaining("journalctl -u postgresql-16.service");
  }

  private List<List<String>> start(String dryRun) throws Exception {
    ScriptedCommands commands = new ScriptedCommands(Map.of("systemctl", "", "restorecon", dryRun));
    start(server(commands));
    return commands.runs();
  }

  private static void start(Server server) throws InterruptedException {
    server.control().start(FakeOperationContext.builder().build().progress());
  }

  private Server server(ScriptedCommands commands) throws Exception {
    Files.createDirectories(root.resolve("run/systemd/system"));
    return new Server(
        cluster.context(cluster.node(11), commands), settings().build(), machine, find(settings()));
  }

  private static PostgresSettingsBuilder settings() {
    return new PostgresSettingsBuilder().user(TestCluster.serverUser());
  }

  private PostgresLayout find(PostgresSettingsBuilder settings) throws InterruptedException {
    return new LayoutFinder(
            settings.build(), machine, new ScriptedCommands(Map.of("postgres", VERSION)))
        .find(root.resolve("state"));
  }

  private void distribution() throws IOException {
    program("usr/bin/postgres");
    program("usr/local/pgsql/bin/postgres");
    unit("postgresql", "/var/lib/pgsql/data", "/usr/bin/postmaster");
  }

  private void pgdg(int version) throws IOException {
    String program = "usr/pgsql-" + version + "/bin/postgres";
    String data = "var/lib/pgsql/" + version + "/data/";
    program(program);
    Files.createDirectories(root.resolve(data));
    unit("postgresql-" + version, "/" + data, "/" + program);
  }

  private void unit(String name, String data, String program) throws IOException {
    write(
        "usr/lib/systemd/system/" + name + ".service",
        """
        [Service]
        Type=notify
        Environment=PGDATA=%s
        Environment=PG_OOM_ADJUST_VALUE=0
        ExecStart=%s -D ${PGDATA}
        """
            .formatted(data, program));
  }

  private void program(String path) throws IOException {
    TestCluster.script(write(path, ""), "exit 1");
  }

  private Path write(String path, String text) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }
}
