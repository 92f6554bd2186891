package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdSilence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How nodes stop and leave, with real etcd. */
@Tag("ci")
@Timeout(300)
class StopIT {
  private static final String A = "127.74.0.1";
  private static final String B = "127.74.0.2";
  private static final String C = "127.74.0.3";
  private static final Map<String, String> THREE = Map.of("i-1", A, "i-2", B, "i-3", C);

  /** An election would take this long at least: a writer would see it. */
  private static final Duration ELECTION = Duration.ofSeconds(5);

  private static NodeFixture three(Path directory, String more) throws IOException {
    NodeFixture fixture = new NodeFixture(directory, "size: 3\n  " + more);
    fixture.run("i-1", A);
    fixture.run("i-2", B);
    fixture.run("i-3", C);
    return fixture;
  }

  private static String leader(NodeFixture fixture, Map<String, String> nodes)
      throws InterruptedException {
    for (Map.Entry<String, String> node : nodes.entrySet()) {
      if (fixture.api(node.getValue()).status().leads()) {
        return node.getKey();
      }
    }
    throw new AssertionError("nobody leads");
  }

  /** Writes until it is told to end. */
  private record Writer(NodeFixture fixture, String address, AtomicBoolean ends) {
    /**
     * What it saw.
     *
     * @param acknowledged the keys that were written
     * @param longest between two that were
     */
    record Seen(List<String> acknowledged, int failures, Duration longest) {}

    Seen write() throws InterruptedException {
      List<String> acknowledged = new ArrayList<>();
      int failures = 0;
      long longest = 0;
      long last = System.nanoTime();
      for (int i = 0; !ends.get(); i++) {
        try {
          fixture.api(address).put("key-" + i, "value");
          acknowledged.add("key-" + i);
          longest = Math.max(longest, System.nanoTime() - last);
          last = System.nanoTime();
        } catch (EnvironmentException failed) {
          failures++;
        }
      }
      return new Seen(acknowledged, failures, Duration.ofNanos(longest));
    }
  }

  @Test
  void leaderThatIsEndedHandsOverFirstAndNobodyWaitsForAnElection(@TempDir Path directory)
      throws Exception {
    String slow = "extra-args: [--election-timeout=%d]".formatted(ELECTION.toMillis());
    ExecutorService one = Executors.newSingleThreadExecutor();
    try (NodeFixture fixture = three(directory, slow)) {
      fixture.awaitMembers(THREE);
      String leader = leader(fixture, THREE);
      String follower = leader.equals("i-1") ? B : A;
      AtomicBoolean ends = new AtomicBoolean();
      Future<Writer.Seen> writing = one.submit(new Writer(fixture, follower, ends)::write);

      assertThat(fixture.terminate(leader)).isEqualTo(143);
      for (int i = 0; i < 20; i++) {
        fixture.api(follower).put("after-" + i, "value");
      }
      ends.set(true);
      Writer.Seen seen = writing.get();

      assertThat(fixture.logText(leader)).contains("moving the leadership to i-");
      assertThat(seen.failures()).isLessThanOrEqualTo(1);
      assertThat(seen.longest()).isLessThan(ELECTION);
      for (String key : seen.acknowledged()) {
        assertThat(fixture.api(follower).get(key)).contains("value");
      }
      // A directory says of nobody that it terminates: it stays a member, and comes back as one.
      assertThat(fixture.api(follower).members().members()).hasSize(3);
      fixture.run(leader, THREE.getOrDefault(leader, ""));
      fixture.awaitMembers(THREE);
    } finally {
      one.shutdownNow();
    }
  }

  @Test
  void nodeThatIsToLeaveOnStopLeavesAndJoinsAnewWhenItIsStarted(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = three(directory, "on-stop: leave")) {
      EtcdId cluster = fixture.awaitMembers(THREE);
      fixture.api(A).put("key", "value");
      String leader = leader(fixture, THREE);
      EtcdId member = fixture.api(THREE.getOrDefault(leader, "")).status().memberId();

      assertThat(fixture.terminate(leader)).isEqualTo(143);
      String other = leader.equals("i-1") ? B : A;
      assertThat(fixture.api(other).members().members()).hasSize(2);
      assertThat(fixture.api(other).get("key")).contains("value");

      fixture.run(leader, THREE.getOrDefault(leader, ""));
      assertThat(fixture.awaitMembers(THREE)).isEqualTo(cluster);
      assertThat(fixture.api(other).members().find(member)).isEmpty();
    }
  }

  @Test
  void leaveIsDoneByTheServiceThatIdlesThenAndIsRefusedWhereTheQuorumWouldBeLost(
      @TempDir Path directory) throws IOException, InterruptedException {
    try (NodeFixture fixture = three(directory, "on-stop: stay")) {
      fixture.awaitMembers(THREE);
      fixture.api(C).put("key", "value");

      NodeFixture.Output left = fixture.ask("leave", "i-1", A);
      assertThat(left.exitCode()).as(left.json()).isZero();
      assertThat(left.json()).contains("this node has left; it idles until it is ended");
      assertThat(fixture.logText("i-1"))
          .contains(
              "waiting for 'etcd run' on this node to leave (0 s of 2 min; limit: etcd.stop-timeout)");
      fixture.awaitMembers(Map.of("i-2", B, "i-3", C));
      assertSilent(fixture, A);
      assertThat(fixture.serves("i-1")).isTrue();
      assertThat(fixture.terminate("i-1")).isEqualTo(143);

      // Of two that vote, both are needed to let one go.
      fixture.terminate("i-2");
      NodeFixture.Output refused = fixture.ask("leave", "i-3", C);
      assertThat(refused.exitCode()).isEqualTo(3);
      assertThat(refused.json()).contains("no quorum of cluster");
      fixture.run("i-2", B);
      fixture.awaitMembers(Map.of("i-2", B, "i-3", C));

      // Its service is dead, and its etcd is not.
      fixture.killService("i-2");
      assertThat(fixture.api(B).get("key")).contains("value");
      NodeFixture.Output alone = fixture.ask("leave", "i-2", B);
      assertThat(alone.exitCode()).as(alone.json()).isZero();
      assertSilent(fixture, B);

      NodeFixture.Output last = fixture.ask("leave", "i-3", C);
      assertThat(last.exitCode()).isEqualTo(3);
      assertThat(last.json()).contains("the last member that votes");
      assertThat(fixture.api(C).get("key")).contains("value");

      // A service that is started anew is to be a member.
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A, "i-3", C));
    }
  }

  private static void assertSilent(NodeFixture fixture, String address)
      throws InterruptedException {
    Eventually.holds(
        "etcd at " + address + " is stopped",
        NodeFixture.TIMEOUT,
        () -> {
          try {
            fixture.api(address).status();
            return false;
          } catch (EtcdSilence stopped) {
            return true;
          }
        });
  }
}
