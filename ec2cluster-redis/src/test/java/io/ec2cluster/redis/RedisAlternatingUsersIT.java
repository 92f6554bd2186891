package io.ec2cluster.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerConnection.Address;
import io.ec2cluster.redis.internal.connection.ServerException;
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

/** Secrets that name their user, and then another one. */
@Tag("ci")
@Timeout(120)
class RedisAlternatingUsersIT {
  private final RedisTestCluster cluster = new RedisTestCluster();

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void bothUsersWorkAlsoOnANewNode() throws IOException {
    Node first = node(11);
    Node second = node(12);
    rotate("app", 1);
    cluster.start(first);

    rotate("app_clone", 2);
    run(first, "passwords refresh");
    RedisTestCluster.expect(cluster.init(second), 0);

    for (Node node : List.of(first, second)) {
      assertThat(read(node, "app", 1, "own")).isEqualTo("null");
      assertThat(read(node, "app", 2, "own")).contains("WRONGPASS");
      assertThat(read(node, "app_clone", 2, "own")).isEqualTo("null");
      assertThat(read(node, "app_clone", 2, "other")).contains("NOPERM");
    }

    rotate("app", 3);
    run(first, "reload");
    rotate("default", 4);

    assertThat(run(first, "passwords refresh").notes())
        .anyMatch(note -> note.contains("holds the password of 'default'"));
    assertThat(read(first, "app", 1, "own")).contains("WRONGPASS");
    assertThat(read(first, "app_clone", 2, "own")).isEqualTo("null");
    assertThat(read(first, "app", 3, "own")).isEqualTo("null");
    assertThat(read(first, "default", 4, "own")).contains("WRONGPASS");
  }

  private Node node(int number) {
    RedisSettings.User user =
        new RedisSettings.User(
            Optional.empty(),
            List.of("~own +get"),
            Optional.of(PasswordReference.parse("secretsmanager:app")),
            false);
    return cluster.node(number, settings -> settings.users(Map.of("app", user)));
  }

  private Report run(Node node, String operation) {
    return RedisTestCluster.expect(cluster.run(node, operation, new NoSettings()), 0);
  }

  private void rotate(String user, int password) throws IOException {
    Path secret =
        Files.createDirectories(cluster.folder().resolve("cloud/secretsmanager")).resolve("app");
    if (Files.exists(secret)) {
      Files.writeString(secret.resolveSibling("app:AWSPREVIOUS"), Files.readString(secret));
    }
    Files.writeString(
        secret,
        "{\"username\": \"%s\", \"password\": \"%s\"}"
            .formatted(user, password + TestSecrets.MARK));
  }

  private String read(Node node, String user, int password, String key) {
    Address address =
        new Address(
            node.address(),
            cluster.port(),
            user,
            Optional.of(Secret.of(password + TestSecrets.MARK)),
            Optional.empty());
    try (ServerConnection connection = ServerConnection.open(address, Duration.ofSeconds(10))) {
      return connection.ask("GET", key);
    } catch (ServerException refused) {
      return refused.text();
    }
  }
}
