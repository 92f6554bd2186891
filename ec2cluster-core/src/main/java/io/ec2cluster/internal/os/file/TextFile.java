package io.ec2cluster.internal.os.file;

import com.google.common.base.CharMatcher;
import com.google.common.io.CharStreams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Reads text files that people have written: UTF-8, or UTF-16 with a byte order mark. Lines may end
 * with CR LF. No other encoding is guessed.
 */
public final class TextFile {
  private static final int FIRST_ODD = 0xa0;

  private static final CharMatcher WIDE_BLANK =
      CharMatcher.anyOf("\u00a0\u202f\u205f\u3000").or(CharMatcher.inRange('\u2000', '\u200a'));

  private static final CharMatcher INVISIBLE = CharMatcher.anyOf("\u200b\u200e\u200f\u2060\ufeff");
  private static final CharMatcher OPENING = CharMatcher.anyOf("“”„‟«»‘’‚");
  private static final CharMatcher CLOSING = CharMatcher.anyOf("“”«»‘’");

  private TextFile() {}

  /**
   * The text of a file, with line feeds between the lines.
   *
   * @param largest the largest allowed size in bytes
   * @throws IOException if the file cannot be read, is too large, or is not text; {@link #reason}
   *     explains it in words
   */
  public static String read(Path file, int largest) throws IOException {
    byte[] bytes = OpenFolder.read(file, largest + 1);
    if (bytes.length > largest) {
      throw new FileSystemException(
          file.toString(), null, "it is larger than " + largest + " bytes");
    }
    return decode(bytes);
  }

  /**
   * Decodes bytes, with line feeds between the lines.
   *
   * @throws CharacterCodingException if they are not text; {@link #reason} explains it in words
   */
  public static String decode(byte[] bytes) throws IOException {
    String text = CharStreams.toString(new UnicodeReader(new ByteArrayInputStream(bytes)));
    if (text.indexOf('\0') >= 0) {
      throw new CharacterCodingException();
    }
    return withLineFeeds(text);
  }

  /** The text with a line feed for each line end. */
  public static String withLineFeeds(String text) {
    return text.replace("\r\n", "\n").replace('\r', '\n');
  }

  /**
   * The text as it would be typed on a keyboard. Web pages and word processors put no-break and
   * other wide spaces in place of plain ones, and add invisible characters.
   */
  public static String typed(String text) {
    return text.chars().allMatch(c -> c < FIRST_ODD)
        ? text
        : INVISIBLE.removeFrom(WIDE_BLANK.replaceFrom(text, ' '));
  }

  /**
   * What in a text was probably not typed, in words. For values that must not be changed, such as
   * passwords.
   */
  public static Optional<String> oddity(String text) {
    if (WIDE_BLANK.matchesAnyOf(text)) {
      return Optional.of("a no-break blank " + point(WIDE_BLANK, text));
    }
    if (INVISIBLE.matchesAnyOf(text)) {
      return Optional.of("an invisible character " + point(INVISIBLE, text));
    }
    if (isInTypographicQuotes(text)) {
      return Optional.of("typographic quotes around it");
    }
    return text.equals(text.strip()) ? Optional.empty() : Optional.of("a blank at its ends");
  }

  /** Whether a text is enclosed in typographic quotes, which programs do not treat as quotes. */
  public static boolean isInTypographicQuotes(String text) {
    return text.length() > 1
        && OPENING.matches(text.charAt(0))
        && CLOSING.matches(text.charAt(text.length() - 1));
  }

  private static String point(CharMatcher odd, String text) {
    return "(U+%04X)".formatted((int) text.charAt(odd.indexIn(text)));
  }

  /** Why a file cannot be read, in words. */
  public static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "it does not exist";
    }
    if (failure instanceof AccessDeniedException) {
      return "this user may not read it";
    }
    if (failure instanceof MalformedInputException) {
      return "it has bytes that are not UTF-8, like a binary file or Windows-1252: save it as UTF-8";
    }
    if (failure instanceof CharacterCodingException) {
      return "it has NUL characters, like a binary file or UTF-16 without a byte order mark: save it as UTF-8";
    }
    if (failure instanceof FileSystemException failed) {
      return Optional.ofNullable(failed.getReason()).orElse("reading it failed");
    }
    // Reading a directory throws a plain IOException with such a message.
    return String.valueOf(failure.getMessage());
  }
}
