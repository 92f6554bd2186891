package io.ec2cluster.config;

import com.google.common.base.CharMatcher;
import io.ec2cluster.internal.file.OpenFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads text files that people have written: UTF-8 or UTF-16, with or without a byte order mark, or
 * windows-1252. Lines may end with CR LF. All files that people write are read through this class.
 */
public final class TextFile {
  private static final int FIRST_ODD = 0xa0;

  /**
   * Signs of another encoding: four accented letters in a row, five different non-ASCII characters
   * in a row, or UTF-8 that was decoded as windows-1252.
   */
  private static final Pattern OTHER_ENCODING =
      Pattern.compile(
          "[\\u00c0-\\u00ff]{4}|(?:([^\\p{ASCII}])(?!\\1)){5}"
              + "|[\\u00c2\\u00c3](?![\\u00c0-\\u00ff])[^\\p{ASCII}]|\\u00e2\\u20ac");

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
    return decode(bytes(file, largest));
  }

  private static byte[] bytes(Path file, int largest) throws IOException {
    byte[] bytes = OpenFolder.read(file, largest + 1);
    if (bytes.length > largest) {
      throw new FileSystemException(
          file.toString(), null, "it is larger than " + largest + " bytes");
    }
    return bytes;
  }

  /**
   * Decodes bytes, with line feeds between the lines.
   *
   * @throws CharacterCodingException if they are not text
   */
  public static String decode(byte[] bytes) throws CharacterCodingException {
    String text = withoutMark(decode(bytes, encoding(bytes)));
    if (text.indexOf('\0') >= 0) {
      throw new CharacterCodingException();
    }
    return text.indexOf('\r') < 0 ? text : text.replace("\r\n", "\n").replace('\r', '\n');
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

  /** Whether the bytes are valid UTF-8, which includes ASCII. */
  public static boolean isUtf8(byte[] bytes) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException foreign) {
      return false;
    }
  }

  private static String decode(byte[] bytes, Charset encoding) throws CharacterCodingException {
    try {
      return encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException foreign) {
      if (!encoding.equals(StandardCharsets.UTF_8)) {
        throw foreign;
      }
      return western(bytes);
    }
  }

  /**
   * Decodes bytes that are not valid UTF-8 as windows-1252, because text in another encoding is
   * hardly ever valid UTF-8. Refuses text that looks like another script or like a mix of two
   * encodings, where the meaning cannot be known.
   */
  private static String western(byte[] bytes) throws CharacterCodingException {
    String text =
        Charset.forName("windows-1252").newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    if (OTHER_ENCODING.matcher(text).find()) {
      throw new CharacterCodingException();
    }
    return text;
  }

  /**
   * Recognises UTF-16 by its byte order mark, or else by the zero bytes next to ASCII characters.
   */
  private static Charset encoding(byte[] bytes) {
    if (bytes.length < 2 || bytes.length % 2 != 0) {
      return StandardCharsets.UTF_8;
    }
    int first = bytes[0] & 0xff;
    int second = bytes[1] & 0xff;
    if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return (first == 0xfe && second == 0xff) || (first == 0 && second != 0)
        ? StandardCharsets.UTF_16BE
        : StandardCharsets.UTF_8;
  }

  private static String withoutMark(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** Why a file cannot be read, in words. */
  public static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "it does not exist";
    }
    if (failure instanceof AccessDeniedException) {
      return "this user may not read it";
    }
    if (failure instanceof CharacterCodingException) {
      return "it holds no text that can be read, or its encoding cannot be recognised: save it as UTF-8";
    }
    if (failure instanceof FileSystemException failed) {
      return Optional.ofNullable(failed.getReason()).orElse("reading it failed");
    }
    // Reading a directory throws a plain IOException with such a message.
    return String.valueOf(failure.getMessage());
  }
}
