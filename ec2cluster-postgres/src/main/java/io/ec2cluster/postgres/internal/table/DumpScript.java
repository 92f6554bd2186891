package io.ec2cluster.postgres.internal.table;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits what pg_dump writes about tables into statements. It has no function, so no dollar quotes.
 */
final class DumpScript {
  /**
   * A quoted text or name, a comment or a command of psql, or one character. A doubled quote reads
   * as two quoted pieces, and pg_dump escapes no quote in another way (source,
   * appendStringLiteral).
   */
  private static final Pattern TOKEN =
      Pattern.compile("'[^']*+'|\"[^\"]*+\"|((?:--|\\\\)[^\n]*+)|(?s:.)");

  /**
   * One statement, without its semicolon.
   *
   * @param outline the same with nothing between its quotes, so that no user's text passes for a
   *     key word
   */
  record Statement(String text, String outline) {
    boolean matches(Pattern beginning) {
      return beginning.matcher(outline).lookingAt();
    }
  }

  private DumpScript() {}

  static List<Statement> parse(String script) {
    List<Statement> statements = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    StringBuilder outline = new StringBuilder();
    // The actions of a rule stand in parentheses, with semicolons between them.
    int depth = 0;
    for (Matcher token = TOKEN.matcher(script); token.find(); ) {
      char first = script.charAt(token.start());
      if (first == ';' && depth == 0) {
        statements.add(new Statement(text.toString().strip(), outline.toString().strip()));
        text.setLength(0);
        outline.setLength(0);
      } else if (token.group(1) == null) {
        depth += (first == '(' ? 1 : 0) - (first == ')' ? 1 : 0);
        text.append(token.group());
        outline.append(first);
      }
    }
    return statements;
  }
}
