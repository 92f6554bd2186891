package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The program {@code ec2cluster-disks}. The volume is a file behind a loop device, mounted in a
 * namespace that ends with each line.
 */
@Tag("ci")
class DisksIT {
  private static final Path PROGRAM = Path.of("deploy/systemd/ec2cluster-disks").toAbsolutePath();
  private static final String MOUNTED = "unshare --mount sh -ec 'mount -o loop volume data; %s'";
  private static final String METRIC =
      "cloudwatch put-metric-data --namespace ec2cluster --metric-name DiskUsed --unit Percent"
          + " --value %s --dimensions AutoScalingGroupName=maindb";

  private final Path folder;
  private final StandInPrograms machine;

  DisksIT(@TempDir Path folder) {
    this.folder = folder;
    this.machine =
        new StandInPrograms(folder, Map.of("FOLDER", folder + "/data", "GROUP", "maindb"));
  }

  @BeforeEach
  void attachVolume() throws IOException, InterruptedException {
    machine.add("aws", "echo \"$*\" >>told");
    machine.add("ec2cluster-grow", "");
    machine.add("curl", "exit 2");
    machine.succeed("mkdir data; truncate -s 64M volume; mkfs.ext4 -q volume");
    assumeTrue(
        machine.run(MOUNTED.formatted("true")).exitCode() == 0, "needs root and loop devices");
  }

  @Test
  void aFullVolumeIsReported() throws IOException, InterruptedException {
    String fill = "! cat /dev/zero >data/table; sync -f data; ";

    assertThat(machine.succeed(MOUNTED.formatted(fill + PROGRAM))).doesNotContain("grown");
    assertThat(folder.resolve("told")).hasContent(METRIC.formatted(100));
  }

  /** The kernel grows ext4 only for a process with CAP_SYS_RESOURCE. */
  @ParameterizedTest
  @CsvSource({
    "mkfs.ext4 -qF, setpriv --dump | grep bounding.set.*sys_resource",
    "mkfs.xfs -qf, command -v mkfs.xfs && grep xfs /proc/filesystems"
  })
  void theFileSystemGrowsWhileAFileIsOpen(String format, String needed)
      throws IOException, InterruptedException {
    assumeTrue(machine.run(needed).exitCode() == 0, needed);
    machine.succeed("truncate -s 300M volume; " + format + " volume");

    String said =
        machine.succeed(
            MOUNTED.formatted(
                """
                exec 3>data/table; %1$s
                truncate -s 600M volume; losetup --set-capacity $(findmnt -no SOURCE data)
                %1$s; fallocate -l 400M data/table; %1$s
                """
                    .formatted(PROGRAM)));

    assertThat(said).containsOnlyOnce("has grown with its volume");
  }

  @Test
  void aFailureToGrowDoesNotSilenceTheAlarm() throws IOException, InterruptedException {
    machine.add("resize2fs", "echo \"$* is damaged\"; exit 1");

    StandInPrograms.Outcome outcome = machine.run(MOUNTED.formatted(PROGRAM));

    assertThat(outcome.output())
        .containsPattern("cannot be made to fill its volume: /dev/loop\\d+ is damaged");
    assertThat(outcome.exitCode()).isEqualTo(5);
    assertThat(folder.resolve("told")).content().matches(METRIC.formatted("\\d+") + "\n");
  }
}
