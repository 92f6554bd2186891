package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.api.EtcdRefusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A real member whose database is full. */
@Tag("ci")
@Timeout(120)
class AlarmIT {
  private static final String A = "127.80.0.1";

  @Test
  void aFullDatabaseIsReportedByTheStatus(@TempDir Path directory)
      throws IOException, InterruptedException {
    String settings =
        "size: 1\n  extra-args: [--quota-backend-bytes=200000, --auto-compaction-retention=0]";
    try (NodeFixture fixture = new NodeFixture(directory, settings)) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      assertThat(fixture.ask("status", "i-1", A).exitCode()).isZero();

      Eventually.holds("the database is full", NodeFixture.TIMEOUT, () -> isFull(fixture));

      NodeFixture.Output status = fixture.ask("status", "i-1", A);
      assertThat(status.exitCode()).isEqualTo(10);
      assertThat(status.json())
          .contains("i-1 has raised the alarm NOSPACE", "writes-refused", "ends the alarm");
      fixture.await(
          "the leader has tried", () -> fixture.logText("i-1").contains("defragmenting i-1"));
      assertThat(fixture.logText("i-1")).doesNotContain("ending the alarm");
    }
  }

  @ParameterizedTest
  @MethodSource("io.ec2cluster.etcd.BuiltEtcd#packagedAndBuilt")
  void statusAndDoctorWarnWhileWritesStillWork(Path binary, @TempDir Path directory)
      throws IOException, InterruptedException {
    String settings = "size: 1\n  extra-args: [--quota-backend-bytes=4194304]";
    try (NodeFixture fixture = new NodeFixture(directory, settings, binary)) {
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      assertThat(fixture.ask("status", "i-1", A).exitCode()).isZero();

      Eventually.holds(
          "the database is nearly full",
          NodeFixture.TIMEOUT,
          () -> {
            fixture.api(A).put("key", "x".repeat(40_000));
            return fixture.api(A).status().databaseSize() > 3_400_000;
          });

      NodeFixture.Output status = fixture.ask("status", "i-1", A);
      assertThat(status.exitCode()).isEqualTo(10);
      assertThat(status.json())
          .contains("of its quota of 4 MiB", "etcdctl compact")
          .doesNotContain("NOSPACE");
      assertThat(fixture.ask("doctor", "i-1", A).json()).contains("quota of 4 MiB, and at 100 %");
      fixture.api(A).put("key", "still written");
    }
  }

  private static boolean isFull(NodeFixture fixture) throws InterruptedException {
    try {
      fixture.api(A).put("key", "x".repeat(40_000));
      return false;
    } catch (EtcdRefusal refused) {
      return String.valueOf(refused.getMessage()).contains("database space exceeded");
    }
  }
}
