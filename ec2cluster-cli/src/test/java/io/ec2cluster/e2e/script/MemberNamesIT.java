package io.ec2cluster.e2e.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The agents keep the members' numbered names. */
@Tag("ci")
@Timeout(300)
class MemberNamesIT {
  private static final String NAME = "node{{n}}.{{cluster}}.example.com";
  private static final Pattern ADDRESS =
      Pattern.compile("(?m)^node\\d\\.maindb\\.example\\.com\\. .* A 127\\.0\\.0\\.(\\d+)");

  private final int port = LoopbackPorts.free();
  private ScriptNodes nodes;

  @BeforeEach
  void makeFolder(@TempDir Path folder) throws IOException {
    nodes = ScriptNodes.overDirectory(folder);
  }

  @AfterEach
  void stopCluster() {
    nodes.close();
  }

  @Test
  void aTakeoverTouchesNoNameAndTheReplacementGetsTheFreeOne() throws IOException {
    ToolRun first = join(11);
    awaitNames(11, 11, 11);
    ToolRun second = join(12);
    awaitNames(11, 12, 12);
    awaitCandidate();

    first.process().destroyForcibly();
    second.awaitOutput("takeover: i-12 is the primary of maindb");
    assertThat(names()).containsExactly(11, 12, 12);
    second.awaitOutput("a member's name is now node1.maindb.example.com");
    awaitNames(12, 12, 12);
    join(13);

    awaitNames(13, 12, 13);
  }

  @Test
  void namesThatCannotBeWrittenAreReportedAndDelayNoTakeover() throws IOException {
    configure(11, NAME);
    nodes.init(11).expect(0);
    List<String> zone = new ArrayList<>(nodes.zone().lines().toList());
    zone.add(zone.size() - 1, "node2.maindb.example.com. 60 IN A 127.0.0.99");
    Files.write(nodes.zoneFile(), zone);
    ToolRun first = nodes.start(11, "agent");
    ToolRun second = join(12);
    first.awaitOutput("the members' names: cannot be written");
    awaitCandidate();

    assertThat(nodes.run(12, "status").toString())
        .contains("member-names-outdated", "node2.maindb.example.com is taken by");
    first.process().destroyForcibly();
    second.awaitOutput("takeover: i-12 is the primary of maindb");
    awaitNames(99);
  }

  @Test
  void theLastMemberTakesTheNamesWithIt() throws IOException {
    ToolRun agent = join(11);
    awaitNames(11, 11, 11);
    agent.process().destroy();
    agent.process().onExit().join();

    nodes.run(11, "leave", "--last").expect(0);

    awaitNames();
  }

  @Test
  void aNameWithoutANumberIsRefusedBeforeAnythingChanges() throws IOException {
    configure(11, "node.{{cluster}}.example.com");

    for (String[] command : List.of(new String[] {"config", "check"}, new String[] {"init"})) {
      assertThat(nodes.run(11, command).expect(2).toString())
          .contains("dns.member-name", "expected a name that has the variable n");
    }
    assertThat(nodes.role(11)).isEmpty();
  }

  private ToolRun join(int number) throws IOException {
    configure(number, NAME);
    nodes.init(number).expect(0);
    return nodes.start(number, "agent");
  }

  private void configure(int number, String name) throws IOException {
    nodes.with(number);
    nodes.configure(
        number,
        "engine: script\n",
        """
        engine: script
        failover: automatic
        failover-after: 5s
        agent: {listen: "127.0.0.%d:%d", every: 200ms}
        """
            .formatted(number, port));
    nodes.configure(number, "replica-name:", "member-name: \"%s\", replica-name:".formatted(name));
  }

  private void awaitCandidate() {
    Eventually.holds(() -> nodes.run(12, "failover", "show").expect(0));
  }

  private void awaitNames(Integer... numbers) {
    Eventually.holds(() -> assertThat(names()).containsExactly(numbers));
  }

  /** The nodes to which the names lead, in the order of their numbers. */
  private List<Integer> names() {
    try {
      return ADDRESS
          .matcher(nodes.zone())
          .results()
          .map(one -> Integer.valueOf(one.group(1)))
          .toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
