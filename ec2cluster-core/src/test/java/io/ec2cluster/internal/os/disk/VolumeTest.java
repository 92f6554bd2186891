package io.ec2cluster.internal.os.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Finding.Verdict;
import io.ec2cluster.internal.os.fake.FakeCommands;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeTest {
  private static final long MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({
    "80000, 540000, OK",
    "4100, 20000, OK",
    "3900, 20000, WARNING",
    "700000, 16000000, WARNING",
    "32, 20000, WARNING",
    "31, 20000, PROBLEM",
    "1, 2, OK",
    "0, 2, PROBLEM",
    "0, 0, OK"
  })
  void roomIsJudgedByShareAndAmount(long freeMib, long sizeMib, Verdict verdict) {
    Volume volume = new Volume("/d", true, freeMib * MIB, sizeMib * MIB, Optional.empty(), false);

    assertThat(volume.finding("i-1").verdict()).isEqualTo(verdict);
  }

  @Test
  void inodesRunOutAlthoughThereAreBytes() {
    assertThat(withInodes(100).verdict()).isEqualTo(Verdict.OK);
    assertThat(withInodes(99).found())
        .isEqualTo("on i-1 the disk of /d is nearly full (99 of 1000 inodes free)");
    assertThat(withInodes(0).verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(withInodes(0).found()).contains("no inodes left");
  }

  @Test
  void aReadOnlyDiskIsAProblem() {
    Finding finding = new Volume("/d", true, MIB, MIB, Optional.empty(), true).finding("i-1");

    assertThat(finding.verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(finding.found()).isEqualTo("on i-1 the disk of /d is read-only");
  }

  @Test
  void aFileSystemWithoutANumberOfInodesDoesNotLackThem() {
    assertThat(stat("0 0\n")).isEmpty();
    assertThat(stat("? ?\n")).isEmpty();
    assertThat(stat("0 70\n")).contains(new Inodes(0, 70));
  }

  private static Optional<Inodes> stat(String output) {
    return Inodes.at(Path.of("/d"), new FakeCommands(command -> FakeCommands.succeeded(output)));
  }

  private static Finding withInodes(long free) {
    return new Volume("/d", true, MIB, MIB, Optional.of(new Inodes(free, 1000)), false)
        .finding("i-1");
  }
}
