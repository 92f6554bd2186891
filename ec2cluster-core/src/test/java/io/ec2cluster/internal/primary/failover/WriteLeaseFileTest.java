package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteLeaseFileTest {
  @Test
  void aRetirementThatCannotBeReadIsNotTakenForNone(@TempDir Path folder) throws IOException {
    Files.createSymbolicLink(folder.resolve("lease.retired"), Path.of("lease.retired"));
    WriteLeaseFile writeLease = new WriteLeaseFile(folder.resolve("lease"), folder);

    assertThatExceptionOfType(EnvironmentException.class)
        .isThrownBy(writeLease::isRetired)
        .withMessageContaining("cannot read");
  }

  @Test
  void aLeaseThatCouldNotBeBegunIsKnownBeforehand(@TempDir Path folder) throws IOException {
    Path noFolder = Files.createFile(folder.resolve("file"));

    assertThat(new WriteLeaseFile(folder.resolve("new/lease"), folder).whyNotWritable()).isEmpty();
    assertThat(new WriteLeaseFile(noFolder.resolve("lease"), folder).whyNotWritable())
        .hasValueSatisfying(why -> assertThat(why).contains("file/lease cannot be written"));
  }

  @Test
  void aStartNeedsTimeLeftAndIsExpectedEvenAfterTheLeaseHasEnded(@TempDir Path folder) {
    WriteLeaseFile writeLease = new WriteLeaseFile(folder.resolve("lease"), folder);
    long second = Duration.ofSeconds(1).toNanos();
    writeLease.open().begin(0, Duration.ofSeconds(9));

    assertThat(writeLease.admitsStart(8 * second + second / 2)).isFalse();
    assertThat(writeLease.expectsStart(second)).isFalse();
    assertThat(writeLease.admitsStart(second)).isTrue();
    writeLease.revoke();

    assertThat(writeLease.expectsStart(2 * second)).isTrue();
    assertThat(writeLease.expectsStart(3 * second)).isFalse();
  }
}
