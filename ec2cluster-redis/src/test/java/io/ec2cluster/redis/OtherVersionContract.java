package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.spi.Backups;
import io.ec2cluster.spi.StepContext;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A life in short with the servers of another version than the distribution's. */
@Timeout(180)
abstract class OtherVersionContract {
  private static final Map<String, String> SNAPSHOTS =
      Map.of("appendonly", "no", "repl-diskless-sync-delay", "0");

  final RedisTestCluster cluster = new RedisTestCluster();

  private final Node first;
  private final Node second;
  private final Node newer;
  private final String expected;

  /**
   * A cluster of three.
   *
   * @param expected how the answer to INFO server, of the first two, says what they are
   */
  OtherVersionContract(String expected) {
    this.expected = expected;
    Path program = program();
    first = cluster.node(11, settings -> settings.program(program));
    // Snapshots only, so that both kinds of files are covered.
    second = cluster.node(12, settings -> settings.program(program).settings(SNAPSHOTS));
    newer = newer(program);
  }

  /** The server's program. */
  abstract Path program();

  /** The third node, the server of which may be newer. */
  abstract Node newer(Path program);

  @BeforeEach
  void startCluster() {
    cluster.start(first, second, newer);
    cluster.assertReplicates(first, second, newer);
    assertThat(cluster.ask(first, "INFO", "server")).contains(expected);
    assertThat(cluster.ask(second, "INFO", "server")).contains(expected);
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void handoverLosesNothingBetweenThemNorToTheThirdOne() {
    List<Node> all = List.of(first, second, newer);
    try (KeyWriters writers = new KeyWriters(cluster, all)) {
      expect(cluster.handover(first, second), 0);

      writers.finish().assertOnePrimary().assertNothingLost(second);
    }
    expect(cluster.poolCheck(newer), 0);
    cluster.assertReplicates(second, first, newer);
    try (KeyWriters writers = new KeyWriters(cluster, all)) {
      expect(cluster.handover(second, newer), 0);

      writers.finish().assertOnePrimary().assertNothingLost(newer);
    }
    assertThat(cluster.primaryAddress()).contains(newer.address());
  }

  @Test
  void promotionAfterADeathAndTheReturnOfTheDead() {
    cluster.kill(first);

    expect(cluster.promote(second), 0);
    expect(cluster.poolCheck(newer), 0);
    Report back = cluster.rejoin(first, true);

    expect(back, 0);
    cluster.assertReplicates(second, first, newer);
    assertThat(cluster.primaryAddress()).contains(second.address());
  }

  @Test
  void killWhileTheFirstAppendOnlyFileIsWrittenLeavesTheSnapshotInForce() {
    Node snapshots =
        cluster.again(
            first,
            own -> own.program(first.settings().program().orElseThrow()).settings(SNAPSHOTS));
    expect(cluster.run(snapshots, "reload", new NoSettings()), 0);
    cluster.ask(first, "SET", "a", "1");
    cluster.await(second, "1", "GET", "a");
    cluster.await(first, "OK", "SAVE");

    cluster.killDuringFirstAppendOnlyFile(first);
    expect(cluster.init(first), 0);

    assertThat(cluster.ask(first, "GET", "a")).isEqualTo("1");
    assertThat(cluster.setting(first, "appendonly")).isEqualTo("yes");
    cluster.assertReplicates(first, second, newer);
  }

  @Test
  void secondRunChangesNothing() {
    Report again = cluster.init(first);

    expect(again, 0);
    cluster.assertReplicates(first, second, newer);
    assertThat(cluster.ask(first, "INFO", "server")).contains(expected);
  }

  @Test
  void itsProgramChecksItsSnapshots() throws Exception {
    Backups backups =
        cluster.backups(first, Files.createDirectory(cluster.folder().resolve("backups")));
    StepContext step = FakeOperationContext.builder().time(Time.system()).build().progress();

    backups.take(step);
    backups.verify(step);

    assertThat(backups.list(cluster.folder().resolve("backups").toString()).backups()).hasSize(1);
  }
}
