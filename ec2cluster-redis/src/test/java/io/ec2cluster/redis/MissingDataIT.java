package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.ec2cluster.redis.RedisTestCluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas that lack data, as one with an older Redis than its primary's comes to. */
@Tag("ci")
class MissingDataIT {
  private final RedisTestCluster cluster = new RedisTestCluster();
  private final Node primary = cluster.node(11);
  private final Node replica = cluster.node(12);

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void aReplicaThatHasSkippedAWriteGetsNoHandoverUntilItHasAFreshCopy() throws IOException {
    cluster.start(primary, replica);
    cluster.ask(replica, "CONFIG", "SET", "replica-read-only", "no");
    cluster.ask(replica, "SET", "list", "of another type");
    cluster.ask(primary, "LPUSH", "list", "skipped");
    cluster.ask(primary, "SET", "later", "1");
    cluster.await(replica, "1", "GET", "later");

    assertThat(cluster.problems(primary)).anyMatch(text -> text.contains("could not apply 1 of"));
    assertThat(expect(cluster.handoverToNobody(primary, replica), 3).message())
        .contains("could not apply");

    cluster.kill(replica);
    MoreFiles.deleteDirectoryContents(replica.data(), RecursiveDeleteOption.ALLOW_INSECURE);
    expect(cluster.init(replica), 0);
    expect(cluster.handover(primary, replica), 0);
    assertThat(cluster.ask(replica, "LPOP", "list")).isEqualTo("skipped");
  }

  @Test
  void aReplicaWithoutDataIsPromotedOnlyByForce() throws IOException, InterruptedException {
    cluster.start(primary, replica);
    cluster.ask(primary, "SET", "key", "value");
    cluster.kill(primary);
    cluster.kill(replica);
    Files.delete(replica.data().resolve("dump.rdb"));
    Process start =
        new ProcessBuilder("redis-server", replica.data() + ".conf", "--daemonize", "yes").start();
    assertThat(start.waitFor()).isZero();
    cluster.await(replica, "0", "DBSIZE");

    assertThat(expect(cluster.promote(replica), 3).message()).contains("has no data", "--force");
    assertThat(cluster.primaryAddress()).contains(primary.address());
    expect(cluster.promoteByForce(replica), 0);
  }
}
