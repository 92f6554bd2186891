package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.NoSettings;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.steps.StopSteps;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start loads where the configuration and the files, or the running server, differ. */
@Tag("ci")
class AppendOnlyIT {
  private static final int REFUSED = 3;
  private static final int NO = 10;

  private final RedisTestCluster cluster = new RedisTestCluster();
  private Node node = cluster.node(11);

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  private void configure(String lines) throws IOException {
    Files.writeString(node.conf(), lines + "\n" + Files.readString(node.conf()));
  }

  /** As before a restart or a handover. */
  private void stopInOrder() {
    Server server = cluster.server(node, Files::isWritable);
    expect(
        ((FakeOperationContext) server.context())
            .run(Plan.builder().steps(new StopSteps(server).steps()).build()),
        0);
  }

  @Test
  void confirmedWritesOutliveAKillByDefaultWhateverThePackagesFileSays() throws IOException {
    cluster.start(node);
    stopInOrder();
    configure("appendonly no\nappendfsync always");
    expect(cluster.init(node), 0);
    cluster.ask(node, "SET", "a", "1");

    cluster.kill(node);
    expect(cluster.init(node), 0);

    assertThat(cluster.ask(node, "GET", "a")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void filesFromAnEarlierTimeNeverReplaceANewerSnapshot(boolean killed) {
    cluster.start(node);
    cluster.ask(node, "SET", "a", "old");
    expect(cluster.run(cluster.snapshotting(11), "reload", new NoSettings()), 0);
    cluster.ask(node, "SET", "a", "new");
    cluster.await(node, "OK", "SAVE");

    if (killed) {
      cluster.killDuringFirstAppendOnlyFile(node);
      assertThat(cluster.mayStart(node).exitCode()).isEqualTo(NO);
      assertThat(cluster.mayStart(node).text()).contains("appendonly yes", "'ec2cluster init'");
    } else {
      cluster.stop(node);
    }
    expect(cluster.init(node), 0);

    assertThat(cluster.ask(node, "GET", "a")).isEqualTo("new");
    assertThat(cluster.setting(node, "appendonly")).isEqualTo("yes");
  }

  @Test
  void appendOnlyFilesThatWouldStayUnreadAreRefusedAndLeftAlone() throws IOException {
    cluster.start(node);
    cluster.ask(node, "CONFIG", "SET", "save", "");
    cluster.ask(node, "SET", "a", "1");
    cluster.stop(node);

    assertThat(expect(cluster.init(cluster.snapshotting(11)), REFUSED).message())
        .contains("appendonlydir", "set 'appendonly yes'");

    assertThat(cluster.isRunning(node)).isFalse();
    expect(cluster.init(node), 0);
    assertThat(cluster.ask(node, "GET", "a")).isEqualTo("1");
  }

  /** Each switch is thrown in the running server, or written behind its back. */
  @ParameterizedTest
  @CsvSource({
    "no,  appendonly yes, ''",
    "yes, appendonly no,  ''",
    "yes, '',             appenddirname other",
    "no,  '',             dbfilename other.rdb",
  })
  void nextStartLoadsWhatACleanStopSaved(String appendOnly, String set, String written)
      throws IOException {
    node = appendOnly.equals("yes") ? node : cluster.snapshotting(11);
    cluster.start(node);
    cluster.ask(node, "SET", "a", "old");
    cluster.await(node, "OK", "SAVE");
    if (!set.isEmpty()) {
      String[] tokens = set.split(" ", -1);
      cluster.ask(node, "CONFIG", "SET", tokens[0], tokens[1]);
    }
    configure(written);
    cluster.ask(node, "SET", "a", "new");

    stopInOrder();
    expect(cluster.init(node), 0);

    assertThat(cluster.ask(node, "GET", "a")).isEqualTo("new");
  }

  @Test
  void aStopWaitsForTheFirstAppendOnlyFile() throws IOException {
    cluster.start(node);
    cluster.ask(node, "MSET", "a", "1", "b", "2", "c", "3", "d", "4");
    cluster.ask(node, "CONFIG", "SET", "appendonly", "no");
    // Microseconds per key, in the process that writes the file.
    cluster.ask(node, "CONFIG", "SET", "rdb-key-save-delay", "300000");
    cluster.ask(node, "CONFIG", "SET", "appendonly", "yes");

    stopInOrder();
    expect(cluster.init(node), 0);

    assertThat(cluster.ask(node, "DBSIZE")).isEqualTo("4");
  }
}
