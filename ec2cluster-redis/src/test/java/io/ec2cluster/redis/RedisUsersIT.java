package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerConnection.Address;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.server.PasswordGuard;
import io.ec2cluster.role.RestartOptions;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets into a server: the users of applications do, and nobody without a password. */
@Tag("ci")
@Timeout(120)
class RedisUsersIT {
  private static final String SECRET = "app " + TestSecrets.MARK;

  private final RedisTestCluster cluster = new RedisTestCluster();
  private final Path password = cluster.passwordFile("app", SECRET);

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void applicationKeepsItsUserThroughRewriteHandoverAndRestart() throws IOException {
    Node first = withApp(11);
    Node second = withApp(12);
    configure(first, "");
    cluster.start(first, second);
    assertThat(asApp(first, "SET a 1")).isEqualTo("OK");
    cluster.ask(first, "CONFIG", "REWRITE");

    expect(cluster.handover(first, second), 0);
    cluster.skip(Duration.ofMinutes(3));
    cluster.stop(first);
    expect(cluster.init(first), 0);

    assertThat(asApp(first, "GET a")).isEqualTo("1");
    for (String allowed : List.of("SET b 1", "INFO", "ROLE", "WAIT 1 1", "CLIENT SETNAME x")) {
      assertThat(asApp(second, allowed)).as(allowed).doesNotContain("NOPERM", "WRONGPASS");
    }
    for (String denied : List.of("CONFIG GET dir", "REPLICAOF NO ONE", "CLIENT PAUSE 1")) {
      assertThat(asApp(second, denied)).as(denied).contains("NOPERM");
    }
    assertThat(Files.readString(second.conf())).doesNotContain(SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "aclfile users.acl"})
  void reloadDeletesARemovedUserOfOursWithItsConnectionsAndAStartDoesNot(String line)
      throws IOException, ServerException {
    Node node = withApp(11);
    String byHand = "user exporter on >other +info\n";
    configure(node, line.isEmpty() ? byHand : line);
    Files.writeString(node.data().resolve("users.acl"), byHand);
    cluster.start(node);
    Node without = cluster.again(node, settings -> settings.users(Map.of()));
    cluster.stop(node);
    expect(cluster.init(without), 0);

    try (ServerConnection session = open(node, Optional.of(Secret.of(SECRET)))) {
      session.ask("SET", "a", "1");
      Report reloaded = expect(cluster.run(without, "reload", new NoSettings()), 0);

      assertThat(reloaded.notes().toString()).contains("can still log in on this node: exporter. ");
      assertThatThrownBy(() -> session.ask("GET", "a")).isInstanceOf(ServerException.class);
    }
    cluster.stop(node);
    expect(cluster.init(without), 0);
    assertThat(cluster.ask(node, "ACL", "GETUSER", "app")).isEqualTo("null");
    assertThat(cluster.ask(node, "ACL", "GETUSER", "exporter")).isNotEqualTo("null");
    assertThat(cluster.ask(node, "GET", "a")).isEqualTo("1");
  }

  @Test
  void usersThatNoFileHasAreNamed() {
    Node node = withApp(11);
    cluster.start(node);
    cluster.ask(node, "ACL", "SETUSER", "reports", "on", ">secret", "+@read");

    assertThat(cluster.run(node, "reload", new NoSettings()).notes().toString())
        .doesNotContain("can still log in");
    assertThat(
            cluster.run(node, "restart", new RestartOptions(false, false, true)).notes().toString())
        .contains("loses these users of ACL SETUSER: reports. ");
  }

  @Test
  void onlyARefusedListOfUsersIsPassedOver() throws IOException {
    Node node = cluster.node(11);
    RestartOptions restart = new RestartOptions(false, false, false);
    String renamed = "rename-command ACL hidden\n";
    configure(node, renamed);
    cluster.start(node);
    // From the next start on, ACL LIST fails for its number of arguments.
    Files.writeString(
        node.conf(),
        Files.readString(node.conf()).replace(renamed, renamed + "rename-command HGET ACL\n"));

    assertThat(cluster.run(node, "restart", restart).orThrow().notes().toString())
        .doesNotContain("is not known");
    assertThat(
            cluster.run(node, "restart", new RestartOptions(false, false, true)).notes().toString())
        .contains("is not replicated is not known", "can log in on this node is not known");
  }

  @Test
  void runningServerTakesNewRulesAndNeverWrongOnes() {
    Node node = withApp(11);
    cluster.start(node);

    expect(cluster.init(withApp(11, "~a:* +get")), 0);
    Report wrong = expect(cluster.init(withApp(11, "~* +gett")), 2);

    assertThat(wrong.message()).contains("redis.users.app.rules", "+gett");
    assertThat(asApp(node, "GET a:1")).isEqualTo("null");
    assertThat(asApp(node, "GET b")).contains("NOPERM");
    assertThat(node.conf()).content().doesNotContain("+gett");
  }

