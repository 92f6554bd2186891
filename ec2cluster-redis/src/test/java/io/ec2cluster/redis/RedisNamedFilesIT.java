package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Report;
import io.ec2cluster.host.Machine;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.server.LayoutFinder;
import io.ec2cluster.testing.standin.RootsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Root uses what the server's files name only with the rights of the server's user. */
@Tag("ci")
class RedisNamedFilesIT {
  private final RedisTestCluster cluster = new RedisTestCluster();
  private final Path roots = cluster.folder().resolve("roots");
  private final Node node =
      cluster.node(
          11,
          s ->
              s.users(
                  Map.of(
                      "app",
                      new RedisSettings.User(
                          cluster.passwordFile("app", "of-the-app"), List.of("+ping")))));

  @BeforeEach
  void makeFiles() throws Exception {
    Files.createDirectories(node.folder());
    make(
        """
        mkdir roots
        echo 'user open off' >roots/open
        echo 'user hidden off' >roots/secret
        chmod 600 roots/secret
        install -o "$1" -m 600 /dev/null '%s'
        """
            .formatted(node.conf()));
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "include ROOTS/secret",
        "include ROOTS/s*",
        "aclfile ROOTS/secret",
        "aclfile ROOTS/open",
        "logfile ROOTS/new",
        "dbfilename ROOTS/secret",
        "appendonly yes\nappenddirname ROOTS",
        "appendonly yes\nappendfilename ROOTS/new"
      })
  void rootsFileIsRefusedAndStaysAsItIs(String line) throws IOException {
    Files.writeString(node.conf(), line.replace("ROOTS", roots.toString()) + "\n");

    Report refused = expect(cluster.init(node), 2);

    assertThat(refused.message()).contains("names", roots.toString()).doesNotContain("hidden");
    assertThat(roots.toFile().list()).containsExactlyInAnyOrder("open", "secret");
    assertThat(roots.resolve("open")).hasContent("user open off");
    assertThat(roots.resolve("secret")).hasContent("user hidden off");
  }

  @Test
  void rootsFolderIsNoDataDirectory() throws IOException {
    Files.writeString(node.conf(), "dir " + roots + "\n");
    RedisSettings settings =
        new RedisSettingsBuilder()
            .configFile(node.conf())
            .user(RedisTestCluster.serverUser())
            .build();

    assertThatThrownBy(new LayoutFinder(settings, Machine.current(), settings.tls())::find)
        .hasMessageContaining("no folder of user");
  }

  @Test
  void rootsFileIsNotShownAsTheLog() throws IOException {
    Files.writeString(node.conf(), "logfile " + roots + "/secret\n");

    assertThat(cluster.server(node, path -> true).logText(0)).isEmpty();
  }

  @Test
  void thePidFileNamesNoProcessOfAnotherUser() throws Exception {
    make("cp /bin/sleep roots/redis-server");
    Process other = new ProcessBuilder(roots + "/redis-server", "60").start();
    try {
      Files.writeString(roots.resolve("open"), other.pid() + "\n");
      Files.writeString(node.conf(), "pidfile " + roots + "/open\n");

      assertThat(cluster.server(node, path -> true).processes().all()).isEmpty();
    } finally {
      other.destroyForcibly();
    }
  }

  @Test
  void rootsOwnConfigurationAndSnapshotStillWork() throws Exception {
    make("chown root '%1$s'; chmod 644 '%1$s'".formatted(node.conf()));
    Files.writeString(node.conf(), "include %1$s/open\nlogfile %1$s/log\n".formatted(roots));
    expect(cluster.init(node), 0);
    cluster.ask(node, "SET", "key", "kept");
    cluster.ask(node, "SAVE");
    cluster.stop(node);
    make(
        "cd '%s'; rm -rf appendonly*; chown root dump.rdb; chmod 644 dump.rdb"
            .formatted(node.data()));

    expect(cluster.init(cluster.again(node, s -> s.settings(Map.of("appendonly", "yes")))), 0);

    assertThat(cluster.ask(node, "GET", "key")).isEqualTo("kept");
    assertThat(roots.resolve("log")).isNotEmptyFile();
  }

  private void make(String script) throws InterruptedException {
    RootsFiles.make(cluster.folder(), RedisTestCluster.serverUser(), script);
  }
}
