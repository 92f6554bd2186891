package io.ec2cluster.internal.health.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Finding.Verdict;
import io.ec2cluster.spi.CommandResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class UnattendedUpgradesInspectionTest {
  private static final String OTHERS =
      """
      Inst libc6 [2.41-12] (2.41-12+deb13u1 Debian:13.3/stable [amd64]) []
      Conf libc6 (2.41-12+deb13u1 Debian:13.3/stable [amd64])
      """;

  @Test
  void anUpdateOfTheServerIsNamed() throws InterruptedException {
    String server = "Inst postgresql-17 [17.5-1] (17.6-0+deb13u1 Debian:13.1/stable [amd64])\n";

    Finding finding = check("linux-\npostgres\n", 0, OTHERS + server);

    assertThat(finding.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(finding.found()).isEqualTo("not installed yet: postgresql-17 17.6-0+deb13u1");
  }

  @Test
  void otherUpdatesAreLeftToUnattendedUpgrades() throws InterruptedException {
    assertThat(check("postgres\n", 0, OTHERS).verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void aServerThatIsNotExcludedIsAWarning() throws InterruptedException {
    Finding finding = check("linux-\n", 0, OTHERS);

    assertThat(finding.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(finding.fix()).contains("Package-Blacklist { \"postgres\"; };");
  }

  @Test
  void aFailureOfAptIsNotTakenForNoUpdates() throws InterruptedException {
    assertThat(check("postgres\n", 100, "").verdict()).isEqualTo(Verdict.NOT_CHECKED);
  }

  private static Finding check(String excluded, int exitCode, String upgrades)
      throws InterruptedException {
    return new UnattendedUpgradesInspection(
            command ->
                command.arguments().contains("apt-config")
                    ? new CommandResult(0, false, excluded, "", Duration.ZERO)
                    : new CommandResult(exitCode, false, upgrades, "", Duration.ZERO),
            "postgres")
        .check();
  }
}
