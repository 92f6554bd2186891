package io.ec2cluster.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PathTextTest {
  private static final Map<String, String> HOME = Map.of("HOME", "/home/ann", "PLACE", "~/cloud");

  record Engine(
      @Setting("data") Path data,
      @Setting("files") List<Path> files,
      @Setting(value = "program", program = true) Optional<Path> program) {}

  @ParameterizedTest
  @CsvSource({
    "~, /home/ann",
    "~/cloud, /home/ann/cloud",
    "/var/lib/x, /var/lib/x",
    "cloud, /etc/ec2cluster/cloud",
    "./cloud, /etc/ec2cluster/cloud",
    "../cloud, /etc/cloud"
  })
  void twoProcessesMeanOnePlace(String text, Path place) {
    assertThat(PathText.parse(text, Optional.of(Path.of("/etc/ec2cluster")), HOME))
        .isEqualTo(place);
  }

  @ParameterizedTest
  @CsvSource({
    "~bob/cloud, write the folder of another user out",
    "$HOME/cloud, a variable is written ${NAME}",
    "file:/etc/password, without file:"
  })
  void whatAShellWouldReadOtherwiseIsRefused(String text, String expected) {
    assertThatThrownBy(() -> PathText.parse(text, Optional.empty(), HOME))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(expected);
  }

  @Test
  void everyPathOfAFileStartsAtItsFolder(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("c.yaml"),
            """
            local-dir: cloud
            state-dir: ~/state
            db: {data: "${PLACE}", files: [a, ~/b, /c], program: redis-server}
            """);
    ConfigurationScope scope = ConfigurationScope.of(HOME, Map.of("db", Engine.class));

    Configuration read = Configuration.load(Optional.of(file), scope);

    assertThat(read.cluster().localDir()).contains(folder.resolve("cloud"));
    assertThat(read.cluster().stateDir()).contains(Path.of("/home/ann/state"));
    assertThat(read.section("db", Engine.class))
        .isEqualTo(
            new Engine(
                Path.of("/home/ann/cloud"),
                List.of(folder.resolve("a"), Path.of("/home/ann/b"), Path.of("/c")),
                Optional.of(Path.of("redis-server"))));
  }

  @Test
  void anOptionStartsAtTheCurrentFolder() {
    Engine engine =
        new OptionBinder(HOME)
            .bind(Engine.class, Map.of("data", List.of("cloud"), "files", List.of("~/b")));

    assertThat(engine.data()).isEqualTo(Path.of("cloud"));
    assertThat(engine.files()).containsExactly(Path.of("/home/ann/b"));
  }

  @Test
  void aVariableWithoutAPathIsNamed() {
    assertThat(PathText.find("GONE", HOME)).isEmpty();
    assertThat(PathText.find("PLACE", HOME)).contains(Path.of("/home/ann/cloud"));
    assertThatThrownBy(() -> PathText.find("X", Map.of("X", "~bob/c")))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("X: found '~bob/c', expected a path: only ~/");
  }
}
