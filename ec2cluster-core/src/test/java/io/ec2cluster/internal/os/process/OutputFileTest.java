package io.ec2cluster.internal.os.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {
  @Test
  void theOtherFolderIsUsedOnlyIfTheUsualOneCannotBe(@TempDir Path usual, @TempDir Path other) {
    try (OutputFile first = OutputFile.create(usual, other);
        OutputFile second = OutputFile.create(usual.resolve("missing"), other)) {
      assertThat(first.redirect().file()).hasParent(usual.toFile());
      assertThat(second.redirect().file()).hasParent(other.toFile());
    }
    assertThatThrownBy(() -> OutputFile.create(usual.resolve("missing"), other.resolve("missing")))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("java.io.tmpdir");
  }
}
