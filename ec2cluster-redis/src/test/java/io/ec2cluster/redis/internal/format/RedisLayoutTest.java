package io.ec2cluster.redis.internal.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.redis.RedisSettingsBuilder;
import io.ec2cluster.redis.internal.server.LayoutFinder;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.steps.BootGuardSteps;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedisLayoutTest {
  private final Path root;
  private final Machine machine;

  RedisLayoutTest(@TempDir Path root) throws IOException {
    this.root = root;
    Path bin = Files.createDirectories(root.resolve("usr/bin"));
    for (String program : List.of("redis-server", "valkey-server", "redis6-server")) {
      Files.createFile(bin.resolve(program));
      assertThat(bin.resolve(program).toFile().setExecutable(true)).isTrue();
    }
    machine = new Machine(root, List.of(bin), System.getProperty("user.name"), false);
  }

  private void install(String conf, String unit) throws IOException {
    Path file = root.resolve(conf);
    Files.createDirectories(file.getParent());
    Path data = Files.createDirectories(root.resolve("data-of-package"));
    Files.writeString(file, "dir " + data + "\nport 6390\nlogfile /var/log/x.log\n");
    Path units = Files.createDirectories(root.resolve("lib/systemd/system"));
    Files.createFile(units.resolve(unit));
  }

  private RedisLayout layout(UnaryOperator<RedisSettingsBuilder> change) {
    RedisSettings settings = change.apply(new RedisSettingsBuilder()).build();
    return new LayoutFinder(settings, machine, settings.tls()).find();
  }

  @Test
  void debiansRedisIsFound() throws IOException {
    install("etc/redis/redis.conf", "redis-server.service");

    RedisLayout layout = layout(settings -> settings);

    assertThat(layout.configFile()).isEqualTo(root.resolve("etc/redis/redis.conf"));
    assertThat(layout.includeFile()).isEqualTo(root.resolve("etc/redis/redis.ec2cluster.conf"));
    assertThat(layout.directory()).isEqualTo(root.resolve("data-of-package"));
    assertThat(layout.unit()).contains("redis-server.service");
    assertThat(layout.port()).isEqualTo(6390);
    assertThat(layout.logFile()).isEqualTo(Path.of("/var/log/x.log"));
    assertThat(layout.program()).isEqualTo(root.resolve("usr/bin/redis-server"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis", "redis6", "valkey"})
  void rpmIsFoundAndItsUnitIsGuardedAndStopsBySignal(String name) throws IOException {
    install("etc/" + name + "/" + name + ".conf", name + ".service");

    RedisLayout layout = layout(settings -> settings);

    assertThat(layout.unit()).contains(name + ".service");
    assertThat(layout.program()).isEqualTo(root.resolve("usr/bin/" + name + "-server"));
    assertThat(guardOf(name + ".service")).content().contains("\nExecCondition=+", "\nExecStop=\n");
  }

  @Test
  void dataDirectoryChoosesAmongInstalledPackages() throws IOException {
    install("etc/redis6/redis6.conf", "redis6.service");
    install("etc/valkey/valkey.conf", "valkey.service");
    Files.writeString(root.resolve("etc/valkey/valkey.conf"), "dir /var/lib/valkey\n");

    RedisLayout layout =
        layout(settings -> settings.dataDirectory(root.resolve("data-of-package")));

    assertThat(layout.unit()).contains("redis6.service");
  }

  @Test
  void dataDirectoryElsewhereIsALayoutOfItsOwn() throws IOException {
    install("etc/redis/redis.conf", "redis-server.service");

    RedisLayout layout = layout(settings -> settings.dataDirectory(root.resolve("db/one")));

    assertThat(layout.unit()).isEmpty();
    assertThat(layout.configFile()).isEqualTo(root.resolve("db/one.conf"));
    assertThat(layout.logFile()).isEqualTo(root.resolve("db/one.log"));
    assertThat(layout.port()).isEqualTo(6379);
  }

  @Test
  void machineWithoutAServerSaysWhatToInstall() {
    assertThatThrownBy(() -> layout(settings -> settings))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("apt-get install redis-server");
  }

  @Test
  void unitAsksForTheRecordAndForgetsTheLastStopBeforeEachStart() throws IOException {
    install("etc/redis/redis.conf", "redis-server.service");

    assertThat(guardOf("redis-server.service"))
        .content()
        .contains(".lock\" \"/opt/ec2 cluster\" \"redis\" \"lease\" \"check\" \"--start\"")
        .contains("ExecStartPre=-+/bin/rm -f \"" + root.resolve("state/redis/maindb-i-1.stopped"))
        .doesNotContain("ExecStop=");
  }

  /** Installs the boot guard, and returns the path that its drop-in for a unit would have. */
  private Path guardOf(String unit) throws IOException {
    Files.createDirectories(root.resolve("run/systemd/system"));
    Machine privileged =
        new Machine(root, machine.searchPath(), System.getProperty("user.name"), true);
    FakeOperationContext context =
        FakeOperationContext.builder()
            .commands(new FakeCommands(command -> FakeCommands.succeeded("")))
            .stateDirectory(root.resolve("state"))
            .program(List.of("/opt/ec2 cluster"))
            .build();
    RedisSettings settings =
        new RedisSettingsBuilder().user(System.getProperty("user.name")).build();
    Server server =
        new Server(
            context,
            settings,
            privileged,
            new LayoutFinder(settings, privileged, settings.tls()).find(),
            Files::isWritable,
            Optional.empty());

    Step guard = new BootGuardSteps(server).step();
    context.run(Plan.builder().step(guard).build());

    return root.resolve("etc/systemd/system/" + unit + ".d/ec2cluster.conf");
  }
}
