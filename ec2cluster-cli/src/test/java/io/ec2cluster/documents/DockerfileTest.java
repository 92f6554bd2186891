package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * {@code Dockerfile} against the files that it names: no engine runs where the tests do. {@code
 * LauncherIT} starts the folder that it makes.
 */
class DockerfileTest {
  private static final Path PROJECT = Path.of("..");
  private static final Path DOCKERFILE = Path.of("Dockerfile");
  private static final String SOURCE = "/source/";
  private static final String FOLDER = "/opt/ec2cluster/";

  /** What the build makes; the rest is in the repository. */
  private static final String JAR = "ec2cluster-cli/target/ec2cluster.jar";

  private static final Pattern COPY = Pattern.compile("(?m)^COPY (--from=build )?(.+) (\\S+)$");

  private String text = "";

  @BeforeEach
  void read() throws IOException {
    text = Files.readString(DOCKERFILE);
  }

  @Test
  void everyFileThatIsCopiedIsThereOrMade() {
    List<String> copied = new ArrayList<>();
    COPY.matcher(text)
        .results()
        .forEach(copy -> Splitter.on(' ').split(copy.group(2)).forEach(copied::add));

    assertThat(copied)
        .hasSizeGreaterThan(4)
        .contains(SOURCE + JAR)
        .allSatisfy(file ->
            assertThat(file.equals(SOURCE + JAR) || Files.exists(PROJECT.resolve(file)))
                .as(file)
                .isTrue());
  }

  @Test
  void theJarIsBuiltByTheLauncherAndEndsBesideIt() throws IOException {
    String launcher = Files.readString(Path.of("bin", "ec2cluster"));

    assertThat(text)
        .contains(
            "WORKDIR /source\nCOPY . .\n",
            "RUN ec2cluster-cli/bin/ec2cluster --version\n",
            "COPY --from=build " + SOURCE + JAR + " " + FOLDER + "\n",
            "COPY ec2cluster-cli/bin/ec2cluster " + FOLDER + "\n",
            "ENTRYPOINT [\"" + FOLDER + "ec2cluster\"]");
    assertThat(launcher).contains("$folder/ec2cluster.jar");
    assertThat(Files.isExecutable(Path.of("bin", "ec2cluster"))).isTrue();
  }

  @Test
  void theCommandOfTheManualNamesIt() throws IOException {
    String command = "docker build -f ec2cluster-cli/Dockerfile -t ec2cluster .";

    assertThat(text).contains(command);
    assertThat(Document.read("start/install.md").text()).contains(command);
  }
}
