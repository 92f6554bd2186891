package io.ec2cluster.e2e.elb;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code demo elb}. */
@Tag("ci")
@Timeout(300)
class ElbDemoIT {
  private final Path place;
  private final Tool tool;

  ElbDemoIT(@TempDir Path folder) throws IOException {
    place = Files.createDirectory(folder.resolve("it's here"));
    tool = new Tool(folder, Map.of());
  }

  @AfterEach
  void stop() {
    tool.close();
    processes().forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void goodReleaseLosesNoRequestAndBadOneOnlyThoseThatItsCanaryAnswers() {
    ToolResult result = demo().await().expect(0);

    assertThat(result.output() + result.errors())
        .containsSubsequence(
            "a good release",
            "all three run v2; 0 of ",
            "a bad release",
            "web1 did not stay healthy (it has failed ",
            "rolled back: web1",
            "all three run v2",
            ": error 500 from web1 v3")
        .doesNotContain("0 of 0", "from HAProxy", "cut off", "no answer", "web2 v3", "web3 v3");
    assertNothingLeft();
  }

  @Test
  void signalDuringARollLeavesNothing() {
    ToolRun demo = demo().awaitOutput("s   -     v1");
    assertThat(processes()).isNotEmpty();

    demo.process().destroy();

    demo.await().expect(143);
    assertNothingLeft();
  }

  private ToolRun demo() {
    return tool.start(List.of("demo", "elb", "--directory", place.toString()));
  }

  private void assertNothingLeft() {
    assertThat(processes()).isEmpty();
    assertThat(place).isEmptyDirectory();
  }

  private List<ProcessHandle> processes() {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().commandLine().orElse("").contains(place.toString()))
        .toList();
  }
}
