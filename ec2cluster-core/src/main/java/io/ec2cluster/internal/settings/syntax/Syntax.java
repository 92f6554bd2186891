package io.ec2cluster.internal.settings.syntax;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.ec2cluster.internal.os.text.SafeText;
import java.io.IOException;

/** A syntax of the configuration, read with one of Jackson's streaming parsers. */
interface Syntax {
  JsonParser parser(String text) throws IOException;

  /**
   * A feature of the current token that the syntax allows but the configuration does not; empty if
   * there is none.
   */
  String unsupported(JsonParser parser) throws IOException;

  /** Where and why a text is invalid, without quoting more than one character of it. */
  SyntaxException error(JsonProcessingException failure);

  /**
   * The text does not have the expected syntax. The message comes from the parser, without the text
   * that it quotes.
   */
  final class SyntaxException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final int LONGEST = 200;

    private final int line;
    private final int column;

    SyntaxException(int line, int column, String reason) {
      super(SafeText.plain(reason, LONGEST));
      this.line = line;
      this.column = column;
    }

    int line() {
      return line;
    }

    int column() {
      return column;
    }

    boolean isBehind(SyntaxException other) {
      return line > other.line || (line == other.line && column > other.column);
    }
  }
}