  @Test
  void aclFileGetsTheApplicationAndThePassword() throws IOException {
    Node node = withApp(11);
    configure(node, "aclfile users.acl");
    Files.writeString(node.data().resolve("users.acl"), "user exporter on >other +info\n");

    cluster.start(node);

    assertThat(anonymous(node)).contains("NOAUTH");
    assertThat(asApp(node, "SET a 1")).isEqualTo("OK");
    assertThat(cluster.ask(node, "ACL", "GETUSER", "exporter")).isNotEqualTo("null");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "user default on nopass ~* &* +@all",
        "USER default ON >old NOPASS ~* &* +@all",
        "user exporter on >other +info +ping",
        "requirepass \"\""
      })
  void noLineLeavesTheServerOpen(String line) throws IOException {
    Node node = cluster.node(11);
    configure(node, line);

    cluster.start(node);

    assertThat(anonymous(node)).contains("NOAUTH");
  }

  @ParameterizedTest
  @ValueSource(strings = {"user default on nopass ~* +@all", "user guest on nopass ~* +@all"})
  void openUserOfAnIncludedFileIsRefused(String line) throws IOException {
    Node node = cluster.node(11);
    configure(node, "dir " + node.data() + "\ninclude more.conf");
    Files.writeString(node.data().resolve("more.conf"), line + "\n");

    Report refused = expect(cluster.init(node), 3);

    assertThat(refused.message()).contains("more.conf", "nopass");
    assertThat(cluster.isRunning(node)).isFalse();
  }

  @Test
  void serverThatWasOpenedWhileItRunsIsReportedAndClosed() {
    Node node = cluster.node(11);
    cluster.start(node);
    cluster.ask(node, "ACL", "SETUSER", "default", "nopass");
    assertThat(new PasswordGuard(cluster.server(node, Files::isWritable)).gaps())
        .containsExactly("user 'default' needs no password in the running server");

    expect(cluster.init(node), 0);

    assertThat(anonymous(node)).contains("NOAUTH");
  }

  @Test
  void administratorByReferenceWatchesTheServerWhoseLimitIsAShare() {
    PasswordReference reference = cluster.store("app", "before");
    Node node = withAdmin(reference, true);
    cluster.start(node);

    cluster.store("app", SECRET);
    expect(cluster.run(node, "reload", new NoSettings()), 0);

    for (String allowed :
        List.of("SET a 1", "CLIENT KILL ID 99999", "SLOWLOG LEN", "CLIENT LIST")) {
      assertThat(asApp(node, allowed)).as(allowed).doesNotContain("NOPERM", "WRONGPASS");
    }
    for (String denied : List.of("CONFIG GET masterauth", "ACL LIST", "REPLICAOF NO ONE")) {
      assertThat(asApp(node, denied)).as(denied).contains("NOPERM");
    }
    assertThat(Long.parseLong(cluster.setting(node, "maxmemory"))).isGreaterThan(1 << 20);
    assertThat(cluster.setting(node, "maxmemory-clients")).isEqualTo("5%");
    expect(cluster.run(withAdmin(reference, false), "reload", new NoSettings()), 0);
    assertThat(asApp(node, "CLIENT LIST")).contains("NOPERM");
  }

  private Node withAdmin(PasswordReference reference, boolean admin) {
    RedisSettings.User user =
        new RedisSettings.User(Optional.empty(), List.of(), Optional.of(reference), admin);
    return cluster.node(
        11,
        settings ->
            settings
                .users(Map.of("app", user))
                .settings(Map.of("maxmemory", "10%", "maxmemory-clients", "5%")));
  }

  private Node withApp(int number, String... rules) {
    return cluster.node(
        number,
        settings ->
            settings.users(Map.of("app", new RedisSettings.User(password, List.of(rules)))));
  }

  private void configure(Node node, String line) throws IOException {
    cluster.ownedFolder(node.folder());
    cluster.ownedFolder(node.data());
    Files.writeString(node.conf(), "protected-mode no\n" + line + "\n");
    Files.setOwner(node.conf(), Files.getOwner(node.data()));
  }

  private String asApp(Node node, String command) {
    return answer(node, Optional.of(Secret.of(SECRET)), command);
  }

  private String anonymous(Node node) {
    return answer(node, Optional.empty(), "SET a 1");
  }

  private ServerConnection open(Node node, Optional<Secret> secret) throws ServerException {
    Address address = new Address(node.address(), cluster.port(), "app", secret, Optional.empty());
    return ServerConnection.open(address, Duration.ofSeconds(2));
  }

  private String answer(Node node, Optional<Secret> secret, String command) {
    try (ServerConnection connection = open(node, secret)) {
      return connection.ask(command.split(" ", -1));
    } catch (ServerException refused) {
      return refused.text();
    }
  }
}
