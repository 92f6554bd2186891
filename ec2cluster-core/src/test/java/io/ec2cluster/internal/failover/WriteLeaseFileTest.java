package io.ec2cluster.internal.failover;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteLeaseFileTest {
  @Test
  void aRetirementThatCannotBeReadIsNotTakenForNone(@TempDir Path folder) throws IOException {
    Files.createSymbolicLink(folder.resolve("lease.retired"), Path.of("lease.retired"));
    WriteLeaseFile lease = new WriteLeaseFile(folder.resolve("lease"), folder);

    assertThatExceptionOfType(EnvironmentException.class)
        .isThrownBy(lease::isRetired)
        .withMessageContaining("cannot read");
  }
}
