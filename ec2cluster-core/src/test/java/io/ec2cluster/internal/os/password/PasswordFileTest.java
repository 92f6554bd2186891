package io.ec2cluster.internal.os.password;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordFileTest {
  private final Path file;

  PasswordFileTest(@TempDir Path folder) {
    this.file = folder.resolve("password");
  }

  @Test
  void aByteOrderMarkIsNoPartOfThePassword() throws Exception {
    write("\uFEFFsecret\r\n".getBytes(StandardCharsets.UTF_8));
    assertThat(PasswordFile.read("redis.password-file", file)).isEqualTo(Secret.of("secret"));
    write("\uFEFFsecret\r\n".getBytes(StandardCharsets.UTF_16LE));
    assertThat(PasswordFile.read("redis.password-file", file)).isEqualTo(Secret.of("secret"));
  }

  @ParameterizedTest
  @CsvSource({
    "'secret ', a blank at its ends",
    "'sec\u00a0ret', a no-break blank (U+00A0)",
    "'sec\u200bret', an invisible character (U+200B)",
    "'“secret”', typographic quotes"
  })
  void charactersThatWereProbablyNotTypedAreRefusedByName(String text, String oddity)
      throws Exception {
    write(text.getBytes(StandardCharsets.UTF_8));

    assertThatThrownBy(() -> PasswordFile.read("redis.password-file", file))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("redis.password-file " + file)
        .hasMessageContaining(oddity)
        .hasMessageNotContaining("secret");
  }

  private void write(byte[] bytes) throws IOException {
    Files.write(file, bytes);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
