package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.LayoutFinder;
import io.ec2cluster.testing.standin.RootsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Root uses what the server's files name only with the rights of the server's user. */
@Tag("ci")
class NamedFilesIT {
  private final TestCluster cluster = new TestCluster();
  private final Path folder = cluster.folder();
  private final Node node = cluster.node(11);

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void rootsFilesAreNeitherCopiedNorChangedExceptInTheUsualPlace() throws Exception {
    make(
        """
        mkdir more
        echo 'my.open = 1' >more/open.conf
        echo 'my.secret = 2' >more/secret.conf
        chmod 600 more/secret.conf
        """);
    assertThat(cluster.init(node).outcome()).isEqualTo(Outcome.DONE);
    Path conf = node.data().resolve("postgresql.conf");
    String before = Files.readString(conf);

    Files.writeString(conf, before + "include_dir '" + folder.resolve("more") + "'\n");
    assertThat(cluster.server(node).config().userValues())
        .containsKey("my.open")
        .doesNotContainKey("my.secret");

    for (String name : List.of("open.conf", "secret.conf", "missing")) {
      Files.writeString(conf, before + "hba_file = '" + folder.resolve("more/" + name) + "'\n");
      Report refused = cluster.init(node);
      assertThat(refused.exitCode()).as(refused.message()).isEqualTo(2);
      assertThat(refused.message()).contains("hba_file of " + conf, name, "may not");
    }
    assertThat(folder.resolve("more/open.conf")).hasContent("my.open = 1");
    assertThat(folder.resolve("more/secret.conf")).hasContent("my.secret = 2");
    assertThat(folder.resolve("more/missing")).doesNotExist();
    assertThat(cluster.sql(node, "SELECT 1")).isEqualTo("1");

    Files.writeString(conf, before);
    make("cd node11/data; rm pg_hba.conf; echo 'local all all peer' >pg_hba.conf");
    assertThat(cluster.init(node).outcome()).isEqualTo(Outcome.DONE);
    assertThat(node.data().resolve("pg_hba.conf")).content().contains("replication");
    assertThat(Files.getOwner(node.data().resolve("pg_hba.conf")).getName()).isEqualTo("root");
  }

  @Test
  void debiansFilesLeadToNoDataOrLogOfRoot() throws Exception {
    make(
        """
        mkdir -p etc/postgresql/15/main chosen
        echo "data_directory = '$PWD/chosen'" >etc/postgresql/15/main/postgresql.conf
        ln -s "$PWD/roots.log" etc/postgresql/15/main/log
        chown -hR "$1" etc/postgresql
        """);

    assertThatThrownBy(this::debiansLayout)
        .hasMessageContaining("chosen, which is no folder of user");

    make("chown $1 chosen");
    assertThat(debiansLayout().logFile()).hasFileName("postgresql-15-main.log");
  }

  @Test
  void debiansUsualPlaceMayBeOnAnEmptyVolumeOfRoot() throws Exception {
    make(
        """
        mkdir -p etc/postgresql/15/main var/lib/postgresql
        echo "data_directory = '$PWD/var/lib/postgresql/15/main'" >etc/postgresql/15/main/postgresql.conf
        chown -R "$1" etc/postgresql
        """);

    assertThat(debiansLayout().dataDirectory()).hasFileName("main");
  }

  private PostgresLayout debiansLayout() throws InterruptedException {
    PostgresSettings settings =
        new PostgresSettingsBuilder()
            .user(TestCluster.serverUser())
            .binDirectory(TestCluster.bin("postgres").resolveSibling(""))
            .build();
    return new LayoutFinder(
            settings, new Machine(folder, List.of(), "root", true), new ProcessCommands(Map.of()))
        .find(folder.resolve("state"));
  }

  private void make(String script) throws InterruptedException {
    RootsFiles.make(folder, TestCluster.serverUser(), script);
  }
}
