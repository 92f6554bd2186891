package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.Standing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CandidacyLogTest {
  private final NodeInMemory node;
  private final CandidacyLog reasons;

  CandidacyLogTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsPrimary();
    node.beginTerm();
    reasons = new CandidacyLog(node.members, node.time, node.log);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void eachReasonIsLoggedOnceIfItLastsAndSoIsItsEnd() {
    node.server.followers = List.of("i-3", "i-4");
    node.server.others.put("i-3", Standing.silent("its login timed out"));
    node.sample();

    updateAfter(0);
    updateAfter(9);
    assertThat(lines()).isEmpty();
    updateAfter(1);
    updateAfter(1, "i-2");

    assertThat(lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("i-2", "not connected"),
            line -> assertThat(line).contains("i-3", "its login timed out"),
            line -> assertThat(line).contains("i-4", "not in the replica pool"),
            line -> assertThat(line).contains("i-2", "candidate now"));
  }

  private void updateAfter(int seconds, String... present) {
    node.pass(seconds);
    reasons.update(node.samples.term().orElseThrow(), Set.of(present));
  }

  private List<String> lines() {
    return node.logged.stream().filter(line -> line.contains("failover candidate")).toList();
  }
}
