package io.ec2cluster.etcd.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.UsualMembers;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdCommandTest {
  @Test
  void historyIsKeptForAnHour() {
    assertThat(compaction("--heartbeat-interval=50"))
        .containsExactly("--auto-compaction-mode=periodic", "--auto-compaction-retention=1h");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--auto-compaction-retention=0",
        "-auto-compaction-retention=8h",
        "--auto-compaction-mode=revision"
      })
  void compactionThatTheUserSetsIsNotMixedWithOurs(String own) {
    assertThat(compaction(own)).containsExactly(own);
  }

  private static List<String> compaction(String extra) {
    EtcdCommand command =
        new EtcdCommand(
            Path.of("data"),
            InetAddress.getLoopbackAddress(),
            new EtcdSettings.Ports(1, 2, 3),
            Optional.empty(),
            List.of(extra));
    EtcdLaunch launch = EtcdLaunch.withData(UsualMembers.member("i-1", "10.0.0.1"), true);
    return command.arguments(Path.of("etcd"), launch, command.openUrl()).stream()
        .filter(argument -> argument.contains("compaction"))
        .toList();
  }
}
