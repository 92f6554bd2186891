package io.ec2cluster.internal.os.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  private static final String TEXT = "name = Zürich\nport = 5432\n";

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void everyLineEndGivesTheSameText(String end) throws Exception {
    assertThat(TextFile.decode(TEXT.replace("\n", end).getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(TEXT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkIsNoPartOfTheText(String encoding) throws Exception {
    assertThat(TextFile.decode(("\uFEFF" + TEXT).getBytes(Charset.forName(encoding))))
        .isEqualTo(TEXT);
  }

  @ParameterizedTest
  @CsvSource({
    "Zürich, windows-1252, not UTF-8",
    "Орлова, windows-1251, not UTF-8",
    "Basel, UTF-16LE, NUL characters",
    "Basel, UTF-16BE, NUL characters"
  })
  void anotherEncodingIsRefusedWithItsCause(String name, String encoding, String cause) {
    byte[] saved = ("name = " + name).getBytes(Charset.forName(encoding));

    assertThatThrownBy(() -> TextFile.decode(saved))
        .isInstanceOfSatisfying(
            CharacterCodingException.class,
            failure -> assertThat(TextFile.reason(failure)).contains(cause, "save it as UTF-8"));
  }

  @Test
  void aFileMayHaveItsLargestSizeAndNoMore(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("text"), "12345");

    assertThat(TextFile.read(file, 5)).isEqualTo("12345");
    assertThatThrownBy(() -> TextFile.read(file, 4))
        .isInstanceOfSatisfying(
            IOException.class,
            failure -> assertThat(TextFile.reason(failure)).contains("larger than 4 bytes"));
  }
}
