package io.ec2cluster.redis.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.Machine;
import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.redis.RedisSettingsBuilder;
import io.ec2cluster.redis.internal.format.RedisLayout;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientCommandTest {
  private final Path root;

  ClientCommandTest(@TempDir Path root) {
    this.root = root;
  }

  @Test
  void aServerWithoutAPasswordNeedsItsAddressAlone() {
    assertThat(arguments("redis-server", new RedisSettingsBuilder()))
        .containsExactly("redis-cli", "-h", "127.0.0.1", "-p", "6390");
  }

  @Test
  void thePasswordIsAskedForAndNeverShown() throws IOException {
    Path password = Files.writeString(root.resolve("password"), "hidden");
    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));

    assertThat(
            arguments(
                "valkey-server",
                new RedisSettingsBuilder()
                    .passwordFile(password)
                    .adminUser("operator")
                    .tls(true)
                    .tlsCaFile(root.resolve("ca.pem"))))
        .containsExactly(
            "valkey-cli",
            "-h",
            "127.0.0.1",
            "-p",
            "6390",
            "--tls",
            "--cacert",
            root.resolve("ca.pem").toString(),
            "--user",
            "operator",
            "--askpass");
  }

  private List<String> arguments(String program, RedisSettingsBuilder settings) {
    RedisLayout layout =
        new RedisLayout(
            root.resolve(program),
            root.resolve("redis.conf"),
            root.resolve("own.conf"),
            root,
            Optional.empty(),
            "redis",
            6390,
            root.resolve("log"));
    Machine machine = new Machine(root, List.of(), System.getProperty("user.name"), false);
    RedisSettings built = settings.listenAddresses(List.of("127.0.0.1")).build();
    return new ClientCommand(
            new Server(
                FakeOperationContext.builder().build(),
                built,
                machine,
                layout,
                Files::isWritable,
                Optional.empty()))
        .arguments();
  }
}
