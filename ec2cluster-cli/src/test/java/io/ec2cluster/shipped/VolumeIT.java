package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.ImdsStandIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The program {@code ec2cluster-volume}. The disks are files, which the real programs read and
 * format. The first two are empty too: an instance store, and another volume.
 */
@Tag("ci")
class VolumeIT {
  private static final Path PROGRAM = Path.of("deploy/systemd/ec2cluster-volume").toAbsolutePath();

  private final ImdsStandIn imds = ImdsStandIn.start();
  private final Path folder;
  private final StandInPrograms machine;

  VolumeIT(@TempDir Path folder) {
    this.folder = folder;
    this.machine =
        new StandInPrograms(
            folder,
            Map.of(
                "AWS_EC2_METADATA_SERVICE_ENDPOINT", imds.endpoint().toString(),
                "FSTAB", "fstab",
                "PAUSE", "0"));
  }

  @BeforeEach
  void attachDisks() throws IOException, InterruptedException {
    imds.put("meta-data/instance-id", "i-1").put("meta-data/placement/region", "eu-west-1");
    machine.add("aws", "echo vol-0b");
    machine.add("lsblk", "printf 'nvme1n1 AWS1234\\nnvme2n1 vol0a\\nnvme3n1 vol0b\\n'");
    machine.add("mount", "echo \"$*\" >>mounted");
    machine.succeed("truncate -s 16M nvme1n1 nvme2n1 nvme3n1 empty; touch fstab mounted");
  }

  @AfterEach
  void close() {
    imds.close();
  }

  @Test
  void newVolumeAloneIsFormattedAndMountedAtEveryBoot() throws IOException, InterruptedException {
    machine.succeed(PROGRAM + " /dev/sdf data");

    String uuid = machine.succeed("blkid -p -o value -s UUID nvme3n1").strip();
    assertThat(lines("fstab")).containsExactly("UUID=" + uuid + " data ext4 defaults,noatime 0 2");
    assertThat(lines("mounted")).singleElement().asString().endsWith(" nvme3n1 data");
    assertEmpty("nvme1n1", "nvme2n1");
  }

  @Test
  void volumeWithDataIsMountedAsItIs() throws IOException, InterruptedException {
    machine.succeed("mkdir in; echo rows >in/table; mkfs.ext4 -q -d in nvme3n1; cp nvme3n1 before");

    machine.succeed(PROGRAM + " /dev/sdf data");
    machine.succeed(PROGRAM + " /dev/sdf data");

    assertThat(folder.resolve("nvme3n1")).hasSameBinaryContentAs(folder.resolve("before"));
    assertThat(lines("fstab")).hasSize(1);
    assertThat(lines("mounted")).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mkswap nvme3n1",
        // The mark of a table of partitions.
        "printf '\\125\\252' | dd of=nvme3n1 bs=1 seek=510 conv=notrunc"
      })
  void volumeWithAnythingElseIsLeftAlone(String filling) throws IOException, InterruptedException {
    machine.succeed(filling + "; cp nvme3n1 before");

    assertRefused("is left as it is");

    assertThat(folder.resolve("nvme3n1")).hasSameBinaryContentAs(folder.resolve("before"));
  }

  @Test
  void volumeThatCannotBeReadIsNotFormatted() throws IOException, InterruptedException {
    machine.add("wipefs", "exit 1");

    assertRefused("cannot read nvme3n1 (vol-0b)");

    assertEmpty("nvme3n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"exit 254", "echo", "echo vol-0c"})
  void noDiskIsGuessedIfEc2NamesNone(String aws) throws IOException, InterruptedException {
    machine.add("aws", aws);

    assertRefused("found no volume that is attached to i-1 as /dev/sdf");

    assertEmpty("nvme1n1", "nvme2n1", "nvme3n1");
  }

  @Test
  void xenHasAnotherNameForTheDevice() throws IOException, InterruptedException {
    machine.add("lsblk", "printf '/dev/xvda\\n/dev/xvdb\\n/dev/xvdf\\n'");
    machine.add("wipefs", "exit 1");

    assertRefused("cannot read /dev/xvdf (vol-0b)");
  }

  @Test
  void folderThatIsAMountPointIsLeftAlone() throws IOException, InterruptedException {
    machine.succeed(PROGRAM + " /dev/sdf /");

    assertEmpty("nvme1n1", "nvme2n1", "nvme3n1");
    assertThat(lines("fstab")).isEmpty();
    assertThat(lines("mounted")).isEmpty();
  }

  private void assertRefused(String message) throws IOException, InterruptedException {
    StandInPrograms.Outcome outcome = machine.run(PROGRAM + " /dev/sdf data");

    assertThat(outcome.output()).contains(message);
    assertThat(outcome.exitCode()).isEqualTo(5);
    assertThat(lines("fstab")).isEmpty();
    assertThat(lines("mounted")).isEmpty();
  }

  private void assertEmpty(String... disks) throws IOException {
    for (String disk : disks) {
      assertThat(Files.mismatch(folder.resolve(disk), folder.resolve("empty")))
          .as(disk)
          .isEqualTo(-1);
    }
  }

  private List<String> lines(String file) throws IOException {
    return Files.readAllLines(folder.resolve(file));
  }
}
