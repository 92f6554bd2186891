package io.ec2cluster.internal.os.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.host.Machine;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeMemoryTest {
  private static final long GIGABYTE = 1L << 30;

  private final Path root;

  NodeMemoryTest(@TempDir Path root) {
    this.root = root;
  }

  @BeforeEach
  void haveEightGigabytes() throws IOException {
    write("proc/meminfo", "MemTotal:        8388608 kB\nMemFree: 1 kB\n");
  }

  @Test
  void sizeIgnoresAWobbleAndFollowsAnotherInstanceType() throws IOException {
    assertThat(bytes()).isEqualTo(8 * GIGABYTE);
    write("proc/meminfo", "MemTotal:        8380000 kB\n");
    assertThat(bytes()).isEqualTo(8 * GIGABYTE);
    write("proc/meminfo", "MemTotal:        4194304 kB\n");
    assertThat(bytes()).isEqualTo(4 * GIGABYTE);
  }

  @Test
  void withoutSystemdTheLowestLimitAboveThisProcessCounts() throws IOException {
    write("proc/self/cgroup", "0::/a/b\n");
    write("sys/fs/cgroup/a/b/memory.max", "max\n");
    write("sys/fs/cgroup/a/memory.max", 2 * GIGABYTE + "\n");
    assertThat(bytes()).isEqualTo(2 * GIGABYTE);
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", GIGABYTE + "\n");
    assertThat(bytes()).isEqualTo(GIGABYTE);
  }

  @Test
  void underSystemdTheServersUnitCountsAndNotOurs() throws IOException {
    Files.createDirectories(root.resolve("run/systemd/system"));
    write("proc/self/cgroup", "0::/system.slice/agent.service\n");
    write("sys/fs/cgroup/system.slice/agent.service/memory.max", GIGABYTE + "\n");
    write("etc/systemd/system/db@.service.d/10-limit.conf", "[Service]\nMemoryMax=3G\n");
    assertThat(bytes()).isEqualTo(3 * GIGABYTE);
    write("etc/systemd/system.control/db@main.service.d/50-MemoryMax.conf", "MemoryMax=50%\n");
    assertThat(bytes()).isEqualTo(4 * GIGABYTE);
  }

  @Test
  void sharesStayWithinTheBoundsOfTheirSettings() {
    MemoryShares shares = new MemoryShares(Map.of("a", 100L, "b", 100L, "c", 9999L));
    assertThat(
            shares.resolve(Map.of("a", "50%", "b", "0.001%", "c", "12.5%", "d", "5%"), this::bytes))
        .isEqualTo(Map.of("a", "100MB", "b", "1MB", "c", "1GB", "d", "5%"));
  }

  private long bytes() {
    OperationContext context =
        FakeOperationContext.builder().stateDirectory(root.resolve("state")).build();
    return new NodeMemory(
            context, new Machine(root, List.of(), "root", true), Optional.of("db@main"))
        .bytes();
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).resolveSibling(""));
    Files.writeString(root.resolve(file), text);
  }
}
